/**
 * An overlap of two leaders is bounded: a process that still acts as leader while the Lease names another stops within
 * its election's deadlines, counted again from when it resumes after a pause.
 * Source: renew in client-go tools/leaderelection/leaderelection.go, v0.37: after a success it sleeps retryPeriod, then
 * tries until renewDeadline is over. With ReleaseOnCancel it then tries to release the Lease for another renewDeadline.
 */
import { electionRequestTimeout_ms } from "#model/limits/client.ts"
import { renewDeadline_ms, retryPeriod_ms } from "#model/limits.ts"
import type { Line } from "#model/events.ts"
import { committed } from "#properties/history.ts"
import { clockEvents, Clocks, processOf } from "#properties/leader-election/clocks.ts"
import { always } from "#properties/property.ts"

/** Its last successful renewal may have been written earlier, with a late response. */
const stops_ms = electionRequestTimeout_ms + retryPeriod_ms + renewDeadline_ms
/** How long an earlier clock rate can matter. */
const memory_ms = 2 * stops_ms
/** Allows for the work ahead of it in its run queue. */
const slack_ms = 1_000 // ASSUMED

class Leases {
  readonly #clocks = new Clocks()
  /** By Lease: the processes that believe they hold it. */
  readonly #believers = new Map<string, Set<string>>()
  /** The deadline of each process that has lost its Lease and not stopped yet; Infinity while it is paused. */
  readonly #due_ms = new Map<string, number>()
  /** The processes that have missed their renew deadline, and must stop whatever the Lease says. */
  readonly #releasing = new Set<string>()

  line(line: Line): string | undefined {
    this.#clocks.hear(line)
    const { actor, at_ms, entity, event } = line
    const late = this.#late(at_ms)
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        this.#ends(event.process)
        break
      case "process.paused":
        if (this.#due_ms.has(event.process)) this.#due_ms.set(event.process, Infinity)
        break
      case "process.resumed":
        if (this.#due_ms.has(event.process)) this.#due_ms.set(event.process, this.#until(event.process, at_ms))
        break
      case "elector.acquired": {
        const believers = this.#believers.get(entity)
        if (believers === undefined) this.#believers.set(entity, new Set([actor]))
        else believers.add(actor)
        break
      }
      case "elector.gaveUp":
        this.#releasing.add(actor)
        this.#due_ms.set(actor, this.#until(actor, at_ms))
        break
      case "elector.lost":
      case "elector.stopped":
        this.#ends(actor)
        break
      default:
        this.#leaseChanged(line)
    }
    return late
  }

  #late(at_ms: number): string | undefined {
    for (const [process, due_ms] of this.#due_ms) {
      if (due_ms >= at_ms) continue
      this.#due_ms.delete(process)
      return `${process} still leads at ${at_ms} ms although it has lost its Lease; it had to stop by ` +
        `${Math.round(due_ms)} ms`
    }
    return undefined
  }
  #ends(process: string): void {
    for (const believers of this.#believers.values()) believers.delete(process)
    this.#due_ms.delete(process)
    this.#releasing.delete(process)
  }
  #until(process: string, at_ms: number): number {
    const own_ms = this.#releasing.has(process) ? renewDeadline_ms : stops_ms
    return at_ms + own_ms / this.#clocks.ratesSince(process, at_ms - memory_ms).min + slack_ms
  }

  /** A released Lease may be acquired again by the process that had lost it. */
  #leaseChanged(line: Line): void {
    const lease = committed(line, "leases")
    if (lease === undefined || lease.type === "object.deleted") return
    const holder = processOf(lease.object.spec.holderIdentity ?? "")
    for (const process of this.#believers.get(lease.object.metadata.name) ?? []) {
      if (this.#releasing.has(process)) continue
      if (holder === "" || process === holder) this.#due_ms.delete(process)
      else if (!this.#due_ms.has(process)) {
        const isFrozen = this.#clocks.isPaused(process)
        this.#due_ms.set(process, isFrozen ? Infinity : this.#until(process, line.at_ms))
      }
    }
  }
}

export const losersStop = always("leader-election.deposed-leader-stops",
  "a leader whose Lease names another holder stops leading within its own deadlines", [105], () => {
    const leases = new Leases()
    return (line) => leases.line(line)
  }, ["elector.acquired", "elector.gaveUp", "elector.lost", "elector.stopped", "leases.created", "leases.updated",
    ...clockEvents])
