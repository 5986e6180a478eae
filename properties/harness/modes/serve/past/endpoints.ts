/**
 * The Endpoints that the Endpoints controller would have written, for a trace that has only EndpointSlices.
 * Deviates: Each slice gives one subset, and subsets with the same ports are not merged.
 */
import { type ApiObject, keyOf, type Objects } from "#model/kinds.ts"

type Slice = Objects["endpointslices"]

const subsetsOf = ({ endpoints, ports }: Slice): ReadonlyArray<object> => {
  const current = (endpoints ?? []).filter(({ conditions }) => conditions?.terminating !== true)
  const addressesOf = (isReady: boolean): ReadonlyArray<object> =>
    current
      .filter(({ conditions }) => (conditions?.ready !== false) === isReady)
      .map(({ addresses: [ip], hostname, nodeName, targetRef }) => ({ ip, hostname, nodeName, targetRef }))
  if (current.length === 0) return []
  return [{ addresses: addressesOf(true), notReadyAddresses: addressesOf(false), ports }]
}

const serviceKeyOf = ({ metadata }: Slice): string =>
  `${metadata.namespace}/${metadata.labels?.["kubernetes.io/service-name"]}`

/** By key: the Endpoints of each Service that has a selector and a slice. */
export const derivedEndpoints = (
  services: Iterable<ApiObject>,
  slices: Iterable<ApiObject>
): ReadonlyMap<string, ApiObject> => {
  const byService = Map.groupBy([...slices] as ReadonlyArray<Slice>, serviceKeyOf)
  const endpoints = new Map<string, ApiObject>()
  for (const service of services as Iterable<Objects["services"]>) {
    const own = byService.get(keyOf(service))
    if (service.spec?.selector === undefined || own === undefined) continue
    const { creationTimestamp, labels, name, namespace, uid } = service.metadata
    const resourceVersion = String(Math.max(...own.map(({ metadata }) => Number(metadata.resourceVersion))))
    const metadata = { name, namespace, labels, uid: `endpoints-${uid}`, resourceVersion, creationTimestamp }
    const object = { apiVersion: "v1", kind: "Endpoints", metadata, subsets: own.flatMap(subsetsOf) }
    endpoints.set(keyOf(service), object as unknown as ApiObject)
  }
  return endpoints
}
