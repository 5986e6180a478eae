/** The cases of the Deployment controller. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  labelled,
  list,
  nthPod,
  remove,
  workload
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  brokenImage,
  createWorkload,
  lifeOf,
  reports,
  setImage,
  webPods,
  withImage
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  disown,
  manual,
  neverReady,
  pairsOf,
  relabel,
  removeNow,
  renamed,
  slowToStop
} from "#properties/harness/engine/suite/objects.ts"
import { addedAndReplaced, firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"

const resource = "deployments"
const deployment = (spec: Fields = {}, podSpec?: Fields): SessionStep =>
  createWorkload(resource, { replicas: 2, ...spec }, podSpec)
const edit = (spec: Fields): SessionStep => change(resource, "web", spec)
const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
const rolling = (maxSurge: number | string, maxUnavailable: number | string): Fields => ({
  strategy: { rollingUpdate: { maxSurge, maxUnavailable } }
})
const recreate = { strategy: { type: "Recreate" } }
const sets = kept("sets", list("replicasets", { labelSelector: "app=web" }))
const firstSet = "{{sets.items.0.metadata.name}}"
const withCondition = (condition: Fields): ReadonlyArray<EndState> =>
  counted(resource, 1, { status: { conditions: [condition] } })

const bounds = [
  { maxSurge: 1, maxUnavailable: 0 },
  { maxSurge: 0, maxUnavailable: 1 },
  { maxSurge: "25%", maxUnavailable: "25%" },
  { maxSurge: "100%", maxUnavailable: "0%" },
  { maxSurge: "0%", maxUnavailable: "1%" },
  { maxSurge: 0, maxUnavailable: "100%" },
  { maxSurge: "34%", maxUnavailable: "67%" }
]

const rollouts: ReadonlyArray<Situation> = [
  ...bounds.flatMap(({ maxSurge, maxUnavailable }) => {
    const given = [deployment({ replicas: 3, ...rolling(maxSurge, maxUnavailable) })]
    const name = `Three pods are rolled out with maxSurge ${maxSurge} and maxUnavailable ${maxUnavailable}`
    return [
      { name, given, when: [rollOut()], ends: withImage(3, "web:2") },
      { name: `${name}, and no new pod becomes ready`, given, when: [rollOut(brokenImage)] }
    ]
  }),
  {
    name: "Recreate starts the new pods only when the old ones are gone",
    given: [deployment(recreate, slowToStop)],
    when: [rollOut()],
    ends: withImage(2, "web:2")
  },
  {
    name: "Old pods that are not ready are replaced first",
    given: [deployment(rolling(1, 0)), after(4_000, rollOut(brokenImage))],
    when: [after(4_000, rollOut("web:3"))],
    ends: withImage(2, "web:3")
  },
  {
    name: "A rollback uses the old ReplicaSet again",
    given: [deployment(), after(4_000, rollOut())],
    when: [rollOut("web:1")],
    ends: counted("replicasets", 2)
  },
  ...[10, 2, 0].map((replicas) => ({
    name: `A rollout of five pods that is stuck is scaled to ${replicas}`,
    given: [deployment({ replicas: 5, ...rolling(2, 1) }), after(5_000, rollOut(brokenImage))],
    when: [after(4_000, edit({ replicas }))]
  })),
  ...[0, 1].map((revisionHistoryLimit) => ({
    name: `revisionHistoryLimit ${revisionHistoryLimit} deletes the oldest ReplicaSets`,
    given: [deployment({ replicas: 1, revisionHistoryLimit }), after(4_000, rollOut())],
    when: [rollOut("web:3")],
    ends: counted("replicasets", revisionHistoryLimit + 1)
  })),
  {
    name: "Two rollouts with staggered progress deadlines each time out",
    given: [10, 25].map((seconds) =>
      create(resource, workload(`within-${seconds}`, { progressDeadlineSeconds: seconds }, neverReady))
    ),
    ends: counted(resource, 2, { status: { conditions: [{ reason: "ProgressDeadlineExceeded" }] } })
  },
  {
    name: "A Deployment has a name of 253 characters",
    given: [renamed("n".repeat(253), deployment({ replicas: 0 }))],
    ends: counted("replicasets", 1)
  },
  {
    name: "A paused rollout does not time out",
    given: [deployment({ progressDeadlineSeconds: 10 }, neverReady)],
    when: [after(4_000, edit({ paused: true }))],
    lasts_ms: 15_000,
    ends: withCondition({ reason: "DeploymentPaused" })
  },
  {
    name: "A Deployment that is created paused has no ReplicaSet",
    given: [deployment({ paused: true })],
    ends: counted("replicasets", 0)
  },
  {
    name: "A paused Deployment is scaled, but not rolled out",
    given: [deployment(), after(4_000, edit({ paused: true })), rollOut()],
    when: [edit({ replicas: 3 })],
    ends: withImage(3, "web:1")
  },
  {
    name: "Another ReplicaSet has the name of the new one",
    given: [deployment(), after(4_000, sets), remove(resource, "web", { propagationPolicy: "Background" })],
    when: [renamed(firstSet, create("replicasets", workload("other", { replicas: 0 }))), deployment()],
    ends: counted(resource, 1, { status: { collisionCount: 1 } })
  }
]

const pairs: ReadonlyArray<Situation> = pairsOf({
  "no surge": rolling(0, 1),
  minReadySeconds: { minReadySeconds: 4 },
  "no history": { revisionHistoryLimit: 0 },
  "a short progress deadline": { progressDeadlineSeconds: 6 },
  "no replicas": { replicas: 0 }
}).map(({ fields, says }) => ({
  name: `A Deployment with ${says} is scaled during a rollout`,
  given: [deployment(fields)],
  when: [rollOut(), after(1_000, edit({ replicas: 3 }))],
  ends: withImage(3, "web:2")
}))

const given = [deployment()]

const watches: ReadonlyArray<Situation> = [
  {
    name: "A Deployment is added",
    given: [],
    when: given,
    writes: [{ verb: "create", resource: "replicasets", does: "creates a ReplicaSet" }, reports(resource)],
    ends: withCondition({ type: "Available", status: "True" })
  },
  {
    name: "A Deployment is scaled",
    given,
    when: [edit({ replicas: 3 })],
    writes: [{ verb: "update", resource: "replicasets", does: "scales a ReplicaSet" }],
    ends: counted("pods", 3)
  },
  { name: "A Deployment's template changes", given, when: [rollOut()], ends: withImage(2, "web:2") },
  { name: "A Deployment's minReadySeconds changes", given, when: [edit({ minReadySeconds: 1 })] },
  {
    name: "A Deployment's history limit shrinks",
    given: [deployment({ replicas: 1 }), after(3_000, rollOut())],
    when: [edit({ revisionHistoryLimit: 0 })],
    writes: [{ verb: "delete", resource: "replicasets", does: "deletes an old ReplicaSet" }],
    ends: counted("replicasets", 1)
  },
  {
    name: "A Deployment is resumed",
    given: [deployment({ paused: true })],
    when: [edit({ paused: false })],
    ends: counted("pods", 2)
  },
  {
    name: "A ReplicaSet is deleted",
    given,
    when: [sets, remove("replicasets", firstSet)],
    ends: counted("replicasets", 1)
  },
  {
    name: "A user scales the ReplicaSet",
    given,
    when: [sets, change("replicasets", firstSet, { replicas: 1 })],
    ends: counted("replicasets", 1, { spec: { replicas: 2 } })
  },
  {
    name: "An orphan ReplicaSet that matches is added",
    given,
    when: [
      create("replicasets", { ...workload("web", {}, manual()), metadata: { name: "old", labels: labelled("web") } })
    ],
    ends: counted("replicasets", 1, { spec: { replicas: 0 } })
  },
  {
    name: "An orphan ReplicaSet's labels change so that it matches",
    given: [...given, create("replicasets", workload("old", {}, manual()))],
    when: [relabel("replicasets", "old", labelled("web"))]
  },
  {
    name: "A ReplicaSet's labels change so that it no longer matches",
    given,
    when: [sets, relabel("replicasets", firstSet, labelled("other"))]
  },
  {
    name: "A ReplicaSet loses its owner reference and its labels in one update",
    given,
    when: [sets, disown("replicasets", firstSet)],
    ends: counted("replicasets", 2)
  },
  {
    name: "The last old pod of a Recreate rollout is removed",
    given: [deployment({ replicas: 1, ...recreate }, slowToStop), after(4_000, rollOut())],
    when: [after(4_000, webPods), removeNow("pods", nthPod(0))],
    ends: withImage(1, "web:2")
  },
  ...lifeOf({ kind: "Deployment", resource, creation: (podSpec) => deployment({}, podSpec) }),
  replaced({ says: "The new ReplicaSet", given: [deployment()], ...firstOf("replicasets") }),
  ...addedAndReplaced({
    says: "An old pod for which Recreate waits",
    given: [deployment({ ...recreate, replicas: 1 }, slowToStop), after(4_000, rollOut())],
    ...firstOf("pods")
  })
]

export const deploymentSuite: Suite = {
  component: "deployment-controller",
  prefix: "deployment",
  process: controllerManager,
  subject: resource,
  groups: { rollouts, pairs, watches }
}
