/**
 * Decides the built-in liveness properties of a simulated run. The run and `judge` on a session's trace both use this
 * class, so they reach the same verdict.
 */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/framework/faults.ts"
import type { Monitors } from "#harness/checks/monitors.ts"
import { longestBoot_ms, RunObservations } from "#harness/checks/observations.ts"
import type { Replacement } from "#harness/checks/replacement.ts"
import type { Broken } from "#harness/checks/violation.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Obligation } from "#properties/framework/property.ts"
import { heartbeatsEvery } from "#model/objects/heartbeats.ts"

export const healedCheck_ms = 5_000 // ASSUMED: how often liveness is checked; a check may cost the size of the store.
/** The same for the safety phase, in a run with a script or a replaced component. */
export const safetyCheck_ms = 5_000
const startAfterBoot_ms = 5_000 // ASSUMED: the processes of a machine start and connect.
/** The healed phase of a generated run lasts at most this many times its planned length. */
const healedLengths_max = 4 // ASSUMED: the longest deadline, of daemon-set.failed-pod-deleted, is over two lengths.

export interface LivenessChecks {
  readonly monitors: Monitors
  readonly replacements: ReadonlyArray<Replacement>
  /** Passes the events so far to the monitors. */
  readonly flush: () => void
  /** Receives a violation at every check that finds it. */
  readonly add: (broken: Broken) => void
  /** True for a property that only delays the end of the run. */
  readonly isOnlyAwaited: (id: string) => boolean
}

/** True if an external process keeps its own time, so that nothing can be simulated after the end of the run. */
export const endsInRealTime = ({ topology }: RunInput): boolean =>
  topology.replaced !== undefined && topology.externalClock !== "virtual"

/** True if late work of an external process is reported at its deadline, without waiting for its repair. */
export const reportsAtOnce = (input: RunInput): boolean => input.isSuite === true || endsInRealTime(input)

export class Liveness {
  readonly noted = new RunObservations()
  isQuiescent = false
  /** Why the run reached its time limit without becoming quiescent and without a violation. */
  unsettled: string | undefined
  /** When the phase's healing was complete, which is after the machines that it powered on have booted. */
  healed_ms = 0
  /** The healed phase does not reach its time limit before this time, whatever its planned length. */
  extendedTo_ms = 0
  readonly #input: RunInput
  readonly #checks: LivenessChecks
  /** Those of external processes come first, because the simulated components depend on their work. */
  readonly #monitors: ReadonlyArray<Monitors>
  #phase: "safety" | "core" | "healed" = "safety"
  #began_ms = 0
  /** The run is not quiescent before this time, when the processes of the last rebooted machine have started. */
  #started_ms = 0
  /** The `eventually` property that did not hold when no obligation was open the last time. */
  #unmet: Broken | undefined
  /** By property and entity: when the last exemption of each awaited obligation ended. */
  readonly #startAtPlannedEnd_ms = new Map<string, number>()

  constructor(input: RunInput, checks: LivenessChecks) {
    this.#input = input
    this.#checks = checks
    const external = endsInRealTime(input) ? [] : checks.replacements.map(({ monitors }) => monitors)
    this.#monitors = [...external, checks.monitors]
  }

  onEvent(line: Line): void {
    // The first boot of a new machine is no recovery from a fault.
    const hasRecovered = line.event.type === "machine.unitsStarted" && this.noted.down.has(machineOf(line.actor))
    this.noted.onEvent(line)
    if (!hasRecovered || this.#phase === "safety") return
    this.healed_ms = line.at_ms
    this.#started_ms = line.at_ms + startAfterBoot_ms
  }

  begin(phase: "core" | "healed", now_ms: number): void {
    this.#phase = phase
    this.#began_ms = now_ms
    this.healed_ms = now_ms
  }

  /**
   * Returns false if an obligation is overdue. Deadlines count from the last boot of a healed machine, so none is
   * overdue while one boots. `core` has the healed machines of the core phase.
   */
  checkDeadlines(now_ms: number, core?: ReadonlySet<string>): boolean {
    const isDown = [...this.noted.down].some((machine) => core === undefined || core.has(machine))
    if (isDown && now_ms <= this.#began_ms + longestBoot_ms) return true
    const hasDeadNodes = core !== undefined || this.noted.gone.size > 0
    const from_ms = this.healed_ms + (hasDeadNodes ? this.#slowerDetection_ms : 0)
    for (const monitors of this.#monitors) {
      const overdue = monitors.overdue(now_ms, from_ms, core === undefined ? "healed" : "core")
      if (overdue === undefined) continue
      this.#checks.add(overdue)
      return false
    }
    return true
  }

  /** True if an obligation of the core phase is open. */
  isCorePending(now_ms: number): boolean {
    return this.#monitors.some((monitors) => monitors.pending(now_ms, this.healed_ms, "core").next().done !== true)
  }

  #firstUnmet(now_ms: number, first?: string): Broken | undefined {
    for (const monitors of this.#monitors) {
      const unmet = monitors.firstViolationAtQuiescence(now_ms, first)
      if (unmet !== undefined) return unmet
    }
    return undefined
  }

  /**
   * Deadlines allow for a dead node that stays Ready for the default grace period. A run with rarer heartbeats has a
   * longer one. A script's deadlines are its author's, and stay as they are.
   */
  get #slowerDetection_ms(): number {
    if (this.#input.script !== undefined) return 0
    const { nodeMonitorGracePeriod_ms } = heartbeatsEvery(this.#input.topology.nodeHeartbeat_s)
    return Math.max(0, nodeMonitorGracePeriod_ms - heartbeatsEvery().nodeMonitorGracePeriod_ms)
  }

  /** One check of the healed phase. Returns true if the cluster is quiescent, so that the run can end. */
  checkHealed(now_ms: number, isLast: boolean): boolean {
    const isOnTime = this.checkDeadlines(now_ms)
    const awaited = this.#awaited(now_ms)
    if (isOnTime && awaited !== undefined) this.#extend(now_ms)
    if (isOnTime && awaited === undefined) {
      // The property that failed last time usually fails again, and the others need not be evaluated. Later in the
      // phase the properties' own order decides which one is reported.
      const isEarly = now_ms < this.#began_ms + this.#input.healed_ms / 4
      this.#unmet = this.#firstUnmet(now_ms, isEarly ? this.#unmet?.id : undefined)
      if (this.#unmet?.kind === "crash") {
        this.#checks.add(this.#unmet)
        return false
      }
      this.isQuiescent = this.#unmet === undefined && now_ms >= Math.max(this.#started_ms, this.#input.until_ms ?? 0)
      // A cluster is also quiet while an external process backs off or waits for its Lease.
      this.isQuiescent &&= isLast || !this.#monitors.some((monitors) => monitors.isExternalRecovering(now_ms))
      if (this.isQuiescent && !this.#hasOverdueWork(now_ms)) return this.#endQuiescent()
    }
    if (isLast && now_ms >= this.extendedTo_ms) this.#endUnsettled(now_ms, awaited)
    return false
  }

  /**
   * A generated run goes on until the awaited obligations are decided, and the cluster then has half a phase to settle.
   * The time limit of a script or a session is its user's.
   */
  #extend(now_ms: number): void {
    const { external, healed_ms, script, topology } = this.#input
    if (script !== undefined || external !== undefined || topology.replaced !== undefined) return
    this.extendedTo_ms = Math.min(now_ms + Math.floor(healed_ms / 2), this.#began_ms + healedLengths_max * healed_ms)
  }

  /** Before a run ends, work that has missed a running deadline is reported without waiting for its repair. */
  #hasOverdueWork(now_ms: number): boolean {
    const [overdue] = this.#monitors.flatMap((monitors) => monitors.overdueWork(now_ms, this.healed_ms) ?? [])
    if (overdue !== undefined) this.#checks.add(overdue)
    this.isQuiescent &&= overdue === undefined
    return overdue !== undefined
  }

  #endQuiescent(): true {
    for (const replacement of this.#checks.replacements) replacement.wasQuiescent = replacement.hasStarted
    this.#requireReplacements()
    return true
  }

  #requireReplacements(): void {
    if (this.#checks.replacements.every(({ hasStarted }) => hasStarted)) return
    this.unsettled = `no client took the place of ${this.#input.topology.replaced}`
  }

  /** An obligation may be open at this very moment. A property that failed before that, and still fails, counts. */
  #endUnsettled(now_ms: number, awaited: string | undefined): void {
    if (this.#hasOverdueWork(now_ms)) return
    const last = this.#unmet && this.#firstUnmet(now_ms)
    const isUnmet = last !== undefined && last.id === this.#unmet?.id
    if (isUnmet && !this.#checks.isOnlyAwaited(last.id)) return this.#checks.add(last)
    const starting = now_ms < this.#started_ms ? "the processes of a machine were still starting" : undefined
    const reason = isUnmet ? last.message : (awaited ?? starting)
    if (reason === undefined) return
    this.unsettled = `the cluster was not quiescent ${(now_ms - this.#began_ms) / 1000} s after the faults: ${reason}`
  }

  /**
   * Describes the first obligation that the run still waits for. Containers that restart forever open new obligations
   * all the time, so the run does not wait for those that begin in the second half of the phase.
   */
  #awaited(now_ms: number): string | undefined {
    const half_ms = this.#began_ms + this.#input.healed_ms / 2
    const isExtended = now_ms > this.#began_ms + this.#input.healed_ms
    let first: string | undefined
    for (const monitors of this.#monitors) {
      for (const [id, obligation] of monitors.pending(now_ms, this.healed_ms, "healed")) {
        const { entity, since_ms } = obligation
        if (now_ms > half_ms && since_ms > half_ms) continue
        if (this.#outlastsRun(obligation)) continue
        if (isExtended && this.#hasRestarted(id, obligation)) continue
        first ??= `${id} was waiting for ${entity} since ${(since_ms / 1000).toFixed(1)} s`
        if (!isExtended) return first
      }
    }
    return first
  }

  /**
   * True if a generated run with an external process ends before the deadline can, as when a large unhealthy zone gets
   * one taint in 100 s. Waiting would decide nothing.
   */
  #outlastsRun({ within_ms }: Obligation): boolean {
    const { healed_ms, script, topology } = this.#input
    return script === undefined && topology.externalClock === "virtual" && within_ms > healed_ms
  }

  /**
   * True if an exemption has started the deadline again since the planned end of the phase, which makes it a new
   * obligation. The failed pods of a DaemonSet share one back-off, so each deletion does that for all the others.
   */
  #hasRestarted(id: string, { entity, exempt = [] }: Obligation): boolean {
    const key = `${id} ${entity}`
    const start_ms = Math.max(...exempt.map(({ until_ms }) => until_ms))
    if (!this.#startAtPlannedEnd_ms.has(key)) this.#startAtPlannedEnd_ms.set(key, start_ms)
    return start_ms > this.#startAtPlannedEnd_ms.get(key)!
  }

  /** One check of a run that ends in real time. Returns true if the run can end. */
  checkReplaced(now_ms: number): boolean {
    const { replacements } = this.#checks
    this.#checks.flush()
    for (const replacement of this.#isHealed() ? replacements : []) {
      const overdue = replacement.overdue(now_ms, this.healed_ms)
      if (overdue !== undefined) this.#checks.add(overdue)
    }
    const isSettled = (monitors: Monitors): boolean =>
      monitors.pending(now_ms, this.healed_ms, "healed").next().done === true &&
      monitors.firstViolationAtQuiescence(now_ms) === undefined
    this.isQuiescent =
      this.#phase === "healed" &&
      isSettled(this.#checks.monitors) &&
      this.#checks.monitors.users.areMet(now_ms) &&
      replacements.every(({ monitors }) => isSettled(monitors))
    return this.isQuiescent && replacements.every(({ hasStarted }) => hasStarted) && this.#endQuiescent()
  }

  /** The external process keeps its own time, so such a run ends with open obligations. Checks what is due by now. */
  endReplaced(now_ms: number): void {
    const { replacements } = this.#checks
    this.#checks.flush()
    this.#requireReplacements()
    for (const replacement of this.#isHealed() ? replacements : []) {
      for (const broken of replacement.atEnd(now_ms, this.healed_ms)) this.#checks.add(broken)
    }
    this.isQuiescent = replacements.every(({ wasQuiescent }) => wasQuiescent)
    // The simulated components depend on the external ones.
    if (this.isQuiescent) this.checkDeadlines(now_ms)
  }

  #isHealed(): boolean {
    return this.#phase === "healed" || Object.keys(this.noted.faults).length === 0
  }
}
