/** The images on each machine, and the state of its kubelet's serial pull queue, from runtime events. */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"

/** The longest gap between two pulls that were queued together. */
export const pullRace_ms = request_ms

/** A sequence of pulls without a gap. */
interface Queue {
  pulling: string | undefined
  ended_ms: number
  /** The images that first arrived during the sequence. Further requests for them may still be queued. */
  readonly arrived: Set<string>
}

export class Images {
  static readonly hears = ["image.pullBegan", "image.pulled", "image.pullFailed", "image.removed"] as const
  readonly #present = new ByActor<true>()
  readonly #queues = new Map<string, Queue>()

  onEvent({ actor, at_ms, entity, event }: Line): void {
    if (!event.type.startsWith("image.")) return
    const machine = machineOf(actor)
    if (event.type === "image.removed") return void this.#present.take(machine, entity)
    const queue = this.#busy(machine, at_ms) ?? { pulling: undefined, ended_ms: at_ms, arrived: new Set() }
    this.#queues.set(machine, queue)
    queue.pulling = event.type === "image.pullBegan" ? entity : undefined
    queue.ended_ms = at_ms
    if (event.type !== "image.pulled" || this.#present.get(machine, entity)) return
    this.#present.set(machine, entity, true)
    queue.arrived.add(entity)
  }
  #busy(machine: string, at_ms: number): Queue | undefined {
    const queue = this.#queues.get(machine)
    return queue?.pulling !== undefined || at_ms - (queue?.ended_ms ?? -Infinity) <= pullRace_ms ? queue : undefined
  }

  /** True if the image is present and no request from before its arrival can still be queued. */
  has(machine: string, image: string, at_ms: number): boolean {
    return this.#present.get(machine, image) === true && this.#busy(machine, at_ms)?.arrived.has(image) !== true
  }
  /** True if the pod needs no pull. */
  areReadyFor({ spec }: Pod, at_ms: number): boolean {
    return containersOf(spec).every(({ image, imagePullPolicy }) =>
      imagePullPolicy !== "Always" && this.has(spec.nodeName ?? "", image, at_ms))
  }
  /** The image that the machine is pulling, if any. */
  pulledOn(machine: string): string | undefined {
    return this.#queues.get(machine)?.pulling
  }
}
