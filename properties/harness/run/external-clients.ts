/**
 * The process that sends the requests of clients outside the simulator. It is their only way into a run. A live session
 * and its replay do the same with each input: run the cluster up to its time, then hand it over.
 *
 * The process never retries a request. It records each write as an operation, as generated sessions are recorded.
 * The requests of a process that replaces a component go through a relay instead, and are no operations.
 * Deviates: All clients with the same user agent share one connection to the API servers.
 */
import { Effect } from "effect"
import { isJournalled, kindOf, type Mutation, recorderOf } from "#impl/client/recorder.ts"
import { type CallResult, Transport, type WatchMail } from "#impl/client/transport.ts"
import { makeCloudCall } from "#impl/cloud-controller-manager/client.ts"
import type { Cluster } from "#impl/cluster.ts"
import { cloudAddress } from "#impl/cluster/cloud.ts"
import { Journal } from "#impl/journal.ts"
import { type CloudCall, cloudCallResource } from "#impl/ports/cloud.ts"
import { type MetricsRequest, podMetricsResource } from "#impl/ports/metrics.ts"
import type { Request } from "#impl/ports/api.ts"
import type { WebhookAnswer, WebhookCall, WebhookPort } from "#impl/ports/webhooks.ts"
import { Network, Process } from "#impl/ports.ts"
import type { Program } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import { type NodeAgent, type Relay, relayMachine } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { ExternalInput, Topology } from "#harness/generate/run-input.ts"
import type { AgentRelay, MakeRelay } from "#harness/run/agent-relay.ts"
import { ApiRelay } from "#harness/run/api-relay.ts"
import { EtcdRelay, type Store } from "#harness/run/etcd-relay.ts"
import type { Report } from "#harness/run/users.ts"

type Requested = Extract<ExternalInput, { readonly type: "request" }>
interface Ports {
  readonly process: Process["Service"]
  readonly network: Network["Service"]
  readonly journal: Journal["Service"]
  readonly callCloud: Effect.Success<ReturnType<typeof makeCloudCall>>
  /** By user agent. */
  readonly transports: Map<string, Transport>
  readonly agentRelay?: AgentRelay
}

const openPorts = Effect.gen(function*() {
  const ports: Ports = { process: yield* Process, network: yield* Network, journal: yield* Journal,
    callCloud: yield* makeCloudCall(cloudAddress), transports: new Map() }
  return ports
})

const usersProcess = "user/external"

/** Called inside the simulation, so it must neither throw nor act on the cluster. */
export interface Listener {
  readonly answered: (id: number, result: CallResult) => void
  readonly watched: (id: number, mail: WatchMail) => void
  readonly called: (id: number, call: WebhookCall) => void
  /** The relay of a node agent has a message for its adapter. */
  readonly relayed?: (agent: string, relay: AgentRelay, message: object) => void
}

const isMutation = (request: Request): request is Mutation =>
  request.verb !== "get" && request.verb !== "list" && request.verb !== "watch"

const outcomeOf = (result: CallResult): string => result.type === "unsent" ? "unreachable"
  : result.type === "unknown" ? "unknown"
  : result.type === "status" && result.status.status === "Failure" ? result.status.reason ?? "InternalError" : "ok"

export class ExternalClients {
  listener: Listener | undefined
  /** Lets the next step of a live script begin. */
  onStep: (() => void) | undefined
  /** Of the etcd members that are real processes. */
  readonly etcdRelays: Array<EtcdRelay> = []
  /** Of the API servers that are real processes. */
  readonly apiRelays: Array<ApiRelay> = []
  /** By process: the relays of a node agent that are not down. */
  readonly agentRelays = new Map<string, AgentRelay>()
  readonly #world: Cluster["world"]
  readonly #inputs: Array<ExternalInput>
  readonly #report: Omit<Report, "ready">
  /** By id: ends an open watch. */
  readonly #watches = new Map<number, () => void>()
  /** By id: receives the answer of a webhook. */
  readonly #calls = new Map<number, (answer: WebhookAnswer) => void>()
  #called = 0
  #delivered = 0
  /** Of the latest incarnation of each process. */
  readonly #ports = new Map<string, Ports>()

  constructor(
    world: Cluster["world"], machine: string, inputs: ReadonlyArray<ExternalInput>, report: Omit<Report, "ready">
  ) {
    this.#world = world
    this.#inputs = [...inputs]
    this.#report = report
    this.#addProcess(usersProcess, machine)
  }

  /** Must be called before the cluster starts. */
  addRelays(relays: ReadonlyArray<Relay>): void {
    if (relays.length > 0) this.#world.addMachine({ name: relayMachine, role: "outside", capacity: {}, labels: {} })
    for (const relay of relays) this.#addProcess(relay, relayMachine)
  }

  /** Must be called before the cluster starts. */
  addEtcdRelays(machines: ReadonlyArray<string>): void {
    const store: Store = new Map()
    for (const [index, machine] of machines.entries()) {
      const relay = new EtcdRelay(`etcd/${index}`, store)
      this.etcdRelays.push(relay)
      this.#world.addProcess({ name: relay.standIn.name, machine, program: relay.standIn.program })
    }
  }

  /** Must be called before the cluster starts. */
  addApiRelays(machines: ReadonlyArray<string>): void {
    for (const [index, machine] of machines.entries()) {
      const relay = new ApiRelay(`api-server/${index}`)
      this.apiRelays.push(relay)
      this.#world.addProcess({ name: relay.standIn.name, machine, program: relay.standIn.program })
    }
  }

  #addProcess(name: string, machine: string): void {
    const program = Effect.andThen(Effect.map(openPorts, (ports) => this.#ports.set(name, ports)), Effect.never)
    this.#world.addProcess({ name, machine, program })
  }

  /** The program that takes a node agent's place on every worker. */
  agentProgram(makers: Readonly<Record<NodeAgent, MakeRelay>>, topology: Topology): Program {
    return Effect.gen({ self: this }, function*() {
      const ports = yield* openPorts
      const { name } = ports.process
      const makeRelay = makers[name.split("/")[0] as NodeAgent]
      const send = (message: object): void => this.listener?.relayed?.(name, agentRelay, message)
      const agentRelay: AgentRelay = yield* makeRelay({ topology, world: this.#world, send })
      this.#ports.set(name, { ...ports, agentRelay })
      this.agentRelays.set(name, agentRelay)
      return yield* Effect.never
    })
  }

  /** Receives each event as it is written. */
  onEvent(line: Line): void {
    const { event } = line
    if (event.type === "object.deleted") for (const relay of this.apiRelays) relay.onRemoval(event)
    if (this.agentRelays.size === 0) return
    if (event.type === "process.crashed" || event.type === "process.stopped") this.agentRelays.delete(event.process)
    for (const relay of this.agentRelays.values()) relay.onEvent(line)
  }

  get inputs(): ReadonlyArray<ExternalInput> {
    return this.#inputs
  }

  /** Its time must not be earlier than the cluster's. */
  add(input: ExternalInput): void {
    this.#inputs.push(input)
  }

  readonly callWebhook: WebhookPort = (caller, call, onAnswer) => {
    const [world, id, { timeout_ms, url }] = [this.#world, ++this.#called, call]
    world.wrote("run.webhook", String(id), { type: "webhook.called", caller, url }, "called")
    this.#calls.set(id, (answer) => {
      this.#calls.delete(id)
      world.wrote("run.webhook", String(id),
        { type: "webhook.returned", caller, ..."error" in answer ? { error: answer.error } : {} }, "returned")
      onAnswer(answer)
    })
    world.at(world.now_ms + timeout_ms,
      () => this.#calls.get(id)?.({ error: `Post "${url}": context deadline exceeded` }))
    this.listener?.called(id, call)
  }

  /** Runs the cluster to each input up to this time, and hands the input over. */
  deliverUntil(at_ms: number): void {
    for (let input; (input = this.#inputs[this.#delivered]) !== undefined && input.at_ms <= at_ms;) {
      this.#delivered++
      this.#world.run(input.at_ms)
      if (input.type === "event") this.#world.wrote("run.operator", "operator", input.event, "observed")
      if (input.type === "fault") this.#world.inject(input.fault)
      if (input.type === "heal") this.#world.heal()
      if (input.type === "member") this.etcdRelays[input.member]?.deliver(input.output)
      if (input.type === "server") this.apiRelays[input.server]?.deliver(input.output)
      if (input.type === "message") this.#tell(input.agent, input.message)
      if (!("id" in input)) continue
      const { id } = input
      const ports = this.#ports.get((input.type === "request" && (input.relay ?? input.agent)) || usersProcess)
      if (input.type === "step") this.onStep?.()
      else if (input.type === "webhook") this.#calls.get(id)?.(input.answer)
      else if (ports === undefined) this.listener?.answered(id, { type: "unsent" })
      else if (input.type === "cancel") ports.process.after(0, () => this.#watches.get(id)?.())
      else if (input.request.resource as string === podMetricsResource) this.#listMetrics(input)
      else if (input.request.resource as string === cloudCallResource) ports.process.fork(this.#callCloud(ports, input))
      else ports.process.fork(input.request.verb === "watch" ? this.#watch(ports, input) : this.#call(ports, input))
    }
  }

  #tell(agent: string, message: object): void {
    const { agentRelay, process } = this.#ports.get(agent) ?? {}
    process?.fork(Effect.suspend(() => agentRelay?.onMessage(message as never) ?? Effect.void))
  }

  #listMetrics({ id, request }: Requested): void {
    const items = (this.#world.metrics?.list(request as MetricsRequest) ?? []) as ReadonlyArray<ApiObject>
    this.listener?.answered(id, { type: "list", id, resourceVersion: "", items })
  }

  #callCloud({ callCloud }: Ports, { id, request }: Requested): Effect.Effect<void> {
    return Effect.match(callCloud((request as unknown as { readonly object: CloudCall }).object), {
      onSuccess: (answer) => this.listener?.answered(id, { type: "object", id, code: 200, object: answer as never }),
      onFailure: () => this.listener?.answered(id, { type: "unknown", reason: "timeout" })
    })
  }

  #transportOf({ network, process, transports }: Ports, userAgent: string): Transport {
    let transport = transports.get(userAgent)
    if (transport === undefined) {
      transports.set(userAgent, transport = new Transport(process, network, "api-server", userAgent))
    }
    return transport
  }

  #call(ports: Ports, { at_ms, id, relay, request, userAgent }: Requested): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const recorder = isMutation(request) && isJournalled(request)
        ? recorderOf(ports.journal, `${ports.process.incarnation}.${id}`, request, requestTimeout_ms) : undefined
      const operation: Operation =
        { id, at_ms, type: "api.session", topic: `external.${userAgent}`, steps: [{ request }] }
      const isOperation = recorder !== undefined && relay === undefined && ports.agentRelay === undefined
      ports.agentRelay?.onRequest(request)
      if (isOperation) this.#report.invoked(operation)
      const result = yield* this.#transportOf(ports, userAgent)
        .call(id, request, kindOf(request), { timeout_ms: requestTimeout_ms, onSent: recorder?.sent })
      recorder?.ended(result)
      ports.agentRelay?.onResult(request, result)
      if (isOperation) this.#report.completed(operation, outcomeOf(result))
      this.listener?.answered(id, result)
    })
  }

  #watch(ports: Ports, { id, request, userAgent }: Requested): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const transport = this.#transportOf(ports, userAgent)
      const mailbox = transport.openWatch(id)
      this.#watches.set(id, () => mailbox.send("closed"))
      ports.agentRelay?.onRequest(request)
      const result = yield* transport.call(id, request, kindOf(request), { timeout_ms: requestTimeout_ms })
      ports.agentRelay?.onResult(request, result)
      this.listener?.answered(id, result)
      for (let isOpen = result.type === "watching"; isOpen;) {
        const mail = yield* mailbox.take
        ports.agentRelay?.onMail(request, mail)
        this.listener?.watched(id, mail)
        isOpen = mail !== "closed"
      }
      transport.cancelWatch(id)
      this.#watches.delete(id)
    })
  }
}
