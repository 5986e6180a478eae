/** Formats the invariants that a violated property cites: number and sentence, from model/invariants.ts. */
import { invariantOf } from "#model/invariants.ts"

/** A trace of another version may name what this catalogue does not have. */
const sentenceOf = (number: number): string => invariantOf(number)?.says ?? "not in this version's catalogue"

/** One line per invariant. */
export const cited = (numbers: ReadonlyArray<number>): ReadonlyArray<string> => {
  const width = Math.max(...numbers.map((number) => String(number).length))
  return numbers.map((number) => `${String(number).padStart(width)}  ${sentenceOf(number)}`)
}
