/**
 * A recording shows a pause of a component only through its Lease. A write that an older cache would allow is therefore
 * no violation for certain, unless the Lease shows that the component was working.
 */
import type { Verdict } from "#harness/modes/judge/check/verdict.ts"

interface Judged {
  readonly verdicts: ReadonlyArray<Verdict>
  readonly undecided: ReadonlyArray<string>
  readonly coverage?: { readonly resources: ReadonlyArray<string> }
}

const reason =
  "a write is wrong only if its component was not paused before it, and the input does not show that; " +
  "record the Leases of kube-system"

/** The properties that blame a component for an event, and whose verdict can thus depend on the age of its cache. */
export const blamingIds = ({ verdicts }: Judged): ReadonlyArray<string> =>
  verdicts.filter(({ kind, breach }) => kind === "always" && breach?.kind === "safety").map(({ id }) => id)

/** `withPauses` has the verdicts of those properties if a component may have been paused. */
export const withPossiblePauses = <J extends Judged>(judged: J, withPauses: ReadonlyArray<Verdict>): J => {
  const unsure = withPauses.filter(({ verdict }) => verdict !== "broken").map(({ id }) => id)
  const verdicts = judged.verdicts.map((verdict): Verdict => {
    const { id, invariants, kind, says } = verdict
    if (unsure.includes(id)) return { id, says, kind, invariants, times: 0, verdict: "not judged", reason }
    return withPauses.find((other) => other.id === id) ?? verdict
  })
  return { ...judged, verdicts, undecided: [...judged.undecided, ...unsure.map((id) => `${id}: ${reason}`)] }
}

/** For an input that cannot be read again. Without Leases, no violation of a rule is certain. */
export const withoutSecondReading = ({ coverage, verdicts }: Judged): ReadonlyArray<Verdict> =>
  coverage?.resources.includes("leases") === true
    ? []
    : verdicts
        .filter(({ breach, kind }) => kind === "always" && breach?.mismatches?.some(({ condition }) => condition))
        .map((verdict) => ({ ...verdict, verdict: "not judged" }))
