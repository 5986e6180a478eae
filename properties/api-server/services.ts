/**
 * api-server/services: addresses and ports that Services have belong to nobody else, and are given back.
 *
 * Legal exception: etcd may carry a write out long after its server gave it up; by then the repair has freed the
 * address or the port, and somebody else may have it.
 * Source: services-and-work.md 1; invariant 102; kubernetes registry/core/service ipallocator/controller/repairip.go.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { leakGrace_ms, systemNamespaces_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import type { IPAddress } from "#model/objects/ip-address.ts"
import type { Service } from "#model/objects/service.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import { settled_ms } from "#properties/history/bounds.ts"
import {
  always, kept, leadsTo, needing, type Obligation, type Property, type Said, sometimes
} from "#properties/property.ts"

const addressesOf = ({ clusterIPs = [], type }: Service["spec"]): ReadonlyArray<string> =>
  type === "ExternalName" ? [] : clusterIPs.filter((ip) => ip !== "None" && ip !== "")
/** A port of the nodes once, whatever its protocols. */
const portsOf = ({ healthCheckNodePort = 0, ports = [] }: Service["spec"]): ReadonlyArray<number> =>
  [...new Set([...ports.map(({ nodePort = 0 }) => nodePort), healthCheckNodePort])].filter((port) => port !== 0)
/** Those that an allocation names. */
const portsIn = (range: unknown): ReadonlyArray<number> => (range as { readonly data: ReadonlyArray<number> }).data
const parentOf = ({ spec: { parentRef: { name, namespace } } }: IPAddress): string => `${namespace}/${name}`

/** Whether the address was taken for this Service, and taken away again before it was stored. */
const wasLate = ({ now }: History, service: Service, ip: string): boolean => {
  let gone_ms: number | undefined
  for (const { at_ms, object } of now.ipaddresses.history(ip)) {
    if (object === undefined) gone_ms = at_ms
    else if (gone_ms !== undefined && parentOf(object) === keyOf(service)
      && gone_ms - at_ms >= leakGrace_ms * slowestClock) {
      return true
    }
  }
  return false
}

/** How often each port of the nodes was taken for a Service and freed before there was one, which may come yet. */
class Leaks {
  readonly #byPort = new Map<number, number>()
  readonly #taken_ms = new Map<number, number>()

  hear({ at_ms, event }: Line): void {
    if (!isChange(event) || event.resource !== "ranges") return
    const taken = new Set(event.type === "object.deleted" ? [] : portsIn(event.object))
    for (const port of taken) if (!this.#taken_ms.has(port)) this.#taken_ms.set(port, at_ms)
    for (const [port, since_ms] of this.#taken_ms) {
      if (taken.has(port)) continue
      this.#taken_ms.delete(port)
      if (at_ms - since_ms >= leakGrace_ms * slowestClock) this.#byPort.set(port, this.of(port) + 1)
    }
  }
  /** Somebody has it by now. */
  used(ports: ReadonlyArray<number>): void {
    for (const port of ports) if (this.#taken_ms.has(port)) this.#taken_ms.set(port, Infinity)
  }
  of(port: number): number {
    return this.#byPort.get(port) ?? 0
  }
}

/** 102. */
const belongsToOne = (history: History) => {
  const leaks = new Leaks()
  return (line: Line): Said => {
    leaks.hear(line)
    const change = committed(line, "services")
    if (change === undefined || change.type === "object.deleted") return undefined
    const { object } = change
    const [addresses, ports] = [addressesOf(object.spec), portsOf(object.spec)]
    leaks.used(ports)
    if (addresses.length + ports.length === 0) return undefined
    const others = history.now.services.all().filter(({ metadata: { uid } }) => uid !== object.metadata.uid)
    for (const other of others) {
      const ip = addressesOf(other.spec).find((one) => addresses.includes(one))
      if (ip !== undefined && !wasLate(history, object, ip) && !wasLate(history, other, ip)) {
        return `${keyOf(object)} and ${keyOf(other)} both have the address ${ip}`
      }
      const port = portsOf(other.spec).find((one) => ports.includes(one)
        && others.filter(({ spec }) => portsOf(spec).includes(one)).length > leaks.of(one))
      if (port !== undefined) return `${keyOf(object)} and ${keyOf(other)} both have the port ${port} of the nodes`
    }
    return kept
  }
}

/** The ports that are allocated, and when each was last given back. */
class Ports {
  taken: ReadonlySet<number> = new Set()
  readonly freed_ms = new Map<number, number>()

  hear({ at_ms, event }: Line): void {
    if (!isChange(event) || event.resource !== "ranges") return
    const before = this.taken
    this.taken = new Set(event.type === "object.deleted" ? [] : portsIn(event.object))
    for (const port of before) if (!this.taken.has(port)) this.freed_ms.set(port, at_ms)
  }
  /** At some time since then. */
  wereTakenSince(port: number, since_ms: number): boolean {
    return this.taken.has(port) || (this.freed_ms.get(port) ?? -1) >= since_ms
  }
}

/**
 * A user that asks for a port and is refused: somebody had it while the request was under way. Who asks for an address
 * too may be refused that, also for lack of a range.
 */
const isRefusedRightly = () => {
  const ports = new Ports()
  const began_ms = new Map<number, number>()
  return (line: Line): Said => {
    const { at_ms, event } = line
    ports.hear(line)
    if (event.type !== "operation.invoked" && event.type !== "operation.completed") return undefined
    const { operation } = event
    if (operation.type !== "service.create" || operation.clusterIP !== undefined) return undefined
    if (event.type === "operation.invoked") {
      began_ms.set(operation.id, at_ms)
      return undefined
    }
    const { id, kind, name, nodePort } = operation
    if (event.outcome !== "Invalid") return undefined
    const asksForPort = nodePort !== undefined && (kind === "NodePort" || kind === "LoadBalancer")
    return asksForPort && ports.wereTakenSince(nodePort, began_ms.get(id) ?? at_ms)
      ? kept : `Service ${name} was refused, though nobody had port ${nodePort ?? "any"}`
  }
}

/** Two rounds of the repair, the grace between them, on a slow clock; and whoever does it may have to come back. */
const repaired_ms = (leakGrace_ms + 2 * systemNamespaces_ms + requestTimeout_ms) / slowestClock + settled_ms

/** What is taken, and what Services have, is one. */
const isGivenBack = ({ now }: History) => {
  const ports = new Ports()
  let open = new Map<string, Obligation>()
  /** Each difference, by what it is about. */
  const differences = function*(): Generator<string> {
    const services = now.services.all()
    const used = new Set<string>()
    for (const one of services) {
      for (const ip of addressesOf(one.spec)) {
        used.add(`${ip} ${keyOf(one)}`)
        if (now.ipaddresses.named(ip) === undefined) yield `the address ${ip} of ${keyOf(one)}, which nobody has taken`
      }
    }
    for (const address of now.ipaddresses.all()) {
      const [ip, parent] = [address.metadata.name, parentOf(address)]
      // Of two that have it, as after a write that came late, it stays with one (repairip.go syncService).
      if (!used.has(`${ip} ${parent}`)) yield `the address ${ip}, taken for ${parent}`
    }
    const usedPorts = new Set(services.flatMap(({ spec }) => portsOf(spec)))
    for (const port of usedPorts) if (!ports.taken.has(port)) yield `the port ${port}, which nobody has taken`
    for (const port of ports.taken) if (!usedPorts.has(port)) yield `the port ${port}, which no Service has`
  }
  return {
    line: (line: Line) => {
      ports.hear(line)
      const { at_ms, seq } = line
      const before = open
      open = new Map()
      for (const entity of differences()) {
        open.set(entity, before.get(entity) ?? { entity, since_ms: at_ms, within_ms: repaired_ms, seq })
      }
    },
    open: () => open.values()
  }
}

const heard = ["services.", "ipaddresses.", "ranges."] as const

export const serviceProperties: ReadonlyArray<Property> = [
  needing(["services", "ipaddresses", "times"], always("a cluster IP or a node port never belongs to two Services",
    [102], belongsToOne, ["services.", "ranges."])),
  always("a Service is refused a port of the nodes only if somebody has it", [], isRefusedRightly,
    ["ranges.", "operation."]),
  needing(["services", "ipaddresses"], leadsTo("what is taken for a Service is what it has, and is given back with it",
    [], isGivenBack, heard)),
  sometimes("a Service is refused what another has", () => ({ event }) => event.type === "operation.completed"
    && event.operation.type === "service.create" && event.outcome === "Invalid", ["operation.completed"]),
  sometimes("a Service gives a port of the nodes back", () => {
    const ports = new Ports()
    return (line) => {
      ports.hear(line)
      return ports.freed_ms.size > 0
    }
  }, ["ranges."]),
  sometimes("an address that was left behind is given back", ({ now }) => (line) => {
    const address = committed(line, "ipaddresses")
    if (address?.type !== "object.deleted") return false
    const [, before] = now.services.history(parentOf(address.object))
    return before === undefined
  }, ["ipaddresses.deleted"])
]
