/** Turns a report into the outcome of a user's test. */
import { statusOf } from "#harness/report/claims.ts"
import { conclude, type Evidence, reasonsOf } from "#harness/report/conclude.ts"
import type { Report } from "#harness/report/report.ts"
import { plainFindingText } from "#harness/report/text.ts"
import { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { type CommonReport, commonReportOf } from "#harness/report/json.ts"

/** Returns the ids of the claims that held. Throws Violated or Inconclusive. */
export const heldIds = (given: Report): ReadonlyArray<string> => {
  const report = knownSecrets.maskAll(given)
  const { claims, findings } = report
  const violations = findings.filter(({ waiver }) => waiver === undefined)
  if (violations.length > 0) throw new Violated(plainFindingText(violations[0]!), violations)
  const conclusion = conclude(report)
  if (conclusion.verdict !== "held") {
    throw new Inconclusive(`Inconclusive: ${reasonsOf(conclusion).join("\n")}`, conclusion.reasons)
  }
  return claims.filter((claim) => statusOf(claim, findings) === "held").map(({ id }) => id)
}

/** What the command prints under the key `report`. `command` is the name of the library's function. */
export const libraryReport = (given: Evidence, mode: string, command: string): CommonReport => {
  const report = knownSecrets.maskAll(given)
  return commonReportOf({ report, conclusion: conclude(report), mode, command })
}
