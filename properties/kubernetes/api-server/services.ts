/**
 * No two Services share a cluster IP or node port, and both are eventually released.
 *
 * Exemption: etcd may commit a write long after its server abandoned it. By then the repair loop has freed the address
 * or port, and another Service may have it. A client may also delete an IPAddress, the allocator's only record.
 * Source: invariant 102; kubernetes pkg/registry/core/service/ipallocator/controller/repairip.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { ownWriter } from "#model/events/api-server.ts"
import { keyOf } from "#model/kinds.ts"
import { leakGrace_ms, systemNamespaces_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import type { IPAddress } from "#model/objects/ip-address.ts"
import type { Service } from "#model/objects/service.ts"
import { committed, type History, isChange } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import {
  about, always, leadsTo, type MonitorResult, needing, type Obligation, type Property, satisfied, sometimes,
  type Violation
} from "#properties/framework/property.ts"

const deletedByClient = { name: "foreign-write", reason: "A client has deleted a Service's allocation." }
const lateCommit = {
  name: "late-commit",
  reason: "The write of a Service may commit after the repair loop has freed its allocation as a leak."
}

const addressesOf = ({ clusterIPs = [], type }: Service["spec"]): ReadonlyArray<string> =>
  type === "ExternalName" ? [] : clusterIPs.filter((ip) => ip !== "None" && ip !== "")
/** The Service's node ports, each once regardless of protocol. */
const portsOf = ({ healthCheckNodePort = 0, ports = [] }: Service["spec"]): ReadonlyArray<number> =>
  [...new Set([...ports.map(({ nodePort = 0 }) => nodePort), healthCheckNodePort])].filter((port) => port !== 0)
/** The ports that an allocation lists. */
const portsIn = (range: unknown): ReadonlyArray<number> => (range as { readonly data: ReadonlyArray<number> }).data
const parentOf = ({ spec: { parentRef: { name, namespace } } }: IPAddress): string => `${namespace}/${name}`
/** The repair loop leaves other IPAddresses alone (repairip.go managedByController). */
const isOfAllocator = ({ metadata }: IPAddress): boolean =>
  metadata.labels?.["ipaddress.kubernetes.io/managed-by"] === "ipallocator.k8s.io"

/** A Service's addresses and ports, each with its allocation key: the port number, or the address and its parent. */
const holdingsOf = (service: Service): ReadonlyArray<readonly [what: string, allocation: string]> => [
  ...addressesOf(service.spec).map((ip) => [`the address ${ip}`, `${ip} ${keyOf(service)}`] as const),
  ...portsOf(service.spec).map((port) => [`the port ${port} of the nodes`, String(port)] as const)
]

/** Tracks allocations that were freed before their Service committed, which it still may. Each exempts one write. */
class Leaks {
  readonly #history: History
  /** The allocations whose IPAddress a client has deleted, until the repair loop restores it. */
  readonly deletedByClients = new Set<string>()
  readonly #exemptionsRemaining = new Map<string, number>()
  /** When each allocation was made; Infinity if a Service has used it since. */
  readonly #taken_ms = new Map<string, number>()
  #ports: ReadonlyArray<number> = []

  constructor(history: History) {
    this.#history = history
  }

  onEvent(line: Line): void {
    const { at_ms, event } = line
    const address = committed(line, "ipaddresses")
    if (address !== undefined) {
      const allocation = `${address.object.metadata.name} ${parentOf(address.object)}`
      const { writer = ownWriter } = event as { readonly writer?: string }
      if (address.type === "object.deleted" && writer !== ownWriter) this.deletedByClients.add(allocation)
      else this.deletedByClients.delete(allocation)
      if (address.type === "object.deleted") this.#free(allocation, at_ms)
      else this.#take(allocation, at_ms)
    } else if (isChange(event) && event.resource === "ranges") {
      const ports = event.type === "object.deleted" ? [] : portsIn(event.object)
      for (const port of ports) this.#take(String(port), at_ms)
      for (const port of this.#ports) if (!ports.includes(port)) this.#free(String(port), at_ms)
      this.#ports = ports
    }
  }
  #take(allocation: string, at_ms: number): void {
    if (this.#taken_ms.has(allocation)) return
    // The repair loop also allocates what a Service already has.
    const isHad = this.#history.now.services.all().flatMap(holdingsOf).some(([, one]) => one === allocation)
    this.#taken_ms.set(allocation, isHad ? Infinity : at_ms)
  }
  #free(allocation: string, at_ms: number): void {
    const isLeak = at_ms - (this.#taken_ms.get(allocation) ?? Infinity) >= leakGrace_ms * slowestClock
    if (isLeak) this.#exemptionsRemaining.set(allocation, (this.#exemptionsRemaining.get(allocation) ?? 0) + 1)
    this.#taken_ms.delete(allocation)
  }

  used(allocation: string): void {
    if (this.#taken_ms.has(allocation)) this.#taken_ms.set(allocation, Infinity)
  }
  /** Returns false if no exemption is left. */
  spend(allocation: string): boolean {
    const exemptionsRemaining = this.#exemptionsRemaining.get(allocation) ?? 0
    if (exemptionsRemaining > 0) this.#exemptionsRemaining.set(allocation, exemptionsRemaining - 1)
    return exemptionsRemaining > 0
  }
}

/** Invariant 102. */
const belongsToOne = (history: History) => {
  const leaks = new Leaks(history)
  /** "<uid> <what>" of each Service that has shared one. Deleting the other frees it, so a third may take it. */
  const sharers = new Set<string>()
  return (line: Line): MonitorResult => {
    leaks.onEvent(line)
    const change = committed(line, "services")
    if (change === undefined || change.type === "object.deleted") return undefined
    const { object } = change
    const holdings = holdingsOf(object)
    let result: MonitorResult = holdings.length === 0 ? undefined : satisfied
    for (const [what, allocation] of holdings) {
      leaks.used(allocation)
      for (const other of history.now.services.all()) {
        const otherHolding = other.metadata.uid === object.metadata.uid ? undefined
          : holdingsOf(other).find(([one]) => one === what)
        if (otherHolding === undefined) continue
        const both = [object, other].map(({ metadata: { uid } }) => `${uid} ${what}`)
        const isDeleted = leaks.deletedByClients.has(otherHolding[1])
        if (!isDeleted && !both.some((one) => sharers.has(one)) && !leaks.spend(allocation)
          && !leaks.spend(otherHolding[1])) {
          return about([object, other], `${keyOf(object)} and ${keyOf(other)} both have ${what}`)
        }
        for (const one of both) sharers.add(one)
        result = isDeleted ? deletedByClient : lateCommit
      }
    }
    return result
  }
}

/** The allocated ports, and when each was last released. */
class Ports {
  taken: ReadonlySet<number> = new Set()
  readonly freed_ms = new Map<number, number>()

  onEvent({ at_ms, event }: Line): void {
    if (!isChange(event) || event.resource !== "ranges") return
    const before = this.taken
    this.taken = new Set(event.type === "object.deleted" ? [] : portsIn(event.object))
    for (const port of before) if (!this.taken.has(port)) this.freed_ms.set(port, at_ms)
  }
  /** True if the port was allocated at some time since then. */
  wereTakenSince(port: number, since_ms: number): boolean {
    return this.taken.has(port) || (this.freed_ms.get(port) ?? -1) >= since_ms
  }
}

/**
 * A request for a node port is rejected only if the port was allocated while it was in flight. A request that also
 * names an address is skipped: it may be rejected for that, or for lack of a range.
 */
const rejectionIsJustified = () => {
  const ports = new Ports()
  const began_ms = new Map<number, number>()
  return (line: Line): MonitorResult => {
    const { at_ms, event } = line
    ports.onEvent(line)
    if (event.type !== "operation.invoked" && event.type !== "operation.completed") return undefined
    const { operation } = event
    if (operation.type !== "service.create" || operation.clusterIP !== undefined) return undefined
    if (event.type === "operation.invoked") {
      began_ms.set(operation.id, at_ms)
      return undefined
    }
    const { id, kind, name, nodePort } = operation
    if (event.outcome !== "Invalid") return undefined
    const requestsPort = nodePort !== undefined && (kind === "NodePort" || kind === "LoadBalancer")
    return requestsPort && ports.wereTakenSince(nodePort, began_ms.get(id) ?? at_ms)
      ? satisfied : `Service ${name} was rejected, although its node port (${nodePort ?? "any"}) was free`
  }
}

/** Two repair runs and the grace period between them on a slow clock. */
const repaired_ms = slow(leakGrace_ms + 2 * systemNamespaces_ms + requestTimeout_ms)

/** The allocations eventually match what the Services have. */
const allocationsAreReleased = ({ now }: History) => {
  const ports = new Ports()
  let open = new Map<string, Obligation>()
  /** Yields a description of each difference. */
  const differences = function*(): Generator<Violation> {
    const services = now.services.all()
    const used = new Set<string>()
    for (const one of services) {
      for (const ip of addressesOf(one.spec)) {
        used.add(`${ip} ${keyOf(one)}`)
        if (now.ipaddresses.named(ip) === undefined) {
          yield about([one], `the address ${ip} of ${keyOf(one)}, which is not allocated`)
        }
      }
    }
    for (const address of now.ipaddresses.all().filter(isOfAllocator)) {
      const [ip, parent] = [address.metadata.name, parentOf(address)]
      // If two Services share it after a late write, the allocation stays with one (repairip.go syncService).
      if (!used.has(`${ip} ${parent}`)) {
        yield about([address], `the address ${ip}, allocated for ${parent}, which does not have it`)
      }
    }
    const usedPorts = new Set(services.flatMap(({ spec }) => portsOf(spec)))
    for (const port of usedPorts) {
      if (!ports.taken.has(port)) yield { found: `the port ${port}, which is not allocated` }
    }
    for (const port of ports.taken) if (!usedPorts.has(port)) yield { found: `the port ${port}, which no Service has` }
  }
  return {
    line: (line: Line) => {
      ports.onEvent(line)
      const { at_ms, seq } = line
      const before = open
      open = new Map()
      for (const { found: entity, objects = [] } of differences()) {
        open.set(entity, before.get(entity) ?? { entity, objects, since_ms: at_ms, within_ms: repaired_ms, seq })
      }
      return [...open.keys()].filter((entity) => !before.has(entity)).length
    },
    open: () => open.values()
  }
}

const allocationEvents = ["services.", "ipaddresses.", "ranges."] as const

export const serviceProperties: ReadonlyArray<Property> = [
  needing(["services", "ipaddresses", "times"], always("api-server.service-allocations-unique",
    "no two Services share a cluster IP or a node port", [102], belongsToOne, allocationEvents)),
  always("api-server.node-port-rejection-justified",
    "a Service is rejected for its node port only if that port is in use", [], rejectionIsJustified,
    ["ranges.", "operation."]),
  needing(["services", "ipaddresses"], leadsTo("api-server.service-allocations-released",
    "the allocated cluster IPs and node ports eventually match those that Services have", [], allocationsAreReleased,
    allocationEvents, { afterRecovery: true, within: repaired_ms })),
  sometimes({ id: "api-server.service-allocation-conflict",
    says: "the creation of a Service is rejected as invalid",
    each: "operation.completed",
    while: ({ operation, outcome }) => operation.type === "service.create" && outcome === "Invalid" }),
  sometimes("api-server.node-port-released", "a Service releases a node port", () => {
    const ports = new Ports()
    return (line) => {
      ports.onEvent(line)
      return ports.freed_ms.size > 0
    }
  }, ["ranges."]),
  sometimes({ id: "api-server.leaked-ip-address-repaired",
    says: "an IPAddress is deleted whose Service has had at most one version",
    each: "ipaddresses.deleted", while: (address, { now }) => [...now.services.history(parentOf(address))].length < 2 })
]
