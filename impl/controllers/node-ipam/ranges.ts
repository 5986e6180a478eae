/**
 * node-ipam/ranges: tracks which subnets of the cluster CIDR are allocated, and to which Node.
 *
 * Source: pkg/controller/nodeipam/ipam/cidrset/cidr_set.go AllocateNext, Occupy, Release, v1.36.
 * Deviates: The allocator records which Node owns each podCIDR, and only that Node's deletion frees it. Kubernetes
 * keeps a bitmap, so a late deletion event can free a CIDR that another Node has by then. (row pod-cidr-reuse)
 */
import { overlap, parseRange, type Range, showRange, sizeOf } from "#model/objects/ip.ts"

export class Ranges {
  readonly #clusterCidr: Range
  /** The prefix length of each subnet. */
  readonly #prefix: number
  readonly #size: bigint
  readonly #count: number
  /** Node UIDs by subnet index. */
  readonly #holders = new Map<number, string>()
  readonly #indexByNode = new Map<string, number>()
  #next = 0

  constructor(clusterCidr: string, maskSize: number) {
    this.#clusterCidr = parseRange(clusterCidr)!
    this.#prefix = maskSize
    this.#size = sizeOf({ ...this.#clusterCidr, prefix: maskSize })
    this.#count = Number(sizeOf(this.#clusterCidr) / this.#size)
  }

  /** Returns the podCIDR allocated to this Node earlier, or else the next free one. Undefined if none is free. */
  take(uid: string): string | undefined {
    const allocatedIndex = this.#indexByNode.get(uid)
    if (allocatedIndex !== undefined) return this.#cidrAt(allocatedIndex)
    if (this.#holders.size >= this.#count) return undefined
    while (this.#holders.has(this.#next)) this.#next = (this.#next + 1) % this.#count
    const index = this.#next
    this.#next = (index + 1) % this.#count
    this.#holders.set(index, uid)
    this.#indexByNode.set(uid, index)
    return this.#cidrAt(index)
  }

  /** Marks these CIDRs as the Node's, regardless of how they were assigned. */
  occupy(uid: string, cidrs: ReadonlyArray<string>): void {
    for (const index of this.#indexesIn(cidrs)) if (!this.#holders.has(index)) this.#holders.set(index, uid)
  }

  /** Frees those of the CIDRs that the Node owns. */
  release(uid: string, cidrs: ReadonlyArray<string>): void {
    for (const index of this.#indexesIn(cidrs)) if (this.#holders.get(index) === uid) this.#holders.delete(index)
    this.#indexByNode.delete(uid)
  }

  #cidrAt(index: number): string {
    return showRange({ ...this.#clusterCidr, first: this.#clusterCidr.first + BigInt(index) * this.#size,
      prefix: this.#prefix })
  }

  /** The indexes of the subnets that the CIDRs overlap. A manually set podCIDR may overlap several, or none. */
  *#indexesIn(cidrs: ReadonlyArray<string>): Generator<number> {
    for (const text of cidrs) {
      const range = parseRange(text)
      if (range === undefined || !overlap(range, this.#clusterCidr)) continue
      const from = Number((range.first - this.#clusterCidr.first) / this.#size)
      const last = Number((range.first + sizeOf(range) - 1n - this.#clusterCidr.first) / this.#size)
      for (let index = Math.max(0, from); index <= Math.min(this.#count - 1, last); index++) yield index
    }
  }
}
