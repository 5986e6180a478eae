/**
 * endpoint-slice-mirroring: the EndpointSlices of a Service without a selector list what its Endpoints list.
 *
 * States: those of the shared controller sync (model/controller.ts); a slice's lifecycle is in endpoint-slice.ts.
 * Time:   none.
 * Errors: a failed write is retried. An address that is not an IP is left out.
 * Source: kubernetes.io, "EndpointSlices", section "EndpointSlice mirroring".
 */
import { endpointsPerSubset_max } from "#model/limits/controllers/endpoint-slice-mirroring.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { type Endpoints, leaderAnnotation, skipMirrorLabel } from "#model/objects/endpoints.ts"
import { parseAddress, showAddress } from "#model/objects/ip.ts"
import type { Service } from "#model/objects/service.ts"

export const isMirrored = ({ metadata }: Endpoints, service: Service | undefined): boolean =>
  service !== undefined &&
  service.spec.selector === undefined &&
  metadata.labels?.[skipMirrorLabel] !== "true" &&
  metadata.annotations?.[leaderAnnotation] === undefined

type Ports = ReadonlyArray<{ readonly name?: string; readonly port?: number; readonly protocol?: string }>

const targets = (ip: string | undefined, isReady: boolean, ports: Ports): ReadonlyArray<string> => {
  const address = parseAddress(ip ?? "")
  if (address === undefined) return []
  const host = `${isReady ? "ready" : "unready"} ${showAddress(address)}`
  if (ports.length === 0) return [host]
  return ports.map(({ name = "", port, protocol = "TCP" }) => `${host} ${port}/${protocol} ${name}`.trim())
}

/** One string for each address and port, sorted. How they are divided among slices is left open. */
export const targetsOfEndpoints = ({ subsets = [] }: Endpoints): ReadonlyArray<string> => {
  const all = subsets.flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }) => {
    const ready = addresses.map(({ ip }) => targets(ip, true, ports))
    const unready = notReadyAddresses.map(({ ip }) => targets(ip, false, ports))
    return [...ready, ...unready].slice(0, endpointsPerSubset_max).flat()
  })
  return [...new Set(all)].sort()
}

export const targetsOfSlices = (slices: ReadonlyArray<EndpointSlice>): ReadonlyArray<string> => {
  const all = slices.flatMap(({ endpoints, ports }) =>
    (endpoints ?? []).flatMap(({ addresses, conditions }) =>
      targets(addresses[0], conditions.ready !== false, ports ?? [])
    )
  )
  return [...new Set(all)].sort()
}
