/** The runtime's sandboxes and containers, its subscribers, and the journal events about what actually runs. */
import type { Connection } from "#impl/ports.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Content } from "#impl/container-runtime/records.ts"
import type { ContainerState, RuntimeFrame, SandboxStatus } from "#impl/ports/runtime.ts"
import type { Event } from "#model/events.ts"
import type { charts } from "#model/container-runtime.ts"

type Charts = typeof charts

export class RuntimeState {
  readonly content: Content
  readonly #journal: Journal["Service"]
  readonly #isInSnapshot: (sandbox: SandboxStatus) => boolean
  readonly #subscribers = new Set<Connection>()

  /** `isInSnapshot`: selects the sandboxes in a new subscriber's snapshot. */
  constructor(content: Content, journal: Journal["Service"], isInSnapshot: (sandbox: SandboxStatus) => boolean) {
    this.content = content
    this.#journal = journal
    this.#isInSnapshot = isInSnapshot
  }

  get isNetworkReady(): boolean {
    return this.content.podCIDR !== undefined
  }

  subscribe(connection: Connection): void {
    this.#subscribers.add(connection)
    const frame: RuntimeFrame = {
      type: "snapshot",
      sandboxes: [...this.content.sandboxes.values()].filter(this.#isInSnapshot),
      containers: [...this.content.containers.values()],
      networkReady: this.isNetworkReady
    }
    connection.send(frame, frame.type)
  }
  unsubscribe(connection: Connection): void {
    this.#subscribers.delete(connection)
  }
  #publish(frame: RuntimeFrame, id: string): void {
    for (const connection of this.#subscribers) connection.send(frame, `${frame.type} ${id}`)
  }

  putSandbox(sandbox: SandboxStatus): void {
    this.content.sandboxes.set(sandbox.id, sandbox)
    this.#publish({ type: "sandbox", sandbox }, sandbox.id)
  }
  putContainer(container: ContainerState): void {
    this.content.containers.set(container.id, container)
    this.#publish({ type: "container", container }, container.id)
  }
  /** `lost`: the sandbox's network namespace had already disappeared in a reboot. */
  stopSandbox(sandbox: SandboxStatus, lost: boolean): SandboxStatus {
    const stopped: SandboxStatus = { ...sandbox, state: "notReady" }
    this.wroteSandbox(stopped, { type: "sandbox.stopped", ...labelsOf(stopped), lost }, "notReady")
    this.putSandbox(stopped)
    return stopped
  }
  /** Does nothing if a concurrent call has already removed the sandbox. */
  removeSandbox(id: string): void {
    const sandbox = this.content.sandboxes.get(id)
    if (sandbox === undefined) return
    this.wroteSandbox(sandbox, { type: "sandbox.removed", ...labelsOf(sandbox) }, "removed")
    this.content.sandboxes.delete(id)
    this.#publish({ type: "removed", id, pod: sandbox.pod }, id)
  }
  removeContainer(id: string): void {
    const container = this.content.containers.get(id)
    if (container === undefined) return
    this.wroteContainer(container, { type: "container.removed", ...labelsOf(container) }, "removed")
    this.content.containers.delete(id)
    this.#publish({ type: "removed", id, pod: container.pod }, id)
  }

  wroteSandbox(sandbox: SandboxStatus, event: Event, state: StateOf<Charts["container-runtime.sandbox"]>): void {
    this.#journal.wrote("container-runtime.sandbox", sandbox.id, event, state)
  }
  wroteContainer(container: ContainerState, event: Event, state: StateOf<Charts["container-runtime.container"]>): void {
    this.#journal.wrote("container-runtime.container", container.id, event, state)
  }
  wroteImage(image: string, event: Event, state: StateOf<Charts["container-runtime.image"]>): void {
    this.#journal.wrote("container-runtime.image", image, event, state)
  }
}

export const labelsOf = (one: SandboxStatus | ContainerState) =>
  ({ podUid: one.pod.uid, namespace: one.pod.namespace, pod: one.pod.name })
