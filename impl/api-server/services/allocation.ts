/**
 * Allocates a Service's cluster IP and node ports before it is written, and releases them afterwards. Spec:
 * model/api-server.ts.
 *
 * If the server crashes in between, or the write's outcome is unknown, the allocations remain for the repair loop.
 * Deviates: A Service keeps its cluster IP and node ports when its write has an unknown outcome, and an update releases
 * the old values after the write. Kubernetes releases them in the first case, and before the write in the second;
 * either can give one address to two Services. (row service-addresses)
 * Source: kubernetes registry/core/service/storage/{alloc,storage}.go, v1.36.
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import {
  freeAddress, takeAddress, takeAnyAddress, type TakenAddress
} from "#impl/api-server/services/cluster-ips.ts"
import { NodePorts } from "#impl/api-server/services/node-ports.ts"
import { ApiFailed, invalid, modified } from "#impl/api-server/status.ts"
import type { Decision, Written } from "#impl/api-server/storage.ts"
import type { ApiObject } from "#model/kinds.ts"
import { headless, type Service, type ServicePort, type ServiceSpec } from "#model/objects/service.ts"
import { hasClusterIP, withFamilies } from "#model/objects/service/addresses.ts"
import { needsHealthCheck, needsNodePorts, nodePortsOf, withAllocated } from "#model/objects/service/changes.ts"
import { isStatus, type Status } from "#model/objects/status.ts"

/** One request that writes a Service. */
interface Request {
  readonly deadline_ms: number
  readonly dryRun: boolean
}
/** An internal error that restarts the request. Clients never see it. */
const changedMeanwhile = modified("services", "")
type Store = (service: Service) => Effect.Effect<Written, ApiFailed>

/** The Service's node ports, including the health check's. */
export const portsOf = (spec: ServiceSpec): ReadonlyArray<number> => {
  const { healthCheckNodePort = 0 } = spec
  return [...new Set([...nodePortsOf(spec), ...(healthCheckNodePort === 0 ? [] : [healthCheckNodePort])])]
}
const addressesOf = (spec: ServiceSpec): ReadonlyArray<string> => hasClusterIP(spec) ? spec.clusterIPs ?? [] : []

/** The allocations of one attempt. */
class PendingAllocation {
  readonly #context: Base
  readonly #ports: NodePorts
  readonly #request: Request
  readonly #addresses: Array<TakenAddress> = []
  readonly #taken: Array<number> = []

  constructor(context: Base, ports: NodePorts, request: Request) {
    this.#context = context
    this.#ports = ports
    this.#request = request
  }

  address(service: Service): Effect.Effect<Service, ApiFailed> {
    const { deadline_ms, dryRun } = this.#request
    const [requested = ""] = service.spec.clusterIPs ?? []
    const taken = requested === "" ? takeAnyAddress(this.#context, service, deadline_ms, dryRun)
      : takeAddress(this.#context, requested, service, deadline_ms, dryRun)
    return Effect.map(taken, (address) => {
      this.#addresses.push(address)
      return { ...service, spec: { ...service.spec, clusterIP: address.ip, clusterIPs: [address.ip] } }
    })
  }

  #port({ metadata: { name, namespace } }: Service, field: string, requested: number): Effect.Effect<number,
  ApiFailed> {
    const taken = requested === 0 ? this.#ports.takeAny(`${namespace}/${name}`, this.#request)
      : Effect.as(this.#ports.take(name, field, requested, this.#request), requested)
    return Effect.tap(taken, (port) => Effect.sync(() => this.#taken.push(port)))
  }

  /** Gives each port that needs a node port the one that `choose` returns. */
  #withNodePorts(
    service: Service, choose: (port: ServicePort, field: string) => Effect.Effect<number, ApiFailed>
  ): Effect.Effect<Service, ApiFailed> {
    const { ports = [], type } = service.spec
    if (type !== "NodePort" && type !== "LoadBalancer") return Effect.succeed(service)
    const allocated = Effect.forEach(ports, (port, i) => !port.nodePort && !needsNodePorts(service.spec)
      ? Effect.succeed(port)
      : Effect.map(choose(port, `spec.ports[${i}].nodePort`), (nodePort) => ({ ...port, nodePort })))
    return Effect.map(allocated, (all) => ({ ...service, spec: { ...service.spec, ports: all } }))
  }

  /** In a creation, ports share a node port only if they have the same number. Source: initNodePorts. */
  newNodePorts(service: Service): Effect.Effect<Service, ApiFailed> {
    const byPort = new Map<number, number>()
    return this.#withNodePorts(service, ({ nodePort = 0, port }, field) => {
      const shared = byPort.get(port)
      if (shared !== undefined) {
        return nodePort === 0 || nodePort === shared ? Effect.succeed(shared) : this.#port(service, field, nodePort)
      }
      const requested = service.spec.ports!.find((other) => other.port === port && other.nodePort)?.nodePort ?? 0
      return Effect.tap(this.#port(service, field, requested), (taken) => Effect.sync(() => byPort.set(port, taken)))
    })
  }

  /** In an update, ports share a node port only if they request the same one. Source: updateNodePorts. */
  updatedNodePorts(service: Service, existingPorts: ReadonlyArray<number>): Effect.Effect<Service, ApiFailed> {
    const usable = new Set(existingPorts)
    return this.#withNodePorts(service, ({ nodePort = 0 }, field) => {
      if (usable.has(nodePort)) return Effect.succeed(nodePort)
      if (nodePort !== 0) usable.add(nodePort)
      return this.#port(service, field, nodePort)
    })
  }

  healthCheckPort(service: Service, existingPorts: ReadonlyArray<number>): Effect.Effect<Service, ApiFailed> {
    const { healthCheckNodePort: requested = 0 } = service.spec
    return !needsHealthCheck(service.spec) || existingPorts.includes(requested) ? Effect.succeed(service)
      : Effect.map(this.#port(service, "spec.healthCheckNodePort", requested), (healthCheckNodePort) =>
        ({ ...service, spec: { ...service.spec, healthCheckNodePort } }))
  }

  get revert(): Effect.Effect<void> {
    const { deadline_ms, dryRun } = this.#request
    if (dryRun) return Effect.void
    return Effect.andThen(
      Effect.forEach(this.#addresses, ({ ip, revision }) => freeAddress(this.#context, ip, revision, deadline_ms),
        { discard: true }),
      this.#ports.free(this.#taken, deadline_ms))
  }
}

export class Allocation {
  readonly #context: Base
  readonly ports: NodePorts

  constructor(context: Base) {
    this.#context = context
    this.ports = new NodePorts(context)
  }

  /** Allocates what the Service needs, stores it, and releases what it no longer uses. */
  writing(
    given: Service, existing: Service | undefined, request: Request, store: Store
  ): Effect.Effect<Written, ApiFailed> {
    return Effect.gen({ self: this }, function* () {
      const allocation = new PendingAllocation(this.#context, this.ports, request)
      const written = yield* this.#taken(given, existing, allocation).pipe(
        Effect.flatMap(store),
        Effect.tapError(({ status }) => status.code === 504 ? Effect.void : allocation.revert))
      if (request.dryRun) return written
      if (written.outcome === "removed") yield* this.removed(written, request.deadline_ms)
      else if (existing !== undefined) yield* this.#releaseUnused(existing, written, request.deadline_ms)
      return written
    })
  }

  /** The same for an update. It retries if another request writes the Service in between. */
  changing(
    target: Request & Pick<Base, "storage"> & { readonly name: string; readonly namespace: string },
    make: (existing: ApiObject | undefined) => ApiObject | Status,
    replace: (existing: ApiObject | undefined, given: ApiObject) => Decision,
    /** Admission to run before the write; undefined if there is none. */
    admit: (next: () => Decision, existing: ApiObject | undefined) => Effect.Effect<void, ApiFailed> | undefined
  ): Effect.Effect<Written, ApiFailed> {
    const { deadline_ms, dryRun, name, namespace, storage } = target
    return Effect.gen({ self: this }, function* () {
      while (true) {
        const existing = yield* storage.find("services", namespace, name, deadline_ms)
        const given = make(existing)
        if (isStatus(given)) return yield* new ApiFailed({ status: given })
        const version = existing?.metadata.resourceVersion
        const store: Store = (service) => {
          const admitted = admit(() => replace(existing, service), existing)
          const stored = storage.change("services", namespace, name, existing, (current) =>
            current?.metadata.resourceVersion === version ? replace(current, service)
              : { type: "refuse", status: changedMeanwhile }, deadline_ms, dryRun)
          return admitted === undefined ? stored : Effect.andThen(admitted, stored)
        }
        const namespacedService = { ...given, metadata: { ...given.metadata, namespace } } as Service
        const written = yield* this.writing(namespacedService, existing as Service | undefined, target, store).pipe(
          Effect.catchTag("ApiFailed", (failure) =>
            failure.status === changedMeanwhile ? Effect.undefined : Effect.fail(failure)))
        if (written !== undefined) return written
      }
    })
  }

  #taken(given: Service, existing: Service | undefined, allocation: PendingAllocation): Effect.Effect<Service,
    ApiFailed> {
    return Effect.gen(function* () {
      const spec = withFamilies(withAllocated(given.spec, existing?.spec), existing?.spec)
      if ("causes" in spec) {
        return yield* new ApiFailed({ status: invalid("services", given.metadata.name, spec.causes) })
      }
      const service = { ...given, spec }
      const isFresh = existing === undefined || existing.spec.type === "ExternalName"
      const addressed = isFresh && spec.type !== "ExternalName" && spec.clusterIP !== headless
        ? yield* allocation.address(service) : service
      const existingPorts = existing === undefined ? [] : portsOf(existing.spec)
      const ported = existing === undefined ? yield* allocation.newNodePorts(addressed)
        : yield* allocation.updatedNodePorts(addressed, existingPorts)
      return yield* allocation.healthCheckPort(ported, existingPorts)
    })
  }

  /** Releases the addresses and ports that the Service no longer has. */
  #releaseUnused(before: Service, { object, revision }: Written, deadline_ms: number): Effect.Effect<void> {
    const { spec } = object as Service
    const [addresses, ports] = [addressesOf(spec), portsOf(spec)]
    return Effect.andThen(
      Effect.forEach(addressesOf(before.spec).filter((ip) => !addresses.includes(ip)),
        (ip) => freeAddress(this.#context, ip, revision, deadline_ms), { discard: true }),
      this.ports.free(portsOf(before.spec).filter((port) => !ports.includes(port)), deadline_ms))
  }

  /** Releases everything of a removed Service. */
  removed({ object, revision }: Written, deadline_ms: number): Effect.Effect<void> {
    const { spec } = object as Service
    return Effect.andThen(
      Effect.forEach(addressesOf(spec), (ip) => freeAddress(this.#context, ip, revision, deadline_ms),
        { discard: true }),
      this.ports.free(portsOf(spec), deadline_ms))
  }
}
