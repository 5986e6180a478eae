/** What can be wrong with a rendering, and whether the values that cause it leave the chart to blame. */
import { type Combination, isEmpty, type Setting, valueAt } from "#properties/harness/modes/manifests/values/setting.ts"
import type { SourceLine } from "#properties/harness/report/report.ts"

export const valueClaims = {
  "values.renders": "the chart renders with any values that it does not refuse itself",
  "values.accepted": "the API server accepts every object that the chart renders",
  "values.complete": "the chart renders the objects that its pods need, unless the values leave them to the user"
} as const

export interface Problem {
  /** Problems with the same key are one finding. */
  readonly key: string
  readonly id: string
  readonly message: string
  readonly subject?: string | undefined
  readonly field?: string | undefined
  readonly source?: SourceLine | undefined
  /**
   * When it is a violation. Otherwise it is a warning, because the generated values may be the mistake.
   * - always, unless a mapping may be incomplete or a value may have the wrong type.
   * - chosen: if each value is a choice that the chart offers.
   * - enabled: if each is such a choice, and none turns something off.
   * - never.
   */
  readonly blame: "always" | "chosen" | "enabled" | "never"
  /** The sentence of a property of the simulation, which found it. */
  readonly simulated?: string
}

const turnsOff = ({ value }: Setting): boolean => value === false || value === null

export const isViolation = ({ blame, id }: Problem, smallest: Combination, defaults: unknown): boolean => {
  // One field of a mapping that the defaults leave to the user may lack its neighbours.
  const isPartial = ({ path }: Setting): boolean => isEmpty(valueAt(defaults, path.slice(0, -1)))
  // Only the key's name, or a comment, gives the type of such a scalar.
  const mayBeMistyped = ({ path, trust, value }: Setting): boolean =>
    trust !== "choice" && typeof value !== "object" && typeof value !== typeof valueAt(defaults, path)
  if (blame === "always") return !smallest.some(id === "values.renders" ? isPartial : mayBeMistyped)
  const isChosen = smallest.every(({ trust }) => trust === "choice")
  return isChosen && (blame === "chosen" || (blame === "enabled" && !smallest.some(turnsOff)))
}

/** True if the values are to blame: a guess, a value that the API server names, or an object left to the user. */
export const isExpected = ({ id, message }: Problem, smallest: Combination): boolean => {
  if (id === "values.complete" && smallest.some(turnsOff)) return true
  const isNamed = ({ trust, value }: Setting): boolean =>
    trust !== "choice" && message.includes(`value: ${JSON.stringify(value)}:`)
  return smallest.some((setting) => setting.trust === "guess" || isNamed(setting))
}
