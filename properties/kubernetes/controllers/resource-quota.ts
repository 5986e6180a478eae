/**
 * Properties of ResourceQuotas and LimitRanges: admission charges a quota first and only within its hard limits, the
 * controller reports the actual usage, and pods are within their limits.
 *
 * Exemptions: a recalculation frees charges for objects that are not yet stored or observed, so usage can exceed `hard`
 * until the next one; objects may predate their quota; a failed creation stays charged until the next recalculation.
 * Source: kubernetes.io, "Resource Quotas", "Limit Ranges"; apiserver plugin/resourcequota/controller.go;
 * pkg/controller/resourcequota/resource_quota_controller.go, v1.36; invariant 33.
 */
import type { LimitRange } from "#model/objects/limit-range.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { chargeEvents, chargesFirst } from "#properties/kubernetes/controllers/resource-quota/charges.ts"
import { quotaController } from "#properties/kubernetes/controllers/resource-quota/component.ts"
import { recentFault } from "#properties/framework/exemptions.ts"
import { reported_ms } from "#properties/framework/history/bounds.ts"
import {
  always, type Exemption, needing, type Property, sharing, simulatorOnly, sometimes, type Traits
} from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const staleCache: Exemption = {
  name: "stale-cache", reason: "Admission reads LimitRanges from an informer cache, which may lack a recent change."
}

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
      if (at_ms - limitranges.versions(range.metadata.uid).at(-1)!.at_ms < reported_ms) return staleCache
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
  allowed(quotaController, {
    id: "resource-quota.status-matches-cache", invariants: [33], needs: ["faults"],
    says: "the quota controller writes the usage in its informer caches, on the version that it observed",
    conditions: { "status.written": "all" }
  }),
  prompt(quotaController, {
    id: "resource-quota.hard-limits-published",
    says: "a ResourceQuota's status shows new limits and released usage within seconds, and other usage in 5 minutes",
    work: { limits: "status.written", usage: "status.written", expiry: "status.written" }
  }),
  settled(quotaController, {
    id: "resource-quota.usage-converges", invariants: [33],
    says: "at quiescence a ResourceQuota's status.used matches the actual usage"
  }),
  limitRangeEnforced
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
