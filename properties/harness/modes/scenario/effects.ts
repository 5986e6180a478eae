/** Decides what it means for a scenario's verdict that a step did not happen, or had no effect. */
import { isAccepted } from "#properties/application/accepted.ts"
import { plural } from "#harness/counts.ts"
import { type Report, type SourceLine, sourceText } from "#harness/report/report.ts"
import { forcedId } from "#harness/run/script/conflicts.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"
import type { Scenario } from "#harness/scenario.ts"
import { lostEffects } from "#harness/scenario/effects.ts"
import type { MissedStep } from "#harness/scenario/missed-steps.ts"

type Effects = Required<Pick<Report, "undecided" | "warnings">>

const otherOrders = "plimsoll model-check -f searches all orders"

const missedIn = (outcomes: ReadonlyArray<Outcome>, wanted: MissedStep["type"]): ReadonlyArray<MissedStep> =>
  outcomes.flatMap(({ missed = [] }) => missed).filter(({ type }) => type === wanted)

/** An order that no longer occurs proves no fix, because another order may fail in the same way. */
const reasonsOfRuns = (outcomes: ReadonlyArray<Outcome>): ReadonlyArray<string> => {
  const orders = missedIn(outcomes, "order")
  const isOfOrder = (reason: string): boolean => orders.some(({ message }) => reason.endsWith(message))
  return outcomes
    .flatMap(({ undecided }) => undecided)
    .map((reason) => (isOfOrder(reason) ? `${reason}. This order no longer occurs; ${otherOrders}` : reason))
}

/** The scenario does not say whether its user passes --force-conflicts. Without that flag the step would fail. */
const reasonsOfConflicts = (outcomes: ReadonlyArray<Outcome>, { checks }: Scenario): ReadonlyArray<string> => {
  const forced = outcomes.flatMap(({ warnings }) => warnings).filter(({ id }) => id === forcedId)
  const subjects = [...new Set(forced.map(({ subject }) => subject))]
  return subjects
    .filter((subject) => !isAccepted(checks.accepted ?? [], forcedId, subject))
    .map(
      (subject) =>
        `${subject}: Helm's apply conflicts with an earlier step. If you pass --force-conflicts to Helm, ` +
        `add { property: ${forcedId}, object: ${subject} } to accepted`
    )
}

/** A fault must hit something in at least one run. Any other step needs an effect only if the scenario demands it. */
export const effectsOf = (outcomes: ReadonlyArray<Outcome>, scenario: Scenario): Effects => {
  const { aimed, file, origins } = scenario
  const sourceOf = (number: number): SourceLine => ({ file, line: origins[number]!.line })
  const undecided: Array<string> = []
  const warnings: Array<Effects["warnings"][number]> = []
  const note = (number: number, message: string, isDemanded: boolean): void => {
    if (isDemanded) undecided.push(`${sourceText(sourceOf(number))}: ${message}`)
    else warnings.push({ id: "step.no-effect", message, source: sourceOf(number) })
  }
  const lost = outcomes.flatMap((outcome) => lostEffects(aimed, outcome))
  for (const [number, ofRuns] of Map.groupBy(lost, (effect) => effect.number)) {
    const { isDemanded, message } = ofRuns.at(-1)!
    note(number, message, isDemanded)
  }
  // A run that has ended early could not wait for its faults.
  const whole = outcomes.filter(({ isStopped, violations }) => !isStopped && violations.length === 0)
  for (const [number, ofRuns] of Map.groupBy(missedIn(whole, "fault"), (step) => step.number)) {
    const { message } = ofRuns[0]!
    if (ofRuns.length === whole.length) note(number, message, true)
    else note(number, `in ${ofRuns.length} of ${plural(whole.length, "run")}, ${message}`, false)
  }
  undecided.push(...reasonsOfConflicts(outcomes, scenario))
  return { undecided: [...undecided, ...scenario.undecided, ...reasonsOfRuns(outcomes)], warnings }
}
