/**
 * Says what one run shows about each of its cases. A case passes only in a run without any violation, because a
 * violation may end the run before the other cases' deadlines.
 */
import type { Line } from "#model/events.ts"
import type { Broken } from "#harness/checks/violation.ts"
import type { Case } from "#properties/cases/case.ts"
import { isOwnFault, positionOf } from "#harness/suite/input.ts"

export type CaseResult =
  | { readonly status: "passed" }
  | { readonly status: "failed"; readonly broken: Broken }
  /** `isOpen`: the case should have been decided, so the check is inconclusive. */
  | { readonly status: "skipped"; readonly reason: string; readonly isOpen: boolean }

/** What the events of a run say about its cases, by their positions. */
export interface Progress {
  /** The outcomes of the sessions that ended at a request that failed. */
  readonly refusals: Record<number, string>
  readonly faulted: Array<number>
}

export const noProgress = (): Progress => ({ refusals: {}, faulted: [] })

export const noteProgress = (progress: Progress, { event }: Line): void => {
  if (event.type === "fault.injected") progress.faulted.push(positionOf(event.fault.id))
  if (event.type === "operation.completed" && event.outcome !== "ok" && event.operation.type === "api.session") {
    progress.refusals[positionOf(event.operation.id)] = event.outcome
  }
}

export interface PlayedRun {
  readonly violations: ReadonlyArray<Broken>
  readonly undecided: ReadonlyArray<string>
  readonly progress: Progress
}

/** The case of the first object that belongs to one. Undefined if the violation is about no case's object. */
export const caseOf = ({ objects }: Pick<Broken, "objects">, cases: ReadonlyArray<Case>): Case | undefined => {
  if (cases.length === 1) return cases[0]
  const owners = objects.map(({ name, namespace }) => cases.find(({ id }) => (namespace || name).startsWith(id)))
  return owners.find((owner) => owner !== undefined)
}

const resultWithoutViolation = ({ faults = [] }: Case, position: number, progress: Progress): CaseResult => {
  const refusal = progress.refusals[position]
  if (refusal !== undefined) {
    return { status: "skipped", reason: `a request of the case ended with ${refusal}`, isOpen: true }
  }
  // The first case of a run has the faults that all of them share.
  const holder = faults.some(isOwnFault) ? position : 0
  if (faults.length === 0 || progress.faulted.includes(holder)) return { status: "passed" }
  return { status: "skipped", reason: "the program sent no request that the case's fault applies to", isOpen: false }
}

const inHalves = (cases: ReadonlyArray<Case>): ReadonlyArray<ReadonlyArray<Case>> => {
  const middle = Math.ceil(cases.length / 2)
  return [cases.slice(0, middle), cases.slice(middle)]
}

export interface Judged {
  readonly results: ReadonlyMap<Case, CaseResult>
  /** The runs in which the other cases must be played again. */
  readonly again: ReadonlyArray<ReadonlyArray<Case>>
}

export const judgeRun = (cases: ReadonlyArray<Case>, { progress, undecided, violations }: PlayedRun): Judged => {
  const results = new Map<Case, CaseResult>()
  for (const broken of violations) {
    const owner = caseOf(broken, cases)
    if (owner !== undefined && !results.has(owner)) results.set(owner, { status: "failed", broken })
  }
  if (results.size > 0) {
    const others = cases.filter((one) => !results.has(one))
    return { results, again: others.length === 0 ? [] : [others] }
  }
  const [reason] = undecided
  if (cases.length > 1 && (violations.length > 0 || reason !== undefined)) return { results, again: inHalves(cases) }
  for (const [position, one] of cases.entries()) {
    const inconclusive = reason === undefined ? undefined : ({ status: "skipped", reason, isOpen: true } as const)
    results.set(one, inconclusive ?? resultWithoutViolation(one, position, progress))
  }
  return { results, again: [] }
}
