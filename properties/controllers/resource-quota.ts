/**
 * Properties of ResourceQuotas and LimitRanges: admission charges a quota first and only within its hard limits, the
 * controller reports the actual usage, and pods are within their limits.
 *
 * Exemptions: a recalculation frees charges for objects that are not yet stored or observed, so usage can exceed `hard`
 * until the next one; objects may predate their quota; a failed creation stays charged until the next recalculation.
 * Source: kubernetes.io, "Resource Quotas", "Limit Ranges"; apiserver plugin/resourcequota/controller.go;
 * pkg/controller/resourcequota/resource_quota_controller.go, v1.36; invariant 33.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { keyOf } from "#model/kinds.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { syncPeriod_ms } from "#model/limits/controllers/resource-quota.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { namespaceTerminating } from "#properties/controller/dependents.ts"
import { keyIn } from "#properties/controller/description.ts"
import { chargeEvents, chargesFirst } from "#properties/controllers/resource-quota/charges.ts"
import { type Range, countedResource, unitsOf, usageIn } from "#properties/controllers/resource-quota/usage.ts"
import { recentFault } from "#properties/exemptions.ts"
import { reported_ms, retried_ms } from "#properties/history/bounds.ts"
import { changedBeforeEnd } from "#properties/history/deadlines.ts"
import type { History } from "#properties/history.ts"
import { definitionOf } from "#properties/history/definitions.ts"
import {
  always, eventually, leadsTo, needing, type Property, sharing, simulatorOnly, sometimes, type Traits
} from "#properties/property.ts"

const queue = "resourcequota_primary"

/** Describes the first entry of status.used that is out of range. Unsupported resource names are skipped. */
const checkUsage = (
  { status: { used = {} } }: ResourceQuota, rangeOf: (name: string) => Range | undefined
): string | undefined => {
  for (const [name, text] of Object.entries(used)) {
    const range = rangeOf(name)
    const reported = unitsOf(name, text)
    if (range === undefined || (reported >= range.least && reported <= range.most)) continue
    return `reports ${text} of ${name} used, expected ${range.least === range.most ? "" : `${range.least} to `}`
      + range.most
  }
  return undefined
}

/** The custom resource that a quota name counts. */
const customIn = (name: string): string | undefined =>
  isCustom(countedResource(name) ?? "") ? countedResource(name) : undefined
/** False for the name of a custom resource that is not served in namespaces, which no controller counts. */
const isServed = ({ now }: History, name: string): boolean =>
  customIn(name) === undefined || definitionOf(now, customIn(name)!)?.spec.scope === "Namespaced"

/** Usage reflects each informer cache at the start of the sync, and never overwrites a later charge. */
const statusMatchesCache = always({
  id: "resource-quota.status-matches-cache",
  says: "the quota controller writes the usage in its informer caches, on the version that it observed",
  trust: { taken: "that it synced and wrote: its chart requires the sync, and every response must be reported" },
  invariants: [33], each: "sync.wrote", recalls: ["sync.began"], needs: ["informers", "resourcequotas", "pods"],
  while: ({ revision = 0, uid }, { entity, last, now }) => keyIn(queue, entity) !== undefined
    && last("sync.began") !== undefined && now.resourcequotas.written(uid, revision)?.object !== undefined,
  check: ({ revision, uid }, { actor, history, last, now }) => {
    const began = last("sync.began")!
    const cached = (resource = ""): number => history.informers.revision(actor, resource, began.seq)
    const versions = now.resourcequotas.versions(uid)
    const place = versions.findLastIndex((version) => version.revision === revision)
    const [quota, replaced] = [versions[place]!.object!, versions[place - 1]?.revision ?? 0]
    if (replaced > cached("resourcequotas")) {
      return `overwrote revision ${replaced} of ${keyOf(quota)}, which it had not observed`
    }
    const when = { wall_ms: history.epoch_ms + began.at_ms, late_ms: 0, doClocksAgree: history.faultFree.doClocksAgree }
    // The usage of a custom resource is carried over until its informer has synced.
    const wrong = checkUsage(quota, (name) => customIn(name) !== undefined && cached(customIn(name)) === 0 ? undefined
      : usageIn(history.at(cached(countedResource(name))), quota, name, when))
    return wrong && `wrote a status of ${keyOf(quota)} that ${wrong} from its caches`
  }
})

export const isCounted = ({ spec, status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(spec.hard ?? {}).every(([name, bound]) => countedResource(name) === undefined
    || customIn(name) !== undefined
    || (hard[name] !== undefined && used[name] !== undefined && quantity(hard[name]) === quantity(bound)))

/** True if the recording has no object of the kind that this quota name counts: Secrets are never recorded. */
const mayBeUnrecorded = ({ end_ms, now }: History, name: string): boolean => {
  const resource = countedResource(name)
  return end_ms !== undefined && resource !== undefined && resource !== "pods" && now[resource].all().length === 0
}

/** A change that no sync has counted is counted at the next resync. */
const usageConverges = eventually({
  id: "resource-quota.usage-converges", says: "at quiescence a ResourceQuota's status.used matches the actual usage",
  invariants: [33], each: "resourcequotas", needs: ["pods", "times"],
  while: (quota) => !hasDeletionTimestamp(quota),
  check: (quota, { at_ms, history, now }) => {
    const when = { wall_ms: history.epoch_ms + at_ms, late_ms: 1.5 * syncPeriod_ms,
      doClocksAgree: history.faultFree.doClocksAgree }
    // The charge of a creation that then failed stays until the next resync.
    const mayBeOvercharged = changedBeforeEnd(history, now.resourcequotas, quota.metadata.uid, when.late_ms)
    const uncounted = Object.keys(quota.status.hard ?? {}).find((name) =>
      customIn(name) !== undefined && isServed(history, name) && quota.status.used?.[name] === undefined)
    if (uncounted !== undefined) return `reports no usage of ${uncounted}`
    return checkUsage(quota, (name) => {
      const range = mayBeUnrecorded(history, name) || !isServed(history, name) ? undefined
        : usageIn(now, quota, name, when)
      return range !== undefined && mayBeOvercharged ? { ...range, most: Infinity } : range
    })
  }
})

const checkPod = ({ spec }: Pod, { spec: { limits } }: LimitRange): string | undefined => {
  for (const { max = {}, min = {}, type } of limits) {
    if (type !== "Container") continue
    for (const { name: container, resources } of spec.containers) {
      const [requests, most] = [resources?.requests ?? {}, resources?.limits ?? {}]
      const tooMuch = Object.keys(max).find((name) => most[name] === undefined
        || quantity(most[name]) > quantity(max[name]!))
      if (tooMuch !== undefined) return `${container} has no ${tooMuch} limit within the maximum ${max[tooMuch]}`
      const tooLittle = Object.keys(min).find((name) => requests[name] === undefined
        || quantity(requests[name]) < quantity(min[name]!))
      if (tooLittle !== undefined) return `${container} requests less ${tooLittle} than ${min[tooLittle]}`
    }
  }
  return undefined
}
const limitRangeEnforced = always({
  id: "resource-quota.limit-range-enforced",
  says: "while no fault is active, a pod is admitted only within the LimitRanges of its namespace",
  each: "pods.created", needs: ["limitranges", "faults", "times"],
  while: ({ metadata }, { now }) => now.limitranges.by("namespace", metadata.namespace).length > 0,
  check: (pod, context) => {
    const { at_ms, now: { limitranges } } = context
    for (const range of limitranges.by("namespace", pod.metadata.namespace)) {
      const wrong = checkPod(pod, range)
      if (wrong === undefined) continue
      if (at_ms - limitranges.versions(range.metadata.uid).at(-1)!.at_ms < reported_ms) return { name: "stale-cache" }
      return recentFault.when(pod, context) ? recentFault : `was admitted against ${range.metadata.name}: ${wrong}`
    }
    return true
  }
})

const isExhausted = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(hard).some(([name, bound]) => used[name] !== undefined && quantity(used[name]) >= quantity(bound))

const traits: Traits = { releasedBy: ["resourcequotas/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  simulatorOnly(needing(["servers", "raft", "requests", "resourcequotas", "pods", "processes"], always(
    "resource-quota.admission-charges-quota",
    "an API server admits a pod only after charging the ResourceQuotas that it knows, within their hard limits", [33],
    chargesFirst, chargeEvents))),
  statusMatchesCache,
  leadsTo({
    id: "resource-quota.hard-limits-published", says: "a ResourceQuota's status.hard eventually matches its spec.hard",
    trust: { witnessed: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and "
      + "no event shows it",
      by: ["cluster.spec-observed-promptly"] },
    each: "resourcequotas", optional: ["pods"], while: (quota) => !hasDeletionTimestamp(quota) && !isCounted(quota),
    by: "controller-manager", queue, within_ms: retried_ms, unless: [namespaceTerminating],
    detail: ({ spec, status }) => `it has the status ${JSON.stringify(status)} for ${JSON.stringify(spec.hard)}`
  }),
  usageConverges, limitRangeEnforced
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "resource-quota.exhausted", says: "a ResourceQuota is exhausted", each: "resourcequotas.updated",
    while: (quota, { previous }) => isExhausted(quota) && !isExhausted(previous) && previous.status.hard !== undefined
  }),
  sometimes({
    id: "resource-quota.freed", says: "an exhausted ResourceQuota has capacity again", each: "resourcequotas.updated",
    while: (quota, { previous }) => isExhausted(previous) && !isExhausted(quota)
  }),
  sometimes({
    id: "resource-quota.controller-create-rejected",
    says: "a controller's pod creation is forbidden in a namespace with an exhausted ResourceQuota",
    each: "sync.failed",
    while: ({ reason, resource, verb }, { entity, now }) => verb === "create" && resource === "pods"
      && reason === "Forbidden" && now.resourcequotas.by("namespace", entity.split(/[:/]/)[1]!).some(isExhausted)
  }),
  sometimes("resource-quota.concurrent-charge", "two API servers update a ResourceQuota concurrently", () => {
    const inFlight = new Map<string, { readonly actor: string; readonly key: string }>()
    return ({ actor, event }) => {
      if (event.type === "kv.returned") inFlight.delete(event.id)
      if (event.type !== "kv.invoked" || event.kind !== "put" || !event.key.startsWith("/registry/resourcequotas/")) {
        return false
      }
      inFlight.set(event.id, { actor, key: event.key })
      return [...inFlight.values()].some((other) => other.actor !== actor && other.key === event.key)
    }
  }, ["kv."]),
  sometimes({
    id: "resource-quota.limit-range-defaults-applied", says: "a container gets default resources from a LimitRange",
    each: "pods.created", while: ({ metadata }) => metadata.annotations?.["kubernetes.io/limit-ranger"] !== undefined
  })
]
