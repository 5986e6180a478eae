/** The connection between a node agent's adapter and its relay. Each message is a line of JSON. */
import { StringDecoder } from "node:string_decoder"
import { kinds, noBytes } from "#harness/external/virtual-time/protocol.ts"
import type { Carrier, Send } from "#harness/external/virtual-time/sockets.ts"

/** The adapter dials this address, which exists only in the simulation. */
export const linkAddress = "127.0.0.1:2"

export class AgentLink implements Carrier {
  readonly #onMessage: (message: object) => void
  readonly #decoder = new StringDecoder()
  #toProcess: Send | undefined
  #rest = ""

  constructor(onMessage: (message: object) => void) {
    this.#onMessage = onMessage
  }

  carry(toProcess: Send): Send {
    this.#toProcess = toProcess
    toProcess(kinds.accept, noBytes)
    return (kind, bytes) => {
      if (kind !== kinds.data) return
      const lines = (this.#rest + this.#decoder.write(bytes)).split("\n")
      this.#rest = lines.pop()!
      for (const line of lines) this.#onMessage(JSON.parse(line) as object)
    }
  }

  /** The message is dropped if the adapter has not connected yet. */
  send(message: object): void {
    this.#toProcess?.(kinds.data, Buffer.from(`${JSON.stringify(message)}\n`))
  }
}
