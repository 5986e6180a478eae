/** Properties of EndpointSlice mirroring. The history keeps Endpoints only in simulated runs. */
import { controllerOf } from "#model/controller.ts"
import { isMirrored, targetsOfEndpoints, targetsOfSlices } from "#model/controllers/endpoint-slice-mirroring.ts"
import { keyOf } from "#model/kinds.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { type Endpoints, managedByLabel, mirroringManager, serviceNameLabel } from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { writersAndFaults } from "#properties/controller/decisions.ts"
import { retried_ms } from "#properties/history/bounds.ts"
import { type Context, eventually, leadsTo, type Property, sometimes } from "#properties/property.ts"

const isMirror = ({ metadata }: EndpointSlice): boolean =>
  metadata.labels?.[managedByLabel] === mirroringManager && metadata.deletionTimestamp === undefined

const sourceKeyOf = ({ metadata }: EndpointSlice): string =>
  `${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`

const difference = (object: OpenObject, { now }: Context): string | undefined => {
  const source = object as Endpoints
  const key = keyOf(source)
  const slices = now.endpointslices.by("namespace", source.metadata.namespace)
  const found = targetsOfSlices(slices.filter((slice) => isMirror(slice) && sourceKeyOf(slice) === key))
  const expected = isMirrored(source, now.services.named(key)) ? targetsOfEndpoints(source) : []
  return equal(found, expected) ? undefined : `its slices list [${found.join(", ")}]; expected [${expected.join(", ")}]`
}

export const properties: ReadonlyArray<Property> = [
  leadsTo({
    id: "endpoint-slice-mirroring.slices-match-endpoints",
    says: "mirrored slices eventually list exactly the Endpoints of a Service without a selector",
    each: "endpoints",
    needs: ["services", "endpointslices", writersAndFaults],
    while: (source, context) => !source.metadata.deletionTimestamp && difference(source, context) !== undefined,
    restarts: () => true,
    related: {
      services: (service, { now }) => [now.endpoints.named(keyOf(service))],
      endpointslices: (slice, { now }) => [now.endpoints.named(sourceKeyOf(slice))]
    },
    by: "controller-manager",
    reads: ["endpoints", "services", "endpointslices"],
    queue: "endpoint_slice_mirroring",
    within_ms: retried_ms,
    detail: (source, context) => difference(source, context) ?? ""
  }),
  eventually({
    id: "endpoint-slice-mirroring.no-stale-slice",
    says: "at quiescence the Endpoints that own a mirrored slice exist",
    leftOutWith: "garbage-collector-controller",
    each: "endpointslices",
    needs: ["endpoints", writersAndFaults],
    while: (slice) => isMirror(slice) && controllerOf(slice) !== undefined,
    check: (slice, { now }) => now.endpoints.get(controllerOf(slice)!.uid) !== undefined || "has outlived its Endpoints"
  }),
  sometimes({
    id: "endpoint-slice-mirroring.slice-updated",
    says: "a mirrored EndpointSlice is updated",
    each: "endpointslices.updated",
    while: isMirror
  })
]
