/**
 * The state of a pod worker, and the events that it records in the journal. Spec: model/kubelet/pod-worker.ts,
 * model/kubelet/container.ts.
 */
import { Effect } from "effect"
import type { Actions } from "#impl/kubelet/actions.ts"
import type { Rejection } from "#impl/kubelet/admission.ts"
import type { ContainerEvents } from "#impl/kubelet/events.ts"
import type { Probe } from "#impl/kubelet/probe.ts"
import type { ResizeState } from "#impl/kubelet/resize.ts"
import { policyFor } from "#impl/kubelet/runs.ts"
import type { RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Process, Timer } from "#impl/ports.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import type { Event } from "#model/events.ts"
import type { charts } from "#model/kubelet.ts"
import { podGrace_min_s, stopGrace_min_s } from "#model/limits/kubelet.ts"
import { equal } from "#model/objects/equality.ts"
import { initsOf } from "#model/objects/pod/roles.ts"
import { terminationGracePeriod_s } from "#model/limits.ts"
import type { Container, Pod, Waiting } from "#model/objects/pod.ts"

type WorkerState = StateOf<(typeof charts)["kubelet.podWorker"]>
type InitialisationState = StateOf<(typeof charts)["kubelet.initialisation"]>
type ContainerChartState = StateOf<(typeof charts)["kubelet.container"]>

/** A container with another image or other resources starts without a back-off. */
export type Variant = Pick<Container, "image"> & { readonly resources: Container["resources"] | undefined }

const variantOf = ({ image, size }: ContainerState): Variant => ({ image, resources: size?.own })

interface SeenRun {
  readonly id: string
  readonly attempt: number
  readonly sandbox: string
  /** As it started. */
  readonly variant: Variant
  readonly running: boolean
  readonly exitCode: number | undefined
}

const seenAs = (run: ContainerState): SeenRun => {
  const { attempt, exitCode, id, sandbox, state } = run
  return { id, attempt, sandbox, variant: variantOf(run), running: state === "running", exitCode }
}

interface Termination {
  readonly reason: "deleted" | "evicted" | "finished" | "removed" | "orphan"
  readonly grace_s: number
}

export interface Worker {
  readonly uid: string
  /** The last observed version, with its allocated resources; undefined for an orphan, which only the runtime knows. */
  pod: Pod | undefined
  /** Why the pod does not get the resources of its spec, and the generation of the last resize that it got. */
  pendingResize: ResizeState | undefined
  allocatedGeneration: number | undefined
  state: Exclude<WorkerState, "none">
  grace_s: number
  /** A pending termination, or a shorter grace period, that takes effect when the current operation ends. */
  pending: Termination | undefined
  isBusy: boolean
  /** The pod's generation when its latest sync began. */
  syncedGeneration: number | undefined
  /** The API no longer has the pod. */
  isGone: boolean
  /** "rejected" until the pod's deletion begins, and "leaving" while it then counts against the node's capacity. */
  unadmitted: "rejected" | "leaving" | undefined
  /** The timers of the next retry and of the pod's activeDeadlineSeconds. */
  timer: Timer | undefined
  deadline: Timer | undefined
  /** The container whose postStart hook is running. Its start is not reported yet. */
  hooked: string | undefined
  /** Functions that cancel the current operation's waits: for a volume, a preStop hook or a stop call. */
  cancels: Array<() => void>
  /** The probes of all its containers. */
  probes: ReadonlyArray<Probe>
  /** By container: the instance that was killed for a failed probe and restarted regardless of its exit code. */
  readonly condemned: Map<string, string>
  /** True from the replacement of killed containers until the next sync. */
  hasReplaced: boolean
  /** By container: the image and the resources to which its crash loop back-off belongs. */
  readonly variants: Map<string, Variant>
  /** The number of completed init containers that the journal has recorded. */
  initialised: number | undefined
  /** Why the pod was evicted, rejected while running, or failed at its deadline. */
  rejection: Rejection | undefined
  /** By container: waiting reason, next start attempt, last seen instance, last start decision, last back-off. */
  readonly waiting: Map<string, Waiting>
  readonly startRetry: Map<string, number>
  readonly seen: Map<string, SeenRun>
  readonly decided: Map<string, { readonly decided_ms: number; readonly uncounted?: true }>
  readonly backedOff: Map<string, { readonly id: string; readonly delay_ms: number }>
}

export const newWorker = (uid: string, pod: Pod | undefined): Worker => ({
  uid, pod, state: "syncing", grace_s: Infinity, pending: undefined, isBusy: false, isGone: false, timer: undefined,
  deadline: undefined, hooked: undefined, cancels: [], probes: [], condemned: new Map(), hasReplaced: false,
  initialised: undefined, pendingResize: undefined, allocatedGeneration: undefined,
  rejection: undefined, waiting: new Map(), startRetry: new Map(), seen: new Map(), decided: new Map(),
  backedOff: new Map(), variants: new Map(), syncedGeneration: undefined, unadmitted: undefined
})

const aborted: Effect.Effect<never, RuntimeFailed> = Effect.fail({ message: "the pod is terminating" })
/** Fails, which aborts the current operation, if a termination or a shorter grace period is pending. */
export const abortIfTerminating = (worker: Worker): Effect.Effect<void, RuntimeFailed> =>
  Effect.suspend(() => worker.pending === undefined ? Effect.void : aborted)
/** Registers a cancel function, and calls it at once if a termination was requested since the previous wait. */
export const cancelOnTermination = (worker: Worker) => (cancelWait: () => void): void => {
  worker.cancels.push(cancelWait)
  if (worker.pending !== undefined) cancelWait()
}

/** A shorter grace period cancels the stop of a terminating pod. A stop within a sync always runs to its end. */
export const cancelIfShortened = (worker: Worker, cancelWait: () => void): void => {
  if (worker.state === "terminating") worker.cancels.push(cancelWait)
}
export const abortIfShortened = (worker: Worker): Effect.Effect<void, RuntimeFailed> =>
  worker.state === "terminating" ? abortIfTerminating(worker) : Effect.void

/** The pod's grace period: that of its deletion, or else that of its spec. */
const effectiveGrace_s = (pod: Pod): number =>
  Math.max(podGrace_min_s, pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds
    ?? terminationGracePeriod_s)

/** Requests the pod's termination, or a shorter grace period, and cancels the waits of the current operation. */
export const requestTermination = (worker: Worker, reason: Termination["reason"], grace_s_max = Infinity): void => {
  const grace_s = worker.pod === undefined ? podGrace_min_s : Math.min(grace_s_max, effectiveGrace_s(worker.pod))
  if (grace_s >= (worker.pending ?? worker).grace_s) return
  worker.pending = { reason: worker.pending?.reason ?? reason, grace_s }
  for (const cancel of worker.cancels) cancel()
}

/** The grace period that is passed to the runtime, which is at least `stopGrace_min_s`. */
export const stopGrace_ms = (grace_s: number): number => Math.max(stopGrace_min_s, grace_s) * 1000

/** As Go prints a duration of whole seconds. */
const durationText = (duration_ms: number): string => {
  const seconds = Math.round(duration_ms / 1_000)
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`
}

const restartCause = (worker: Worker, previous: SeenRun, run: ContainerState): { changed?: true; condemned?: true } => {
  if (!equal(previous.variant, variantOf(run))) return { changed: true }
  return worker.condemned.get(run.name) === previous.id ? { condemned: true } : {}
}

export class WorkerJournal {
  readonly #journal: Journal["Service"]
  readonly #process: Process["Service"]
  /** Undefined if the kubelet writes no Events. */
  readonly events: ContainerEvents | undefined

  constructor(journal: Journal["Service"], process: Process["Service"], events?: ContainerEvents) {
    this.events = events
    this.#journal = journal
    this.#process = process
  }

  worker(worker: Worker, event: Event, state: WorkerState = worker.state): void {
    this.#journal.wrote("kubelet.podWorker", worker.uid, event, state)
  }
  /** Records a preemption for a pod that has no worker yet. */
  preempted(uid: string, event: Event): void {
    this.#journal.wrote("kubelet.podWorker", uid, event, "none")
  }
  #container(worker: Worker, name: string, event: Event, state: ContainerChartState): void {
    this.#journal.wrote("kubelet.container", `${worker.uid}/${name}`, event, state)
  }

  probe(worker: Worker, { container, kind, state }: Probe, event: Event): void {
    this.#journal.wrote("kubelet.probe", `${worker.uid}/${container.name}/${kind}`, event, state)
  }

  /** Records a container from before a kubelet restart, or one that ran while the runtime was disconnected. */
  found(worker: Worker, run: ContainerState): void {
    if (run.state === "created") return
    const running = run.state === "running"
    worker.seen.set(run.name, seenAs(run))
    this.#container(worker, run.name, {
      type: "containerStatus.found", id: run.id, restartCount: run.attempt, running,
      ...(running ? {} : { exitCode: run.exitCode!, finished_ms: run.finished_ms! })
    }, running ? "running" : "exited")
  }

  /** Records the start or exit of a container, given an update from the runtime. */
  observed(worker: Worker, run: ContainerState): void {
    if (worker.pod === undefined) return
    const seen = worker.seen.get(run.name)
    if (run.state === "running" && seen?.id !== run.id) {
      worker.seen.set(run.name, seenAs(run))
      this.#container(worker, run.name, {
        type: "containerStatus.started", id: run.id, restartCount: run.attempt,
        policy: policyFor(worker.pod.spec, run.name, seen?.exitCode),
        ...(worker.decided.get(run.name) ?? { decided_ms: this.#process.monotonic_ms() }),
        ...(seen !== undefined && seen.sandbox !== run.sandbox ? { renewed: true } : {}),
        ...(seen !== undefined && restartCause(worker, seen, run))
      }, "running")
    } else if (run.state === "exited" && seen?.id === run.id && seen.running) {
      worker.seen.set(run.name, { ...seenAs(run), variant: seen.variant })
      this.#container(worker, run.name, {
        type: "containerStatus.exited", id: run.id, exitCode: run.exitCode!, finished_ms: run.finished_ms!
      }, "exited")
    } else if (run.attempt > (seen?.attempt ?? -1)) this.found(worker, run)
  }

  /** Records the progress of the pod's init containers. */
  initialised(worker: Worker, { initialisation, sandbox }: Actions): void {
    if (initialisation === undefined) return
    const names = initsOf(worker.pod!.spec).map(({ name }) => name)
    const wrote = (event: Event, state: InitialisationState): void =>
      this.#journal.wrote("kubelet.initialisation", worker.uid, event, state)
    if (worker.initialised === undefined) {
      worker.initialised = 0
      wrote({ type: "initialisation.began", names, attempt: sandbox!.attempt }, "initialising")
    }
    while (worker.initialised < initialisation.done) {
      const name = names[worker.initialised++]!
      wrote({ type: "initialisation.advanced", name },
        worker.initialised === names.length ? "initialised" : "initialising")
    }
  }

  /** Records that the init containers will run again in the same sandbox. */
  reset(worker: Worker): void {
    if (worker.initialised === undefined) return
    worker.initialised = undefined
    this.#journal.wrote("kubelet.initialisation", worker.uid, { type: "initialisation.reset" }, "none")
  }

  /** Resets the containers' charts, since a static pod may return with the same UID. */
  forgotten(worker: Worker): void {
    for (const [name, { running }] of worker.seen) {
      if (!running) this.#container(worker, name, { type: "containerStatus.forgotten" }, "waiting")
    }
  }

  backedOff(worker: Worker, name: string, id: string, delay_ms: number): void {
    const before = worker.backedOff.get(name)
    if (before?.id === id && before.delay_ms === delay_ms) return
    worker.backedOff.set(name, { id, delay_ms })
    const { name: pod, namespace, uid } = worker.pod!.metadata
    const message =
      `back-off ${durationText(delay_ms)} restarting failed container=${name} pod=${pod}_${namespace}(${uid})`
    worker.waiting.set(name, { reason: "CrashLoopBackOff", message })
    this.events?.backedOff(worker.pod!, name)
    const exited = worker.seen.get(name)?.variant
    const change = exited === undefined || equal(exited, worker.variants.get(name)) ? {} : { changed: true }
    this.#container(worker, name, { type: "containerStatus.backedOff", delay_ms, ...change }, "crashLoopBackOff")
  }

  pullFailed(worker: Worker, name: string, image: string, delay_ms: number): void {
    const seen = worker.seen.get(name)
    const state = seen === undefined ? "imageBackOff"
      : worker.backedOff.get(name)?.id === seen.id ? "crashLoopBackOff" : "exited"
    this.#container(worker, name, { type: "containerStatus.pullFailed", image, delay_ms }, state)
  }
}
