/**
 * Latency bounds for etcd: the time of its messages and disk writes while no fault is active, and its timeouts while
 * process crashes are the only faults.
 */
import type { Line } from "#model/events.ts"
import { electionTimeout_ms, heartbeat_ms, requestTimeout_ms } from "#model/limits/etcd.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { healthEvents } from "#properties/kubernetes/etcd/health.ts"
import type { History } from "#properties/framework/history.ts"
import { leads_ms } from "#properties/framework/history/fault-free.ts"
import { always, satisfied, type Exemption, type Property } from "#properties/framework/property.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"

/** Some round trips and writes to a disk, each of a few milliseconds. */
const work_ms = 50 // ASSUMED
/**
 * The next heartbeat repairs a message that was deferred or reordered: it carries the commit index and the latest read,
 * and discovers what a follower lacks (raft.go, bcastHeartbeat and MsgHeartbeatResp).
 */
const repaired_ms = 2 * heartbeat_ms + work_ms

/** The same bound, once for the response and once for the progress notification after it. */
const copied_ms = 2 * repaired_ms

/** Of this many consecutive operations, most must not need a heartbeat. */
const batchSize = 10 // ASSUMED
/** Concurrent operations may all wait for one heartbeat by chance; waiting for this many is systematic. */
const heartbeats_min = 3 // ASSUMED

/** Counts the operations that needed a heartbeat. Reports a violation if most did, across several heartbeats. */
class Batch {
  #count = 0
  #late = 0
  /** A lower bound on the distinct heartbeats: an operation that began after the previous one ended needed another. */
  #heartbeats = 0
  #last_ms = -Infinity

  isLate(since_ms: number, at_ms: number): boolean {
    this.#count++
    if (at_ms - since_ms > work_ms) {
      this.#late++
      if (since_ms >= this.#last_ms) {
        this.#heartbeats++
        this.#last_ms = at_ms
      }
    }
    if (this.#count < batchSize) return false
    const isBroken = this.#late * 2 > batchSize && this.#heartbeats >= heartbeats_min
    this.#count = 0
    this.#late = 0
    this.#heartbeats = 0
    return isBroken
  }
}

const batchOf = (batches: Map<string, Batch>, name: string): Batch => {
  const batch = batches.get(name) ?? new Batch()
  batches.set(name, batch)
  return batch
}

/**
 * A member responds to a write when it applies the write's entry. If its leader's snapshot covers that entry, the write
 * times out. A burst can put a healthy follower that far behind. A read waits only for an index, so it is not exempt.
 * Source: server/etcdserver/server.go applyAll, applySnapshot, applyEntryNormal, etcd v3.6.8.
 */
const skipped: Exemption = { name: "entry-skipped-by-snapshot" }

interface Call {
  readonly at_ms: number
  readonly key: string
  readonly isWrite: boolean
  mayBeSkipped: boolean
}

const prompt: ReadonlyArray<Property> = [
  // Source: etcd.io/docs/v3.6/op-guide/performance: a request takes a round trip and a write, not a timer.
  always("etcd.healthy-response-prompt", "a healthy etcd responds without waiting for a heartbeat or timeout",
    [12, 114], ({ faultFree }) => {
      const batches = new Map<string, Batch>()
      const invoked = new ByActor<Call>()
      return ({ actor, at_ms, event }) => {
        if (event.type === "kv.invoked") {
          const isWrite = event.kind !== "get" && event.kind !== "range"
          invoked.set(actor, event.id, { at_ms, key: event.key, isWrite, mayBeSkipped: false })
        } else if (event.type === "snapshot.installed") {
          for (const [, , open] of invoked) open.mayBeSkipped ||= open.isWrite && at_ms - open.at_ms <= repaired_ms
        }
        if (event.type !== "kv.returned") return undefined
        const call = invoked.take(actor, event.id)
        if (call === undefined || !faultFree.wasSettled(call.at_ms)) return undefined
        if (call.mayBeSkipped && event.outcome === "unknown") return skipped
        const took_ms = at_ms - call.at_ms
        if (took_ms > repaired_ms || event.outcome === "unknown") {
          return `a request for ${call.key} at ${actor} ended with outcome ${event.outcome} after ` +
            `${Math.round(took_ms)} ms; expected a response within ${repaired_ms} ms`
        }
        return batchOf(batches, actor).isLate(call.at_ms, at_ms)
          ? `most of the last ${batchSize} responses at ${actor} waited for a heartbeat` : satisfied
      }
    }, ["kv.", "snapshot.installed"], {
      trust: { taken: "that it installed a snapshot: the snapshot must match the committed state" }
    }),

  // A linearizable read asks etcd for its newest revision, and waits until the watch cache has reached it.
  always({ id: "etcd.consistent-read-prompt", invariants: [25, 114],
    says: "a healthy API server answers a consistent read without waiting for a timer",
    each: ["read.served", "read.refused"], recalls: ["read.requested"], forgetsAt: ["read.served", "read.refused"],
    while: (_, { history, last }) =>
      last("read.requested")?.event.mode === "consistent"
        && history.faultFree.wasSettled(last("read.requested")!.at_ms),
    check: (_, { at_ms, last }) => {
      const took_ms = at_ms - last("read.requested")!.at_ms
      return took_ms <= copied_ms
        || `served a consistent read after ${Math.round(took_ms)} ms; expected at most ${copied_ms} ms`
    } }),

  always("etcd.apply-prompt", "a healthy etcd member applies committed entries without waiting for a heartbeat",
    [12], ({ faultFree }) => {
      const batches = new Map<string, Batch>()
      let newest = 0
      let newest_ms = 0
      return ({ actor, at_ms, event }) => {
        if (event.type !== "entry.applied") return undefined
        if (event.index > newest) {
          newest = event.index
          newest_ms = at_ms
          return undefined
        }
        // Only the newest entry is tracked. A member that is further behind is caught when it applies that entry.
        if (event.index < newest || !faultFree.wasSettled(newest_ms)) return undefined
        const took_ms = at_ms - newest_ms
        if (took_ms > repaired_ms) {
          return `${actor} applied entry ${newest} ${Math.round(took_ms)} ms after the first member; ` +
            `expected at most ${repaired_ms} ms`
        }
        return batchOf(batches, actor).isLate(newest_ms, at_ms)
          ? `${actor} waited for a heartbeat with most of its last ${batchSize} entries` : satisfied
      }
    }, ["entry.applied"], {
      trust: { taken: "that a member lost its data, after which the cluster never counts as healthy: that requires "
        + "a replaced disk" }
    })
]

/** Tracks which members run, and since when, in runs whose only faults end processes. */
class Survivors {
  readonly since_ms = new Map<string, number>()
  size = 0

  onEvent(line: Line): void {
    const { actor, at_ms, event } = line
    if (event.type === "raft.recovered") {
      this.size = event.members
      this.since_ms.set(actor, at_ms)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") this.since_ms.delete(event.process)
  }
}

/** True if there was no other fault than the end of a process, or the effects of all faults are over. */
const isElseWell = ({ faultFree, faults }: History, at_ms: number): boolean =>
  faults.areOnly("process.crash", "process.restart") ? at_ms >= leads_ms : faultFree.wasSettled(at_ms)

/** A dial is retried after at most 8 s (gRPC's backoff), and in-flight requests have ended. */
const connected_ms = 20_000 // ASSUMED
/** Some split votes; each costs an election timeout, which is random in [1, 2) of it. */
export const elects_ms = 10 * electionTimeout_ms // ASSUMED

const bounded: ReadonlyArray<Property> = [
  // Source: etcd's ReqTimeout (server/config, 3.8): 5 s for the disk and two elections; then the request has failed.
  always("etcd.uncommitted-write-times-out", "a write that etcd cannot commit fails after its timeout",
    [12], (history) => {
      const survivors = new Survivors()
      const invoked = new ByActor<{ readonly at_ms: number; readonly key: string }>()
      return (line) => {
        survivors.onEvent(line)
        const { actor, at_ms, event } = line
        if (event.type === "kv.invoked" && event.kind !== "get" && event.kind !== "range") {
          const isConnected = [...survivors.since_ms.values()].some((since_ms) => at_ms - since_ms > connected_ms)
          if (isConnected) invoked.set(actor, event.id, { at_ms, key: event.key })
          return undefined
        }
        if (event.type !== "kv.returned") return undefined
        const call = invoked.take(actor, event.id)
        if (call === undefined || !isElseWell(history, call.at_ms) || !isElseWell(history, at_ms)) return undefined
        const took_ms = at_ms - call.at_ms
        return took_ms <= requestTimeout_ms + request_ms ? satisfied
          : `a write of ${call.key} at ${actor} ended only after ${Math.round(took_ms)} ms; ` +
            `the timeout is ${requestTimeout_ms} ms`
      }
    }, [...healthEvents, "raft.recovered", "kv."], {
      trust: { taken: "that a member has recovered: every etcd request must get a response or time out in any case" }
    }),

  always("etcd.dead-leader-replaced", "a majority of etcd members elects a new leader soon after its leader dies",
    [12], (history) => {
      const survivors = new Survivors()
      const leading = new Set<string>()
      /** Since when a majority has run without a leader. */
      let since_ms: number | undefined
      return (line) => {
        survivors.onEvent(line)
        const { actor, at_ms, event } = line
        if (event.type === "raft.elected") leading.add(actor)
        else if (event.type === "raft.followed" || event.type === "raft.quorumLost") leading.delete(actor)
        else if (event.type === "process.crashed" || event.type === "process.stopped") leading.delete(event.process)
        const isOwed = leading.size === 0 && survivors.since_ms.size * 2 > survivors.size && isElseWell(history, at_ms)
        const isElectedLate = event.type === "raft.elected" && at_ms - (since_ms ?? at_ms) > elects_ms
        if ((!isOwed && !isElectedLate) || event.type === "raft.recovered" || event.type.startsWith("process.")) {
          since_ms = isOwed ? at_ms : undefined
          return undefined
        }
        since_ms ??= at_ms
        return at_ms - since_ms <= elects_ms ? satisfied
          : `${[...survivors.since_ms.keys()].join(", ")} have had no leader for ${Math.round(at_ms - since_ms)} ms`
      }
    }, [...healthEvents, "raft."], {
      trust: { taken: "that members have recovered and one leads: the core must work, as the committed Leases show" }
    })
]

/**
 * The properties above wait for the API servers to connect, and judge a request when it returns. Most runs of etcd
 * alone have a fault before that. Their clients send only on an open connection, so a leader is all that a read needs.
 */
const readIsAnswered = always("etcd.read-answered-promptly",
  "before any fault, etcd answers a direct client's read within 1 s while every member has a leader", [12],
  (history) => {
    const led = new Set<string>()
    const reads = new ByActor<number>()
    let members = Infinity
    return ({ actor, at_ms, event }) => {
      if (!history.justBefore(() => history.faultFree.isSinceStart)) return undefined
      for (const [client, id, since_ms] of reads) {
        if (at_ms - since_ms > request_ms) return `read ${id} of ${client} had no response for ${at_ms - since_ms} ms`
      }
      if (event.type === "kv.returned") return reads.take(actor, event.id) === undefined ? undefined : satisfied
      if (event.type === "kv.invoked") {
        const isDirectRead = event.kind === "get" && !actor.startsWith("api-server/")
        if (isDirectRead && led.size === members) reads.set(actor, event.id, at_ms)
      } else if (event.type === "raft.recovered") members = event.members
      else if (event.type === "raft.elected" || (event.type === "raft.followed" && event.leader !== "")) led.add(actor)
      else {
        led.delete(actor)
        for (const [client] of Array.from(reads)) reads.forget(client)
      }
      return undefined
    }
  }, ["kv.", "raft.", "fault.injected"], {
    trust: { taken: "that a member has no leader: a connected majority must soon have a lasting one" }
  })

export const properties: ReadonlyArray<Property> = [...prompt, ...bounded, readIsAnswered]
