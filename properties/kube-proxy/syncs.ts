/**
 * kube-proxy/syncs: the rules that kube-proxy writes are valid for its informer caches at the start of the sync. It
 * writes no rules before its informers have listed, and respects minSyncPeriod.
 */
import type { Line } from "#model/events.ts"
import { wrongChecks, wrongRules } from "#model/kube-proxy/valid-rules.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { minSyncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { History } from "#properties/history.ts"
import { after, said } from "#properties/order.ts"
import { always, kept, type Property } from "#properties/property.ts"

const isProxy = (actor: string): boolean => actor.startsWith("kube-proxy/")
const nodeOf = (actor: string): string => actor.slice("kube-proxy/".length)

interface Seen {
  /** By resource: the revision that the informer last reported. */
  readonly shown: Map<string, number>
  services: number
  slices: number
}

const rulesMatchCache = (history: History) => {
  const seen = new Map<string, Seen>()
  return ({ actor, entity, event }: Line): string | number | undefined => {
    if (event.type === "process.started") {
      if (isProxy(event.process)) seen.set(event.process, { shown: new Map(), services: 0, slices: 0 })
      return undefined
    }
    const mine = seen.get(actor)
    if (mine === undefined) return undefined
    switch (event.type) {
      case "reflector.listed":
      case "reflector.reported":
        mine.shown.set(event.resource, event.resourceVersion)
        return undefined
      case "proxier.syncBegan":
        mine.services = mine.shown.get("services") ?? 0
        mine.slices = mine.shown.get("endpointslices") ?? 0
        return undefined
      case "proxier.synced": {
        const services = history.at(mine.services).services.all()
        const slices = history.at(mine.slices).endpointslices.all()
        const wrong = wrongRules(entity, services, slices, event.rules)
          ?? wrongChecks(entity, services, slices, event.checks ?? [])
        return wrong === undefined ? event.rules.length === 0 ? undefined : kept
          : `${actor} synced Services at revision ${mine.services} and EndpointSlices at ${mine.slices}; ${wrong}`
      }
      default:
        return undefined
    }
  }
}

/** Measured on the node's clock. The first sync of a process and forced syncs bypass the rate limit. */
const respectsMinSyncPeriod = () => {
  const last = new Map<string, number>()
  const bypassing = new Set<string>()
  return ({ actor, clock_ms, event }: Line): string | number | undefined => {
    if (event.type === "process.started") {
      last.delete(event.process)
      bypassing.add(event.process)
      return undefined
    }
    if (event.type === "proxier.syncBegan") return void (event.forced === true && bypassing.add(actor))
    if (bypassing.delete(actor)) return undefined
    const before_ms = last.get(actor)
    last.set(actor, clock_ms)
    if (before_ms === undefined) return undefined
    return clock_ms - before_ms + clockGrain_ms >= minSyncPeriod_ms ? kept
      : `${actor} wrote its rules again after ${clock_ms - before_ms} ms; minSyncPeriod is ${minSyncPeriod_ms} ms`
  }
}

const listedFirst = (id: string, resource: string): Property => after({
  id, says: `kube-proxy writes no rules before it has listed ${resource}`, invariants: [101],
  first: said("reflector.listed", (event, { actor }) =>
    isProxy(actor) && event.resource === resource ? nodeOf(actor) : undefined),
  second: said("proxier.syncBegan")
})

export const syncs: ReadonlyArray<Property> = [
  always("kube-proxy.rules-match-cache",
    "the rules that kube-proxy writes match the Services and EndpointSlices in its informer caches",
    [101], rulesMatchCache,
    ["proxier.syncBegan", "proxier.synced", "reflector.listed", "reflector.reported", "process.started"]),
  always("kube-proxy.min-sync-period-respected", "kube-proxy writes a node's rules at most once a second",
    [], respectsMinSyncPeriod, ["proxier.syncBegan", "proxier.synced", "process.started"]),
  listedFirst("kube-proxy.no-rules-before-services-synced", "services"),
  listedFirst("kube-proxy.no-rules-before-slices-synced", "endpointslices")
]
