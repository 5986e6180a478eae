/** Groups ResourceSlices into pools. Source: GatherPools in dynamic-resource-allocation/structured, v1.36. */
import type { Device, ResourceSlice } from "#model/objects/devices.ts"

export interface PoolDevice {
  readonly driver: string
  readonly pool: string
  readonly device: Device
}

export interface NodeDevices {
  /** In the order of the pools' and the slices' names. */
  readonly devices: Array<PoolDevice>
  /** A pool of the node that is incomplete or lists a device twice. It gives no devices. */
  unusablePool?: string
}

const poolOf = ({ spec }: ResourceSlice): string => `${spec.driver}/${spec.pool.name}`
const sortKey = (slice: ResourceSlice): string => `${poolOf(slice)} ${slice.metadata.name}`

const newestSlices = (slices: Iterable<ResourceSlice>): ReadonlyMap<string, ReadonlyArray<ResourceSlice>> => {
  const pools = new Map<string, Array<ResourceSlice>>()
  for (const slice of [...slices].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))) {
    const known = pools.get(poolOf(slice)) ?? []
    const newest = known[0]?.spec.pool.generation ?? -1
    if (slice.spec.pool.generation > newest) pools.set(poolOf(slice), [slice])
    else if (slice.spec.pool.generation === newest) known.push(slice)
  }
  return pools
}

export const devicesByNode = (all: Iterable<ResourceSlice>): ReadonlyMap<string, NodeDevices> => {
  const byNode = new Map<string, NodeDevices>()
  for (const [id, slices] of newestSlices(all)) {
    const names = slices.flatMap(({ spec }) => spec.devices ?? []).map(({ name }) => name)
    const isUsable = slices.length === slices[0]!.spec.pool.resourceSliceCount && new Set(names).size === names.length
    for (const { spec } of slices) {
      const { devices = [], driver, nodeName, pool } = spec
      if (nodeName === undefined) continue
      const node = byNode.get(nodeName) ?? { devices: [] }
      byNode.set(nodeName, node)
      if (isUsable) node.devices.push(...devices.map((device) => ({ driver, pool: pool.name, device })))
      else node.unusablePool = id
    }
  }
  return byNode
}
