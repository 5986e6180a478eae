/** The cases in which the order of several pods, or a rare value of a field, decides what a Job does. */
import {
  after,
  container,
  create,
  type Fields,
  named,
  nthPod,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  activePods,
  complete,
  endedAt,
  endedStray,
  ending,
  exit,
  exited,
  failureCount,
  farAhead,
  idle,
  ignoredCount,
  indexed,
  indexEnding,
  indexKey,
  job,
  longAgo,
  onCodes,
  onDisruption,
  ownSelector,
  podsOfIndex,
  policyOf,
  stray,
  tracked,
  withCondition,
  withoutKubelet,
  withStatus
} from "#properties/cases/components/job/steps.ts"
import { failingUpdates } from "#properties/cases/components/shared/request-faults.ts"
import { annotate, creations, downAtChange } from "#properties/cases/components/shared/workloads.ts"
import { counted, createNode, later, own, patchStatus, removeNow } from "#properties/cases/objects.ts"
import { firstBetween, never, sometime } from "#properties/cases/outcomes.ts"

const slowOnNode = { ...withoutKubelet, terminationGracePeriodSeconds: 300 }
const stoppingPod: Steps = [
  createNode(own("node")),
  job({ podReplacementPolicy: "Failed" }, slowOnNode),
  after(4_000, activePods),
  remove("pods", nthPod(0))
]
const failedByUser = ["FailureTarget", "Failed"].map((type) => ({ type, status: "True", reason: "Stopped" }))

const finalizers: ReadonlyArray<Situation> = [
  {
    name: "A Job is deleted while it waits for a terminating pod",
    checks: ["job.orphans/jobs"],
    given: stoppingPod,
    when: [remove("jobs", "work", { propagationPolicy: "Background" })],
    timeline: sometime(tracked(0), { until_ms: 15_000 }),
    ends: tracked(0)
  },
  {
    name: "A user marks a Job as Failed while it waits for a terminating pod",
    checks: ["job.orphans/jobs"],
    given: stoppingPod,
    when: [patchStatus("jobs", "work", { conditions: failedByUser, terminating: 0 })],
    timeline: sometime(tracked(0), { until_ms: 15_000 }),
    ends: tracked(0)
  },
  {
    name: "With backoffLimit 0, a pod succeeds and is deleted while the process is down",
    checks: ["job.count/failures"],
    given: [job({ backoffLimit: 0 })],
    when: [...ending(0), remove("pods", nthPod(0))],
    faults: downAtChange,
    ends: [...complete, ...withStatus({ succeeded: 1, failed: 0 })]
  },
  {
    name: "One of two pods succeeds, and is not replaced while the removal of its finalizer fails",
    checks: ["job.count/successes"],
    given: [job({ completions: 2, parallelism: 2 })],
    when: ending(0),
    faults: failingUpdates("pods", 10_000),
    ends: [...withStatus({ succeeded: 1 }), ...creations("pods", 0), ...tracked(1)]
  },
  {
    name: "With backoffLimit 1, a second pod fails while the removal of the first one's finalizer fails",
    checks: ["job.count/failures"],
    given: [job({ completions: 2, parallelism: 2, backoffLimit: 1 })],
    when: [...ending(1), ...later(4_000, ending(1))],
    faults: failingUpdates("pods", 30_000),
    timeline: sometime(withCondition("FailureTarget"), { until_ms: 25_000 }),
    ends: withCondition("Failed", "BackoffLimitExceeded")
  },
  {
    name: "A deleted pod of an Indexed Job succeeds while the removal of finalizers fails",
    checks: ["job.count.indexes/completed"],
    given: [createNode(own("node")), job(indexed, slowOnNode)],
    when: [podsOfIndex(1), remove("pods", nthPod(0)), after(3_000, exit(0))],
    faults: failingUpdates("pods", 6_000),
    ends: withStatus({ completedIndexes: "1", failed: 1, active: 2 })
  }
]

const outcomes: ReadonlyArray<Situation> = [
  {
    name: "With backoffLimit 0, the first restart of a container ends the Job",
    checks: ["job.outcome/restarts"],
    given: [job({ backoffLimit: 0 }, { ...idle, restartPolicy: "OnFailure" })],
    when: [
      activePods,
      patchStatus("pods", nthPod(0), {
        phase: "Running",
        containerStatuses: [{ ...exited("main", 1), restartCount: 1 }]
      })
    ],
    ends: withCondition("Failed", "BackoffLimitExceeded")
  },
  {
    name: "A suspended Job with a deadline of 0 seconds does not fail",
    checks: ["job.outcome/deadline"],
    given: [job({ suspend: true, activeDeadlineSeconds: 0 })],
    ends: withStatus({ conditions: { $only: [{ type: "Suspended" }] } })
  },
  {
    name: "FailJob applies to the second of three failed pods",
    checks: ["job.outcome/policy"],
    given: [2, 42, 3].flatMap((exitCode, index) => endedStray(`failed-${index}`, exitCode, longAgo)),
    when: [job({ ...ownSelector, ...policyOf(onCodes("FailJob", "In")) })],
    ends: withCondition("Failed", "PodFailurePolicy")
  },
  {
    name: "A rule for a condition does not match a pod without conditions",
    checks: ["job.count.action/conditions"],
    given: [job(policyOf(onDisruption("FailJob")))],
    when: ending(1),
    ends: withStatus({ failed: 1, conditions: null })
  },
  {
    name: "A Job with maxFailedIndexes 1 fails with its second failed index",
    checks: ["job.outcome/max-failed"],
    given: [job({ ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 1 })],
    when: [...indexEnding(0, 1), ...indexEnding(1, 1)],
    ends: withCondition("Failed", "MaxFailedIndexesExceeded")
  },
  {
    name: "A condition SuccessCriteriaMet that is False is no outcome",
    checks: ["job.outcome/kept"],
    given: [job()],
    when: [
      patchStatus("jobs", "work", { conditions: [{ type: "SuccessCriteriaMet", status: "False" }] }),
      after(2_000, activePods),
      patchStatus("pods", nthPod(0), { conditions: [{ type: "Ready", status: "True" }] })
    ],
    ends: [...withStatus({ active: 1, ready: 1 }), ...creations("pods", 0)]
  },
  {
    name: "A Job that has met its success policy passes its deadline while a pod stops, and is complete",
    checks: ["job.outcome/kept"],
    given: [
      createNode(own("node")),
      job(
        {
          ...indexed,
          completions: 2,
          activeDeadlineSeconds: 16,
          successPolicy: { rules: [{ succeededCount: 1 }] }
        },
        slowOnNode
      ),
      ...later(4_000, indexEnding(0, 0))
    ],
    when: [after(18_000, podsOfIndex(1)), removeNow("pods", nthPod(0))],
    timeline: never(complete, { from_ms: -18_000, until_ms: -1_000 }),
    ends: withCondition("Complete", "SuccessPolicy")
  },
  {
    name: "A success policy with the count 0 is not met before the first success",
    checks: ["job.outcome/success-policy"],
    given: [job({ ...indexed, successPolicy: { rules: [{ succeededCount: 0 }] } })],
    ends: withStatus({ active: 3, conditions: null })
  }
]

const lessLongAgo = "2021-01-01T00:00:00Z"
/** Each of these loses against a pod with one counted failure that has ended `lessLongAgo`. */
const losers: ReadonlyArray<readonly [finishedAt: string, counts: Fields]> = [
  [longAgo, { [ignoredCount]: "1" }],
  [lessLongAgo, {}]
]
/** Each loser has two indexes, so that it comes before its winner in one, and after it in the other. */
const rivals: Steps = losers.flatMap(([finishedAt, counts], position) =>
  [false, true].flatMap((isFirst) => {
    const index = String(2 * position + Number(isFirst))
    const loser = endedStray(`${isFirst ? "a" : "c"}-${index}`, 1, finishedAt, { [indexKey]: index, ...counts })
    const winner = endedStray(`b-${index}`, 1, lessLongAgo, { [indexKey]: index, [failureCount]: "1" })
    return isFirst ? [...loser, ...winner] : [...winner, ...loser]
  })
)

const backOffs: ReadonlyArray<Situation> = [
  {
    name: "The back-off counts from the later of two failures",
    checks: ["job.manage.back-off/wait"],
    given: [...endedStray("early", 1, longAgo), stray("late"), patchStatus("pods", "late", { phase: "Failed" })],
    when: [after(2_000, job(ownSelector))],
    timeline: firstBetween(12_000, 30_000, creations("pods", 1)),
    ends: withStatus({ active: 1, failed: 2 })
  },
  {
    name: "The back-off counts from the end of a sidecar if the container has no time",
    checks: ["job.manage.back-off/end"],
    given: [job({}, { ...idle, initContainers: [container({ name: "sidecar", restartPolicy: "Always" })] })],
    when: [
      activePods,
      exit(1, 0, {
        initContainerStatuses: [endedAt("sidecar", 0, longAgo)],
        conditions: [{ type: "Ready", status: "False", lastTransitionTime: farAhead }]
      })
    ],
    timeline: sometime(creations("pods", 1), { until_ms: 15_000 }),
    ends: withStatus({ active: 1, failed: 1 })
  },
  {
    name: "Of two indexes that wait, the one with the shorter back-off starts in time",
    checks: ["job.manage.back-off/per-index"],
    given: [job({ ...indexed, backoffLimitPerIndex: 1 })],
    when: [
      podsOfIndex(1),
      annotate("pods", nthPod(0), { [ignoredCount]: "3" }),
      exit(1),
      podsOfIndex(0),
      annotate("pods", nthPod(0), { [ignoredCount]: "1" }),
      exit(1)
    ],
    timeline: firstBetween(6_000, 30_000, creations("pods", 1)),
    ends: withStatus({ active: 3, failed: 2 })
  },
  {
    name: "Of two failed pods of an index, the higher counts decide at one end, and the later end at one sum",
    checks: ["job.manage.replacement/counts"],
    given: rivals,
    when: [job({ ...indexed, ...ownSelector, completions: 4, parallelism: 4, backoffLimitPerIndex: 3 })],
    ends: creations("pods", 4, { metadata: { annotations: { [failureCount]: "2", [ignoredCount]: null } } })
  }
]

const longName = "n".repeat(61)

const unindexed: Situation = {
  name: "The pod of a Job that is not Indexed has no index, and the Job's whole name as its prefix",
  checks: ["job.manage.pod/template"],
  given: [create("jobs", named(longName, { spec: { template: { spec: idle } } }))],
  ends: counted("pods", 1, {
    metadata: { generateName: `${longName}-`, labels: { [indexKey]: null } },
    spec: { hostname: null, containers: [{ env: null }] }
  })
}

export const details: ReadonlyArray<Situation> = [...finalizers, ...outcomes, ...backOffs, unindexed]
