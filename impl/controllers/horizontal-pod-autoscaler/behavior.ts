/**
 * Stabilization windows and scaling policies: what one HorizontalPodAutoscaler's past allows now.
 * Source: pkg/controller/podautoscaler/horizontal.go normalizeDesiredReplicas and its variant WithBehaviors, v1.36.
 */
import { downscaleStabilization_s } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import {
  type HorizontalPodAutoscaler, period_max_s, type ScalingRules, stabilization_max_s
} from "#model/objects/horizontal-pod-autoscaler.ts"

type Spec = HorizontalPodAutoscaler["spec"]
type Timed = ReadonlyArray<readonly [at_ms: number, value: number]>
const within = (all: Timed, now_ms: number, period_s: number): Timed =>
  all.filter(([at_ms]) => at_ms > now_ms - 1_000 * period_s)

export class Past {
  /** The target's pod selector at the last sync. */
  selector: string | undefined
  #recommendations: Timed
  #changes: Timed = []

  /** The current replicas count as a recommendation, so that a new leader does not scale down at once. */
  constructor(now_ms: number, current: number) {
    this.#recommendations = [[now_ms, current]]
  }

  /** Records the recommendation, and returns it stabilized. */
  stabilize({ behavior }: Spec, now_ms: number, current: number, recommended: number): number {
    const past = this.#recommendations
    this.#recommendations = [...within(past, now_ms, stabilization_max_s), [now_ms, recommended]]
    const recent = (window_s: number) => [recommended, ...within(past, now_ms, window_s).map(([, value]) => value)]
    const highest = Math.max(...recent(behavior?.scaleDown?.stabilizationWindowSeconds ?? downscaleStabilization_s))
    if (behavior === undefined) return highest
    return Math.min(highest, Math.max(current, Math.min(...recent(behavior.scaleUp?.stabilizationWindowSeconds ?? 0))))
  }

  scaled(now_ms: number, change: number): void {
    this.#changes = [...within(this.#changes, now_ms, period_max_s), [now_ms, change]]
  }

  /** The replicas that the policies and the bounds allow, and the reason of the ScalingLimited condition. */
  limit({ behavior, maxReplicas, minReplicas = 1 }: Spec, now_ms: number, current: number, wanted: number) {
    const most = behavior?.scaleUp === undefined ? Math.max(2 * current, 4)
      : current + this.#allowed(behavior.scaleUp, now_ms, current, 1)
    const least = behavior?.scaleDown === undefined ? 0
      : current - this.#allowed(behavior.scaleDown, now_ms, current, -1)
    const replicas = Math.max(least, minReplicas, Math.min(most, maxReplicas, wanted))
    const reason = replicas < wanted ? most < maxReplicas ? "ScaleUpLimit" : "TooManyReplicas"
      : replicas > wanted ? least > minReplicas ? "ScaleDownLimit" : "TooFewReplicas" : "DesiredWithinRange"
    return { replicas, reason } as const
  }

  /** By how many replicas the policies allow a change in this direction. */
  #allowed({ policies = [], selectPolicy }: ScalingRules, now_ms: number, current: number, sign: 1 | -1): number {
    if (selectPolicy === "Disabled") return 0
    const changes = policies.map(({ periodSeconds, type, value }) => {
      const start = within(this.#changes, now_ms, periodSeconds).reduce((rest, [, change]) => rest - change, current)
      const end = type === "Pods" ? start + sign * value
        : (sign > 0 ? Math.ceil : Math.trunc)(start * (1 + sign * value / 100))
      return sign * (end - current)
    })
    return Math.max(0, selectPolicy === "Min" ? Math.min(...changes) : Math.max(...changes))
  }
}
