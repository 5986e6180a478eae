/** Before 1.37, every event of a HorizontalPodAutoscaler enqueues it through a rate limiter that waits one period. */
import { syncPeriod_ms } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { allowed_ms, waited_ms } from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/changes.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean =>
  line !== undefined && (waited_ms(history, line.entity) ?? Infinity) <= syncPeriod_ms + allowed_ms(history)

export const autoscalerSyncDelayed: KnownDefect = {
  name: "autoscaler-sync-delayed",
  says: "a new or changed HPA waits up to 15 s for its sync",
  requires: "The sync is late by at most one period",
  source: "fixed by kubernetes/kubernetes#138294",
  fixedIn: "1.37",
  scenario: "examples/known-defects/autoscaler-sync-delayed.scenario.yaml",
  isSimulated: true,
  components: ["horizontal-pod-autoscaler-controller"],
  breaks: ["horizontal-pod-autoscaler.change-synced-promptly"],
  cause
}
