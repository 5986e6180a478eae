/**
 * Writes a pod's allocations and reservations before its binding, and undoes the reservations after a failure.
 * Source: Reserve, PreBind, bindClaim and Unreserve in plugins/dynamicresources/dynamicresources.go, v1.36.
 * Deviates: The scheduler removes a reservation only if the claim has not changed since. Kubernetes patches it away.
 * (row reservation-not-undone)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { DeviceAttempt } from "#impl/scheduler/devices/attempt.ts"
import { keyOf } from "#model/kinds.ts"
import { claimWriteAttempts } from "#model/limits/devices.ts"
import { podInitialBackoff_ms } from "#model/limits/scheduler.ts"
import {
  type Allocation,
  asConsumer,
  consumersOf,
  deleteProtection,
  hasDeleteProtection,
  isReservedFor,
  type ResourceClaim
} from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import { timeOf } from "#model/objects/time.ts"

/** The claim is no longer as the scheduling cycle saw it. */
export interface ClaimChanged {
  readonly _tag: "ClaimChanged"
  readonly message: string
}

const hasChanged = (seen: ResourceClaim, live: ResourceClaim): boolean =>
  live.metadata.uid !== seen.metadata.uid ||
  live.metadata.deletionTimestamp !== undefined ||
  !equal(live.status.allocation, seen.status.allocation)

export class DeviceReservation {
  readonly #client: Client["Service"]
  readonly #attempt: DeviceAttempt
  readonly #timestamp: string
  readonly #unwritten: Map<string, Allocation>
  readonly #reserved: Array<ResourceClaim> = []

  /** Later cycles treat the chosen devices as allocated from now on. */
  constructor(client: Client["Service"], attempt: DeviceAttempt, node: string, now_ms: number) {
    this.#client = client
    this.#attempt = attempt
    this.#timestamp = timeOf(now_ms)
    this.#unwritten = new Map(attempt.allocations.get(node))
    for (const [uid, allocation] of this.#unwritten) attempt.devices.beginAllocation(uid, allocation)
  }

  write(): Effect.Effect<void, ApiError | ClaimChanged> {
    return Effect.gen({ self: this }, function* () {
      for (const claim of this.#attempt.claims) {
        const written = yield* this.#withRetries(claim, claim, claimWriteAttempts)
        this.#reserved.push(written)
        this.#attempt.devices.assume(written)
        this.#endAllocation(claim)
      }
    })
  }

  /** A failure is ignored. The next attempt uses the reservation, or the claim controller removes it. */
  undo(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { claims, devices, pod } = this.#attempt
      for (const claim of claims) this.#endAllocation(claim)
      for (const claim of this.#reserved) {
        const status = {
          ...claim.status,
          reservedFor: consumersOf(claim).filter(({ uid }) => uid !== pod.metadata.uid)
        }
        const result = yield* Effect.result(this.#client.updateStatus("resourceclaims", { ...claim, status }))
        if (result._tag === "Success") devices.assume(result.success)
      }
    })
  }

  #endAllocation(claim: ResourceClaim): void {
    if (this.#unwritten.delete(claim.metadata.uid)) this.#attempt.devices.endAllocation(claim)
  }

  #withRetries(
    seen: ResourceClaim,
    live: ResourceClaim,
    attempts: number
  ): Effect.Effect<ResourceClaim, ApiError | ClaimChanged> {
    if (hasChanged(seen, live))
      return Effect.fail({ _tag: "ClaimChanged", message: `claim ${keyOf(seen)} changed in the meantime` })
    const reservation = this.#reserve(live)
    if (attempts === 1) return reservation
    return Effect.catchTag(reservation, "Conflict", () =>
      Effect.flatMap(this.#client.get("resourceclaims", seen.metadata.namespace, seen.metadata.name), (newer) =>
        this.#withRetries(seen, newer, attempts - 1)
      )
    )
  }

  #reserve(given: ResourceClaim): Effect.Effect<ResourceClaim, ApiError> {
    return Effect.gen({ self: this }, function* () {
      const { pod } = this.#attempt
      if (isReservedFor(given, pod)) return given
      const allocation = this.#unwritten.get(given.metadata.uid)
      let claim = given
      if (allocation !== undefined && !hasDeleteProtection(claim)) {
        const finalizers = [...(claim.metadata.finalizers ?? []), deleteProtection]
        claim = yield* this.#client.update("resourceclaims", { ...claim, metadata: { ...claim.metadata, finalizers } })
      }
      const reservedFor = [...consumersOf(claim), asConsumer(pod)]
      const status = {
        ...claim.status,
        ...(allocation && { allocation: { ...allocation, allocationTimestamp: this.#timestamp } }),
        reservedFor
      }
      return yield* this.#client.updateStatus("resourceclaims", { ...claim, status })
    })
  }
}

/**
 * PostFilter: frees a claim whose node cannot take the pod, so that the next attempt can choose another node. After a
 * failure the pod is attempted again, as after any error.
 */
export const deallocate = Effect.fnUntraced(function* (client: Client["Service"], attempt: DeviceAttempt) {
  const claim = attempt.claimToDeallocate
  if (claim === undefined) return
  const result = yield* Effect.result(client.updateStatus("resourceclaims", { ...claim, status: {} }))
  if (result._tag === "Success") return
  yield* Effect.sleep(podInitialBackoff_ms)
  attempt.devices.wakePodsOf(claim)
})
