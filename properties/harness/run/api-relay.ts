/**
 * The simulated side of a real API server. It takes the connections of all clients while the server is ready, hands
 * their requests to the process, and returns its responses. A replay gives it the recorded responses.
 */
import type { Connection } from "#impl/ports.ts"
import type { ClientFrame, Request, ServerFrame } from "#impl/ports/api.ts"
import type { ServerOutput } from "#harness/generate/server-output.ts"
import { type Observation, observationOf, type Observe, type Removal } from "#harness/run/api-relay/observation.ts"
import { RelayClients } from "#harness/run/relay-clients.ts"
import { type Incarnation, StandIn } from "#harness/run/stand-in.ts"

/** Is called inside the simulation, so it must not act on the cluster. Without a frame, the client has gone. */
export type RequestListener = (connection: number, frame: ClientFrame | undefined) => void

/** The events are no steps of the simulated API server's charts, so they have a chart of the run. */
const observerOn = ({ journal }: Incarnation, entity: string): Observe => {
  const wrote = journal.wrote as (chart: string, entity: string, event: object, state: string) => void
  return (event) => wrote("run.apiServer", entity, event, "observed")
}

interface Pending {
  /** As a commit names it. */
  readonly name: string
  readonly request: Request
  readonly observation: Observation | undefined
}

class Client {
  readonly #number: number
  readonly #connection: Connection
  readonly #incarnation: Incarnation
  readonly #pending = new Map<number, Pending>()

  constructor(number: number, connection: Connection, incarnation: Incarnation) {
    this.#number = number
    this.#connection = connection
    this.#incarnation = incarnation
  }

  onRequest(frame: ClientFrame): void {
    if (frame.type === "cancel") return this.#end(frame.id)
    const { id, request, sender, userAgent } = frame
    const observe = observerOn(this.#incarnation, `${this.#number}/${id}`)
    this.#pending.set(id, { name: `${sender}.${id}`, request, observation: observationOf(request, userAgent, observe) })
  }

  onRemoval(event: Removal): void {
    for (const { name, observation } of this.#pending.values())
      if (name === event.request) observation?.onRemoval?.(event)
  }

  respond(frame: ServerFrame): void {
    const pending = this.#pending.get(frame.id)
    if (pending === undefined) return
    const { observation, request } = pending
    observation?.onFrame(frame)
    this.#connection.send(frame, `${request.verb} ${request.resource}`)
    if (frame.type !== "watching" && frame.type !== "event") this.#end(frame.id)
  }

  close(): void {
    for (const id of this.#pending.keys()) this.#end(id)
    this.#connection.close()
  }

  #end(id: number): void {
    this.#pending.get(id)?.observation?.onEnd?.()
    this.#pending.delete(id)
  }
}

export class ApiRelay {
  readonly standIn: StandIn
  /** Absent in a replay. */
  listener: RequestListener | undefined
  readonly #clients = new RelayClients<ClientFrame, Client>((number, frame) => this.listener?.(number, frame))

  constructor(name: string) {
    this.standIn = new StandIn(name, (incarnation) => {
      this.#clients.byConnection.clear()
      observerOn(incarnation, name)({ type: "apiServer.started" })
    })
    this.standIn.acceptors.push((connection, incarnation) => {
      this.#clients.accept(connection, (number) => new Client(number, connection, incarnation))
      return true
    })
  }

  /** Receives each committed removal of an object. */
  onRemoval(event: Removal): void {
    for (const client of this.#clients.byConnection.values()) client.onRemoval(event)
  }

  /** The server's process has given this output. */
  deliver(output: ServerOutput): void {
    const incarnation = this.standIn.latest!
    const observe = observerOn(incarnation, this.standIn.name)
    incarnation.process.after(0, () => {
      switch (output.type) {
        case "frame":
          return this.#clients.byConnection.get(output.connection)?.respond(output.frame)
        case "ready":
          this.standIn.listen(incarnation)
          return observe({ type: "apiServer.becameReady" })
        case "unready":
          incarnation.network.unlisten()
          return observe({ type: "apiServer.becameUnready" })
        case "disconnected":
          incarnation.network.unlisten()
          for (const connection of this.#clients.byConnection.keys()) this.#clients.close(connection)
          return
        case "exited":
          return this.standIn.exit()
      }
    })
  }
}
