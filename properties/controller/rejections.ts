/**
 * Determines whether a controller's creations may be rejected: the namespace is terminating, a ResourceQuota is
 * exhausted, a LimitRange forbids the pod, or the pod's ServiceAccount is missing. Invariant 79 exempts these cases.
 *
 * After a rejection the controller retries with backoff. No event notifies it of freed quota, which may not even be
 * visible until the quota's usage is recalculated.
 */
import { type Condition, isTrue } from "#model/api-server/status-laws.ts"
import type { Line } from "#model/events.ts"
import { queueBackoff_max_ms, slowestRetry_ms } from "#model/limits/client.ts"
import { syncPeriod_ms } from "#model/limits/controllers/resource-quota.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import { Calm } from "#properties/history/calm.ts"
import { namespaceMayBeTerminating } from "#properties/history/deadlines.ts"
import { latest, type Moment } from "#properties/history/kept.ts"
import type { History, Part } from "#properties/history.ts"

/** The pod's requests are not examined, so any quota on a pod's resources is assumed to be able to reject it. */
const mayRefuse = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(hard).some(([name, bound]) => name === "pods" || name === "count/pods"
    ? quantity(used[name] ?? "0") >= quantity(bound) : !name.startsWith("count/") && !name.startsWith("services"))

/** Defaults cannot make a valid pod invalid, except for a default limit below the pod's request. */
const mayForbid = ({ spec: { limits } }: LimitRange): boolean =>
  limits.some((item) => (["max", "min", "default", "maxLimitRequestRatio"] as const).some((bound) => bound in item))

/** The time until quota usage is recalculated and the queue (by default, any queue) retries. */
const longestWait_ms = (queue = ""): number => syncPeriod_ms + (slowestRetry_ms[queue] ?? queueBackoff_max_ms)

/**
 * Tracks the event ranges in which a namespace has had a ResourceQuota or LimitRange, or has lost a ServiceAccount. A
 * new namespace with the same name starts clean, unless a fault was injected. Backoffs are keyed by name, so a
 * controller that missed the deletion keeps its backoff until the cluster has been fault-free for longer than any
 * backoff lasts.
 */
export class Bounded implements Part {
  /** `History.calm` answers as of the monitors' current event, but parts run ahead of it. */
  readonly #calm = new Calm(latest)
  readonly hears = ["object.created", "object.seen", "object.deleted", ...this.#calm.hears] as const
  readonly #moment: Moment
  readonly #spans = new Map<string, Array<{ readonly since: number; until: number }>>()
  /** When each namespace was recreated, for those that have had no restriction since. */
  readonly #renewed_ms = new Map<string, number>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  hear(line: Line): void {
    const { at_ms, event, seq } = line
    if (!("object" in event)) return this.#calm.hear(line)
    if (event.type === "object.created" && event.resource === "namespaces") {
      const { name } = event.object.metadata
      if (this.#spans.get(name)?.at(-1)?.until === Infinity) this.#renewed_ms.set(name, at_ms)
    }
    for (const [name, renewed_ms] of this.#renewed_ms) {
      if (!this.#calm.isUntouched && !isLongPast({ calm: this.#calm }, renewed_ms, at_ms, longestWait_ms())) continue
      this.#renewed_ms.delete(name)
      this.#spans.get(name)!.at(-1)!.until = seq
    }
    const isBound = event.type === "object.deleted" ? event.resource === "serviceaccounts"
      : event.resource === "resourcequotas" || event.resource === "limitranges"
    if (!isBound) return
    const { namespace } = (event.object as ResourceQuota | LimitRange | ServiceAccount).metadata
    this.#renewed_ms.delete(namespace)
    const spans = this.#spans.get(namespace) ?? []
    if (spans.at(-1)?.until !== Infinity) this.#spans.set(namespace, [...spans, { since: seq, until: Infinity }])
  }

  has(namespace: string | undefined): boolean {
    const { seq } = this.#moment
    return this.#spans.get(namespace ?? "")?.some(({ since, until }) => since <= seq && seq < until) === true
  }
}

interface Placed {
  readonly metadata: { readonly namespace?: string }
  readonly status?: object
}

/** A recorded cluster has admission plugins and webhooks whose rejections show only in a ReplicaSet's condition. */
const reportsFailure = ({ status }: Placed): boolean =>
  isTrue((status as { readonly conditions?: ReadonlyArray<Condition> } | undefined)?.conditions, "ReplicaFailure")

export interface Rejections {
  /** True if creations in the object's namespace may be rejected now. */
  readonly mayBeRejected: (object: Placed) => boolean
  /** The extra time allowed until freed quota is visible and the controller retries. */
  readonly longer_ms: (object: Placed) => number
}
/** Call when the monitor is created. `queue` is the work queue of the controller being checked. */
export const rejections = (history: History, queue = ""): Rejections => {
  const bounded = history.part(Bounded)
  const { now } = history
  const longest_ms = longestWait_ms(queue)
  /** A write that a paused etcd member commits late may arrive after its namespace is deleted, and remains. */
  const isGoing = (namespace: string): boolean => {
    const [last] = now.namespaces.history(namespace)
    return last === undefined ? namespaceMayBeTerminating(history, namespace)
      : last.object === undefined || last.object.metadata.deletionTimestamp !== undefined
  }
  /** A ServiceAccount created and deleted during a watch outage is not recreated (controller/unseen.ts). */
  const lacksAccount = (namespace: string): boolean => {
    const [last] = now.serviceaccounts.history(`${namespace}/${defaultAccount}`)
    return last !== undefined && last.object === undefined
  }
  return {
    mayBeRejected: (object) => {
      const { namespace } = object.metadata
      return namespace !== undefined && (isGoing(namespace) || (history.end_ms !== undefined && reportsFailure(object))
        || (bounded.has(namespace) && (lacksAccount(namespace)
          || now.resourcequotas.by("namespace", namespace).some(mayRefuse)
          || now.limitranges.by("namespace", namespace).some(mayForbid))))
    },
    longer_ms: ({ metadata: { namespace } }) => bounded.has(namespace) ? longest_ms : 0
  }
}
