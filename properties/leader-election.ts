/** Properties of leader election, which does not provide fencing. Invariants 105, 106. */
import type { Line } from "#model/events.ts"
import { clockGrain_ms, slowRenewal_ms } from "#model/limits/client.ts"
import { leaseDuration_ms, renewDeadline_ms, retryPeriod_ms } from "#model/limits.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import { committed } from "#properties/history.ts"
import { leadersRequests } from "#properties/leader-election/requests.ts"
import { losersStop } from "#properties/leader-election/losers.ts"
import { clockEvents, Clocks, processOf } from "#properties/leader-election/clocks.ts"
import { atOnce, said } from "#properties/order.ts"
import { itself } from "#properties/order/keys.ts"
import { always, kept, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** How long a pause, a slow renewal or a clock rate change can matter: a lease and the longest wait, with slack. */
const memory_ms = 2 * leaseDuration_ms / slowestClock
/** Allows for a Lease to expire on a slow clock, a candidate's longest sleep and a reconnect. ASSUMED generous. */
const succession_ms = 90_000

interface Leader {
  readonly actor: string
  /** The slowest recent renewal. The Lease was written that much earlier than its holder believes. */
  slow_ms: number
  slowAt_ms: number
}

/** Leadership ends when the elector loses the Lease or stops, or when its process exits. */
const isEnd = ({ type }: Line["event"]): boolean => type === "elector.lost" || type === "elector.stopped"

/**
 * By its own clock, the old leader acts for at most (slow response + retry period + renew deadline) after its last
 * write. The new one waits leaseDuration by its own clock. client-go documents a tolerated rate ratio of leaseDuration
 * / renewDeadline = 1.5, which overlooks the retry period during which the old leader sleeps.
 */
const mayOverlap = (old: Leader, next: string, clocks: Clocks, now_ms: number): boolean => {
  const since_ms = now_ms - memory_ms
  if (clocks.wasPausedSince(old.actor, since_ms) || clocks.wasPausedSince(next, since_ms)) return true
  const slow_ms = old.slowAt_ms >= since_ms ? Math.max(old.slow_ms, slowRenewal_ms) : slowRenewal_ms
  const oldActs_ms = (slow_ms + retryPeriod_ms + renewDeadline_ms) / clocks.ratesSince(old.actor, since_ms).min
  return oldActs_ms + clockGrain_ms >= leaseDuration_ms / clocks.ratesSince(next, since_ms).max
}

const oneLeader = always(
  "leader-election.single-leader",
  "two instances act as leader at once only after clock skew, a pause, late responses or a missed renew deadline",
  [105], () => {
    const clocks = new Clocks()
    const leaders = new Map<string, Map<string, Leader>>()
    return (line) => {
      clocks.hear(line)
      const { actor, entity, event, at_ms } = line
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        for (const believers of leaders.values()) believers.delete(event.process)
        return undefined
      }
      const believers = leaders.get(entity)
      // client-go lets a scheduler work on while it releases the Lease. `deposed-leader-stops` bounds that.
      if (isEnd(event) || event.type === "elector.gaveUp") believers?.delete(actor)
      if (event.type === "elector.renewed") {
        const leader = believers?.get(actor)
        if (leader !== undefined && (event.took_ms >= leader.slow_ms || leader.slowAt_ms < at_ms - memory_ms)) {
          leader.slow_ms = event.took_ms
          leader.slowAt_ms = at_ms
        }
      }
      if (event.type !== "elector.acquired") return undefined
      const others = [...believers?.values() ?? []].filter((other) => !mayOverlap(other, actor, clocks, at_ms))
      const next: Leader = { actor, slow_ms: event.took_ms, slowAt_ms: at_ms }
      if (believers === undefined) leaders.set(entity, new Map([[actor, next]]))
      else believers.set(actor, next)
      return others.length === 0 ? undefined
        : `${actor} leads ${entity} at ${at_ms} ms while ${others.map((other) => other.actor).join(", ")} still does`
    }
  }, ["elector.", ...clockEvents])

const holderChangesInTime = needing(["leases", "times", "machines"], always(
  "leader-election.takeover-needs-expiry",
  "a Lease changes holder only if it was released, or unchanged for its duration on the new holder's clock", [106],
  ({ now }) => {
    const clocks = new Clocks()
    /** The initial observations of Leases, whose last change time is unknown. */
    const sights = new Set<number>()
    return (line) => {
      clocks.hear(line)
      const change = committed(line, "leases")
      if (change?.type === "object.seen") sights.add(line.seq)
      // A node Lease is not an election: any client that acts for the node may write it.
      if (change === undefined || change.object.metadata.namespace === "kube-node-lease") return undefined
      const before = now.leases.before(line)
      const holder = change.object.spec.holderIdentity ?? ""
      const last = before?.object?.spec.holderIdentity ?? ""
      if (before?.object === undefined || sights.has(before.seq)) return undefined
      if (last === "" || holder === "" || holder === last) return undefined
      const duration_ms = (before.object.spec.leaseDurationSeconds ?? 0) * 1000
      const kept_ms = line.at_ms - before.at_ms
      const waited_ms = (kept_ms + clockGrain_ms) * clocks.ratesSince(processOf(holder), before.at_ms).max
      return waited_ms >= duration_ms ? kept
        : `${holder} took ${change.key} from ${last} after ${kept_ms} ms; its duration is ${duration_ms} ms`
    }
  }, ["leases.created", "leases.seen", "leases.updated", ...clockEvents]))

const leaderElected = leadsTo("leader-election.leader-elected",
  "when no instance is leader, one eventually becomes leader", [12], () => {
    const leaders = new Map<string, Set<string>>()
    const leaderless = new Map<string, Line>()
    const gone = (actor: string, line: Line): void => {
      for (const [election, believers] of leaders) {
        if (believers.delete(actor) && believers.size === 0) leaderless.set(election, line)
      }
    }
    return {
      line: (line) => {
        const { actor, entity, event } = line
        if (event.type === "process.crashed" || event.type === "process.stopped") gone(event.process, line)
        else if (isEnd(event)) gone(actor, line)
        else if (event.type === "elector.started") {
          if (leaders.has(entity)) return
          leaders.set(entity, new Set())
          leaderless.set(entity, line)
        } else if (event.type === "elector.acquired") {
          leaders.get(entity)?.add(actor)
          leaderless.delete(entity)
        }
      },
      *open(): Iterable<Obligation> {
        for (const [entity, { at_ms: since_ms, seq }] of leaderless) {
          yield { entity, since_ms, seq, within_ms: succession_ms }
        }
      }
    }
  }, ["elector.", "process.crashed", "process.stopped"])

const leadersAreNamed = always("leader-election.holder-matches-lease",
  "an instance that reports holding a Lease matches its committed holderIdentity and leaseTransitions", [], () => {
    const held = new Set<string>()
    return (line) => {
      const { entity, event } = line
      const lease = committed(line, "leases")?.object
      if (lease !== undefined) {
        const { holderIdentity = "", leaseTransitions = 0 } = lease.spec
        held.add(`${lease.metadata.name} ${holderIdentity} ${leaseTransitions}`)
      } else if (event.type === "elector.acquired") {
        return held.has(`${entity} ${event.identity} ${event.transitions}`) ? undefined
          : `${event.identity} reported holding ${entity} after ${event.transitions} transitions, unlike any version`
      }
      return undefined
    }
  }, ["leases.created", "leases.updated", "elector.acquired"])

export const properties: ReadonlyArray<Property> = [
  oneLeader,
  losersStop,
  ...leadersRequests,
  holderChangesInTime,
  leaderElected,
  leadersAreNamed,
  atOnce({ id: "leader-election.standby-competes", says: "a standby process starts competing for its Lease immediately",
    first: { ...said("controllerManager.started", itself), ...said("schedulerProcess.started", itself),
      ...said("cloudManager.started", itself) },
    // A storage driver emits no start event first.
    second: said("elector.started", (event, line) =>
      line.actor.startsWith("csi-driver/") ? undefined : itself(event, line)) }),
  sometimes("leader-election.expired-lease-taken-over", "an instance takes over an expired Lease",
    () => ({ event }) =>
      event.type === "elector.acquired" && event.how === "expired", ["elector.acquired"]),
  sometimes("leader-election.lease-released", "a leader releases its Lease when it stops",
    () => ({ event }) => event.type === "elector.released",
    ["elector.released"])
]
