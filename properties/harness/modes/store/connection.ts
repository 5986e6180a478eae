/** One connection to the store. A broken connection stays broken, and its calls fail. */
import type { Socket } from "node:net"
import { Duplex } from "node:stream"
import { type MethodName, methodOf } from "#harness/external/real-etcd/api.ts"
import { GrpcClient, type GrpcStream } from "#harness/external/real-etcd/grpc.ts"
import type { Journal } from "#harness/modes/store/journal.ts"
import { connectTo, type Launch } from "#harness/modes/store/process.ts"

/** A store that is silent for this long may be starved by a busy host, so the run is inconclusive. */
export const silence_s = 60

export interface Reply<Response> {
  readonly response?: Response
  readonly error?: string
}

export interface StreamReply<Response> {
  readonly messages: ReadonlyArray<Response>
  readonly error?: string | undefined
  /** The gRPC status code. A stream that broke has none. */
  readonly status?: string | undefined
}

/**
 * Given a socket, Node's HTTP/2 session reads it natively, and runs promise callbacks while it parses a frame. Node can
 * abort if such a callback closes a stream (nodejs/node#38964). With any other duplex, the callbacks run after the
 * parser has returned.
 */
const dial = (launch: Launch): Duplex => {
  let socket: Socket | undefined
  const follow = (connected: Socket): void => {
    socket = connected.setNoDelay()
    socket.on("data", (chunk) => duplex.push(chunk))
    socket.on("error", () => {}).on("close", () => duplex.destroy())
  }
  const duplex = new Duplex({
    // Writes and the destruction wait for this.
    construct: (done) =>
      void connectTo(launch)
        .then(follow, () => void duplex.destroy())
        .then(() => done()),
    read: () => {},
    write: (chunk: Buffer, _encoding, done) => void socket?.write(chunk, done),
    final: () => void socket?.destroy(),
    destroy: (_error, done) => {
      socket?.destroy()
      done()
    }
  })
  return duplex
}

export class Connection {
  isOpen = true
  readonly #grpc: GrpcClient
  readonly #journal: Journal
  readonly #onClose = new Set<() => void>()

  constructor(launch: Launch, journal: Journal) {
    this.#journal = journal
    this.#grpc = new GrpcClient(dial(launch), () => this.close())
  }

  /** Throws RunEnded if the run has ended before the call. */
  call<Response>(method: MethodName, request: object): Promise<Reply<Response>> {
    return this.#await<Reply<Response>>(method, {}, (finish) => {
      this.#grpc.call<Response>(methodOf(method, "bytes"), request, (response, error) => {
        if (error !== undefined) finish({ error })
        else finish(response === undefined ? {} : { response })
      })
    })
  }

  /** The same for a method that responds with a stream. */
  collect<Response>(method: MethodName, request: object): Promise<StreamReply<Response>> {
    return this.#await<StreamReply<Response>>(method, { messages: [] }, (finish) => {
      this.#grpc.collect<Response>(methodOf(method, "bytes"), request, (messages, error, status) =>
        finish({ messages, error, status })
      )
    })
  }

  /** `broken` is the result if the connection closes first. */
  #await<Result>(
    method: MethodName,
    broken: Result,
    send: (finish: (result: Result) => void) => void
  ): Promise<Result> {
    this.#journal.ended.throwIfAborted()
    return new Promise((resolve) => {
      const giveUp = (): void => this.#journal.end(`the store did not answer a ${method} request within ${silence_s} s`)
      const timer = setTimeout(giveUp, silence_s * 1_000)
      const finish = (result: Result): void => {
        clearTimeout(timer)
        this.#onClose.delete(fail)
        resolve(result)
      }
      const fail = (): void => finish(broken)
      if (!this.isOpen) return fail()
      this.#onClose.add(fail)
      send(finish)
    })
  }

  watch<Response>(onResponse: (response: Response) => void, onEnd: () => void): GrpcStream<object> {
    this.#onClose.add(onEnd)
    if (!this.isOpen) onEnd()
    const afterParser = (response: Response): void => queueMicrotask(() => onResponse(response))
    return this.#grpc.stream(methodOf("watch", "bytes"), afterParser, onEnd)
  }

  close(): void {
    this.isOpen = false
    this.#grpc.close()
    for (const notify of this.#onClose) notify()
    this.#onClose.clear()
  }
}
