/**
 * container-runtime: runs the containers of a machine, on behalf of its kubelet. Spec: model/container-runtime.ts.
 *
 * Containers live in the machine's memory, not in this process. They survive a crash of the runtime, whose next
 * incarnation finds them through its records on disk. After a reboot the records remain and the containers are dead.
 * Deviates: The runtime and its shims are one model. Exec, logs, statistics and user namespaces are not modelled. No
 * property sees this, because no event and no object shows them.
 */
import { Effect } from "effect"
import { Journal } from "#impl/journal.ts"
import { Containers } from "#impl/container-runtime/containers.ts"
import { Exits } from "#impl/container-runtime/exits.ts"
import { watchNeeds } from "#impl/container-runtime/needs.ts"
import * as records from "#impl/container-runtime/records.ts"
import { done, perform, type CallFailed, type Context } from "#impl/container-runtime/service.ts"
import { RuntimeState } from "#impl/container-runtime/state.ts"
import { type Disk, Draws, ImageRegistry, Machine, Network, Process, type Connection } from "#impl/ports.ts"
import { spaced } from "#model/objects/string-interning.ts"
import { amount } from "#model/objects/quantity.ts"
import { NodeVolumes } from "#impl/ports/storage.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import type { Answer, KubeletFrame, RuntimeFrame, SandboxStatus } from "#impl/ports/runtime.ts"

export interface Parts {
  /** Whether the sandbox is included in the snapshot for a new subscriber. */
  readonly tellsOf: (sandbox: SandboxStatus) => boolean
  /** The program that runs in a container that was created with this one. */
  readonly executes: Context["executes"]
}
export const defaultParts: Parts = { tellsOf: () => true, executes: (program) => program }

/** Recovers after a restart: running containers continue, and those lost in a reboot are recorded as exited. */
const recover = ({ containers, exits, network, process, records: { append }, state }: Omit<Context, "isCallerWaiting">
) => {
  const lost: Array<records.Record> = []
  for (const sandbox of state.content.sandboxes.values()) {
    if (sandbox.state !== "ready" || network.hasNamespace(sandbox.id)) continue
    lost.push({ kind: "sandbox", sandbox: state.stopSandbox(sandbox, true) })
  }
  for (const container of state.content.containers.values()) {
    if (container.state !== "running") continue
    const running = containers.byId.get(container.id)
    if (running !== undefined) {
      const { started_ms } = running
      const started_wall = process.wall_ms() - process.monotonic_ms() + started_ms
      state.putContainer({ ...container, started_ms, started_wall })
      exits.reap(container.id)
    } else if (containers.begun.has(container.id)) {
      // The previous incarnation crashed after it recorded the start but before it started the container.
      state.putContainer({ ...container, state: "created" })
    } else lost.push({ kind: "container", container: exits.lost(container) })
  }
  return Effect.forEach(lost, append)
}

class Server {
  readonly #context: Omit<Context, "isCallerWaiting">
  readonly #latency_ms: () => number

  constructor(context: Omit<Context, "isCallerWaiting">, latency_ms: () => number) {
    this.#context = context
    this.#latency_ms = latency_ms
  }

  accept(connection: Connection): void {
    /** The cancel functions of pending stopContainer calls, by call ID. */
    const stops = new Map<number, () => void>()
    const cancelled = new Set<number>()
    connection.handle({
      frame: (frame: KubeletFrame) => {
        switch (frame.type) {
          case "subscribe": return this.#context.state.subscribe(connection)
          case "cancel":
            cancelled.add(frame.id)
            return stops.get(frame.id)?.()
          case "call": return this.#afterLatency(() => this.#call(connection, stops, cancelled, frame))
        }
      },
      closed: () => {
        this.#context.state.unsubscribe(connection)
        for (const cancel of stops.values()) cancel()
      }
    })
  }

  #afterLatency(task: () => void): void {
    const latency_ms = this.#latency_ms()
    if (latency_ms > 0) this.#context.process.after(latency_ms, task)
    else task()
  }

  #call(
    connection: Connection, stops: Map<number, () => void>, cancelled: ReadonlySet<number>,
    { call, deadline_ms = Infinity, id }: Extract<KubeletFrame, { type: "call" }>
  ): void {
    const { exits, process, state } = this.#context
    const respond = (answer: Answer) =>
      connection.send({ type: "answer", id, answer } satisfies RuntimeFrame, spaced("answer", call.verb))
    if (call.verb === "stopContainer") {
      const container = state.content.containers.get(call.id)
      if (container?.state !== "running") return respond(done)
      stops.set(id, exits.stop(container, call.grace_ms, () => {
        stops.delete(id)
        respond(done)
      }))
      // A slow runtime may serve the call after its caller has gone. A cancelled call sends no SIGKILL.
      if (!connection.isOpen) stops.get(id)?.()
      return
    }
    if (call.verb === "status") return respond({ type: "status", networkReady: state.isNetworkReady })
    // A resumed runtime may continue a call before it reads the cancellation, so it checks the deadline itself.
    const isCallerWaiting = (): boolean =>
      connection.isOpen && !cancelled.has(id) && process.monotonic_ms() < deadline_ms
    const context: Context = { ...this.#context, isCallerWaiting }
    process.fork(Effect.match(perform(context, call), {
      onSuccess: respond,
      onFailure: ({ reason }: CallFailed) => connection.send(
        { type: "failed", id, message: reason } satisfies RuntimeFrame, `failed ${call.verb}`
      )
    }))
  }
}

export const program = (
  { idPrefix = "" }: { readonly idPrefix?: string } = {}, replaced: Partial<Parts> = {}
): Effect.Effect<
  never, never, Process | Network | NodeNetwork | NodeVolumes | Disk | Machine | ImageRegistry | Draws | Journal
> =>
  Effect.gen(function*() {
    const { executes, tellsOf } = { ...defaultParts, ...replaced }
    const process = yield* Process
    const machine = yield* Machine
    const network = yield* Network
    const journal = yield* Journal
    const store = yield* records.make
    const content = yield* Effect.catch(store.load, ({ reason }) =>
      process.exit(`cannot read the records: disk ${reason}`))
    const memory_bytes = amount("memory", machine.capacity["memory"] ?? "0")
    const containers = machine.memory("containers", () => new Containers(process.monotonic_ms, memory_bytes), () => {})
    machine.accounts(containers.memoryByPod)
    const state = new RuntimeState(content, journal, tellsOf)
    const nodeNetwork = yield* NodeNetwork
    const exits = new Exits(process, containers, nodeNetwork, state, (container) =>
      process.fork(Effect.ignore(Effect.andThen(store.append({ kind: "container", container }), store.sync))))
    const context = {
      process, idPrefix, draws: yield* Draws, registry: yield* ImageRegistry, records: store, state, containers, exits,
      network: nodeNetwork, volumes: yield* NodeVolumes, pulls: new Map(), creations: new Map(),
      sandboxCreations: new Map(), executes
    }
    yield* Effect.ignore(recover(context))
    for (const running of containers.byId.values()) watchNeeds(context, running)
    machine.onContainersKilled(() => exits.killAll())
    const server = new Server(context, machine.runtimeLatency_ms)
    network.listen((connection) => server.accept(connection))
    return yield* Effect.never
  })
