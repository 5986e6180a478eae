/** The metrics that autoscalers were served, and what each reading can have recommended in the reader's views. */
import { readsMetrics } from "#model/controllers/horizontal-pod-autoscaler/normalization.ts"
import { recommendationOf } from "#model/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { metricsOf, type Samples, type Totals } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import type { Line } from "#model/events.ts"
import { cpuInitialization_ms } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { stabilization_max_s } from "#model/objects/horizontal-pod-autoscaler.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { type WallPeriod, wallPeriodOf } from "#properties/kubernetes/controller/decisions.ts"
import {
  isPodOf,
  type Observed,
  podsOf,
  targetsInViews
} from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/targets.ts"
import type { History } from "#properties/framework/history.ts"
import type { ClientKind } from "#properties/framework/history/clients.ts"
import { tooManyViews } from "#properties/framework/history/possible-views.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export interface Reading {
  readonly seq: number
  readonly at_ms: number
  /** The autoscaler's key. For an external client it is inferred from the selector, which others may share. */
  readonly reader: string
  /** True if another autoscaler has the same Object or External metric, and may have been the reader. */
  readonly isShared: boolean
  readonly samples: Samples
  readonly values_m: Totals["values_m"]
}

export interface Range {
  readonly least: number
  readonly most: number
}

export interface Recommendation extends Range {
  /** True if some view gives no recommendation. */
  readonly mayHaveFailed: boolean
}

/** The views that a check may still try. A long fault multiplies them. Results mean nothing once it is negative. */
export interface Budget {
  left: number
}

/** Twice the longest window, which leaves time for a slow clock and a pause. */
const kept_ms = 2 * 1_000 * stabilization_max_s

export class Readings {
  readonly hears = ["metrics.served"] as const
  readonly #moment: Moment
  readonly #all: Array<Reading> = []

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ at_ms, entity, event, seq }: Line): void {
    if (event.type !== "metrics.served") return
    const { isShared = false, pods: samples, values_m } = event
    this.#all.push({ seq, at_ms, reader: entity, isShared, samples, values_m })
    while (this.#all[0]!.at_ms < at_ms - kept_ms) this.#all.shift()
  }

  /** The readings up to the current event that are the autoscaler's, or have a sample of one of these pods. */
  of(key: string, isTargetsPod: (uid: string) => boolean): ReadonlyArray<Reading> {
    return this.#all
      .filter(({ seq }) => seq <= this.#moment.seq)
      .filter(({ reader, samples }) => reader === key || samples.some(({ uid }) => isTargetsPod(uid)))
  }
}

/** One time of the period for each set of pods that can be past their CPU initialization together. */
const initializationTimes = ({ from_ms, to_ms }: WallPeriod, pods: ReadonlyArray<Pod>): ReadonlyArray<number> => {
  const ends_ms = pods.flatMap(({ status }) =>
    status.startTime ? millisOf(status.startTime) + cpuInitialization_ms : []
  )
  return [from_ms, ...new Set(ends_ms.filter((end_ms) => end_ms > from_ms && end_ms <= to_ms))]
}

export const unionOf = (all: ReadonlyArray<Recommendation>): Recommendation => ({
  least: Math.min(...all.map(({ least }) => least)),
  most: Math.max(...all.map(({ most }) => most)),
  mayHaveFailed: all.some(({ mayHaveFailed }) => mayHaveFailed)
})

/**
 * What the sync that made this reading can have recommended for the autoscaler with this key. Undefined if no view has
 * an autoscaler that reads metrics. Kubernetes reads the samples and its pods again for each metric, so each metric's
 * proposal may come from another view, and from another of the `readings` of that time.
 */
export const possibleRecommendation = (
  history: History,
  client: ClientKind,
  key: string,
  { at_ms }: Reading,
  readings: ReadonlyArray<Reading>,
  budget: Budget
): Recommendation | undefined => {
  if (budget.left < 0) return undefined
  const until_ms = history.views.actedBy_ms(client, at_ms)
  const views = history.views.between(client, at_ms, until_ms)
  const since_ms = views.observedUntil_ms("horizontalpodautoscalers")
  const ofSameSync = readings.filter((reading) => reading.at_ms >= since_ms && reading.at_ms <= until_ms)
  const wall = wallPeriodOf(history, views, "horizontalpodautoscalers", until_ms)

  const recommend = ({ spec, target, view }: Observed): Recommendation => {
    const statusReplicas = target.status?.replicas
    const proposals = (spec.metrics ?? []).map(() => new Set<number | undefined>())
    const only = (pod: Pod): boolean => isPodOf(target, pod)
    const result = views.allow({ pods: { only } }, (cache) => {
      const pods = podsOf(cache.pods, target)
      for (const wall_ms of initializationTimes(wall, pods)) {
        for (const { samples, values_m } of ofSameSync) {
          if (--budget.left < 0) return true
          const metrics = metricsOf(spec, pods, samples, wall_ms, { statusReplicas, values_m })
          for (const [index, metric] of metrics.entries()) proposals[index]!.add(recommendationOf(view, [metric]))
        }
      }
      return false
    })
    if (result === tooManyViews) budget.left = -1
    // A metric without a proposal prevents a scale-down, as one that proposes the current replicas does.
    const values = proposals.map((all) => [...all].map((proposal) => proposal ?? view.replicas))
    return {
      least: Math.max(...values.map((all) => Math.min(...all))),
      most: Math.max(...values.flat()),
      mayHaveFailed: proposals.some((all) => all.has(undefined))
    }
  }

  const possible = targetsInViews(views, key)
    .filter(({ view }) => readsMetrics(view))
    .map(recommend)
  return possible.length === 0 ? undefined : unionOf(possible)
}
