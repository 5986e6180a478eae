/** When a critical pod has waited for its admission on each node. Only such a pod makes a kubelet free capacity. */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical, isMirror } from "#model/objects/pod/static.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"
import { waitingStaticPods } from "#properties/kubernetes/kubelet/waiting-static-pods.ts"

export class CriticalPods {
  readonly hears = ["podWorker.started", "podWorker.rejected", "object.deleted"] as const
  readonly #history: History
  /** By node: when its kubelet last admitted or rejected a critical pod. */
  readonly #decided_ms: Timelines<number>
  /** By node: when a critical pod was last removed before that decision. */
  readonly #removed_ms: Timelines<number>

  constructor(moment: Moment, history: History) {
    this.#history = history
    this.#decided_ms = new Timelines(moment)
    this.#removed_ms = new Timelines(moment)
  }

  onEvent(line: Line): void {
    if (line.event.type === "object.deleted") {
      const removed = committed(line, "pods")?.object
      if (removed !== undefined && this.#isWaiting(removed)) this.#removed_ms.set(removed.spec.nodeName!, line.at_ms)
      return
    }
    const pod = podOrStatic(this.#history, line.entity)
    if (pod !== undefined && isCritical(pod)) this.#decided_ms.set(machineOf(line.actor), line.at_ms)
  }

  settle(): void {
    this.#decided_ms.settle()
    this.#removed_ms.settle()
  }

  #isWaiting(pod: Pod): boolean {
    if (pod.spec.nodeName === undefined || !isCritical(pod) || isMirror(pod)) return false
    return this.#history.part(Kubelets).worker(pod.spec.nodeName, pod.metadata.uid) === undefined
  }

  /** Infinity if one still waits, or has been removed since `since_ms`: a kubelet goes on waiting on its behalf. */
  waitedUntil_ms(node: string, since_ms: number): number {
    const isOpen =
      (this.#removed_ms.get(node) ?? -Infinity) >= since_ms ||
      this.#history.now.pods.by("node", node).some((pod) => this.#isWaiting(pod)) ||
      waitingStaticPods(this.#history, `kubelet/${node}`, since_ms).length > 0
    return isOpen ? Infinity : (this.#decided_ms.get(node) ?? -Infinity)
  }
}
