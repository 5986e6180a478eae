/**
 * The queueing hint of pod affinity matches a namespaceSelector against no labels.
 * The entry of this name in model/scheduler/wake-ups.ts finds the cause, and allows a delay until the periodic flush.
 */
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export const noWakeUpForSelectedNamespace: KnownDefect = {
  name: "no-wake-up-for-selected-namespace",
  says: "a pod that a term with a namespaceSelector kept out waits for up to five minutes after that ends",
  requires: "A pod has changed that a term selects by the labels of its namespace, and the next flush is not overdue",
  source: "kubernetes/kubernetes#141953",
  scenario: "examples/known-defects/no-wake-up-for-selected-namespace.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: ["scheduler.feasible-pod-scheduled", "scheduler.binds-promptly", "scheduler.converges"]
}
