/**
 * The postStart and preStop lifecycle hooks: a sleep, an HTTP request or a command.
 * Deviates: The kubelet waits for an exec hook even if its container has exited. (row hook-outlives-container)
 * Source: startContainer and executePreStopHook in pkg/kubelet/kuberuntime/kuberuntime_container.go,
 * lifecycle/handlers.go, v1.36.
 */
import { Effect } from "effect"
import type { Handlers } from "#impl/kubelet/handlers.ts"
import type { RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import { cancelIfShortened, type Worker } from "#impl/kubelet/worker.ts"
import type { Process } from "#impl/ports.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import type { Container } from "#model/objects/pod.ts"

const cancelled: RuntimeFailed = { message: "the hook is withdrawn" }

/** Tolerance for rounding between two readings of the same clock. */
const clockTolerance_ms = 1

type HookName = "postStart" | "preStop"

export class Hooks {
  readonly #process: Process["Service"]
  readonly #handlers: Handlers

  constructor(process: Process["Service"], handlers: Handlers) {
    this.#process = process
    this.#handlers = handlers
  }

  /** Runs the hook for at most the grace period. Returns the time that it took, in whole seconds. */
  preStop(worker: Worker, container: Container | undefined, run: Run, grace_s: number
  ): Effect.Effect<number, RuntimeFailed> {
    if (container?.lifecycle?.preStop === undefined || grace_s <= 0) return Effect.succeed(0)
    return Effect.suspend(() => {
      const began_ms = this.#process.monotonic_ms()
      return Effect.map(this.#run(worker, container, run, "preStop", grace_s),
        () => Math.floor((this.#process.monotonic_ms() - began_ms + clockTolerance_ms) / 1000))
    })
  }

  /** Runs the hook and returns whether it succeeded. Only `hookTimeout_s` limits its duration. */
  postStart(worker: Worker, container: Container, run: Run): Effect.Effect<boolean, RuntimeFailed> {
    return this.#run(worker, container, run, "postStart", hookTimeout_s)
  }

  #run(worker: Worker, container: Container, run: Run, hookName: HookName, limit_s: number
  ): Effect.Effect<boolean, RuntimeFailed> {
    const hook = container.lifecycle![hookName]!
    const process = this.#process
    return Effect.suspend(() => {
      const result = process.cell<boolean, RuntimeFailed>()
      cancelIfShortened(worker, () => result.fail(cancelled))
      const { sleep } = hook
      process.after(Math.min(limit_s, sleep?.seconds ?? limit_s) * 1000, () =>
        result.succeed(sleep !== undefined))
      if (sleep === undefined) {
        const id = `${run.id}/${hookName}/${process.monotonic_ms()}`
        process.fork(Effect.match(this.#handlers.run(hook, worker.pod!, container, run, limit_s * 1000, id, true),
          { onSuccess: ({ isSuccess }) => result.succeed(isSuccess), onFailure: () => result.succeed(false) }))
      }
      return result.await
    })
  }
}

/** Upstream has no timeout for a postStart hook other than that of its client. */
const hookTimeout_s = 3_600 // ASSUMED
