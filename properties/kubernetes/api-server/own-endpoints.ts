/** The endpoints of the Service `kubernetes`. Source: kubernetes pkg/controlplane/reconcilers, v1.36. */
import { targetsOfEndpoints, targetsOfSlices } from "#model/controllers/endpoint-slice-mirroring.ts"
import { keyOf } from "#model/kinds.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import { systemNamespaces_ms } from "#model/limits/api-server.ts"
import type { Endpoints } from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { type Context, leadsTo, type Property } from "#properties/framework/property.ts"

const key = "default/kubernetes"

const isPublished = (endpoints: OpenObject, { now }: Context): boolean => {
  const slice = now.endpointslices.named(key)
  const targets = targetsOfEndpoints(endpoints as Endpoints)
  return slice !== undefined && targets.length > 0 && equal(targets, targetsOfSlices([slice]))
}

export const ownEndpointsPublished: Property = leadsTo({
  id: "api-server.own-endpoints-published",
  says: "the Endpoints and the EndpointSlice of the Service kubernetes eventually list the same API servers",
  isOurs: true,
  each: "endpoints",
  needs: ["endpointslices"],
  while: (endpoints, context) => keyOf(endpoints) === key && !isPublished(endpoints, context),
  related: { endpointslices: (_, { now }) => [now.endpoints.named(key)] },
  afterRecovery: true,
  within_ms: sync_ms + 2 * slow(systemNamespaces_ms),
  detail: () => "it is empty, or its EndpointSlice differs"
})
