/**
 * container-runtime/addresses: allocates the IP of a new sandbox from the Node's podCIDR.
 * Source: whereabouts pkg/allocate/allocate.go IterateForAssignment.
 * Deviates: A sandbox gets the lowest free address. The host-local plugin continues after the address that it last
 * reserved, so it reuses an address much later. (row pod-addresses)
 */
import { parseRange, type Range, showAddress, sizeOf } from "#model/objects/ip.ts"

/** Caches the formatted addresses of each podCIDR: computing one costs more than creating the sandbox. */
const addresses = new Map<string, { readonly range: Range; readonly formatted: Array<string> }>()

/** The usable address at this index, which excludes the network, bridge and broadcast addresses. */
const addressAt = (podCIDR: string, index: number): string | undefined => {
  let cached = addresses.get(podCIDR)
  if (cached === undefined) addresses.set(podCIDR, cached = { range: parseRange(podCIDR)!, formatted: [] })
  const { range, formatted } = cached
  if (index < formatted.length) return formatted[index]
  const value = range.first + 2n + BigInt(index)
  return value >= range.first + sizeOf(range) - 1n ? undefined
    : formatted[index] = showAddress({ family: range.family, value })
}

/**
 * Returns the lowest free address, or undefined if none is left. Addresses are thus reused quickly, so traffic to a
 * stale endpoint reaches a different pod.
 */
export const freeAddress = (podCIDR: string, isUsed: (ip: string) => boolean): string | undefined => {
  for (let index = 0; ; index++) {
    const ip = addressAt(podCIDR, index)
    if (ip === undefined || !isUsed(ip)) return ip
  }
}
