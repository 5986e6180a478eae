/**
 * Stops a pod's containers (SyncTerminatingPod) and removes what remains of it. Spec: model/kubelet/pod-worker.ts.
 * Deviates: A shorter grace period cancels the stop calls of a terminating pod and starts them again, preStop hooks
 * included. In Kubernetes a stop call keeps the grace period that it began with (kubernetes#113606).
 * (row shortened-grace-period)
 * Deviates: Dead containers are removed in their pod's sync, without a collection every minute. An evicted or deleted
 * pod keeps its last containers until it leaves the API or the disk is under pressure, and its sandbox until it leaves
 * the API; Kubernetes removes both in the next collection. (row status-of-evicted-pod)
 */
import { Effect } from "effect"
import { newestSandbox, runsOf } from "#impl/kubelet/runs.ts"
import type { Hooks } from "#impl/kubelet/hooks.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import type { RuntimeClient, RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import { TerminationOrder } from "#impl/kubelet/termination-order.ts"
import {
  abortIfShortened, abortIfTerminating, cancelIfShortened, stopGrace_ms, type Worker, type WorkerJournal
} from "#impl/kubelet/worker.ts"
import type { Process } from "#impl/ports.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import { runtimeRequestTimeout_ms, syncErrorBackOff_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containerNamed, initsOf } from "#model/objects/pod/roles.ts"

export class Stopper {
  readonly #process: Process["Service"]
  readonly #runtime: RuntimeClient
  readonly #awaits: Parts["awaits"]
  readonly #hooks: Hooks
  readonly #journal: WorkerJournal

  constructor(
    on: { readonly process: Process["Service"]; readonly runtime: RuntimeClient; readonly journal: WorkerJournal
      readonly parts: Parts },
    hooks: Hooks
  ) {
    this.#journal = on.journal
    this.#process = on.process
    this.#awaits = on.parts.awaits
    this.#hooks = hooks
    this.#runtime = on.runtime
  }

  /** Stops the containers concurrently, then the sandboxes, which also kills any container started in between. */
  stop(worker: Worker, grace_s: number): Effect.Effect<void, RuntimeFailed> {
    return Effect.gen({ self: this }, function*() {
      const view = this.#runtime.view(worker.uid)
      const running = [...view.containers.values()].filter(({ state }) => state === "running")
      const order = worker.pod && new TerminationOrder(this.#process, worker.pod.spec, running.map(({ name }) => name))
      const stops = running.map((run) => Effect.exit(this.kill(worker, run, grace_s, order)))
      const outcomes = yield* Effect.all(stops, { concurrency: "unbounded" })
      yield* abortIfShortened(worker)
      // A sandbox is stopped even if the stop of a container has failed (killPodWithSyncResult).
      for (const id of view.sandboxes.keys()) yield* this.#runtime.call({ verb: "stopSandbox", id })
      yield* Effect.all(outcomes)
    })
  }

  /** Stops one container: preStop hook, wait for the termination order, SIGTERM. All share the grace period. */
  kill(worker: Worker, run: Run, grace_s: number, order?: TerminationOrder): Effect.Effect<void, RuntimeFailed> {
    const container = worker.pod && containerNamed(worker.pod.spec, run.name)
    return Effect.gen({ self: this }, function*() {
      yield* abortIfShortened(worker)
      cancelIfShortened(worker, () => order?.ended(run.name))
      this.#journal.events?.killing(worker.pod, run.name, worker.probes)
      const hookDuration_s = yield* this.#awaits("preStop", this.#hooks.preStop(worker, container, run, grace_s))
      const waited_s = order === undefined ? 0 : yield* order.wait(run.name, grace_s - hookDuration_s)
      yield* abortIfShortened(worker)
      const grace_ms = stopGrace_ms(grace_s - hookDuration_s - waited_s)
      const call = this.#runtime.begin({ verb: "stopContainer", id: run.id, grace_ms },
        grace_ms + runtimeRequestTimeout_ms)
      cancelIfShortened(worker, call.cancel)
      yield* this.#awaits("stop", call.answer)
      // After a failed call the sidecars wait until the grace period ends (killContainer).
      order?.ended(run.name)
    })
  }

  /** Stops and removes the instances one after the other, without hooks and with the least grace period. */
  reset(worker: Worker, runs: ReadonlyArray<Run>): Effect.Effect<void, RuntimeFailed> {
    return Effect.gen({ self: this }, function*() {
      for (const run of runs) {
        if (run.state === "running") yield* this.kill(worker, run, 0)
        yield* this.#runtime.call({ verb: "removeContainer", id: run.id })
      }
    })
  }

  /**
   * Removes unused sandboxes and old container instances. Each container keeps its newest instance, which carries the
   * restart count, and its newest exited one.
   */
  sweep(worker: Worker): Effect.Effect<void, RuntimeFailed> {
    const runtime = this.#runtime
    return Effect.gen(function*() {
      yield* abortIfTerminating(worker)
      const view = runtime.view(worker.uid)
      // Fast path: most pods have nothing to remove.
      if (view.containers.size === 1 && view.sandboxes.size === 1) return
      for (const name of new Set(Array.from(view.containers.values(), (run) => run.name))) {
        const runs = runsOf(view, name)
        const kept = [runs[0], runs.find(({ state }) => state === "exited")]
        for (const run of runs) if (!kept.includes(run)) yield* runtime.call({ verb: "removeContainer", id: run.id })
      }
      const used = new Set(Array.from(view.containers.values(), ({ sandbox }) => sandbox))
      for (const sandbox of view.sandboxes.values()) {
        if (sandbox === newestSandbox(view) || used.has(sandbox.id)) continue
        yield* runtime.call({ verb: "removeSandbox", id: sandbox.id })
      }
    })
  }

  /** Removes the init containers' instances, because they run again in a new sandbox (purgeInitContainers). */
  purgeInitContainers({ metadata, spec }: Pod): Effect.Effect<unknown> {
    const view = this.#runtime.view(metadata.uid)
    const runs = initsOf(spec).flatMap(({ name }) => runsOf(view, name).toReversed())
    return Effect.forEach(runs, ({ id }) => Effect.ignore(this.#runtime.call({ verb: "removeContainer", id })))
  }

  /** Removes the sandboxes of a pod that is gone from the API and has stopped. Retries until it succeeds. */
  removeRemains(uid: string, hasReturned: () => boolean): void {
    const runtime = this.#runtime
    // A static pod can return with the same UID and create a new sandbox.
    const remove = Effect.forEach([...runtime.view(uid).sandboxes.keys()], (id) =>
      Effect.suspend(() => hasReturned() ? Effect.void : runtime.call({ verb: "removeSandbox", id })))
    this.#process.fork(Effect.match(remove, {
      onSuccess: () => {},
      onFailure: () => void this.#process.after(syncErrorBackOff_ms, () => this.removeRemains(uid, hasReturned))
    }))
  }
}
