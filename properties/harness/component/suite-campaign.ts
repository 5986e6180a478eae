/** Plays a component's suite against the program under test. */
import { rmSync } from "node:fs"
import { type Plan, run_min_ms, type Session } from "#properties/harness/component/campaign.ts"
import { comparedWithOlder, ignoreStall, isAllowed, sameViolation } from "#properties/harness/component/comparison.ts"
import type { Outcome, Play, Task } from "#properties/harness/component/player.ts"
import { SideBySide } from "#properties/harness/component/side-by-side.ts"
import type { Tally } from "#properties/harness/component/tally.ts"
import type { Broken } from "#properties/harness/engine/check/violation.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import type { ModeContext } from "#properties/harness/engine/mode/mode.ts"
import { withTimeLimit } from "#properties/harness/engine/processes/signals.ts"
import type { Case } from "#properties/harness/engine/suite/case.ts"
import { inputOf, start_ms } from "#properties/harness/engine/suite/input.ts"
import { caseOf, type CaseResult, judgeRun } from "#properties/harness/engine/suite/results.ts"
import { runsOf } from "#properties/harness/engine/suite/sharing.ts"
import { Stalled } from "#properties/harness/external/virtual-time/stall.ts"
import { externalStart_ms } from "#properties/framework/history/bounds.ts"
import { groupBy } from "#properties/framework/group-by.ts"

/** A suite is a fixed test, so --seed changes only the runs after it, which also vary its cases. */
const suiteSeed = 1
/** ASSUMED: a run in real time mostly waits, but each has a process of the program. */
const realTimeWidth = 24
/** A run is repeated this often if the host stalled during it. */
const repeats_max = 3
/** ASSUMED: a program that opens its first watch later than this after the first step misses the situation. */
const lateStart_max_ms = 3_000
const tooBusy = "the host was too busy for real time; lower --jobs, or use another host"

interface Turn {
  readonly cases: ReadonlyArray<Case>
  /** The same whichever run ends first: "3" for the fourth run, and "3.1" for the second that follows from it. */
  readonly name: string
  readonly repeats: number
}

export interface SuiteOutcome {
  /** In the order of the suite. A shard has only its own cases. */
  readonly results: ReadonlyMap<Case, CaseResult>
  /** The runs without a violation, from which a campaign may go on. */
  readonly passed: ReadonlyArray<Outcome>
  /** True if several processes of the program have run at the same time. */
  readonly wasSideBySide: boolean
  readonly wall_ms: number
}

const skipped = (reason: string, isOpen: boolean): CaseResult => ({ status: "skipped", reason, isOpen })

const isWrongWrite = ({ mismatches = [] }: Broken): boolean =>
  mismatches.some(({ condition }) => condition !== undefined)

export class SuiteCampaign {
  readonly #plan: Plan
  readonly #play: Play
  readonly #context: ModeContext
  readonly #tally: Tally
  readonly #failedFast: AbortController
  readonly #runs: SideBySide<Turn>
  readonly #firstWidth: number
  readonly #cases: ReadonlySet<Case>
  readonly #results = new Map<Case, CaseResult>()
  readonly #announced = new Set<Case>()
  readonly #passed = new Map<string, Outcome>()
  /** True once a process of the program has reached its cluster. */
  #hasWorked = false
  /** How much later the cases begin, for a program that is slow to start. */
  #delay_ms = 0
  /** Set if the program waits for a resource, which it would do in every other run too. */
  #awaiting: string | undefined

  constructor(plan: Plan, { context, failedFast, play, tally }: Session) {
    const { cast, flags, shard, suite } = plan
    const turns = runsOf(suite.cases, cast.clock)
      .map((cases, index) => ({ cases, name: String(index), repeats: 0 }))
      .filter((_, index) => index % shard.count === shard.index - 1)
    const isReal = cast.clock === "real"
    this.#runs = new SideBySide(turns, isReal ? (flags.jobs ?? realTimeWidth) : plan.jobs, isReal)
    this.#firstWidth = this.#runs.width
    this.#cases = new Set(turns.flatMap(({ cases }) => cases))
    this.#plan = plan
    this.#play = play
    this.#context = context
    this.#tally = tally
    this.#failedFast = failedFast
  }

  /** Rejects only after every process has ended. */
  async run(): Promise<SuiteOutcome> {
    const { began_ms, cast, flags, suite } = this.#plan
    const started_ms = performance.now()
    const left_ms = (flags.minutes ?? Infinity) * 60_000 - (started_ms - began_ms)
    const stop = AbortSignal.any([withTimeLimit(this.#context.signal, left_ms), this.#failedFast.signal])
    const hasTime = cast.clock === "virtual" || left_ms >= run_min_ms
    this.#showProgress()
    if (hasTime) await this.#runs.run((turn, signal) => this.#playTurn(turn, signal), stop)
    const unplayed = skipped(this.#awaiting ?? this.#whyStopped(), this.#awaiting !== undefined)
    const ofShard = suite.cases.filter((one) => this.#cases.has(one))
    return {
      results: new Map(ofShard.map((one) => [one, this.#results.get(one) ?? unplayed])),
      passed: [...this.#passed.keys()].toSorted().map((name) => this.#passed.get(name)!),
      wasSideBySide: this.#hasWorked && this.#runs.width > 1,
      wall_ms: Math.round(performance.now() - started_ms)
    }
  }

  #whyStopped(): string {
    if (this.#context.signal.aborted) return "the check was interrupted"
    return this.#failedFast.signal.aborted ? "--fail-fast ended the check" : "--minutes ended the suite"
  }

  #showProgress(): void {
    if (this.#cases.size === 0) return
    const failed = [...this.#results.values()].filter(({ status }) => status === "failed").length
    const text = `${this.#results.size} of ${plural(this.#cases.size, "case")} done, ${failed} failed`
    this.#context.progress.update(this.#results.size / this.#cases.size, text)
  }

  /** A run in real time cannot be repeated, so it needs a trace in case it fails. */
  #taskOf({ cases, name }: Turn): Task {
    const { cast, flags, seed } = this.#plan
    const source = inputOf(cases, suiteSeed, this.#delay_ms)
    if (cast.clock === "virtual") return { source, selfCheck: flags.selfCheck }
    const { log, trace } = this.#context.out.pathsFor(`${cast.replaced}-${seed}-suite-${name.replaceAll(".", "-")}`)
    return { source, trace: { path: trace, log, why: `the suite of plimsoll check --without ${cast.replaced}` } }
  }

  async #playTurn(turn: Turn, signal: AbortSignal): Promise<void> {
    const delay_ms = this.#delay_ms
    const listener = {
      onStarted: (): void => void (this.#hasWorked = true),
      onViolation: (broken: Broken, hasStalled: boolean): void => {
        if (!hasStalled) this.#announce(caseOf(broken, turn.cases), broken)
      }
    }
    const outcome = await this.#play(this.#taskOf(turn), signal, listener).catch((error: unknown) =>
      this.#recover(turn, error)
    )
    if (outcome === undefined) return
    this.#hasWorked = true
    this.#awaiting ??= outcome.awaiting
    if (this.#awaiting !== undefined) this.#failedFast.abort()
    const isRepeated = !outcome.isInterrupted && this.#repeatsIfDisturbed(turn, outcome, delay_ms)
    const hasFailure = !isRepeated && (await this.#judge(turn, outcome, signal))
    for (const file of hasFailure ? [] : [outcome.trace, outcome.log])
      if (file !== undefined) rmSync(file, { force: true })
    this.#showProgress()
  }

  /** Rethrows an error that every run would have. */
  #recover(turn: Turn, error: unknown): undefined {
    if (!this.#hasWorked) throw error
    if (error instanceof Stalled) {
      for (const one of turn.cases) this.#results.set(one, skipped(`the process ${error.message}`, true))
      return
    }
    // A second process may fail to start because the first one has a port or a lock file.
    const maySucceedAlone = this.#plan.cast.clock === "real" && turn.repeats < repeats_max
    if (!(error instanceof BadInput) || !maySucceedAlone) throw error
    if (this.#runs.width > 1) this.#context.say("a second process of the program did not start, so the runs take turns")
    this.#runs.width = 1
    this.#runs.queue.push({ ...turn, repeats: turn.repeats + 1 })
  }

  /**
   * A stall of the host may cause a violation, and may hide one. Before the program's first watch it can only hide one.
   * A run also says nothing if its cases began without the program.
   */
  #repeatsIfDisturbed(turn: Turn, outcome: Outcome, delay_ms: number): boolean {
    if (this.#plan.cast.clock === "virtual") return false
    const { hasStalled, staleUntil_ms, started_ms = Infinity, violations } = outcome
    const isLate = started_ms - start_ms > delay_ms + lateStart_max_ms
    const hasFailed = violations.some((broken) => this.#isCounted(broken))
    const mayHideWrongWrite = staleUntil_ms > start_ms + delay_ms && !hasFailed
    if (!isLate && !hasStalled && !mayHideWrongWrite) return false

    const repeats = turn.repeats + 1
    if (hasStalled) this.#runs.width = Math.min(this.#runs.width, Math.ceil(this.#firstWidth / 2 ** repeats))
    const ready_ms = Math.max(isLate ? started_ms : 0, hasStalled || !mayHideWrongWrite ? 0 : staleUntil_ms)
    this.#delay_ms = Math.max(this.#delay_ms, Math.min(ready_ms - start_ms, externalStart_ms))
    if (repeats <= repeats_max) this.#runs.queue.push({ ...turn, repeats })
    else for (const one of turn.cases) this.#results.set(one, skipped(tooBusy, true))
    return true
  }

  #isCounted({ id, kind }: Broken): boolean {
    return kind === "crash" || (this.#plan.selected.has(id) && !this.#plan.optional.has(id))
  }

  /** Returns true if a case has failed. */
  async #judge(turn: Turn, outcome: Outcome, signal: AbortSignal): Promise<boolean> {
    const counted = outcome.violations.filter((broken) => this.#isCounted(broken))
    // A missed deadline ends the run, even if the user has left its property out.
    const ending = outcome.violations.filter((broken) => broken.kind === "liveness" && !this.#isCounted(broken))
    if (outcome.isInterrupted && (counted.length === 0 || outcome.hasStalled)) return false
    const { again, results } = judgeRun(turn.cases, { ...outcome, violations: [...counted, ...ending] })
    this.#tally.addSuiteRun(outcome)
    this.#runs.queue.push(...again.map((cases, index) => ({ cases, name: `${turn.name}.${index}`, repeats: 0 })))
    if (outcome.violations.length === 0) this.#passed.set(turn.name, outcome)
    for (const broken of outcome.violations.filter(({ id }) => this.#plan.optional.has(id))) {
      const owner = caseOf(broken, turn.cases) ?? turn.cases[0]!
      if (this.#plan.selected.has(broken.id)) this.#tally.addCaseFailure(this.#originOf(owner), broken, outcome)
    }
    for (const [one, result] of results) {
      const isLeftOut = result.status === "failed" && ending.includes(result.broken)
      const reason = isLeftOut ? `it violates ${result.broken.id}, which is left out` : undefined
      this.#results.set(one, reason === undefined ? result : skipped(reason, false))
      if (result.status !== "failed" || isLeftOut) continue
      // Late work and a wrong end state often follow from the first violation. Another wrong write has its own cause.
      const writes = counted.filter((broken) => isWrongWrite(broken) && caseOf(broken, turn.cases) === one)
      for (const [first, ...others] of groupBy([...new Set([result.broken, ...writes])], ({ id }) => id).values()) {
        await this.#addFailure(one, first!, turn, outcome, signal)
        for (const other of others) this.#tally.causes.add(other, `case ${one.id}`, this.#plan.cast.waived)
      }
    }
    return turn.cases.some((one) => results.has(one) && this.#results.get(one)?.status === "failed")
  }

  #originOf(one: Case): Parameters<Tally["addCaseFailure"]>[0] {
    return { index: this.#plan.suite.cases.indexOf(one), origin: "suite", about: one.id }
  }

  /** On virtual time, the evidence of the first failure of a property is a run of its case alone. */
  async #addFailure(one: Case, broken: Broken, turn: Turn, shared: Outcome, signal: AbortSignal): Promise<void> {
    const { cast, flags } = this.#plan
    const origin = this.#originOf(one)
    const isShown = cast.olderCommand !== undefined || this.#tally.wouldShow(origin, broken)
    const playsAlone = cast.clock === "virtual" && turn.cases.length > 1 && isShown
    const alone = playsAlone
      ? await this.#play(this.#taskOf({ ...turn, cases: [one] }), signal).catch(ignoreStall)
      : undefined
    const recurred = sameViolation(alone?.violations ?? [], broken)
    const evidence = recurred === undefined ? shared : alone!
    const violation = recurred ?? broken
    const compared = await comparedWithOlder([violation], evidence.input, this.#plan, this.#play, this.#context.signal)
    this.#tally.addCaseFailure(origin, violation, evidence, compared.get(violation))
    if (!isAllowed(compared.get(violation), flags)) this.#announce(one, broken)
  }

  #announce(one: Case | undefined, broken: Broken): void {
    if (one === undefined || this.#announced.has(one) || !this.#isCounted(broken)) return
    this.#announced.add(one)
    this.#context.say(`case ${one.id} violated ${broken.id}: ${one.name}`)
    if (this.#plan.flags.failFast) this.#failedFast.abort()
  }
}
