/** Turns what `judge` has checked into claims and findings. The command and the library's `judge()` share it. */
import { inRecordings, type Judged } from "#harness/modes/judge/check.ts"
import { releaseCaveat } from "#harness/options/kubernetes-flag.ts"
import { doubtsOf, heldSentence } from "#harness/modes/judge/check/doubts.ts"
import type { AllowedBreach, Breach, Verdict } from "#harness/modes/judge/check/verdict.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { plural } from "#harness/counts.ts"
import { idsOf } from "#harness/report/claims.ts"
import { conclude, type Evidence, reasonsOf } from "#harness/report/conclude.ts"
import {
  type Claim,
  type Conclusion as Concluded,
  type Finding,
  findingOf,
  type SourceLine
} from "#harness/report/report.ts"
import { isSource } from "#properties/framework/required-events.ts"
import { causeOf } from "#harness/checks/causes.ts"

export interface Conclusion extends Pick<Concluded, "sentence" | "verdict"> {
  /** Why the input cannot support "held". With a violation the verdict is that violation all the same. */
  readonly doubts: ReadonlyArray<string>
}

/** The pages, by the id of the property or chart. */
type Pages = ReadonlyMap<string, Pick<Finding, "chain" | "page">>

interface Violated {
  readonly claim: Pick<Verdict, "id" | "invariants" | "says">
  readonly breach: Breach | AllowedBreach
}

const chartsKnown = { id: "plimsoll.charts-known", says: "every event belongs to a chart of the model", invariants: [] }

/** A user can supply more resources or an audit log, but not a component's own events. */
const lacksInternalEvents = ({ unmetNeed }: Verdict): boolean =>
  unmetNeed !== undefined && isSource(unmetNeed) && !inRecordings.has(unmetNeed)

const claimOf = (verdict: Verdict, { only = [], properties = [] }: Choice): Claim => {
  const { id, kind, reason, says, times, whyUnexercised } = verdict
  const own = properties.find((property) => property.id === id)
  const isInternal = own === undefined && !only.includes(id) && lacksInternalEvents(verdict)
  return {
    id,
    says,
    kind,
    isRequested: own !== undefined && own.isOptional !== true,
    source: own?.source,
    premises: verdict.verdict === "not judged" ? 0 : times,
    exempted: {},
    paused: verdict.paused,
    reason: isInternal ? "the input lacks the internal events that they need" : (reason ?? whyUnexercised)
  }
}

/** `where` is "FILE:LINE". */
const sourceOf = (where = ""): SourceLine | undefined => {
  const [, file, line] = /^(.+):(\d+)$/.exec(where) ?? []
  return file === undefined ? undefined : { file, line: Number(line) }
}

/** "pods shop/p, revision 103, 2026-03-02T10:00:02.000Z". */
const placeOf = ({ at, object, revision, where }: Breach): string => {
  const parts = [object, Number.isInteger(revision) ? `revision ${revision}` : undefined, at]
  if (sourceOf(where) === undefined) parts.push(where ?? "at the end of the input")
  return parts.filter((part) => part !== undefined).join(", ")
}

const judgedFinding = ({ breach, claim }: Violated, pages: Pages): Finding => ({
  ...findingOf({ ...claim, ...breach }),
  cause: breach.chart ?? breach.rejection ?? causeOf(breach),
  source: sourceOf(breach.where),
  details: [["At", placeOf(breach)]],
  ...pages.get(breach.chart ?? claim.id),
  waiver: "reason" in breach ? breach.reason : undefined
})

/** The earliest violation decides the exit code. A failure of Plimsoll outranks all. */
const rankOf = ({ breach }: Violated): number =>
  breach.kind === "crash" ? -1 : (breach.seq ?? Number.MAX_SAFE_INTEGER)

const violatedSentence = (findings: ReadonlyArray<Finding>, { properties: own }: Choice): string => {
  const violations = findings.filter(({ waiver }) => waiver === undefined)
  const [first] = violations
  if (first?.kind === "crash" && idsOf(own).has(first.property)) return `your property ${first.property} has a mistake`
  if (first?.kind === "crash") return "a property threw an exception; please report this as a bug"
  const properties = new Set(violations.map(({ property }) => property))
  return `${plural(violations.length, "violation")} of ${plural(properties.size, "property", "properties")}`
}

export const evidenceOf = (judged: Judged, choice: Choice, pages: Pages = new Map()): Evidence => {
  const { unknownCharts, verdicts } = judged
  const violated = [
    ...unknownCharts.map((breach) => ({ claim: chartsKnown, breach })),
    ...verdicts.flatMap((claim) =>
      [...(claim.violations ?? []), ...(claim.allowed ?? [])].map((breach) => ({ claim, breach }))
    )
  ]
  const findings = violated.toSorted((a, b) => rankOf(a) - rankOf(b)).map((item) => judgedFinding(item, pages))
  const claims = verdicts.map((verdict) => claimOf(verdict, choice))
  if (unknownCharts.length > 0) {
    const { id, says } = chartsKnown
    claims.push({
      id,
      says,
      kind: "always",
      isRequested: false,
      premises: 0,
      exempted: {}
    })
  }
  return {
    claims,
    only: choice.only,
    findings,
    undecided: doubtsOf(judged),
    caveat: judged.release && releaseCaveat(judged.release.version),
    sentences: { held: heldSentence(judged), violated: violatedSentence(findings, choice) }
  }
}

export const conclusionOf = (judged: Judged, choice: Choice = {}): Conclusion => {
  const conclusion = conclude(evidenceOf(judged, choice))
  return { verdict: conclusion.verdict, sentence: conclusion.sentence, doubts: reasonsOf(conclusion) }
}
