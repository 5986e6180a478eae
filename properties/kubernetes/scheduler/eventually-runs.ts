/** The scheduler binds a pod promptly, and a bound pod runs. eventually-scheduled.ts has the guarantee itself. */
import { nodeOf } from "#model/scheduler/fit.ts"
import { type Eventually, type LeadsTo, needing } from "#properties/framework/property.ts"
import { scheduler } from "#properties/kubernetes/scheduler/component.ts"
import { prompt, settled } from "#properties/framework/specification/checks.ts"
import { guaranteeAfterFaults } from "#properties/framework/specification/guarantee.ts"
import { Waits, whileBlocked } from "#properties/kubernetes/kubelet/waits.ts"

export const bindsPromptly: LeadsTo = prompt(scheduler, {
  id: "scheduler.binds-promptly",
  aliases: ["scheduler.active-pod-popped", "scheduler.unschedulable-pod-requeued"],
  says: "the scheduler binds a pod without PVCs that fits on a node within its backoff and a few seconds",
  invariants: [68, 70],
  work: { binding: "pod.bound" }
})

export const nothingIsDue: Eventually = settled(scheduler, {
  id: "scheduler.converges",
  says: "at quiescence no pod without PVCs waits for the scheduler although it fits on a node",
  invariants: [68]
})

/** A mount whose source was missing waits up to two minutes for its back-off. */
const start_ms = 180_000 // ASSUMED

/** A kubelet that rejects the pod marks it Failed. */
export const boundPodRuns: LeadsTo = needing(["pods", "nodes"], { inCore: true, ...guaranteeAfterFaults({
  id: "scheduler.scheduled-pod-runs",
  says: "every pod without PVCs that is bound to a ready node eventually leaves the Pending phase",
  optional: ["configmaps", "secrets", "resourceclaims", "resourceslices"],
  while: (pod) => nodeOf(pod) !== "" && pod.status.phase === "Pending" && pod.metadata.deletionTimestamp === undefined,
  step: "start",
  uses: [Waits],
  unless: [whileBlocked],
  by: (pod) => `kubelet/${nodeOf(pod)}`,
  within_ms: start_ms,
  detail: (pod) => `it is still Pending on the ready node ${nodeOf(pod)}`
}) })
