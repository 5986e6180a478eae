/**
 * The leader lease: the leader, and members in contact with it, grant no pre-vote.
 * Source: raft.go, Step (inLease, with check-quorum); Ongaro's thesis 4.2.3.
 */
import type { Line } from "#model/events.ts"
import { electionTimeout_ms } from "#model/limits/etcd.ts"
import { Links } from "#properties/kubernetes/etcd/links.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** A fault's effects are over once messages have flowed again for longer than a lease. */
const recovered_ms = 2 * electionTimeout_ms // ASSUMED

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
    }, ["raft.", "process.", "fault."], {
      trust: { taken: "that the voter timed out: its chart checks the time, and a healthy cluster has no elections" }
    })
]
