/**
 * The errors with which the library reports a verdict other than "held". `instanceof` and Effect's `catchTag` tell them
 * apart.
 */
import type { CommonReport } from "#harness/report/json.ts"

/** As in the JSON report, with `property`, `kind`, `objects`, `expected`, `found`, `steps` and `trace`. */
export type Finding = (typeof CommonReport.Type)["findings"][number]
/** Its `message` says what could not be checked. */
export type Reason = (typeof CommonReport.Type)["undecided"][number]

/** A property was violated. The message is the report of the first finding. */
export class Violated extends Error {
  override readonly name = "Violated"
  readonly _tag = "Violated"
  readonly findings: ReadonlyArray<Finding>

  constructor(message: string, findings: ReadonlyArray<Finding>, options?: ErrorOptions) {
    super(message, options)
    this.findings = findings
  }
}

/** No property was violated, but something that was asked for could not be checked. */
export class Inconclusive extends Error {
  override readonly name = "Inconclusive"
  readonly _tag = "Inconclusive"
  readonly reasons: ReadonlyArray<Reason>

  constructor(message: string, reasons: ReadonlyArray<Reason>, options?: ErrorOptions) {
    super(message, options)
    this.reasons = reasons
  }
}
