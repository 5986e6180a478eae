/** Which fields of the samples were edited, and which of them made the controller do something. */
import { groupsOf } from "#harness/modes/controller/trials/checks/transition.ts"
import type { Reference, StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { differingParts } from "#harness/modes/controller/trials/world/calls.ts"
import type { State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

/** From the least to the most that is known of a field. "with others" is a group's edit that had an effect. */
export const fieldOutcomes = ["not tried", "refused", "with others", "no effect", "effect"] as const
export type FieldOutcome = (typeof fieldOutcomes)[number]

export class FieldCoverage {
  /** By "KIND PATH". */
  readonly outcomes = new Map<string, FieldOutcome>()

  note(kind: string, path: string, outcome: FieldOutcome): void {
    const known = this.outcomes.get(`${kind} ${path}`) ?? outcome
    const isMore = fieldOutcomes.indexOf(outcome) > fieldOutcomes.indexOf(known)
    this.outcomes.set(`${kind} ${path}`, isMore ? outcome : known)
  }
}

/** True if the states differ in what the controller has written, apart from the edit of `subject` itself. */
const changesState = (before: State, after: State, subject: string, unstable: ReadonlySet<string>): boolean => {
  const partsOf = (state: State): string => {
    const parts = [...groupsOf(state.filter(({ isWritten }) => isWritten))].flatMap(
      ([key, { count, entry, values }]) => {
        // Of objects that come and go on a schedule, only the content counts.
        const varies = unstable.has(key) || unstable.has(entry.family)
        const isSubject = refText(entry.ref) === subject
        const counts = (path: string): boolean =>
          !unstable.has(`${key} ${path}`) && (path.startsWith("status.") ? !varies : !isSubject)
        const fields = [...values].filter(([path]) => counts(path))
        const name = varies ? entry.family : `${key} ${count}`
        return fields.flatMap(([path, all]) => all.map((value) => `${name} ${path} ${value}`))
      }
    )
    return [...new Set(parts)].sort().join("\n")
  }
  return partsOf(before) !== partsOf(after)
}

/** Compares two steps that created an object. A request to another server is an effect too. */
export const hasEffect = (before: StepRecord, after: StepRecord, subject: string, reference: Reference): boolean => {
  if (changesState(before.state, after.state, subject, reference.instability)) return true
  if (before.calls === undefined || after.calls === undefined) return false
  const known = new Set(reference.trials.flat().flatMap(({ calls }) => [...calls!.sent.keys()]))
  const unstable = reference.unstableCalls
  const isNew = (request: string): boolean => !known.has(request) && !before.calls!.sent.has(request)
  return (
    [...after.calls.sent.keys()].some(isNew) ||
    differingParts(before.calls.sent, after.calls.sent).some((part) => !unstable.has(part))
  )
}
