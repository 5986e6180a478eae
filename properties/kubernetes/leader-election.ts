/** Properties of leader election, which does not provide fencing. Invariants 105, 106. */
import type { Line } from "#model/events.ts"
import { isSameToStandby } from "#model/leader-election.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import type { Lease } from "#model/objects/lease.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { elected_ms, reconnected_ms } from "#properties/framework/history/bounds.ts"
import { Clocks } from "#properties/framework/history/clocks.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import { processOf } from "#properties/kubernetes/leader-election/electors.ts"
import { overlap } from "#properties/kubernetes/leader-election/overlap.ts"
import { ofElectors } from "#properties/kubernetes/leader-election/unelected.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { atOnce, keyed } from "#properties/framework/order.ts"
import { itself } from "#properties/framework/order/keys.ts"
import {
  alsoKnownAs, always, leadsTo, needing, type Obligation, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/framework/property.ts"

const holderOf = ({ spec }: Lease): string => spec.holderIdentity ?? ""

/** The last earlier version of the Lease in which a standby can observe a change. */
const lastChangeBefore = (now: History["now"], { entity, seq }: Line): Version<Lease> | undefined =>
  now.leases.versions(entity).findLast((version, index, all) => version.seq < seq
    && (index === 0 || !isSameToStandby(all[index - 1]!.object!.spec, version.object!.spec)))

const electsLeader = ({ processes }: History) => {
  /** By Lease; undefined while it has a leader. */
  const elections = new Map<string, Obligation | undefined>()
  return {
    line: ({ at_ms: since_ms, entity, event, seq }: Line): number => {
      if (event.type === "elector.started" && !elections.has(entity)) elections.set(entity, undefined)
      let opened = 0
      for (const [lease, open] of elections) {
        if (processes.leaderOf(lease) !== undefined) elections.set(lease, undefined)
        else if (open === undefined) {
          const detail = "has no leader"
          elections.set(lease, { objects: [refOfKey("Lease", `kube-system/${lease}`)],
            entity: lease, detail, since_ms, seq, within_ms: reconnected_ms + elected_ms })
          opened++
        }
      }
      return opened
    },
    open: () => [...elections.values()].filter((open) => open !== undefined)
  }
}

/** Remembers the holders itself, since the history keeps only the recent versions of a Lease. */
const matchesLease = () => {
  const terms = new Set<string>()
  return (line: Line) => {
    const { entity, event } = line
    const lease = committed(line, "leases")?.object
    if (lease !== undefined) terms.add(`${lease.metadata.name} ${holderOf(lease)} ${lease.spec.leaseTransitions ?? 0}`)
    if (event.type !== "elector.acquired") return undefined
    return terms.has(`${entity} ${event.identity} ${event.transitions}`) ? satisfied
      : `${event.identity} reported holding ${entity} after ${event.transitions} transitions, unlike any version`
  }
}

const traits: Traits = { checkedWith: "controller-manager", releasedBy: ["leases/spec"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...overlap,
  needing(["leases", "times", "machines"], always({
    id: "leader-election.takeover-needs-expiry", invariants: [106],
    says: "a Lease changes holder only if it was released, or unchanged for its duration on the new holder's clock",
    each: "leases.updated", recalls: ["object.seen"], uses: [Clocks],
    // A node Lease is not an election: any client that acts for the node may write it.
    while: (lease, { previous }) => holderOf(lease) !== holderOf(previous) && holderOf(lease) !== ""
      && holderOf(previous) !== "" && lease.metadata.namespace !== "kube-node-lease",
    unless: [{ name: "changed-before-trace",
      reason: "The Lease's last renewal came before the trace began, so its time is unknown.",
      when: (_, { last, line, now }) => lastChangeBefore(now, line)?.seq === last("object.seen")?.seq }],
    check: (lease, { at_ms, history, line, now, previous }) => {
      const changed_ms = lastChangeBefore(now, line)!.at_ms
      const duration_ms = (previous.spec.leaseDurationSeconds ?? 0) * 1000
      const { max } = history.part(Clocks).ratesSince(processOf(holderOf(lease)), changed_ms)
      return (at_ms - changed_ms + clockGrain_ms) * max >= duration_ms || `passed from ${holderOf(previous)} to `
        + `${holderOf(lease)} after ${at_ms - changed_ms} ms, expected its duration of ${duration_ms} ms`
    }
  })),
  alsoKnownAs(["controller-manager.leader-elected"], leadsTo("leader-election.leader-elected",
    "when no instance is leader, one eventually becomes leader", [12, 105],
    electsLeader, ["elector.", "process.crashed", "process.stopped"], {
      trust: { taken: "that it competes and leads: a standby competes at once, the history names the holder, and "
        + "the core must work" }, within: reconnected_ms + elected_ms })),
  always("leader-election.holder-matches-lease",
    "an instance that reports holding a Lease matches its committed holderIdentity and leaseTransitions", [],
    matchesLease, ["leases.created", "leases.updated", "elector.acquired"], { trust: "stated" }),
  ofElectors(atOnce({ id: "leader-election.standby-competes",
    says: "a standby process starts competing for its Lease immediately",
    trust: "stated", needsAddonElections: true,
    first: { ...keyed("controllerManager.started", itself), ...keyed("schedulerProcess.started", itself),
      ...keyed("cloudManager.started", itself) },
    // A storage driver emits no start event first.
    second: keyed("elector.started", (event, line) =>
      line.actor.startsWith("csi-driver/") ? undefined : itself(event, line)) })),
  sometimes({ id: "leader-election.expired-lease-taken-over", says: "an instance takes over an expired Lease",
    each: "elector.acquired", while: ({ how }) => how === "expired" }),
  sometimes({ id: "leader-election.lease-released", says: "a leader releases its Lease when it stops",
    each: "elector.released" })
])
