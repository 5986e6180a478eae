/**
 * The kubelet's client for the container runtime: CRI calls, and a copy of the runtime's state by pod.
 *
 * The kubelet learns of a container's exit only in the next relist. It sees the effects of its own calls at once.
 * Source: pkg/kubelet/pleg/generic.go Relist, RequestRelist, v1.36.
 * Deviates: Before 1.36, Kubernetes sees the start of a container only in the next relist too. (row kubelet-timing)
 * Deviates: The health of the pod lifecycle event generator comes from a status call, as in `updateRuntimeUp`.
 * (row runtime-failures)
 */
import { Effect } from "effect"
import { untilNextPass_ms } from "#impl/passes.ts"
import type { Cell, Connection, Network, Process, Timer } from "#impl/ports.ts"
import type { Answer, Call, ContainerState, RuntimeFrame, SandboxStatus } from "#impl/ports/runtime.ts"
import { SmallMap } from "#model/objects/small-map.ts"
import {
  relistPeriod_ms, runtimeRedial_ms, runtimeRequestTimeout_ms, runtimeStatusPeriod_ms
} from "#model/limits/kubelet.ts"

/** Whether to process a runtime event, given the time since the last status response. */
type EventFilter = (silent_ms: number) => boolean

export interface RuntimeFailed {
  readonly message: string
}

/** The runtime's sandboxes and containers of one pod. */
export interface PodView {
  readonly sandboxes: Map<string, SandboxStatus>
  readonly containers: Map<string, ContainerState>
}
const emptyView: PodView = { sandboxes: new Map(), containers: new Map() }

const notConnected: RuntimeFailed = { message: "the runtime is not connected" }
const connectionLost: RuntimeFailed = { message: "the connection to the runtime is lost" }
const timedOut: RuntimeFailed = { message: "the runtime has not answered in time" }
const cancelled: RuntimeFailed = { message: "the call was cancelled" }

export interface Subscriber {
  /** Called when a snapshot has replaced the whole state. */
  readonly connected: () => void
  readonly container: (container: ContainerState) => void
  /** Called when a sandbox or container of the pod has changed, after `container`. */
  readonly changed: (uid: string) => void
}

type Change = Extract<RuntimeFrame, { readonly type: "sandbox" | "container" | "removed" }>

interface Pending {
  readonly call: Call
  readonly cell: Cell<Answer, RuntimeFailed>
  readonly timer: Timer
}

export class RuntimeClient {
  readonly #process: Process["Service"]
  readonly #network: Network["Service"]
  readonly #address: string
  readonly #pending = new SmallMap<number, Pending>()
  #subscriber: Subscriber | undefined
  #views = new Map<string, PodView>()
  /** The exits that no relist has found yet. */
  #unlisted: ReadonlyArray<ContainerState> = []
  /** Set once the runtime has sent its snapshot. */
  #connection: Connection | undefined
  #nextId = 1
  /** The monotonic time of the last status response or snapshot; undefined before the first. */
  lastStatus_ms: number | undefined
  /** The runtime's last reported NetworkReady condition: it can assign pod IPs. */
  networkIsReady = false

  readonly #eventFilter: EventFilter

  constructor(process: Process["Service"], network: Network["Service"], address: string, eventFilter: EventFilter) {
    this.#eventFilter = eventFilter
    this.#process = process
    this.#network = network
    this.#address = address
  }

  get isConnected(): boolean {
    return this.#connection?.isOpen === true
  }
  view(uid: string): PodView {
    return this.#views.get(uid) ?? emptyView
  }
  uids(): ReadonlyArray<string> {
    return [...this.#views.keys()]
  }
  sandboxCount(): number {
    let count = 0
    for (const view of this.#views.values()) count += view.sandboxes.size
    return count
  }

  start(subscriber: Subscriber): void {
    this.#subscriber = subscriber
    this.#dial()
    this.#process.fork(this.#watchStatus)
  }

  /** There is no keep-alive (NewRemoteRuntimeService in cri-client, v1.36), so a call outlasts a paused runtime. */
  #dial(): void {
    this.#process.fork(Effect.match(this.#network.dial(this.#address, "unix"), {
      onSuccess: (connection) => this.#opened(connection),
      onFailure: () => void this.#process.after(runtimeRedial_ms, () => this.#dial())
    }))
  }
  #opened(connection: Connection): void {
    connection.handle({
      frame: (frame: RuntimeFrame) => this.#received(connection, frame),
      closed: () => this.#closed()
    })
    connection.send({ type: "subscribe" }, "subscribe")
  }
  #closed(): void {
    this.#connection = undefined
    for (const id of this.#pending.keys()) this.#settle(id, (cell) => cell.fail(connectionLost))
    this.#process.after(runtimeRedial_ms, () => this.#dial())
  }

  /** Polls the runtime's status (updateRuntimeUp). */
  readonly #watchStatus: Effect.Effect<never> = Effect.forever(Effect.suspend(() =>
    Effect.andThen(Effect.sleep(runtimeStatusPeriod_ms), Effect.match(this.call({ verb: "status" }), {
      onSuccess: (answer) => {
        this.networkIsReady = answer.type === "status" && answer.networkReady
        this.lastStatus_ms = this.#process.monotonic_ms()
      },
      onFailure: () => {}
    }))))

  #received(connection: Connection, frame: RuntimeFrame): void {
    switch (frame.type) {
      case "answer": return this.#answered(frame.id, (cell) => cell.succeed(frame.answer))
      case "failed": return this.#answered(frame.id, (cell) => cell.fail(frame))
      case "snapshot":
        this.#connection = connection
        return this.#replaced(frame)
      default: if (this.#eventFilter(this.#process.monotonic_ms() - this.lastStatus_ms!)) this.#notified(frame)
    }
  }
  #answered(id: number, settle: (cell: Pending["cell"]) => void): void {
    const call = this.#pending.get(id)?.call
    if (call !== undefined && "id" in call && call.verb !== "execSync") {
      this.#relist((exited) => exited.id === call.id || exited.sandbox === call.id)
    }
    this.#settle(id, settle)
  }
  #notified(frame: Change): void {
    if (frame.type === "container" && frame.container.state === "exited") {
      this.#unlisted = [...this.#unlisted, frame.container]
      this.#process.after(untilNextPass_ms(this.#process, relistPeriod_ms), () => this.#relist(() => true))
      return
    }
    const { pod } = frame.type === "removed" ? frame : frame.type === "sandbox" ? frame.sandbox : frame.container
    this.#relist((exited) => exited.pod.uid === pod.uid)
    this.#changed(frame)
  }
  #relist(isListed: (exited: ContainerState) => boolean): void {
    const listed = this.#unlisted.filter(isListed)
    this.#unlisted = this.#unlisted.filter((exited) => !listed.includes(exited))
    for (const container of listed) this.#changed({ type: "container", container })
  }
  #changed(frame: Change): void {
    if (frame.type === "removed") return this.#removed(frame.id, frame.pod.uid)
    if (frame.type === "sandbox") this.#viewOf(frame.sandbox.pod.uid).sandboxes.set(frame.sandbox.id, frame.sandbox)
    else {
      this.#viewOf(frame.container.pod.uid).containers.set(frame.container.id, frame.container)
      this.#subscriber!.container(frame.container)
    }
    this.#subscriber!.changed((frame.type === "sandbox" ? frame.sandbox : frame.container).pod.uid)
  }
  #settle(id: number, settle: (cell: Pending["cell"]) => void): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    this.#pending.delete(id)
    pending.timer.cancel()
    settle(pending.cell)
  }
  #replaced(frame: Extract<RuntimeFrame, { type: "snapshot" }>): void {
    this.#views = new Map()
    this.#unlisted = []
    for (const sandbox of frame.sandboxes) this.#viewOf(sandbox.pod.uid).sandboxes.set(sandbox.id, sandbox)
    for (const container of frame.containers) this.#viewOf(container.pod.uid).containers.set(container.id, container)
    this.networkIsReady = frame.networkReady
    this.lastStatus_ms = this.#process.monotonic_ms()
    for (const container of frame.containers) this.#subscriber!.container(container)
    this.#subscriber!.connected()
  }
  #removed(id: string, uid: string): void {
    const { containers, sandboxes } = this.#viewOf(uid)
    sandboxes.delete(id)
    containers.delete(id)
    if (sandboxes.size + containers.size === 0) this.#views.delete(uid)
  }
  #viewOf(uid: string): PodView {
    const existing = this.#views.get(uid)
    if (existing !== undefined) return existing
    const view: PodView = { sandboxes: new Map(), containers: new Map() }
    this.#views.set(uid, view)
    return view
  }

  /** Sends the call. `cancel` cancels it, which makes `answer` fail. */
  begin(call: Call, timeout_ms = runtimeRequestTimeout_ms): {
    readonly answer: Effect.Effect<Answer, RuntimeFailed>
    readonly cancel: () => void
  } {
    const connection = this.#connection
    if (connection?.isOpen !== true) return { answer: Effect.fail(notConnected), cancel: () => {} }
    const id = this.#nextId++
    const cell = this.#process.cell<Answer, RuntimeFailed>()
    const abort = (failure: RuntimeFailed): void => this.#settle(id, () => {
      connection.send({ type: "cancel", id }, "cancel")
      cell.fail(failure)
    })
    const timer = this.#process.after(timeout_ms, () => abort(timedOut))
    this.#pending.set(id, { call, cell, timer })
    connection.send({ type: "call", id, call, deadline_ms: this.#process.monotonic_ms() + timeout_ms }, call.verb)
    return { answer: cell.await, cancel: () => abort(cancelled) }
  }
  call(call: Call): Effect.Effect<Answer, RuntimeFailed> {
    return Effect.suspend(() => this.begin(call).answer)
  }
}
