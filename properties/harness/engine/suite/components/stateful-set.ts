/** The cases of the StatefulSet controller. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  labelled,
  list,
  named,
  patch,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  brokenImage,
  creates,
  createWorkload,
  deletes,
  lifeOf,
  reports,
  setImage,
  webPod,
  withImage
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  claimSpec,
  controllerManager,
  counted,
  gated,
  neverReady,
  pairsOf,
  podOf,
  relabel,
  removeByForce,
  removeNow,
  setReady,
  slowToStop
} from "#properties/harness/engine/suite/objects.ts"
import { relisted_ms, expiredWatch } from "#properties/harness/engine/suite/watch-faults.ts"
import { addedAndReplaced, firstOf } from "#properties/harness/engine/suite/watched-objects.ts"

const resource = "statefulsets"
const claims = "persistentvolumeclaims"
const set = (spec: Fields = {}, podSpec?: Fields): SessionStep =>
  createWorkload(resource, { replicas: 2, ...spec }, podSpec)
const edit = (spec: Fields): SessionStep => change(resource, "web", spec)
const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
const parallel = { podManagementPolicy: "Parallel" }
const partitioned = (partition: number): Fields => ({ updateStrategy: { rollingUpdate: { partition } } })
const onDelete = { updateStrategy: { type: "OnDelete" } }
const hasPod = (name: string): ReadonlyArray<EndState> => counted("pods", 1, { metadata: { name } })

const ordinals: ReadonlyArray<Situation> = [
  { name: "The next pod waits until the one before is ready", given: [set({}, neverReady)], ends: counted("pods", 1) },
  {
    name: "With Parallel, no pod waits for another",
    given: [set({ replicas: 3, ...parallel }, neverReady)],
    ends: counted("pods", 3)
  },
  { name: "The next pod waits for minReadySeconds", given: [set({ minReadySeconds: 10 })], ends: counted("pods", 2) },
  {
    name: "A scale-down deletes the highest ordinal, and waits until it is gone",
    given: [set({ replicas: 3 }, { ...slowToStop, terminationGracePeriodSeconds: 5 })],
    when: [edit({ replicas: 1 })],
    ends: hasPod("web-0")
  },
  {
    name: "A scale-down waits while a lower pod is not ready",
    given: [set({}, gated()), after(3_000, setReady("web-0", true)), after(4_000, setReady("web-0", false))],
    when: [after(4_000, edit({ replicas: 1 }))],
    ends: counted("pods", 2)
  },
  {
    name: "Ordinals are compared as numbers",
    given: [set({ replicas: 3, ordinals: { start: 8 } })],
    when: [edit({ replicas: 2 })],
    ends: [...hasPod("web-9"), ...counted("pods", 2)]
  },
  {
    name: "The first ordinal changes",
    given: [set()],
    when: [edit({ ordinals: { start: 1 } })],
    ends: hasPod("web-2")
  },
  {
    name: "A pod that matches but has another name is not adopted",
    given: [webPod("stranger"), set({ serviceName: "web" })],
    ends: counted("pods", 2, { metadata: { ownerReferences: [{}] } })
  }
]

const rollouts: ReadonlyArray<Situation> = [
  {
    name: "A rollout stops at a pod that does not become ready",
    given: [set()],
    when: [rollOut(brokenImage)],
    ends: withImage(1, "web:1")
  },
  ...[1, 2, 3].map((partition) => ({
    name: `A rollout of two pods has the partition ${partition}`,
    given: [set(partitioned(partition))],
    when: [rollOut()],
    ends: withImage(Math.min(2, partition), "web:1")
  })),
  {
    name: "A pod below the partition returns with the old revision",
    given: [set(partitioned(1)), after(5_000, rollOut())],
    when: [removeNow("pods", "web-0")],
    ends: withImage(1, "web:1")
  },
  {
    name: "With OnDelete, only a deleted pod gets the new revision",
    given: [set(onDelete), after(5_000, rollOut())],
    when: [removeNow("pods", "web-0")],
    ends: withImage(1, "web:2")
  },
  {
    name: "A rollback uses the old revision again",
    given: [set({ replicas: 1 }), after(4_000, rollOut())],
    when: [rollOut("web:1")],
    ends: counted("controllerrevisions", 2)
  },
  {
    name: "revisionHistoryLimit 0 deletes the revisions that no pod has",
    given: [set({ replicas: 1, revisionHistoryLimit: 0 })],
    when: [rollOut()],
    ends: counted("controllerrevisions", 1)
  }
]

const withClaims = (policy: Fields = {}): Fields => ({
  volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }],
  persistentVolumeClaimRetentionPolicy: policy
})

const retention = ["Retain", "Delete"].flatMap((whenScaled) =>
  ["Retain", "Delete"].flatMap((whenDeleted) => {
    const given = [set(withClaims({ whenScaled, whenDeleted }))]
    const says = `whenScaled ${whenScaled} and whenDeleted ${whenDeleted}`
    return [
      { name: `A StatefulSet with ${says} is scaled down`, given, when: [edit({ replicas: 1 })] },
      { name: `A StatefulSet with ${says} is deleted`, given, when: [remove(resource, "web")] }
    ]
  })
)

const volumes: ReadonlyArray<Situation> = [
  ...retention,
  {
    name: "A new pod gets its PVC",
    given: [],
    when: [set(withClaims())],
    writes: [{ verb: "create", resource: claims, does: "creates a PVC" } as const],
    lasts_ms: 10_000,
    ends: counted(claims, 2)
  },
  {
    name: "A deleted pod keeps its PVC, although whenScaled is Delete",
    given: [set(withClaims({ whenScaled: "Delete" }))],
    when: [remove("pods", "web-0")],
    ends: counted(claims, 2)
  },
  {
    name: "A retained PVC is deleted as the watch expires, and a minute later its pod returns",
    given: [set({ ...withClaims(), ...parallel }), after(8_000, edit({ replicas: 1 }))],
    when: [...removeByForce(claims, "data-web-1"), after(relisted_ms, edit({ replicas: 2 }))],
    faults: [expiredWatch(controllerManager, claims)],
    ends: counted(claims, 2)
  },
  {
    name: "whenDeleted changes from Delete to Retain",
    given: [set(withClaims({ whenDeleted: "Delete" }))],
    when: [edit({ persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain" } })],
    ends: counted(claims, 0, { metadata: { ownerReferences: [{}] } })
  }
].map((situation) => ({ ...situation, cluster: { hasStorage: true } }))

const pairs: ReadonlyArray<Situation> = pairsOf({
  Parallel: parallel,
  "a partition": partitioned(1),
  minReadySeconds: { minReadySeconds: 3 },
  "a first ordinal of 5": { ordinals: { start: 5 } },
  "no history": { revisionHistoryLimit: 0 }
}).map(({ fields, says }) => ({
  name: `A StatefulSet with ${says} is scaled during a rollout`,
  given: [set(fields)],
  when: [rollOut(), after(1_000, edit({ replicas: 3 }))],
  ends: counted("pods", 3)
}))

const given = [set()]

const revisions = "controllerrevisions"
const revision = "{{revisions.items.0.metadata.name}}"

/** Kubernetes does not watch revisions for changes, so a scale-up makes it sync. */
const changesOfRevision: ReadonlyArray<Situation> = Object.entries<Steps>({
  "is deleted": [remove(revisions, revision)],
  "loses its owner": [patch(revisions, revision, { metadata: { ownerReferences: null } })]
}).map(([says, steps]) => ({
  name: `The revision ${says}, and a minute later the StatefulSet is scaled up`,
  given,
  when: [kept("revisions", list(revisions)), ...steps, after(relisted_ms, edit({ replicas: 3 }))],
  ends: counted(revisions, 1, { metadata: { ownerReferences: [{}] } })
}))

const watches: ReadonlyArray<Situation> = [
  {
    name: "A StatefulSet is added",
    given: [],
    when: given,
    writes: [creates, reports(resource)],
    ends: counted("pods", 2)
  },
  { name: "A StatefulSet is scaled up", given, when: [edit({ replicas: 3 })], ends: hasPod("web-2") },
  {
    name: "A StatefulSet is scaled down",
    given,
    when: [edit({ replicas: 1 })],
    writes: [deletes],
    ends: counted("pods", 1)
  },
  {
    name: "A StatefulSet's template changes",
    given,
    when: [rollOut()],
    writes: [{ verb: "create", resource: "controllerrevisions", does: "creates a revision" }],
    ends: withImage(2, "web:2")
  },
  { name: "An orphan with a higher ordinal is added", given, when: [webPod("web-5")], ends: counted("pods", 2) },
  {
    name: "An orphan's labels change so that it matches",
    given: [...given, podOf("other", "web-5")],
    when: [relabel("pods", "web-5", labelled("web"))],
    ends: counted("pods", 2)
  },
  {
    name: "A pod's labels change so that it no longer matches",
    given,
    when: [relabel("pods", "web-1", labelled("other"))]
  },
  {
    name: "A pod is replaced by a namesake without an owner",
    given: [set({ replicas: 1 })],
    when: [removeNow("pods", "web-0"), { ...webPod("web-0"), mayFail: true }]
  },
  ...changesOfRevision,
  ...lifeOf({ kind: "StatefulSet", resource, creation: (podSpec) => set({}, podSpec) }),
  ...addedAndReplaced({ says: "The current revision", given, ...firstOf(revisions, ["data", "revision"]) }),
  ...addedAndReplaced({
    says: "The PVC of a future pod",
    cluster: { hasStorage: true },
    given: [set({ replicas: 0, ...withClaims({ whenDeleted: "Delete" }) })],
    creation: create(claims, named("data-web-0", { spec: claimSpec })),
    hasFinalizer: true,
    afterwards: [edit({ replicas: 1 })]
  })
]

export const statefulSetSuite: Suite = {
  component: "statefulset-controller",
  prefix: "stateful-set",
  process: controllerManager,
  subject: resource,
  groups: { ordinals, rollouts, volumes, pairs, watches }
}
