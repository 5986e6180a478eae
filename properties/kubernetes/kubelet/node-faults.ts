/** What the log of faults says about one machine: its faults, its disk, its pressure and its runtime's latency. */
import type { Fault } from "#model/events/faults.ts"
import { evictionHard_bytes } from "#model/limits/kubelet.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { DiskPeriod, FaultLog } from "#properties/framework/history/fault-log.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { memoryCapacity } from "#properties/kubernetes/kubelet/facts.ts"
import type { Resource } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Runs, usedBytes } from "#properties/kubernetes/kubelet/runs.ts"

export class NodeFaults {
  static readonly needs = ["faults", "machines"] as const
  readonly hears = []
  readonly #log: FaultLog

  constructor(_: Moment, { faults }: History) {
    this.#log = faults
  }

  onEvent(): void {}

  /** See `FaultLog.areOnly`. */
  areOnly(...types: ReadonlyArray<Fault["type"]>): boolean {
    return this.#log.areOnly(...types)
  }
  /** The machine's faults so far. `to_ms` is Infinity for an active one. */
  of(machine: string): ReturnType<FaultLog["ofMachine"]> {
    return this.#log.ofMachine(machine)
  }
  /** The periods in which the machine's disk was not healthy. */
  disk(machine: string): ReadonlyArray<DiskPeriod> {
    return this.#log.disk(machine)
  }
  /** The resource pressure that is injected now. */
  pressure(machine: string, resource: string): "hard" | "soft" | undefined {
    if (this.of(machine).length === 0) return undefined
    const active = this.of(machine).flatMap(({ fault, to_ms }) =>
      fault.type === "machine.pressure" && fault.resource === resource && to_ms === Infinity ? fault : [])
    return active.length === 0 ? undefined : active.every(({ isSoft }) => isSoft) ? "soft" : "hard"
  }
  /** The highest latency that can have been added to a call to the machine's runtime since then, in simulated time. */
  latency_ms(machine: string, since_ms: number): number {
    return Math.max(0, ...this.of(machine).map(({ fault, to_ms }) =>
      fault.type === "runtime.slow" && since_ms <= to_ms + slow(fault.latency_ms) ? slow(fault.latency_ms) : 0))
  }
}

export type Level = "hard" | "soft" | "none"
/** The threshold that injected pressure or the programs' memory crosses. Undefined if the capacity is unknown. */
export const levelOf = (history: History, machine: string, resource: Resource, clock_ms: number): Level | undefined => {
  const injected = history.part(NodeFaults).pressure(machine, resource)
  const capacity = memoryCapacity(history, machine)
  if (capacity === undefined) return undefined
  const free = resource !== "memory" ? Infinity
    : Math.round(capacity - usedBytes(history.part(Runs).memoryUsers(machine), clock_ms))
  return free < evictionHard_bytes ? "hard"
    : injected ?? (free < history.nodeLimits.evictionSoft_bytes ? "soft" : "none")
}
