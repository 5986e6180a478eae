/** Groups ResourceSlices into pools. Source: GatherPools in dynamic-resource-allocation/structured, v1.36. */
import type { NodeInfo } from "#impl/scheduler/node-info.ts"
import type { Device, ResourceSlice } from "#model/objects/devices.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"

export interface PoolDevice {
  readonly driver: string
  readonly pool: string
  readonly device: Device
  readonly slice: ResourceSlice
}

export interface NodeDevices {
  /** In the order of the pools' and the slices' names. */
  readonly devices: ReadonlyArray<PoolDevice>
  /** A pool of the node that is incomplete or lists a device twice. It gives no devices. */
  readonly unusablePool?: string | undefined
}

const poolOf = ({ spec }: ResourceSlice): string => `${spec.driver}/${spec.pool.name}`
const sortKey = (slice: ResourceSlice): string => `${poolOf(slice)} ${slice.metadata.name}`
const inOrder = (a: ResourceSlice, b: ResourceSlice): number => (sortKey(a) < sortKey(b) ? -1 : 1)

const newestSlices = (slices: Iterable<ResourceSlice>): ReadonlyMap<string, ReadonlyArray<ResourceSlice>> => {
  const pools = new Map<string, Array<ResourceSlice>>()
  for (const slice of slices) {
    const known = pools.get(poolOf(slice)) ?? []
    const newest = known[0]?.spec.pool.generation ?? -1
    if (slice.spec.pool.generation > newest) pools.set(poolOf(slice), [slice])
    else if (slice.spec.pool.generation === newest) known.push(slice)
  }
  return pools
}

export class Pools {
  readonly #byNode = new Map<string, Array<ResourceSlice>>()
  /** The slices without a nodeName. */
  readonly #shared: Array<ResourceSlice> = []
  readonly #unusable = new Set<string>()

  constructor(all: Iterable<ResourceSlice>) {
    for (const [id, slices] of newestSlices([...all].sort(inOrder))) {
      const names = slices.flatMap(({ spec }) => spec.devices ?? []).map(({ name }) => name)
      const isComplete = slices.length === slices[0]!.spec.pool.resourceSliceCount
      if (!isComplete || new Set(names).size < names.length) this.#unusable.add(id)
      for (const slice of slices) {
        const { nodeName } = slice.spec
        if (nodeName === undefined) this.#shared.push(slice)
        else this.#byNode.set(nodeName, [...(this.#byNode.get(nodeName) ?? []), slice])
      }
    }
  }

  on({ labels, name }: Pick<NodeInfo, "labels" | "name">): NodeDevices {
    const reachable = this.#shared.filter(
      ({ spec }) =>
        spec.allNodes || spec.nodeSelector?.nodeSelectorTerms.some((term) => matchesTerm(term, labels, name))
    )
    const slices = [...(this.#byNode.get(name) ?? []), ...reachable].sort(inOrder)
    const devices = slices
      .filter((slice) => !this.#unusable.has(poolOf(slice)))
      .flatMap((slice) => {
        const { devices: listed = [], driver, pool } = slice.spec
        return listed.map((device) => ({ driver, pool: pool.name, device, slice }))
      })
    return { devices, unusablePool: slices.map(poolOf).findLast((id) => this.#unusable.has(id)) }
  }
}
