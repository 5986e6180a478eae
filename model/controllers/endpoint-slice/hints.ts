/**
 * The hints that a Service's trafficDistribution gives its endpoints.
 * Source: reconcileByAddressType, hintsEnabled and trafficdist in k8s.io/endpointslice, v1.36.
 */
import { type Difference, differenceAt } from "#model/difference.ts"
import type { Endpoint } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"

/** The annotation takes precedence over trafficDistribution. */
const isTopologyAware = ({ metadata }: Service): boolean => {
  const annotation = (name: string): string | undefined => metadata.annotations?.[`service.kubernetes.io/${name}`]
  const mode = annotation("topology-aware-hints") ?? annotation("topology-mode")
  return mode === "Auto" || mode === "auto"
}

export const hintsWanted = (service: Service, { conditions, nodeName, zone }: Endpoint): Endpoint["hints"] => {
  const { trafficDistribution } = service.spec
  if (trafficDistribution === undefined || conditions.ready !== true || isTopologyAware(service)) return undefined
  const node = trafficDistribution === "PreferSameNode" ? nodeName : undefined
  if (!zone && !node) return undefined
  return { ...(zone && { forZones: [{ name: zone }] }), ...(node && { forNodes: [{ name: node }] }) }
}

export const differenceOfHints = (service: Service, endpoint: Endpoint, index: number): Difference | undefined => {
  const hasDistribution = service.spec.trafficDistribution !== undefined
  if (!hasDistribution && endpoint.hints === undefined) return undefined
  if (isTopologyAware(service) || (hasDistribution && endpoint.conditions.ready !== true)) return undefined
  return differenceAt(`endpoints[${index}].hints`, endpoint.hints, hintsWanted(service, endpoint))
}
