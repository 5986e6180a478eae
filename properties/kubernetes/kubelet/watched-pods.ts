/** The bound pods that a monitor evaluates again at later events, at a cost that does not grow with the cluster. */
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"

/** Up to this number of pods, each is evaluated at every event. */
const few_max = 32 // ASSUMED

export class WatchedPods {
  /** By uid: the pod's node. */
  readonly #nodes = new Map<string, string>()
  readonly #byNode = new ByActor<true>()
  #swept_ms = -Infinity

  add(uid: string, node: string): void {
    this.#nodes.set(uid, node)
    this.#byNode.set(node, uid, true)
  }
  delete(uid: string): void {
    const node = this.#nodes.get(uid)
    if (node === undefined) return
    this.#nodes.delete(uid)
    this.#byNode.take(node, uid)
  }

  /**
   * The uids to evaluate at this event. Of many pods, these are the ones on the event's machine, and all of them once a
   * second. The caller may delete pods while it iterates.
   */
  at(line: Line): Iterable<string> {
    if (this.#nodes.size <= few_max || line.at_ms - this.#swept_ms >= request_ms) {
      this.#swept_ms = line.at_ms
      return this.#nodes.keys()
    }
    const node = committed(line, "pods")?.object.spec.nodeName ?? machineOf(line.actor)
    return Array.from(this.#byNode.of(node), ([uid]) => uid)
  }
}
