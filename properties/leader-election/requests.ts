/**
 * Only a leader's own clock fences it: it sends no request later after its last renewal than its deadlines allow.
 * Checked on the committed Lease and on outgoing requests. Only a process that was paused in between may send what it
 * had begun. The Lease is renewed every retryPeriod, and the deadline counts from the attempt.
 * Exemption: releasing the Lease may take another deadline. After a missed renewal the process keeps working meanwhile;
 * when it is told to stop, it continues work that is not tied to its term, such as a scheduler's preemptions.
 * Source: client-go leaderelection.go release;
 * kubernetes pkg/scheduler/framework/preemption/executor.go prepareCandidateAsync, v1.36.
 */
import { clockGrain_ms, electionRequestTimeout_ms, slowRenewal_ms } from "#model/limits/client.ts"
import { renewDeadline_ms, retryPeriod_ms } from "#model/limits.ts"
import type { Line } from "#model/events.ts"
import { committed } from "#properties/history.ts"
import { clockEvents, Clocks, processOf } from "#properties/leader-election/clocks.ts"
import { always, type Property, sometimes } from "#properties/property.ts"

interface Candidate {
  leads: boolean
  /** The simulated time at which the Lease was last written with it as the holder. */
  renewed_ms: number
  /** How long its last renewal's response took, if reported. The Lease was written that much earlier. */
  slow_ms: number
  /** How many times it has begun to release its Lease. */
  releases: number
}

class Candidates {
  readonly clocks = new Clocks()
  readonly #known = new Map<string, Candidate>()

  hear(line: Line): void {
    this.clocks.hear(line)
    const { actor, at_ms, event } = line
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        this.#known.delete(event.process)
        return
      case "elector.started":
        this.#known.set(actor, { leads: false, renewed_ms: -Infinity, slow_ms: slowRenewal_ms, releases: 0 })
        return
      case "elector.gaveUp":
      case "elector.stopped": {
        const candidate = this.#known.get(actor)
        if (candidate !== undefined) candidate.releases += 1
        return
      }
      case "elector.acquired":
      case "elector.renewed": {
        const candidate = this.#known.get(actor)
        if (candidate === undefined) return
        candidate.leads = true
        // Cap the reported time: a response cannot take longer than the request's timeout.
        candidate.slow_ms = Math.min(Math.max(slowRenewal_ms, event.took_ms), electionRequestTimeout_ms)
        return
      }
      default: {
        const holder = processOf(committed(line, "leases")?.object.spec.holderIdentity ?? "")
        const candidate = this.#known.get(holder)
        if (candidate !== undefined) candidate.renewed_ms = at_ms
      }
    }
  }

  /** The least time since the sender's renewal, by its own clock; undefined if it has no elector or was paused. */
  waited(actor: string, at_ms: number): (Candidate & { readonly waited_ms: number }) | undefined {
    const candidate = this.#known.get(actor)
    if (candidate === undefined) return undefined
    const { leads, renewed_ms } = candidate
    if (leads && this.clocks.wasPausedSince(actor, renewed_ms)) return undefined
    return { ...candidate, waited_ms: (at_ms - renewed_ms) * this.clocks.ratesSince(actor, renewed_ms).min }
  }
}
const hears = ["request.sent", "elector.started", "elector.acquired", "elector.renewed", "elector.stopped",
  "elector.gaveUp", "leases.created", "leases.updated", ...clockEvents]

const leavesInTime = (): (line: Line) => string | undefined => {
  const candidates = new Candidates()
  return (line) => {
    candidates.hear(line)
    const { actor, at_ms, event } = line
    if (event.type !== "request.sent") return undefined
    const sender = candidates.waited(actor, at_ms)
    if (sender === undefined) return undefined
    const what = `${actor} sends ${event.verb} ${event.resource} ${event.key} at ${at_ms} ms`
    if (!sender.leads) return `${what} but is not the leader`
    const most_ms = sender.slow_ms + retryPeriod_ms + (1 + sender.releases) * renewDeadline_ms + clockGrain_ms
    return sender.waited_ms <= most_ms ? undefined
      : `${what}, ${Math.round(sender.waited_ms)} ms after its lease was last renewed; ${most_ms} ms are allowed`
  }
}

export const leadersRequests: ReadonlyArray<Property> = [
  always("leader-election.no-request-after-renew-deadline",
    "a leader sends no request after its renew deadline has passed, unless it was paused", [105], leavesInTime, hears),
  sometimes("leader-election.write-while-renewal-fails", "a leader keeps writing while it cannot renew its Lease",
    () => {
      const candidates = new Candidates()
      return (line) => {
        candidates.hear(line)
        const { leads = false, waited_ms = 0 } = candidates.waited(line.actor, line.at_ms) ?? {}
        return line.event.type === "request.sent" && leads && waited_ms > 2 * retryPeriod_ms
      }
    }, hears)
]
