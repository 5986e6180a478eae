/** The cases about how many pods a Job starts, and how it counts them. */
import { after, held, nthPod, podsOf, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  complete,
  editJob,
  ending,
  idle,
  job,
  runsOn,
  three,
  tracked,
  trackingFinalizer,
  withCondition,
  withStatus
} from "#properties/cases/components/job/steps.ts"
import { creations, livePods, quotaOf, refused_ms } from "#properties/cases/components/shared/workloads.ts"
import { controllerManager, counted, exiting, gated, later, setReady } from "#properties/cases/objects.ts"
import { atMost, throughout } from "#properties/cases/outcomes.ts"
import { lead_ms } from "#properties/cases/watch-faults.ts"

export const counting: ReadonlyArray<Situation> = [
  {
    name: "A Job's only pod runs and succeeds",
    checks: ["job.outcome/completions", "job.finish/condition", "job.finish/time", "job.record/untrack"],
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
    checks: ["job.manage/completions", "job.count/successes"],
    given: [job({ completions: 5, parallelism: 2 }, exiting(0, 200))],
    lasts_ms: 15_000,
    ends: [...complete, ...withStatus({ succeeded: 5 }), ...creations("pods", 5)],
    timeline: throughout(atMost(livePods(2)))
  },
  {
    name: "A Job starts no more pods than it needs completions",
    checks: ["job.manage/completions", "job.count/successes"],
    given: [job({ completions: 3, parallelism: 10 })],
    when: ending(0),
    ends: withStatus({ active: 2, succeeded: 1 })
  },
  {
    name: "A Job with no completions is complete at once",
    checks: ["job.outcome/completions"],
    given: [job({ completions: 0 })],
    ends: complete
  },
  {
    name: "A Job with parallelism 0 starts no pod",
    checks: ["job.manage/completions", "job.count/start", "job.suspend/absent"],
    given: [job({ parallelism: 0 })],
    ends: [...creations("pods", 0), ...withStatus({ startTime: {}, conditions: null })]
  },
  {
    name: "A work queue starts no pod after the first success",
    checks: ["job.manage/queue"],
    given: [job({ parallelism: 2 })],
    when: ending(0),
    ends: withStatus({ active: 1, succeeded: 1 })
  },
  {
    name: "A work queue is complete when its last pod has ended, although that one failed",
    checks: ["job.outcome/completions"],
    given: [job({ parallelism: 2 }), ...later(8_000, ending(0))],
    when: ending(1),
    ends: complete
  },
  {
    name: "Three pods succeed together",
    checks: ["job.record/succeeded", "job.record/count", "job.record/order"],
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
    checks: ["job.count/successes"],
    given: [job(three), ...later(8_000, ending(0))],
    when: [remove("pods", nthPod(0))],
    ends: withStatus({ active: 2, succeeded: 1 }),
    needsNoWork: true
  },
  {
    name: "A pod succeeds and is deleted before it is counted",
    checks: ["job.record/succeeded"],
    given: [job(three)],
    when: [...ending(0), remove("pods", nthPod(0))],
    ends: [...withStatus({ succeeded: 1, failed: 0 }), ...counted("pods", 2)]
  },
  {
    name: "The status counts the ready pods",
    checks: ["job.status/ready"],
    given: [job(three, runsOn)],
    lasts_ms: 6_000,
    ends: withStatus({ ready: 3 })
  },
  {
    name: "A Job's pods have the labels, annotations and finalizers of its template",
    checks: ["job.manage.pod/template", "job.manage.pod/finalizer"],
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
    checks: ["job.sync/managed"],
    given: [job({ managedBy: "example.com/other" })],
    ends: [...creations("pods", 0), ...withStatus({ startTime: null })],
    needsNoWork: true
  },
  {
    name: "A Job that names the built-in controller is managed",
    checks: ["job.sync/managed"],
    given: [job({ managedBy: "kubernetes.io/job-controller" })],
    ends: counted("pods", 1)
  },
  {
    name: "A template that has the tracking finalizer does not get it twice",
    checks: ["job.manage.pod/finalizer"],
    given: [job({ template: { metadata: { finalizers: [trackingFinalizer] }, spec: idle } })],
    ends: counted("pods", 1, { metadata: { finalizers: { $only: [trackingFinalizer] } } })
  },
  {
    name: "A lower parallelism deletes the pods that are not ready",
    checks: ["job.manage.delete/order"],
    given: [job(three, gated(runsOn)), after(8_000, podsOf("work")), setReady(nthPod(1), true)],
    when: [editJob({ parallelism: 1 })],
    ends: withStatus({ active: 1, ready: 1, failed: 0 })
  },
  {
    name: "A Job counts its pods while a quota refuses the others for two minutes",
    checks: ["job.status/write", "job.sync/delay"],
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
    checks: ["job.manage.create/burst", "job.record/failed"],
    given: [job({ completions: 501, parallelism: 501 })],
    when: [after(60_000, editJob({ activeDeadlineSeconds: 1 }))],
    isAlone: true,
    ends: [...withCondition("Failed"), ...withStatus({ failed: 501 }), ...counted("pods", 0)]
  },
  {
    name: "One pod more than the 500 that a sync counts succeeds while the process is down",
    checks: ["job.record/succeeded", "job.finish/wait"],
    given: [job({ completions: 501, parallelism: 501 })],
    when: later(60_000, ending(0, 501)),
    faults: [{ type: "process.crash", at_ms: -lead_ms, process: controllerManager, restart_ms: 15_000 }],
    isAlone: true,
    ends: [...complete, ...withStatus({ succeeded: 501 })]
  },
  {
    name: "A lower parallelism deletes one pod more than the 500 that a sync deletes",
    checks: ["job.manage.delete/surplus", "job.manage.delete/untrack"],
    given: [job({ completions: 501, parallelism: 501 })],
    when: [after(60_000, editJob({ parallelism: 0 }))],
    isAlone: true,
    ends: [...withStatus({ active: 0, failed: 0 }), ...counted("pods", 0)]
  }
]
