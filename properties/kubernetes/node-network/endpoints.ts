/**
 * Each Service's current and former endpoints, from the committed EndpointSlices. A terminating
 * pod counts while it is serving, since the rules fall back to it when no endpoint is ready.
 */
import { endpointsOf, isManaged, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Line } from "#model/events.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { committed } from "#properties/framework/history.ts"

export interface Backend {
  readonly ip: string
  /** The pod's uid, or "" if the slice has no targetRef. */
  readonly uid: string
  /** Ready, serving and not terminating, according to the slice. */
  isReady: boolean
  /** The number of slices that list the endpoint. */
  slices: number
  since_ms: number
  /** When the endpoint was last removed. Undefined if it never was. */
  left_ms: number | undefined
}

/**
 * A slice gets no traffic if it has no ports, because its pods lack the Service's named port, or if it is labelled
 * headless, because no proxy watches it then. `endpoint-slice.visible-to-proxies` checks that label.
 */
export const getsNoTraffic = ({ metadata: { labels = {} }, ports }: EndpointSlice): boolean =>
  (ports ?? []).length === 0 || labels["service.kubernetes.io/headless"] !== undefined

export const endpointEvents: ReadonlyArray<string> = ["endpointslices."]
/** Also checks `serving`: with publishNotReadyAddresses, endpoints that do not serve are marked ready. */
const isReady = ({ conditions: { ready, serving, terminating } = {} }: Endpoint): boolean =>
  ready !== false && serving !== false && terminating !== true
const isUsable = (endpoint: Endpoint): boolean => endpoint.conditions?.ready !== false
  || (endpoint.conditions.terminating === true && endpoint.conditions.serving !== false)

export class Endpoints {
  readonly #services = new Map<string, Map<string, Backend>>()
  /** By Service: slices that the controller no longer manages, which stay stale. */
  readonly #unmanaged = new Map<string, Set<string>>()

  onEvent(line: Line): void {
    const change = committed(line, "endpointslices")
    if (change === undefined) return
    const before = change.type === "object.updated" ? change.previous
      : change.type === "object.deleted" ? change.object : undefined
    if (change.type !== "object.deleted") this.#take(change.object, line.at_ms)
    if (before !== undefined) this.#leave(before, line.at_ms)
    const service = serviceKeyOf(change.object)
    const isUnmanaged = change.type !== "object.deleted" && !isManaged(change.object)
    if (isUnmanaged) this.#unmanaged.set(service, (this.#unmanaged.get(service) ?? new Set()).add(line.entity))
    else this.#unmanaged.get(service)?.delete(line.entity)
  }

  #take(slice: EndpointSlice, at_ms: number): void {
    for (const [endpoint, backends, key] of this.#usable(slice)) {
      let backend = backends.get(key)
      if (backend === undefined) {
        backends.set(key, backend = { ip: endpoint.addresses[0]!, uid: endpoint.targetRef?.uid ?? "",
          isReady: false, slices: 0, since_ms: at_ms, left_ms: undefined })
      }
      if (backend.slices++ === 0 || isReady(endpoint) !== backend.isReady) backend.since_ms = at_ms
      backend.isReady = isReady(endpoint)
    }
  }
  #leave(slice: EndpointSlice, at_ms: number): void {
    for (const [, backends, key] of this.#usable(slice)) {
      const backend = backends.get(key)
      if (backend !== undefined && --backend.slices === 0) backend.left_ms = at_ms
    }
  }
  *#usable(slice: EndpointSlice): Generator<readonly [Endpoint, Map<string, Backend>, string]> {
    if (getsNoTraffic(slice)) return
    const service = serviceKeyOf(slice)
    let backends = this.#services.get(service)
    if (backends === undefined) this.#services.set(service, backends = new Map())
    for (const endpoint of endpointsOf(slice)) {
      if (isUsable(endpoint)) yield [endpoint, backends, `${endpoint.addresses[0]} ${endpoint.targetRef?.uid}`]
    }
  }

  /** The current and former endpoints with that address. */
  at(service: string, ip: string): ReadonlyArray<Backend> {
    return [...this.#services.get(service)?.values() ?? []].filter((backend) => backend.ip === ip)
  }
  isManaged(service: string): boolean {
    return (this.#unmanaged.get(service)?.size ?? 0) === 0
  }
  /** The endpoints that may get traffic now. */
  of(service: string): ReadonlyArray<Backend> {
    return [...this.#services.get(service)?.values() ?? []].filter(({ slices }) => slices > 0)
  }
}

/** "default/web" of "default/web:http". */
export const serviceOfRule = (rule: string): string => rule.slice(0, rule.lastIndexOf(":"))
