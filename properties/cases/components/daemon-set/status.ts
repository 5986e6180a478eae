/** The cases about when a DaemonSet's status is written. */
import { after, held, nthPod, patch, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { resource, rollOut, set, withStatus } from "#properties/cases/components/daemon-set/steps.ts"
import { overwrittenFields } from "#properties/cases/components/shared/overwritten-status.ts"
import { onDelete } from "#properties/cases/components/shared/revisions.ts"
import { webPods } from "#properties/cases/components/shared/workloads.ts"
import { gated, setReady } from "#properties/cases/objects.ts"
import { checking } from "#properties/cases/requirements.ts"

export const statusWrites: ReadonlyArray<Situation> = [
  // The other three counts never change alone, because numberUnavailable is the difference of two of them.
  ...checking(
    ["ds.status/write"],
    overwrittenFields(resource, [set(onDelete, gated()), after(8_000, rollOut())], {
      currentNumberScheduled: [1, 2],
      updatedNumberScheduled: [1, 0],
      numberMisscheduled: [1, 0],
      numberReady: [1, 0]
    })
  ),
  {
    name: "A DaemonSet that is being deleted does not report that a pod becomes ready",
    checks: ["ds.sync/terminating"],
    given: [
      set({}, gated()),
      patch(resource, "web", { metadata: held }),
      after(8_000, remove(resource, "web", { propagationPolicy: "Background" }))
    ],
    when: [webPods, setReady(nthPod(0), true)],
    needsNoWork: true,
    lasts_ms: 10_000,
    ends: withStatus({ numberReady: 0 })
  }
]
