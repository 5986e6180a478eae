/** Finds the cases in which a component has work, so that a test of all components needs no input for each one. */
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import type { Case, Suite } from "#properties/cases/case.ts"
import { suites, writtenCasesIn } from "#properties/cases/suites.ts"

export interface OwnCase {
  readonly suite: Suite
  readonly one: Case
}

/** The written cases of its suite that need work and have no faults. Those that list their `writes` come first. */
export const casesWithWork = ({ part }: AnyComponent): ReadonlyArray<OwnCase> =>
  suites
    .filter(({ component }) => component === part)
    .flatMap((suite) => writtenCasesIn(suite).map((one) => ({ suite, one })))
    .filter(({ one: { faults = [], needsNoWork = false } }) => !needsNoWork && faults.length === 0)
    .toSorted((a, b) => Number(a.one.writes === undefined) - Number(b.one.writes === undefined))
