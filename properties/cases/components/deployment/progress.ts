/** The cases about a Deployment's conditions and its progress deadline. */
import { firstWith } from "#model/kinds/releases.ts"
import { after, container, held, nthPod, patch, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  deployment,
  edit,
  firstSet,
  resource,
  rolledOut,
  rolling,
  rollOut,
  setOf,
  sets,
  withCondition,
  withStatus
} from "#properties/cases/components/deployment/steps.ts"
import {
  brokenImage,
  creations,
  liftQuota,
  quotaOf,
  refused_ms,
  webPods
} from "#properties/cases/components/shared/workloads.ts"
import { change, gated, neverReady, patchStatus, removeNow, setReady, slowToStop } from "#properties/cases/objects.ts"
import { countedItems, type Counts, firstBetween, sometime, throughout } from "#properties/cases/outcomes.ts"

const timedOut = withCondition({ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" })
const complete = withCondition({ type: "Progressing", status: "True", reason: "NewReplicaSetAvailable" })
const lacksCondition = (type: string): Counts => withStatus({ conditions: { $not: [{ type }] } })
const hurried = { progressDeadlineSeconds: 30 }

export const progress: ReadonlyArray<Situation> = [
  {
    name: "A pod that becomes ready starts the progress deadline again",
    checks: ["deploy.status.progress/progress"],
    given: [deployment(hurried, gated())],
    when: [after(20_000, webPods), setReady(nthPod(0), true)],
    timeline: firstBetween(28_000, 42_000, timedOut),
    ends: [...timedOut, ...withCondition({ type: "Available", status: "False" })]
  },
  {
    name: "The progress deadline of a resumed rollout counts from its resumption",
    checks: ["deploy.pause/resumed"],
    given: [deployment(hurried, neverReady), after(6_000, edit({ paused: true }))],
    when: [after(30_000, edit({ paused: false }))],
    timeline: firstBetween(28_000, 42_000, timedOut),
    ends: timedOut
  },
  {
    name: "The progress deadline of a second rollout counts from its start",
    checks: ["deploy.status.progress/timeout"],
    given: [deployment(hurried)],
    when: [after(40_000, rollOut(brokenImage))],
    timeline: firstBetween(28_000, 42_000, timedOut),
    ends: [...timedOut, ...withCondition({ type: "Available", status: "True" })]
  },
  {
    name: "A rollout that has timed out completes after all",
    checks: ["deploy.status.progress/complete"],
    given: [deployment({ replicas: 1, progressDeadlineSeconds: 5 }, gated())],
    when: [after(20_000, webPods), setReady(nthPod(0), true)],
    ends: complete
  },
  {
    name: "A rollout that has timed out stays so when it is paused",
    checks: ["deploy.pause/timed-out"],
    given: [deployment({ progressDeadlineSeconds: 5 }, neverReady)],
    when: [after(20_000, edit({ paused: true }))],
    ends: [...timedOut, ...withStatus({ observedGeneration: 2 })]
  },
  {
    name: "A complete rollout does not time out when its pod stops being ready",
    checks: ["deploy.status.progress/keep"],
    given: [
      deployment({ replicas: 1, progressDeadlineSeconds: 10 }, gated()),
      after(8_000, webPods),
      setReady(nthPod(0), true)
    ],
    when: [setReady(nthPod(0), false)],
    lasts_ms: 25_000,
    ends: [...complete, ...withCondition({ type: "Available", status: "False" })]
  },
  {
    name: "The largest progress deadline removes the condition Progressing",
    checks: ["deploy.status.progress/none"],
    given: [deployment()],
    when: [edit({ progressDeadlineSeconds: 2 ** 31 - 1 })],
    ends: lacksCondition("Progressing")
  },
  {
    name: "A rollout waits 30 minReadySeconds before it removes the old pod",
    checks: ["deploy.create/template", "deploy.rolling/available"],
    given: [deployment({ replicas: 1 })],
    when: [
      change(resource, "web", {
        minReadySeconds: 30,
        template: { spec: { containers: [container({ image: "web:2" })] } }
      })
    ],
    timeline: firstBetween(28_000, 45_000, setOf("web:1", 0)),
    ends: rolledOut(1, "web:2")
  },
  {
    name: "A Deployment reports ReplicaFailure only while a quota refuses its pod",
    checks: ["deploy.status.failure/copy", "deploy.status.failure/remove"],
    given: [quotaOf({ pods: "1" })],
    when: [deployment(), after(20_000, edit({ replicas: 1 }))],
    timeline: sometime(withCondition({ type: "ReplicaFailure", status: "True", reason: "FailedCreate" })),
    ends: [...rolledOut(1, "web:1"), ...lacksCondition("ReplicaFailure")]
  },
  {
    name: "A Deployment reports the ReplicaFailure of an old ReplicaSet",
    checks: ["deploy.status.failure/copy"],
    given: [
      deployment(rolling(1, 0)),
      after(8_000, webPods),
      rollOut(brokenImage),
      after(5_000, quotaOf({ pods: "1" }))
    ],
    when: [removeNow("pods", nthPod(0))],
    ends: [...withCondition({ type: "ReplicaFailure", status: "True" }), ...setOf("web:1", 2)]
  },
  {
    name: "A quota refuses the new ReplicaSet for two minutes",
    checks: ["deploy.create.failure/error"],
    given: [quotaOf({ "count/replicasets.apps": "1" }), after(2_000, deployment())],
    when: [rollOut(), ...liftQuota(resource)],
    timeline: throughout(
      [...setOf("web:1", 2), ...withCondition({ status: "False", reason: "ReplicaSetCreateError" })],
      { from_ms: 10_000, until_ms: refused_ms }
    ),
    ends: [...rolledOut(2, "web:2"), ...complete]
  },
  {
    name: "A Deployment that is being deleted reports its status, but neither scales nor rolls out",
    checks: ["deploy.sync/terminating"],
    given: [deployment(), patch(resource, "web", { metadata: held }), after(8_000, remove(resource, "web"))],
    when: [rollOut(), edit({ replicas: 3 })],
    ends: [...setOf("web:1", 2), ...creations("replicasets", 0), ...withStatus({ replicas: 2, updatedReplicas: 0 })]
  },
  {
    name: "A Deployment reports no condition that a user has given its ReplicaSet",
    checks: ["deploy.status.failure/only"],
    given: [
      deployment(),
      after(8_000, sets),
      patchStatus("replicasets", firstSet, { conditions: [{ type: "plimsoll.test/checked", status: "True" }] })
    ],
    when: [edit({ replicas: 3 })],
    ends: [...rolledOut(3, "web:1"), ...countedItems(resource, "status.conditions", 2)]
  },
  {
    name: "A ReplicaSet briefly does not report its terminating pods",
    checks: ["deploy.status/terminating"],
    since: firstWith("DeploymentReplicaSetTerminatingReplicas"),
    given: [deployment({}, { ...slowToStop, terminationGracePeriodSeconds: 40 })],
    when: [
      sets,
      edit({ replicas: 1 }),
      after(5_000, patchStatus("replicasets", firstSet, { terminatingReplicas: null }))
    ],
    timeline: throughout(withStatus({ terminatingReplicas: 1 }), { from_ms: 18_000, until_ms: 35_000 }),
    ends: [...rolledOut(1, "web:1"), ...withStatus({ terminatingReplicas: 0 })]
  }
]
