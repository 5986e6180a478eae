/** A server of the user's, which runs beside the controller on the same clock. */
import { request as httpRequest } from "node:http"
import type { Duplex } from "node:stream"
import { Effect, Scope } from "effect"
import type { Answer, OutgoingRequest } from "#harness/modes/controller/trials/world/protocols.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import type { VirtualProcess } from "#harness/external/virtual-time/process.ts"
import type { Ends } from "#harness/external/virtual-time/protocol.ts"

export interface PeerOptions {
  readonly command: ReadonlyArray<string>
  /** Its package, as the user named it. */
  readonly name: string
  readonly cluster: LiveCluster
  readonly kubeconfig: string
  readonly scope: Scope.Scope
  readonly onFailure: (error: unknown) => void
}

const start_max_ms = 60_000
/** These describe one connection, and the message is sent again in one piece. */
const ownHeaders = ["connection", "keep-alive", "transfer-encoding", "expect"]

const passedOn = (headers: OutgoingRequest["headers"]): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !ownHeaders.includes(name))) as Record<string, string>

export class Peer {
  readonly #options: PeerOptions
  readonly #log = new LogExcerpt()
  #process: VirtualProcess | undefined
  #hasFailed = false

  constructor(options: PeerOptions) {
    this.#options = options
  }

  /** Resolves when the server listens, or has failed. */
  async start(): Promise<void> {
    const { cluster, command, kubeconfig, scope } = this.#options
    const launch = cluster.host!.launch({
      command,
      kubeconfig,
      backend: cluster,
      isPeer: true,
      onLine: (text) => this.#log.add(text),
      onExit: (how) => this.#fail(`exited ${how}`)
    })
    const started = await cluster.clock.onHost(() => Effect.runPromise(Scope.provide(launch, scope)))
    this.#process = started
    const began_ms = cluster.clock.now_ms()
    await cluster.clock.until(() => started.sockets.ports.size > 0 || this.#hasFailed, start_max_ms)
    if (cluster.clock.now_ms() - began_ms >= start_max_ms) this.#fail("listens on no TCP port")
  }

  /** A server with one port gets the connections to every port, so that it may choose any. */
  connect(port: number, ends: Ends): Duplex | undefined {
    const { sockets } = this.#process!
    const chosen = sockets.ports.size === 1 ? [...sockets.ports][0]! : port
    return sockets.ports.has(chosen) ? sockets.connect(chosen, ends) : undefined
  }

  #fail(cause: string): void {
    const { name, onFailure } = this.#options
    this.#hasFailed = true
    onFailure(new BadInput({ message: [`the server ${name} ${cause}`, ...this.#log.lines].join("\n  ") }))
  }
}

/** Deviates: An answer is passed on when it is complete, so a stream over HTTP/1 arrives at its end. */
export const forward = (
  connection: Duplex,
  request: OutgoingRequest,
  onAnswer: (answer: Answer | undefined) => void
): void => {
  const { body, headers, method, path, query } = request
  const target = query.size === 0 ? path : `${path}?${query.toString()}`
  const outgoing = httpRequest({ method, path: target, headers: passedOn(headers), createConnection: () => connection })
  outgoing.on("error", () => onAnswer(undefined))
  outgoing.on("response", (response) => {
    const chunks: Array<Buffer> = []
    response.on("error", () => onAnswer(undefined))
    response.on("data", (chunk: Buffer) => chunks.push(chunk))
    response.on("end", () => {
      onAnswer({ status: response.statusCode!, headers: passedOn(response.headers), body: Buffer.concat(chunks) })
    })
  })
  outgoing.end(body)
}
