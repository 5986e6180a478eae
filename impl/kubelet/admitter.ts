/**
 * Decides admission, for one pod at a time. A critical pod that does not fit preempts others, one after the other.
 * Other pods wait for that, and for a live read of the Node. Spec: model/kubelet/pod-worker.ts.
 * Source: pkg/kubelet/preemption/preemption.go HandleAdmissionFailure, lifecycle/predicate.go generalFilter, v1.36.
 * Deviates: A critical pod is admitted only after the pods that are preempted for it have stopped, and admitted pods
 * get their updates meanwhile. Kubernetes handles no update, and admits the pod after a timeout.
 * (row preemption-by-kubelet)
 * Deviates: A rejected pod keeps its reason. Kubernetes changes it to DeadlineExceeded at the activeDeadlineSeconds.
 * (row deadline-of-rejected-pod)
 */
import { Effect } from "effect"
import { missingFor, type NodeInfo, type Rejection, unrecoverable } from "#impl/kubelet/admission.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import { unreclaimable, victimsFor } from "#impl/kubelet/preemption.ts"
import type { NodePods } from "#impl/kubelet/node-pods.ts"
import type { Cell, Process } from "#impl/ports.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical, isStatic } from "#model/objects/pod/static.ts"

interface Dependencies {
  readonly parts: Parts
  readonly node: () => NodeInfo
  readonly pods: NodePods
  readonly waitingStaticPods: () => ReadonlyArray<Pod>
  readonly process: Process["Service"]
  readonly preempt: (victim: Pod, preemptor: Pod) => void
  /** Reads the Node from the API server. */
  readonly refreshNode: Effect.Effect<void>
  readonly again: (pod: Pod) => void
}

export class Admitter {
  readonly #on: Dependencies
  /** The pods that wait for their turn, by UID and in order. */
  #queue = new Map<string, Pod>()
  #isBusy = false
  /** The victim whose termination the admitter waits for. */
  #victim: { readonly uid: string; readonly hasStopped: Cell<void> } | undefined
  /** The UID of the pod for which the Node was last read. */
  #refreshedFor: string | undefined

  constructor(on: Dependencies) {
    this.#on = on
  }

  /** Returns undefined if the pod is admitted. `allocated` is the pod with the resources that it already has. */
  decide(pod: Pod, allocated: Pod): Rejection | "later" | undefined {
    const { node, parts, pods, refreshNode } = this.#on
    const { uid } = pod.metadata
    if (this.#isBusy) {
      this.#queue.set(uid, pod)
      return "later"
    }
    // A critical pod would preempt one that has stopped, which takes no time.
    const active = pods.active(uid).filter((other) => !isCritical(pod) || !pods.hasStopped(other.metadata.uid))
    const others = [...active, ...isStatic(pod) ? [] : this.#on.waitingStaticPods()]
    const rejection = parts.admit(allocated, others, node())
    if (rejection?.reason === "NodeAffinity" && !pods.isAlive(uid) && this.#refreshedFor !== uid) {
      this.#refreshedFor = uid
      return this.#decideAfter(refreshNode, pod)
    }
    this.#refreshedFor = undefined
    if (rejection === undefined || !isCritical(pod) || !rejection.reason.startsWith("OutOf")) return rejection
    const staying = others.filter((other) => !pods.isLeaving(other.metadata.uid))
    const missing = missingFor(allocated, staying, node())
    const victims = victimsFor(pod, staying.filter((other) => pods.has(other.metadata.uid)), missing)
    if (victims === undefined) return unrecoverable(unreclaimable(pod, staying, missing))
    if (victims.length > 0) return this.#decideAfter(this.#preempt(victims, pod), pod)
    const leaving = others.find((other) => !staying.includes(other))
    return leaving === undefined ? rejection : this.#decideAfter(this.#untilStopped(leaving), pod)
  }

  /** Admits no pod until `work` has ended. */
  #decideAfter(work: Effect.Effect<unknown>, pod: Pod): "later" {
    this.#isBusy = true
    this.#queue.set(pod.metadata.uid, pod)
    this.#on.process.fork(Effect.map(work, () => {
      const queued = this.#queue
      this.#queue = new Map()
      this.#isBusy = false
      for (const next of queued.values()) this.#on.again(next)
    }))
    return "later"
  }

  #preempt(victims: ReadonlyArray<Pod>, preemptor: Pod): Effect.Effect<unknown> {
    return Effect.forEach(victims, (victim) => {
      if (!this.has(preemptor.metadata.uid) || this.#on.pods.hasStopped(victim.metadata.uid)) return Effect.void
      this.#on.preempt(victim, preemptor)
      return this.#on.parts.awaits("preemption", this.#untilStopped(victim))
    })
  }

  #untilStopped({ metadata: { uid } }: Pod): Effect.Effect<void> {
    if (this.#on.pods.hasStopped(uid)) return Effect.void
    this.#victim = { uid, hasStopped: this.#on.process.cell<void>() }
    return this.#victim.hasStopped.await
  }

  /** Whether the pod's admission is deferred ("later"). */
  has(uid: string): boolean {
    return this.#queue.has(uid)
  }
  forget(uid: string): void {
    this.#queue.delete(uid)
  }
  /** Called when a pod's containers have stopped. */
  stopped(uid: string): void {
    if (this.#victim?.uid === uid) this.#victim.hasStopped.succeed(undefined)
  }
}
