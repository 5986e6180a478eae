/** The phases of a run: when each begins and ends, what is healed then, and which liveness properties are checked. */
import type { Cluster } from "#impl/cluster.ts"
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/faults.ts"
import type { Replacement } from "#properties/harness/check/replacement.ts"
import type { Broken } from "#properties/harness/check/violation.ts"
import { validFaults, survivableCore } from "#properties/harness/generators/fault-constraints.ts"
import { controlPlane, type RunInput } from "#properties/harness/generators/run-input.ts"
import type { Checker } from "#properties/harness/run/checker.ts"
import { RunObservations } from "#properties/harness/run/observations.ts"
import type { Workload } from "#properties/harness/run/workload.ts"
import type { Obligation } from "#properties/property.ts"

const coreDuration_min_ms = 30_000 // ASSUMED: time for the machines that stay faulty to do harm.
const startAfterBoot_ms = 5_000 // ASSUMED: the processes of a machine start and connect.
const scriptCheck_ms = 5_000
const longestBoot_ms = 300_000 // ASSUMED: a boot after the reset of a management controller takes 273 s.

export class Phases {
  phase: "safety" | "core" | "healed" | "over" = "safety"
  ends_ms: number
  isQuiescent = false
  /** Why the run reached its time limit without becoming quiescent and without a violation. */
  unsettled: string | undefined
  readonly noted = new RunObservations()
  readonly #world: Cluster["world"]
  readonly #input: RunInput
  readonly #checker: Checker
  readonly #workload: Workload
  readonly #checksDuringScript: boolean
  #began_ms = 0
  /** When the phase's healing was complete, which is after the machines that it powered on have booted. */
  #healed_ms = 0
  /** The run is not quiescent before this time, when the processes of the last rebooted machine have started. */
  #started_ms = 0
  #core: ReadonlySet<string> = new Set()
  /** True if an etcd member of the core has found its data lost, so that the core is no majority after all. */
  #coreLostMember = false
  #lastCoreFault_ms = 0
  /** The `eventually` property that did not hold when no obligation was open the last time. */
  #unmet: Broken | undefined

  constructor({ world }: Cluster, input: RunInput, checker: Checker, workload: Workload) {
    this.#world = world
    this.#input = input
    this.#checker = checker
    this.#workload = workload
    this.ends_ms = input.safety_ms
    this.#checksDuringScript = input.script !== undefined && input.script.checksCluster !== true
      && input.script.isLive !== true
  }

  /** Receives each event after it has been checked. */
  onEvent(line: Line): void {
    const wasDown = this.noted.down.size > 0 && this.noted.down.has(machineOf(line.actor))
    this.noted.onEvent(line)
    const { type } = line.event
    if (type === "member.dataLost" && this.phase === "core" && this.#core.has(machineOf(line.actor))) {
      this.#coreLostMember = true
    }
    // The first boot of a new machine is no recovery from a fault.
    if (type === "machine.unitsStarted" && this.phase !== "safety" && wasDown) {
      this.#healed_ms = line.at_ms
      this.#started_ms = line.at_ms + startAfterBoot_ms
    }
  }

  /** Checks the liveness properties of the phase, and ends it early if nothing is left to wait for. */
  check(now_ms: number): void {
    const { replacement } = this.#checker
    if (replacement !== undefined) this.#checkReplaced(now_ms, replacement)
    else if (this.phase === "healed") this.#checkHealed(now_ms)
    else if (this.phase === "core") this.#checkCore(now_ms)
    else if (this.#checksDuringScript && now_ms % scriptCheck_ms === 0) this.#checkScript(now_ms)
  }

  /** A user's deadlines count whenever no fault is in force, because a script goes on for hours. */
  #checkScript(now_ms: number): void {
    this.#checker.flush()
    if (this.#checker.isDecided) return
    if (this.#world.faultsInForce.length > 0 || this.noted.down.size > 0) this.#healed_ms = now_ms
    else this.#overdue(now_ms, "healed")
  }

  /** The external process keeps its own time, so the run ends at its time limit even if obligations are open. */
  #checkReplaced(now_ms: number, replacement: Replacement): void {
    const { monitors } = this.#checker
    const isLast = now_ms >= this.ends_ms && (this.phase === "healed" || this.#input.healed_ms === 0)
    if (this.phase === "safety" && now_ms % scriptCheck_ms !== 0 && !isLast) return
    this.#checker.flush()
    const overdue = this.#isHealed() ? replacement.overdue(now_ms, this.#healed_ms) : undefined
    if (overdue !== undefined) this.#checker.add(overdue)
    this.isQuiescent = this.phase === "healed" && [monitors, replacement.monitors].every((one) =>
      one.pending(now_ms, this.#healed_ms, "healed").next().done === true
      && one.firstViolationAtQuiescence(now_ms) === undefined)
    if (this.isQuiescent && replacement.hasStarted) {
      replacement.wasQuiescent = true
      this.phase = "over"
    } else if (isLast) this.end(now_ms)
  }

  #isHealed(): boolean {
    return this.phase === "healed" || Object.keys(this.noted.faults).length === 0
  }

  /** Ends a run with a replaced component, and checks what is due by now. */
  end(now_ms: number): void {
    this.#checker.flush()
    const replacement = this.#checker.replacement!
    if (!replacement.hasStarted) this.unsettled = `no client took the place of ${this.#input.topology.replaced}`
    for (const broken of this.#isHealed() ? replacement.atEnd(now_ms, this.#healed_ms) : []) this.#checker.add(broken)
    this.isQuiescent = replacement.wasQuiescent
    // The simulated components depend on the external one.
    if (replacement.wasQuiescent) this.#overdue(now_ms, "healed")
    this.phase = "over"
  }

  next(now_ms: number): void {
    this.#workload.isActive = false
    if (this.#workload.player?.isRejected === true) this.phase = "over"
    else if (this.phase === "safety" && this.#input.core_ms > 0) this.#beginCore(now_ms)
    else if (this.phase !== "healed" && this.#input.healed_ms > 0) this.#beginHealed(now_ms)
    else this.phase = "over"
  }

  #beginCore(now_ms: number): void {
    const world = this.#world
    const { topology } = this.#input
    const members = controlPlane(topology).slice(0, topology.etcds)
    const out = new Set(members.filter((machine) => this.#workload.membership.isOut(machine)))
    const { machines, frozen } = survivableCore(topology, world.faultsInForce, out, this.noted.gone)
    this.#core = machines
    this.#coreLostMember = (members.length - out.size) * 2 <= members.length
    // This includes the machines that were added during the run.
    world.heal([...world.machines.keys()].filter((name) => !frozen.includes(name)))
    if (this.#skipsCore(frozen)) return this.#beginHealed(now_ms)
    this.phase = "core"
    this.#healed_ms = this.#began_ms = now_ms
    this.ends_ms = now_ms + this.#input.core_ms
    world.wrote("run.phase", "run", { type: "phase.began", phase: "core", frozen }, "core")
    for (const fault of this.#input.coreFaults ?? []) {
      const at_ms = now_ms + fault.at_ms
      this.#lastCoreFault_ms = Math.max(this.#lastCoreFault_ms, at_ms)
      if (validFaults([fault], topology).length > 0) {
        world.at(at_ms, () => this.phase === "core" && world.inject({ ...fault, at_ms }))
      }
    }
  }

  /**
   * True if healing the core has healed everything. The healed phase then starts from the same state, checks every
   * deadline of the core phase, and also waits for quiescence.
   */
  #skipsCore(frozen: ReadonlyArray<string>): boolean {
    const { coreFaults = [], endsEarly = false, healed_ms } = this.#input
    const { down, exited } = this.noted
    return endsEarly && healed_ms > 0 && coreFaults.length === 0 && this.#world.faultsInForce.length === 0
      && ![...down, ...[...exited].map(machineOf)].some((machine) => frozen.includes(machine))
  }

  #beginHealed(now_ms: number): void {
    this.#checker.core_ms = this.phase === "core" ? now_ms - this.#began_ms : 0
    this.phase = "healed"
    this.#healed_ms = this.#began_ms = now_ms
    this.ends_ms = now_ms + this.#input.healed_ms - this.#alreadyWaited_ms()
    this.#world.heal()
    this.#world.wrote("run.phase", "run", { type: "phase.began", phase: "healed", frozen: [] }, "healed")
  }

  /** Kubernetes' own deadlines count from the start of the healed phase, so they need all of it. */
  #alreadyWaited_ms(): number {
    return this.#input.script?.checksCluster === true ? 0 : this.#workload.player?.waited_ms ?? 0
  }

  /** Deadlines count from the last boot of a healed machine, so none is overdue while one boots. */
  #overdue(now_ms: number, phase: "core" | "healed"): Broken | undefined {
    const isBooting = now_ms <= this.#began_ms + longestBoot_ms
      && [...this.noted.down].some((machine) => phase === "healed" || this.#core.has(machine))
    const overdue = isBooting ? undefined : this.#checker.monitors.overdue(now_ms, this.#healed_ms, phase)
    if (overdue !== undefined) this.#checker.add(overdue)
    return overdue
  }

  #checkCore(now_ms: number): void {
    if (!this.#coreLostMember) {
      this.#overdue(now_ms, "core")
      const earliest_ms = Math.max(this.#began_ms, this.#lastCoreFault_ms) + coreDuration_min_ms
      if (now_ms < Math.max(earliest_ms, this.#input.until_ms ?? 0)) return
      const [pending] = this.#checker.monitors.pending(now_ms, this.#healed_ms, "core")
      if (pending !== undefined) return
    }
    this.ends_ms = now_ms
  }

  /**
   * The first obligation that the run still waits for. Containers that restart forever open new obligations all the
   * time, so the run does not wait for those that begin in the second half of the phase, once that half has come.
   */
  #awaited(now_ms: number): readonly [id: string, obligation: Obligation] | undefined {
    const half_ms = this.#began_ms + this.#input.healed_ms / 2
    for (const one of this.#checker.monitors.pending(now_ms, this.#healed_ms, "healed")) {
      if (now_ms <= half_ms || one[1].since_ms <= half_ms) return one
    }
    return undefined
  }

  #checkHealed(now_ms: number): void {
    const { monitors } = this.#checker
    const overdue = this.#overdue(now_ms, "healed")
    const pending = this.#awaited(now_ms)
    if (overdue === undefined && pending === undefined) {
      // The property that failed last time usually fails again, and the others need not be evaluated. Later in the
      // phase the properties' own order decides which one is reported.
      const isEarly = now_ms < this.#began_ms + this.#input.healed_ms / 4
      this.#unmet = monitors.firstViolationAtQuiescence(now_ms, isEarly ? this.#unmet?.id : undefined)
      if (this.#unmet?.kind === "crash") return this.#checker.add(this.#unmet)
      if (this.#unmet === undefined && now_ms >= Math.max(this.#started_ms, this.#input.until_ms ?? 0)) {
        this.isQuiescent = true
        this.phase = "over"
        return
      }
    }
    if (now_ms < this.ends_ms) return
    // An obligation may be open at this very moment. A property that failed before it opened, and still fails, counts.
    const last = this.#unmet && monitors.firstViolationAtQuiescence(now_ms)
    const isUnmet = last !== undefined && last.id === this.#unmet?.id
    if (isUnmet && !this.#checker.isOnlyAwaited(last.id)) return this.#checker.add(last)
    if (!isUnmet && pending === undefined) return
    const reason = isUnmet ? last.message
      : `${pending![0]} was waiting for ${pending![1].entity} since ${(pending![1].since_ms / 1000).toFixed(1)} s`
    this.unsettled = `the cluster was not quiescent ${(now_ms - this.#began_ms) / 1000} s after the faults: ${reason}`
  }
}
