/**
 * The EndpointSlice controller in the exhaustive search.
 * Deviates: A Service of the search has one EndpointSlice, and only ports with a numeric targetPort. No verdict rests
 * on this, because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
import { isBehind, type Mover, moverOf } from "#model/composition/mover.ts"
import { metadataOf, referenceTo } from "#model/composition/new-objects.ts"
import { specification } from "#model/controllers/endpoint-slice/decision.ts"
import { labelsWanted } from "#model/controllers/endpoint-slice/endpoints.ts"
import { endpointOf, isListable, type View, viewIn, type Write } from "#model/controllers/endpoint-slice/view.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"

const name = "the EndpointSlice controller"

const sliceOf = (view: View): EndpointSlice => {
  const { metadata, spec } = view.service
  const pods = view.pods.filter((pod) => isListable(view, pod))
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      ...metadataOf(`${metadata.name}-slice`, metadata.namespace),
      labels: labelsWanted(view.service),
      ownerReferences: [referenceTo(view.service)]
    },
    addressType: "IPv4",
    ports: (spec.ports ?? []).map(({ port: _, targetPort, ...port }) => ({ ...port, port: Number(targetPort) })),
    endpoints: pods.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1)).map((pod) => endpointOf(view, pod))
  } as EndpointSlice
}

export const endpointSliceMover: Mover = moverOf<View, Write>({
  name,
  process: "controller-manager",
  of: "services",
  remembers: true,
  namesNodes: true,
  specification,
  view: (objects, service: Service) =>
    isBehind(objects, name, ["endpointslices"]) ? undefined : viewIn(objects, service),
  candidates: (view) => [
    { type: "slice.written", verb: view.slices.length === 0 ? "create" : "update", slice: sliceOf(view) }
  ],
  requests: ({ slices: [cached] }, { slice }) => [
    cached === undefined ? { verb: "create", target: slice } : { verb: "update", target: cached, object: slice }
  ]
})
