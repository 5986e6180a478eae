/**
 * kube-proxy/endpoint-slices: caches each Service's EndpointSlices, and the changes pending for the next sync. Spec:
 * model/kube-proxy.ts.
 * Source: pkg/proxy/endpointschangetracker.go, endpointslicecache.go, v1.36.
 */
import type { Objects } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"

export type Slice = Objects["endpointslices"]
type Given = NonNullable<Slice["endpoints"]>[number]

export interface Endpoint {
  readonly ip: string
  readonly port: number
  readonly isLocal: boolean
  readonly ready: boolean
  readonly serving: boolean
  readonly terminating: boolean
  readonly hints?: Given["hints"]
}
/** One Service's endpoints by port name, sorted by address. */
export type EndpointsByPort = ReadonlyMap<string, ReadonlyArray<Endpoint>>

const serviceLabel = "kubernetes.io/service-name"

/** The "<namespace>/<name>" of the slice's Service. Without the label, the key matches no Service. */
const serviceOf = ({ metadata }: Slice): string => `${metadata.namespace}/${metadata.labels?.[serviceLabel] ?? ""}`

interface Slices {
  readonly applied: Map<string, Slice>
  /** An undefined value means that the slice is to be removed. */
  readonly pending: Map<string, Slice | undefined>
}

const byAddress = (a: Endpoint, b: Endpoint): number => a.ip < b.ip ? -1 : a.ip > b.ip ? 1 : a.port - b.port

export class EndpointSlices {
  readonly #node: string
  readonly #byService = new Map<string, Slices>()

  constructor(node: string) {
    this.#node = node
  }

  /**
   * Returns true if a sync is needed. `before` is the slice's previous version.
   * Deviates: a relabelled EndpointSlice is removed from its former Service; kube-proxy keeps it there. No verdict
   * rests on this, because the known defect moved-slice-proxied has a recording.
   */
  update(before: Slice | undefined, slice: Slice | undefined): boolean {
    const oldService = before === undefined ? undefined : serviceOf(before)
    const newService = slice === undefined ? undefined : serviceOf(slice)
    const hasLeftService = oldService !== undefined && oldService !== newService
      && this.#change(oldService, before!.metadata.name, undefined)
    // Deviates: Only IPv4 EndpointSlices are used; a dual-stack cluster has a proxier per family. No verdict rests on
    // this, because the table of fields has that gap.
    if (newService === undefined || slice!.addressType !== "IPv4") return hasLeftService
    return this.#change(newService, slice!.metadata.name, slice) || hasLeftService
  }

  #change(service: string, name: string, slice: Slice | undefined): boolean {
    let slices = this.#byService.get(service)
    if (slices === undefined) {
      if (slice === undefined) return false
      this.#byService.set(service, slices = { applied: new Map(), pending: new Map() })
    }
    const { applied, pending } = slices
    const last = pending.has(name) ? pending.get(name) : applied.get(name)
    if (equal(last, slice)) return false
    pending.set(name, slice)
    return true
  }

  /** Applies the pending changes and returns the affected Services. */
  checkout(): ReadonlyArray<string> {
    const changed: Array<string> = []
    for (const [service, { applied, pending }] of this.#byService) {
      if (pending.size === 0) continue
      changed.push(service)
      for (const [name, slice] of pending) {
        if (slice === undefined) applied.delete(name)
        else applied.set(name, slice)
      }
      pending.clear()
      if (applied.size === 0) this.#byService.delete(service)
    }
    return changed
  }

  /**
   * Returns the Service's endpoints as of the last checkout. If an address is in several slices, a non-terminating
   * entry wins, then the later one.
   */
  endpointsOf(service: string): EndpointsByPort {
    const byPort = new Map<string, Map<string, Endpoint>>()
    for (const { endpoints, ports } of this.#byService.get(service)?.applied.values() ?? []) {
      for (const { name, port = 0, protocol } of ports ?? []) {
        // Deviates: Only the TCP ports of an EndpointSlice are used. A port without a number is skipped, as in
        // Kubernetes. No verdict rests on this, because the table of fields has that gap.
        if (port === 0 || protocol !== "TCP") continue
        let found = byPort.get(name)
        if (found === undefined) byPort.set(name, found = new Map())
        for (const endpoint of endpoints ?? []) {
          const one = this.#endpoint(endpoint, port)
          const address = `${one.ip}:${port}`
          if (!one.terminating || !found.has(address)) found.set(address, one)
        }
      }
    }
    return new Map([...byPort].map(([name, found]) => [name, [...found.values()].sort(byAddress)]))
  }

  #endpoint({ addresses, conditions, hints, nodeName }: Given, port: number): Endpoint {
    const { ready, serving, terminating } = conditions ?? {}
    return { ip: addresses[0]!, port, isLocal: nodeName === this.#node, ready: ready ?? true, serving: serving ?? true,
      terminating: terminating ?? false, hints }
  }
}
