/**
 * The defaults of an Endpoints object.
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_Endpoints, v1.36.
 */
import type { Endpoints } from "#model/objects/endpoints.ts"

type Subset = NonNullable<Endpoints["subsets"]>[number]

const withProtocols = (subset: Subset): Subset => {
  if (subset.ports === undefined) return subset
  return { ...subset, ports: subset.ports.map((port) => ({ ...port, protocol: port.protocol || "TCP" })) }
}

export const defaultEndpoints = (given: Endpoints): Endpoints =>
  given.subsets === undefined ? given : { ...given, subsets: given.subsets.map(withProtocols) }
