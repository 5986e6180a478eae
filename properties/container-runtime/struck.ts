/**
 * container-runtime/struck: the containers that a kernel has killed without asking their runtime, which may tell of it
 * late. They are those that were there when it struck; under a frozen runtime that is when it goes on.
 */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/kubelet/facts.ts"

export class Struck {
  /** By id. */
  readonly #created_ms = new Map<string, number>()
  /** By process: when it was frozen last. */
  readonly #frozen_ms = new Map<string, number>()
  /** By machine: when it was struck last. */
  readonly #struck_ms = new Map<string, number>()

  hear({ at_ms, entity, event }: Line): void {
    if (event.type === "container.created") this.#created_ms.set(entity, at_ms)
    else if (event.type === "fault.injected" && event.fault.type === "containers.kill") {
      this.#struck_ms.set(event.fault.machine, at_ms)
    } else if (event.type === "process.paused") this.#frozen_ms.set(event.process, at_ms)
    else if (event.type === "process.resumed" && event.process.startsWith("container-runtime/")) {
      const machine = machineOf(event.process)
      const wasFrozen = (this.#struck_ms.get(machine) ?? -1) >= (this.#frozen_ms.get(event.process) ?? Infinity)
      if (wasFrozen) this.#struck_ms.set(machine, at_ms)
    }
  }
  has(machine: string, id: string): boolean {
    return (this.#created_ms.get(id) ?? 0) <= (this.#struck_ms.get(machine) ?? -1)
  }
}
