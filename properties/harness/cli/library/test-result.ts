/** Turns a report into the outcome of a user's test. */
import { statusOf } from "#properties/harness/engine/report/claims.ts"
import { conclude, reasonsOf } from "#properties/harness/engine/report/conclude.ts"
import type { Report } from "#properties/harness/engine/report/report.ts"
import { plainFindingText } from "#properties/harness/engine/report/text.ts"
import { Inconclusive, Violated } from "#properties/harness/cli/library/verdict-errors.ts"
import { knownSecrets } from "#properties/harness/engine/secrets/known-secrets.ts"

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
