/** Divides the violations of a campaign into the user's and Plimsoll's own. */
import type { Property } from "#properties/framework/property.ts"
import type { Counterexample } from "#harness/counterexample/finding.ts"
import { idsOf } from "#harness/report/claims.ts"
import { ownFailureOf } from "#harness/report/own-failures.ts"
import { type Finding, findingOf, type OwnFailure } from "#harness/report/report.ts"

interface Blamed {
  /** The findings that decide the verdict. */
  readonly counted: ReadonlyArray<Finding>
  readonly ownFailures: ReadonlyArray<OwnFailure>
  readonly undecided: ReadonlyArray<string>
}

/**
 * `findings` are those of the counterexamples, in their order. If the campaign is about a user's properties, a built-in
 * property has failed on the simulator alone. A user's property that is violated after such a failure is undecided.
 */
export const blamed = (
  counterexamples: ReadonlyArray<Counterexample>,
  findings: ReadonlyArray<Finding>,
  usersProperties: ReadonlyArray<Property>
): Blamed => {
  const ids = idsOf(usersProperties)
  const counted: Array<Finding> = []
  const ownFailures: Array<OwnFailure> = []
  const undecided: Array<string> = []
  for (const [index, finding] of findings.entries()) {
    const { kind, property, trace } = finding
    const earlier = counterexamples[index]!.ownFailure
    if (earlier !== undefined) {
      ownFailures.push(ownFailureOf({ ...findingOf(earlier), trace }, "simulated-component"))
      undecided.push(`${property} was violated only after the simulator had violated ${earlier.id}`)
    } else if (ids.size > 0 && kind !== "crash" && !ids.has(property)) {
      ownFailures.push(ownFailureOf(finding, "simulated-component"))
    } else counted.push(finding)
  }
  return { counted, ownFailures, undecided }
}
