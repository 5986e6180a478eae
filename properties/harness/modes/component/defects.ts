/** The known defects that the program under test has shown. A known defect is a defect in any program. */
import type { Property } from "#properties/framework/property.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"
import type { Outcome } from "#harness/modes/component/player.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { plural } from "#harness/counts.ts"
import { packageFile } from "#harness/package-files.ts"
import { type Finding, findingOf } from "#harness/report/report.ts"
import type { Case } from "#properties/cases/case.ts"
import { caseOf } from "#harness/suite/results.ts"
import { knownDefects } from "#properties/known-defects.ts"

/** One defect as it broke one property. */
export interface ShownDefect {
  readonly property: string
  readonly defect: KnownDefect
  readonly cases: number
  /** The indexes of the runs, in ascending order. Those of the suite have none. */
  readonly runs: ReadonlyArray<number>
  /** The ids of some of the suite's cases in which it occurred, in ascending order. */
  readonly suiteCases: ReadonlyArray<string>
}

/** The index of a generated run, or the cases of a run of the suite. */
export type RunOrCases = number | ReadonlyArray<Case>

export class ShownDefects {
  readonly #byKey = new Map<string, ShownDefect>()

  get all(): ReadonlyArray<ShownDefect> {
    return [...this.#byKey.keys()].toSorted().map((key) => this.#byKey.get(key)!)
  }

  /** In the rest of the cluster, a defect that the simulator has too may be that of a simulated component. */
  addRun(run: RunOrCases, { cases, replacedCases }: Pick<Outcome, "cases" | "replacedCases">): void {
    this.#add(run, replacedCases, () => true)
    this.#add(run, cases, ({ isSimulated }) => !isSimulated)
  }

  #add(run: RunOrCases, counts: CaseCounts, isOfProgram: (defect: KnownDefect) => boolean): void {
    for (const [property, { exempted, exemptedObjects }] of Object.entries(counts)) {
      for (const defect of knownDefects.filter(isOfProgram)) {
        const added = exempted[defect.name] ?? 0
        if (added === 0) continue
        const key = `${property} ${defect.name}`
        const { cases = 0, runs = [], suiteCases = [] } = this.#byKey.get(key) ?? {}
        const isGenerated = typeof run === "number"
        const owner = isGenerated ? undefined : caseOf({ objects: exemptedObjects?.[defect.name] ?? [] }, run)
        this.#byKey.set(key, {
          property,
          defect,
          cases: cases + added,
          runs: [...new Set(isGenerated ? [...runs, run] : runs)].toSorted((a, b) => a - b),
          suiteCases: [...new Set(owner === undefined ? suiteCases : [...suiteCases, owner.id])].toSorted()
        })
      }
    }
  }
}

/** Names one place in which the program has shown the defect, such as "case job-907f59" or "run 3". */
export const placeOf = (name: string, shown: ReadonlyArray<ShownDefect>): string | undefined => {
  const own = shown.filter(({ defect }) => defect.name === name)
  const [id] = own.flatMap(({ suiteCases }) => suiteCases).toSorted()
  if (id !== undefined) return `case ${id}`
  const runs = own.flatMap((one) => one.runs)
  return runs.length === 0 ? undefined : `run ${Math.min(...runs)}`
}

/** The violation that --strict reports. The defect's own scenario is its smallest example. */
export const strictFinding = ({ cases, defect, runs, suiteCases }: ShownDefect, property: Property): Finding => {
  const { id, invariants, says } = property
  const kind = property.kind === "always" ? "safety" : "liveness"
  const message = `the known defect ${defect.name} occurred in ${plural(cases, "case")}: ${defect.says}`
  return {
    ...findingOf({ id, kind, says, invariants, message, objects: [], expected: says, found: defect.says }),
    runs: Math.max(1, runs.length),
    details: [
      ["Cause", defect.requires],
      ["Upstream", defect.upstream ?? defect.source],
      ["First run", runs.length === 0 ? "one of the suite" : String(runs[0])],
      ...suiteCases.slice(0, 1).map((one) => ["Case", one] as const),
      ["Example", packageFile(defect.scenario)]
    ]
  }
}

/** Completes "held: no property was violated". Undefined if the program has shown no defect. */
export const defectsRemark = (shown: ReadonlyArray<ShownDefect>): string | undefined => {
  const names = new Set(shown.map(({ defect }) => defect.name))
  return names.size === 0 ? undefined : `apart from ${plural(names.size, "known defect")}, on which --strict fails`
}
