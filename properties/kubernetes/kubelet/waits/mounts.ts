/**
 * The volumes that the machines have mounted for pods. A sync waits for them before it touches any container.
 * Source: WaitForAttachAndMount in pkg/kubelet/volumemanager/volume_manager.go, v1.36.
 */
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import { attachWait_ms } from "#model/limits/storage.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { referencesOf } from "#model/objects/pod/references.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { backTo, type Moment } from "#properties/framework/history/versioned.ts"
import { isRealKubelet, syncRetry_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"
import { kubeletStart_ms, type Wait } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** Source: maxDurationBeforeRetry in pkg/util/goroutinemap/exponentialbackoff, v1.36. */
const mountBackOff_max_ms = 122_000

/**
 * While the network is not ready, Kubernetes' kubelet does not register a pod's ConfigMaps, so the mount of a projected
 * volume fails. Its back-off doubles, so the next attempt waits about as long as the failures have lasted. For example,
 * after 8 s without a network the mount may take 8 s more. Returns -Infinity if the Node has not become Ready since.
 */
const retriedAfterReady_ms = ({ now }: History, node: string, from_ms: number): number => {
  const states = [...backTo(now.nodes.history(node), ({ at_ms }) => at_ms < from_ms)].map(({ at_ms, object }) => ({
    at_ms,
    isReady: object !== undefined && readyOf(object) === "True"
  }))
  // The newest state comes first.
  const ready = states.find(({ isReady }, index) => isReady && states[index + 1]?.isReady === false)
  return ready === undefined ? -Infinity : ready.at_ms + slow(Math.min(ready.at_ms - from_ms, mountBackOff_max_ms))
}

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
    const hasOnlyProjected = volumes.length === 0 && !hasReferences
    if (hasOnlyProjected && (!isRealKubelet(history) || (spec.volumes ?? []).length === 0)) return []

    const from_ms = Math.max(kubeletStart_ms(history, spec.nodeName!), history.now.pods.first(uid)?.at_ms ?? 0)
    const runs = history.part(Runs).ofPod(uid)
    const created_ms = runs.find(({ created }) => created.at_ms >= from_ms)?.created.at_ms ?? Infinity
    if (hasOnlyProjected) {
      const to_ms = Math.min(created_ms, retriedAfterReady_ms(history, spec.nodeName!, from_ms))
      return to_ms > from_ms ? [{ kind: "mount", from_ms, to_ms }] : []
    }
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
