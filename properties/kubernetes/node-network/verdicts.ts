/**
 * What a node's kernel does with connections agrees with the committed EndpointSlices, whatever kube-proxy reports.
 * Faults may leave the rules stale for any time, but the rules never go back: kube-proxy lists consistently, writes
 * nothing before it has listed, and leaves its rules in the kernel when it exits.
 * Source: pkg/proxy/iptables/proxier.go syncProxyRules, v1.36; invariant 101.
 */
import { endpointsOf, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Line } from "#model/events.ts"
import { syncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { Endpoint } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { recentStatesByName } from "#properties/framework/specification/recent.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { caughtUp_ms } from "#properties/framework/history/bounds.ts"
import { memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { getsNoTraffic, serviceOfRule } from "#properties/kubernetes/node-network/endpoints.ts"
import { stale_ms } from "#properties/kubernetes/node-network/reach.ts"
import {
  always, type LineOf, type MonitorResult, needing, type Property, satisfied
} from "#properties/framework/property.ts"

/** The kernel rejects one write in a hundred, and kube-proxy tries again after its sync period. */
const lagging_ms = stale_ms + 3 * syncPeriod_ms // ASSUMED: at most three rejections in a row.

type Sent = LineOf<"connection.sent">
type Routed = LineOf<"connection.routed">["event"]
type Listed = ReadonlyArray<{ readonly endpoint: Endpoint; readonly port: number | undefined }>
/** By cluster IP: the uid of the only Service that has had it. */
type Owners = Map<string, string | undefined>
interface Slices {
  readonly uids: Set<string>
  /** The first stands for the time before any slice. */
  readonly changes: Array<{ readonly at_ms: number; readonly revision: number }>
}

const isUsable = ({ conditions: { ready, serving, terminating } = {} }: Endpoint): boolean =>
  ready !== false || (terminating === true && serving !== false)
/** Slices may list one address several times, and kube-proxy may then take any of its states. */
const hasReadyAddress = (listed: Listed): boolean => listed.some(({ endpoint: { addresses: [ip] } }) =>
  listed.every(({ endpoint }) => endpoint.addresses[0] !== ip || endpoint.conditions?.ready !== false))

/** True if no other Service has had that address, whose stale rule would take the connection. */
const ownsAddress = (owners: Owners, { now }: History, { event }: Sent): boolean =>
  owners.get(event.to) !== undefined && owners.get(event.to) === now.services.named(event.service)?.metadata.uid
const noteAddress = (owners: Owners, { metadata: { uid }, spec: { clusterIP = "" } }: Service): undefined =>
  void owners.set(clusterIP, owners.has(clusterIP) && owners.get(clusterIP) !== uid ? undefined : uid)

class Verdicts {
  readonly #history: History
  readonly #slices = new Map<string, Slices>()
  /** By node and Service: the earliest change that the node's rules can reflect, given their verdicts so far. */
  readonly #reflected = new ByActor<number>()
  readonly #sent = new Map<string, readonly [sent: Sent, reflected: number]>()
  readonly #owners = new Map<string, string | undefined>()

  constructor(history: History) {
    this.#history = history
  }

  onEvent(line: Line): MonitorResult {
    const { at_ms, entity, event } = line
    const [service, slice] = [committed(line, "services"), committed(line, "endpointslices")]
    if (service !== undefined) return noteAddress(this.#owners, service.object)
    if (slice !== undefined) {
      for (const key of new Set([slice.object, ..."previous" in slice ? [slice.previous] : []].map(serviceKeyOf))) {
        this.#slicesOf(key).uids.add(entity)
        this.#slicesOf(key).changes.push({ at_ms, revision: slice.revision })
      }
      return undefined
    }
    if (event.type === "connection.sent") {
      return void this.#sent.set(entity, [{ ...line, event }, this.#reflected.get(event.node, event.service) ?? 0])
    }
    const sent = this.#sent.get(entity)
    this.#sent.delete(entity)
    return event.type === "connection.routed" ? this.#routed(event, at_ms)
      : event.type === "connection.refused" && event.by === "rule" && sent !== undefined ? this.#refused(...sent)
      : undefined
  }

  #slicesOf(service: string): Slices {
    if (!this.#slices.has(service)) {
      this.#slices.set(service, { uids: new Set(), changes: [{ at_ms: -Infinity, revision: 0 }] })
    }
    return this.#slices.get(service)!
  }

  /** The earliest time whose state the rules can have reflected at `at_ms`, by the faults alone. */
  #oldest_ms(at_ms: number): number {
    const { faultFree } = this.#history
    return faultFree.isSinceStart || faultFree.hadLasted(caughtUp_ms + lagging_ms, at_ms) ? at_ms - lagging_ms
      : -Infinity
  }
  #specsOf(service: string, at_ms: number): ReadonlyArray<Service["spec"]> {
    const { at_ms: now_ms, now } = this.#history
    return [...recentStatesByName(now.services, service, now_ms, now_ms - this.#oldest_ms(at_ms))]
      .flatMap((one) => one?.spec ?? [])
  }

  /** The first change from `least` on after which `explains` accepts the endpoints of a port; -1 if there is none. */
  #explanation(
    service: string, ports: ReadonlyArray<string>, least: number, at_ms: number, explains: (listed: Listed) => boolean
  ): number {
    const { changes, uids } = this.#slicesOf(service)
    const oldest_ms = this.#oldest_ms(at_ms)
    for (let i = Math.max(least, changes.findLastIndex((one) => one.at_ms <= oldest_ms)); i < changes.length; i++) {
      const slices = [...uids].flatMap((uid) => this.#history.at(changes[i]!.revision).endpointslices.get(uid) ?? [])
        .filter((slice) => serviceKeyOf(slice) === service && !getsNoTraffic(slice))
      if (ports.some((name) => explains(slices.flatMap((slice) => {
        const port = slice.ports?.find((one) => (one.name ?? "") === name)
        return port === undefined ? [] : endpointsOf(slice).map((endpoint) => ({ endpoint, port: port.port }))
      })))) return i
    }
    return -1
  }

  #routed({ ip, local, node, port, rule, via }: Routed, at_ms: number): MonitorResult {
    const service = serviceOfRule(rule)
    const specs = this.#specsOf(service, at_ms)
    const isLocal = specs.length > 0 && specs.every((spec) =>
      via === "clusterIP" ? spec.internalTrafficPolicy === "Local" : !local && spec.externalTrafficPolicy === "Local")
    const found = specs.length === 0 ? -1 : this.#explanation(service, [rule.slice(service.length + 1)],
      this.#reflected.get(node, service) ?? 0, at_ms, (listed) => listed.some((one) => one.port === port
        && one.endpoint.addresses[0] === ip && isUsable(one.endpoint) && (!isLocal || one.endpoint.nodeName === node)))
    if (found < 0) {
      return `${node} sent a connection to ${rule} to ${ip}:${port}, which is not a usable ${isLocal ? "local " : ""}`
        + "endpoint in any state of the EndpointSlices that its rules can reflect"
    }
    this.#reflected.set(node, service, found)
    return satisfied
  }

  #refused(sent: Sent, reflected: number): MonitorResult {
    if (!ownsAddress(this.#owners, this.#history, sent)) return undefined
    const { at_ms, event: { node, port, service } } = sent
    const names = this.#specsOf(service, at_ms).flatMap(({ ports = [] }) => ports)
      .flatMap((one) => one.port === port ? one.name ?? "" : [])
    const found =
      this.#explanation(service, [...new Set(names)], reflected, at_ms, (listed) => !hasReadyAddress(listed))
    if (found < 0) {
      return `${node} refused a connection to ${service}, which has a ready endpoint in every state of the `
        + "EndpointSlices that its rules can reflect"
    }
    this.#reflected.set(node, service, Math.max(found, this.#reflected.get(node, service) ?? 0))
    return satisfied
  }
}

/** Without a rule, the packets to a cluster IP are lost and the connection times out with no other event. */
const ruleKept = (history: History) => {
  const owners = new Map<string, string | undefined>()
  /** By node and address: when a rule last took a connection in the machine's current boot. */
  const applied = new ByActor<number>()
  const pending = new Map<string, Sent>()
  return (line: Line): MonitorResult => {
    const { entity, event } = line
    const service = committed(line, "services")
    if (service !== undefined) return noteAddress(owners, service.object)
    if (memoryLost.includes(event.type)) return void applied.forget(entity)
    if (event.type === "connection.sent") return void pending.set(entity, { ...line, event })
    const sent = pending.get(entity)
    pending.delete(entity)
    if (sent === undefined || !ownsAddress(owners, history, sent)) return undefined
    const { node, port, service: key, to } = sent.event
    if (event.type === "connection.routed" || event.type === "connection.dropped") {
      applied.set(node, `${to}:${port}`, line.at_ms)
      return satisfied
    }
    const applied_ms = applied.get(node, `${to}:${port}`) ?? Infinity
    if (event.type !== "connection.timedOut" || applied_ms >= sent.at_ms) return undefined
    const isServed = ({ metadata, spec }: Service): boolean => spec.clusterIP === to
      && spec.ports?.some((one) => one.port === port) === true
      && metadata.labels?.["service.kubernetes.io/service-proxy-name"] === undefined
    const versions = history.now.services.versions(owners.get(to)!).map(({ object }) => isServed(object!))
    return versions.includes(false, versions.indexOf(true)) ? undefined
      : `${node} has lost its rule for ${key} at ${to}:${port}, although the Service has not changed its address`
  }
}

const ofConnections = ["sent", "routed", "dropped", "refused", "reset", "timedOut"].map((one) => `connection.${one}`)

export const verdicts: ReadonlyArray<Property> = [
  always("node-network.verdicts-follow-slices",
    "a node routes and refuses connections by ever newer states of the EndpointSlices, and recent ones without faults",
    [101], (history) => {
      const state = new Verdicts(history)
      return (line) => state.onEvent(line)
    }, [...ofConnections, "services.", "endpointslices."]),
  always("node-network.rule-kept", "a node keeps its rule for an unchanged cluster IP until it reboots", [101],
    ruleKept, [...ofConnections, "services.", ...memoryLost])
].map((property) => needing(["traffic", "services", "endpointslices", "faults", "machines"], property))
