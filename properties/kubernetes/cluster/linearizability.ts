/**
 * The key operations of etcd's clients are linearizable: each appears to take effect at one moment between its
 * invocation and its response. An operation without a response may take effect at any later moment, or never.
 * Serializable reads have no such guarantee and are ignored.
 */
import { SmallMap } from "#model/objects/small-map.ts"
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import {
  beginning, search, type Configuration, type Known, type Revisions, type Unknown
} from "#properties/kubernetes/cluster/linearizability/search.ts"
import {
  always, type Always, type GiveUp, type MonitorResult, needing, type Property, satisfied, sharing, sometimes,
  type Traits
} from "#properties/framework/property.ts"

/** The most configurations searched in one window. Beyond that the key is inconclusive and no longer checked. */
const budget = 100_000

type Invoked = Extract<Line["event"], { readonly type: "kv.invoked" }>
type Returned = Extract<Line["event"], { readonly type: "kv.returned" }>

interface Pending {
  readonly op: Invoked
  readonly seq: number
}
interface Key {
  configurations: ReadonlyArray<Configuration>
  window: Array<Known>
  under_way: number
  /** The highest revision in any response of a closed window. */
  floor: number
  isGivenUp: boolean
  unknown: Array<Unknown>
}

/** Revisions are mostly consecutive, and a large run has millions, so each takes one bit. */
class RevisionSet {
  readonly #words = new Map<number, number>()

  add(revision: number): void {
    const word = Math.floor(revision / wordBits)
    this.#words.set(word, (this.#words.get(word) ?? 0) | 1 << revision - word * wordBits)
  }
  has(revision: number): boolean {
    const word = Math.floor(revision / wordBits)
    return ((this.#words.get(word) ?? 0) & 1 << revision - word * wordBits) !== 0
  }
}
const wordBits = 30

const makeKey = (): Key => ({ configurations: [beginning], window: [], under_way: 0, floor: 0,
  isGivenUp: false, unknown: [] })

const isWrite = (op: Invoked): boolean => op.kind === "put" || op.kind === "txn" || op.kind === "delete"

const kindOf = (op: Invoked, outcome: "ok" | "failed"): Known["kind"] => outcome === "failed" ? "failed"
  : op.kind === "delete" ? "delete" : isWrite(op) ? "write" : "read"

/** Tracks pending operations. `done` receives each with its response, or undefined if there will be none. */
const follow = (
  begun: (pending: Pending) => void,
  done: (pending: Pending, response: Returned | undefined, seq: number) => string | undefined
) => {
  const pending = new ByActor<Pending>()
  return (line: Line): MonitorResult => {
    const { event } = line
    if (event.type === "kv.invoked") {
      if (!event.linearizable) return undefined
      const one = { op: event, seq: line.seq }
      pending.set(line.actor, event.id, one)
      begun(one)
    } else if (event.type === "kv.returned") {
      const one = pending.take(line.actor, event.id)
      return one && (done(one, event.outcome === "unknown" ? undefined : event, line.seq) ?? satisfied)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const [name, one] of pending.of(event.process)) {
        pending.take(event.process, name)
        const wrong = done(one, undefined, line.seq)
        if (wrong !== undefined) return wrong
      }
    }
    return undefined
  }
}

const operationEvents = ["kv.", "process.crashed", "process.stopped"]

const close = (
  name: string, key: Key, changeRevisions: Revisions, configurations_max: number, giveUp: GiveUp | undefined
): string | undefined => {
  if (key.window.length === 0) return undefined
  const unknown = key.unknown
  const start = unknown.length === 0 ? key.configurations
    : key.configurations.map((one) => ({ ...one, unknown: [...one.unknown, ...unknown] }))
  const verdict = search(start, key.window, key.floor, changeRevisions, configurations_max)
  if (verdict.type === "violation") return `${name}: ${verdict.reason}`
  if (verdict.type === "outOfBudget") {
    key.isGivenUp = true
    giveUp?.(`${name}: its history is inconclusive after ${configurations_max} configurations`)
  } else key.configurations = verdict.configurations
  for (const { revision } of key.window) key.floor = Math.max(key.floor, revision)
  key.window = []
  key.unknown = []
  return undefined
}

const recordResponse = (
  key: Key, changeRevisions: RevisionSet, { op, seq: invoked }: Pending, response: Returned, returned: number
): void => {
  const outcome = response.outcome === "failed" ? "failed" : "ok"
  const kind = kindOf(op, outcome)
  if (kind === "write" || (kind === "delete" && (op.expected ?? 0) > 0)) changeRevisions.add(response.revision)
  key.window.push({ kind, expected: op.expected, modRevision: response.modRevision, revision: response.revision,
    invoked,
    returned })
}

/** A key whose window needs more than `configurations_max` configurations is reported as inconclusive. */
export const linearizable = (configurations_max: number): Always =>
  always("cluster.keys-linearizable", "operations on each etcd key are linearizable", [2], (_history, giveUp) => {
    const keys = new Map<string, Key>()
    /** The revisions of all known changes, across keys. Each revision changes one key. */
    const changeRevisions = new RevisionSet()
    let ids = 0
    return follow(
      ({ op }) => {
        const key = keys.get(op.key)
        if (key === undefined) keys.set(op.key, { ...makeKey(), under_way: 1 })
        else key.under_way++
      },
      (pending, response, seq) => {
        const { op } = pending
        const key = keys.get(op.key)!
        key.under_way--
        if (key.isGivenUp) return undefined
        if (response !== undefined) recordResponse(key, changeRevisions, pending, response, seq)
        else if (isWrite(op)) {
          key.unknown.push({ id: ids++, kind: op.kind === "delete" ? "delete" : "write", expected: op.expected,
            invoked: pending.seq })
        }
        return key.under_way > 0 ? undefined : close(op.key, key, changeRevisions, configurations_max, giveUp)
      }
    )
  }, operationEvents)

const traits: Traits = { checkedWith: "api-server" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  // A trace without the events of processes is checked too: an exit only ends the operations that were pending.
  needing(["raft"], linearizable(budget)),
  needing(["raft"], always("cluster.revisions-follow-real-time",
    "no etcd operation observes an older revision than an operation that completed before it began", [2], () => {
      let latest = 0
      let latestOf = ""
      const floors = new SmallMap<Invoked, { readonly revision: number; readonly of: string }>()
      return follow(
        ({ op }) => void floors.set(op, { revision: latest, of: latestOf }),
        ({ op }, response) => {
          const floor = floors.get(op)!
          floors.delete(op)
          if (response === undefined) return undefined
          const isNew = isWrite(op) && response.outcome === "ok" && op.kind !== "delete"
          if (response.revision > latest) {
            latest = response.revision
            latestOf = op.id
          }
          return response.revision < floor.revision || (isNew && response.revision === floor.revision)
            ? `${op.kind} ${op.key} (${op.id}) saw revision ${response.revision}, `
              + `after ${floor.of} saw ${floor.revision}`
            : undefined
        }
      )
    }, operationEvents)),

  sometimes({ id: "cluster.storage-write-outcome-unknown", says: "the outcome of an etcd write is unknown",
    each: "kv.returned", recalls: ["kv.invoked"], forgetsAt: ["kv.returned"],
    while: ({ outcome }, { last }) => {
      const invoked = last("kv.invoked")
      return outcome === "unknown" && invoked !== undefined && isWrite(invoked.event)
    } }),
  sometimes({ id: "cluster.storage-transaction-failed", says: "a conditional etcd write fails",
    each: "kv.returned", while: ({ outcome }) => outcome === "failed" })
])
