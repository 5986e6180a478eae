/** The cases of the Job controller. Most of their pods have no kubelet, and the case writes how they end. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  type Fields,
  held,
  labelled,
  nthPod,
  patch,
  podsOf,
  released,
  remove
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { failurePolicy } from "#properties/harness/engine/suite/components/job/failure-policy.ts"
import { failures } from "#properties/harness/engine/suite/components/job/failures.ts"
import { finalizers } from "#properties/harness/engine/suite/components/job/finalizers.ts"
import { indexes } from "#properties/harness/engine/suite/components/job/indexes.ts"
import {
  activePods,
  complete,
  editJob,
  ending,
  idle,
  indexed,
  indexEnding,
  job,
  lingers,
  onCodes,
  ownSelector,
  policyOf,
  runsOn,
  three,
  tracked,
  trackingFinalizer,
  withCondition,
  withStatus
} from "#properties/harness/engine/suite/components/job/steps.ts"
import {
  creations,
  livePods,
  quotaOf,
  refused_ms,
  withoutOwner
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  controllerManager,
  counted,
  disown,
  exiting,
  gated,
  later,
  pairsOf,
  podOf,
  relabel,
  setReady
} from "#properties/harness/engine/suite/objects.ts"
import {
  atMost,
  countedItems,
  type Counts,
  firstBetween,
  throughout
} from "#properties/harness/engine/suite/outcomes.ts"
import { firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"
import { lead_ms } from "#properties/harness/engine/suite/watch-faults.ts"

const counting: ReadonlyArray<Situation> = [
  {
    name: "A Job's only pod runs and succeeds",
    given: [job({}, exiting(0, 1_000))],
    lasts_ms: 6_000,
    ends: [
      ...withCondition("Complete", "CompletionsReached"),
      ...withStatus({ succeeded: 1, active: 0, startTime: {}, completionTime: {} }),
      ...tracked(0)
    ]
  },
  {
    name: "A Job runs five pods, two at a time",
    given: [job({ completions: 5, parallelism: 2 }, exiting(0, 200))],
    lasts_ms: 15_000,
    ends: [...complete, ...withStatus({ succeeded: 5 }), ...creations("pods", 5)],
    timeline: throughout(atMost(livePods(2)))
  },
  {
    name: "A Job starts no more pods than it needs completions",
    given: [job({ completions: 3, parallelism: 10 })],
    when: ending(0),
    ends: withStatus({ active: 2, succeeded: 1 })
  },
  { name: "A Job with no completions is complete at once", given: [job({ completions: 0 })], ends: complete },
  {
    name: "A Job with parallelism 0 starts no pod",
    given: [job({ parallelism: 0 })],
    ends: [...creations("pods", 0), ...withStatus({ startTime: {}, conditions: null })]
  },
  {
    name: "A work queue starts no pod after the first success",
    given: [job({ parallelism: 2 })],
    when: ending(0),
    ends: withStatus({ active: 1, succeeded: 1 })
  },
  {
    name: "A work queue is complete when its last pod has ended, although that one failed",
    given: [job({ parallelism: 2 }), ...later(8_000, ending(0))],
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
    ends: [...complete, ...withStatus({ succeeded: 3, failed: 0 }), ...tracked(0), ...creations("pods", 0)]
  },
  {
    name: "A pod that has been counted is deleted",
    given: [job(three), ...later(8_000, ending(0))],
    when: [remove("pods", nthPod(0))],
    ends: withStatus({ active: 2, succeeded: 1 }),
    needsNoWork: true
  },
  {
    name: "A pod succeeds and is deleted before it is counted",
    given: [job(three)],
    when: [...ending(0), remove("pods", nthPod(0))],
    ends: [...withStatus({ succeeded: 1, failed: 0 }), ...counted("pods", 2)]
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
    ],
    ends: counted("pods", 1, {
      metadata: {
        labels: { team: "a" },
        annotations: { note: "kept" },
        finalizers: [...held.finalizers, trackingFinalizer]
      }
    })
  },
  {
    name: "A Job that another controller manages is left alone",
    given: [job({ managedBy: "example.com/other" })],
    ends: [...creations("pods", 0), ...withStatus({ startTime: null })],
    needsNoWork: true
  },
  {
    name: "A Job that names the built-in controller is managed",
    given: [job({ managedBy: "kubernetes.io/job-controller" })],
    ends: counted("pods", 1)
  },
  {
    name: "A template that has the tracking finalizer does not get it twice",
    given: [job({ template: { metadata: { finalizers: [trackingFinalizer] }, spec: idle } })],
    ends: counted("pods", 1, { metadata: { finalizers: { $only: [trackingFinalizer] } } })
  },
  {
    name: "A lower parallelism deletes the pods that are not ready",
    given: [job(three, gated(runsOn)), after(8_000, podsOf("work")), setReady(nthPod(1), true)],
    when: [editJob({ parallelism: 1 })],
    ends: withStatus({ active: 1, ready: 1, failed: 0 })
  },
  {
    name: "A Job counts its pods while a quota refuses the others for two minutes",
    given: [quotaOf({ "count/pods": "2" })],
    when: [
      job({ completions: 8, parallelism: 8 }),
      ...later(10_000, ending(0)),
      after(refused_ms, remove("resourcequotas", "quota"))
    ],
    timeline: throughout(withStatus({ active: 1, succeeded: 1 }), { from_ms: 22_000, until_ms: refused_ms }),
    lasts_ms: 70_000,
    ends: withStatus({ active: 7, succeeded: 1 })
  },
  {
    name: "A Job fails with one pod more than the 500 that a sync creates or counts",
    given: [job({ completions: 501, parallelism: 501 })],
    when: [after(60_000, editJob({ activeDeadlineSeconds: 1 }))],
    isAlone: true,
    ends: [...withCondition("Failed"), ...withStatus({ failed: 501 }), ...counted("pods", 0)]
  },
  {
    name: "One pod more than the 500 that a sync counts succeeds while the process is down",
    given: [job({ completions: 501, parallelism: 501 })],
    when: later(60_000, ending(0, 501)),
    faults: [{ type: "process.crash", at_ms: -lead_ms, process: controllerManager, restart_ms: 15_000 }],
    isAlone: true,
    ends: [...complete, ...withStatus({ succeeded: 501 })]
  }
]

const suspend = (value: boolean): SessionStep => editJob({ suspend: value })

const policies: Readonly<Record<string, Fields>> = {
  "backoffLimit 0": { backoffLimit: 0 },
  "a limit per index": { backoffLimitPerIndex: 0 },
  "a failure policy": policyOf(onCodes("FailJob", "In")),
  "a success policy": { successPolicy: { rules: [{ succeededCount: 1 }] } },
  "a deadline": { activeDeadlineSeconds: 30 },
  "replacement only of failed pods": { podReplacementPolicy: "Failed" }
}

/** The controller may observe the success before the failure, and then a success policy is met first. */
const outcomeOf = (spec: Fields): Counts => {
  const failsAtOnce = "backoffLimit" in spec || "podFailurePolicy" in spec
  if ("successPolicy" in spec) {
    return failsAtOnce
      ? countedItems("jobs", "status.conditions", 1, { type: { $oneOf: ["Complete", "Failed"] } })
      : complete
  }
  if ("podFailurePolicy" in spec) return withCondition("Failed", "PodFailurePolicy")
  if ("backoffLimit" in spec) return withCondition("Failed", "BackoffLimitExceeded")
  if ("activeDeadlineSeconds" in spec) return withCondition("Failed", "DeadlineExceeded")
  return withStatus({ failedIndexes: "1", active: 1 })
}

const pairs: ReadonlyArray<Situation> = pairsOf(policies).map(({ fields, says }) => ({
  name: `In a Job with ${says}, one index succeeds as another fails`,
  given: [job({ ...indexed, ...fields })],
  when: [...indexEnding(0, 0), ...indexEnding(1, 42)],
  ends: [...outcomeOf(fields), ...withStatus({ completedIndexes: "0" })]
}))

const suspension: ReadonlyArray<Situation> = [
  {
    name: "A Job that is created suspended starts no pod",
    given: [job({ suspend: true })],
    ends: [...withCondition("Suspended"), ...withStatus({ startTime: null }), ...creations("pods", 0)]
  },
  {
    name: "The deadline of a resumed Job counts from its resumption",
    given: [job({ suspend: true, activeDeadlineSeconds: 30 })],
    when: [suspend(false)],
    ends: withCondition("Failed"),
    timeline: firstBetween(28_000, 42_000, withCondition("Failed"))
  },
  {
    name: "A Job is suspended before its deadline, and resumed after it",
    given: [job({ activeDeadlineSeconds: 30 }), after(6_000, suspend(true))],
    when: [after(35_000, suspend(false))],
    timeline: firstBetween(28_000, 42_000, withCondition("Failed")),
    ends: [...withCondition("Failed", "DeadlineExceeded"), ...creations("pods", 1)]
  },
  {
    name: "A Job is resumed while its old pod still stops",
    given: [job({ podReplacementPolicy: "Failed" }, lingers), after(5_000, suspend(true))],
    when: [after(3_000, suspend(false))],
    timeline: firstBetween(10_000, 28_000, creations("pods", 1)),
    ends: withStatus({ active: 1, failed: 0 })
  },
  {
    name: "A Job is suspended as its last pod succeeds",
    given: [job()],
    when: [...ending(0), suspend(true)],
    ends: complete
  },
  {
    name: "A suspended Job with no completions is complete",
    given: [job({ suspend: true, completions: 0 })],
    ends: complete
  },
  {
    name: "A resumed Job keeps its successes, and its new pods have the node selector that it got meanwhile",
    given: [job(three), ...later(8_000, ending(0)), after(4_000, suspend(true))],
    when: [editJob({ template: { spec: { nodeSelector: { pool: "spot" } } } }), suspend(false)],
    ends: [
      ...creations("pods", 2, { spec: { nodeSelector: { pool: "spot" } } }),
      ...withStatus({ succeeded: 1, failed: 0, active: 2 })
    ]
  },
  {
    name: "A Job is suspended a second time",
    given: [job({ suspend: true }), after(5_000, suspend(false))],
    when: [suspend(true)],
    ends: withStatus({ active: 0, startTime: null, conditions: { $only: [{ type: "Suspended", status: "True" }] } })
  }
]

const onePod = [...counted("pods", 1), ...tracked(1), ...withStatus({ active: 1, failed: 0 })]
const releasedAndReplaced = [...withoutOwner("pods", 1), ...livePods(1), ...tracked(1)]

const watches: ReadonlyArray<Situation> = [
  {
    name: "A Job is added",
    given: [],
    when: [job(three)],
    writes: [{ verb: "create", resource: "pods", does: "creates a pod" }],
    ends: [...tracked(3), ...withStatus({ active: 3, failed: 0 })]
  },
  {
    name: "A Job's parallelism grows",
    given: [job({ ...three, parallelism: 1 })],
    when: [editJob({ parallelism: 3 })],
    ends: counted("pods", 3)
  },
  {
    name: "A Job's parallelism shrinks",
    given: [job(three, runsOn)],
    when: [editJob({ parallelism: 1 })],
    writes: [{ verb: "delete", resource: "pods", does: "deletes a pod" }],
    ends: withStatus({ active: 1, failed: null })
  },
  {
    name: "A Job is suspended",
    given: [job(three)],
    when: [suspend(true)],
    ends: [...counted("pods", 0), ...withCondition("Suspended"), ...withStatus({ active: 0, failed: 0 })]
  },
  {
    name: "A Job is resumed",
    given: [job({ suspend: true })],
    when: [suspend(false)],
    ends: [...onePod, ...withStatus({ startTime: {}, conditions: [{ type: "Suspended", status: "False" }] })]
  },
  ...["Background", "Foreground", "Orphan"].map((propagationPolicy) => ({
    name: `A Job is deleted with the policy ${propagationPolicy}`,
    given: [job(three)],
    when: [remove("jobs", "work", { propagationPolicy })],
    ends: [...counted("jobs", 0), ...tracked(0), ...counted("pods", propagationPolicy === "Orphan" ? 3 : 0)]
  })),
  {
    name: "A Job with one pod is deleted",
    given: [job()],
    when: [remove("jobs", "work", { propagationPolicy: "Background" })],
    writes: [{ verb: "update", resource: "pods", does: "removes the finalizer of a deleted Job's pod" }],
    ends: counted("pods", 0)
  },
  {
    name: "A Job is replaced by a namesake",
    given: [job(three)],
    when: [remove("jobs", "work", { propagationPolicy: "Background" }), job()],
    ends: onePod
  },
  {
    name: "A pod succeeds",
    given: [job({ completions: 2 })],
    when: ending(0),
    ends: withStatus({ succeeded: 1, active: 1 })
  },
  { name: "A pod fails", given: [job()], when: ending(1), ends: withStatus({ failed: 1, active: 1 }) },
  {
    name: "A pod becomes ready",
    given: [job({}, gated(runsOn))],
    when: [podsOf("work"), setReady(nthPod(0), true)],
    ends: withStatus({ ready: 1 })
  },
  {
    name: "A pod is deleted",
    given: [job()],
    when: [activePods, remove("pods", nthPod(0))],
    ends: [...withStatus({ failed: 1, active: 1 }), ...counted("pods", 1)]
  },
  {
    name: "A pod without the Job's finalizer is deleted",
    given: [
      podOf("work", "stray", idle),
      after(1_000, job(ownSelector)),
      after(3_000, patch("pods", "stray", released))
    ],
    when: [after(4_000, remove("pods", "stray"))],
    ends: onePod
  },
  {
    name: "A pod loses its owner reference and its labels in one update",
    given: [job()],
    when: [activePods, disown("pods", nthPod(0))],
    ends: releasedAndReplaced
  },
  {
    name: "A pod that the Job selects is added",
    given: [job(ownSelector)],
    when: [podOf("work", "stray", idle)],
    ends: onePod
  },
  {
    name: "A pod's labels change so that the Job no longer selects it",
    given: [job(ownSelector)],
    when: [activePods, relabel("pods", nthPod(0), labelled("other"))],
    ends: releasedAndReplaced
  },
  {
    name: "A pod's labels change so that the Job selects it",
    given: [job(ownSelector), podOf("other", "stray", idle)],
    when: [relabel("pods", "stray", labelled("work"))],
    ends: onePod
  },
  {
    ...replaced({ says: "An active pod", given: [job()], ...firstOf("pods"), hasFinalizer: true }),
    needsNoWork: true,
    ends: [...livePods(1), ...withStatus({ active: 1 })]
  }
]

export const jobSuite: Suite = {
  component: "job-controller",
  prefix: "job",
  process: controllerManager,
  subject: "jobs",
  groups: { counting, failures, "failure-policy": failurePolicy, indexes, suspension, finalizers, pairs, watches }
}
