/** The simulated clients of a real server, by the number of their connection. */
import type { Connection } from "#impl/ports.ts"

interface RelayClient<Frame> {
  onRequest(frame: Frame): void
  close(): void
}

export class RelayClients<Frame, Client extends RelayClient<Frame>> {
  readonly byConnection = new Map<number, Client>()
  readonly #onFrame: (connection: number, frame: Frame | undefined) => void
  #connections = 0

  /** `onFrame` gets no frame when the client has closed its connection. */
  constructor(onFrame: (connection: number, frame: Frame | undefined) => void) {
    this.#onFrame = onFrame
  }

  accept(connection: Connection, makeClient: (number: number) => Client): void {
    const number = ++this.#connections
    const client = makeClient(number)
    this.byConnection.set(number, client)
    connection.handle({
      frame: (frame: Frame) => {
        client.onRequest(frame)
        this.#onFrame(number, frame)
      },
      closed: () => {
        this.close(number)
        this.#onFrame(number, undefined)
      }
    })
  }

  close(connection: number): void {
    this.byConnection.get(connection)?.close()
    this.byConnection.delete(connection)
  }
}
