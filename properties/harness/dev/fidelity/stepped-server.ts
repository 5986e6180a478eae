/**
 * A simulated API server and its etcd behind the HTTPS server of `serve`, with a client. Simulated time passes only
 * while a request waits for its response, or on demand.
 */
import type { IncomingMessage } from "node:http"
import { Agent, request as httpsRequest } from "node:https"
import { text } from "node:stream/consumers"
import { Effect } from "effect"
import * as apiServer from "#impl/api-server.ts"
import { type CallResult, Transport } from "#impl/client/transport.ts"
import * as etcd from "#impl/etcd.ts"
import { builtInApiResource } from "#impl/http/api-resources.ts"
import type { Backend } from "#impl/http/backend.ts"
import { listen } from "#impl/http/server.ts"
import type { Request } from "#impl/ports/api.ts"
import { Network, Process } from "#impl/ports.ts"
import { World } from "#impl/sim/world.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { epoch_ms, requestTimeout_ms } from "#model/limits.ts"
import type { Recorded } from "#harness/dev/fidelity/recorded-requests.ts"

/** Time for members and caches to come up before the first request. */
const warmUp_ms = 20_000
const machine = "cp-0"
const resources = builtInResources.map(builtInApiResource)

/** Takes one request at a time, and no watch. Discovery has the built-in resources only. */
class SteppedBackend implements Backend {
  readonly #world = new World({ seed: 1, freeze: true })
  /** The Unix time at simulated time 0. */
  readonly #zero_ms: number
  #client: { readonly process: Process["Service"]; readonly transport: Transport } | undefined
  #id = 0
  /** Why the simulation cannot go on. The HTTP handler would turn a thrown error into a Status. */
  failure: unknown

  constructor(start_ms: number) {
    const world = this.#world
    this.#zero_ms = start_ms - warmUp_ms
    world.addMachine({ name: machine, role: "control-plane", capacity: {}, labels: {} })
    world.machines.get(machine)!.jumpClock(this.#zero_ms - epoch_ms)
    world.addProcess({ name: "etcd/0", machine, program: etcd.program({ members: ["etcd/0"], id: "etcd/0" }) })
    world.addProcess({ name: "api-server/0", machine, program: apiServer.program({ id: 0, etcdEndpoints: ["etcd/0"],
      serviceRange: "10.96.0.0/16", securePort: 18_010, resources: builtInResources }) })
    world.addBalancer("api-server", ["api-server/0"])
    world.addProcess({ name: "driver/0", machine, program: Effect.gen({ self: this }, function* () {
      const process = yield* Process
      this.#client = { process, transport: new Transport(process, yield* Network, "api-server", "driver") }
      return yield* Effect.never
    }) })
    world.start()
    world.run(warmUp_ms)
  }

  resources(): ReturnType<Backend["resources"]> {
    return resources
  }

  committed(resource: string): ReturnType<Backend["committed"]> {
    // These only decide whether a request carries its user for admission.
    if (/webhookconfigurations$|admissionpolicies$/.test(resource)) return new Map()
    throw this.failure = new Error(`a replay does not follow the commits of ${resource}`)
  }

  now_ms(): number {
    return this.#zero_ms + this.#world.now_ms
  }

  send(_userAgent: string, request: Request): ReturnType<Backend["send"]> {
    const { process, transport } = this.#client!
    let result: CallResult | undefined
    // As in a served cluster, the request has no undefined fields.
    const stored = JSON.parse(JSON.stringify(request)) as Request
    process.fork(Effect.map(transport.call(this.#id++, stored, request.verb, { timeout_ms: requestTimeout_ms }),
      (answer) => void (result = answer)))
    const isDone = (): boolean => result !== undefined || this.#world.panics.length > 0
    while (!isDone()) this.#world.run(this.#world.now_ms + 0.1)
    this.failure ??= this.#world.panics[0]?.error
      ?? (result?.type === "unsent" || result?.type === "unknown" ? new Error(`no answer: ${result.type}`) : undefined)
    return { result: Promise.resolve(result ?? { type: "unsent" }), cancel: () => {} }
  }

  advance(by_ms: number): Promise<void> {
    if (by_ms > 0) this.#world.run(this.#world.now_ms + by_ms)
    return Promise.resolve()
  }
}

export type Sent = Pick<Recorded, "at_ms" | "method" | "path" | "type" | "accept" | "body" | "userAgent">
export type Answered = Pick<Recorded, "code" | "warning" | "answer">

export interface SteppedServer {
  /** Sends the request at its time, or now if that has passed. Rejects if the API server throws or does not answer. */
  readonly send: (sent: Sent) => Promise<Answered>
  readonly close: () => void
}

/** The cluster's clock starts at the Unix time `start_ms`. */
export const steppedServer = async (start_ms: number): Promise<SteppedServer> => {
  const [backend, server] = [new SteppedBackend(start_ms), await listen(0)]
  server.serve(backend)
  const agent = new Agent({ ca: server.certificate, keepAlive: true })
  const send = async ({ accept, at_ms, body = "", method, path, type, userAgent = "" }: Sent): Promise<Answered> => {
    await backend.advance(at_ms - backend.now_ms())
    const bytes = Buffer.from(typeof body === "string" ? body : JSON.stringify(body))
    const headers = { authorization: `Bearer ${server.token}`, accept: accept || "application/json",
      "content-type": type || "application/json", "content-length": bytes.length, "user-agent": userAgent }
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      httpsRequest(server.url, { agent, method, path, headers }, resolve).on("error", reject).end(bytes))
    const answer = await text(response)
    if (backend.failure !== undefined) throw backend.failure
    return { code: response.statusCode!, warning: response.headers.warning ?? "",
      answer: response.headers["content-type"]?.includes("json") ? JSON.parse(answer) : answer }
  }
  return { send, close: server.close }
}
