/** The pods that a scheduler may have assumed on a node with other labels or requests than they were bound with. */
import type { Line } from "#model/events.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { committed, type History, type Part } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

interface Replaced {
  readonly pod: Pod
  readonly replaced_ms: number
}

interface Binding {
  readonly at_ms: number
  readonly bound: Pod
  readonly earlier: ReadonlyArray<Replaced>
}

export interface ChangedPod {
  /** The time of its binding. */
  readonly at_ms: number
  readonly assumed: Pod
  readonly bound: Pod
}

const differs = (before: Pod, after: Pod): boolean =>
  !equal(before.metadata.labels, after.metadata.labels) || !equal(requestsOf(before.spec), requestsOf(after.spec))

export class ChangedWhileAssumed implements Part {
  readonly hears = ["object.updated", "object.deleted"] as const
  readonly #history: History
  /** By the uid of a pod without a node. */
  readonly #earlier = new Map<string, Array<Replaced>>()
  readonly #bindings: Array<Binding> = []

  constructor(_: Moment, history: History) {
    this.#history = history
  }

  onEvent(line: Line): void {
    const { at_ms, entity } = line
    const change = committed(line, "pods")
    if (change?.type === "object.deleted") this.#earlier.delete(entity)
    if (change?.type !== "object.updated" || nodeOf(change.previous) !== "") return
    const { object, previous } = change
    if (nodeOf(object) !== "") {
      const earlier = this.#earlier.get(entity)
      if (earlier !== undefined) this.#bindings.push({ at_ms, bound: object, earlier })
      this.#earlier.delete(entity)
    } else if (differs(previous, object)) {
      this.#earlier.getOrInsert(entity, []).push({ pod: previous, replaced_ms: at_ms })
    }
  }

  /** Those that were bound between that time and the current event, the newest first. */
  since(since_ms: number): ReadonlyArray<ChangedPod> {
    const { able, at_ms: now_ms } = this.#history
    const bindings = this.#bindings.filter(({ at_ms }) => at_ms >= since_ms && at_ms <= now_ms)
    return bindings.toReversed().flatMap(({ at_ms, bound, earlier }) => {
      const earliestCycle_ms = at_ms - requestTimeout_ms - (hasAnyClaims(bound) ? bindTimeout_ms : 0)
      const observed_ms = able.observedUntil_ms("scheduler", "pods", earliestCycle_ms)
      const possible = earlier.filter(({ replaced_ms }) => replaced_ms >= observed_ms)
      return possible.map(({ pod }) => ({ at_ms, assumed: pod, bound }))
    })
  }
}
