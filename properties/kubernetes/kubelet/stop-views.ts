/** The views in which a kubelet can have requested a stop that its runtime performs now. */
import type { Line } from "#model/events.ts"
import type { View } from "#model/kubelet/stops/decision.ts"
import { evictionOverride_s, gracePeriod_s } from "#model/kubelet/stops/grace-period.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import type { LineOf } from "#properties/framework/property.ts"
import { runtimeViewOf } from "#properties/kubernetes/kubelet/component.ts"
import { clockTolerance_ms, machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets, resourceOf, type Termination, type Worker } from "#properties/kubernetes/kubelet/kubelets.ts"
import { levelOf, NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { failsItsHook, pauseOf } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs, specOf } from "#properties/kubernetes/kubelet/runs.ts"

type Stop = LineOf<"container.stopping">
/** Undefined stands for no override. */
type Overrides = ReadonlyArray<number | undefined>

/** The pod as the kubelet can have known it: before its deletion, and with each grace period of a deletion. */
const versionsOf = ({ now }: History, uid: string): ReadonlyArray<Pod> => {
  const versions = [...now.pods.versions(uid).flatMap(({ object }) => object ?? []), now.pods.known(uid)!]
  return [...new Map(versions.map((pod) => [pod.metadata.deletionGracePeriodSeconds, pod])).values()].toReversed()
}

export class StopViews {
  readonly #history: History
  readonly #kubelets: Kubelets
  readonly #runs: Runs
  /** By the seq of an eviction for pressure: its override, if the kind of its threshold is certain. */
  readonly #overrides_s = new Map<number, number>()
  /** By container and failure: when the runtime performed the stop that a failed probe or hook had caused. */
  readonly #stoppedAlone_ms = new Map<string, number>()
  /** The containers that were stopped with the override of an earlier kubelet process, which happens only once. */
  readonly #stoppedForEarlier = new Set<string>()

  constructor(history: History) {
    this.#history = history
    this.#kubelets = history.part(Kubelets)
    this.#runs = history.part(Runs)
    history.part(NodeFaults)
  }

  noteEviction({ actor, at_ms, entity, event, seq }: LineOf<"shortage.evicted">): void {
    const history = this.#history
    if (event.volume !== undefined) return void this.#overrides_s.set(seq, evictionOverride_s.hard)
    if (!history.part(NodeFaults).areOnly("machine.pressure")) return
    const times_ms = [at_ms - request_ms, at_ms, at_ms + request_ms]
    const levels = new Set(times_ms.map((time_ms) => levelOf(history, machineOf(actor), resourceOf(entity), time_ms)))
    const [level] = levels
    if (levels.size === 1 && (level === "hard" || level === "soft"))
      this.#overrides_s.set(seq, evictionOverride_s[level])
  }

  /** Returns true as soon as `allows` does for a view. Call it once for each stop. */
  some(stop: Stop, allows: (view: View) => boolean): boolean {
    const { actor, entity, event } = stop
    const worker = this.#kubelets.worker(actor, event.podUid)
    const own = worker?.terminations ?? []
    const earlier = this.#kubelets.terminations(actor, event.podUid).filter((termination) => !own.includes(termination))
    const someIn = (termination: Termination | undefined, overrides: Overrides): boolean =>
      this.#viewsIn(stop, termination, overrides).some(allows)

    if (own.length === 0) this.#takeStopAlone(stop)
    if (own.length === 0 && someIn(undefined, [undefined])) return true
    if (own.toReversed().some((termination) => someIn(termination, this.#overridesOf(worker!, termination))))
      return true
    // A slow runtime may perform the call of an earlier kubelet, or one from before the termination, only now.
    if (earlier.some((termination) => someIn(termination, [undefined]))) return true
    if (own.length > 0 && this.#takeStopAlone(stop) && someIn(undefined, [undefined])) return true
    if (this.#stoppedForEarlier.has(entity)) return false
    this.#stoppedForEarlier.add(entity)
    return earlier.some((termination) => someIn(termination, [termination.event.grace_s]))
  }

  /**
   * True for the first stop of a container that has failed a probe or its hook. A kubelet repeats the call to a paused
   * runtime after each timeout, and the runtime performs all of those calls at the instant at which it resumes.
   */
  #takeStopAlone({ clock_ms, entity }: Line): boolean {
    const run = this.#runs.get(entity)
    const container = specOf(this.#history, run)
    const hasFailedHook = run !== undefined && container !== undefined && failsItsHook(run.program, container)
    const hasFailed = run?.probeFailure !== undefined || hasFailedHook
    // A restarted kubelet finds the failure again, and stops the container again.
    const key = `${entity} ${run?.probeFailure?.seq}`
    if (hasFailed && !this.#stoppedAlone_ms.has(key)) this.#stoppedAlone_ms.set(key, clock_ms)
    return this.#stoppedAlone_ms.get(key) === clock_ms
  }

  #overridesOf({ evictions }: Worker, { event }: Termination): Overrides {
    const overrides = evictions.flatMap((eviction): Overrides => {
      if (eviction.event.type === "shutdown.advanced") return [eviction.event.grace_s]
      if (eviction.event.type === "podWorker.preempted") return [undefined]
      const certain_s = this.#overrides_s.get(eviction.seq)
      return certain_s === undefined ? Object.values(evictionOverride_s) : [certain_s]
    })
    return event.reason === "evicted" && overrides.length > 0 ? overrides : [undefined, ...overrides]
  }

  #viewsIn(stop: Stop, termination: Termination | undefined, overrides: Overrides): ReadonlyArray<View> {
    const { actor, clock_ms, event } = stop
    const pods = versionsOf(this.#history, event.podUid)
    const common = { isOrphan: false, isEvicted: false, stopping: [], isWaiting: false }
    const { runs } = runtimeViewOf(this.#history, event.podUid)
    if (termination === undefined) return pods.map((pod) => ({ ...common, pod, runs }))

    const { grace_s, reason } = termination.event
    // Kubernetes also stops a running pod that it has rejected as an orphan (HandlePodCleanups).
    const isRejected = reason === "finished" && this.#kubelets.worker(actor, event.podUid)?.admitted === undefined
    const isOrphan = reason === "orphan" || isRejected
    // A container that a slow runtime started after the kubelet had listed the containers is stopped later.
    const listed = runs.filter(({ id }) => (this.#runs.get(id)!.started?.clock_ms ?? 0) < termination.clock_ms)
    const elapsed_ms = clock_ms - termination.clock_ms + clockTolerance_ms
    // A fault can make a command fail early.
    const hook = specOf(this.#history, this.#runs.get(stop.entity))?.lifecycle?.preStop
    const hook_ms = hook?.exec !== undefined && this.#history.faultFree.isSinceStart ? pauseOf(hook) : undefined
    const isLatest = termination === this.#kubelets.terminations(actor, event.podUid).at(-1)
    return pods
      .filter(({ metadata }) => reason !== "deleted" || metadata.deletionTimestamp !== undefined)
      .flatMap((pod) => overrides.map((override_s) => ({ pod, override_s })))
      .filter(({ override_s, pod }) => isLatest || isOrphan || gracePeriod_s(pod, override_s) === grace_s)
      .map(({ override_s, pod }) => ({
        ...common,
        pod,
        isOrphan,
        runs: listed,
        termination: { override_s, elapsed_ms, hook_ms }
      }))
  }
}
