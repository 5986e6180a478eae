/** The known defects that the program under test has shown. A known defect is a defect in any program. */
import type { Property } from "#properties/framework/property.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"
import type { Outcome } from "#properties/harness/component/player.ts"
import type { CaseCounts } from "#properties/harness/engine/check/cases.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { packageFile } from "#properties/harness/engine/package-files.ts"
import { type Finding, findingOf } from "#properties/harness/engine/report/report.ts"
import { knownDefects } from "#properties/known-defects.ts"

/** One defect as it broke one property. */
export interface ShownDefect {
  readonly property: string
  readonly defect: KnownDefect
  readonly cases: number
  /** The indexes of the runs, in ascending order. Those of the suite have none. */
  readonly runs: ReadonlyArray<number>
}

export class ShownDefects {
  readonly #byKey = new Map<string, ShownDefect>()

  get all(): ReadonlyArray<ShownDefect> {
    return [...this.#byKey.keys()].toSorted().map((key) => this.#byKey.get(key)!)
  }

  /** In the rest of the cluster, a defect that the simulator has too may be that of a simulated component. */
  addRun(index: number | undefined, { cases, replacedCases }: Pick<Outcome, "cases" | "replacedCases">): void {
    this.#add(index, replacedCases, () => true)
    this.#add(index, cases, ({ isSimulated }) => !isSimulated)
  }

  #add(index: number | undefined, counts: CaseCounts, isOfProgram: (defect: KnownDefect) => boolean): void {
    for (const [property, { exempted }] of Object.entries(counts)) {
      for (const defect of knownDefects.filter(isOfProgram)) {
        const added = exempted[defect.name] ?? 0
        if (added === 0) continue
        const key = `${property} ${defect.name}`
        const { cases = 0, runs = [] } = this.#byKey.get(key) ?? {}
        const indexes = [...new Set(index === undefined ? runs : [...runs, index])].toSorted((a, b) => a - b)
        this.#byKey.set(key, { property, defect, cases: cases + added, runs: indexes })
      }
    }
  }
}

/** The violation that --strict reports. The defect's own scenario is its smallest example. */
export const strictFinding = ({ cases, defect, runs }: ShownDefect, property: Property): Finding => {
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
      ["Example", packageFile(defect.scenario)]
    ]
  }
}

/** Completes "held: no property was violated". Undefined if the program has shown no defect. */
export const defectsRemark = (shown: ReadonlyArray<ShownDefect>): string | undefined => {
  const names = new Set(shown.map(({ defect }) => defect.name))
  return names.size === 0 ? undefined : `apart from ${plural(names.size, "known defect")}, on which --strict fails`
}
