/** How many runs of a campaign have reached each target of the rules (specification/targets.ts). */
import type { Property } from "#properties/framework/property.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { conditionNames, type Side, sides, targetOf } from "#properties/framework/specification/targets.ts"

export type RunsByTarget = Readonly<Record<string, number>>

export interface ConditionCoverage {
  readonly total: number
  readonly seenBothWays: number
  readonly missing: ReadonlyArray<{ readonly condition: string; readonly lacks: ReadonlyArray<Side> }>
}

export class TargetCounts {
  readonly #runs = new Map<string, number>()

  addRun(targets: Iterable<string>): void {
    for (const target of targets) this.#runs.set(target, (this.#runs.get(target) ?? 0) + 1)
  }

  add(counts: RunsByTarget): void {
    for (const [target, runs] of Object.entries(counts)) this.#runs.set(target, (this.#runs.get(target) ?? 0) + runs)
  }

  counts(): RunsByTarget {
    return Object.fromEntries(this.#runs)
  }
}

/** Counts the conditions of the components that these properties check. */
export const conditionCoverage = (counts: RunsByTarget, properties: ReadonlyArray<Property>): ConditionCoverage => {
  const components = new Set(properties.flatMap(({ specified }) => (specified as AnyComponent | undefined) ?? []))
  const conditions = [...components].flatMap(conditionNames)
  const missing = conditions
    .map((condition) => ({ condition, lacks: sides.filter((side) => counts[targetOf(condition, side)] === undefined) }))
    .filter(({ lacks }) => lacks.length > 0)
  return { total: conditions.length, seenBothWays: conditions.length - missing.length, missing }
}
