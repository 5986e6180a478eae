/**
 * The connections that a real kubelet makes to pods, for probes and hooks. Its relay sends the same request over the
 * simulated network, first to connect, and again when the kubelet has named a path.
 * Deviates: TLS is not understood, so a probe with HTTPS fails.
 */
import type { AdapterMessage, RelayMessage } from "#impl/ports/kubelet-adapter.ts"
import type { Response } from "#impl/ports/node-network.ts"
import type { Peers } from "#harness/external/server/agent-processes.ts"
import { beginsHttp2, grpcHealthServer } from "#harness/external/server/grpc-health.ts"
import { kinds, noBytes } from "#harness/external/virtual-time/protocol.ts"
import type { Carrier, Send } from "#harness/external/virtual-time/sockets.ts"

export class PodConnections implements Peers {
  readonly #toRelay: (message: AdapterMessage) => void
  readonly #waiting = new Map<number, (response: Response) => void>()
  #lastId = 0

  constructor(toRelay: (message: AdapterMessage) => void) {
    this.#toRelay = toRelay
  }

  takes(message: RelayMessage): boolean {
    if (message.type !== "probed") return false
    this.#waiting.get(message.id)?.(message.response)
    this.#waiting.delete(message.id)
    return true
  }

  serverAt(address: string): Carrier {
    return { carry: (toProcess) => this.#connect(address, toProcess) }
  }

  #connect(address: string, toProcess: Send): Send {
    const separator = address.lastIndexOf(":")
    const target = { to: address.slice(0, separator), port: Number(address.slice(separator + 1)) }
    const close = (): void => toProcess(kinds.close, noBytes)
    const request = (path: string, onAnswer: (code: number) => void): void => {
      const id = ++this.#lastId
      this.#waiting.set(id, (response) => {
        if (response.type === "answered") onAnswer(response.code)
        else if (response.type !== "timedOut") close()
      })
      this.#toRelay({ type: "probe", id, ...target, path })
    }
    request("", () => toProcess(kinds.accept, noBytes))
    const toGrpc = grpcHealthServer(
      (bytes) => toProcess(kinds.data, bytes),
      (service, answer) => request(`/${service}`, (code) => answer(code >= 200 && code < 400))
    )
    let isGrpc = false
    return (kind, bytes) => {
      if (kind !== kinds.data) return
      isGrpc ||= beginsHttp2(bytes)
      if (isGrpc) return toGrpc(bytes)
      const path = /^GET (\S+) HTTP/.exec(bytes.toString())?.[1]
      if (path === undefined) return close()
      request(path, (code) => toProcess(kinds.data, Buffer.from(`HTTP/1.1 ${code} \r\nContent-Length: 0\r\n\r\n`)))
    }
  }
}
