/**
 * Whether faults may be delaying the controller manager's reads and writes. Unlike `History.able`, it ignores faults
 * that affect only worker nodes, so it also answers while those are active.
 */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { requestHeld_ms } from "#properties/faults.ts"
import { caughtUp_ms, elected_ms } from "#properties/history/bounds.ts"
import { ValueHistory } from "#properties/history/value-history.ts"
import type { Moment } from "#properties/history/versioned.ts"
import type { Period } from "#properties/history/periods.ts"

/** After this long, a leader has been elected and its informers are up to date. */
const recovered_ms = elected_ms + caughtUp_ms
/** These faults end as soon as they are injected. */
export const momentary: ReadonlySet<Fault["type"]> = new Set<Fault["type"]>([
  "process.crash", "process.restart", "machine.kernelPanic", "machine.reboot", "network.reset", "network.halfOpen",
  "disk.lose", "clock.jump", "containers.kill"
])
export const isControl = (name: unknown): boolean =>
  typeof name === "string" && /^(cp-\d|etcd\/|api-server|controller-manager\/)/.test(name)
export const concernsControl = (fault: Fault): boolean => fault.type === "balancer.pin"
  || Object.values(fault).some((value) => Array.isArray(value) ? value.some(isControl) : isControl(value))

export class ControlPlane {
  readonly hears = ["fault.injected", "fault.ended", "process.started", "process.crashed", "process.paused",
    "process.resumed"] as const
  readonly #moment: Moment
  readonly #active = new Set<number>()
  readonly #faultFreeSince_ms = new ValueHistory(-Infinity)
  readonly #paused = new Map<string, Period>()
  /**
   * The pauses of etcd members, API servers and both kinds of controller manager, each of which can hold a request
   * until it resumes, and the stalls of their single requests. They may extend past the current event.
   */
  readonly pauses: Array<Period> = []

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ at_ms, event, seq }: Line): void {
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      if (event.type === "fault.injected") this.#noteStall(event.fault, at_ms)
      if (!concernsControl(event.fault)) return
      if (event.type === "fault.ended") this.#active.delete(event.fault.id)
      else if (!momentary.has(event.fault.type)) this.#active.add(event.fault.id)
    } else if ("process" in event) {
      this.#notePause(event.process, event.type === "process.paused", at_ms)
      const isRestart = event.type === "process.crashed" || (event.type === "process.started" && at_ms > 0)
      if (!isRestart || !isControl(event.process)) return
    }
    this.#faultFreeSince_ms.set(seq, this.#active.size > 0 ? Infinity : at_ms)
  }

  #noteStall(fault: Fault, at_ms: number): void {
    if ("process" in fault && requestHeld_ms(fault) > 0 && isControl(fault.process.replace(/^cloud-/, ""))) {
      this.pauses.push({ from_ms: at_ms, to_ms: at_ms + requestHeld_ms(fault) })
    }
  }

  #notePause(process: string, isPaused: boolean, at_ms: number): void {
    const pause = this.#paused.get(process)
    if (pause !== undefined && !isPaused) {
      pause.to_ms = at_ms
      this.#paused.delete(process)
    } else if (pause === undefined && isPaused && isControl(process.replace(/^cloud-/, ""))) {
      this.pauses.push({ from_ms: at_ms, to_ms: Infinity })
      this.#paused.set(process, this.pauses.at(-1)!)
    }
  }

  /** True if no fault in the control plane or its network is active, and the last one has no effect any more. */
  isFaultFree(at_ms: number): boolean {
    return at_ms - this.#faultFreeSince_ms.at(this.#moment) > recovered_ms
  }
}
