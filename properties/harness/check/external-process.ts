/**
 * Presents an external process to the properties of the component that it replaces. They receive the events of the run
 * without those of the simulated scheduler and controller manager, and with process events for the external one.
 *
 * Its caches cannot be observed. So it counts as paused whenever they may be stale: while it is interrupted or the
 * control plane has a fault, and until its informers can have recovered from that.
 */
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { relist_ms, request_ms } from "#properties/history/bounds.ts"
import { concernsControl, momentary } from "#properties/history/control-plane.ts"

/** The cause of the interruption with which every external process begins. */
export const noWatch = "no open watch"
const isSimulated = (name: string): boolean => name.startsWith("scheduler/") || name.startsWith("controller-manager/")

export class ExternalProcess {
  readonly #name: string
  readonly #election: string
  #state: "over" | "running" | "paused" = "over"
  #incarnation = 0
  /** When each interruption in force began, by its cause or the id of its fault. */
  readonly #interruptions = new Map<string | number, number>([[noWatch, Infinity]])
  #recovered_ms = 0
  /** Since when it has run without a pause; undefined if it does not run now. */
  runsSince_ms: number | undefined

  constructor(component: Replaceable) {
    const kind = component === "scheduler" ? component : "controller-manager"
    this.#name = `${kind}/external`
    this.#election = `kube-${kind}`
  }

  /** False until the process has opened a watch. */
  get hasStarted(): boolean {
    return this.#incarnation > 0
  }

  /** Returns the events that the component's properties receive in place of this one. */
  translate(line: Line): ReadonlyArray<Line> {
    const { actor, event } = line
    if (event.type === "run.started") {
      return [{ ...line, event: { ...event, schedulers: 0, controllerManagers: 0 } }, this.#stop(line)]
    }
    if (isSimulated(actor) || ("process" in event && isSimulated(event.process))) return []
    this.#note(line)
    if (event.type === "operator.exited") return [line, this.#stop(line)]
    const isAble = this.#interruptions.size === 0 && line.at_ms >= this.#recovered_ms
    if (this.#state === "over") return this.#interruptions.has(noWatch) ? [line] : [...this.#start(line), line]
    if (isAble === (this.#state === "running")) return [line]
    this.#state = isAble ? "running" : "paused"
    this.runsSince_ms = isAble ? line.at_ms : undefined
    return [this.#line(line, { type: isAble ? "process.resumed" : "process.paused", process: this.#name }), line]
  }

  #note({ at_ms, event }: Line): void {
    const recoverBy = (until_ms: number): void => void (this.#recovered_ms = Math.max(this.#recovered_ms, until_ms))
    if (event.type === "operator.interrupted") this.#interruptions.set(event.cause, at_ms)
    else if (event.type === "operator.exited") this.#interruptions.set(noWatch, Infinity)
    else if (event.type === "operator.faulted") recoverBy(at_ms + request_ms)
    else if (event.type === "operator.continued") {
      // An exponential back-off is at most about twice as long as the failures before it.
      const lasted_ms = at_ms - (this.#interruptions.get(event.cause) ?? at_ms)
      if (this.#state !== "over") recoverBy(at_ms + Math.min(relist_ms, request_ms + 2 * lasted_ms))
      this.#interruptions.delete(event.cause)
    } else if ((event.type === "fault.injected" || event.type === "fault.ended") && concernsControl(event.fault)) {
      if (event.type === "fault.ended") this.#interruptions.delete(event.fault.id)
      else if (!momentary.has(event.fault.type)) this.#interruptions.set(event.fault.id, at_ms)
      recoverBy(at_ms + relist_ms)
    }
  }

  #start(line: Line): ReadonlyArray<Line> {
    this.#state = "running"
    this.runsSince_ms = line.at_ms
    const acquired = this.#line(line,
      { type: "elector.acquired", identity: this.#name, how: "free", transitions: this.#incarnation, took_ms: 0 })
    return [this.#line(line, { type: "process.started", process: this.#name, incarnation: ++this.#incarnation }),
      { ...acquired, entity: this.#election }]
  }

  #stop(line: Line): Line {
    this.#state = "over"
    this.runsSince_ms = undefined
    return this.#line(line, { type: "process.crashed", process: this.#name, reason: "killed" })
  }

  #line({ at_ms, clock_ms, seq }: Line, event: Line["event"]): Line {
    return { seq, at_ms, clock_ms, actor: this.#name, chart: "hardware.process", entity: this.#name, event }
  }
}
