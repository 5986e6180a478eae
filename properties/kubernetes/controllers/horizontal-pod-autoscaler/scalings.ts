/**
 * An autoscaler's writes to a scale, checked from the outside. The controller's memory is not visible, so each earlier
 * recommendation and change is either certain to be in it, or only possible. The model's normalization is monotonic in
 * both, so the extremes give the least and the most replicas that a write may set.
 * Source: pkg/controller/podautoscaler/horizontal.go reconcileAutoscaler, storeScaleEvent, v1.36.
 */
import { readsMetrics, type Series } from "#model/controllers/horizontal-pod-autoscaler/normalization.ts"
import { viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import { specification, type View, type Write } from "#model/controllers/horizontal-pod-autoscaler/writes.ts"
import type { Line } from "#model/events.ts"
import type { AutoscalerView } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import { keyOf } from "#model/kinds.ts"
import { downscaleStabilization_s, syncPeriod_ms } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { fastestClock, slowestClock } from "#model/limits/hardware.ts"
import { equal } from "#model/objects/equality.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import { isManagersWrite } from "#properties/kubernetes/controller/decisions.ts"
import {
  type Budget,
  possibleRecommendation,
  type Range,
  Readings,
  type Recommendation,
  unionOf
} from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/readings.ts"
import {
  isPodOf,
  type Observed,
  type Target,
  targetResourceOf,
  targetsInViews
} from "#properties/kubernetes/controllers/horizontal-pod-autoscaler/targets.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { type ClientKind, kindOfProcess, kindOfWriter, writerOf } from "#properties/framework/history/clients.ts"
import { type Commit, type PossibleViews, tooManyViews } from "#properties/framework/history/possible-views.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Component, Decision, Observer } from "#properties/framework/specification/component.ts"

/** A recommendation or a change that the controller made at about this time. */
interface Entry extends Range {
  readonly at_ms: number
  /** True if the controller must remember it. */
  readonly isCertain: boolean
}
type Bound = keyof Range

/** The clock of an external process may differ this much from the simulator's. */
const precision_ms = 100 // ASSUMED

const views_max = 20_000 // ASSUMED: a fraction of a second.

const areToScale = (requests: ReadonlyArray<Request>): boolean =>
  requests.length > 0 && requests.every(({ event }) => event.subresource === "scale")

const longestWindow_ms = ({ behavior }: AutoscalerView): number => {
  const down_s = behavior?.scaleDown.stabilizationWindowSeconds ?? downscaleStabilization_s
  return 1_000 * Math.max(down_s, behavior?.scaleUp.stabilizationWindowSeconds ?? 0)
}

/** One sync that can have sent the write. */
class PossibleSync {
  readonly #history: History
  readonly #client: ClientKind
  readonly #views: PossibleViews
  readonly #observed: Observed
  readonly #view: AutoscalerView
  /** The sync began no earlier. */
  readonly #began_ms: number

  constructor(history: History, client: ClientKind, views: PossibleViews, observed: Observed) {
    this.#history = history
    this.#client = client
    this.#views = views
    this.#observed = observed
    this.#view = observed.view
    this.#began_ms = views.observedUntil_ms("horizontalpodautoscalers")
  }

  /** The view for a write of these replicas. */
  viewFor(replicas: number, budget: Budget): View {
    const view = this.#view
    const recommendations = readsMetrics(view) ? this.#recommendations(budget) : []
    const own = recommendations.filter(({ at_ms }) => at_ms >= this.#began_ms)
    if (own.length === 0) return { view, memories: [] }
    const remembered = [...recommendations, ...this.#firstRecommendations()]
    const changes = this.#changes(Math.sign(replicas - view.replicas))
    const bounds: ReadonlyArray<Bound> = ["least", "most"]
    return { view, memories: bounds.flatMap((bound) => this.#extremes(bound, unionOf(own), remembered, changes)) }
  }

  /** The memories with the fewest and with the most recommendations. One of the two gives the bound. */
  #extremes(
    bound: Bound,
    recommended: Range,
    remembered: ReadonlyArray<Entry>,
    all: ReadonlyArray<Entry>
  ): View["memories"] {
    // A remembered scale-up lowers the limits of the policies, and a scale-down raises them.
    const isFavourable = ({ least }: Entry): boolean => (bound === "least" ? least > 0 : least < 0)
    const changes = [
      ...this.#possible(all.filter(isFavourable), bound),
      ...this.#certain(
        all.filter((change) => !isFavourable(change)),
        bound
      )
    ]
    return [this.#certain(remembered, bound), this.#possible(remembered, bound)].map((recommendations) => ({
      recommendations,
      changes,
      recommendation: recommended[bound]
    }))
  }

  /** The certain entries, as old as they can be. Times count from the decision. */
  #certain(entries: ReadonlyArray<Entry>, bound: Bound): Series {
    const rate = this.#history.faultFree.doClocksAgree ? 1 : fastestClock
    return entries
      .filter(({ isCertain }) => isCertain)
      .map((entry) => ({ at_ms: rate * (entry.at_ms - this.#history.at_ms) - precision_ms, replicas: entry[bound] }))
  }

  /** All entries, as young as they can be. */
  #possible(entries: ReadonlyArray<Entry>, bound: Bound): Series {
    return entries.map((entry) => ({ at_ms: -this.#leastAge_ms(entry.at_ms), replicas: entry[bound] }))
  }

  #leastAge_ms(at_ms: number): number {
    const rate = this.#history.faultFree.doClocksAgree ? 1 : slowestClock
    return rate * Math.max(0, this.#began_ms - this.#history.views.actedBy_ms(this.#client, at_ms))
  }

  /** True if one process has synced the same autoscaler with the same spec since then, and no fault delayed it. */
  #isUndisturbedSince(since_ms: number): boolean {
    const { at_ms, holders, views } = this.#history
    const since = views.between(this.#client, since_ms, at_ms)
    const elected_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? -Infinity
    if (since.wasDelayed(at_ms) || elected_ms > since_ms) return false
    const { key, spec } = this.#observed
    return since.versions("horizontalpodautoscalers", key).every((autoscaler) => equal(autoscaler?.spec, spec))
  }

  #recommendations(budget: Budget): ReadonlyArray<Entry & Recommendation> {
    const { key, target } = this.#observed
    const readings = this.#history.part(Readings).of(key, (uid) => {
      const pod = this.#history.now.pods.known(uid)
      return pod !== undefined && isPodOf(target, pod)
    })
    return readings
      .filter(({ at_ms }) => this.#leastAge_ms(at_ms) <= longestWindow_ms(this.#view))
      .flatMap((reading) => {
        const { at_ms, isShared, reader } = reading
        const possible = possibleRecommendation(this.#history, this.#client, key, reading, readings, budget)
        if (possible === undefined) return []
        const isCertain = reader === key && !isShared && !possible.mayHaveFailed && this.#isUndisturbedSince(at_ms)
        return { ...possible, at_ms, isCertain }
      })
  }

  /** The earlier commits of the target and its namesakes. */
  #commits(): ReadonlyArray<Commit<Target>> {
    const { spec, target } = this.#observed
    const all = this.#history.views.between(this.#client, 0, this.#history.at_ms).uncertain(targetResourceOf(spec)!)
    return (all as ReadonlyArray<Commit<Target>>).filter(({ object }) => keyOf(object) === keyOf(target))
  }

  /** The replicas that a process first observes count as a recommendation. Any sync may have been its first. */
  #firstRecommendations(): ReadonlyArray<Entry> {
    const until = (at_ms: number, { spec: { replicas } }: Target): Entry => ({
      at_ms,
      least: replicas,
      most: replicas,
      isCertain: false
    })
    const earlier = this.#commits().map(({ at_ms, object, previous = object }) => until(at_ms, previous))
    return [...earlier, until(this.#history.at_ms, this.#observed.target)]
  }

  /**
   * A user's change is possible too: after a conflict with it, the controller counts its own change from the replicas
   * before both. Kubernetes overwrites a change once the policies of that change's direction no longer need it, so only
   * those in the `direction` of this write are certain.
   */
  #changes(direction: number): ReadonlyArray<Entry> {
    return this.#commits().flatMap((commit) => {
      const { at_ms, object, previous = object } = commit
      const change = object.spec.replicas - previous.spec.replicas
      if (change === 0) return []
      const isOwn = areToScale(this.#views.ownRequests(commit)) && this.#views.isAcknowledged(commit)
      const isCertain = isOwn && Math.sign(change) === direction && this.#isUndisturbedSince(at_ms)
      return { at_ms, least: change, most: change, isCertain }
    })
  }
}

/** The states of every autoscaler that has this target in some view. */
const autoscalersOf = ({ now }: History, views: PossibleViews, scaled: Target): ReadonlyArray<Observed> => {
  const uids = [...now.horizontalpodautoscalers.changedBy("namespace", scaled.metadata.namespace ?? "", 0)]
  const keys = new Set(uids.flatMap((uid) => now.horizontalpodautoscalers.known(uid) ?? []).map(keyOf))
  return [...keys]
    .flatMap((key) => targetsInViews(views, key))
    .filter(({ target }) => target.kind === scaled.kind && keyOf(target) === keyOf(scaled))
}

const clientOf = (line: Line): ClientKind => kindOfWriter(writerOf(line) ?? "")

const targetResources: ReadonlyArray<string> = ["deployments", "replicasets", "statefulsets"]

const decisionAt = (history: History, line: Line): Decision<View, Write> | undefined => {
  const { event } = line
  if (event.type !== "object.updated" || !targetResources.includes(event.resource)) return undefined
  const scaled = event.object as Target
  const { replicas } = scaled.spec
  if (replicas === (event.previous as Target).spec.replicas || !isManagersWrite(history, line)) return undefined
  if (!areToScale(history.requests.of(line).filter(({ actor }) => kindOfProcess(actor) === clientOf(line))))
    return undefined
  const views = history.views.of(line, { subresource: "scale" })
  const candidates = autoscalersOf(history, views, scaled)
  const someView: Decision<View, Write>["someView"] = (allows) => {
    const budget = { left: views_max }
    const isAllowed = candidates.some((observed) =>
      allows(new PossibleSync(history, clientOf(line), views, observed).viewFor(replicas, budget))
    )
    return budget.left < 0 ? tooManyViews : isAllowed
  }
  const subject = history.now.horizontalpodautoscalers.named(candidates[0]?.key ?? "") ?? scaled
  return { write: { type: "target.scaled", replicas }, subject, isExact: false, someView }
}

const scaling = ({ now }: History, resource: string, key: string): ReadonlyArray<HorizontalPodAutoscaler> =>
  now.horizontalpodautoscalers
    .by("namespace", key.split("/")[0]!)
    .filter(
      ({ metadata, spec }) =>
        targetResourceOf(spec) === resource && `${metadata.namespace}/${spec.scaleTargetRef.name}` === key
    )

const observer = (history: History): Observer<View, Write> => {
  history.part(Readings)
  return {
    decisionAt: (line) => decisionAt(history, line),
    subjectsAt: ({ entity, event }) => {
      if (!isChange(event)) return []
      if (event.resource === "horizontalpodautoscalers") return [entity]
      if (!targetResources.includes(event.resource)) return []
      return scaling(history, event.resource, keyOf(event.object)).map(({ metadata }) => metadata.uid)
    },
    viewOf: (store, subject) => {
      const { metadata, spec, status } = subject as HorizontalPodAutoscaler
      const resource = targetResourceOf(spec)
      const target = resource && store[resource].named(`${metadata.namespace}/${spec.scaleTargetRef.name}`)
      return { view: viewOf(spec, (target as Target | undefined)?.spec.replicas ?? 0, status), memories: [] }
    },
    keysOf: ({ event: { key, resource } }) =>
      resource === "horizontalpodautoscalers" ? [key] : scaling(history, resource, key).map(keyOf)
  }
}

export const autoscalerController: Component<View, Write> = {
  name: "the HorizontalPodAutoscaler controller",
  part: "horizontal-pod-autoscaler-controller",
  process: "controller-manager",
  queues: ["horizontalpodautoscaler"],
  of: "horizontalpodautoscalers",
  reads: ["horizontalpodautoscalers", "pods", "deployments", "replicasets", "statefulsets"],
  optional: ["deployments", "replicasets", "statefulsets"],
  // A period whose read of the scale fails passes without a write.
  reaction_ms: 2 * syncPeriod_ms,
  backoff_ms: () => syncPeriod_ms,
  specification,
  observer
}
