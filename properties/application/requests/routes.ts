/**
 * The Service ports to which an Ingress or an HTTPRoute sends requests.
 * Deviates: No ingress or gateway controller runs. Every backend of a route gets requests, whatever its class,
 * paths, filters and TLS settings are.
 */
import { selects } from "#model/objects/label-selector.ts"
import type { LabelSelector, Schemas } from "#model/objects/metadata.ts"
import type { Service } from "#model/objects/service.ts"

export const gatewayGroup = "gateway.networking.k8s.io"

/** An object whose spec may not have been validated. */
export interface RoutingObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined }
  readonly spec?: unknown
}

export interface RouteBackend {
  readonly route: RoutingObject
  /** "Ingress shop/web". */
  readonly subject: string
  readonly field: string
  /** "<namespace>/<name>". */
  readonly service: string
  readonly port: number | string | undefined
}

interface Reference {
  readonly group?: string
  readonly kind?: string
  readonly namespace?: string
  readonly name?: string
  readonly sectionName?: string
  readonly port?: number
  readonly weight?: number
}
interface Listener {
  readonly name?: string
  readonly port?: number
  readonly protocol?: string
  readonly hostname?: string
  readonly allowedRoutes?: { readonly namespaces?: { readonly from?: string; readonly selector?: LabelSelector } }
}

const listAt = <Item = Reference>(parent: unknown, key: string): ReadonlyArray<Item> => {
  const list = (parent as Readonly<Record<string, unknown>> | undefined)?.[key]
  return Array.isArray(list) ? list.map((item) => item ?? {}) : []
}

type Target = Pick<RouteBackend, "field" | "port" | "service">

const ingressTargets = ({ metadata, spec }: RoutingObject): ReadonlyArray<Target> => {
  const { defaultBackend, rules = [] } = (spec ?? {}) as Schemas["io.k8s.api.networking.v1.IngressSpec"]
  const ofRules = rules.flatMap(({ http }, i) =>
    (http?.paths ?? []).map(({ backend }, j) => ({ backend, field: `spec.rules[${i}].http.paths[${j}].backend` }))
  )
  return [{ backend: defaultBackend, field: "spec.defaultBackend" }, ...ofRules].flatMap(({ backend, field }) => {
    const { name, port } = backend?.service ?? {}
    // AWS's controller takes such a backend from an annotation.
    if (name === undefined || port?.name === "use-annotation") return []
    return { field: `${field}.service`, service: `${metadata.namespace}/${name}`, port: port?.name || port?.number }
  })
}

const httpRouteTargets = ({ metadata, spec }: RoutingObject): ReadonlyArray<Target> =>
  listAt(spec, "rules").flatMap((rule, i) =>
    listAt(rule, "backendRefs").flatMap((reference, j) => {
      const { group, kind, name, namespace, port, weight } = reference
      if (group || (kind ?? "Service") !== "Service" || weight === 0) return []
      return {
        field: `spec.rules[${i}].backendRefs[${j}]`,
        service: `${namespace ?? metadata.namespace}/${name}`,
        port
      }
    })
  )

/** Empty for an object that is no route. */
export const backendsOfRoute = (route: RoutingObject): ReadonlyArray<RouteBackend> => {
  const { apiVersion, kind, metadata } = route
  const complete = (target: Target): RouteBackend => ({
    ...target,
    route,
    subject: `${kind} ${metadata.namespace}/${metadata.name}`
  })
  if (kind === "Ingress" && apiVersion === "networking.k8s.io/v1") return ingressTargets(route).map(complete)
  return kind === "HTTPRoute" && apiVersion.startsWith(`${gatewayGroup}/`) ? httpRouteTargets(route).map(complete) : []
}

export type ServicePort = NonNullable<Service["spec"]["ports"]>[number]

export const isPortOf = ({ port }: Pick<RouteBackend, "port">, own: ServicePort): boolean =>
  own.protocol === "TCP" && (own.port === port || (port !== undefined && own.name === port))

/** A Gateway's route needs a ReferenceGrant for a backend in another namespace. A mesh's route needs none. */
export const isGranted = ({ route, service }: RouteBackend, all: ReadonlyArray<RoutingObject>): boolean => {
  const [namespace, name] = service.split("/")
  if (namespace === route.metadata.namespace) return true
  if (listAt(route.spec, "parentRefs").some(({ kind }) => kind === "Service")) return true
  return all.some(
    ({ kind, metadata, spec }) =>
      kind === "ReferenceGrant" &&
      metadata.namespace === namespace &&
      listAt(spec, "from").some((from) => from.kind === route.kind && from.namespace === route.metadata.namespace) &&
      listAt(spec, "to").some((to) => to.kind === "Service" && (to.name ?? name) === name)
  )
}

/** A protocol with a domain prefix is an implementation's own, and may carry any kind of route. */
const takesKind = ({ allowedRoutes, protocol = "HTTP" }: Listener, route: RoutingObject): boolean => {
  const kinds = listAt(allowedRoutes, "kinds")
  if (kinds.length > 0 && !kinds.some(({ kind }) => kind === route.kind)) return false
  return !["TCP", "UDP", "TLS"].includes(protocol)
}

const coversHostname = (pattern: string, hostname: string): boolean =>
  pattern === hostname || (pattern.startsWith("*.") && hostname.endsWith(pattern.slice(1)))

/** Source: Gateway API v1, the field hostnames of HTTPRouteSpec. */
const sharesHostname = ({ hostname }: Listener, route: RoutingObject): boolean => {
  const hostnames = listAt<unknown>(route.spec, "hostnames").map(String)
  if (!hostname || hostnames.length === 0) return true
  return hostnames.some((own) => coversHostname(String(hostname), own) || coversHostname(own, String(hostname)))
}

/** False if no listener of the route's Gateways accepts it. A Gateway that is not stored is assumed to. */
export const isAttached = (
  route: RoutingObject,
  namespaceLabels: Readonly<Record<string, string>>,
  all: ReadonlyArray<RoutingObject>
): boolean => {
  const parents = listAt(route.spec, "parentRefs")
  return (
    parents.length === 0 ||
    parents.some((parent) => {
      const namespace = parent.namespace ?? route.metadata.namespace
      const gateway = all.find(
        ({ kind, metadata }) => kind === "Gateway" && metadata.namespace === namespace && metadata.name === parent.name
      )
      if (gateway === undefined || (parent.kind ?? "Gateway") !== "Gateway") return true
      return listAt<Listener>(gateway.spec, "listeners").some((listener) => {
        const { allowedRoutes, name, port } = listener
        if (!takesKind(listener, route) || !sharesHostname(listener, route)) return false
        if ((parent.sectionName ?? name) !== name || (parent.port ?? port) !== port) return false
        const { from, selector } = allowedRoutes?.namespaces ?? {}
        if (from !== "Selector") return from === "All" || namespace === route.metadata.namespace
        const matchExpressions = listAt<{ key: string; operator: string }>(selector, "matchExpressions")
        return selects({ ...selector, matchExpressions }, namespaceLabels)
      })
    })
  )
}
