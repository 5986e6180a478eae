/**
 * Keeps the number of states finite although a spec changes for ever. After an object's first few generations, the
 * search counts on from the large number L = `lateGenerations`, so it can find these values in any object or memory.
 * It renumbers them without gaps: a state that mentions only L + 3 and L + 5 becomes one with L and L + 1. That keeps
 * their order, which is all that a controller compares.
 */
import { lateGenerations } from "#model/composition/whole-cluster/api-server.ts"

const anyLate = new RegExp(`(?<!\\d)${`${lateGenerations}`.slice(0, -3)}\\d{3}(?!\\d)`, "g")

/** Returns the function that renumbers each of the values, or undefined if their numbers are consecutive. */
export const renumbering = (
  values: ReadonlyArray<object>
): (<Value extends object>(value: Value) => Value) | undefined => {
  const mentioned = [...new Set(JSON.stringify(values).match(anyLate))].toSorted()
  if (mentioned.every((text, rank) => Number(text) === lateGenerations + rank)) return undefined
  const renumbered = (text: string): string => `${lateGenerations + mentioned.indexOf(text)}`
  return (value) => JSON.parse(JSON.stringify(value).replace(anyLate, renumbered))
}
