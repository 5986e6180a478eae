/** The cases of the Job controller. Most of their pods have no kubelet, and the case writes how they end. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  type Fields,
  held,
  labelled,
  nthPod,
  patch,
  podsOf,
  released,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  activePods,
  ending,
  exit,
  idle,
  indexEnding,
  indexKey,
  job,
  lingers,
  podsOfIndex,
  runsOn
} from "#properties/harness/engine/suite/components/job/steps.ts"
import {
  change,
  controllerManager,
  counted,
  disown,
  exiting,
  gated,
  later,
  pairsOf,
  podOf,
  relabel,
  renamed,
  setReady
} from "#properties/harness/engine/suite/objects.ts"
import { firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"

const withCondition = (type: string, reason?: string): ReadonlyArray<EndState> =>
  counted("jobs", 1, { status: { conditions: [{ type, status: "True", reason }] } })
const withStatus = (status: Fields): ReadonlyArray<EndState> => counted("jobs", 1, { status })
const complete = withCondition("Complete")
const three = { completions: 3, parallelism: 3 }
const indexed = { ...three, completionMode: "Indexed" }

const counting: ReadonlyArray<Situation> = [
  { name: "A Job's only pod runs and succeeds", given: [job({}, exiting(0, 1_000))], lasts_ms: 6_000, ends: complete },
  {
    name: "A Job runs five pods, two at a time",
    given: [job({ completions: 5, parallelism: 2 }, exiting(0, 200))],
    lasts_ms: 15_000,
    ends: withStatus({ succeeded: 5 })
  },
  {
    name: "A Job starts no more pods than it needs completions",
    given: [job({ completions: 3, parallelism: 10 })],
    when: ending(0),
    ends: withStatus({ active: 2, succeeded: 1 })
  },
  { name: "A Job with no completions is complete at once", given: [job({ completions: 0 })], ends: complete },
  { name: "A Job with parallelism 0 starts no pod", given: [job({ parallelism: 0 })], ends: counted("pods", 0) },
  {
    name: "A work queue starts no pod after the first success",
    given: [job({ parallelism: 2 })],
    when: ending(0),
    ends: withStatus({ active: 1, succeeded: 1 })
  },
  {
    name: "A work queue is complete when its last pod has ended, although that one failed",
    given: [job({ parallelism: 2 }), ...later(4_000, ending(0))],
    when: ending(1),
    ends: complete
  },
  {
    name: "Three pods succeed together",
    given: [job(three)],
    when: ending(0, 3),
    writes: [
      { verb: "update", resource: "jobs/status", does: "counts finished pods" },
      { verb: "update", resource: "pods", does: "removes a pod's finalizer" }
    ],
    ends: complete
  },
  {
    name: "A pod that has been counted is deleted",
    given: [job(three), ...later(4_000, ending(0))],
    when: [remove("pods", nthPod(0))],
    ends: withStatus({ active: 2, succeeded: 1 })
  },
  {
    name: "A pod succeeds and is deleted before it is counted",
    given: [job(three)],
    when: [...ending(0), remove("pods", nthPod(0))],
    ends: withStatus({ succeeded: 1 })
  },
  {
    name: "The status counts the ready pods",
    given: [job(three, runsOn)],
    lasts_ms: 6_000,
    ends: withStatus({ ready: 3 })
  },
  {
    name: "A Job's pods have the labels, annotations and finalizers of its template",
    given: [
      job({ template: { metadata: { labels: { team: "a" }, annotations: { note: "kept" }, ...held }, spec: idle } })
    ]
  },
  {
    name: "A Job that another controller manages is left alone",
    given: [job({ managedBy: "example.com/other" })],
    ends: counted("pods", 0)
  },
  {
    name: "A Job that names the built-in controller is managed",
    given: [job({ managedBy: "kubernetes.io/job-controller" })],
    ends: counted("pods", 1)
  }
]

const failures: ReadonlyArray<Situation> = [
  {
    name: "With backoffLimit 0, the first failure ends the Job and its other pods",
    given: [job({ ...three, backoffLimit: 0 })],
    when: ending(1),
    ends: withCondition("Failed", "BackoffLimitExceeded")
  },
  {
    name: "With backoffLimit 1, the first failure is retried after a back-off",
    given: [job({ backoffLimit: 1 })],
    when: ending(1),
    ends: withStatus({ active: 1, failed: 1 })
  },
  {
    name: "With backoffLimit 1, the second failure ends the Job",
    given: [job({ ...three, backoffLimit: 1 })],
    when: ending(1, 2),
    ends: withCondition("Failed")
  },
  {
    name: "The back-off doubles with the second failure",
    given: [job({ backoffLimit: 2 }, exiting(1, 100))],
    lasts_ms: 38_000,
    ends: withStatus({ failed: 3 })
  },
  {
    name: "A Job's parallelism grows during its back-off",
    given: [job({ completions: 3 }, exiting(1, 100))],
    when: [after(5_000, change("jobs", "work", { parallelism: 2, backoffLimit: 1 }))]
  },
  {
    name: "The restarts of a container count towards backoffLimit",
    given: [job({ backoffLimit: 1 }, exiting(1, 100, { restartPolicy: "OnFailure" }))],
    lasts_ms: 20_000,
    ends: withCondition("Failed")
  },
  {
    name: "With backoffLimit 0, a container that has not restarted is no failure",
    given: [job({ backoffLimit: 0 }, { ...runsOn, restartPolicy: "OnFailure" })],
    lasts_ms: 6_000,
    ends: withStatus({ ready: 1 })
  },
  {
    name: "Two Jobs with staggered deadlines each fail in time",
    given: [job({ activeDeadlineSeconds: 20 }), renamed("brief", job({ activeDeadlineSeconds: 5 }))],
    ends: counted("jobs", 2, { status: { conditions: [{ type: "Failed", reason: "DeadlineExceeded" }] } })
  },
  {
    name: "A Job has a deadline of 0 seconds",
    given: [job({ activeDeadlineSeconds: 0 })],
    ends: withCondition("Failed")
  },
  {
    name: "A Job's deadline is shortened",
    given: [job({ activeDeadlineSeconds: 600 })],
    when: [change("jobs", "work", { activeDeadlineSeconds: 14 })],
    ends: withCondition("Failed")
  },
  {
    name: "A Job's deadline is removed before it ends",
    given: [job({ activeDeadlineSeconds: 13 })],
    when: [change("jobs", "work", { activeDeadlineSeconds: null })],
    lasts_ms: 10_000,
    ends: withStatus({ active: 1 })
  },
  {
    name: "A Job fails only when its last pod has stopped",
    given: [job({ activeDeadlineSeconds: 5 }, lingers)],
    ends: withCondition("Failed")
  },
  ...["TerminatingOrFailed", "Failed"].map((podReplacementPolicy) => ({
    name: `A terminating pod is replaced as podReplacementPolicy ${podReplacementPolicy} says`,
    given: [job({ podReplacementPolicy }, lingers)],
    when: [podsOf("work"), remove("pods", nthPod(0))],
    ends: withStatus({ failed: 1 })
  }))
]

const onCodes = (action: string, operator: string, rest: Fields = {}): Fields => ({
  action,
  onExitCodes: { operator, values: [1, 42], ...rest }
})
const policyOf = (...rules: ReadonlyArray<Fields>): Fields => ({ podFailurePolicy: { rules } })
const onDisruption = (action: string): Fields => ({ action, onPodConditions: [{ type: "DisruptionTarget" }] })
const disrupted = (status: string): Steps => [
  activePods,
  exit(137, 0, { conditions: [{ type: "DisruptionTarget", status }] })
]
const failed = withCondition("Failed", "PodFailurePolicy")
const countedOnce = withStatus({ failed: 1, conditions: null })
const ruled = (name: string, policy: Fields, when: Steps, ends: ReadonlyArray<EndState>): Situation => ({
  name,
  given: [job(policy)],
  when,
  ends
})

const failurePolicy: ReadonlyArray<Situation> = [
  ruled("FailJob applies to a listed exit code", policyOf(onCodes("FailJob", "In")), ending(42), failed),
  ruled("FailJob does not apply to another exit code", policyOf(onCodes("FailJob", "In")), ending(2), countedOnce),
  ruled("NotIn matches an exit code that is not listed", policyOf(onCodes("FailJob", "NotIn")), ending(2), failed),
  ruled("NotIn does not match a listed exit code", policyOf(onCodes("FailJob", "NotIn")), ending(42), countedOnce),
  ruled(
    "NotIn does not match a container that has succeeded",
    policyOf(onCodes("FailJob", "NotIn")),
    [activePods, exit(0, 0, { phase: "Failed" })],
    countedOnce
  ),
  {
    name: "A rule that names a container ignores the others",
    given: [
      job(policyOf(onCodes("FailJob", "In", { containerName: "second" })), {
        ...idle,
        containers: [container(), container({ name: "second" })]
      })
    ],
    when: ending(42),
    ends: countedOnce
  },
  ruled(
    "The first rule that matches decides",
    policyOf(onCodes("Count", "In"), onCodes("FailJob", "In")),
    ending(42),
    countedOnce
  ),
  ruled(
    "An ignored failure does not count towards backoffLimit",
    { backoffLimit: 0, ...policyOf(onDisruption("Ignore")) },
    disrupted("True"),
    withStatus({ failed: null, active: 1 })
  ),
  ruled(
    "A rule does not match a condition that is False",
    policyOf(onDisruption("FailJob")),
    disrupted("False"),
    countedOnce
  )
]

const perIndex = (limit: number, rest: Fields = {}): Fields => ({ ...indexed, backoffLimitPerIndex: limit, ...rest })
const succeeding = (rule: Fields): Fields => ({ ...indexed, successPolicy: { rules: [rule] } })
const reindexed = (index: string | null): Steps => [
  podsOfIndex(2),
  patch("pods", nthPod(0), { metadata: { annotations: { [indexKey]: index } } })
]

const indexes: ReadonlyArray<Situation> = [
  {
    name: "An Indexed Job starts its lowest indexes first, and the next when one succeeds",
    given: [job({ ...indexed, completions: 4, parallelism: 2 })],
    when: indexEnding(1, 0),
    ends: withStatus({ completedIndexes: "1", active: 2 })
  },
  ruled(
    "completedIndexes joins neighbours to an interval",
    { ...indexed, completions: 5, parallelism: 5 },
    [0, 1, 2, 4].flatMap((index) => indexEnding(index, 0)),
    withStatus({ completedIndexes: "0-2,4" })
  ),
  ruled("A failed index is started again", indexed, indexEnding(1, 1), withStatus({ active: 3, failed: 1 })),
  ruled("A pod that repeats another's index is deleted", indexed, reindexed("0"), withStatus({ active: 3 })),
  ruled("A pod whose index is out of range is deleted", indexed, reindexed("3"), withStatus({ active: 3 })),
  ruled("A pod that loses its index is deleted", indexed, reindexed(null), withStatus({ active: 3 })),
  {
    name: "An Indexed Job shrinks below an index that has succeeded",
    given: [job(indexed), ...later(4_000, indexEnding(2, 0))],
    when: [change("jobs", "work", { completions: 1, parallelism: 1 })],
    ends: withStatus({ active: 1, succeeded: null })
  },
  ruled(
    "With backoffLimitPerIndex 0, a failed index is given up and the others go on",
    perIndex(0),
    indexEnding(1, 1),
    withStatus({ failedIndexes: "1", active: 2 })
  ),
  ruled(
    "With backoffLimitPerIndex 1, a failed index is started again",
    perIndex(1),
    indexEnding(1, 1),
    withStatus({ failedIndexes: "", active: 3 })
  ),
  {
    name: "With backoffLimitPerIndex 1, an index is given up at its second failure",
    given: [job(perIndex(1, { completions: 1, parallelism: 1 }), exiting(1, 100))],
    lasts_ms: 18_000,
    ends: withCondition("Failed", "FailedIndexes")
  },
  ruled(
    "A Job goes on with as many failed indexes as maxFailedIndexes",
    perIndex(0, { maxFailedIndexes: 1 }),
    indexEnding(0, 1),
    withStatus({ active: 2 })
  ),
  ruled(
    "A Job fails with more failed indexes than maxFailedIndexes",
    perIndex(0, { maxFailedIndexes: 0 }),
    indexEnding(0, 1),
    withCondition("Failed", "MaxFailedIndexesExceeded")
  ),
  ruled(
    "FailIndex gives an index up before its limit",
    perIndex(3, policyOf(onCodes("FailIndex", "In"))),
    indexEnding(0, 42),
    withStatus({ failedIndexes: "0" })
  ),
  ruled(
    "An ignored failure does not count towards backoffLimitPerIndex",
    perIndex(0, policyOf(onCodes("Ignore", "In"))),
    indexEnding(0, 42),
    withStatus({ failedIndexes: "", active: 3 })
  ),
  ruled("A success policy is met by its index", succeeding({ succeededIndexes: "1" }), indexEnding(1, 0), complete),
  ruled(
    "A success policy is not met by one of its two indexes",
    succeeding({ succeededIndexes: "0,2" }),
    [...indexEnding(0, 0), ...indexEnding(1, 0)],
    withStatus({ active: 1 })
  ),
  ruled("A success policy is met by its count", succeeding({ succeededCount: 2 }), ending(0, 2), complete),
  ruled(
    "A success policy counts only its own indexes",
    succeeding({ succeededIndexes: "1-2", succeededCount: 1 }),
    indexEnding(0, 0),
    withStatus({ active: 2 })
  )
]

const suspend = (value: boolean): SessionStep => change("jobs", "work", { suspend: value })

const policies: Readonly<Record<string, Fields>> = {
  "backoffLimit 0": { backoffLimit: 0 },
  "a limit per index": { backoffLimitPerIndex: 0 },
  "a failure policy": policyOf(onCodes("FailJob", "In")),
  "a success policy": { successPolicy: { rules: [{ succeededCount: 1 }] } },
  "a deadline": { activeDeadlineSeconds: 12 },
  "replacement only of failed pods": { podReplacementPolicy: "Failed" }
}

const pairs: ReadonlyArray<Situation> = pairsOf(policies).map(({ fields, says }) => ({
  name: `In a Job with ${says}, one index succeeds as another fails`,
  given: [job({ ...indexed, ...fields })],
  when: [...indexEnding(0, 0), ...indexEnding(1, 42)]
}))

const suspension: ReadonlyArray<Situation> = [
  {
    name: "A Job that is created suspended starts no pod",
    given: [job({ suspend: true })],
    ends: withCondition("Suspended")
  },
  {
    name: "The deadline of a resumed Job counts from its resumption",
    given: [job({ suspend: true, activeDeadlineSeconds: 6 })],
    when: [suspend(false)],
    ends: withCondition("Failed")
  },
  {
    name: "A Job is suspended before its deadline, and resumed after it",
    given: [job({ activeDeadlineSeconds: 10 }), after(4_000, suspend(true))],
    when: [suspend(false)]
  },
  {
    name: "A Job is resumed while its old pod still stops",
    given: [job({ podReplacementPolicy: "Failed" }, lingers), after(5_000, suspend(true))],
    when: [after(3_000, suspend(false))]
  },
  {
    name: "A Job is suspended as its last pod succeeds",
    given: [job()],
    when: [...ending(0), suspend(true)],
    ends: complete
  }
]

const ownSelector = { manualSelector: true, selector: { matchLabels: labelled("work") } }

const watches: ReadonlyArray<Situation> = [
  {
    name: "A Job is added",
    given: [],
    when: [job(three)],
    writes: [{ verb: "create", resource: "pods", does: "creates a pod" }],
    ends: counted("pods", 3)
  },
  {
    name: "A Job's parallelism grows",
    given: [job({ ...three, parallelism: 1 })],
    when: [change("jobs", "work", { parallelism: 3 })],
    ends: counted("pods", 3)
  },
  {
    name: "A Job's parallelism shrinks",
    given: [job(three, runsOn)],
    when: [change("jobs", "work", { parallelism: 1 })],
    writes: [{ verb: "delete", resource: "pods", does: "deletes a pod" }],
    ends: withStatus({ active: 1, failed: null })
  },
  { name: "A Job is suspended", given: [job(three)], when: [suspend(true)], ends: counted("pods", 0) },
  { name: "A Job is resumed", given: [job({ suspend: true })], when: [suspend(false)], ends: counted("pods", 1) },
  ...["Background", "Foreground", "Orphan"].map((propagationPolicy) => ({
    name: `A Job is deleted with the policy ${propagationPolicy}`,
    given: [job(three)],
    when: [remove("jobs", "work", { propagationPolicy })]
  })),
  {
    name: "A Job is replaced by a namesake",
    given: [job(three)],
    when: [remove("jobs", "work", { propagationPolicy: "Background" }), job()],
    ends: counted("pods", 1)
  },
  {
    name: "A pod succeeds",
    given: [job({ completions: 2 })],
    when: ending(0),
    ends: withStatus({ succeeded: 1, active: 1 })
  },
  { name: "A pod fails", given: [job()], when: ending(1), ends: withStatus({ failed: 1 }) },
  {
    name: "A pod becomes ready",
    given: [job({}, gated(runsOn))],
    when: [podsOf("work"), setReady(nthPod(0), true)],
    ends: withStatus({ ready: 1 })
  },
  { name: "A pod is deleted", given: [job()], when: [activePods, remove("pods", nthPod(0))] },
  {
    name: "A pod without the Job's finalizer is deleted",
    given: [
      podOf("work", "stray", idle),
      after(1_000, job(ownSelector)),
      after(3_000, patch("pods", "stray", released))
    ],
    when: [after(4_000, remove("pods", "stray"))]
  },
  {
    name: "A pod loses its owner reference and its labels in one update",
    given: [job()],
    when: [activePods, disown("pods", nthPod(0))],
    ends: counted("pods", 2)
  },
  { name: "A pod that the Job selects is added", given: [job(ownSelector)], when: [podOf("work", "stray", idle)] },
  {
    name: "A pod's labels change so that the Job no longer selects it",
    given: [job(ownSelector)],
    when: [activePods, relabel("pods", nthPod(0), labelled("other"))],
    ends: counted("pods", 2)
  },
  {
    name: "A pod's labels change so that the Job selects it",
    given: [job(ownSelector), podOf("other", "stray", idle)],
    when: [relabel("pods", "stray", labelled("work"))]
  },
  replaced({ says: "An active pod", given: [job()], ...firstOf("pods"), hasFinalizer: true })
]

export const jobSuite: Suite = {
  component: "job-controller",
  prefix: "job",
  process: controllerManager,
  subject: "jobs",
  groups: { counting, failures, "failure-policy": failurePolicy, indexes, suspension, pairs, watches }
}
