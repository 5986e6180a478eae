/** Properties of EndpointSlice mirroring. The history keeps Endpoints only in simulated runs. */
import { controllerOf } from "#model/controller.ts"
import { specification, type View, type Write } from "#model/controllers/endpoint-slice-mirroring.ts"
import { keyOf, type Resource } from "#model/kinds.ts"
import { retry_ms, sliceChange_ms } from "#model/limits/controllers/endpoint-slice.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { type Endpoints, managedByLabel, mirroringManager, serviceNameLabel } from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { beginsDeletion, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { eventually, type Property, sometimes } from "#properties/framework/property.ts"
import { cachedComponent } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const isMirror = ({ metadata }: EndpointSlice): boolean =>
  metadata.labels?.[managedByLabel] === mirroringManager && metadata.deletionTimestamp === undefined

const sourceKeyOf = ({ metadata }: EndpointSlice): string =>
  `${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`

const mirroringController = cachedComponent<View, Write>({
  name: "the EndpointSlice mirroring controller",
  part: "endpointslice-mirroring-controller",
  queues: ["endpoint_slice_mirroring"],
  of: "endpoints" as Resource,
  reads: ["endpoints" as Resource, "services", "endpointslices"],
  reaction_ms: sliceChange_ms + 3 * retry_ms,
  specification,
  viewOf: ({ endpointslices, services }, endpoints: Endpoints, { earlier }) => {
    const cached = endpointslices.by("namespace", endpoints.metadata.namespace)
    const slices = new Map(cached.map((slice) => [slice.metadata.name, slice]))
    for (const { slice, verb } of earlier) {
      if (verb === "delete") slices.delete(slice.metadata.name)
      else slices.set(slice.metadata.name, slice)
    }
    const own = [...slices.values()].filter((slice) => isMirror(slice) && sourceKeyOf(slice) === keyOf(endpoints))
    return { endpoints, service: services.named(keyOf(endpoints)), slices: own }
  },
  subjectsOf: { services: (service) => [keyOf(service)], endpointslices: (slice) => [sourceKeyOf(slice)] },
  writeOf: ({ change, line, object, resource }, history) => {
    if (resource !== "endpointslices") return undefined
    const slice = object as EndpointSlice
    if (beginsDeletion(history, line)) return { type: "slice.written", verb: "delete", slice }
    return change === "deleted"
      ? undefined
      : { type: "slice.written", verb: change === "created" ? "create" : "update", slice }
  },
  // The garbage collector deletes these slices too, and changes their metadata.
  madeFor: ({ slice, verb }, { previous }) => {
    const isCopy = verb !== "delete" && !equal(slice.endpoints, (previous as EndpointSlice | undefined)?.endpoints)
    return isCopy && isMirror(slice) ? sourceKeyOf(slice) : undefined
  },
  // The controller takes a creation that a terminating namespace refuses for done (reconciler.go finalize, v1.36).
  waits: (history) => (endpoints) =>
    isNamespaceTerminating(history, (endpoints as Endpoints).metadata.namespace)
      ? [{ exemption: namespaceTerminating, until_ms: Infinity }]
      : []
})

export const properties: ReadonlyArray<Property> = [
  allowed(mirroringController, {
    id: "endpoint-slice-mirroring.writes-match-endpoints",
    says: "a mirrored slice gets only addresses of its Endpoints, and is deleted only if none of them is lost",
    needs: [writersAndFaults],
    conditions: { "slice.written": "all" }
  }),
  prompt(mirroringController, {
    id: "endpoint-slice-mirroring.slices-match-endpoints",
    says: "mirrored slices list exactly the Endpoints of a Service without a selector within seconds",
    needs: [writersAndFaults],
    work: { slices: "slice.written" }
  }),
  settled(mirroringController, {
    id: "endpoint-slice-mirroring.converges",
    says: "at quiescence the mirrored slices list exactly the Endpoints of each Service without a selector",
    needs: [writersAndFaults]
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
