/** Counts the known defects of Kubernetes that occurred. */
import type { CaseCounts } from "#properties/harness/check/cases.ts"
import { sumOf } from "#properties/harness/counts.ts"
import { type KnownDefect, knownDefects } from "#properties/known-defects.ts"

/** The count of a defect is the number of cases that it exempted. */
export const knownDefectsIn = (cases: CaseCounts): ReadonlyArray<KnownDefect & { readonly count: number }> =>
  knownDefects
    .map((defect) => ({ ...defect, count: sumOf(Object.values(cases), ({ exempted }) => exempted[defect.name] ?? 0) }))
    .filter((defect) => defect.count > 0)
