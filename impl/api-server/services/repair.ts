/**
 * The repair loop for what crashed servers and unknown outcomes leave behind: Services whose address is not allocated,
 * and allocated addresses and ports without a Service. Spec: model/api-server.ts.
 *
 * A creation may be in flight for a whole request timeout. So an allocation without a Service is kept for that long,
 * counted on this server's clock from when it was first observed.
 * Deviates: The repair of cluster IPs and node ports scans the caches every minute and confirms in etcd before it acts.
 * Kubernetes relies on its caches and timestamps, runs after each event and every three minutes, and frees a port after
 * three rounds. No Events are written. A server that has neither found nor written an allocation of node ports stops
 * reading it until a Service has one. (row service-addresses)
 * Source: kubernetes registry/core/service ipallocator/controller/repairip.go, portallocator/controller/repair.go,
 * v1.36.
 */
import { Effect } from "effect"
import { keyFor, revisionOf } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { portsOf } from "#impl/api-server/services/allocation.ts"
import { createAddress, freeAddress } from "#impl/api-server/services/cluster-ips.ts"
import type { ApiFailed } from "#impl/api-server/status.ts"
import { leakGrace_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { IPAddress } from "#model/objects/ip-address.ts"
import type { Service } from "#model/objects/service.ts"
import { hasClusterIP } from "#model/objects/service/addresses.ts"
import { managedBy, managedByLabel } from "#model/objects/ip-address.ts"

const everything = { index: undefined, matches: () => true } as const
const hasAddress = (service: Service | undefined, ip: string): boolean =>
  service !== undefined && hasClusterIP(service.spec) && service.spec.clusterIPs?.includes(ip) === true

export class Repair {
  readonly #context: ServerContext
  /** The addresses (by uid) and ports without a Service, with the time at which each was first observed. */
  #suspects = new Map<string, number>()

  constructor(context: ServerContext) {
    this.#context = context
  }

  /** One pass over all allocations. Failures are retried in the next. */
  get round(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { ipaddresses, services } = this.#context.cachers
      const before = this.#suspects
      this.#suspects = new Map()
      const all = services.cache.list(everything) as ReadonlyArray<Service>
      for (const service of all) {
        for (const ip of hasClusterIP(service.spec) ? service.spec.clusterIPs ?? [] : []) {
          if (ipaddresses.cache.get(keyFor("ipaddresses", "", ip)) === undefined) yield* this.#restore(service, ip)
        }
      }
      for (const address of ipaddresses.cache.list(everything) as ReadonlyArray<IPAddress>) {
        const { labels = {}, name, uid } = address.metadata
        const isManaged = labels[managedByLabel] === managedBy
        if (isManaged && !hasAddress(this.#cached(address), name)
          && this.#isLeaked(uid, before)) yield* this.#release(address)
      }
      yield* this.#releasePorts(new Set(all.flatMap(({ spec }) => portsOf(spec))), before)
    }).pipe(Effect.ignore)
  }

  get #deadline_ms(): number {
    return this.#context.process.monotonic_ms() + requestTimeout_ms
  }

  /** Whether the allocation has had no Service for longer than a creation can take. */
  #isLeaked(key: string, before: ReadonlyMap<string, number>): boolean {
    const now_ms = this.#context.process.monotonic_ms()
    const since_ms = before.get(key) ?? now_ms
    this.#suspects.set(key, since_ms)
    return now_ms - since_ms >= leakGrace_ms
  }

  #cached({ spec: { parentRef: { name = "", namespace } } }: IPAddress): Service | undefined {
    return this.#context.cachers.services.cache.get(keyFor("services", namespace, name)) as Service | undefined
  }
  #stored(namespace: string, name: string): Effect.Effect<Service | undefined, ApiFailed> {
    return this.#context.storage.find("services", namespace, name, this.#deadline_ms) as
      Effect.Effect<Service | undefined, ApiFailed>
  }

  /** Recreates the IPAddress, if the stored Service still has that address. */
  #restore({ metadata: { name, namespace } }: Service, ip: string): Effect.Effect<void, ApiFailed> {
    return Effect.flatMap(this.#stored(namespace, name), (service) => hasAddress(service, ip)
      ? Effect.asVoid(createAddress(this.#context, ip, service!, this.#deadline_ms)) : Effect.void)
  }

  #release(address: IPAddress): Effect.Effect<void, ApiFailed> {
    const { name, namespace = "" } = address.spec.parentRef
    return Effect.flatMap(this.#stored(namespace, name ?? ""), (service) => hasAddress(service, address.metadata.name)
      ? Effect.void
      : freeAddress(this.#context, address.metadata.name, revisionOf(address), this.#deadline_ms))
  }

  #releasePorts(used: ReadonlySet<number>, before: ReadonlyMap<string, number>): Effect.Effect<void, ApiFailed> {
    const { ports } = this.#context.services
    if (!ports.mayHaveAllocations && used.size === 0) return Effect.void
    return Effect.gen({ self: this }, function* () {
      const stored = yield* ports.read(this.#deadline_ms)
      const unallocatedPorts = [...used].filter((port) => stored?.data.includes(port) !== true)
      const leaked = (stored?.data ?? []).filter((port) => !used.has(port) && this.#isLeaked(`port ${port}`, before))
      if (unallocatedPorts.length === 0 && leaked.length === 0) return
      // Lists the Services from etcd, and writes only if the allocation has not changed meanwhile.
      const services = yield* this.#context.storage.list("services", this.#deadline_ms)
      const portsInUse = new Set(services.flatMap((one) => portsOf((one as Service).spec)))
      yield* ports.change((taken) =>
        new Set([...[...taken].filter((port) => !leaked.includes(port)), ...portsInUse]),
      { deadline_ms: this.#deadline_ms, expected: stored === undefined ? 0 : Number(stored.metadata.resourceVersion) })
    })
  }
}
