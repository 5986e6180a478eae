/** Compares the events of two runs of one input, for --self-check. */
import { internalFailure } from "#harness/checks/internal-failures.ts"
import type { Broken } from "#harness/checks/violation.ts"

const shownEvent_max = 400

/** Takes the encoded events. Undefined if they are the same. */
export const nondeterminism = (first: ReadonlyArray<string>, second: ReadonlyArray<string>): Broken | undefined => {
  const longer = first.length > second.length ? first : second
  const index = longer.findIndex((_, position) => first[position] !== second[position])
  if (index < 0) return undefined
  const shown = (events: ReadonlyArray<string>): string => events[index]?.trim().slice(0, shownEvent_max) ?? "none"
  const message = `two runs of the same input differ at event ${index + 1}: ${shown(first)} and ${shown(second)}`
  return internalFailure("plimsoll.nondeterministic", message, 0)
}
