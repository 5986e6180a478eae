/**
 * kube-proxy/syncs: the rules that kube-proxy writes are valid for its informer caches at the start of the sync. It
 * writes no rules before its informers have listed, and respects minSyncPeriod.
 */
import type { Line } from "#model/events.ts"
import { wrongChecks, wrongRules } from "#model/kube-proxy/valid-rules.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { minSyncPeriod_ms } from "#model/limits/kube-proxy.ts"
import { after, keyed } from "#properties/order.ts"
import { always, type MonitorResult, type Property, satisfied, withTraits } from "#properties/property.ts"

const isProxy = (actor: string): boolean => actor.startsWith("kube-proxy/")
const nodeOf = (actor: string): string => actor.slice("kube-proxy/".length)

const rulesMatchCache = always({
  id: "kube-proxy.rules-match-cache",
  says: "the rules that kube-proxy writes match the Services and EndpointSlices in its informer caches",
  trust: { witnessed: "which table it wrote: the kernel emits no event for that, so unused rules may differ from "
    + "its report",
    by: ["node-network.verdicts-follow-slices", "node-network.rule-kept"] },
  invariants: [101], each: "proxier.synced", recalls: ["proxier.syncBegan"], needs: ["informers"],
  check: ({ checks = [], rules }, { actor, entity, history, last }) => {
    const began = last("proxier.syncBegan") ?? { seq: -1 }
    const services = history.view(actor, "services", began).all()
    const slices = history.view(actor, "endpointslices", began).all()
    const wrong = wrongRules(entity, services, slices, rules) ?? wrongChecks(entity, services, slices, checks)
    const revisionOf = (resource: string): number => history.informers.revision(actor, resource, began.seq)
    return wrong === undefined || `synced Services at revision ${revisionOf("services")} and EndpointSlices at `
      + `${revisionOf("endpointslices")}; ${wrong}`
  }
})

/** Measured on the node's clock. The first sync of a process and forced syncs bypass the rate limit. */
const respectsMinSyncPeriod = () => {
  const last = new Map<string, number>()
  const bypassing = new Set<string>()
  return ({ actor, clock_ms, event }: Line): MonitorResult => {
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
    return clock_ms - before_ms + clockGrain_ms >= minSyncPeriod_ms ? satisfied
      : `${actor} wrote its rules again after ${clock_ms - before_ms} ms; minSyncPeriod is ${minSyncPeriod_ms} ms`
  }
}

const listedFirst = (id: string, resource: string): Property => after({
  id, says: `kube-proxy writes no rules before it has listed ${resource}`, invariants: [101],
  first: keyed("reflector.listed", (event, { actor }) =>
    isProxy(actor) && event.resource === resource ? nodeOf(actor) : undefined),
  second: keyed("proxier.syncBegan")
})

export const syncs: ReadonlyArray<Property> = [
  rulesMatchCache,
  always("kube-proxy.min-sync-period-respected",
    "kube-proxy writes a node's rules at most once a second, apart from its first sync and forced syncs",
    [], respectsMinSyncPeriod, ["proxier.syncBegan", "proxier.synced", "process.started"], {
      trust: { unchecked: "that it wrote rules: the kernel emits no event for a write, so an unreported one is "
        + "invisible" }
    }),
  withTraits(listedFirst("kube-proxy.no-rules-before-services-synced", "services"), {
    trust: { witnessed: "that it began writing rules: the kernel emits no event for a write, so an unreported one "
      + "is invisible",
      by: ["node-network.rule-kept"] }
  }),
  withTraits(listedFirst("kube-proxy.no-rules-before-slices-synced", "endpointslices"), {
    trust: { witnessed: "that it began writing rules: the kernel emits no event for a write, so an unreported one "
      + "is invisible",
      by: ["node-network.verdicts-follow-slices"] }
  })
]
