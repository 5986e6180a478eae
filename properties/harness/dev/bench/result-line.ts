/** Compares a result with its bound and its goal, and words it. */
import type { Measured, Range } from "#harness/dev/bench/measured.ts"

const isWithin = (value: number, { least, most }: Range): boolean =>
  (least === undefined || value >= least) && (most === undefined || value <= most)

/** Only a result outside its bound fails the benchmark. */
export const meetsBound = (result: Measured): boolean => isWithin(result.value, result)

/** Undefined for a result without a goal. */
export const meetsGoal = ({ goal, value }: Measured): boolean | undefined => goal && isWithin(value, goal)

const numberText = (value: number): string =>
  value >= 1000 ? Math.round(value).toLocaleString("en") : value.toPrecision(3)

const rangeText = ({ least, most }: Range): string =>
  least === undefined ? `at most ${numberText(most!)}` : `at least ${numberText(least)}`

export const resultLine = (group: string, result: Measured): string => {
  const { goal, least, most, name, spread, unit, value } = result
  const notes: Array<string> = []
  if ((least ?? most) !== undefined) notes.push(`bound ${rangeText(result)}: ${meetsBound(result) ? "ok" : "FAILED"}`)
  if (goal !== undefined) notes.push(`goal ${rangeText(goal)}: ${meetsGoal(result) ? "met" : "MISSED"}`)
  if (spread !== undefined) notes.push(`(${spread.map(numberText).join(" to ")})`)
  return [group.padEnd(8), name.padEnd(62), numberText(value).padStart(12), unit.padEnd(18), notes.join("  ")].join(" ")
}
