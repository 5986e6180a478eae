/**
 * endpoint-slice-mirroring: copies the Endpoints of a Service without a selector to EndpointSlices, which kube-proxy
 * reads. Spec: model/controllers/endpoint-slice-mirroring.ts.
 *
 * Source: pkg/controller/endpointslicemirroring/{endpointslicemirroring_controller,reconciler,utils}.go, v1.36.
 * Deviates: Each subset of an Endpoints object gets its own mirrored slices, where Kubernetes first regroups the
 * addresses by port. The slices of deleted Endpoints are left to the garbage collector. (row mirrored-subsets)
 */
import { Effect } from "effect"
import { controller as make, controllerOf } from "#impl/controller.ts"
import { sortedSlicePorts } from "#impl/controller/hash-order.ts"
import { keyOf, type Resource } from "#model/kinds.ts"
import { endpointsPerSubset_max, workers } from "#model/limits/controllers/endpoint-slice-mirroring.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import {
  type Endpoints,
  leaderAnnotation,
  managedByLabel,
  mirroringManager,
  serviceNameLabel,
  skipMirrorLabel
} from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { parseAddress, showAddress } from "#model/objects/ip.ts"
import type { Service } from "#model/objects/service.ts"

type Content = Pick<EndpointSlice, "addressType" | "endpoints" | "ports">
type Subset = NonNullable<Endpoints["subsets"]>[number]

const resource = "endpointslices"

const contentsOf = ({ addresses = [], notReadyAddresses = [], ports }: Subset): ReadonlyArray<Content> => {
  const byFamily = new Map<Content["addressType"], Array<Endpoint>>()
  const all = [...addresses, ...notReadyAddresses].slice(0, endpointsPerSubset_max)
  for (const [index, { ip, ...rest }] of all.entries()) {
    const address = parseAddress(ip ?? "")
    if (address === undefined) continue
    const endpoints = byFamily.get(address.family) ?? []
    endpoints.push({ ...rest, addresses: [showAddress(address)], conditions: { ready: index < addresses.length } })
    byFamily.set(address.family, endpoints)
  }
  const slicePorts = ports?.map((port) => ({ name: "", protocol: "TCP" as const, ...port }))
  const sorted = slicePorts === undefined ? null : [...sortedSlicePorts(slicePorts)]
  return [...byFamily].map(([addressType, endpoints]) => ({ addressType, endpoints, ports: sorted }))
}

const wantedFor = ({ metadata, subsets = [] }: Endpoints, service: Service | undefined): ReadonlyArray<Content> => {
  const isSkipped = metadata.labels?.[skipMirrorLabel] === "true" || leaderAnnotation in (metadata.annotations ?? {})
  return isSkipped || service === undefined || service.spec.selector !== undefined ? [] : subsets.flatMap(contentsOf)
}

const metadataFor = ({ metadata: { annotations: given = {}, labels, name, namespace, uid } }: Endpoints) => {
  const {
    "endpoints.kubernetes.io/last-change-trigger-time": _time,
    "kubectl.kubernetes.io/last-applied-configuration": _applied,
    ...annotations
  } = given
  return {
    namespace,
    annotations,
    labels: { ...labels, [serviceNameLabel]: name, [managedByLabel]: mirroringManager },
    ownerReferences: [{ apiVersion: "v1", kind: "Endpoints", name, uid, controller: true, blockOwnerDeletion: true }]
  }
}

const hasContent = ({ addressType, endpoints, ports }: EndpointSlice, content: Content): boolean =>
  equal({ addressType, endpoints, ports }, content)

const sourceOf = ({ metadata: { labels = {}, namespace } }: EndpointSlice): ReadonlyArray<string> =>
  labels[managedByLabel] === mirroringManager ? [`${namespace}/${labels[serviceNameLabel]}`] : []

export const controller = make<Resource>("endpointslice-mirroring-controller", {
  queue: "endpoint_slice_mirroring",
  of: "endpoints" as Resource,
  workers,
  isConsistent: true,
  parts: {},
  also: {
    services: (service) => [keyOf(service)],
    endpointslices: (slice, _view, _change, before = slice) => [...new Set([...sourceOf(before), ...sourceOf(slice)])]
  },
  act: (sync, { object, view }, { client }) =>
    Effect.gen(function* () {
      const source = object as unknown as Endpoints
      const metadata = metadataFor(source)
      const mirrored = view.of(resource).index("mirrored", sourceOf)(sync.key)
      const spare = new Set(mirrored.filter((slice) => slice.metadata.deletionTimestamp === undefined))
      for (const content of wantedFor(source, view.of("services").get(sync.key))) {
        const usable = [...spare].filter(
          (slice) => slice.addressType === content.addressType && controllerOf(slice)?.uid === source.metadata.uid
        )
        const found = usable.find((slice) => hasContent(slice, content)) ?? usable[0]
        if (found === undefined) {
          if (source.metadata.deletionTimestamp !== undefined) continue
          sync.acts()
          yield* sync.make(resource, {
            ...content,
            metadata: { ...metadata, generateName: `${source.metadata.name}-` }
          })
          continue
        }
        spare.delete(found)
        const { annotations = {}, labels, uid } = found.metadata
        if (hasContent(found, content) && equal([labels, annotations], [metadata.labels, metadata.annotations]))
          continue
        const updated = { ...found, ...content, metadata: { ...found.metadata, ...metadata } }
        sync.acts()
        yield* sync.write({ verb: "update", resource, uid }, client.update(resource, updated))
      }
      for (const slice of spare) yield* sync.remove(resource, slice)
      return undefined
    })
})
