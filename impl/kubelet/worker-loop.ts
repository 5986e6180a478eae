/**
 * The loop of a pod worker (podWorkerLoop): one operation at a time, which syncs the pod or stops it, and a retry after
 * a failure. It is event-driven; only operations that call the runtime are fibers. Spec: model/kubelet/pod-worker.ts,
 * model/kubelet/container.ts.
 * Deviates: Pods are not resynced every minute: every change in the runtime wakes its pod's worker, and failures are
 * retried. (row kubelet-timing)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { actionsFor, killsStopSandbox, outdatedRuns, successorOf } from "#impl/kubelet/actions.ts"
import { Handlers } from "#impl/kubelet/handlers.ts"
import { Hooks } from "#impl/kubelet/hooks.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import { type ProbeKill, Prober } from "#impl/kubelet/prober.ts"
import type { PullIntents } from "#impl/kubelet/pull-intents.ts"
import { memoryLimitOf } from "#impl/kubelet/qos.ts"
import { Reporter } from "#impl/kubelet/reporter.ts"
import { resizeError, restartsForResize, runsToResize, sizeOf } from "#impl/kubelet/resize.ts"
import { runsToReset } from "#impl/kubelet/restart-all.ts"
import { runsOf } from "#impl/kubelet/runs.ts"
import type { RuntimeClient, RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import { Starter } from "#impl/kubelet/starter.ts"
import type { StatusManager } from "#impl/kubelet/status-manager.ts"
import { Stopper } from "#impl/kubelet/stopper.ts"
import type { VolumeManager } from "#impl/kubelet/volume-manager.ts"
import { requestTermination, type Worker, type WorkerJournal } from "#impl/kubelet/worker.ts"
import type { Draws, Machine, Process } from "#impl/ports.ts"
import type { NodeNetwork } from "#impl/ports/node-network.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import * as limits from "#model/limits/kubelet.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { allRestartingCondition, canRestartAll } from "#model/objects/pod/restart-rules.ts"
import { containerNamed, containersOf } from "#model/objects/pod/roles.ts"
import { millisOf } from "#model/objects/time.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"

export interface Dependencies {
  readonly process: Process["Service"]
  readonly machine: Machine["Service"]
  readonly draws: Draws["Service"]
  readonly client: Client["Service"]
  readonly runtime: RuntimeClient
  readonly network: NodeNetwork["Service"]
  readonly journal: WorkerJournal
  readonly parts: Parts
  readonly statuses: StatusManager
  readonly pullIntents: PullIntents
  readonly volumes: VolumeManager
  readonly programs?: ProgramRules | undefined
  readonly release: string | undefined
}

const deadlineExceeded =
  { reason: "DeadlineExceeded", message: "Pod was active on the node longer than the specified deadline" }

export class WorkerLoop {
  readonly #on: Dependencies
  readonly #starter: Starter
  readonly #stopper: Stopper
  readonly #prober: Prober
  readonly #reporter: Reporter
  /** Called once a terminating pod's containers and sandboxes have stopped. */
  readonly #stopped: (worker: Worker) => void

  constructor(dependencies: Dependencies, stopped: (worker: Worker) => void) {
    this.#on = dependencies
    this.#stopped = stopped
    const handlers = new Handlers(dependencies.runtime, dependencies.network)
    const hooks = new Hooks(dependencies.process, handlers)
    this.#prober = new Prober({ ...dependencies, handlers }, (worker) => this.#probed(worker))
    this.#stopper = new Stopper(dependencies, hooks)
    this.#starter = new Starter(dependencies, this.#stopper, hooks)
    this.#reporter = new Reporter(dependencies, this.#prober)
  }

  /** Records the containers that already exist, as after a kubelet restart, and sets up the pod's probes. */
  adopt(worker: Worker): void {
    const view = this.#on.runtime.view(worker.uid)
    for (const { name } of containersOf(worker.pod!.spec)) {
      const latest = runsOf(view, name)[0]
      if (latest !== undefined) this.#on.journal.found(worker, latest)
    }
    this.#prober.add(worker, worker.pod!)
  }

  /** Handles a container update from the runtime. */
  observed(worker: Worker, container: ContainerState): void {
    this.#on.journal.observed(worker, container)
    if (worker.hooked !== container.name) this.#prober.observed(worker, container)
  }

  /** Reports the final status. A deadline that has passed during the termination fails the pod (ShouldEvict). */
  report(worker: Worker): void {
    const disrupts = worker.rejection?.disrupts
    if ((this.#untilDeadline_ms(worker) ?? Infinity) <= 0 && !isTerminal(worker.pod!.status.phase)) {
      worker.rejection = { ...deadlineExceeded, ...disrupts !== undefined && { disrupts } }
    }
    this.#reporter.report(worker)
  }
  foundFinished(worker: Worker): void {
    this.#reporter.foundFinished(worker)
  }
  stopProbes(worker: Worker): void {
    this.#prober.remove(worker)
  }
  /** Drops the back-offs of a pod whose worker has been removed. */
  forget(worker: Worker): void {
    this.#starter.forget(worker)
  }
  /** Removes the sandboxes of a pod that is gone, unless it returns with the same UID. */
  removeRemains(uid: string, hasReturned: () => boolean): void {
    this.#stopper.removeRemains(uid, hasReturned)
  }

  /**
   * Reports the pod's status and starts its next operation. A busy worker does this when its operation ends, since
   * intermediate states are not worth a write.
   */
  wake(worker: Worker): void {
    if (worker.isBusy) return
    worker.timer?.cancel()
    worker.deadline?.cancel()
    if (worker.state === "syncing" && worker.pending === undefined) this.#enforceDeadline(worker)
    if (worker.pending !== undefined) {
      const { grace_s, reason } = worker.pending
      worker.pending = undefined
      worker.grace_s = grace_s
      worker.state = "terminating"
      this.#on.journal.worker(worker, { type: "podWorker.terminating", grace_s, reason })
    }
    // The final status is computed once, unless another client has given the pod a different phase.
    const isReported = this.#on.statuses.current(worker.uid)?.phase === worker.pod?.status.phase
    if (worker.state !== "terminated" || !isReported) this.#reporter.report(worker)
    // The runtime's state may be stale while disconnected. All workers are woken on reconnection.
    if (!this.#on.runtime.isConnected) return
    if (worker.state === "terminating") {
      this.#run(worker, Effect.map(this.#stopper.stop(worker, worker.grace_s), () => this.#stopped(worker)))
    } else if (worker.state === "syncing") this.#sync(worker, worker.pod!)
  }

  #run(worker: Worker, operation: Effect.Effect<unknown, RuntimeFailed>): void {
    worker.isBusy = true
    this.#on.process.fork(Effect.match(operation, {
      onSuccess: () => this.#ended(worker, false),
      onFailure: () => this.#ended(worker, true)
    }))
  }
  /** Runs an operation that starts containers, then removes the instances that they supersede. */
  #renew(worker: Worker, operation: Effect.Effect<unknown, RuntimeFailed>): void {
    this.#run(worker, Effect.andThen(operation, this.#stopper.sweep(worker)))
  }
  #ended(worker: Worker, hasFailed: boolean): void {
    worker.isBusy = false
    worker.hooked = undefined
    worker.cancels = []
    this.#prober.observeAll(worker)
    const isUpdated = worker.state === "syncing" && worker.pod!.metadata.generation !== worker.syncedGeneration
    if (worker.pending !== undefined || isUpdated || !hasFailed) return this.wake(worker)
    this.#reporter.report(worker)
    const { isConnected, networkIsReady } = this.#on.runtime
    const lacksNetwork = isConnected && !networkIsReady
    this.#retryIn(worker, lacksNetwork ? limits.networkNotReadyBackOff_ms : limits.syncErrorBackOff_ms)
  }
  /** Syncs again after the back-off or the resync period, whichever is shorter, plus jitter (completeWork). */
  #retryIn(worker: Worker, backOff_ms: number): void {
    const jitter = 1 + limits.syncErrorJitter * this.#on.draws.unit("kubelet/sync", worker.uid)
    const delay_ms = Math.min(backOff_ms, limits.podResync_ms) * jitter
    worker.timer = this.#on.process.after(delay_ms, () => this.wake(worker))
  }

  #untilDeadline_ms({ pod, uid }: Worker): number | undefined {
    const deadline_s = pod?.spec.activeDeadlineSeconds
    const startTime = this.#on.statuses.current(uid)?.startTime
    if (deadline_s === undefined || !startTime) return undefined
    return millisOf(startTime) + deadline_s * 1000 - this.#on.process.wall_ms()
  }

  /**
   * Fails a pod that has been active for its activeDeadlineSeconds, and returns whether it did. Otherwise sets a timer,
   * which is checked again every resync period since the wall clock may jump. Source: active_deadline.go.
   */
  #enforceDeadline(worker: Worker): boolean {
    const { process } = this.#on
    const deadlineRemaining_ms = this.#untilDeadline_ms(worker)
    if (deadlineRemaining_ms === undefined) return false
    if (deadlineRemaining_ms > 0) {
      worker.deadline?.cancel()
      worker.deadline =
        process.after(Math.min(Math.ceil(deadlineRemaining_ms), limits.podResync_ms), () => this.wake(worker))
      return false
    }
    worker.rejection = deadlineExceeded
    requestTermination(worker, "finished")
    return true
  }

  #sync(worker: Worker, pod: Pod): void {
    // The delay after a failed sync does not hold back an update of the pod (UpdatePod, completeWork).
    if (pod.metadata.generation !== worker.syncedGeneration) worker.startRetry.clear()
    worker.syncedGeneration = pod.metadata.generation
    // The first report has only just set the start time.
    if (this.#enforceDeadline(worker)) return this.wake(worker)
    const view = this.#on.runtime.view(worker.uid)
    const status = this.#on.statuses.current(worker.uid) ?? pod.status
    if (hasCondition(status, allRestartingCondition)) return this.#run(worker, this.#reset(worker, pod))
    const outdated = outdatedRuns(pod, view).map((run) => ({ run, grace_s: pod.spec.terminationGracePeriodSeconds }))
    const kills = outdated.length > 0 ? outdated : this.#prober.containersToKill(worker)
    // SyncPod starts every due container after its kills, so further kills wait for those starts.
    const { hasReplaced } = worker
    worker.hasReplaced = false
    if (kills.length > 0 && !hasReplaced) return this.#renew(worker, this.#replace(worker, pod, kills))
    const resized = runsToResize(pod, view).filter((run) => !restartsForResize(pod, run))
    if (resized.length > 0 && resizeError(pod, resized, this.#on.process.monotonic_ms()) === undefined) {
      return this.#run(worker, this.#resize(pod, resized))
    }
    // The API object may not show yet that the containers were removed for their restart.
    const actions = actionsFor(canRestartAll(pod.spec) ? { ...pod, status } : pod, view,
      this.#on.parts.shouldRestart, (run) => this.#prober.probeResults(worker, run).started)
    this.#on.journal.initialised(worker, actions)
    const now_ms = this.#on.process.monotonic_ms()
    const until_ms = actions.start.map((start) => this.#starter.waitsUntil(worker, start))
    const due = actions.start.filter((_, i) => until_ms[i]! <= now_ms)
    const onSandbox = (): void => this.#reporter.sandboxCreated(worker)
    if (due.length > 0) {
      return this.#renew(worker, this.#starter.start(worker, pod, { ...actions, start: due }, onSandbox))
    }
    if (kills.length > 0) return this.#renew(worker, this.#replace(worker, pod, kills))
    // A sync computes the status before it finds a back-off, so only the next one reports that (SyncPod).
    if (until_ms.length > 0) this.#retryIn(worker, Math.min(...until_ms) - now_ms)
    if (!actions.isOver) return
    // Every container except the sidecars has terminated permanently.
    requestTermination(worker, "finished")
    this.wake(worker)
  }

  #resize(pod: Pod, runs: ReadonlyArray<ContainerState>): Effect.Effect<unknown, RuntimeFailed> {
    return Effect.forEach(runs, ({ id, name }) => {
      const container = containerNamed(pod.spec, name)!
      const memoryLimit = memoryLimitOf(pod, container)
      const size = sizeOf(pod, container)
      return this.#on.runtime.call({ verb: "updateContainer", id, size, ...(memoryLimit && { memoryLimit }) })
    })
  }

  /** Removes all containers. The next sync finds none, and begins again with the first init container. */
  #reset(worker: Worker, pod: Pod): Effect.Effect<unknown, RuntimeFailed> {
    this.#on.journal.reset(worker)
    return this.#stopper.reset(worker, runsToReset(pod, this.#on.runtime.view(worker.uid)))
  }

  /** Kills and restarts the containers that failed a probe or have an old spec. The rest of the pod keeps running. */
  #replace(worker: Worker, pod: Pod, kills: ReadonlyArray<ProbeKill>): Effect.Effect<unknown, RuntimeFailed> {
    return Effect.forEach(kills, ({ grace_s, run }) => {
      const next = successorOf(pod, this.#on.runtime.view(worker.uid), run)
      return Effect.andThen(this.#stopper.kill(worker, run, grace_s),
        Effect.suspend(() => next === undefined ? Effect.void : this.#starter.replace(worker, run, next)))
    }).pipe(Effect.flatMap(() => {
      worker.hasReplaced = true
      const stopsSandbox = killsStopSandbox(pod, this.#on.runtime.view(worker.uid), kills.map(({ run }) => run))
      return stopsSandbox ? this.#stopper.stop(worker, pod.spec.terminationGracePeriodSeconds) : Effect.void
    }))
  }

  #probed(worker: Worker): void {
    this.#reporter.probed(worker)
    this.wake(worker)
  }
}
