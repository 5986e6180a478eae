/**
 * A part of the history: what blocks a pod's worker or a node's admission. Every deadline of the kubelet reads it.
 *
 * A wait lasts as long as the runtime's and the machine's events show, so a kubelet that idles does not lengthen it.
 * Each wait belongs to one container instance or one worker, so a static pod that returns with its uid inherits none.
 * Source: podWorkerLoop in pkg/kubelet/pod_workers.go; SyncPod and HandlePodAdditions in kubelet.go, v1.36.
 *
 * How long each wait lasts:
 * - A postStart hook: from the container's start, for as long as the hook sleeps or the program takes to answer.
 * - A preStop hook: likewise, from the decision to stop the container, and at most for the grace period.
 * - A stop: from SIGTERM until the container exits. If the runtime goes down, until the stop can be repeated.
 * - A pull: while the node pulls any image, if the pod lacks one.
 * - A mount: until the pod's PVCs are mounted. For other volumes, until the runtime creates a container, or a sync
 *   times out.
 * - A preemption: until the victim's own waits have ended. It blocks every pod of the node.
 * - A static pod's predecessor: until the predecessor's own waits have ended.
 */
import type { Line } from "#model/events.ts"
import { relistWait_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Unless } from "#properties/framework/property.ts"
import { syncInProgress } from "#properties/kubernetes/kubelet/exemptions.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { containerOf } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"
import { postStartWaits } from "#properties/kubernetes/kubelet/waits/hooks.ts"
import { Mounts } from "#properties/kubernetes/kubelet/waits/mounts.ts"
import { Pulls } from "#properties/kubernetes/kubelet/waits/pulls.ts"
import {
  failedStopWaits,
  preStopWaits,
  restartHookWaits,
  sigtermWaits
} from "#properties/kubernetes/kubelet/waits/stops.ts"
import { endOf_ms, kubeletStart_ms, type Wait, onMachine_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { mirrorKey } from "#model/objects/pod/static.ts"
import { killTimeout_ms } from "#model/kubelet/stops/grace-period.ts"
import { CriticalPods } from "#properties/kubernetes/kubelet/waits/critical-pods.ts"

interface Preemption {
  readonly victim: string
  readonly from_ms: number
  /** When the runtime stopped the victim's sandbox. */
  readonly stopped_ms?: number
}

export class Waits {
  static readonly needs = [...Runs.needs, ...Kubelets.needs, ...Manifests.needs, ...NodeFaults.needs] as const
  readonly hears = ["podWorker.preempted", "sandbox.stopped"] as const
  readonly #history: History
  readonly #kubelets: Kubelets
  readonly #manifests: Manifests
  readonly #mounts: Mounts
  readonly #pulls: Pulls
  readonly #runs: Runs
  /** By machine: the last preemption, with one entry for each victim. */
  readonly #preemptions: Timelines<ReadonlyArray<Preemption>>
  /** By the name of a static pod: when the runtime last stopped one of its sandboxes. */
  readonly #staticStopped_ms: Timelines<number>

  constructor(moment: Moment, history: History) {
    this.#history = history
    this.#kubelets = history.part(Kubelets)
    this.#manifests = history.part(Manifests)
    this.#mounts = history.part(Mounts)
    this.#pulls = history.part(Pulls)
    this.#runs = history.part(Runs)
    history.part(CriticalPods)
    history.part(NodeFaults)
    this.#preemptions = new Timelines(moment)
    this.#staticStopped_ms = new Timelines(moment)
  }

  onEvent({ actor, at_ms, event }: Line): void {
    const machine = machineOf(actor)
    if (event.type === "podWorker.preempted") {
      const preemptions = event.victims.map((victim) => ({ victim, from_ms: at_ms }))
      this.#preemptions.set(machine, preemptions)
    }
    if (event.type !== "sandbox.stopped") return
    if (this.#manifests.get(event.podUid) !== undefined) this.#staticStopped_ms.set(event.pod, at_ms)
    const withStop = (preemption: Preemption): Preemption =>
      preemption.victim === event.podUid ? { stopped_ms: at_ms, ...preemption } : preemption
    this.#preemptions.set(machine, this.#preemptions.get(machine)?.map(withStop))
  }

  settle(): void {
    this.#preemptions.settle()
    this.#staticStopped_ms.settle()
  }

  #terminations_ms({ metadata, spec }: Pod): ReadonlyArray<number> {
    return this.#kubelets.worker(spec.nodeName!, metadata.uid)?.terminations.map(({ at_ms }) => at_ms) ?? []
  }

  /** The waits of the pod's syncs that its termination cannot cancel (kubernetes/kubernetes#113606). */
  beforeTermination(pod: Pod): ReadonlyArray<Wait> {
    const history = this.#history
    const runs = this.#runs.started(pod.metadata.uid)
    const started_ms = kubeletStart_ms(history, pod.spec.nodeName!)
    const ofRuns = runs.flatMap((run) => [
      ...postStartWaits(history, run, containerOf(pod, run.name)?.lifecycle?.postStart),
      ...sigtermWaits(history, run)
    ])
    const [terminated_ms = Infinity] = this.#terminations_ms(pod)
    const waits = [...this.#pulls.waitsOf(pod, terminated_ms), ...ofRuns.filter(({ from_ms }) => from_ms >= started_ms)]
    for (const run of runs) {
      for (const hook of restartHookWaits(history, pod, run, waits)) {
        waits.push(hook, ...failedStopWaits(history, pod, [run], hook.from_ms))
      }
    }
    return waits
      .filter(({ from_ms }) => from_ms < terminated_ms)
      .map((wait) => ({ ...wait, to_ms: Math.min(wait.to_ms, terminated_ms) }))
  }

  /** The waits of the pod's termination, which stops the containers concurrently. */
  ofTermination(pod: Pod): ReadonlyArray<Wait> {
    const history = this.#history
    const terminations_ms = this.#terminations_ms(pod)
    if (terminations_ms.length === 0) return []
    const runs = this.#runs.started(pod.metadata.uid)
    return [
      ...runs.flatMap((run) => preStopWaits(history, pod, run, terminations_ms.at(-1)!)),
      ...runs.flatMap((run) => sigtermWaits(history, run)),
      ...failedStopWaits(history, pod, runs, terminations_ms[0]!)
    ]
  }

  ofVolumes(pod: Pod): ReadonlyArray<Wait> {
    return this.#mounts.waitsOf(pod)
  }

  /** All waits of the pod's own worker. */
  ofWorker(pod: Pod): ReadonlyArray<Wait> {
    return [...this.ofVolumes(pod), ...this.beforeTermination(pod), ...this.ofTermination(pod)]
  }

  /** When nothing keeps the pod with this uid from stopping any more. */
  #stoppable_ms(uid: string): number {
    const pod = podOrStatic(this.#history, uid)
    return pod === undefined ? -Infinity : endOf_ms([...this.beforeTermination(pod), ...this.ofTermination(pod)])
  }

  /**
   * The loop that waits for a victim is also the one that repeats a failed stop. So if the runtime goes down meanwhile,
   * the preemption lasts until its timeout. Returns that time, or else -Infinity.
   */
  #stalled_ms({ from_ms, stopped_ms = Infinity, victim }: Preemption): number {
    const spec = podOrStatic(this.#history, victim)?.spec
    if (spec === undefined) return -Infinity
    const timeout_ms = onMachine_ms(this.#history, killTimeout_ms(spec.terminationGracePeriodSeconds))
    const until_ms = Math.min(stopped_ms, from_ms + timeout_ms)
    const outages = this.#history.processes.periods(`container-runtime/${spec.nodeName}`, "over")
    return outages.some((outage) => outage.to_ms >= from_ms && outage.from_ms < until_ms) ? until_ms : -Infinity
  }

  /** The preemptions that block the pod's node. A victim waits for its own only if that has stalled. */
  ofNode({ metadata, spec }: Pod): ReadonlyArray<Wait> {
    const preemptions = this.#preemptions.get(spec.nodeName!) ?? []
    return preemptions
      .filter(({ from_ms }) => from_ms >= kubeletStart_ms(this.#history, spec.nodeName!))
      .map((preemption) => {
        const { from_ms, stopped_ms, victim } = preemption
        const ended_ms = victim === metadata.uid ? from_ms : (stopped_ms ?? this.#stoppable_ms(victim))
        const to_ms = Math.max(from_ms, ended_ms, this.#stalled_ms(preemption)) + relistWait_ms
        return { kind: "preemption", from_ms, to_ms }
      })
  }

  /** A critical pod may need the capacity of a pod that the kubelet is evicting already. */
  #ofEvictions(node: string): ReadonlyArray<Wait> {
    return this.#kubelets.workers(node).flatMap(({ evictions: [eviction], uid }) => {
      return eviction === undefined
        ? []
        : { kind: "preemption", from_ms: eviction.at_ms, to_ms: this.#stoppable_ms(uid) }
    })
  }

  /** The evictions during which a critical pod has waited for its admission, which keeps all later pods waiting. */
  ofAdmission(node: string): ReadonlyArray<Wait> {
    return this.#ofEvictions(node).map((wait) => {
      const waited_ms = this.#history.part(CriticalPods).waitedUntil_ms(node, wait.from_ms)
      return { ...wait, to_ms: Math.min(Math.max(wait.from_ms, wait.to_ms) + relistWait_ms, waited_ms) }
    })
  }

  /**
   * What a static pod waits for before it starts: the earlier pods of its name, and the pods that free capacity. A
   * kubelet stops a predecessor that it has not admitted only once it has listed its pods, which may take any time.
   */
  ofStaticPod(pod: Pod): ReadonlyArray<Wait> {
    const { name, uid } = pod.metadata
    const node = pod.spec.nodeName!
    const ends_ms = this.#manifests.versions(name).map((other) => {
      if (other === uid || !this.#runs.sandboxes(other).some(({ isReady }) => isReady)) return -Infinity
      return this.#kubelets.worker(node, other)?.admitted === undefined ? Infinity : this.#stoppable_ms(other)
    })
    const from_ms = this.#manifests.current.get(name)?.since.at_ms ?? 0
    const to_ms = Math.max(this.#staticStopped_ms.get(name) ?? -Infinity, ...ends_ms)
    return [{ kind: "predecessor", from_ms, to_ms }, ...this.#ofEvictions(node), ...this.ofNode(pod)]
  }

  /**
   * When a guarantee's deadline starts for the pod, or for the static pod that it mirrors. A hook that never returns
   * postpones no guarantee, so that its pod is reported.
   */
  unblocked_ms(subject: Pod): number {
    if (subject.spec.nodeName === undefined) return -Infinity
    const staticPod = this.#manifests.get(subject.metadata.annotations?.[mirrorKey] ?? "")
    const pod = staticPod ?? subject
    const ofOthers = staticPod === undefined ? this.ofNode(pod) : this.ofStaticPod(pod)
    const ends_ms = [...this.beforeTermination(pod), ...ofOthers].map(({ kind, to_ms }) => {
      if (to_ms < Infinity) return to_ms
      return kind === "pull" ? this.#history.at_ms : -Infinity
    })
    return Math.max(-Infinity, ...ends_ms)
  }
}

/** The exemption of a guarantee that the pod's kubelet must meet. The guarantee `uses` the waits. */
export const whileBlocked: Unless<Pod> = {
  ...syncInProgress,
  when: (pod, { history }) => history.part(Waits).unblocked_ms(pod)
}
