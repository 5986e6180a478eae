/**
 * Waits for the end of a step on virtual time. The horizon begins when the state first stops changing. The step ends
 * when the controller has no timer left that is due within the horizon, or only repeats a cycle that changes nothing.
 */
import { periodic_ms } from "#harness/modes/controller/trials/observer.ts"
import type { StepRecord, Violation } from "#harness/modes/controller/trials/reference.ts"
import {
  currentViolation,
  type Expectation,
  reportNotConverged,
  reportWrong
} from "#harness/modes/controller/trials/settle.ts"
import { type Stage, unchanged_min_ms } from "#harness/modes/controller/trials/stage.ts"
import type { PendingTimer } from "#harness/external/virtual-time/process.ts"
import type { Simulation } from "#harness/external/virtual-time/simulation.ts"
import { Polling } from "#harness/modes/controller/trials/polling.ts"

export interface VirtualExpectation extends Expectation {
  readonly horizon_ms: number
  /** True if no timer changed anything in the reference trials. */
  readonly hasIdleTimers: boolean
  /** False if an expected state ends the step whatever timers are pending. */
  readonly awaitsTimers: boolean
}

/** A wrong state that lasted until a timer of the controller fired. */
export interface Repair {
  readonly wrong: Violation
  readonly delay_ms: number
  readonly isResync: boolean
  /** True if the timer was due after the horizon, so that `wrong` is a violation. */
  readonly isTooLate: boolean
}

export interface Settled extends Required<
  Pick<StepRecord, "ended_ms" | "laterTimer_ms" | "timedChange_ms" | "scheduled">
> {
  readonly repair: Repair | undefined
}

/** ASSUMED: a write that follows a timer within this time is its effect. */
const effect_ms = 1_000
/** ASSUMED: a repair by an earlier timer is an ordinary retry. */
const retry_max_ms = 60_000
/** ASSUMED: longer than the usual interval at which a controller polls for progress. */
const quickHorizon_ms = 32_000
/** The same for a controller with a schedule, whose finest step is a minute. */
const scheduledHorizon_ms = 62_000
/** Changes without a break are a violation after this time, or after a minute if there are very many. */
const changing_max = { duration_ms: 600_000, changes: 2_000, earliest_ms: 60_000 }
/** After a violation, timers up to this far ahead are fired early, to see whether one repairs the state. */
const lookAhead = { duration_ms: 86_400_000, timers: 40, reaction_ms: 10_000 }
/** What changes in this many different minutes of one step, in the horizon's second half too, changes on a schedule. */
const scheduledMinutes_min = 3

export class VirtualSettling {
  readonly #stage: Stage
  readonly #simulation: Simulation
  readonly #expectation: VirtualExpectation
  readonly #wrong: () => Violation | undefined
  /** When a fault last kept the controller from working. */
  #hindered_ms: number
  /** When a timer of the controller last changed the state. */
  #timedChange_ms: number | undefined
  /** When its first timer beyond the horizon is due. */
  #laterTimer_ms: number | undefined
  #repair: Repair | undefined

  constructor(stage: Stage, expectation: VirtualExpectation) {
    this.#stage = stage
    this.#simulation = stage.cluster.host!
    this.#expectation = expectation
    this.#wrong = currentViolation(stage, expectation)
    this.#hindered_ms = this.#now_ms
  }

  get #now_ms(): number {
    return this.#stage.clock.now_ms()
  }

  /** When the state last changed, or a fault ended. */
  get #disturbed_ms(): number {
    return Math.max(this.#hindered_ms, this.#now_ms - this.#stage.unchanged_ms)
  }

  async run(): Promise<Settled> {
    const stage = this.#stage
    let hasStopped = await this.#awaitBreak()
    const began_ms = this.#now_ms
    while (hasStopped && (await this.#awaitChange(Math.max(began_ms, this.#hindered_ms)))) {
      hasStopped = await this.#awaitBreak()
    }
    const timing = {
      ended_ms: this.#now_ms,
      laterTimer_ms: this.#laterTimer_ms && this.#laterTimer_ms - began_ms,
      timedChange_ms: this.#timedChange_ms && this.#timedChange_ms - began_ms,
      scheduled: this.#scheduled(began_ms)
    }
    const wrong = this.#wrong()
    if (stage.signal.aborted) return { ...timing, repair: undefined }
    if (wrong === undefined) return { ...timing, repair: this.#repair }
    await reportWrong(stage, this.#expectation, wrong)
    const looksAhead = stage.signal.aborted && this.#expectation.explained === undefined
    return { ...timing, repair: looksAhead ? await this.#laterRepair(wrong) : undefined }
  }

  /** Waits until the controller is able to work and nothing changes for a moment. Returns false if that never comes. */
  async #awaitBreak(): Promise<boolean> {
    const stage = this.#stage
    const { observer } = stage
    const changes = observer.changes.length
    let began_ms = this.#now_ms
    const isBreak = (): boolean => {
      if (stage.busy > 0 || !stage.isWorking) this.#hindered_ms = this.#now_ms
      if (stage.unchanged_ms < 0) began_ms = this.#now_ms
      const isUnchanged = this.#now_ms - this.#disturbed_ms >= unchanged_min_ms.expected
      return isUnchanged && this.#now_ms - observer.lastWrite_ms >= periodic_ms
    }
    const isOverdue = (): boolean => {
      const hasMany = observer.changes.length - changes > changing_max.changes
      // Each of many faults in one step takes its own time.
      return (
        this.#now_ms - Math.max(began_ms, observer.lastFault_ms) >
        (hasMany ? changing_max.earliest_ms : changing_max.duration_ms)
      )
    }
    await stage.until(() => isBreak() || isOverdue())
    if (!isBreak()) reportNotConverged(stage, this.#now_ms - began_ms, this.#wrong())
    return isBreak()
  }

  /** Returns true at the next change or fault, and false at the end of the step. */
  async #awaitChange(began_ms: number): Promise<boolean> {
    const stage = this.#stage
    const { awaitsTimers, horizon_ms, isQuick } = this.#expectation
    const wrong = this.#wrong()
    if (wrong === undefined && !awaitsTimers) return false
    const since_ms = this.#disturbed_ms
    const cluster_ms = this.#clusterTime_ms(wrong)
    const quick_ms = stage.workload.scheduled?.length ? scheduledHorizon_ms : quickHorizon_ms
    const horizonEnd_ms = began_ms + (isQuick?.(wrong) === true ? Math.min(quick_ms, horizon_ms) : horizon_ms)
    // The cluster gets its own time after each change, but changes on a schedule must not prolong the step for ever.
    const clusterEnd_ms = Math.min(since_ms, horizonEnd_ms) + cluster_ms
    const { version } = stage.observer.tracker
    const hasChanged = (): boolean => stage.observer.tracker.version !== version || stage.busy > 0
    const polling = new Polling(this.#now_ms)
    while (!stage.signal.aborted) {
      const timers = await this.#simulation.timers()
      const awaited = timers.filter(({ due_ms }) => due_ms <= horizonEnd_ms)
      this.#laterTimer_ms = timers.find(
        ({ due_ms, purpose }) => purpose === "work" && due_ms > began_ms + horizon_ms
      )?.due_ms
      const isPolling = polling.repeats(awaited, this.#now_ms) && wrong === undefined
      const next_ms = isPolling ? Infinity : (timers[0]?.due_ms ?? Infinity)
      if (next_ms > horizonEnd_ms && this.#now_ms >= clusterEnd_ms) break
      const wake_ms = next_ms > horizonEnd_ms ? clusterEnd_ms : next_ms + unchanged_min_ms.expected
      if (!(await stage.until(hasChanged, wake_ms - this.#now_ms))) continue
      this.#noteCause(timers, wrong, since_ms)
      return true
    }
    return false
  }

  /** How long the cluster gets after a change. */
  #clusterTime_ms(wrong: Violation | undefined): number {
    const { isKnown, isQuick } = this.#expectation
    if (isQuick?.(undefined) === true) return unchanged_min_ms[this.#stage.isClusterBusy ? "unknown" : "expected"]
    if (wrong !== undefined) return unchanged_min_ms.wrong
    return unchanged_min_ms[isKnown ? "expected" : "unknown"]
  }

  #noteCause(timers: ReadonlyArray<PendingTimer>, wrong: Violation | undefined, since_ms: number): void {
    const { lastWrite_ms } = this.#stage.observer
    if (this.#now_ms - lastWrite_ms > effect_ms) return
    this.#timedChange_ms = this.#now_ms
    const fired = timers.filter(({ due_ms }) => due_ms <= lastWrite_ms && lastWrite_ms - due_ms <= effect_ms)
    if (wrong === undefined || fired.length === 0) return
    const delay_ms = this.#now_ms - since_ms
    const isResync = fired.some(({ purpose }) => purpose === "resync")
    if (isResync || (this.#expectation.hasIdleTimers && delay_ms > retry_max_ms)) {
      this.#repair = { wrong, delay_ms, isResync, isTooLate: false }
    }
  }

  /** The trial has ended. Simulating the hours until a resync would take minutes, so the timers are moved instead. */
  async #laterRepair(wrong: Violation): Promise<Repair | undefined> {
    const { clock, observer } = this.#stage
    const since_ms = this.#disturbed_ms
    let moved_ms = 0
    for (let round = 0; round < lookAhead.timers; round++) {
      // client-go skips the first resync of a handler that is younger than its informer, so a timer may come twice.
      const timers = await this.#simulation.timers()
      // A short timer has fired often without a repair, and would use up the rounds.
      const timer = timers.find(
        ({ due_ms, purpose }) => purpose === "resync" || round === 0 || due_ms - this.#now_ms > retry_max_ms
      )
      const delay_ms = (timer?.due_ms ?? Infinity) + moved_ms - since_ms
      if (timer === undefined || delay_ms > lookAhead.duration_ms) break
      const step_ms = Math.max(0, timer.due_ms - this.#now_ms)
      this.#simulation.advanceTimers(step_ms)
      moved_ms += step_ms
      const { version } = observer.tracker
      if (!(await clock.until(() => observer.tracker.version !== version, lookAhead.reaction_ms))) continue
      if (await clock.until(() => this.#wrong() === undefined, unchanged_min_ms.unknown)) {
        return { wrong, delay_ms, isResync: timer.purpose === "resync", isTooLate: true }
      }
    }
    return undefined
  }

  #scheduled(began_ms: number): ReadonlyArray<string> {
    if (this.#timedChange_ms === undefined) return []
    const changes = this.#stage.observer.changes.flatMap(({ at_ms, entry, paths }) => {
      const parts = paths?.map((path) => `${entry.key} ${path}`) ?? [entry.family]
      return at_ms <= began_ms ? [] : parts.map((part) => ({ part, after_ms: at_ms - began_ms }))
    })
    return [...Map.groupBy(changes, ({ part }) => part)].flatMap(([part, own]) => {
      const minutes = new Set(own.map(({ after_ms }) => Math.floor(after_ms / 60_000)))
      const goesOn = own.at(-1)!.after_ms > this.#expectation.horizon_ms / 2
      return minutes.size >= scheduledMinutes_min && goesOn ? [part] : []
    })
  }
}
