/**
 * The one tracker of faults. It records each injected fault and what followed from it: processes and machines that were
 * down, pauses, failing disks and lost data. `FaultFree`, `Able`, the running clocks and the faults of a node are views
 * of it.
 */
import type { Line } from "#model/events.ts"
import { type Fault, lasting } from "#model/events/faults.ts"
import type { Lease } from "#model/objects/lease.ts"
import { machineOf, machinesOf, requestHeld_ms } from "#properties/framework/faults.ts"
import { elected_ms, reconnected_ms } from "#properties/framework/history/bounds.ts"
import { kindOfProcess, kindOfWriter, noWatch } from "#properties/framework/history/clients.ts"
import type { Election } from "#properties/framework/history/holders.ts"
import {
  type Interruption,
  isServer,
  type Reach,
  reaches,
  reachOf
} from "#properties/framework/history/interruptions.ts"
import { begin, end, type Period } from "#properties/framework/history/periods.ts"
import { backoffAfter_ms, recovery_ms, unableUntil_ms } from "#properties/framework/history/recovery.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export const elections: ReadonlyMap<string, Election> = new Map([
  ["scheduler", "kube-scheduler"],
  ["controller-manager", "kube-controller-manager"],
  ["cloud-controller-manager", "cloud-controller-manager"]
])

type EventOfType<Type extends string> = Extract<Line["event"], { readonly type: Type }>

export interface DiskPeriod extends Period {
  readonly state: EventOfType<"machine.diskChanged">["disk"]
}

/** What the faults so far have left of the cluster. */
export interface Condition {
  /** The types of the faults that have been injected. */
  readonly faults: ReadonlySet<Fault["type"]>
  /** True once a machine has begun to go down, with or without a fault. */
  readonly hasLostMachine: boolean
  /** True once an etcd member has lost its data: only a membership change would restore it. */
  readonly hasLostData: boolean
  /** True once a clock has jumped or run at another rate. */
  readonly hasClockSkew: boolean
  /** When the run or its healed phase began. Undefined once a fault has followed that. */
  readonly healed_ms: number | undefined
  /** The number of processes that are not running, plus the machines that have not booted since they went down. */
  readonly down: number
  /** When a process or a machine last started, resumed or vanished. */
  readonly restarted_ms: number
}

export class FaultLog {
  readonly hears = [
    "run.started",
    "phase.began",
    "fault.injected",
    "fault.ended",
    "process.started",
    "process.terminating",
    "process.crashed",
    "process.stopped",
    "process.paused",
    "process.resumed",
    "machine.softOffAsked",
    "machine.shutdownBegan",
    "machine.powerLost",
    "machine.poweredOff",
    "machine.hung",
    "machine.reset",
    "machine.unitsStarted",
    "machine.vanished",
    "machine.diskChanged",
    "machine.clockJumped",
    "machine.clockRateChanged",
    "member.dataLost",
    "object.updated",
    "object.deleted",
    "operator.started",
    "operator.exited",
    "operator.faulted",
    "operator.interrupted",
    "operator.continued"
  ] as const
  /** In the order in which they began. They may extend past the current event. */
  readonly all: Array<Interruption> = []
  /** From each phase's first fault until the connections have recovered in the healed phase. */
  readonly faulty: Array<Period> = []
  /** By process: its pauses in all incarnations. */
  readonly pauses = new Map<string, Array<Period>>()
  readonly stalls: Array<Period & { readonly process: string }> = []
  /** From the start of the run, and from each exit of the external process, until Plimsoll has started it. */
  readonly launches: Array<Period> = [{ from_ms: 0, to_ms: Infinity }]
  /** By process: when it first started. */
  readonly firstStarts_ms = new Map<string, number>()
  /** By machine: when it ceased to exist. */
  readonly vanished_ms = new Map<string, number>()
  hasProcesses = false
  /** When the external process opened its first watch. */
  watching_ms = Infinity
  /** False for an older trace, which does not show all that a component waits for. */
  hasFacts = false
  readonly #moment: Moment
  readonly #condition = new ValueHistory<Condition>({
    faults: new Set(),
    hasLostMachine: false,
    hasLostData: false,
    hasClockSkew: false,
    healed_ms: undefined,
    down: 0,
    restarted_ms: 0
  })
  /** The interruptions that still last, by fault, by process that is down, or by their cause. */
  readonly #open = new Map<string, Interruption>()
  /** The faults that name each machine. */
  readonly #byMachine = new Map<string, Array<Interruption>>()
  readonly #disks = new Map<string, ValueHistory<ReadonlyArray<DiskPeriod>>>()
  /** The processes that are not running, and each machine that is down as "machine/<name>". */
  readonly #down = new Set<string>()
  /** By machine whose kernel hangs: the keys in `#open` of the faults that only wait for its reset. */
  readonly #hung = new Map<string, Array<string>>()
  #isReplaced = false

  constructor(moment: Moment) {
    this.#moment = moment
  }

  get condition(): Condition {
    return this.#condition.at(this.#moment)
  }

  /** True if there was no fault of another type, and no machine went down, as when a cloud provider deletes it. */
  areOnly(...types: ReadonlyArray<Fault["type"]>): boolean {
    const { faults, hasLostMachine } = this.condition
    return !hasLostMachine && faults.size === types.filter((type) => faults.has(type)).length
  }

  /** The faults so far that name the machine, each with the period for which it has been in force. */
  ofMachine(machine: string): ReadonlyArray<Period & { readonly fault: Fault }> {
    const injected = this.#byMachine.get(machine)?.filter(({ seq }) => seq <= this.#moment.seq) ?? []
    return injected.map((interruption) => ({
      fault: interruption.fault!,
      from_ms: interruption.from_ms,
      to_ms: this.ended_ms(interruption)
    }))
  }

  /** When its cause ended. Like the end of a period, it is Infinity while the cause lasts. */
  ended_ms({ ended }: Interruption): number {
    return ended === undefined || ended.seq > this.#moment.seq ? Infinity : ended.at_ms
  }

  /** The periods in which the machine's disk was not healthy. */
  disk(machine: string): ReadonlyArray<DiskPeriod> {
    return this.#disks.get(machine)?.at(this.#moment) ?? []
  }

  onEvent(line: Line): void {
    const { at_ms, event } = line
    switch (event.type) {
      case "run.started":
        this.hasProcesses = true
        this.#isReplaced = event.replaced !== undefined
        return this.#change(line, { healed_ms: at_ms })
      case "phase.began":
        return event.phase === "healed" ? this.#noteHealing(line) : undefined
      case "object.updated":
      case "object.deleted":
        this.hasFacts ||= event.request !== undefined
        return event.resource === "leases" ? this.#noteLease(line, event.object, event.writer) : undefined
      case "fault.injected":
        return this.#noteInjection(line, event.fault)
      case "fault.ended":
        return this.#noteEnd(line, event.fault)
      case "member.dataLost":
        return this.#change(line, { hasLostData: true, healed_ms: undefined })
      default:
        if (event.type.startsWith("operator.")) return this.#noteExternal(line)
        return "process" in event ? this.#noteProcess(line, event.process as string) : this.#noteMachine(line)
    }
  }

  #change({ seq }: Line, change: Partial<Condition>): void {
    this.#condition.set(seq, { ...this.#condition.newest, down: this.#down.size, ...change })
  }

  #noteHealing(line: Line): void {
    end(this.faulty, line.at_ms + reconnected_ms)
    if (!this.#condition.newest.hasLostData) this.#change(line, { healed_ms: line.at_ms })
  }

  #noteInjection(line: Line, fault: Fault): void {
    const { at_ms } = line
    this.#change(line, { faults: new Set(this.#condition.newest.faults).add(fault.type), healed_ms: undefined })
    begin(this.faulty, at_ms)
    if ("process" in fault && requestHeld_ms(fault) > 0) {
      this.stalls.push({ process: fault.process, from_ms: at_ms, to_ms: at_ms + requestHeld_ms(fault) })
    }
    // Such a fault stands for an interruption of an external process, which has events of its own.
    if (fault.id < 0) return
    const key = `fault ${fault.id}`
    const interruption = this.#begin(key, line, reachOf(fault))
    for (const machine of new Set(machinesOf(fault))) {
      this.#byMachine.set(machine, [...(this.#byMachine.get(machine) ?? []), interruption])
    }
    if (!lasting.has(fault.type)) this.#end(key, line)
  }

  /** The end of `kernel.hang` only requests a reset. The BMC may be unable to carry that out for minutes. */
  #noteEnd(line: Line, fault: Fault): void {
    const key = `fault ${fault.id}`
    const untilReset = fault.type === "kernel.hang" ? this.#hung.get(fault.machine) : undefined
    if (untilReset === undefined) this.#end(key, line)
    else untilReset.push(key)
  }

  #endHang(line: Line): void {
    for (const key of this.#hung.get(line.entity) ?? []) this.#end(key, line)
    this.#hung.delete(line.entity)
  }

  #noteExternal(line: Line): void {
    const { at_ms, event } = line
    if (event.type === "operator.started") end(this.launches, at_ms)
    else if (event.type === "operator.exited") begin(this.launches, at_ms)
    else if (event.type === "operator.interrupted") {
      const reach: Reach = { client: "external", ...(event.cause === noWatch && { isOwnDoing: true }) }
      this.#begin(`operator ${event.cause}`, line, reach)
    } else if (event.type === "operator.continued") {
      if (event.cause === noWatch) this.watching_ms = Math.min(this.watching_ms, at_ms)
      this.#end(`operator ${event.cause}`, line, backoffAfter_ms)
    } else if (!this.#isReplaced) {
      // The faults of a replacement are kills and pauses. Those of a user's controller also hold its watches.
      this.#begin("operator", line, { client: "external" })
    }
  }

  #noteProcess(line: Line, process: string): void {
    const { at_ms, event } = line
    if (event.type === "process.paused") {
      if (!this.pauses.has(process)) this.pauses.set(process, [])
      return begin(this.pauses.get(process)!, at_ms)
    }
    if (event.type === "process.terminating") return this.#noteExit(line, process)
    end(this.pauses.get(process) ?? [], at_ms)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#down.add(process)
      this.#change(line, {})
      return this.#noteExit(line, process)
    }
    this.#down.delete(process)
    this.#change(line, { restarted_ms: at_ms })
    if (event.type !== "process.started") return
    if (!this.firstStarts_ms.has(process)) this.firstStarts_ms.set(process, at_ms)
    this.#end(process, line)
  }

  /** A client that exits although no fault has reached it is not interrupted, but at fault. */
  #noteExit(line: Line, process: string): void {
    const client = kindOfProcess(process)
    if (client === "external") return
    if (isServer(process)) return void this.#begin(process, line, { fails: {}, process })
    const isCausedBy = (interruption: Interruption): boolean =>
      reaches(interruption, client === "other" ? { machine: machineOf(process) } : { client }) &&
      line.at_ms <= unableUntil_ms(interruption)
    if (this.all.some(isCausedBy)) this.#begin(process, line, { client, process, onlyStops: true })
  }

  /** A client that overwrites the Lease of an election deposes the leader as a fault does. */
  #noteLease(line: Line, { metadata }: Lease, writer: string | undefined): void {
    if (metadata.namespace !== "kube-system" || writer === undefined) return
    if (![...elections.values()].includes(metadata.name as Election)) return
    if (writer.endsWith(metadata.name)) return
    this.#begin(metadata.name, line, { client: kindOfWriter(metadata.name), onlyStops: true })
    this.#end(metadata.name, line, () => elected_ms)
  }

  #noteMachine(line: Line): void {
    const { at_ms, entity: machine, event } = line
    switch (event.type) {
      case "machine.clockJumped":
      case "machine.clockRateChanged":
        return this.#change(line, { hasClockSkew: true })
      case "machine.diskChanged":
        return this.#noteDisk(line, event.disk)
      case "machine.hung":
        return void this.#hung.set(machine, [])
      case "machine.reset":
        return this.#endHang(line)
      case "machine.unitsStarted": {
        const hasRebooted = this.#down.delete(`machine/${machine}`)
        const isHealed = this.faulty.length > 0 && this.faulty.at(-1)!.to_ms !== Infinity
        if (hasRebooted && isHealed) this.faulty.push({ from_ms: at_ms, to_ms: at_ms + reconnected_ms })
        return this.#change(line, { restarted_ms: at_ms })
      }
      case "machine.vanished":
        this.vanished_ms.set(machine, at_ms)
        // The processes of a machine that no longer exists will never restart.
        for (const name of this.#down) if (name.endsWith(`/${machine}`)) this.#down.delete(name)
        for (const key of this.#open.keys()) if (key.endsWith(`/${machine}`)) this.#end(key, line)
        return this.#change(line, { hasLostMachine: true, restarted_ms: at_ms })
      // Before its first boot a machine has no processes that could exit.
      case "machine.powerLost":
      case "machine.poweredOff":
        this.#endHang(line)
        this.#down.add(`machine/${machine}`)
        return this.#change(line, { hasLostMachine: true })
      default:
        return this.#change(line, { hasLostMachine: true })
    }
  }

  #noteDisk({ at_ms, entity: machine, seq }: Line, state: DiskPeriod["state"]): void {
    if (!this.#disks.has(machine)) this.#disks.set(machine, new ValueHistory<ReadonlyArray<DiskPeriod>>([]))
    const periods = this.#disks.get(machine)!
    const before = periods.newest.map((period) => ({ ...period, to_ms: Math.min(period.to_ms, at_ms) }))
    periods.set(seq, state === "ok" ? before : [...before, { state, from_ms: at_ms, to_ms: Infinity }])
  }

  #begin(key: string, { at_ms, seq }: Line, reach: Reach): Interruption {
    if (!this.#open.has(key)) {
      this.all.push({ seq, from_ms: at_ms, to_ms: Infinity, ...reach })
      this.#open.set(key, this.all.at(-1)!)
    }
    return this.#open.get(key)!
  }

  #end(key: string, { at_ms, seq }: Line, recoveryAfter?: (lasted_ms: number) => number): void {
    const interruption = this.#open.get(key)
    if (interruption === undefined) return
    this.#open.delete(key)
    const lasted_ms = at_ms - interruption.from_ms
    interruption.to_ms = at_ms + (recoveryAfter?.(lasted_ms) ?? recovery_ms(interruption, lasted_ms, this.all))
    interruption.ended = { seq, at_ms }
  }
}
