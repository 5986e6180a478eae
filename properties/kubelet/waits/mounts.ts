/**
 * The volumes that the machines have mounted for pods. A sync waits for them before it touches any container.
 * Source: WaitForAttachAndMount in pkg/kubelet/volumemanager/volume_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { attachWait_ms } from "#model/limits/storage.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { referencesOf } from "#model/objects/pod/references.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { syncRetry_ms } from "#properties/kubelet/facts.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { Timelines } from "#properties/kubelet/timelines.ts"
import { kubeletStart_ms, type Wait } from "#properties/kubelet/waits/wait.ts"

export class Mounts {
  readonly hears = ["volume.mounted", "volume.unmounted"] as const
  readonly #history: History
  /** By the uid of the pod and the name of its volume. */
  readonly #mounted_ms: Timelines<number>

  constructor(moment: Moment, history: History) {
    this.#history = history
    this.#mounted_ms = new Timelines(moment)
  }

  onEvent({ at_ms, event }: Line): void {
    if (event.type === "volume.mounted") this.#mounted_ms.set(`${event.podUid} ${event.volume}`, at_ms)
    if (event.type === "volume.unmounted") this.#mounted_ms.set(`${event.podUid} ${event.volume}`, undefined)
  }

  settle(): void {
    this.#mounted_ms.settle()
  }

  /**
   * Only the mount of a PVC is an event. For other volumes, for devices, and for the volumes that a restarted kubelet
   * verifies again, the next container that the runtime creates shows that the wait has ended.
   */
  waitsOf({ metadata: { uid }, spec }: Pod): ReadonlyArray<Wait> {
    const history = this.#history
    const volumes = (spec.volumes ?? []).filter(({ projected }) => projected === undefined)
    const hasReferences = referencesOf(spec).length > 0 || hasDeviceClaims({ spec })
    if (volumes.length === 0 && !hasReferences) return []

    const from_ms = Math.max(kubeletStart_ms(history, spec.nodeName!), history.now.pods.first(uid)?.at_ms ?? 0)
    const runs = history.part(Runs).ofPod(uid)
    const created_ms = runs.find(({ created }) => created.at_ms >= from_ms)?.created.at_ms ?? Infinity
    const mounts_ms = volumes.map(({ name }) => this.#mounted_ms.get(`${uid} ${name}`) ?? -Infinity)
    if (hasReferences || mounts_ms.some((at_ms) => at_ms < from_ms))
      return [{ kind: "mount", from_ms, to_ms: created_ms }]

    const mounted_ms = Math.max(...mounts_ms)
    const hasTimedOut = slow(mounted_ms - from_ms) >= attachWait_ms
    return [
      { kind: "mount", from_ms, to_ms: Math.min(created_ms, mounted_ms + (hasTimedOut ? slow(syncRetry_ms) : 0)) }
    ]
  }
}
