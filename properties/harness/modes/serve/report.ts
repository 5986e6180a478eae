/** Turns served sessions into a report: the one of `serve`, or all those of a suite under `envtest`. */
import { existsSync } from "node:fs"
import { Struct } from "effect"
import type { CaseCounts } from "#harness/checks/cases.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { addedCounts, plural, sumOf, total } from "#harness/counts.ts"
import { replacedParts } from "#harness/external/replaced-report.ts"
import { addedCases, claimsOf, idsOf } from "#harness/report/claims.ts"
import { commandText } from "#harness/report/command-text.ts"
import { conclude, reasonsOf } from "#harness/report/conclude.ts"
import { knownDefectsIn } from "#harness/report/known-defects.ts"
import { type Conclusion, type Finding, findingOf, type Report, type Warning } from "#harness/report/report.ts"
import { countsText, duration } from "#harness/report/terminal.ts"
import { writePageBeside } from "#harness/report/write-pages.ts"
import type { ServerVerdict, SessionVerdict } from "#harness/external/server/verdict.ts"
import type { Selection } from "#harness/checks/selection.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { breaksOwnSpecification } from "#harness/checks/blame.ts"
import { claimsBeside, ownFailureOf } from "#harness/report/own-failures.ts"
import type { Replaced } from "#model/events/replaceable.ts"
import type { Accepted } from "#model/events/steps.ts"
import type { FieldUse } from "#harness/manifests/fields/uses.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"
import { blameUser } from "#harness/options/user-properties.ts"

/** Plain data, because an API server under envtest passes it on in a file. */
export interface Session extends Omit<ServerVerdict, "verdict"> {
  readonly findings: ReadonlyArray<Finding>
  readonly cases: CaseCounts
  readonly warnings: ReadonlyArray<Warning>
  readonly notSimulated: ReadonlyArray<string>
  readonly fieldUses: ReadonlyArray<FieldUse>
  readonly waivers: ReadonlyArray<Accepted>
  /** The violations that are exceptions of a property. */
  readonly thrown: ReadonlyArray<Broken>
}

export const violationJson = ({ at_ms, id, kind, message, says }: Broken): ServerVerdict["violations"][number] => ({
  id,
  kind,
  says,
  message,
  at_ms
})

/** A trace's page is about its first violation, so only that one gets a page. */
export const liveFinding = (
  broken: Broken,
  run: { readonly trace: string; readonly violations: ReadonlyArray<Broken> },
  properties: string | undefined
): Finding => {
  const { trace, violations } = run
  if (!existsSync(trace)) return findingOf(broken)
  const paged = broken === violations[0] ? writePageBeside(trace) : undefined
  return { ...findingOf(broken), trace, ...paged, replay: commandText(["replay", trace], { properties }) }
}

const ownFindingsIn = ({ findings, replaced }: Session): ReadonlyArray<Finding> =>
  findings.filter(({ actor, kind, property }) =>
    breaksOwnSpecification({ id: property, kind, actor }, replaced?.component as Replaced | undefined)
  )

/** The parts of a report that do not depend on who started the sessions. */
export const sessionsReport = (
  sessions: ReadonlyArray<Session>,
  { all, own }: Selection
): Omit<Report, "json" | "junit"> => {
  const cases = addedCases(sessions.map((session) => session.cases))
  const faults = addedCounts(sessions.map((session) => session.faults ?? {}))
  const undecided = sessions.flatMap((session) => session.undecided)
  const facts: Array<Fact> = []
  if (sessions.some((session) => session.faults !== undefined)) {
    facts.push(["Faults", countsText(faults)])
    if (total(faults) === 0) undecided.push("no fault took place: too few writes matched --faults at its rate")
  }
  const writes = sumOf(sessions, (session) => session.foreignWrites)
  if (writes > 0) {
    const objects = plural(
      sumOf(sessions, (session) => session.releasedObjects),
      "object"
    )
    facts.push([
      "Released",
      `${objects} from the properties of their components, by ${plural(writes, "write")} of clients`
    ])
  }
  const overruled = sumOf(sessions, (session) => session.overruledObjects)
  if (overruled > 0) {
    facts.push(["Released", `${plural(overruled, "object")} from the properties of their components, by admission`])
  }
  const ownBySession = sessions.map(ownFindingsIn)
  const ownFailures = ownBySession.flat().map((finding) => ownFailureOf(finding, "simulated-component"))
  const claims = claimsOf(all, cases, idsOf(own)).filter(({ isRequested, kind }) => isRequested || kind !== "sometimes")
  return {
    claims: claimsBeside(ownFailures, claims),
    findings: sessions.flatMap(({ findings }) => findings).filter((finding) => !ownBySession.flat().includes(finding)),
    ownFailures,
    // A missed deadline ends the checks of its session.
    hasNoJudgedRun:
      ownFailures.length > 0 && ownBySession.every((some) => some.some(({ kind }) => kind === "liveness")),
    warnings: sessions.flatMap((session) => session.warnings),
    notChecked: [...new Set(sessions.flatMap((session) => session.notSimulated))],
    knownDefects: knownDefectsIn(cases),
    undecided,
    facts,
    statistics: { runs: sessions.length, events: sumOf(sessions, (session) => session.lines), faults },
    isPrivate: true
  }
}

/** A field that is not modelled decides as little as it does in a scenario. */
export const withSessionGaps = (report: Report, sessions: ReadonlyArray<Session>, { all }: Selection): Report =>
  withFieldGaps(report, {
    sources: new Map(),
    uses: sessions.flatMap(({ fieldUses }) => fieldUses),
    waivers: sessions.flatMap(({ waivers }) => waivers),
    properties: all,
    isScenario: true
  })

/** Throws BadInput if a property of the user has thrown an exception. */
export const blameProperties = (sessions: ReadonlyArray<Session>, { own }: Selection): void =>
  blameUser(
    sessions.flatMap(({ thrown }) => thrown),
    { properties: own }
  )

const verdictOf = (session: Session, { verdict }: Conclusion): SessionVerdict => ({
  verdict,
  ...Struct.omit(session, [
    "cases",
    "fieldUses",
    "findings",
    "notSimulated",
    "thrown",
    "undecided",
    "violations",
    "waivers",
    "warnings"
  ])
})

/** `properties` is the file of the user's properties. */
export const serveReport = (session: Session, selection: Selection, properties?: string): Report => {
  const { after_ms, isQuiescent, replaced, requests, session_ms, trace } = session
  const common = sessionsReport([session], selection)
  const ofComponent = replaced && replacedParts(replaced, common.claims)
  const when = replaced === undefined ? `${duration(after_ms)} after` : "by the end of"
  const defects = replaced?.knownDefects.map((defect) => ({ ...defect, count: defect.cases })) ?? []
  const report: Report = {
    ...common,
    claims: ofComponent?.claims ?? common.claims,
    knownDefects: [...(common.knownDefects ?? []), ...defects],
    undecided: [...common.undecided, ...(ofComponent?.undecided ?? [])],
    facts: [
      ["Session", `${plural(requests, "request")} in ${duration(session_ms)} of simulated time`],
      ["Quiescence", `${isQuiescent ? "reached" : "not reached"} ${when} the session`],
      ...(ofComponent?.facts ?? []),
      ...common.facts,
      ["Replay", commandText(["replay", trace], { properties })],
      ["Explain", commandText(["show", trace], {})]
    ],
    sentences: { held: "no property was violated in this session" },
    json: (conclusion) => verdictOf(session, conclusion)
  }
  // The checks of an external component know these fields themselves.
  return replaced === undefined ? withSessionGaps(report, [session], selection) : report
}

/** The verdict of one session by itself. */
export const sessionVerdict = (session: Session, selection: Selection): ServerVerdict => {
  const conclusion = conclude(serveReport(session, selection))
  return { ...verdictOf(session, conclusion), violations: session.violations, undecided: reasonsOf(conclusion) }
}
