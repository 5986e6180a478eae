/** etcd keeps its leader while no fault is active, and members keep their durable state. latency.ts checks latency. */
import { noLeaderWatchCancel_ms } from "#model/limits/etcd.ts"
import { leads_ms } from "#properties/framework/history/fault-free.ts"
import { always, type MonitorResult, satisfied, type Property } from "#properties/framework/property.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"

export const healthEvents = ["run.started", "phase.began", "fault.injected", "process.", "member.dataLost"]

export const healthy: ReadonlyArray<Property> = [
  // PreVote and CheckQuorum (etcd-io/raft raft.go) keep a rejoining member from deposing a healthy leader.
  always({ id: "etcd.healthy-leader-stable", invariants: [12], says: "etcd keeps its leader while no fault is active",
    trust: { taken: "that a member lost its data, after which the cluster never counts as healthy: that requires a "
      + "replaced disk" },
    each: ["raft.electionTimedOut", "raft.quorumLost", "etcdWatch.canceled", "entry.applied"],
    while: (_, { at_ms, history }) => history.faultFree.hadLasted(leads_ms, at_ms),
    check: (event) => event.type === "entry.applied" || (event.type === "etcdWatch.canceled"
      ? event.reason !== "noLeader" || "cancelled a watch for lack of a leader while no fault was active"
      : `reported ${event.type} in term ${event.term} while no fault was active`) }),

  always("etcd.vote-was-requested", "a vote that an etcd member recovers from its log was requested by a candidate",
    [10], () => {
      const candidacies = new Set<string>()
      return ({ actor, event }) => {
        if (event.type === "raft.campaigned") candidacies.add(`${event.term} ${actor}`)
        if (event.type !== "raft.recovered" || event.vote === "" || event.vote === actor) return undefined
        return candidacies.has(`${event.term} ${event.vote}`) ? satisfied
          : `${actor} recovered a vote for ${event.vote} in term ${event.term}, in which that member was no candidate`
      }
    }, ["raft."], { trust: "stated" }),

  // Invariant 113: synced data survives. Only a replaced disk is empty, and only a lost page cache tears the log.
  always("etcd.data-loss-needs-fault",
    "an etcd member loses synced data only after a disk fault, and unsynced data only after a machine reset",
    [113], () => {
      const machineOf = new Map<string, string>()
      const members = new Set<string>()
      /** Machines with a replaced disk, until their member has a log again. */
      const emptied = new Set<string>()
      const lostMemory = new Set<string>()
      /** By member: a torn tail stays on disk, and is found at each start until the log grows. */
      const tears = new Map<string, string>()
      return ({ actor, event }) => {
        switch (event.type) {
          case "process.started":
            machineOf.set(event.process, actor)
            return undefined
          case "machine.diskReplaced":
            emptied.add(actor)
            return undefined
          case "machine.powerLost":
          case "machine.panicked":
          case "machine.reset":
          case "machine.poweredOff":
            lostMemory.add(actor)
            return undefined
          case "member.bootstrapped":
          case "member.recovered":
            members.add(actor)
            for (const exempt of [emptied, lostMemory]) exempt.delete(machineOf.get(actor) ?? "")
            return undefined
          case "member.dataLost":
            // A member that stopped before its first record was durable finds an empty disk too.
            if (event.reason === "empty" && !members.has(actor)) return undefined
            return event.reason === "empty" && emptied.has(machineOf.get(actor) ?? "") ? satisfied
              : `${actor} found its data ${event.reason}, although its disk kept everything that was synced`
          case "wal.truncated": {
            const tear = `${event.cut} torn records after ${event.records}`
            if (lostMemory.has(machineOf.get(actor) ?? "")) tears.set(actor, tear)
            return tears.get(actor) === tear ? satisfied
              : `${actor} found ${tear}, although its machine was not reset since the log was last read`
          }
          default:
            return undefined
        }
      }
    }, ["process.started", "machine.", "member.", "wal.truncated"], { trust: "stated" }),

  // Source: etcd's WithRequireLeader, which API servers use: a leaderless member must cancel its watches.
  always("etcd.leaderless-watch-cancelled", "an etcd member without a leader cancels its watches within a bounded time",
    [5], () => {
      const leaderless_ms = new Map<string, number>()
      /** By member and watch: when it was opened. */
      const openWatches = new Map<string, Map<string, number>>()
      const checkDeadline = (actor: string, clock_ms: number): MonitorResult => {
        const lasts_ms = clock_ms - (leaderless_ms.get(actor) ?? clock_ms)
        const watches = openWatches.get(actor)?.size ?? 0
        return watches === 0 || lasts_ms <= noLeaderWatchCancel_ms + request_ms ? satisfied
          : `${actor} has had no leader for ${Math.round(lasts_ms)} ms and still serves ${watches} watches`
      }
      return ({ actor, clock_ms, entity, event }) => {
        switch (event.type) {
          case "raft.electionTimedOut":
          case "raft.quorumLost":
            if (!leaderless_ms.has(actor)) leaderless_ms.set(actor, clock_ms)
            break
          case "raft.elected":
            leaderless_ms.delete(actor)
            return undefined
          case "raft.followed":
            if (event.leader !== "") leaderless_ms.delete(actor)
            return undefined
          case "etcdWatch.opened":
            openWatches.set(actor, (openWatches.get(actor) ?? new Map()).set(entity, clock_ms))
            return undefined
          case "etcdWatch.canceled":
          case "etcdWatch.closed": {
            const isForLeader = event.type === "etcdWatch.canceled" && event.reason === "noLeader"
            // A member that has long had no leader cancels a new watch at once.
            const isNew = clock_ms - (openWatches.get(actor)?.get(entity) ?? clock_ms) <= request_ms
            const result = isForLeader && !isNew ? checkDeadline(actor, clock_ms) : undefined
            openWatches.get(actor)?.delete(entity)
            return result
          }
          case "process.resumed":
            // Its timers were paused with it. It uses its machine's clock.
            if (leaderless_ms.has(event.process)) leaderless_ms.set(event.process, clock_ms)
            return undefined
          case "process.crashed":
          case "process.stopped":
            for (const byMember of [leaderless_ms, openWatches]) byMember.delete(event.process)
            return undefined
          default:
            return undefined
        }
        // Only a member that times out certainly has no leader: a new leader acts before its election is recorded.
        return checkDeadline(actor, clock_ms)
      }
    }, ["raft.", "etcdWatch.", "process."], {
      trust: { unchecked: "that it has no leader: heartbeats emit no events, so a partitioned member that never "
        + "times out is not checked" }
    })
]
