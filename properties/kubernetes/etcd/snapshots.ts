/**
 * Snapshots stand for exactly the entries that they replace, and compaction leaves no member behind.
 * Source: Ongaro's thesis 5.1; etcd-io/raft storage.go (Compact) and node.go (ReportSnapshot); etcd's
 * server/etcdserver/server.go (applySnapshot, snapshot), v3.6.
 */
import type { Line } from "#model/events.ts"
import { keyDigest } from "#model/events/etcd-snapshot.ts"
import { snapshotResponse_ms } from "#model/limits/etcd.ts"
import { changeOf, memberEvents, Members, revisionEvents } from "#properties/kubernetes/etcd/history.ts"
import { elects_ms } from "#properties/kubernetes/etcd/latency.ts"
import { slack_ms, slow } from "#properties/framework/history/bounds.ts"
import {
  always, leadsTo, satisfied, sometimes, type Obligation, type Property
} from "#properties/framework/property.ts"

type Content = Omit<Extract<Line["event"], { readonly type: "snapshot.taken" }>, "type">

/** What the store must contain after each entry, from the committed changes and the first application of the entry. */
class CommittedStates {
  /** The digest of each key that exists. */
  readonly #keys = new Map<string, number>()
  #digest = 0
  /** By index. */
  readonly #terms = [0]
  readonly #revisions = [1]
  readonly #digests = [0]

  onEvent(line: Line): void {
    const { event } = line
    const change = changeOf(line)
    if (change !== undefined) {
      const digest = event.type === "object.deleted" ? 0 : keyDigest(change.key, change.revision)
      this.#digest = (this.#digest - (this.#keys.get(change.key) ?? 0) + digest) >>> 0
      if (event.type === "object.deleted") this.#keys.delete(change.key)
      else this.#keys.set(change.key, digest)
    } else if (event.type === "entry.applied") this.#note(event.index, event.term, event.revision)
    else if (event.type === "raft.recovered") this.#note(event.applied, event.appliedTerm, event.revision)
  }
  /** Recovery reports only the last entry that it applies, so the ones before it may stay unknown. */
  #note(index: number, term: number, revision: number): void {
    if (index < this.#terms.length) return
    this.#terms[index] = term
    this.#revisions[index] = revision
    this.#digests[index] = this.#digest
  }
  /** How the snapshot differs from the committed state, if it does. */
  difference({ digest, index, revision, term }: Content): string | undefined {
    if (index >= this.#terms.length) return "which no member has applied"
    const [dueTerm, dueRevision] = [this.#terms[index], this.#revisions[index]]
    if (dueTerm === undefined) return undefined
    if (term !== dueTerm || revision !== dueRevision) {
      return `with term ${term} and revision ${revision}; expected term ${dueTerm} and revision ${dueRevision}`
    }
    return digest === this.#digests[index] ? undefined : `whose keys differ from those of revision ${revision}`
  }
}

const safety: ReadonlyArray<Property> = [
  always("etcd.snapshot-matches-committed-state", "an etcd snapshot contains exactly the committed state at its index",
    [11], () => {
      const states = new CommittedStates()
      return (line) => {
        states.onEvent(line)
        const { actor, event } = line
        if (!event.type.startsWith("snapshot.") || !("digest" in event && "term" in event)) return undefined
        const difference = states.difference(event)
        return difference === undefined ? satisfied
          : `${actor} reported ${event.type} at entry ${event.index}, ${difference}`
      }
    }, [...revisionEvents, "entry.applied", "raft.recovered", "snapshot."], { trust: "stated" }),

  always("etcd.compaction-covered-by-snapshot",
    "an etcd member drops entries from its log or its WAL only up to a snapshot that it has saved", [11], () => {
      const saved = new Map<string, number>()
      return ({ actor, event }) => {
        if (event.type === "snapshot.saved" || event.type === "snapshot.loaded") saved.set(actor, event.index)
        if (event.type !== "snapshot.walReleased" && event.type !== "snapshot.logCompacted"
          && event.type !== "wal.began") return undefined
        const covered = saved.get(actor) ?? 0
        return event.index <= covered ? satisfied
          : `${actor} reported ${event.type} at entry ${event.index}, but its snapshot ends at entry ${covered}`
      }
    }, ["snapshot.", "wal.began"], { trust: "stated" }),

  always("etcd.snapshot-survives-restart",
    "an etcd member that has released its WAL for a snapshot restarts with at least that state", [11], () => {
      const released = new Map<string, number>()
      return ({ actor, event }) => {
        if (event.type === "snapshot.walReleased") released.set(actor, event.index)
        const index = released.get(actor)
        if (event.type !== "raft.recovered" || index === undefined) return undefined
        return event.applied >= index ? satisfied
          : `${actor} recovered the state at entry ${event.applied}, but had released its WAL up to entry ${index}`
      }
    }, ["snapshot.walReleased", "raft.recovered"], { trust: "stated" }),

  always("etcd.applied-index-monotonic", "a snapshot never takes the applied index of a running etcd member back", [11],
    () => {
      const members = new Members()
      return (line) => {
        const { actor, event } = line
        const applied = members.applied.get(actor) ?? 0
        members.onEvent(line)
        if (event.type !== "snapshot.installed") return undefined
        return event.index > applied ? satisfied
          : `${actor} installed a snapshot at entry ${event.index} after it had applied entry ${applied}`
      }
    }, ["raft.recovered", "entry.applied", "snapshot.installed"], { trust: "stated" })
]

/** An election, and a snapshot that is sent again because the first was lost before the faults ended. */
const caughtUp_ms = slow(elects_ms + snapshotResponse_ms) + slack_ms

const catchesUp = leadsTo("etcd.lagging-member-caught-up",
  "an etcd member whose next entry another member has compacted eventually applies it or installs a snapshot", [12],
  () => {
    const members = new Members()
    /** By member: the compaction that first passed its applied index. */
    const passed = new Map<string, Pick<Line, "at_ms" | "seq"> & { readonly index: number }>()
    return {
      line: (line) => {
        members.onEvent(line)
        const { at_ms, event, seq } = line
        if (event.type !== "snapshot.logCompacted") return 0
        let premises = 0
        for (const [member, applied] of members.applied) {
          if (applied >= event.index || applied < (passed.get(member)?.index ?? 0)) continue
          passed.set(member, { at_ms, seq, index: event.index })
          premises++
        }
        return premises
      },
      open: (): ReadonlyArray<Obligation> => !members.canWork ? [] : [...passed]
        .filter(([member, { index }]) => members.isFree(member) && members.applied.get(member)! < index)
        .map(([entity, compaction]) => {
          const { at_ms: since_ms, seq } = compaction.at_ms >= members.since.at_ms ? compaction : members.since
          return { objects: [], entity, since_ms, seq, within_ms: caughtUp_ms }
        })
    }
  }, [...memberEvents, "snapshot.logCompacted"], {
    trust: { taken: "that members have recovered and one leads: the core must work, as the committed Leases show" },
      within: caughtUp_ms })

/** A member's process ends between the event `begin` and the release of its WAL. */
const interrupted = (id: string, says: string, begin: "snapshot.taken" | "snapshot.received"): Property =>
  sometimes(id, says, () => {
    const saving = new Set<string>()
    return ({ actor, event }) => {
      if (event.type === begin) saving.add(actor)
      else if (event.type === "snapshot.walReleased") saving.delete(actor)
      return (event.type === "process.crashed" || event.type === "process.stopped") && saving.delete(event.process)
    }
  }, [begin, "snapshot.walReleased", "process.crashed", "process.stopped"])

const reached: ReadonlyArray<Property> = [
  sometimes({ id: "etcd.member-caught-up-by-snapshot", says: "an etcd member installs its leader's snapshot",
    each: "snapshot.installed" }),
  sometimes({ id: "etcd.member-restarted-from-snapshot", says: "an etcd member restarts from a snapshot",
    each: "snapshot.loaded" }),
  interrupted("etcd.crash-while-taking-snapshot", "an etcd member goes down while it saves its own snapshot",
    "snapshot.taken"),
  interrupted("etcd.crash-while-receiving-snapshot", "an etcd member goes down while it saves its leader's snapshot",
    "snapshot.received")
]

export const snapshots: ReadonlyArray<Property> = [...safety, catchesUp, ...reached]
