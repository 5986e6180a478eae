/**
 * The order in which a pod's containers are stopped: the regular containers at once, then the sidecars in reverse start
 * order, each after the containers that depend on it have exited. Waiting uses up the grace period; when it expires,
 * all are stopped.
 * Source: pkg/kubelet/kuberuntime/kuberuntime_termination_order.go, v1.36.
 */
import { Effect } from "effect"
import type { Cell, Process } from "#impl/ports.ts"
import type { PodSpec } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"

/** Tolerance for rounding between two readings of the same clock. */
const clockTolerance_ms = 1

interface Gate {
  /** The containers that must exit before this sidecar is stopped. */
  readonly runningDependents: Set<string>
  readonly opened: Cell<void>
}

export class TerminationOrder {
  readonly #process: Process["Service"]
  /** The gate of each sidecar, by its name. */
  readonly #gates = new Map<string, Gate>()

  constructor(process: Process["Service"], spec: PodSpec, running: ReadonlyArray<string>) {
    this.#process = process
    const dependents = spec.containers.map(({ name }) => name)
    for (const { name } of sidecarsOf(spec).toReversed()) {
      this.#gates.set(name, { runningDependents: new Set(dependents), opened: process.cell<void>() })
      dependents.push(name)
    }
    for (const name of dependents) if (!running.includes(name)) this.ended(name)
  }

  /** Waits until the container may be stopped. Returns the grace period used, in whole seconds. */
  wait(name: string, grace_s: number): Effect.Effect<number> {
    return Effect.suspend(() => {
      const opened = this.#gates.get(name)?.opened
      if (opened === undefined || opened.isDone) return Effect.succeed(0)
      const began_ms = this.#process.monotonic_ms()
      this.#process.after(grace_s * 1000, () => opened.succeed(undefined))
      return Effect.map(opened.await, () =>
        Math.floor((this.#process.monotonic_ms() - began_ms + clockTolerance_ms) / 1000))
    })
  }

  ended(name: string): void {
    for (const { opened, runningDependents } of this.#gates.values()) {
      runningDependents.delete(name)
      if (runningDependents.size === 0) opened.succeed(undefined)
    }
  }
}
