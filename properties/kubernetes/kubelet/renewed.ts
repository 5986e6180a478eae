/** The exemption for the status of a mirror pod whose static pod has started over. */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { mirrorKey } from "#model/objects/pod/static.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import type { Exemption } from "#properties/framework/property.ts"

/**
 * Static pods that terminated, or were lost with their disk, and may start over with the same uid. The old mirror pod
 * may still exist, for example if the API was unreachable (GetMirrorPodByPod in status/status_manager.go, v1.36), and
 * then receives the new status. A termination counts from its beginning, since the kubelet may exit before it
 * completes.
 */
export class Renewed {
  static readonly hears = ["podWorker.started", "podWorker.rejected", "podWorker.terminating", "podWorker.forgotten",
    "machine.diskReplaced"] as const
  /** The machine of each static pod that a kubelet has admitted or rejected, by uid. */
  readonly #begun = new Map<string, string>()
  readonly #ended = new Set<string>()
  readonly #renewed = new Set<string>()

  onEvent({ actor, entity, event }: Line): void {
    if (event.type === "podWorker.started" || event.type === "podWorker.rejected") {
      if (event.isStatic === true) this.#begun.set(entity, machineOf(actor))
      if (this.#ended.delete(entity)) this.#renewed.add(entity)
    } else if (event.type === "podWorker.terminating" || event.type === "podWorker.forgotten") {
      if (this.#begun.has(entity)) this.#ended.add(entity)
    } else if (event.type === "machine.diskReplaced") {
      for (const [uid, machine] of this.#begun) if (machine === entity) this.#ended.add(uid)
    }
  }
  /** True if the mirror pod's status may regress: once each time a kubelet takes the pod up again after termination. */
  take({ metadata: { annotations } }: Pod): boolean {
    return this.#renewed.delete(annotations?.[mirrorKey] ?? "")
  }
}

export const staticPodRenewed: Exemption = { name: "static-pod-started-over",
  reason: "A static pod that starts over keeps its uid, so its old mirror pod receives the new status." }
