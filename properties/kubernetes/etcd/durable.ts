/**
 * etcd/durable: a committed entry is on the disks of a majority, and was counted by the leader that created it.
 *
 * A wrong commit rule loses data only if a crash falls into a window of milliseconds, but it is visible on the disks at
 * once. A leader counts replicas only for entries of its own term; earlier entries are committed with them.
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", section 5.4.2.
 */
import type { Line } from "#model/events.ts"
import { always, satisfied, type Property, sometimes } from "#properties/framework/property.ts"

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

  #persisted(actor: string, { found, from, inTerm, term, to }: Persisted): void {
    let disk = this.#disks.get(actor)
    if (disk === undefined) this.#disks.set(actor, disk = [])
    let isOther = false
    for (let index = from; index <= to; index++) {
      const storedTerm = disk[index]
      if (storedTerm !== undefined && Math.abs(storedTerm) !== term) isOther = true
      disk[index] = inTerm === undefined || storedTerm === term ? term : -term
    }
    // A write replaces all later entries. The log found after a crash comes in ranges, so there only a conflict does.
    if (isOther || found !== true) disk.length = to + 1
  }

  /** A received snapshot replaces the whole log. The entries that it covers were checked when first applied. */
  #replaced(actor: string, index: number): void {
    const disk = this.#disks.get(actor) ?? []
    while (disk.length <= index) disk.push(0)
    disk.length = index + 1
    this.#disks.set(actor, disk)
  }

  #isMajority(has: (disk: Disk) => boolean, others = 0): boolean {
    let count = others
    for (const disk of this.#disks.values()) if (has(disk)) count++
    return count * 2 > this.#members
  }
  isOn(member: string, index: number, term: number): boolean {
    return hasEntry(this.#disks.get(member), index, term)
  }
  lastIndex(member: string): number {
    return (this.#disks.get(member)?.length ?? 1) - 1
  }
  /** `others`: how many members count although the entry is not on their disks. */
  isDurable(index: number, term: number, others = 0): boolean {
    return this.#isMajority((disk) => hasEntry(disk, index, term), others)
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

/** Follows the applied entries through the writes that overwrite a log. */
class Overwrites {
  readonly #disks = new Disks()
  /** By index: the term of the applied entry. */
  readonly #terms: Array<number> = []
  /** By member: the entries up to here count as kept. A snapshot covers them, or a fault has taken the whole disk. */
  readonly #exempt = new Map<string, number>()

  onEvent(line: Line): string | typeof satisfied | undefined {
    const { actor, event } = line
    if (event.type === "wal.began") this.#exempt.set(actor, event.index)
    else if (event.type === "member.dataLost") this.#exempt.set(actor, Infinity)
    const overwritten = event.type === "entry.persisted" && event.found !== true
      ? this.#lastAppliedOn(actor, event.from) : undefined
    const applied = this.#disks.onEvent(line)
    if (applied !== undefined) this.#terms[applied.index] = applied.term
    if (event.type !== "entry.persisted") return undefined
    return overwritten === undefined || this.#isKept(overwritten) ? satisfied
      : `${actor} dropped committed entry ${overwritten} from its log by writing entries ${event.from} to ` +
        `${event.to}, so that it is no longer on a majority of disks`
  }

  /** The last applied entry from index `from` on that is on the member's disk. */
  #lastAppliedOn(member: string, from: number): number | undefined {
    for (let index = Math.min(this.#terms.length - 1, this.#disks.lastIndex(member)); index >= from; index--) {
      if (this.#disks.isOn(member, index, this.#terms[index] ?? NaN)) return index
    }
    return undefined
  }
  #isKept(index: number): boolean {
    const term = this.#terms[index]!
    const others = [...this.#exempt].filter(([member, upTo]) => upTo >= index && !this.#disks.isOn(member, index, term))
    return this.#disks.isDurable(index, term, others.length)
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
    }, hears, {
      trust: { taken: "the contents of its disk: a crash reveals them, and it must then have kept what it applied" }
    }),
  always("etcd.committed-entry-stays-on-majority",
    "a committed entry stays on the disks of a majority when an etcd member overwrites its log", [11], () => {
      const overwrites = new Overwrites()
      return (line) => overwrites.onEvent(line)
    }, hears, {
      trust: { taken: "the contents of its disk: a crash reveals them, and it must then have kept what it applied" }
    }),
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
    }, hears, {
      trust: { taken: "the contents of its disk: a crash reveals them, and it must then have kept what it applied" }
    }),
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
    }, hears, {
      trust: { unchecked: "the term in which it accepted an entry: messages between members emit no events" }
    }),
  sometimes({ id: "etcd.earlier-term-entries-replicated",
    says: "an etcd member receives entries of an earlier term from a later leader",
    each: "entry.persisted", while: ({ from, inTerm }) => inTerm !== undefined && from > 1 })
]
