/**
 * kube-scheduler requeues the pods that wait for devices when a ResourceClaim loses its allocation, but not when it is
 * deleted. kubernetes/scheduler/devices/waits.ts finds the cause, and allows a delay until the periodic flush.
 */
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export const noWakeUpForDeletedClaim: KnownDefect = {
  name: "no-wake-up-for-deleted-claim",
  says: "a pod waits up to five minutes for the device of a deleted claim that the scheduler last saw allocated",
  requires: "A claim was removed with its allocation, or between two lists, and the next flush is not overdue",
  source: "kubernetes/kubernetes#140831",
  fixedIn: "1.37",
  scenario: "examples/known-defects/no-wake-up-for-deleted-claim.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: ["scheduler.feasible-pod-scheduled", "scheduler.binds-promptly", "scheduler.converges"]
}
