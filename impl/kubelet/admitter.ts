/**
 * Decides admission. A pod that fits is admitted at once. A critical pod that does not fit preempts others and is
 * admitted when they have stopped. Spec: model/kubelet/pod-worker.ts.
 * Source: pkg/kubelet/preemption/preemption.go HandleAdmissionFailure, lifecycle/predicate.go generalFilter, v1.36.
 * Deviates: A critical pod is admitted only after the pods that are preempted for it have stopped, and the kubelet does
 * other work meanwhile. Kubernetes blocks while it preempts, and admits the pod even if they have not stopped.
 */
import { missingFor, type NodeInfo, type Rejection, unrecoverable } from "#impl/kubelet/admission.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import { unreclaimable, victimsFor } from "#impl/kubelet/preemption.ts"
import type { NodePods } from "#impl/kubelet/node-pods.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"

interface Dependencies {
  readonly parts: Parts
  readonly node: () => NodeInfo
  readonly pods: NodePods
  readonly preempt: (victims: ReadonlyArray<Pod>, preemptor: Pod) => void
  /** Reads the Node from the API server, then calls `callback`. */
  readonly refreshNode: (callback: () => void) => void
  readonly again: (pod: Pod) => void
}

export class Admitter {
  readonly #on: Dependencies
  /** Critical pods that wait for their victims to stop, by UID. */
  readonly #waiting = new Map<string, Pod>()
  /** Pods that failed node affinity against possibly stale labels and wait for a live read of the Node, by UID. */
  readonly #awaitingNode = new Map<string, Pod>()
  #isNodeFresh = false

  constructor(on: Dependencies) {
    this.#on = on
  }

  /** Returns undefined if the pod is admitted. */
  decide(pod: Pod): Rejection | "later" | undefined {
    const { node, parts, preempt, pods } = this.#on
    const { uid } = pod.metadata
    this.#waiting.delete(uid)
    const rejection = parts.admit(pod, pods.active(uid), node())
    if (rejection?.reason === "NodeAffinity" && !pods.isAlive(uid) && !this.#isNodeFresh) {
      return this.#recheckWithLiveNode(pod)
    }
    if (rejection === undefined || !isCritical(pod) || !rejection.reason.startsWith("OutOf")) return rejection
    const remainingPods = pods.active(uid).filter((other) => !pods.isLeaving(other.metadata.uid))
    const missing = missingFor(pod, remainingPods, node())
    const victims = victimsFor(pod, remainingPods, missing)
    if (victims === undefined) return unrecoverable(unreclaimable(pod, remainingPods, missing))
    if (victims.length > 0) preempt(victims, pod)
    this.#waiting.set(uid, pod)
    return "later"
  }

  #recheckWithLiveNode(pod: Pod): "later" {
    const { uid } = pod.metadata
    this.#awaitingNode.set(uid, pod)
    this.#on.refreshNode(() => {
      const latest = this.#awaitingNode.get(uid)
      if (latest === undefined) return
      this.#awaitingNode.delete(uid)
      this.#isNodeFresh = true
      this.#on.again(latest)
      this.#isNodeFresh = false
    })
    return "later"
  }

  /** Whether the pod's admission is deferred ("later"). */
  has(uid: string): boolean {
    return this.#waiting.has(uid) || this.#awaitingNode.has(uid)
  }
  forget(uid: string): void {
    this.#waiting.delete(uid)
    this.#awaitingNode.delete(uid)
  }
  /** Returns and clears the waiting critical pods, to be admitted again after a pod has stopped. */
  retry(): ReadonlyArray<Pod> {
    const all = [...this.#waiting.values()]
    this.#waiting.clear()
    return all
  }
}
