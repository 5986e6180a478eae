/**
 * What the scheduler knows about devices: its informers, the claims that it has written and not yet observed, and the
 * allocations that it has decided and not yet written. Spec: model/scheduler/devices/decision.ts.
 * Source: plugins/dynamicresources/dra_manager.go, v1.36.
 */
import { Effect } from "effect"
import type { Informer, Informers } from "#impl/informer.ts"
import { type NodeDevices, Pools } from "#impl/scheduler/devices/pools.ts"
import type { NodeInfo } from "#impl/scheduler/node-info.ts"
import { keyOf } from "#model/kinds.ts"
import {
  type Allocation,
  claimFor,
  type DeviceClass,
  entriesOf,
  exclusiveDevices,
  type ResourceClaim,
  type ResourceSlice
} from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"

/** The cluster events about devices. `claim` is the key of a ResourceClaim. */
export type DeviceEvent =
  | { readonly kind: "deviceClaimChanged"; readonly claim: string }
  | { readonly kind: "deviceClassChanged" | "deviceSliceChanged" | "devicesFreed" }

export class Devices {
  readonly #claims: Informer<ResourceClaim>
  readonly #classes: Informer<DeviceClass>
  readonly #slices: Informer<ResourceSlice>
  readonly #notify: (event: DeviceEvent) => void
  /** By key: the responses to the scheduler's writes, until the informer has caught up with them. */
  readonly #written = new Map<string, ResourceClaim>()
  /** By the uid of the claim. */
  readonly #inFlight = new Map<string, Allocation>()
  #pools: Pools | undefined

  constructor(informers: Informers["Service"], notify: (event: DeviceEvent) => void) {
    this.#claims = informers.of("resourceclaims")
    this.#classes = informers.of("deviceclasses")
    this.#slices = informers.of("resourceslices")
    this.#notify = notify
    this.#claims.addHandlers({
      added: (claim) => this.#claimChanged(undefined, claim),
      updated: (before, claim) => this.#claimChanged(before, claim),
      deleted: (claim) => this.#claimChanged(claim, undefined)
    })
    const classChanged = (): void => notify({ kind: "deviceClassChanged" })
    this.#classes.addHandlers({ added: classChanged, updated: classChanged })
    const sliceChanged = (): void => {
      this.#pools = undefined
      notify({ kind: "deviceSliceChanged" })
    }
    this.#slices.addHandlers({ added: sliceChanged, updated: sliceChanged, deleted: sliceChanged })
  }

  get synced(): Effect.Effect<void> {
    return Effect.all([this.#claims.synced, this.#classes.synced, this.#slices.synced], { discard: true })
  }

  #claimChanged(before: ResourceClaim | undefined, after: ResourceClaim | undefined): void {
    const key = keyOf((after ?? before)!)
    const written = this.#written.get(key)
    const isCaughtUp =
      written !== undefined && Number((after ?? before)!.metadata.resourceVersion) >= versionOf(written)
    if (isCaughtUp || (after === undefined && written?.metadata.uid === before?.metadata.uid)) this.#written.delete(key)
    const current = (this.#written.get(key) ?? after)?.status.allocation
    if ([before, written].some((old) => old?.status.allocation && !equal(old.status.allocation, current))) {
      this.#notify({ kind: "devicesFreed" })
    }
    if (after !== undefined) this.#notify({ kind: "deviceClaimChanged", claim: key })
  }

  #newest(cached: ResourceClaim): ResourceClaim {
    return this.#written.get(keyOf(cached)) ?? cached
  }

  /** The claim of each of the pod's entries, or the reason why it cannot be attempted. */
  claimsOf(pod: Pod): ReadonlyArray<ResourceClaim> | string {
    const claims: Array<ResourceClaim> = []
    for (const entry of entriesOf(pod)) {
      const cached = claimFor(pod, entry, (key) => this.#claims.get(key))
      if (cached === undefined) return `could not find the ResourceClaim of "${entry.name}"`
      if (cached.metadata.deletionTimestamp !== undefined)
        return `resourceclaim "${cached.metadata.name}" is being deleted`
      claims.push(this.#newest(cached))
    }
    return claims
  }

  readonly classOf = (name: string): DeviceClass | undefined => this.#classes.get(name)

  on(node: NodeInfo): NodeDevices {
    this.#pools ??= new Pools(this.#slices.values())
    return this.#pools.on(node)
  }

  /** The ids of the devices that are not free. */
  allocated(): ReadonlySet<string> {
    const claims = [...this.#claims.values(), ...this.#written.values()]
    return new Set(
      [...claims.map(({ status }) => status.allocation), ...this.#inFlight.values()].flatMap(exclusiveDevices)
    )
  }

  isInFlight({ metadata }: ResourceClaim): boolean {
    return this.#inFlight.has(metadata.uid)
  }

  beginAllocation(uid: string, allocation: Allocation): void {
    this.#inFlight.set(uid, allocation)
  }

  /** The allocation has been written or abandoned. Either may help a pod that was rejected meanwhile. */
  endAllocation(claim: ResourceClaim): void {
    const ids = exclusiveDevices(this.#inFlight.get(claim.metadata.uid))
    if (!this.#inFlight.delete(claim.metadata.uid)) return
    const allocated = this.allocated()
    if (ids.some((id) => !allocated.has(id))) this.#notify({ kind: "devicesFreed" })
    this.wakePodsOf(claim)
  }

  wakePodsOf(claim: ResourceClaim): void {
    this.#notify({ kind: "deviceClaimChanged", claim: keyOf(claim) })
  }

  /** Remembers the response to a write, unless a newer state is known. */
  assume(claim: ResourceClaim): void {
    const cached = this.#claims.get(keyOf(claim))
    if (cached?.metadata.uid !== claim.metadata.uid || versionOf(this.#newest(cached)) >= versionOf(claim)) return
    this.#written.set(keyOf(claim), claim)
  }
}

const versionOf = ({ metadata }: ResourceClaim): number => Number(metadata.resourceVersion)
