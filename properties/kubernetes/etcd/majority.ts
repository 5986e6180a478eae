/**
 * A connected majority gets a lasting leader, whatever happens to the other members and to the links with them. The
 * core phase cannot show this, because it heals every one-way, slow or lossy link.
 * Source: Ongaro's thesis 4.2.3, 6.2 and 9.6 (pre-vote and check-quorum).
 */
import type { Line } from "#model/events.ts"
import { electionTimeout_ms } from "#model/limits/etcd.ts"
import { elects_ms } from "#properties/kubernetes/etcd/latency.ts"
import { Links } from "#properties/kubernetes/etcd/links.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { slack_ms, slow } from "#properties/framework/history/bounds.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** Every election timer expires within two timeouts, so a leader that lasts longer has outlived all of them. */
const lasts_ms = 3 * electionTimeout_ms
/** Messages that an earlier fault delayed may still depose a leader; then an election with several split votes. */
const settles_ms = slack_ms + slow(elects_ms) + lasts_ms

interface Member {
  /** Since when it has followed its current leader, or led; Infinity while it knows no leader. */
  led_ms: number
  /** When it last had a lasting leader, or else when it started. */
  settled_ms: number
}

class Majorities {
  readonly #links = new Links()
  readonly #running = new Map<string, Member>()
  #size = 0

  /** Returns true if the event shows whether a member has a leader. */
  onEvent(line: Line): boolean {
    this.#links.onEvent(line)
    const { actor, at_ms, event } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") this.#running.delete(event.process)
    else if (event.type === "raft.recovered") {
      this.#size = event.members
      this.#running.set(actor, { led_ms: Infinity, settled_ms: at_ms })
    } else if (event.type.startsWith("raft.")) {
      const member = this.#running.get(actor)
      if (member === undefined) return false
      if (at_ms - member.led_ms >= lasts_ms) member.settled_ms = at_ms
      const hasLeader = event.type === "raft.elected" || (event.type === "raft.followed" && event.leader !== "")
      member.led_ms = hasLeader ? at_ms : Infinity
      return true
    }
    return false
  }

  /** A majority that has been connected for `settles_ms`, in which time none of its members had a lasting leader. */
  unsettled(now_ms: number): ReadonlyArray<string> | undefined {
    const since_ms = now_ms - settles_ms
    const names = [...this.#running]
      .filter(([, { led_ms, settled_ms }]) => settled_ms < since_ms && now_ms - led_ms < lasts_ms).map(([name]) => name)
    return this.#connected([], names, since_ms)
  }

  /** Extends `chosen` to a majority with candidates whose links to each other have all been fault-free. */
  #connected(
    chosen: ReadonlyArray<string>, candidates: ReadonlyArray<string>, since_ms: number
  ): ReadonlyArray<string> | undefined {
    if (chosen.length * 2 > this.#size) return chosen
    if ((chosen.length + candidates.length) * 2 <= this.#size) return undefined
    const [next, ...rest] = candidates as [string, ...string[]]
    const grown = [...chosen, next]
    const fits = grown.every((name) => this.#links.isSound(machineOf(name), machineOf(next), since_ms))
    return (fits ? this.#connected(grown, rest, since_ms) : undefined) ?? this.#connected(chosen, rest, since_ms)
  }
}

export const majority: ReadonlyArray<Property> = [
  always("etcd.connected-majority-keeps-leader",
    "a connected majority of etcd members soon has a lasting leader, whatever faults the other members have", [12],
    () => {
      const majorities = new Majorities()
      return (line) => {
        if (!majorities.onEvent(line)) return undefined
        const members = majorities.unsettled(line.at_ms)
        return members === undefined ? satisfied
          : `${members.join(", ")} have been connected for ${Math.round(settles_ms)} ms, and none of them has kept a ` +
            `leader for ${lasts_ms} ms`
      }
    }, ["raft.", "process.", "fault."], {
      trust: { taken: "that members have recovered and one leads: the core must work, as the committed Leases show" }
    })
]
