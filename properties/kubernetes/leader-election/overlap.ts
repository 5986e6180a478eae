/**
 * Only a leader's own clock fences it, so these properties bound how long two processes act as leader. Invariant 105.
 *
 * After a success the leader sleeps retryPeriod, then tries until renewDeadline is over. Releasing the Lease may take
 * another renewDeadline: after a missed renewal the leader keeps working meanwhile, and when it is told to stop, it
 * continues work that is not tied to its term, such as a scheduler's preemptions.
 * Source: renew and release in client-go tools/leaderelection/leaderelection.go; prepareCandidateAsync in
 * pkg/scheduler/framework/preemption/executor.go; v1.36.
 */
import type { Line } from "#model/events.ts"
import { clockGrain_ms, electionRequestTimeout_ms, slowRenewal_ms } from "#model/limits/client.ts"
import { leaseDuration_ms, renewDeadline_ms, retryPeriod_ms } from "#model/limits.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { Clocks } from "#properties/framework/history/clocks.ts"
import { type Elector, electorEvents, Electors, memory_ms } from "#properties/kubernetes/leader-election/electors.ts"
import {
  about, always, type Exemption, type MonitorResult, type Property, satisfied, sometimes
} from "#properties/framework/property.ts"

/** A paused leader does not notice that its Lease has expired. */
const paused = { name: "process-paused" }
/** A leader counts its deadline from the response to its renewal, and the other instances from the commit. */
const lateResponse = { name: "late-response" }

/** Calls `check` for each event, with the electors as they were before it. */
const withElectors = <T>(check: (line: Line, electors: Electors, history: History) => T) => (history: History) => {
  history.part(Clocks)
  const electors = new Electors(history)
  return (line: Line): T => {
    const result = check(line, electors, history)
    electors.onEvent(line)
    return result
  }
}

/**
 * By its own clock, the old leader acts for at most (slow response + retry period + renew deadline) after its last
 * write. The new one waits leaseDuration by its own clock. client-go documents a tolerated rate ratio of leaseDuration
 * / renewDeadline = 1.5, which overlooks the retry period during which the old leader sleeps. A pause delays either
 * of them by at most its own length.
 */
const overlapExemption = (old: Elector, next: string, history: History): Exemption | undefined => {
  const { at_ms, processes } = history
  const since_ms = at_ms - memory_ms
  if (old.gaveUp_ms !== undefined) return { name: "releasing-lease",
    reason: "A leader that has given up first tries to release its Lease, and stops only afterwards.",
    atMost_ms: renewDeadline_ms }
  const pauses = [old.actor, next].flatMap((actor) => processes.periods(actor, "paused"))
  const paused_ms = pauses.reduce((sum, { from_ms, to_ms }) => sum + (to_ms >= since_ms ? to_ms - from_ms : 0), 0)
  const clocks = history.part(Clocks)
  const slow_ms = Math.max(old.slowest.at_ms >= since_ms ? old.slowest.took_ms : 0, slowRenewal_ms)
  const oldActs_ms = (slow_ms + retryPeriod_ms + renewDeadline_ms) / clocks.ratesSince(old.actor, since_ms).min
  const nextWaits_ms = leaseDuration_ms / clocks.ratesSince(next, since_ms).max
  if (oldActs_ms + paused_ms + clockGrain_ms < nextWaits_ms) return undefined
  if (paused_ms > 0) return paused
  return slow_ms > slowRenewal_ms ? lateResponse : clockSkew
}

const leadsAlone = withElectors(({ actor, at_ms, entity, event }, electors, history): MonitorResult => {
  if (event.type !== "elector.acquired") return undefined
  const others = electors.leading().filter((other) => other.lease === entity && other.actor !== actor)
  const exemptions = others.map((other) => overlapExemption(other, actor, history))
  const rival = others[exemptions.indexOf(undefined)]
  return rival === undefined ? exemptions[0] ?? satisfied
    : `${actor} acquired ${entity} at ${at_ms} ms while ${rival.actor} still leads, expected one leader`
})

/** The deadline starts again when the process resumes. Its last successful renewal may have had a late response. */
const stopsBy_ms = ({ actor, deposed_ms, gaveUp_ms }: Elector, history: History): number => {
  const lost_ms = gaveUp_ms ?? deposed_ms
  if (lost_ms === undefined) return Infinity
  const from_ms = Math.max(lost_ms, history.processes.pausedUntil_ms(actor, history.at_ms))
  const own_ms = renewDeadline_ms + (gaveUp_ms === undefined ? electionRequestTimeout_ms + retryPeriod_ms : 0)
  return from_ms + own_ms / history.part(Clocks).ratesSince(actor, from_ms - memory_ms).min + request_ms
}

const stopsWhenDeposed = withElectors(({ actor, at_ms, event }, electors, history): MonitorResult => {
  const late = electors.leading().find((one) => stopsBy_ms(one, history) < at_ms)
  if (late !== undefined) {
    return about([], `${late.actor} still leads at ${at_ms} ms although it has lost its Lease; it had to stop by `
      + `${Math.round(stopsBy_ms(late, history))} ms`)
  }
  const elector = event.type === "elector.lost" ? electors.get(actor) : undefined
  return (elector?.gaveUp_ms ?? elector?.deposed_ms) === undefined ? undefined : satisfied
})

/** The least time since the elector's last renewal, by its own clock. */
const sinceRenewal_ms = ({ actor, renewed_ms }: Elector, history: History): number =>
  (history.at_ms - renewed_ms) * history.part(Clocks).ratesSince(actor, renewed_ms).min
const wasPaused = ({ actor, renewed_ms }: Elector, { at_ms, processes }: History): boolean =>
  processes.pausedUntil_ms(actor, at_ms) >= renewed_ms

const sendsInTime = withElectors(({ actor, at_ms, event }, electors, history): MonitorResult => {
  const sender = event.type === "request.sent" ? electors.get(actor) : undefined
  if (event.type !== "request.sent" || sender === undefined) return undefined
  const what = (): string => `${actor} sends ${event.verb} ${event.resource} ${event.key} at ${at_ms} ms`
  if (sender.state === "standby") return `${what()} but is not the leader`
  const waited_ms = sinceRenewal_ms(sender, history)
  const most_ms = sender.took_ms + retryPeriod_ms + (1 + sender.releases) * renewDeadline_ms + clockGrain_ms
  return waited_ms <= most_ms ? satisfied : wasPaused(sender, history) ? paused
    : `${what()}, ${Math.round(waited_ms)} ms after its lease was last renewed; ${most_ms} ms are allowed`
})

export const overlap: ReadonlyArray<Property> = [
  always("leader-election.single-leader",
    "two instances act as leader at once only after clock skew, a pause, late responses or a missed renew deadline",
    [105], leadsAlone, ["elector.", "process.started"], {
      trust: { taken: "that a leader lost the Lease or stopped, and how long its renewals took: a deposed leader "
        + "must stop in a fixed time" }
    }),
  always("leader-election.deposed-leader-stops",
    "a leader whose Lease names another holder stops leading within its own deadlines", [105], stopsWhenDeposed,
    [...electorEvents, "process.started"], {
      trust: { taken: "that it lost the Lease or stopped: its machine reports a process exit, and its requests are "
        + "counted" }
    }),
  always("leader-election.no-request-after-renew-deadline",
    "a leader sends no request after its renew deadline has passed, unless it was paused", [105], sendsInTime,
    ["request.sent", ...electorEvents, "process.started"], {
      trust: { taken: "how long a renewal took, and that it is stopping: these gain at most one request timeout and "
        + "one deadline" }
    }),
  sometimes("leader-election.write-while-renewal-fails",
    "a leader sends a request more than two retry periods after it last renewed its Lease",
    withElectors(({ actor, event }, electors, history) => {
      const sender = event.type === "request.sent" ? electors.get(actor) : undefined
      return sender !== undefined && sender.state !== "standby" && !wasPaused(sender, history)
        && sinceRenewal_ms(sender, history) > 2 * retryPeriod_ms
    }), ["request.sent", ...electorEvents])
]
