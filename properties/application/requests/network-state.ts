/** The committed objects on the way of a request, indexed by Service. A Service's key is "<namespace>/<name>". */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Objects } from "#model/kinds.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import {
  backendsOfRoute,
  gatewayGroup,
  type RouteBackend,
  type RoutingObject
} from "#properties/application/requests/routes.ts"
import { isChange } from "#properties/framework/history.ts"
import { PolicyObjects } from "#properties/kubernetes/node-network/policy-objects.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

type Slice = Objects["endpointslices"]
type Configuration = Schemas["io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration"]

/** One TCP port of a ready endpoint. */
export interface Endpoint {
  readonly pod: Pod
  readonly ip: string
  readonly port: number
  /** The name of the Service's port. */
  readonly portName: string
}

/** A webhook behind a Service, without which the API server refuses requests. */
export interface RequiredWebhook extends Omit<RouteBackend, "route"> {
  readonly name: string
  readonly webhook: NonNullable<Configuration["webhooks"]>[number]
}

export const serviceOfSlice = ({ metadata }: ApiObject): string =>
  `${metadata.namespace}/${metadata.labels?.["kubernetes.io/service-name"]}`

export const isRouting = (resource: string): boolean =>
  resource === "ingresses" || resource.endsWith(`.${gatewayGroup}`)

const requiredIn = (configuration: ApiObject): ReadonlyArray<RequiredWebhook> =>
  ((configuration as Configuration).webhooks ?? []).flatMap((webhook, i) => {
    const { clientConfig, failurePolicy, name, rules = [] } = webhook
    const { service } = clientConfig
    if (service === undefined || failurePolicy === "Ignore" || rules.length === 0) return []
    const field = `webhooks[${i}].clientConfig.service`
    return {
      name,
      webhook,
      subject: nameOf(configuration),
      field,
      service: `${service.namespace}/${service.name}`,
      port: service.port
    }
  })

export class NetworkState extends PolicyObjects {
  readonly services = new Map<string, Service>()
  requiredWebhooks: ReadonlyArray<RequiredWebhook> = []
  /** By uid. */
  readonly pods = new Map<string, Pod>()
  readonly #routing = new Map<string, RoutingObject>()
  readonly #slices = new Map<string, Map<string, Slice>>()
  readonly #endpoints = new Map<string, ReadonlyArray<Endpoint>>()
  readonly #lastEndpoints = new Map<string, ReadonlyArray<Endpoint>>()
  #routesByService: ReadonlyMap<string, ReadonlyArray<RouteBackend>> | undefined

  override onEvent(line: Line): void {
    const { event } = line
    if (!isChange(event)) return
    super.onEvent(line)
    const object = event.object as ApiObject
    const isDeleted = event.type === "object.deleted"
    const keep = <O>(objects: Map<string, O>, key = object.metadata.uid): void =>
      void (isDeleted ? objects.delete(key) : objects.set(key, object as O))
    if (event.resource === "pods") keep(this.pods)
    else if (event.resource === "services") keep(this.services, keyOf(object))
    else if (event.resource === "endpointslices") {
      const service = serviceOfSlice(object)
      if (!this.#slices.has(service)) this.#slices.set(service, new Map())
      keep(this.#slices.get(service)!)
      this.#indexEndpoints(service)
    } else if (isRouting(event.resource)) {
      keep(this.#routing)
      this.#routesByService = undefined
    } else if (event.resource.endsWith("webhookconfigurations")) {
      const others = this.requiredWebhooks.filter(({ subject }) => subject !== nameOf(object))
      this.requiredWebhooks = isDeleted ? others : [...others, ...requiredIn(object)]
    }
  }

  #indexEndpoints(service: string): void {
    const all: Array<Endpoint> = []
    for (const { endpoints, ports } of this.#slices.get(service)!.values()) {
      for (const { addresses, conditions, targetRef } of endpoints ?? []) {
        const pod = this.pods.get(targetRef?.uid ?? "")
        if (pod === undefined || conditions?.ready !== true) continue
        for (const { name = "", port, protocol } of ports ?? []) {
          if (protocol === "TCP" && port !== undefined) all.push({ pod, ip: addresses[0]!, port, portName: name })
        }
      }
    }
    this.#endpoints.set(service, all)
    if (all.length > 0) this.#lastEndpoints.set(service, all)
  }

  endpoints(service: string): ReadonlyArray<Endpoint> {
    return this.#endpoints.get(service) ?? []
  }

  /** The endpoints as of the last time that the Service had any, with their pods as they are now. */
  lastEndpoints(service: string): ReadonlyArray<Endpoint> {
    return (this.#lastEndpoints.get(service) ?? []).map((endpoint) => ({
      ...endpoint,
      pod: this.pods.get(endpoint.pod.metadata.uid) ?? endpoint.pod
    }))
  }

  /** The Ingresses and the objects of the Gateway API. */
  get routing(): ReadonlyArray<RoutingObject> {
    return [...this.#routing.values()]
  }

  routesTo(service: string): ReadonlyArray<RouteBackend> {
    this.#routesByService ??= Map.groupBy(this.routing.flatMap(backendsOfRoute), (backend) => backend.service)
    return this.#routesByService.get(service) ?? []
  }
}
