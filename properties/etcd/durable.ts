/**
 * etcd/durable: a committed entry is on the disks of a majority, and was counted by the leader that created it.
 *
 * A wrong commit rule loses data only if a crash falls into a window of milliseconds, but it is visible on the disks at
 * once. A leader counts replicas only for entries of its own term; earlier entries are committed with them.
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", section 5.4.2.
 */
import type { Line } from "#model/events.ts"
import { always, satisfied, type Property, sometimes } from "#properties/property.ts"

/**
 * By index: the entry's term, negated if the member accepted it in a later term. That term's leader can have counted
 * only the members that accepted the entry in its own term.
 */
type Disk = Array<number>
const hasEntry = (disk: Disk | undefined, index: number, term: number): boolean => {
  const storedTerm = disk?.[index]
  return storedTerm !== undefined && Math.abs(storedTerm) === term
}

type Persisted = Extract<Line["event"], { readonly type: "entry.persisted" }>

class Disks {
  #members = 0
  readonly #disks = new Map<string, Disk>()
  #committed = 0

  /** Returns the index and term of an entry that is applied for the first time. */
  onEvent({ actor, event }: Line): { readonly index: number; readonly term: number } | undefined {
    switch (event.type) {
      case "raft.recovered":
        this.#members = event.members
        return undefined
      case "member.dataLost":
        this.#disks.delete(actor)
        return undefined
      case "entry.persisted":
        this.#persisted(actor, event)
        return undefined
      case "wal.began":
        if (event.found !== true) this.#replaced(actor, event.index)
        return undefined
      case "entry.applied": {
        const isFirst = event.index > this.#committed
        if (isFirst) this.#committed = event.index
        return isFirst && this.areRecorded ? event : undefined
      }
      default:
        return undefined
    }
  }

  /** False for a trace without disk events, which shows nothing about durability. */
  get areRecorded(): boolean {
    return this.#disks.size > 0
  }

  #persisted(actor: string, { from, inTerm, term, to }: Persisted): void {
    let disk = this.#disks.get(actor)
    if (disk === undefined) this.#disks.set(actor, disk = [])
    let isOther = false
    for (let index = from; index <= to; index++) {
      const storedTerm = disk[index]
      if (storedTerm !== undefined && Math.abs(storedTerm) !== term) isOther = true
      disk[index] = inTerm === undefined || storedTerm === term ? term : -term
    }
    // A conflict truncates the later entries. Entries recovered after a crash are no conflict.
    if (isOther) disk.length = to + 1
  }

  /** A received snapshot replaces the whole log. The entries that it covers were checked when first applied. */
  #replaced(actor: string, index: number): void {
    const disk = this.#disks.get(actor) ?? []
    while (disk.length <= index) disk.push(0)
    disk.length = index + 1
    this.#disks.set(actor, disk)
  }

  #isMajority(has: (disk: Disk) => boolean): boolean {
    let count = 0
    for (const disk of this.#disks.values()) if (has(disk)) count++
    return count * 2 > this.#members
  }
  isOn(member: string, index: number, term: number): boolean {
    return hasEntry(this.#disks.get(member), index, term)
  }
  isDurable(index: number, term: number): boolean {
    return this.#isMajority((disk) => hasEntry(disk, index, term))
  }
  /** True if the entry or a later one is on a majority whose members each accepted it in its own term. */
  isCountedByItsLeader(index: number): boolean {
    for (const one of this.#disks.values()) {
      for (let at = index; at < one.length; at++) {
        const term = Math.abs(one[at]!)
        if (this.#isMajority((disk) => disk[at] === term)) return true
      }
    }
    return false
  }
}
const hears = ["entry.", "raft.recovered", "member.dataLost", "wal.began"]

export const durable: ReadonlyArray<Property> = [
  always("etcd.applied-entry-on-majority", "an entry that an etcd member applies is on the disks of a majority",
    [11], () => {
      const disks = new Disks()
      return (line) => {
        const applied = disks.onEvent(line)
        if (applied === undefined) return undefined
        return disks.isDurable(applied.index, applied.term) ? satisfied
          : `${line.actor} applied entry ${applied.index} of term ${applied.term}, which is not on a majority of disks`
      }
    }, hears),
  always("etcd.applied-entry-matches-wal", "an entry that an etcd member applies matches the entry on its own disk",
    [11], () => {
      const disks = new Disks()
      return (line) => {
        disks.onEvent(line)
        const { actor, event } = line
        if (event.type !== "entry.applied" || !disks.areRecorded) return undefined
        return disks.isOn(actor, event.index, event.term) ? satisfied
          : `${actor} applied entry ${event.index} of term ${event.term}, which is not on its own disk`
      }
    }, hears),
  always("etcd.commit-needs-current-term",
    "an entry from an earlier term is committed only together with an entry of the leader's term", [11], () => {
      const disks = new Disks()
      return (line) => {
        const applied = disks.onEvent(line)
        if (applied === undefined) return undefined
        return disks.isCountedByItsLeader(applied.index) ? satisfied
          : `${line.actor} applied entry ${applied.index} of term ${applied.term}, which reached a majority only in ` +
            "later terms, before any entry of those terms did"
      }
    }, hears),
  sometimes({ id: "etcd.earlier-term-entries-replicated",
    says: "an etcd member receives entries of an earlier term from a later leader",
    each: "entry.persisted", while: ({ from, inTerm }) => inTerm !== undefined && from > 1 })
]
