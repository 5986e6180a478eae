/** The cases about the finalizer with which a Job tracks its pods. */
import { after, held, kept, nthPod, podsOf, remove } from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId, type Situation } from "#properties/harness/engine/suite/case.ts"
import {
  complete,
  editJob,
  ending,
  idle,
  job,
  lingers,
  ownSelector,
  three,
  tracked,
  trackingFinalizer,
  withCondition,
  withStatus
} from "#properties/harness/engine/suite/components/job/steps.ts"
import {
  controlledByOther,
  creations,
  livePods,
  otherOwner,
  touch
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import { counted, disown, later, patchStatus, podOf, renamed } from "#properties/harness/engine/suite/objects.ts"
import { createdBefore } from "#properties/harness/engine/suite/outcomes.ts"

const leftOver = { finalizers: [trackingFinalizer] }

export const finalizers: ReadonlyArray<Situation> = [
  {
    name: "A pod without an owner loses the tracking finalizer, and keeps another",
    given: [podOf("work", "stray", idle, { finalizers: [...held.finalizers, trackingFinalizer] })],
    ends: counted("pods", 1, { metadata: { finalizers: { $only: held.finalizers } } })
  },
  {
    name: "A deleted pod of another kind of controller keeps the tracking finalizer",
    given: [otherOwner, podOf("work", "theirs", idle, { ...leftOver, ...controlledByOther })],
    when: [remove("pods", "theirs")],
    needsNoWork: true,
    ends: tracked(1)
  },
  {
    name: "A deleted pod of a complete Job loses the tracking finalizer",
    given: [kept("owner", job({ completions: 0 }))],
    when: [podOf("work", "late", idle, { ...leftOver, ...controlledByOther }), remove("pods", "late")],
    ends: counted("pods", 0)
  },
  {
    name: "A Job that is being deleted releases its pods' finalizers, and replaces no pod",
    given: [job(three, idle, held)],
    when: [remove("jobs", "work", { propagationPolicy: "Background" }), ...later(8_000, ending(1))],
    lasts_ms: 15_000,
    ends: [...tracked(0), ...creations("pods", 0)]
  },
  {
    name: "A Job that adopts more successful pods than it needs is complete, and starts none",
    given: ["first", "second"].flatMap((name) => [
      podOf("work", name, idle),
      patchStatus("pods", name, { phase: "Succeeded" })
    ]),
    when: [job(ownSelector)],
    ends: [...complete, ...withStatus({ succeeded: 2 }), ...creations("pods", 0), ...tracked(0)]
  },
  {
    name: "A terminating pod that loses its owner loses the tracking finalizer",
    given: [job({ podReplacementPolicy: "Failed" }, lingers)],
    when: [
      podsOf("work"),
      remove("pods", nthPod(0)),
      after(3_000, disown("pods", nthPod(0))),
      after(2_000, touch("jobs", "work"))
    ],
    lasts_ms: 15_000,
    ends: [...createdBefore(counted("pods", 0)), ...livePods(1)]
  },
  {
    name: "The deletion of a Job leaves the finalizers of another with the same selector",
    given: [job(ownSelector), renamed("twin", job(ownSelector))],
    when: [remove("jobs", "twin", { propagationPolicy: "Background" })],
    ends: [...counted("pods", 1), ...tracked(1)]
  },
  {
    name: "The namespace of a Job is deleted",
    given: [job(three)],
    when: [remove("namespaces", caseId)],
    lasts_ms: 20_000,
    ends: counted("pods", 0)
  },
  {
    name: "An adopted pod gets the tracking finalizer, and its success is counted",
    given: [podOf("work", "stray", idle), after(2_000, job(ownSelector))],
    when: ending(0),
    ends: [...complete, ...counted("pods", 1)]
  },
  {
    name: "A Job is deleted as its pods succeed",
    given: [job(three)],
    when: [...ending(0, 3), remove("jobs", "work", { propagationPolicy: "Background" })],
    ends: counted("pods", 0)
  },
  {
    name: "A Job that exceeds its deadline deletes its pods",
    given: [job(three)],
    when: [editJob({ activeDeadlineSeconds: 1 })],
    writes: [{ verb: "delete", resource: "pods", does: "deletes a pod of a failing Job" }],
    ends: [
      ...withCondition("Failed", "DeadlineExceeded"),
      ...withStatus({ failed: 3, active: 0 }),
      ...counted("pods", 0)
    ]
  }
]
