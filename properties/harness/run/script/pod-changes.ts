/** Follows the changes of pods that matter to a user, and tells when no more are to be expected. */
import { type Evidence, start_max_ms } from "#impl/cluster/snapshot/evidence.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { committed } from "#properties/framework/history.ts"

export type PodChange = "was created" | "was scheduled" | "became ready" | "became unready" | "was deleted"

const changeOf = (pod: Pod, before: Pod | undefined, isGone: boolean): PodChange | undefined => {
  if (before === undefined) return isGone ? "was deleted" : "was created"
  if (pod.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return "was deleted"
  if (pod.spec.nodeName !== before.spec.nodeName) return "was scheduled"
  if (isReady(pod) === isReady(before)) return undefined
  return isReady(pod) ? "became ready" : "became unready"
}

export class PodChanges {
  listener: ((pod: Pod, change: PodChange) => void) | undefined
  #last_ms = 0
  /** By the uid of a pod that starts or stops: until when it may take. */
  readonly #due_ms = new Map<string, number>()

  readonly #evidence: Evidence | undefined

  constructor(evidence?: Evidence) {
    this.#evidence = evidence
  }

  onEvent(line: Line): void {
    const commit = committed(line, "pods")
    if (commit === undefined) return
    const { object: pod, type } = commit
    const change = changeOf(pod, type === "object.updated" ? commit.previous : undefined, type === "object.deleted")
    if (change === undefined) return
    this.#last_ms = line.at_ms
    const { deletionGracePeriodSeconds = 0, uid } = pod.metadata
    const isStarting = isActive(pod) && pod.spec.nodeName !== undefined && !isReady(pod)
    const takes_ms = isStarting
      ? Math.max(start_max_ms, this.#evidence?.start_ms(pod) ?? 0)
      : 1_000 * deletionGracePeriodSeconds
    if (type === "object.deleted" || takes_ms === 0) this.#due_ms.delete(uid)
    else this.#due_ms.set(uid, line.at_ms + takes_ms)
    this.listener?.(pod, change)
  }

  /** The time after which no change is under way. */
  get busyUntil_ms(): number {
    return [...this.#due_ms.values()].reduce((latest_ms, due_ms) => Math.max(latest_ms, due_ms), this.#last_ms)
  }
}
