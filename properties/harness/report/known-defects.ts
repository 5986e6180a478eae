/** Counts the known defects of Kubernetes that occurred. */
import type { CaseCounts } from "#harness/checks/cases.ts"
import { sumOf } from "#harness/counts.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export interface CountedDefect extends Pick<KnownDefect, "name" | "says" | "source"> {
  readonly count: number
}

/** The count of a defect is the number of cases that it exempted. */
export const knownDefectsIn = (cases: CaseCounts): ReadonlyArray<CountedDefect> =>
  knownDefects
    .map(({ name, says, source }) => ({
      name,
      source,
      says,
      count: sumOf(Object.values(cases), ({ exempted }) => exempted[name] ?? 0)
    }))
    .filter((defect) => defect.count > 0)
