/** The pods, Services and outside hosts that a controller calls on virtual time. */
import type { Duplex } from "node:stream"
import type { Scope } from "effect"
import { uuidOn } from "#impl/http/simulated-host.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { Observer } from "#harness/modes/controller/trials/observer.ts"
import {
  Addresses,
  controllerAddress,
  type Destination,
  isLoopback
} from "#harness/modes/controller/trials/world/addresses.ts"
import { type Calls, partsOf } from "#harness/modes/controller/trials/world/calls.ts"
import { Collections } from "#harness/modes/controller/trials/world/collections.ts"
import { Contacts } from "#harness/modes/controller/trials/world/contacts.ts"
import { forward, Peer } from "#harness/modes/controller/trials/world/peer.ts"
import {
  type Answer,
  type Exchange,
  type OutgoingRequest,
  serve
} from "#harness/modes/controller/trials/world/protocols.ts"
import { dialectOf, type GivenResponse, matchesPattern, type WorldPlan } from "#harness/manifests/world-settings.ts"
import type { CallFault } from "#harness/scenario/controller-faults.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import type { Simulation } from "#harness/external/virtual-time/simulation.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

export interface WorldOptions {
  readonly plan: WorldPlan
  readonly cluster: LiveCluster
  readonly application: ApplicationState
  readonly observer: Observer
  /** The controller's. */
  readonly namespace: string
  readonly kubeconfig: string
  readonly scope: Scope.Scope
  /** Returns the fault that is aimed at this request. */
  readonly onCall: (call: { readonly request: string; readonly nth: number }) => CallFault["type"] | undefined
  readonly onFailure: (error: unknown) => void
}

interface Target {
  readonly destination: Destination
  /** "HOST:PORT", without what differs between trials. */
  readonly name: string
  readonly responses: ReadonlyArray<GivenResponse>
  /** Present if a server of the user's is there. */
  readonly connect: (() => Duplex | undefined) | undefined
}

/** ASSUMED. A request that follows its last answer at once is a long poll, and waits longer. */
const latency_ms = { usual: 5, longPoll: 500 }
const longPolls_min = 20
/** Linux gives a connection up after this time (tcp_syn_retries). */
const connect_max_ms = 127_000
const injectedError: Answer = { status: 503, body: { message: "a fault that Plimsoll injected" } }

export class World implements Network {
  readonly contacts: Contacts
  readonly #options: WorldOptions
  readonly #simulation: Simulation
  readonly #addresses: Addresses
  readonly #peers = new Map<WorldPlan["servers"][number], Peer>()
  /** By the host outside the cluster, or by the uid of the pod or Service. */
  readonly #collections = new Map<string, Collections>()
  readonly #generatedIds = new Set<string>()
  #lastAnswer = { request: "", at_ms: 0 }

  constructor(options: WorldOptions) {
    this.#options = options
    this.#simulation = options.cluster.host!
    this.contacts = new Contacts(this.#simulation.clock)
    this.#addresses = new Addresses(options.application, options.namespace)
  }

  /** Starts the user's servers. */
  async start(): Promise<void> {
    for (const server of this.#options.plan.servers) {
      if (server.command === undefined) continue
      const peer = new Peer({ ...this.#options, command: server.command, name: server.go! })
      this.#peers.set(server, peer)
      await peer.start()
    }
  }

  get #calls(): Calls {
    return this.contacts.calls
  }

  /** True once a server has answered the controller in this trial. */
  get hasAnswered(): boolean {
    return this.#lastAnswer.request !== ""
  }

  hasMadeUpIdIn(text: string): boolean {
    return text.match(/[\w-]{10,}/g)?.some((word) => this.#generatedIds.has(word)) === true
  }

  resolve(name: string): string | undefined {
    const address = this.#addresses.resolve(name)
    const plain = this.#options.observer.tracker.plain(name.replace(/\.cluster\.local\.?$/, ""))
    if (address === undefined) this.#calls.failures.set(plain, "no such host")
    else this.#calls.failures.delete(plain)
    return address
  }

  serverAt(address: string): ReturnType<Network["serverAt"]> {
    const { cluster, observer, plan } = this.#options
    const { clock } = this.#simulation
    const destination = this.#addresses.destinationAt(address)
    const { host, object, port, status } = destination
    const ownPort = cluster.webhookPorts?.get(`${host}:${port}`)
    const own = ownPort === undefined ? undefined : this.#simulation.connect(ownPort)
    if (own !== undefined) return { accept: (connection) => void connection.pipe(own).pipe(connection) }

    // A rollout changes the names of a Deployment's pods.
    const hash = object?.metadata.labels?.["pod-template-hash"] ?? ""
    const name = `${observer.tracker.plain(host).replace(`-${hash}-*`, "-*")}:${port}`
    const given = plan.servers.filter((server) =>
      [host, `${host}:${port}`].some((text) => matchesPattern(server.host, text))
    )
    const isUp = given.length > 0 ? object === undefined || status === "up" : status === "up" && plan.name !== "refuses"
    // A process often calls its own listener before that is open.
    if (!isUp && !isLoopback(host)) this.#calls.failures.set(name, status === "silent" ? "no route" : "refused")
    if (status === "silent") return { ignore: (giveUp) => void clock.after(connect_max_ms, giveUp) }
    if (!isUp) return undefined

    const remote = address.slice(0, address.lastIndexOf(":"))
    const ends = isLoopback(host) || remote.includes(":") ? undefined : { local: controllerAddress, remote }
    const peer = given.map((server) => this.#peers.get(server)).find(Boolean)
    const peerEnds = { local: ends?.remote ?? "127.0.0.1", remote: ends?.local ?? "127.0.0.1" }
    const responses = given.flatMap((server) => server.responses ?? [])
    const target = { destination, name, responses, connect: peer && (() => peer.connect(port, peerEnds)) }
    return { ...(ends && { ends }), accept: (connection) => this.#serve(connection, target, address) }
  }

  #serve(connection: Duplex, target: Target, address: string): void {
    const isGone = (): boolean => {
      const { object } = target.destination
      const now = object && this.#addresses.destinationAt(address)
      return now !== undefined && (now.status !== "up" || now.object?.metadata.uid !== object!.metadata.uid)
    }
    // A server that Plimsoll cannot speak for accepts connections too, so only a request ends an earlier failure.
    if (target.connect !== undefined) this.#calls.failures.delete(target.name)
    serve(connection, this.#simulation.clock, {
      passesHttp2: target.connect !== undefined,
      // A client keeps a connection open, but it ends with its pod.
      onRequest: (exchange) => (isGone() ? exchange.abort() : this.#onRequest(exchange, target)),
      onOther: (other) => this.#onOther(other, target)
    })
  }

  #onOther(connection: Duplex, { connect, name }: Target): void {
    const request = `CONNECT ${name}`
    const server = connect?.()
    if (server === undefined) {
      this.#calls.failures.set(name, "not HTTP")
      return void connection.destroy()
    }
    const fault = this.#options.onCall({ request, nth: this.#calls.count(request) })
    const close = (): void => [connection, server].forEach((end) => end.destroy())
    connection.on("data", (bytes: Buffer) =>
      this.#calls.addParts(request, [`bytes=${this.#plain(bytes.toString("latin1"))}`])
    )
    connection.on("close", close)
    server.on("error", close)
    if (fault === "call-error") return close()
    if (fault === "call-silence") return
    connection.pipe(server)
    if (fault === undefined) server.pipe(connection)
    else server.once("data", close)
  }

  #onRequest({ abort, answer, request: outgoing }: Exchange, target: Target): void {
    this.#calls.failures.delete(target.name)
    const { clock } = this.#simulation
    const request = `${outgoing.method} ${target.name} ${this.#plain(outgoing.path)}`
    const nth = this.#calls.count(request)
    const fault = this.#options.onCall({ request, nth })
    this.#calls.addParts(
      request,
      partsOf(outgoing).map((part) => this.#plain(part))
    )
    this.contacts.lastGuess_ms = undefined
    if (fault === "call-silence") return
    const last = this.#lastAnswer
    const isLongPoll =
      nth >= longPolls_min && last.request === request && clock.now_ms() - last.at_ms <= latency_ms.usual
    const onAnswer = (given: Answer | undefined): void => {
      this.#simulation.after(isLongPoll ? latency_ms.longPoll : latency_ms.usual, () => {
        this.#lastAnswer = { request, at_ms: clock.now_ms() }
        if (given === undefined || fault === "call-lose-answer") abort()
        else answer(given)
      })
    }
    if (fault === "call-error") return onAnswer(injectedError)
    const response = target.responses.find(
      ({ method = "*", path = "*" }) => matchesPattern(method, outgoing.method) && matchesPattern(path, outgoing.path)
    )
    if (response !== undefined) return onAnswer({ status: 200, ...response })
    if (target.connect !== undefined) return this.#forward(outgoing, target.connect(), onAnswer)
    const guess = this.#collectionsOf(target.destination).answer(outgoing)
    this.contacts.onGuess(request, guess.status < 300)
    onAnswer(guess)
  }

  #forward(
    outgoing: OutgoingRequest,
    server: Duplex | undefined,
    onAnswer: (answer: Answer | undefined) => void
  ): void {
    if (server === undefined) onAnswer(undefined)
    else forward(server, outgoing, onAnswer)
  }

  /** What is stored in a pod, or behind a Service of the controller, goes with that object and is not compared. */
  #collectionsOf({ host, object }: Destination): Collections {
    const { cluster, observer, plan } = this.#options
    const isChild = (uid: string): boolean =>
      observer.tracker.state.some((entry) => entry.uid === uid && entry.isCreated)
    const isInside = object !== undefined && (object.kind === "Pod" || isChild(object.metadata.uid))
    const key = isInside ? object.metadata.uid : host
    const collections =
      this.#collections.get(key) ??
      new Collections({
        ...dialectOf(plan.name),
        newId: () => this.#newId(),
        onChange: ({ content, generated, path }, isDeleted) => {
          // A client may send back what a server has generated, or leave it out.
          const isOwn = ([field, value]: [string, unknown]): boolean =>
            !(field in generated) && !this.#generatedIds.has(String(value))
          const own = Object.fromEntries(Object.entries(content).filter(isOwn))
          const resource = {
            host,
            uid: host + path,
            name: this.#plain(path).slice(1),
            content: isDeleted ? undefined : own
          }
          if (!isInside) observer.onOutside(resource, cluster.elapsed_ms)
        }
      })
    this.#collections.set(key, collections)
    return collections
  }

  /** Ids come from the seed, so the two first trials show where a controller keeps one. */
  #newId(): string {
    const isNumeric = dialectOf(this.#options.plan.name).hasNumericIds
    const id = isNumeric ? String(1e9 + this.#simulation.randomBytes(3).readUIntLE(0, 3)) : uuidOn(this.#simulation)
    this.#generatedIds.add(id)
    return id
  }

  #plain(text: string): string {
    return this.#options.observer.tracker.plain(
      text.replace(/[\w-]{10,}/g, (word) => (this.#generatedIds.has(word) ? "*" : word))
    )
  }
}
