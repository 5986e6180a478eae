/** Counts the cases and runs in which each condition, or each kind of work, has violated a property. */
import { conditionId } from "#properties/framework/specification/waived-conditions.ts"
import { causeOfMismatch } from "#harness/checks/causes.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { plural } from "#harness/counts.ts"
import { type CountedCause, type Finding, listed } from "#harness/report/report.ts"

export class CauseCounts {
  /** By property, then by cause, then by the case or run: what was found there. */
  readonly #found = new Map<string, Map<string, Map<string, string>>>()

  /** `place` is "case slice-0d03ec" or "run 3". */
  add({ id, mismatches = [] }: Broken, place: string, waived: ReadonlyArray<string> = []): void {
    const causes = this.#found.get(id) ?? new Map<string, Map<string, string>>()
    this.#found.set(id, causes)
    for (const mismatch of mismatches) {
      if (waived.includes(conditionId(id, mismatch.condition ?? ""))) continue
      const name = causeOfMismatch(mismatch)
      const places = causes.get(name) ?? new Map<string, string>()
      causes.set(name, places)
      if (!places.has(place)) places.set(place, `${mismatch.found}, expected ${mismatch.expected}`)
    }
  }

  /** The most frequent first. The result does not depend on the order in which the runs ended. */
  of(property: string): ReadonlyArray<CountedCause> {
    const causes = Array.from(this.#found.get(property) ?? [], ([name, places]) => {
      const [first] = [...places.keys()].toSorted()
      return { name, count: places.size, example: `${first}: ${places.get(first!)}` }
    })
    return causes.toSorted((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1))
  }
}

export const causeLine = ({ count, example, name }: CountedCause): string =>
  `${name}, in ${plural(count, "case or run", "cases or runs")}; ${example}`

/** The finding's own message already describes a single cause. */
export const withCauses = (finding: Finding, counts: CauseCounts): Finding => {
  const causes = counts.of(finding.property)
  const lines = causes.length > 1 ? causes.map(causeLine) : []
  return { ...finding, causes, details: [...finding.details, ...listed("Causes", lines)] }
}
