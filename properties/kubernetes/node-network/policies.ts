/** A Service's Local traffic policies and its session affinity. */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"
import type { AnyObjects } from "#model/observed.ts"
import { lag_ms } from "#properties/framework/specification/recent.ts"
import { committed } from "#properties/framework/history.ts"
import { memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { Endpoints, endpointEvents, serviceOfRule } from "#properties/kubernetes/node-network/endpoints.ts"
import { premiseOf } from "#properties/kubernetes/node-network/premise.ts"
import { Freshness, freshnessEvents } from "#properties/kubernetes/node-network/reach.ts"
import { always, type Always, satisfied, sometimes } from "#properties/framework/property.ts"

/** A range has moved to another node, so an endpoint's address now leads there. */
const podCidrChanged = { name: "pod-cidr-changed" }

type Spec = AnyObjects["services"]["spec"]

/**
 * Tracks whether a setting holds in all rules that can be in force, including rules from an earlier version of the
 * Service or an earlier Service with its name.
 */
class Setting {
  readonly #holds: (spec: Spec) => boolean
  readonly #freshness: Freshness
  /** By name: since when the setting has held. -Infinity if it always has, Infinity if it does not hold. */
  readonly #since_ms = new Map<string, number>()
  constructor(freshness: Freshness, holds: (spec: Spec) => boolean) {
    this.#freshness = freshness
    this.#holds = holds
  }
  onEvent(line: Line): void {
    const change = committed(line, "services")
    if (change === undefined) return
    const name = keyOf(change.object)
    this.#since_ms.set(name,
      this.#holds(change.object.spec) ? Math.min(this.#since_ms.get(name) ?? -Infinity, line.at_ms) : Infinity)
  }
  has(rule: string, node: string, at_ms: number): boolean {
    const since_ms = this.#since_ms.get(serviceOfRule(rule)) ?? Infinity
    return since_ms === -Infinity || (at_ms - since_ms > lag_ms && this.#freshness.at(node, at_ms))
  }
}

const local: Always["make"] = (history) => {
  const freshness = new Freshness(history)
  const external = new Setting(freshness, ({ externalTrafficPolicy }) => externalTrafficPolicy === "Local")
  const internal = new Setting(freshness, ({ internalTrafficPolicy }) => internalTrafficPolicy === "Local")
  const bound = new Map<string, string>()
  /** A deleted Node's podCIDR is reassigned, so an address that a slice lists on one node may lead to another. */
  let doNodesStay = true
  const listed = new Set<string>()
  return (line) => {
    const { at_ms, entity, event } = line
    freshness.onEvent(entity, event.type)
    external.onEvent(line)
    internal.onEvent(line)
    if (event.type === "object.deleted" && event.resource === "nodes") doNodesStay = false
    for (const { addresses, nodeName } of committed(line, "endpointslices")?.object.endpoints ?? []) {
      listed.add(`${addresses[0]} ${nodeName}`)
    }
    if (event.type === "connection.routed") {
      const isBound = event.via === "clusterIP" ? internal.has(event.rule, event.node, at_ms)
        : !event.local && external.has(event.rule, event.node, at_ms)
      if (isBound) bound.set(entity, event.node)
    }
    if (event.type !== "connection.arrived") return undefined
    const node = bound.get(entity)
    bound.delete(entity)
    if (node === undefined) return undefined
    if (node === event.node) return satisfied
    return !doNodesStay && listed.has(`${event.ip} ${node}`) ? podCidrChanged
      : `connection ${entity} must stay on ${node} but reached pod ${event.podUid} on ${event.node}`
  }
}
const localEvents = ["connection.routed", "connection.arrived", "services.", "nodes.deleted", ...endpointEvents,
  ...freshnessEvents]

interface Session {
  readonly ip: string
  readonly port: number
  readonly via: string
  /** The sequence number since which the Service has existed with an address. Undefined if it is deleted. */
  readonly since: number | undefined
  readonly at_ms: number
}
const affinityOf = ({ sessionAffinity, sessionAffinityConfig }: Spec): number =>
  sessionAffinity === "ClientIP" ? sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 0 : 0

/**
 * Since when each Service has had both an address and session affinity. The kernel drops its affinity records while
 * either is missing, and a new Service with the same name inherits none.
 */
class Addressed {
  readonly #since = new Map<string, number>()
  onEvent(line: Line): void {
    const change = committed(line, "services")
    if (change === undefined || change.type === "object.deleted") return
    const isNew = change.type !== "object.updated"
      || [change.previous, change.object].some(({ spec }) => spec.type === "ExternalName" || affinityOf(spec) === 0)
    if (isNew) this.#since.set(keyOf(change.object), line.seq)
  }
  since(service: string): number | undefined {
    return this.#since.get(service)
  }
}

/**
 * Each write of the rules drops the affinity records of the endpoints that it lacks, even if the next write has them
 * again. A restarted proxy's first rules may be older than the previous ones, and a write may fall between two changes
 * of the Service.
 */
const forgetMissing = (sessions: Map<string, Session>, rules: ReadonlyArray<ServiceRule>): void => {
  for (const [key, { ip, port, via }] of sessions) {
    const rule = rules.find(({ service }) => key.startsWith(`${service} `))
    const external = via === "nodePort true" ? rule?.externalFromHere : rule?.external
    const verdict = via.startsWith("clusterIP") ? rule?.internal : external
    const isBackend = verdict?.type === "backends" && verdict.backends.some((one) => one.ip === ip && one.port === port)
    if (!isBackend) sessions.delete(key)
  }
}

const affinity: Always["make"] = (history) => {
  const { now } = history
  const endpoints = new Endpoints()
  const freshness = new Freshness(history)
  const affine = new Setting(freshness, (spec) => affinityOf(spec) > 0)
  const addressed = new Addressed()
  /** By node. Cleared on a reboot, and on a proxy restart, which may write older rules first. */
  const sessions = new Map<string, Map<string, Session>>()
  return (line) => {
    const { actor, at_ms, entity, event } = line
    endpoints.onEvent(line)
    freshness.onEvent(entity, event.type)
    affine.onEvent(line)
    addressed.onEvent(line)
    if (event.type === "process.started") sessions.delete(event.process.slice("kube-proxy/".length))
    if (memoryLost.includes(event.type)) sessions.delete(actor.slice("machine/".length))
    if (event.type === "proxier.synced") forgetMissing(sessions.get(entity) ?? new Map(), event.rules)
    if (event.type !== "connection.routed") return undefined
    const { from, ip, node, port, rule } = event
    if (!affine.has(rule, node, at_ms)) return void sessions.get(node)?.delete(`${rule} ${from}`)
    const service = serviceOfRule(rule)
    let here = sessions.get(node)
    if (here === undefined) sessions.set(node, here = new Map())
    const via = `${event.via} ${event.local}`
    const before = here.get(`${rule} ${from}`)
    const stored = now.services.named(service)
    const since = stored === undefined ? undefined : addressed.since(service)
    here.set(`${rule} ${from}`, { ip, port, via, since, at_ms })
    if (stored === undefined || before?.via !== via || before.since !== since) return undefined
    if (at_ms - before.at_ms >= affinityOf(stored.spec) * 1000) return undefined
    const [backend, ...others] = endpoints.at(service, before.ip)
    const wasAlwaysThere = backend !== undefined && others.length === 0 && backend.left_ms === undefined
      && backend.isReady
    if (!wasAlwaysThere) return undefined
    return ip === before.ip && port === before.port ? satisfied
      : `${node} sent client ${from} to ${ip} instead of ${before.ip}, which is still an endpoint of ${service}`
  }
}
const affinityEvents = ["connection.routed", "process.started", ...freshnessEvents, ...memoryLost, "services.",
  ...endpointEvents]

export const policies = [
  always("node-network.local-traffic-policy-respected",
    "a connection under traffic policy Local reaches only a pod on the same node", [], local, localEvents, {
      trust: { witnessed: "for a Service that once had another policy, that a rule write failed: the kernel emits "
        + "no event for that",
        by: ["node-network.verdicts-follow-slices"] }
    }),
  always("node-network.session-affinity-respected",
    "a client with session affinity reaches the same pod while that pod remains an endpoint",
    [], affinity, affinityEvents, {
      trust: { unchecked: "that a table lacked the pod, which its informer caches must justify; for a Service that "
        + "once had no affinity, that a rule write failed: the kernel emits no event for that" }
    }),
  premiseOf("node-network.session-affinity-used", "a client with session affinity connects again",
    affinity, affinityEvents),
  sometimes({ id: "node-network.dropped-without-local-endpoint", each: "connection.dropped",
    says: "a node drops a connection because it has no local endpoint" })
]
export const staysLocal = premiseOf("node-network.local-traffic-policy-used",
  "a connection stays on its node because of its Service's traffic policy", local, localEvents)
