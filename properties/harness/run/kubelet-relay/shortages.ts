/**
 * Follows the shortages that a real kubelet has been shown, by the rules of model/kubelet/shortage.ts. Its conditions,
 * rejections and evictions are checked against them.
 */
import { pressureTransitionPeriod_ms, softEvictionGrace_ms } from "#model/limits/kubelet.ts"
import type { Level, Resource } from "#harness/run/kubelet-relay/machine.ts"
import type { Observe } from "#harness/run/kubelet-relay/observation.ts"

interface Shortage {
  readonly state: "scarce" | "short" | "lately"
  /** When a threshold was first and last crossed. */
  readonly since_ms: number
  readonly seen_ms: number
}

export class Shortages {
  readonly #observe: Observe
  readonly #machine: string
  readonly #all = new Map<Resource, Shortage>()

  constructor(observe: Observe, machine: string) {
    this.#observe = observe
    this.#machine = machine
  }

  entityOf(resource: Resource): string {
    return `${this.#machine}/${resource}`
  }

  stateOf(resource: Resource): string {
    return this.#all.get(resource)?.state ?? "enough"
  }

  /** The kubelet has measured the resource. */
  onMeasured(resource: Resource, level: Level, now_ms: number): void {
    const before = this.#all.get(resource)
    if (level === undefined) return before && this.#ease(resource, before, now_ms)
    const since_ms = before === undefined || before.state === "lately" ? now_ms : before.since_ms
    const isHard = level === "hard"
    const state = isHard || now_ms - since_ms >= softEvictionGrace_ms ? "short" : "scarce"
    this.#all.set(resource, { state, since_ms, seen_ms: now_ms })
    if (state === before?.state) return
    const hasLasted = state === "short" && !isHard
    this.#observe(
      this.entityOf(resource),
      hasLasted ? { type: "shortage.lasted" } : { type: "shortage.observed", isHard },
      state
    )
  }

  #ease(resource: Resource, before: Shortage, now_ms: number): void {
    const { seen_ms, state } = before
    this.#all.set(resource, { ...before, state: "lately" })
    if (state !== "lately") this.#observe(this.entityOf(resource), { type: "shortage.eased" }, "lately")
    if (now_ms - seen_ms < pressureTransitionPeriod_ms) return
    this.#all.delete(resource)
    this.#observe(this.entityOf(resource), { type: "shortage.over", seen_ms }, "enough")
  }
}
