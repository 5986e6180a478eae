/** The reporter for JUnit XML. The file has a failure or an error exactly if the exit code is not 0. */
import { reasonOf, statusOf } from "#harness/report/claims.ts"
import { reasonsOf } from "#harness/report/conclude.ts"
import { type Case, document } from "#harness/report/junit-xml.ts"
import type { Claim, Concluded, Finding } from "#harness/report/report.ts"
import { plainFindingText } from "#harness/report/text.ts"

const passedCase = ({ id, kind, says }: Claim): Case => ({ name: id, group: kind, says })

/** A violated claim keeps its class, so that a CI system sees one test in all runs. */
const failedCase = (findings: ReadonlyArray<Finding>, { report }: Concluded): Case => {
  const { kind, message, property, says } = findings[0]!
  const claim = report.claims.find(({ id }) => id === property)
  const named = claim === undefined ? { name: property, group: kind, says } : passedCase(claim)
  const text = findings.map(plainFindingText).join("\n\n")
  return { ...named, outcome: { as: kind === "crash" ? "error" : "failure", message: message.split("\n")[0]!, text } }
}

const unviolatedCase = (claim: Claim, { conclusion, report }: Concluded): Case => {
  const status = statusOf(claim, report.findings)
  if (status === "held") return passedCase(claim)
  if (status === "inconclusive") {
    return { ...passedCase(claim), outcome: { as: "error", message: claim.undecided!, text: "" } }
  }
  if (status === "waived") {
    const waived = report.findings.filter(({ property }) => property === claim.id)
    const text = waived.map(({ message, waiver }) => `${message}: ${waiver}`).join("\n")
    return {
      ...passedCase(claim),
      outcome: { as: "skipped", message: "a waiver accepts every violation", text }
    }
  }
  const isRequired = conclusion.reasons.some((reason) => reason.claim === claim.id)
  return { ...passedCase(claim), outcome: { as: isRequired ? "error" : "skipped", message: reasonOf(claim), text: "" } }
}

const conclusiveCase = ({ conclusion, mode }: Concluded): Case => {
  const named = { group: mode, name: "the check is conclusive" }
  const reasons = reasonsOf(conclusion)
  if (reasons.length === 0) return named
  return { ...named, outcome: { as: "error", message: reasons[0]!, text: reasons.join("\n") } }
}

export const junitOf = (concluded: Concluded): string => {
  const { claims, findings, statistics } = concluded.report
  const violated = Map.groupBy(
    findings.filter(({ waiver }) => waiver === undefined),
    ({ property }) => property
  )
  const cases = [
    ...[...violated.values()].map((group) => failedCase(group, concluded)),
    ...claims.filter(({ id }) => !violated.has(id)).map((claim) => unviolatedCase(claim, concluded)),
    conclusiveCase(concluded)
  ]
  return document(
    `plimsoll ${concluded.mode}`,
    cases,
    statistics.wall_ms === undefined ? undefined : (statistics.wall_ms / 1000).toFixed(3)
  )
}
