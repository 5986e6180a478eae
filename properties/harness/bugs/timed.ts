/** Planted bugs of the CronJob and HorizontalPodAutoscaler controllers. */
import { Effect } from "effect"
import type { Bug } from "#harness/bugs/bug.ts"

export const bugs: ReadonlyArray<Bug> = [{
  id: "CRON-EXISTS",
  source: "kubernetes/kubernetes pull 120649",
  mechanism: "after a failed status write, the CronJob controller finds its Job created and never lists it as active",
  violates: ["L-ESR"],
  names: ["cron-job.existing-job-recorded"],
  about: "cronjobs",
  parts: { cronJob: { existing: () => Effect.succeed(undefined) } }
}, {
  id: "HPA-SURGE",
  source: "kubernetes/kubernetes#84142, pulls 85027 and 89465",
  mechanism: "the autoscaler counts a rollout's surge pods, and scales up although the usage is below the target",
  violates: ["S-BOUND"],
  names: ["horizontal-pod-autoscaler.follows-metrics"],
  about: "autoscalers",
  parts: { horizontalPodAutoscaler: { contradicts: () => false } }
}]
