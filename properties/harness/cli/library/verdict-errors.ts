/**
 * The errors with which the library reports a verdict other than "held". `instanceof` and Effect's `catchTag` tell them
 * apart.
 */
import type { CommonReport } from "#properties/harness/engine/report/json.ts"

/** As in the JSON output. */
export type Finding = (typeof CommonReport.Type)["findings"][number]
export type Reason = (typeof CommonReport.Type)["undecided"][number]

/**
 * Releases up to 0.6.0 threw a plain Error, and Vitest's `toThrow(new Error(…))` compares prototypes and enumerable
 * fields. So these errors differ from a plain one only by hidden fields.
 */
const makePlain = (error: Error, fields: object): void => {
  Object.setPrototypeOf(error, Error.prototype)
  for (const [key, value] of Object.entries(fields)) Object.defineProperty(error, key, { value })
}

const hasTag = (value: unknown, tag: string): boolean => value instanceof Error && "_tag" in value && value._tag === tag

/** A property was violated. The message is the report of the first finding. */
export class Violated extends Error {
  declare readonly _tag: "Violated"
  declare readonly findings: ReadonlyArray<Finding>

  constructor(message: string, findings: ReadonlyArray<Finding>, options?: ErrorOptions) {
    super(message, options)
    makePlain(this, { _tag: "Violated", findings })
  }

  static override [Symbol.hasInstance](value: unknown): value is Violated {
    return hasTag(value, "Violated")
  }
}

/** No property was violated, but something that was asked for could not be checked. */
export class Inconclusive extends Error {
  declare readonly _tag: "Inconclusive"
  declare readonly reasons: ReadonlyArray<Reason>

  constructor(message: string, reasons: ReadonlyArray<Reason>, options?: ErrorOptions) {
    super(message, options)
    makePlain(this, { _tag: "Inconclusive", reasons })
  }

  static override [Symbol.hasInstance](value: unknown): value is Inconclusive {
    return hasTag(value, "Inconclusive")
  }
}
