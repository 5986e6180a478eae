/**
 * Presents real etcd members to the properties of etcd. A member has recovered when it first answers, and its status
 * says who leads. The terms, votes and indexes of those events are unknown, and no property that is checked reads them.
 */
import type { Line } from "#model/events.ts"
import type { ObservedEtcdEvent } from "#model/events/etcd-observed.ts"

type Role = Extract<ObservedEtcdEvent, { readonly type: "member.reported" }>["role"]

const roleEvents: Readonly<Record<Role, Line["event"]>> = {
  leader: { type: "raft.elected", term: 0, voters: [] },
  follower: { type: "raft.followed", term: 0, leader: "another member" },
  leaderless: { type: "raft.followed", term: 0, leader: "" }
}

export class ExternalEtcd {
  /** The properties follow the members' processes by themselves. */
  readonly runsSince_ms = 0
  /** False until a member has answered. */
  hasStarted = false
  #members = 0
  readonly #recovered = new Set<string>()

  /** Returns the events that the properties receive in place of this one. */
  translate(line: Line): ReadonlyArray<Line> {
    const { actor, event } = line
    if (event.type === "run.started") this.#members = event.etcds
    if (event.type === "process.started") this.#recovered.delete(event.process)
    if (event.type !== "member.reported") return [line]
    this.hasStarted = true
    const role = { ...line, event: roleEvents[event.role] }
    if (this.#recovered.has(actor)) return [role]
    this.#recovered.add(actor)
    const unknown = { term: 0, vote: "", lastIndex: 0, applied: 0, appliedTerm: 0, revision: 0 }
    return [{ ...line, event: { type: "raft.recovered", ...unknown, members: this.#members } }, role]
  }
}
