/**
 * The simulated side of a real etcd member. It takes the connections of the rig's clients, hands their frames to the
 * process, and journals the watches as the process answers. A replay gives it the recorded answers.
 */
import type { Connection } from "#impl/ports.ts"
import type { ClientFrame } from "#impl/ports/etcd.ts"
import type { Event, EventOf, StoreChange } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { configMap } from "#harness/generate/operations/etcd-values.ts"
import { byRevision } from "#harness/run/etcd-relay/by-revision.ts"
import type { KeyChange, MemberFrame, MemberOutput } from "#harness/generate/member-output.ts"
import { RelayClients } from "#harness/run/relay-clients.ts"
import { type Incarnation, StandIn } from "#harness/run/stand-in.ts"

/** Is called inside the simulation, so it must not act on the cluster. Without a frame, the client has gone. */
export type ClientListener = (connection: number, frame: ClientFrame | undefined) => void

/** The journal's type knows only the charts of components, and the events of the run itself have none. */
type WriteOfRun = (chart: string, entity: string, event: Event, state: string) => void

interface Watch {
  readonly request: Extract<ClientFrame, { readonly type: "watch" }>
  state: "opening" | "fresh" | "live"
}

/** The committed values, which all members' relays share. */
export type Store = Map<string, ApiObject>

class Client {
  readonly #number: number
  readonly #connection: Connection
  readonly #incarnation: Incarnation
  readonly #watches = new Map<number, Watch>()

  constructor(number: number, connection: Connection, incarnation: Incarnation) {
    this.#number = number
    this.#connection = connection
    this.#incarnation = incarnation
  }

  onRequest(frame: ClientFrame): void {
    if (frame.type === "watch") this.#watches.set(frame.id, { request: frame, state: "opening" })
    else if (frame.type === "watchCancel") this.#closeWatch(frame.id)
  }

  respond(frame: MemberFrame): void {
    if (frame.type !== "response") {
      const watch = this.#watches.get(frame.id)
      if (watch === undefined) return
      this.#journalWatch(watch, frame)
    }
    this.#connection.send(frame, frame.type)
  }

  close(): void {
    for (const id of this.#watches.keys()) this.#closeWatch(id)
    this.#connection.close()
  }

  #closeWatch(id: number): void {
    const state = this.#watches.get(id)?.state ?? "opening"
    if (state !== "opening") this.#wrote(id, { type: "etcdWatch.closed" }, "closed")
    this.#watches.delete(id)
  }

  #wrote(id: number, event: EventOf<"etcdWatch">, state: Watch["state"] | "canceled" | "closed"): void {
    this.#incarnation.journal.wrote("etcd.watch", `${this.#number}/${id}`, event, state)
  }

  #journalWatch(watch: Watch, frame: Exclude<MemberFrame, { readonly type: "response" }>): void {
    const { id, prefix, startRevision } = watch.request
    if (frame.type === "watchCreated") {
      const { revision } = frame
      watch.state = "fresh"
      this.#wrote(
        id,
        { type: "etcdWatch.opened", client: this.#connection.peer, prefix, startRevision, revision },
        "fresh"
      )
    } else if (frame.type === "watchCanceled") {
      if (frame.reason === "closed") return this.#closeWatch(id)
      this.#watches.delete(id)
      this.#wrote(
        id,
        { type: "etcdWatch.canceled", reason: frame.reason, compactRevision: frame.compactRevision },
        "canceled"
      )
    } else {
      watch.state = "live"
      if (frame.events.length === 0) {
        const { mayPredateWatch, revision } = frame
        this.#wrote(id, { type: "etcdWatch.progressed", revision, ...(mayPredateWatch && { mayPredateWatch }) }, "live")
      }
      for (const { events, revision } of byRevision(frame.events)) {
        this.#wrote(id, { type: "etcdWatch.sent", revision, keys: events.map(({ kv }) => kv.key) }, "live")
      }
    }
  }
}

export class EtcdRelay {
  readonly standIn: StandIn
  /** Absent in a replay. */
  listener: ClientListener | undefined
  readonly #store: Store
  readonly #clients = new RelayClients<ClientFrame, Client>((number, frame) => this.listener?.(number, frame))

  constructor(name: string, store: Store) {
    this.#store = store
    this.standIn = new StandIn(name)
    this.standIn.acceptors.push((connection, incarnation) => {
      this.#clients.accept(connection, (number) => new Client(number, connection, incarnation))
      return true
    })
  }

  /** The member's process has given this output. */
  deliver(output: MemberOutput): void {
    const { journal, process } = this.standIn.latest!
    if (output.type === "committed") {
      return journal.committed(
        output.revision,
        output.changes.map((change) => this.#commit(change))
      )
    }
    process.after(0, () => {
      switch (output.type) {
        case "frame":
          return this.#clients.byConnection.get(output.connection)?.respond(output.frame)
        case "closed":
          return this.#clients.close(output.connection)
        case "observed":
          return (journal.wrote as WriteOfRun)("run.etcdMember", process.name, output.event, "observed")
        case "exited":
          return this.standIn.exit()
      }
    })
  }

  #commit({ key, value, ...origin }: KeyChange): StoreChange {
    const previous = this.#store.get(key)
    if (value !== undefined) {
      this.#store.set(key, value as ApiObject)
      return { key, value: value as ApiObject, previous, ...origin }
    }
    this.#store.delete(key)
    // A broken member may delete a key that does not exist, which a property must report.
    return { key, value, previous: previous ?? (configMap(key, "absent") as ApiObject), ...origin }
  }
}
