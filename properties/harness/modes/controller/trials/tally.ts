/** What the trials of a campaign have found and exercised. */
import type { ResourceAction } from "#model/objects/rbac.ts"
import { causeInTrial, causeOf } from "#harness/modes/controller/trials/causes.ts"
import type { Sighting } from "#harness/modes/controller/trials/counterexample.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Repair } from "#harness/modes/controller/trials/settle-virtual.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { type Failed, hasFailed } from "#harness/modes/controller/trials/trials.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"
import type { OwnViolation } from "#harness/saved/own-violations.ts"
import { isAdvisory } from "#properties/operator.ts"
import { Coverage } from "#harness/external/go/coverage.ts"

export interface RepairAfter {
  readonly repair: Repair
  readonly faults: ReadonlyArray<ControllerFault>
}

export class Tally {
  /** By cause. */
  readonly sightings = new Map<string, Sighting & { readonly index: number }>()
  /** By cause: the fields of the user's objects whose edits showed it too. */
  readonly alsoSeen = new Map<string, Set<string>>()
  /** The first advisory violation of each cause. */
  readonly advice = new Map<string, Violation>()
  /** The slowest repair within the horizon, for each cause. */
  readonly repairs = new Map<string, RepairAfter>()
  readonly ownViolations: Array<OwnViolation> = []
  readonly actions = new Map<string, ResourceAction>()
  /** The requests to other servers, and why a server could not be reached. */
  readonly calls = new Set<string>()
  readonly unreachable = new Map<string, string>()
  /** The steps in which Plimsoll removed finalizers that waited for a server. */
  releases = 0
  readonly coverage = new Coverage()
  /** Of each trial that ran to its end, with or without faults. */
  readonly exercised: Array<TrialResult["exercised"]> = []
  /** The trials with faults that ran to their end, those in which no fault took place, and the faults that did. */
  trials = 0
  missed = 0
  readonly injected: Array<ControllerFault> = []
  /** The reductions that wait until the opening edits have had their turn. Undefined once they have had it. */
  postponed: Array<(signal: AbortSignal) => Promise<unknown>> | undefined = []
  /** Numbers the trials with faults that may be sighted. */
  started = 0
  readonly #began_ms = performance.now()

  get elapsed_ms(): number {
    return performance.now() - this.#began_ms
  }

  /** Notes everything but the trial's violation. */
  observe(trial: TrialResult): void {
    if (!trial.isCut) this.exercised.push(trial.exercised)
    for (const action of trial.actions) this.actions.set(JSON.stringify(action), action)
    for (const { calls } of trial.records) {
      for (const request of calls?.counts.keys() ?? []) this.calls.add(request)
      for (const [server, why] of calls?.failures ?? []) this.unreachable.set(server, why)
    }
    this.releases += trial.releases
    this.ownViolations.push(...trial.ownViolations)
    this.coverage.add(trial.records.at(-1)?.covered)
    for (const { violation } of trial.noted.filter(({ violation: { id, isAdvice } }) => isAdvice ?? isAdvisory(id))) {
      if (!this.advice.has(causeOf(violation))) this.advice.set(causeOf(violation), violation)
    }
    for (const repair of trial.repairs.filter(({ isTooLate }) => !isTooLate)) {
      const slowest_ms = this.repairs.get(causeOf(repair.wrong))?.repair.delay_ms ?? 0
      if (repair.delay_ms > slowest_ms) this.repairs.set(causeOf(repair.wrong), { repair, faults: trial.injected })
    }
  }

  /** Keeps the trial with the lowest index for each cause, so that the number of workers changes no finding. */
  sighted(trial: Failed, index: number, notes: Pick<Sighting, "before" | "guess"> = {}): void {
    const cause = causeInTrial(trial)
    const known = this.sightings.get(cause) ?? { trial, index, ...notes, count: 0, found_ms: this.elapsed_ms }
    this.sightings.set(cause, {
      ...known,
      ...(index < known.index && { trial, index, before: notes.before, guess: notes.guess }),
      count: known.count + 1
    })
  }

  /** Puts a reduced trial in the place of the one that was sighted. Its cause may differ. */
  replace(trial: Failed, reduced: Failed): void {
    const known = this.sightings.get(causeInTrial(trial))
    if (known?.trial !== trial) return
    this.sightings.delete(causeInTrial(trial))
    if (!this.sightings.has(causeInTrial(reduced)))
      this.sightings.set(causeInTrial(reduced), { ...known, trial: reduced })
  }

  add(trial: TrialResult, index: number): void {
    this.observe(trial)
    if (hasFailed(trial)) this.sighted(trial, index)
  }

  /** Runs the postponed reductions. Later ones need not wait. */
  async reducePostponed(signal: AbortSignal): Promise<void> {
    const reductions = this.postponed ?? []
    this.postponed = undefined
    for (const reduce of reductions) await reduce(signal)
  }

  /** Like `observe`. Returns false for a trial that was stopped before it showed anything. */
  countWithFaults(trial: TrialResult): boolean {
    if (trial.isCut && !hasFailed(trial)) return false
    this.observe(trial)
    this.trials++
    this.missed += Number(trial.injected.length === 0)
    this.injected.push(...trial.injected)
    return true
  }
}
