/** The TCP connections and listeners of one process, as streams whose bytes travel in its turns. */
import { Duplex } from "node:stream"
import { encodeEnds, type Ends, type Frame, kinds, noBytes } from "#harness/external/virtual-time/protocol.ts"

export interface Server {
  readonly accept: (connection: Duplex) => void
  readonly ends?: Ends
}

/** An address that does not respond. It gets the function with which the kernel gives the attempt up. */
export interface Silence {
  readonly ignore: (giveUp: () => void) => void
}

/** Takes the frames of one direction of a connection. */
export type Send = (kind: number, bytes: Buffer) => void

/** Carries a connection's frames elsewhere. It gets the way to the process, and returns the way from it. */
export interface Carrier {
  readonly carry: (toProcess: Send) => Send
}

/** What a process can reach, apart from its own listeners. */
export interface Network {
  /** Returns the IP address of a name, if it has one. */
  resolve(name: string): string | undefined
  /** Returns what takes a connection to "ADDRESS:PORT". Without one, the connection is refused. */
  serverAt(address: string): Server | Silence | Carrier | undefined
}

const ownAddress = /^(?:127(?:\.\d+){3}|0\.0\.0\.0|\[::1?\]|):(\d+)$/

export class Sockets {
  /** The frames for the next turn. */
  readonly outgoing: Array<Frame> = []
  readonly ports = new Set<number>()
  readonly #network: Network
  readonly #connections = new Map<number, Duplex>()
  readonly #carried = new Map<number, Send>()
  #lastId = -1

  constructor(network: Network) {
    this.#network = network
  }

  /** Connects to one of `ports`. */
  connect(port: number, ends?: Ends): Duplex {
    return this.#connection(this.#announce(port, ends))
  }

  /** Like `connect`, for a connection that is carried from elsewhere. Returns the way to the process. */
  admit(port: number, ends: Ends, fromProcess: Send): Send {
    const id = this.#announce(port, ends)
    this.#carried.set(id, fromProcess)
    return this.#wayTo(id)
  }

  /** Passes a frame of a carried connection on, which leaves Node no work. Returns false for any other frame. */
  forward({ bytes, id, kind }: Frame): boolean {
    const send = kind >= kinds.data && kind <= kinds.close ? this.#carried.get(id) : undefined
    if (send === undefined) return false
    if (kind === kinds.close) this.#carried.delete(id)
    send(kind, bytes)
    return true
  }

  receive(frame: Frame): void {
    if (this.forward(frame)) return
    const { bytes, id, kind } = frame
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

  #announce(port: number, ends: Ends | undefined): number {
    this.#lastId += 2
    this.#send(kinds.open, this.#lastId, Buffer.concat([Buffer.from(String(port)), encodeEnds(ends)]))
    return this.#lastId
  }

  #wayTo(id: number): Send {
    return (kind, bytes) => {
      if (kind === kinds.close) this.#carried.delete(id)
      this.#send(kind, id, bytes)
    }
  }

  #open(id: number, address: string): void {
    const port = Number(ownAddress.exec(address)?.[1])
    const toItself = (connection: Duplex): void => void connection.pipe(this.connect(port)).pipe(connection)
    const server: ReturnType<Network["serverAt"]> = this.ports.has(port)
      ? { accept: toItself }
      : this.#network.serverAt(address)
    if (server === undefined) return this.#send(kinds.close, id)
    if ("ignore" in server) return server.ignore(() => this.#send(kinds.close, id))
    if ("carry" in server) return void this.#carried.set(id, server.carry(this.#wayTo(id)))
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
