/** The TCP connections and listeners of one process, as streams whose bytes travel in its turns. */
import { Duplex } from "node:stream"
import { encodeEnds, type Ends, type Frame, kinds, noBytes } from "#properties/harness/virtual-time/protocol.ts"

export interface Server {
  readonly accept: (connection: Duplex) => void
  readonly ends?: Ends
}

/** An address that does not respond. It gets the function with which the kernel gives the attempt up. */
export interface Silence {
  readonly ignore: (giveUp: () => void) => void
}

/** What a process can reach, apart from its own listeners. */
export interface Network {
  /** Returns the IP address of a name, if it has one. */
  resolve(name: string): string | undefined
  /** Returns what takes a connection to "ADDRESS:PORT". Without one, the connection is refused. */
  serverAt(address: string): Server | Silence | undefined
}

const ownAddress = /^(?:127(?:\.\d+){3}|0\.0\.0\.0|\[::1?\]|):(\d+)$/

export class Sockets {
  /** The frames for the next turn. */
  readonly outgoing: Array<Frame> = []
  readonly ports = new Set<number>()
  readonly #network: Network
  readonly #connections = new Map<number, Duplex>()
  #lastId = -1

  constructor(network: Network) {
    this.#network = network
  }

  /** Connects to one of `ports`. */
  connect(port: number, ends?: Ends): Duplex {
    this.#lastId += 2
    this.#send(kinds.open, this.#lastId, Buffer.concat([Buffer.from(String(port)), encodeEnds(ends)]))
    return this.#connection(this.#lastId)
  }

  receive({ bytes, id, kind }: Frame): void {
    switch (kind) {
      case kinds.open:
        return this.#open(id, bytes.toString())
      case kinds.data:
        return void this.#connections.get(id)?.push(bytes)
      case kinds.end:
        return void this.#connections.get(id)?.push(null)
      case kinds.close:
        return this.#close(id)
      case kinds.listen:
        return void this.ports.add(id)
      case kinds.unlisten:
        return void this.ports.delete(id)
      case kinds.lookup:
        return this.#send(kinds.lookup, id, Buffer.from(this.#network.resolve(bytes.toString()) ?? ""))
    }
  }

  destroy(): void {
    this.ports.clear()
    for (const connection of this.#connections.values()) connection.destroy()
  }

  #send(kind: number, id: number, bytes = noBytes): void {
    this.outgoing.push({ kind, id, bytes })
  }

  #open(id: number, address: string): void {
    const port = Number(ownAddress.exec(address)?.[1])
    const toItself = (connection: Duplex): void => void connection.pipe(this.connect(port)).pipe(connection)
    const server: ReturnType<Network["serverAt"]> = this.ports.has(port)
      ? { accept: toItself }
      : this.#network.serverAt(address)
    if (server === undefined) return this.#send(kinds.close, id)
    if ("ignore" in server) return server.ignore(() => this.#send(kinds.close, id))
    this.#send(kinds.accept, id, encodeEnds(server.ends))
    server.accept(this.#connection(id))
  }

  /** The reader still gets the bytes that have arrived. */
  #close(id: number): void {
    const connection = this.#connections.get(id)
    if (connection?.readableEnded === true) connection.destroy()
    else connection?.once("end", () => connection.destroy()).push(null)
  }

  #connection(id: number): Duplex {
    const connection = new Duplex({
      read: () => {},
      write: (bytes: Buffer, _encoding, done) => {
        this.#send(kinds.data, id, bytes)
        done()
      },
      final: (done) => {
        this.#send(kinds.end, id)
        done()
      },
      destroy: (_error, done) => {
        this.#connections.delete(id)
        this.#send(kinds.close, id)
        done(null)
      }
    })
    this.#connections.set(id, connection)
    return connection
  }
}
