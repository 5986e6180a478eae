/**
 * Handles container exits: spontaneous, by SIGTERM or SIGKILL, or discovered after a reboot. Each expected exit and
 * each grace period has a timer. The timers belong to this incarnation of the runtime, and the next one sets its own.
 * Deviates: A container's exit is reported before its record is durable. containerd writes the status first
 * (`UpdateSync` in internal/cri/store/container/status.go) and retries until it can. (row runtime-failures)
 */
import type { Process, Timer } from "#impl/ports.ts"
import type { NodeNetwork } from "#impl/ports/node-network.ts"
import { exitOf, type Containers, type Exit, type Running } from "#impl/container-runtime/containers.ts"
import { labelsOf, type RuntimeState } from "#impl/container-runtime/state.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import { unknownExitCode } from "#model/limits/container-runtime.ts"

/** An exit that was not observed. */
interface UnobservedExit extends Pick<Exit, "exitCode" | "finished_ms"> {
  readonly reason: "unknown"
}

interface Stop {
  readonly ended: () => void
  readonly grace: Timer
}

export class Exits {
  readonly #process: Process["Service"]
  readonly #containers: Containers
  readonly #network: NodeNetwork["Service"]
  readonly #state: RuntimeState
  readonly #persist: (container: ContainerState) => void
  /** The stop calls that wait for each container to exit. */
  readonly #stops = new WeakMap<Running, Set<Stop>>()

  constructor(
    process: Process["Service"], containers: Containers, network: NodeNetwork["Service"], state: RuntimeState,
    persist: (container: ContainerState) => void
  ) {
    this.#process = process
    this.#containers = containers
    this.#network = network
    this.#state = state
    this.#persist = persist
  }

  /** Sets a timer for the container's exit, if it will exit. */
  arm(running: Running): void {
    this.#armShortage()
    const end = exitOf(running)
    if (end !== undefined) this.#wakeAt(end.finished_ms, running)
  }
  /** Sets timers to reap the containers that the machine's OOM killer has killed or will kill next. */
  #armShortage(): void {
    for (const victim of this.#containers.takeVictims()) {
      if (!victim.isJournalled) this.#wakeAt(victim.exit!.finished_ms, victim)
    }
    const next = this.#containers.nextShortage()
    if (next !== undefined) this.#wakeAt(next.at_ms, next.victim)
  }
  #wakeAt(at_ms: number, { of: { id } }: Running): void {
    this.#process.after(at_ms - this.#process.monotonic_ms(), () => this.reap(id))
  }

  /** Records the container's exit if it has happened, and otherwise sets a new timer. */
  reap(id: string): void {
    const container = this.#state.content.containers.get(id)
    if (container?.state !== "running") return
    const running = this.#containers.byId.get(id)!
    const exit = this.#containers.settle(running)
    if (exit === undefined) this.arm(running)
    else this.#end(container, running, exit)
  }

  #end(container: ContainerState, running: Running, exit: Exit): void {
    this.#network.close(container.sandbox, container.id)
    this.#persist(this.#ended(container, exit, running.isJournalled))
    running.isJournalled = true
    for (const { ended } of this.#stops.get(running) ?? []) ended()
    this.#armShortage()
  }
  #ended(container: ContainerState, exit: Exit | UnobservedExit, isJournalled: boolean): ContainerState {
    const { monotonic_ms, wall_ms } = this.#process
    const ended: ContainerState = {
      ...container, ...exit, state: "exited", finished_wall: wall_ms() - monotonic_ms() + exit.finished_ms
    }
    if (!isJournalled) {
      this.#state.wroteContainer(ended, { type: "container.exited", ...labelsOf(ended), ...exit }, "exited")
    }
    this.#state.putContainer(ended)
    return ended
  }
  /** Records the exit of a container that is running according to its record but died in a reboot. */
  lost(container: ContainerState): ContainerState {
    return this.#ended(container,
      { exitCode: unknownExitCode, finished_ms: this.#process.monotonic_ms(), reason: "unknown" }, false)
  }

  /**
   * Sends SIGTERM now and SIGKILL after the grace period. `ended` is called once, when the container has exited.
   * Returns a function that cancels this call's SIGKILL; the SIGTERM cannot be undone.
   */
  stop(container: ContainerState, grace_ms: number, ended: () => void): () => void {
    const running = this.#containers.byId.get(container.id)!
    this.#containers.terminate(running)
    this.#state.wroteContainer(container, { type: "container.stopping", ...labelsOf(container), grace_ms }, "stopping")
    const stop: Stop = { ended, grace: this.#process.after(grace_ms, () => this.#graceOver(container, running)) }
    const stops = this.#stops.get(running) ?? new Set()
    this.#stops.set(running, stops.add(stop))
    this.arm(running)
    return () => {
      stop.grace.cancel()
      stops.delete(stop)
    }
  }
  /** Sends SIGKILL, unless the container has already exited. */
  #graceOver(container: ContainerState, running: Running): void {
    if (this.#containers.settle(running) === undefined) {
      this.#state.wroteContainer(container, { type: "container.killed", ...labelsOf(container) }, "killed")
    }
    this.#kill(running)
  }

  /** Sends SIGKILL to all running containers (an injected fault), or to those of a sandbox that is being stopped. */
  killAll(sandbox?: string): void {
    for (const running of this.#containers.byId.values()) {
      if (sandbox === undefined || running.of.sandbox === sandbox) this.#kill(running)
    }
  }
  #kill(running: Running): void {
    this.#containers.kill(running)
    this.reap(running.of.id)
  }
}
