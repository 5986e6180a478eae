/**
 * A pod with affinity to itself may go anywhere once no other pod matches, but kube-scheduler does not requeue it.
 * The entry of this name in model/scheduler/wake-ups.ts finds the cause, and allows a delay until the periodic flush.
 */
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export const noWakeUpForLastMatch: KnownDefect = {
  name: "no-wake-up-for-last-affinity-match",
  says: "a pod with affinity to itself waits for up to five minutes after the last other match is gone",
  requires: "The last other pod that its affinity selects has stopped counting, and the next flush is not overdue",
  source: "kubernetes/kubernetes#141354",
  scenario: "examples/known-defects/no-wake-up-for-last-affinity-match.scenario.yaml",
  isSimulated: true,
  breaks: ["scheduler.feasible-pod-scheduled", "scheduler.binds-promptly", "scheduler.converges"]
}
