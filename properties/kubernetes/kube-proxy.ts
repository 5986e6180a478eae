/** Properties of kube-proxy: each node's rules match its proxy's view of the Services, and eventually the API. */
import type { Line } from "#model/events.ts"
import type { ServiceRule, Verdict } from "#model/objects/service-rule.ts"
import { kubeProxy } from "#properties/kubernetes/kube-proxy/component.ts"
import { type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"

const backendsOf = (verdict: Verdict): string =>
  verdict.type === "backends" ? verdict.backends.map(({ ip, port }) => `${ip}:${port}`).join() : verdict.type
/** True if a Service that had endpoints now has different ones. */
const differ = (was: ReadonlyArray<ServiceRule>, is: ReadonlyArray<ServiceRule>): boolean => was.some((rule) => {
  const current = is.find(({ service }) => service === rule.service)
  return current !== undefined && rule.internal.type === "backends"
    && backendsOf(current.internal) !== backendsOf(rule.internal)
})

/** Detects that the kernel's rules became stale while kube-proxy was down. */
const findsStaleRules = () => {
  const tables = new Map<string, { readonly rules: ReadonlyArray<ServiceRule>; isOld: boolean }>()
  return ({ actor, event }: Line): boolean => {
    if (event.type === "process.started") {
      const table = tables.get(event.process)
      if (table !== undefined) table.isOld = true
      return false
    }
    if (event.type !== "proxier.synced") return false
    const before = tables.get(actor)
    tables.set(actor, { rules: event.rules, isOld: false })
    return before?.isOld === true && differ(before.rules, event.rules)
  }
}

/** Detects a sync while a client waits for a response. */
const syncsMidway = () => {
  const waiting = new Set<string>()
  return ({ entity, event }: Line): boolean => {
    if (event.type === "connection.routed") waiting.add(entity)
    else if (event.type !== "proxier.synced") waiting.delete(entity)
    return event.type === "proxier.synced" && waiting.size > 0
  }
}

const writes = (id: string, says: string, type: Verdict["type"]): Property => sometimes({
  id, says, each: "proxier.synced", while: ({ rules }) => rules.some(({ internal }) => internal.type === type)
})

const trust = {
  witnessed: "which table it wrote: the kernel emits no event for that, so only rules that traffic uses are tested",
  by: ["node-network.verdicts-follow-slices", "node-network.rule-kept"]
}

const specified: ReadonlyArray<Property> = [
  allowed(kubeProxy, {
    id: "kube-proxy.rules-match-cache",
    aliases: ["kube-proxy.min-sync-period-respected", "kube-proxy.no-rules-before-services-synced",
      "kube-proxy.no-rules-before-slices-synced"],
    invariants: [101],
    says: "the rules that kube-proxy writes match the Services and EndpointSlices in its informer caches",
    conditions: { "rules.written": "all" }
  }),
  prompt(kubeProxy, {
    id: "kube-proxy.rules-converge",
    invariants: [101],
    says: "every running kube-proxy's rules match the Services and their EndpointSlices within seconds",
    work: { sync: "rules.written" }
  })
]

export const properties: ReadonlyArray<Property> = [
  ...sharing({ trust }, specified),
  sometimes("kube-proxy.endpoints-changed-while-down",
    "a restarted kube-proxy finds that endpoints changed while it was down", findsStaleRules,
    ["proxier.synced", "process.started"]),
  sometimes({
    id: "kube-proxy.endpoints-changed-during-sync", says: "endpoints change while kube-proxy writes its rules",
    each: "proxier.changed",
    while: (_, { line: { state } }) => typeof state === "object" && state["rules"] === "overtaken"
  }),
  sometimes("kube-proxy.rules-changed-under-connection",
    "a kube-proxy writes its rules while a routed connection awaits its response", syncsMidway,
    ["proxier.synced", "connection.routed", "connection.answered", "connection.refused", "connection.reset",
      "connection.timedOut"]),
  writes("kube-proxy.forwarding-rule-written",
    "kube-proxy writes a rule that forwards a Service's connections to endpoints", "backends"),
  writes("kube-proxy.reject-rule-written", "kube-proxy writes a rule that rejects a Service's connections", "reject")
]
