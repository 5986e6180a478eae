/**
 * The leader lease: the leader, and members in contact with it, grant no pre-vote.
 * Source: raft.go, Step (inLease, with check-quorum); Ongaro's thesis 4.2.3.
 */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { electionTimeout_ms } from "#model/limits/etcd.ts"
import { lasting, machineOf, machinesOf } from "#properties/faults.ts"
import { always, satisfied, type Property } from "#properties/property.ts"

/** A fault's effects are over once messages have flowed again for longer than a lease. */
const recovered_ms = 2 * electionTimeout_ms // ASSUMED

/** True if the fault affects one of the two machines or the link between them. */
const concerns = (fault: Fault, a: string, b: string): boolean => {
  if (!("from" in fault)) return machinesOf(fault).some((machine) => machine === a || machine === b)
  const [from, to] = [[fault.from].flat(), [fault.to].flat()]
  return (from.includes(a) && to.includes(b)) || (from.includes(b) && to.includes(a))
}

/** Tracks whether the link between two machines has been fault-free. Queries are rare, so they scan all faults. */
class Links {
  /** By id: whether the fault is active, and when it began or ended. */
  readonly #faults = new Map<number, { readonly fault: Fault; readonly isOn: boolean; readonly last_ms: number }>()
  /** The names of the paused processes. */
  readonly #paused = new Set<string>()

  onEvent({ at_ms, event }: Line): void {
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      const { fault, type } = event
      this.#faults.set(fault.id, { fault, isOn: type === "fault.injected" && lasting.has(fault.type), last_ms: at_ms })
    } else if (event.type === "process.paused") this.#paused.add(event.process)
    else if (event.type === "process.resumed" || event.type === "process.crashed") this.#paused.delete(event.process)
  }
  isSound(a: string, b: string, since_ms: number): boolean {
    if ([...this.#paused].some((process) => [a, b].includes(machineOf(process)))) return false
    for (const { fault, isOn, last_ms } of this.#faults.values()) {
      if ((isOn || last_ms > since_ms) && concerns(fault, a, b)) return false
    }
    return true
  }
}

interface Following {
  readonly leader: string
  readonly seq: number
  readonly at_ms: number
}

/** Tracks each member's leader, and when each member began to request pre-votes for its term. */
class Terms {
  /** A leader maps to itself. */
  readonly leaders = new Map<string, Following>()
  /** The first attempt in each term, since a response to an earlier attempt for the same term also counts. */
  readonly #preVotes = new Map<string, Following & { readonly term: number }>()
  readonly #links = new Links()

  onEvent(line: Line): string | undefined {
    this.#links.onEvent(line)
    const { actor, at_ms, event, seq } = line
    switch (event.type) {
      case "raft.elected":
        this.leaders.set(actor, { leader: actor, seq, at_ms })
        return undefined
      case "raft.followed":
        this.leaders.set(actor, { leader: event.leader, seq, at_ms })
        return undefined
      case "raft.electionTimedOut":
        if (this.#preVotes.get(actor)?.term !== event.term) {
          this.#preVotes.set(actor, { leader: "", seq, at_ms, term: event.term })
        }
        this.leaders.delete(actor)
        return undefined
      case "raft.quorumLost":
        this.leaders.delete(actor)
        return undefined
      case "process.crashed":
      case "process.stopped":
        this.leaders.delete(event.process)
        return undefined
      case "raft.campaigned": {
        const preVote = this.#preVotes.get(actor)
        const wrong = preVote === undefined ? undefined : event.voters.find((name) => this.#isBound(name, preVote))
        return wrong === undefined ? undefined
          : `${wrong} granted ${actor} a pre-vote for term ${event.term} while ${this.leaders.get(wrong)?.leader} ` +
            "was leader"
      }
      default:
        return undefined
    }
  }

  /** True if the voter has been the leader, or in fault-free contact with it, since before the request. */
  #isBound(voter: string, preVote: Following): boolean {
    const followed = this.leaders.get(voter)
    const leads = followed === undefined ? undefined : this.leaders.get(followed.leader)
    if (followed === undefined || leads === undefined || leads.leader !== followed.leader) return false
    if (followed.seq > preVote.seq || leads.seq > preVote.seq) return false
    return voter === followed.leader ||
      this.#links.isSound(machineOf(voter), machineOf(leads.leader), preVote.at_ms - recovered_ms)
  }
}

export const properties: ReadonlyArray<Property> = [
  always("etcd.leader-lease-blocks-votes",
    "an etcd member that is leader, or is in contact with one, grants no pre-vote to another member", [10], () => {
      const terms = new Terms()
      return (line) => terms.onEvent(line) ?? (line.event.type === "raft.campaigned" ? satisfied : undefined)
    }, ["raft.", "process.", "fault."])
]
