/**
 * leader-election: elects one active instance among several, using a Lease. Spec: model/leader-election.ts.
 *
 * Follows client-go's LeaderElector (tryAcquireOrRenew) line by line: expiry is measured on the local monotonic clock,
 * from the last observed change of the record. There is no fencing: an old leader's requests may still take effect
 * after a new leader has started.
 * Deviates: A leader releases the Lease only if the Lease that it has just read names it. client-go goes by the last
 * record that it observed while renewing, so a deposed leader can clear its successor's Lease. (row leader-leases)
 */
import { Effect, Fiber } from "effect"
import { Client } from "#impl/client.ts"
import { Journal, type StateOf } from "#impl/journal.ts"
import { Draws, Process } from "#impl/ports.ts"
import type { EventOf } from "#model/events.ts"
import type { charts } from "#model/leader-election.ts"
import {
  electionJitter, electionRequestTimeout_ms, releasedLeaseDuration_s, slowRenewal_ms
} from "#model/limits/client.ts"
import { leaseDuration_ms, renewDeadline_ms, retryPeriod_ms } from "#model/limits.ts"
import type { GivenLease, Lease } from "#model/objects/lease.ts"
import { microTimeOf } from "#model/objects/time.ts"

type State = StateOf<(typeof charts)["leader-election.elector"]>
/** The leader election record, stored as the spec of the Lease. */
type Election = Lease["spec"]

const namespace = "kube-system"
/**
 * Deviates: An elector compares the times of a Lease to the microsecond. client-go compares whole seconds.
 * (row leader-leases)
 */
const isSameRecord = (a: Election | undefined, b: Election): boolean =>
  a !== undefined && a.holderIdentity === b.holderIdentity && a.renewTime === b.renewTime
  && a.acquireTime === b.acquireTime && a.leaseTransitions === b.leaseTransitions
  && a.leaseDurationSeconds === b.leaseDurationSeconds

interface Services {
  readonly client: Client["Service"]
  readonly process: Process["Service"]
  readonly journal: Journal["Service"]
  readonly draws: Draws["Service"]
}
/** Whether a lease is still valid `since_ms` after its record was last observed to change. */
export type IsLeaseValid = (record: Election, since_ms: number, process: Process["Service"]) => boolean
export const isUnexpired: IsLeaseValid = ({ leaseDurationSeconds = 0 }, since_ms) =>
  since_ms < leaseDurationSeconds * 1_000

/** Override points for planted bugs. */
export const defaultParts = {
  isLeaseValid: isUnexpired,
  /** Whether a change of the record restarts the lease before the same attempt checks its validity. */
  observesBeforeCheck: true as boolean,
  /** Whether the renew deadline ends an attempt that is in progress. */
  cutsOffAttempt: true as boolean,
  requestTimeout_ms: electionRequestTimeout_ms as number,
  /** Whether a leader that has missed its renew deadline stops leading. */
  stopsLeading: (_isHeldByAnother: boolean): boolean => true
}
export type Parts = typeof defaultParts

type AcquisitionBasis = "created" | "free" | "expired" | "own"

class Elector {
  readonly #services: Services
  readonly #name: string
  /** Unique to this process start, as in kube-scheduler and kube-controller-manager, so a restart inherits no lease. */
  readonly #identity: string
  /** The Lease as it was last read or written, for optimistic updates. */
  #lease: Lease | undefined
  /** The last observed record, including own writes, and when it was observed on the monotonic clock. */
  #observed: Election | undefined
  #observedAt_ms = 0
  /** The record last read from the server. Only a difference from it counts as a change. */
  #lastRead: Election | undefined
  /** The basis of the last successful attempt. */
  #how: AcquisitionBasis = "own"
  readonly #parts: Parts
  readonly #timeout: { readonly timeout_ms: number }

  constructor(services: Services, name: string, parts: Parts) {
    this.#parts = parts
    this.#timeout = { timeout_ms: parts.requestTimeout_ms }
    this.#services = services
    this.#name = name
    const { process, draws } = services
    this.#identity = `${process.name}_${draws.uuid("leader-election/identity", process.name)}`
  }

  #observe(record: Election): void {
    this.#observed = record
    this.#observedAt_ms = this.#services.process.monotonic_ms()
  }

  get #isLeader(): boolean {
    return this.#observed?.holderIdentity === this.#identity
  }

  #isValid(now_ms: number): boolean {
    return this.#observed !== undefined &&
      this.#parts.isLeaseValid(this.#observed, now_ms - this.#observedAt_ms, this.#services.process)
  }

  #record(): Election {
    const now = microTimeOf(this.#services.process.wall_ms())
    return {
      holderIdentity: this.#identity, leaseDurationSeconds: leaseDuration_ms / 1000,
      acquireTime: now, renewTime: now, leaseTransitions: 0
    }
  }

  #write(record: Election) {
    const lease = this.#lease as Lease
    return Effect.map(
      this.#services.client.update("leases", { ...lease, spec: record }, this.#timeout),
      (written) => {
        this.#lease = written
        this.#observe(record)
      })
  }

  #create(record: Election) {
    const metadata = { name: this.#name, namespace }
    const lease: GivenLease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: record }
    const created = this.#services.client.create("leases", lease, this.#timeout)
    return Effect.map(created, (written) => {
      this.#lease = written
      this.#observe(record)
      return true
    })
  }

  /** One attempt. True if this instance believes that it holds the lease afterwards. */
  readonly tryAcquireOrRenew: Effect.Effect<boolean> = Effect.gen({ self: this }, function*() {
    const now_ms = this.#services.process.monotonic_ms()
    const record = this.#record()
    if (this.#isLeader && this.#isValid(now_ms) && this.#observed !== undefined) {
      const fast = { ...record, ...preservedFields(this.#observed) }
      const isDone = yield* Effect.match(this.#write(fast), { onFailure: () => false, onSuccess: () => true })
      if (isDone) return true
    }
    const read = yield* Effect.match(
      this.#services.client.get("leases", namespace, this.#name, this.#timeout), {
        onFailure: (error) => error._tag === "NotFound" ? "absent" as const : undefined,
        onSuccess: (lease) => lease
      })
    if (read === undefined) return false
    if (read === "absent") {
      this.#how = "created"
      return yield* Effect.match(this.#create(record), { onFailure: () => false, onSuccess: () => true })
    }
    return yield* this.#takeOver(read, record, now_ms)
  })

  #takeOver(lease: Lease, record: Election, now_ms: number) {
    this.#lease = lease
    const current = lease.spec
    const hadExpired = !this.#parts.observesBeforeCheck && this.#observed !== undefined && !this.#isValid(now_ms)
    if (!isSameRecord(this.#lastRead, current)) {
      this.#observe(current)
      this.#lastRead = current
    }
    const isHeld = (current.holderIdentity ?? "") !== ""
    if (isHeld && !hadExpired && this.#isValid(now_ms) && !this.#isLeader) return Effect.succeed(false)
    this.#how = this.#isLeader ? "own" : isHeld ? "expired" : "free"
    const newRecord = this.#isLeader ? { ...record, ...preservedFields(current) }
      : { ...record, leaseTransitions: (current.leaseTransitions ?? 0) + 1 }
    return Effect.match(this.#write(newRecord), { onFailure: () => false, onSuccess: () => true })
  }

  /** Retries until this instance is the leader. */
  readonly acquire: Effect.Effect<void> = Effect.gen({ self: this }, function*() {
    this.#wrote({ type: "elector.started", identity: this.#identity }, "standby")
    const { process } = this.#services
    let startedAt_ms = process.monotonic_ms()
    while (!(yield* this.tryAcquireOrRenew)) {
      const jitter = this.#services.draws.unit("leader-election/retry", this.#identity)
      yield* Effect.sleep(retryPeriod_ms * (1 + electionJitter * jitter))
      startedAt_ms = process.monotonic_ms()
    }
    this.#wrote({ type: "elector.acquired", identity: this.#identity, how: this.#how,
      transitions: this.#observed?.leaseTransitions ?? 0, took_ms: process.monotonic_ms() - startedAt_ms }, "leading")
  })

  /** Returns when the lease could not be renewed for renewDeadline, counted from the first failed round. */
  readonly renew: Effect.Effect<void> = Effect.gen({ self: this }, function*() {
    const { process } = this.#services
    for (;;) {
      const startedAt_ms = process.monotonic_ms()
      const renewed = yield* Elector.#renewBy(this, startedAt_ms + renewDeadline_ms)
      if (!renewed && this.#parts.stopsLeading(!this.#isLeader)) return
      yield* Effect.sleep(retryPeriod_ms)
    }
  })

  /** All calls share one generator function, as in client.ts. */
  static readonly #renewBy = Effect.fnUntraced(function*(self: Elector, deadline_ms: number) {
    const { process } = self.#services
    for (let failures = 0; ; failures++) {
      const startedAt_ms = process.monotonic_ms()
      const attempt = yield* self.#parts.cutsOffAttempt
        ? Elector.#attemptUntil(self, self.tryAcquireOrRenew, deadline_ms) : self.tryAcquireOrRenew
      const now_ms = process.monotonic_ms()
      const took_ms = now_ms - startedAt_ms
      if (attempt === true) {
        if (failures > 0 || took_ms > slowRenewal_ms) self.#wrote({ type: "elector.renewed", took_ms }, "leading")
        return true
      }
      if (failures === 0) self.#wrote({ type: "elector.renewFailed" }, "renewing")
      if (attempt === undefined || now_ms >= deadline_ms) return false
      const wait_ms = Math.max(0, retryPeriod_ms - took_ms)
      if (now_ms + wait_ms >= deadline_ms) {
        yield* Effect.sleep(deadline_ms - now_ms)
        return false
      }
      yield* Effect.sleep(wait_ms)
    }
  })

  /** Returns undefined if the deadline cuts off the attempt, as the context of client-go's poll does. */
  static readonly #attemptUntil = Effect.fnUntraced(function*(
    self: Elector, attempt: Effect.Effect<boolean>, deadline_ms: number
  ) {
    const { process } = self.#services
    const cell = process.cell<boolean | undefined>()
    const fiber = yield* Effect.forkChild(Effect.map(attempt, (isHeld) => {
      if (!cell.isDone) cell.succeed(isHeld)
    }))
    const timer = process.after(Math.max(0, deadline_ms - process.monotonic_ms()), () => {
      if (!cell.isDone) cell.succeed(undefined)
    })
    const result = yield* cell.await
    timer.cancel()
    if (result === undefined) yield* Fiber.interrupt(fiber)
    return result
  })

  readonly stop: Effect.Effect<void> = Effect.sync(() =>
    this.#wrote({ type: "elector.stopped", identity: this.#identity }, "stopped"))

  /** One attempt to clear the holder, so that the next leader need not wait for the lease to expire. */
  readonly #tryRelease: Effect.Effect<boolean> = Effect.gen({ self: this }, function*() {
    const lease = yield* Effect.match(
      this.#services.client.get("leases", namespace, this.#name, this.#timeout),
      { onFailure: () => undefined, onSuccess: (lease) => lease })
    if (lease?.spec.holderIdentity !== this.#identity) return false
    this.#lease = lease
    const now = microTimeOf(this.#services.process.wall_ms())
    const record: Election = {
      holderIdentity: "", leaseDurationSeconds: releasedLeaseDuration_s, acquireTime: now, renewTime: now,
      leaseTransitions: lease.spec.leaseTransitions ?? 0
    }
    return yield* Effect.match(this.#write(record), { onFailure: () => false, onSuccess: () => true })
  })

  /** ReleaseOnCancel: tries to release the lease for up to renewDeadline. `after` is the state if that succeeds. */
  release(after: State): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const deadline_ms = this.#services.process.monotonic_ms() + renewDeadline_ms
      const isDone = yield* Elector.#attemptUntil(this, this.#tryRelease, deadline_ms)
      if (isDone === true) this.#wrote({ type: "elector.released" }, after)
    })
  }

  readonly giveUp: Effect.Effect<void> = Effect.suspend(() => {
    this.#wrote({ type: "elector.gaveUp", identity: this.#identity }, "releasing")
    return this.release("releasing")
  })

  readonly lost: Effect.Effect<never> = Effect.suspend(() => {
    this.#wrote({ type: "elector.lost", identity: this.#identity }, "lost")
    return this.#services.process.exit("leader election lost")
  })

  #wrote(event: EventOf<"elector">, state: State): void {
    this.#services.journal.wrote("leader-election.elector", this.#name, event, state)
  }
}

/** The fields that a renewal preserves. */
const preservedFields = ({ acquireTime, leaseTransitions }: Election): Election => ({
  ...(acquireTime === undefined ? {} : { acquireTime }),
  ...(leaseTransitions === undefined ? {} : { leaseTransitions })
})

/**
 * Competes for the Lease kube-system/`name` as "<process name>_<uuid>" and runs `lead` as the leader. If the lease
 * cannot be renewed within renewDeadline, the whole process exits ("leader election lost"). With `releasesOnCancel` it
 * first tries to release the lease, while `lead` keeps running.
 *
 * On interruption (a graceful stop) it first stops `lead` and its children. With `releasesOnCancel` it then releases
 * the lease. kube-scheduler does that; kube-controller-manager 1.36 does not
 * (ControllerManagerReleaseLeaderElectionLockOnExit is alpha).
 */
export const run = <R>(
  name: string, lead: Effect.Effect<never, never, R>, releasesOnCancel: boolean, parts: Partial<Parts> = {}
): Effect.Effect<never, never, R | Client | Process | Journal | Draws> =>
  Effect.gen(function*() {
    const process = yield* Process
    const services = { client: yield* Client, process, journal: yield* Journal, draws: yield* Draws }
    const elector = new Elector(services, name, { ...defaultParts, ...parts })
    yield* elector.acquire
    const panic = (defect: unknown): Effect.Effect<never> => {
      process.fork(Effect.die(defect))
      return Effect.never
    }
    const leading = yield* Effect.forkChild(Effect.catchDefect(lead, panic))
    const stop = releasesOnCancel ? Effect.andThen(elector.stop, elector.release("released")) : elector.stop
    return yield* elector.renew.pipe(
      Effect.andThen(releasesOnCancel ? elector.giveUp : Effect.void), Effect.andThen(elector.lost),
      Effect.onInterrupt(() => Effect.andThen(Fiber.interrupt(leading), stop)))
  })
