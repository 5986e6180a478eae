/** Which machines of etcd members have been able to exchange messages without a fault. */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { lasting, machineOf, machinesOf } from "#properties/framework/faults.ts"

/** True if the fault affects one of the two machines or the link between them. */
const concerns = (fault: Fault, a: string, b: string): boolean => {
  if (!("from" in fault)) return machinesOf(fault).some((machine) => machine === a || machine === b)
  const [from, to] = [[fault.from].flat(), [fault.to].flat()]
  return (from.includes(a) && to.includes(b)) || (from.includes(b) && to.includes(a))
}

/** Tracks whether the link between two machines has been fault-free. Queries are rare, so they scan all faults. */
export class Links {
  /** By id: whether the fault is active, and when it began or ended. */
  readonly #faults = new Map<number, { readonly fault: Fault; readonly isOn: boolean; readonly last_ms: number }>()
  /** The names of the paused processes. */
  readonly #paused = new Set<string>()

  onEvent({ at_ms, event }: Line): void {
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      const { fault, type } = event
      this.#faults.set(fault.id, { fault, isOn: type === "fault.injected" && lasting.has(fault.type), last_ms: at_ms })
    } else if (event.type === "process.paused") this.#paused.add(event.process)
    else if (event.type === "process.resumed" || event.type === "process.crashed") this.#paused.delete(event.process)
  }
  isSound(a: string, b: string, since_ms: number): boolean {
    if ([...this.#paused].some((process) => [a, b].includes(machineOf(process)))) return false
    for (const { fault, isOn, last_ms } of this.#faults.values()) {
      if ((isOn || last_ms > since_ms) && concerns(fault, a, b)) return false
    }
    return true
  }
}
