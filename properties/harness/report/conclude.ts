/** The one function that decides a verdict. */
import { storedId } from "#harness/checks/stored-id.ts"
import { plural } from "#harness/counts.ts"
import { assumedCaveat } from "#harness/report/assumptions.ts"
import { reasonOf, statusOf } from "#harness/report/claims.ts"
import { exitCodes, type Verdict } from "#harness/report/outcome.ts"
import { pausedCaveat } from "#harness/report/paused-deadlines.ts"
import type { Claim, Conclusion, Finding, Reason, Report } from "#harness/report/report.ts"

export type Evidence = Pick<
  Report,
  | "caveat"
  | "claims"
  | "findings"
  | "hasNoJudgedRun"
  | "only"
  | "sentences"
  | "suiteExitCode"
  | "undecided"
  | "unmodelled"
>

const namedIds_max = 3

const unexercised = (claim: Claim): Reason => ({
  message: `${claim.id} was never exercised: ${reasonOf(claim)}`,
  claim: claim.id,
  source: claim.source
})

const matching = (pattern: string, claims: ReadonlyArray<Claim>): ReadonlyArray<Claim> => {
  if (pattern.endsWith("*")) return claims.filter(({ id }) => id.startsWith(pattern.slice(0, -1)))
  const current = storedId({ property: pattern })
  return claims.filter(({ id }) => id === pattern || id === current)
}

/** The reasons that come from what the user asked for and no run exercised. */
const unexercisedRequests = ({ claims, findings, only = [], undecided }: Evidence): ReadonlyArray<Reason> => {
  const isIdle = (claim: Claim): boolean => statusOf(claim, findings) === "not exercised"
  const reasons = claims.filter((claim) => claim.isRequested && isIdle(claim)).map(unexercised)
  for (const pattern of only) {
    const selected = matching(pattern, claims)
    if (!selected.every(isIdle) || selected.some((claim) => claim.isRequested)) continue
    if (selected.length === 1) reasons.push(unexercised(selected[0]!))
    else reasons.push({ message: `nothing that --only ${pattern} selects was exercised` })
  }
  if (reasons.length + undecided.length === 0 && claims.every(isIdle)) {
    reasons.push({ message: "the input has nothing that a property or statechart applies to" })
  }
  return reasons
}

const violatedSentence = (violations: ReadonlyArray<Finding>): string => {
  const ids = [...new Set(violations.map((finding) => finding.property))]
  if (ids.length === 1) return `${ids[0]} does not hold`
  const more = ids.length > namedIds_max ? ` and ${ids.length - namedIds_max} more` : ""
  return `${ids.slice(0, namedIds_max).join(", ")}${more} do not hold`
}

/**
 * The verdict is the kind of the first violation without a waiver. Otherwise it is an internal error if Plimsoll's
 * own failures have ended every run. Otherwise it is inconclusive if the user's suite failed, something is undecided,
 * or a requested claim was never exercised. Otherwise it is "held".
 */
export const conclude = (evidence: Evidence): Conclusion => {
  const { findings, sentences = {}, suiteExitCode = 0, undecided } = evidence
  const reasons: Array<Reason> = [...new Set(undecided)].map((message) => ({ message }))
  reasons.unshift(...(evidence.unmodelled ?? []))
  if (suiteExitCode !== 0) reasons.unshift({ message: `the suite failed with exit code ${suiteExitCode}` })
  const conclusion = (verdict: Verdict, sentence: string): Conclusion => ({
    verdict,
    exitCode: suiteExitCode || exitCodes[verdict],
    sentence,
    reasons
  })

  // A violation ends runs early, so it is no news that other claims were then not exercised.
  const violations = findings.filter((finding) => finding.waiver === undefined)
  if (violations.length > 0) return conclusion(violations[0]!.kind, sentences.violated ?? violatedSentence(violations))

  if (evidence.hasNoJudgedRun === true) return conclusion("crash", "Plimsoll's own failures left no run to judge by")

  reasons.push(...unexercisedRequests(evidence))
  if (reasons.length === 0) {
    const held = sentences.held ?? "no property was violated"
    const caveats = [assumedCaveat(evidence), pausedCaveat(evidence), evidence.caveat].filter(
      (caveat) => caveat !== undefined
    )
    return conclusion("held", caveats.length === 0 ? held : `${held} (${caveats.join("; ")})`)
  }
  const more = reasons.length > 1 ? ` (and ${plural(reasons.length - 1, "more reason")})` : ""
  return conclusion("unknown", reasons[0]!.message.split("\n")[0] + more)
}

/** The reasons of an inconclusive verdict as text. */
export const reasonsOf = ({ reasons }: Conclusion): ReadonlyArray<string> => reasons.map(({ message }) => message)
