/**
 * Determines whether a controller's creations may be rejected: the namespace is terminating, a ResourceQuota is
 * exhausted, a LimitRange forbids the pod, or its ServiceAccount or PriorityClass is missing. Invariant 79 exempts
 * these cases.
 *
 * After a rejection the controller retries with backoff. No event notifies it of freed quota, which may not even be
 * visible until the quota's usage is recalculated.
 *
 * A property that calls these functions lists `Restrictions` in `uses`.
 */
import { type Condition, isTrue } from "#model/api-server/status-laws.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { queueBackoff_max_ms, slowestRetry_ms } from "#model/limits/client.ts"
import { syncPeriod_ms } from "#model/limits/controllers/resource-quota.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import type { KeptResource } from "#model/observed.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import { FaultFree } from "#properties/history/fault-free.ts"
import { namespaceMayBeTerminating } from "#properties/history/deadlines.ts"
import { latest, type Moment } from "#properties/history/versioned.ts"
import type { History, Part } from "#properties/history.ts"
import type { Context, Subject, Unless } from "#properties/property.ts"
import { createsInvalidPods } from "#properties/controller/invalid-pods.ts"

/** The pod's requests are not examined, so any quota on a pod's resources is assumed to be able to reject it. */
const mayReject = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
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
export class Restrictions implements Part {
  /** `History.faultFree` answers as of the monitors' current event, but parts run ahead of it. */
  readonly #faultFree = new FaultFree(latest)
  readonly hears = ["object.created", "object.seen", "object.deleted", ...this.#faultFree.hears] as const
  readonly #moment: Moment
  readonly #spans = new Map<string, Array<{ readonly since: number; until: number }>>()
  /** When each namespace was recreated, for those that have had no restriction since. */
  readonly #renewed_ms = new Map<string, number>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const { at_ms, event, seq } = line
    if (!("object" in event)) return this.#faultFree.onEvent(line)
    if (event.type === "object.created" && event.resource === "namespaces") {
      const { name } = event.object.metadata
      if (this.#spans.get(name)?.at(-1)?.until === Infinity) this.#renewed_ms.set(name, at_ms)
    }
    for (const [name, renewed_ms] of this.#renewed_ms) {
      if (!this.#faultFree.isSinceStart
        && !isLongPast({ faultFree: this.#faultFree }, renewed_ms, at_ms, longestWait_ms())) continue
      this.#renewed_ms.delete(name)
      this.#spans.get(name)!.at(-1)!.until = seq
    }
    const restricts = event.type === "object.deleted" ? event.resource === "serviceaccounts"
      : event.resource === "resourcequotas" || event.resource === "limitranges"
    if (!restricts) return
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

/** True if the namespace is terminating or gone. A write that a paused etcd member commits late may outlive it. */
export const isNamespaceTerminating = (history: History, namespace = ""): boolean => {
  const [last] = history.now.namespaces.history(namespace)
  return last === undefined ? namespaceMayBeTerminating(history, namespace)
    : last.object === undefined || last.object.metadata.deletionTimestamp !== undefined
}

/** Admission rejects a pod whose PriorityClass is missing. Source: plugin/pkg/admission/priority, v1.36. */
const namesMissingClass = ({ now, programs }: History, owner: object): boolean => {
  const name = (owner as Partial<ReplicaSet>).spec?.template?.spec?.priorityClassName
  if (name === undefined || name === "" || name.startsWith("system-")) return false
  // A recording may lack the classes, and shows the rejection in a condition.
  return programs.areGeneric && now.priorityclasses.named(name) === undefined
}

/** Kubernetes' controller sends no pod without labels. Source: pkg/controller/controller_utils.go createPods, v1.36. */
const lacksLabels = ({ views }: History, owner: object): boolean => {
  const { kind, spec } = owner as Partial<ReplicaSet>
  return kind === "ReplicaSet" && views.isExternal("replicaset-controller")
    && Object.keys(spec?.template?.metadata?.labels ?? {}).length === 0
}

/** True if the object's creations, or all in its namespace, may be rejected now. */
export const mayBeRejected = (history: History, object: Placed): boolean => {
  const { namespace } = object.metadata
  if (namespace === undefined) return false
  if (isNamespaceTerminating(history, namespace) || (history.end_ms !== undefined && reportsFailure(object))) {
    return true
  }
  if (createsInvalidPods(object) || namesMissingClass(history, object) || lacksLabels(history, object)) return true
  if (!history.part(Restrictions).has(namespace)) return false
  const { limitranges, resourcequotas, serviceaccounts } = history.now
  // A ServiceAccount that was created and deleted during a watch outage is not recreated.
  const [account] = serviceaccounts.history(`${namespace}/${defaultAccount}`)
  return (account !== undefined && account.object === undefined)
    || resourcequotas.by("namespace", namespace).some(mayReject)
    || limitranges.by("namespace", namespace).some(mayForbid)
}

/** The extra time allowed until freed quota is visible and the controller with that work queue retries. */
export const recovery_ms = (history: History, { metadata }: Placed, queue: string): number =>
  history.part(Restrictions).has(metadata.namespace) ? longestWait_ms(queue) : 0

export const creationRejected: Unless<Placed> =
  { name: "creation-rejected", when: (object, { history }) => mayBeRejected(history, object) }

const setCount = "count/replicasets.apps"
/** True if a ResourceQuota has no room for another ReplicaSet, or its usage has not been calculated yet. */
export const areSetsOverQuota = ({ now }: History, { metadata }: Placed): boolean =>
  now.resourcequotas.by("namespace", metadata.namespace ?? "").some(({ status: { hard = {}, used = {} } }) => {
    const bound = hard[setCount]
    return bound !== undefined && quantity(used[setCount] ?? bound) >= quantity(bound)
  })

/**
 * A sync ends at the rejected creation of a Deployment's ReplicaSet, before it computes the status (getNewReplicaSet in
 * pkg/controller/deployment/sync.go, v1.36). A `leadsTo` with this exemption relates resourcequotas by `deploymentsOf`.
 */
export const setCreationRejected: Unless<Placed> =
  { name: "creation-rejected", when: (deployment, { history }) => areSetsOverQuota(history, deployment) }
export const deploymentsOf = ({ metadata }: Placed, { now }: Context): ReadonlyArray<Subject<"deployments">> =>
  now.deployments.by("namespace", metadata.namespace ?? "")

export const restrictingKinds = ["resourcequotas", "limitranges", "serviceaccounts", "namespaces"] as const

/** The `related` of a `leadsTo` over that resource with the exemption `creationRejected`. */
export const onRestrictions = <R extends KeptResource>(resource: R) => Object.fromEntries(restrictingKinds.map((kind) =>
  [kind, ({ metadata: { name, namespace = name } }: ApiObject, { now }: Context) =>
    now[resource].by("namespace", namespace) as ReadonlyArray<Subject<R>>]))
