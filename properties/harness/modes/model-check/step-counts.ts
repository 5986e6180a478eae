/** Says how many steps each controller and each change has had, and which had none without being declared idle. */
import type { Mover } from "#model/composition/mover.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { count } from "#harness/counts.ts"
import type { StepCounts } from "#harness/model-check/explore/composition/checker.ts"
import { isBuiltIn } from "#harness/model-check/explore/whole-cluster.ts"

export interface Activity {
  /** By the name of a mover, or the place of a change in `sequences`. */
  readonly steps: Readonly<Record<string, number>>
  /** The user's controllers and the changes without a step, unless the scope declares them idle. */
  readonly unexpectedlyIdle: ReadonlyArray<string>
}

/** `name` may lack the article. */
export const isNamed = (mover: Mover, name: unknown): boolean =>
  typeof name === "string" && (mover.name === name || mover.name === `the ${name}`)

export const activityOf = ({ idle = [], movers, sequences }: RuleScope, counts: StepCounts): Activity => {
  const steps: Record<string, number> = {}
  const required = new Set<string>()
  for (const [index, mover] of movers.entries()) {
    steps[mover.name] = (steps[mover.name] ?? 0) + counts.movers[index]!
    const mayBeIdle = isBuiltIn(mover) || idle.some((name) => isNamed(mover, name))
    if (!mayBeIdle && !counts.refused.includes(mover.name)) required.add(mover.name)
  }
  for (const [sequence, items] of sequences.entries()) {
    for (const [position, item] of items.entries()) {
      const name = `sequences[${sequence}][${position}]`
      steps[name] = counts.changes[sequence]![position]!
      if (!idle.includes(item)) required.add(name)
    }
  }
  return { steps, unexpectedlyIdle: [...required].filter((name) => steps[name] === 0) }
}

export const stepsText = ({ steps }: Activity): string => {
  const counted = Object.entries(steps).map(([name, number]) => `${name} ${count(number)}`)
  return `steps: ${counted.join(", ") || "none"}`
}

/** `where` is "in any state" or "in any run". */
export const idleReasons = (scope: string, { unexpectedlyIdle }: Activity, where: string): ReadonlyArray<string> =>
  unexpectedlyIdle.map(
    (name) => `${name} has no step ${where} of the scope ${scope}; if that is meant, list it in idle`
  )
