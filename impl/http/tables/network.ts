/** The rows of Services, endpoints, addresses and Ingresses. Source: kubernetes pkg/printers/internalversion, v1.36. */
import {
  abridged, annotationOf, type Api, labelsCell, none, pathCell, type Printers, qualified, selectorCell, sortedSet, unset
} from "#impl/http/tables/cells.ts"

type Service = Api<"core.v1.Service">

const balancerAddresses = (
  balancer: { readonly ingress?: ReadonlyArray<{ readonly ip?: string; readonly hostname?: string }> } | undefined
): ReadonlyArray<string> => sortedSet((balancer?.ingress ?? []).map(({ hostname, ip }) => ip || hostname))

const externalAddresses = ({ spec, status }: Service): string => {
  const listed = spec?.externalIPs ?? []
  return spec?.type === "ExternalName" ? spec.externalName ?? ""
    : spec?.type === "LoadBalancer" ? [...balancerAddresses(status?.loadBalancer), ...listed].join(",") || "<pending>"
    : listed.join(",") || none
}

const servicePorts = ({ spec }: Service): string => (spec?.ports ?? [])
  .map(({ nodePort, port, protocol }) => `${port ?? 0}${nodePort ? `:${nodePort}` : ""}/${protocol ?? "TCP"}`)
  .join(",") || none

const subsetAddresses = ({ addresses, ports }: Api<"core.v1.EndpointSubset">): ReadonlyArray<string> => {
  const ips = (addresses ?? []).map(({ ip }) => ip ?? "")
  return !ports?.length ? ips
    : ports.flatMap(({ port }) => ips.map((ip) => `${ip.includes(":") ? `[${ip}]` : ip}:${port ?? 0}`))
}

const hosts_max = 3
/** As in Kubernetes, "more" counts rules, including those without a host. */
const hostsCell = (rules: ReadonlyArray<Api<"networking.v1.IngressRule">>): string => {
  const shown = rules.filter(({ host }) => host).slice(0, hosts_max)
  const hasMore = shown.length === hosts_max && shown.at(-1) !== rules.at(-1)
  return (shown.map(({ host }) => host).join(",") || "*") + (hasMore ? ` + ${rules.length - hosts_max} more...` : "")
}

export const networkPrinters: Printers = {
  services: (service: Service, { age, name }) => [
    name, service.spec?.type ?? "ClusterIP", service.spec?.clusterIPs?.[0] || service.spec?.clusterIP || none,
    externalAddresses(service), servicePorts(service), age, labelsCell(service.spec?.selector)],
  endpoints: ({ subsets }: Api<"core.v1.Endpoints">, { age, name }) => [
    name, subsets?.length ? abridged(subsets.flatMap(subsetAddresses)) : none, age],
  endpointslices: ({ addressType, endpoints, ports }: Api<"discovery.v1.EndpointSlice">, { age, name }) => [
    name, addressType ?? "", abridged((ports ?? []).map((one) => String(one.port ?? one.name ?? "*"))) || unset,
    abridged((endpoints ?? []).flatMap(({ addresses }) => addresses ?? [])) || unset, age],
  // Deviates: The row of an IPAddress has no age. Kubernetes appends one, although the table has no such column. No
  // property sees this, because it changes only a response to a read.
  ipaddresses: ({ spec }: Api<"networking.v1.IPAddress">, { name }) => {
    const parent = spec?.parentRef
    return [name, !parent ? none : pathCell(qualified(parent.resource, parent.group).toLowerCase(),
      ...parent.namespace ? [parent.namespace] : [], parent.name)]
  },
  servicecidrs: ({ spec }: Api<"networking.v1.ServiceCIDR">, { age, name }) => [
    name, spec?.cidrs?.join(",") ?? "", age],
  ingresses: ({ spec, status }: Api<"networking.v1.Ingress">, { age, name }) => [
    name, spec?.ingressClassName ?? none, hostsCell(spec?.rules ?? []),
    balancerAddresses(status?.loadBalancer).join(","), spec?.tls?.length ? "80, 443" : "80", age],
  ingressclasses: (object: Api<"networking.v1.IngressClass">, { age, name }) => {
    const isDefault = annotationOf(object, "ingressclass.kubernetes.io/is-default-class") === "true"
    const parameters = object.spec?.parameters
    return [isDefault ? `${name} (default)` : name, object.spec?.controller ?? "",
      parameters ? pathCell(qualified(parameters.kind, parameters.apiGroup), parameters.name) : none, age]
  },
  networkpolicies: ({ spec }: Api<"networking.v1.NetworkPolicy">, { age, name }) => [
    name, selectorCell(spec?.podSelector), age]
}
