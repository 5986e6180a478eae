/** Turns the results of a campaign into its report. `check` and `merge` share it. */
import { situations, type Summary, variedSituations } from "#harness/search/tally.ts"
import { conditionCoverage } from "#harness/search/campaign/target-counts.ts"
import type { Coverage } from "#harness/checks/conformance/coverage.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { plural } from "#harness/counts.ts"
import { componentNames } from "#harness/generate/component-names.ts"
import { blamed } from "#harness/counterexample/blame.ts"
import { conditionFacts, coverageFacts, runFacts, speed } from "#harness/search/report/facts.ts"
import { sweepFacts } from "#harness/report/sweep-totals.ts"
import { campaignFinding, type Counterexample } from "#harness/counterexample/finding.ts"
import { saveInconclusive } from "#harness/search/report/inconclusive.ts"
import type { Campaign } from "#harness/search/results.ts"
import { realCaveat, realFacts, realRunsOf, whyNotReal } from "#harness/search/report/real-runs.ts"
import { usersIn } from "#harness/search/guided/plan.ts"
import { leftOutOf, type Searched, searchedIn, searchFacts, withFailedPremise } from "#harness/search/report/guided.ts"
import { chartClaims } from "#harness/report/chart-claims.ts"
import { type Judging, judging } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { blameUser } from "#harness/options/user-properties.ts"
import { coveredCharts } from "#harness/report/pages/campaign-page.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Compared, withComparison } from "#harness/report/change.ts"
import { claimsOf, idsOf } from "#harness/report/claims.ts"
import { knownDefectsIn } from "#harness/report/known-defects.ts"
import { type Claim, listed, optionalRow, type Report } from "#harness/report/report.ts"
import { bugs, partsOf } from "#harness/bugs/catalogue.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { claimsBeside } from "#harness/report/own-failures.ts"
import { releaseText } from "#harness/options/kubernetes-flag.ts"
import { defaultRelease } from "#model/kinds/releases.ts"
import { pairTables } from "#harness/search/report/pairs.ts"
import { limitsOf } from "#harness/search/report/unsimulated.ts"

/** Adds what the recordings of the known defects show. */
export type RecordedDefects = (report: Report, context: ModeContext) => Report

export interface ReportOptions {
  readonly choice?: Choice
  /** Gives a first row for the summary, once the runs are over. */
  readonly note?: (() => Fact) | undefined
  /** Set if a workload ran on the reduced cluster. */
  readonly reductions?: object | undefined
  readonly recorded?: RecordedDefects | undefined
}

const propertyClaims = ({ cases, summary }: Campaign, { options, selection }: Judging): ReadonlyArray<Claim> => {
  return claimsOf(options.properties, cases ?? {}, idsOf(selection.own)).map((claim) => {
    if (claim.kind !== "sometimes") return cases === undefined ? { ...claim, premises: undefined } : claim
    const premises = summary.sometimes.get(claim.id) ?? 0
    if (!summary.missed.includes(claim.id)) return { ...claim, premises }
    return { ...claim, premises, isRequested: true, reason: `${plural(summary.runs, "run")} should have reached it` }
  })
}

export const undecidedOf = (summary: Summary): ReadonlyArray<string> => {
  const { isAborted, lines, runs, searchRuns, undecided, unfinished } = summary
  const reasons: Array<string> = []
  if (runs + searchRuns === 0 || lines === 0) reasons.push("no generated run finished")
  if (undecided.runs > 0) {
    const examples = undecided.first.map((example) => `\n  ${example}`).join("")
    reasons.push(`${plural(undecided.runs, "run")} could not be checked completely${examples}`)
  }
  if (isAborted && unfinished.length === 0) reasons.push("the campaign was stopped")
  return [...reasons, ...unfinished]
}

const jsonOf = (summary: Summary, coverage: Coverage): object => {
  const { failures: _failures, undecided, ...figures } = summary
  const { reachable, reached, transitions } = coverage
  return {
    ...figures,
    undecidedRuns: undecided.runs,
    work: {
      ...Object.fromEntries([...componentNames, situations, variedSituations].map((part) => [part, 0])),
      ...summary.work
    },
    times: speed(summary),
    sometimes: Object.fromEntries(summary.sometimes),
    coverage: { reached, reachable, transitions, unreached: coverage.unreached(), untaken: coverage.untaken() }
  }
}

/** The checks and the planted bug with which the campaign ran. Throws BadInput. */
export const checksFor = ({ bug }: Campaign, choice: Choice | undefined): Judging => {
  const parts = bug === undefined ? undefined : partsOf(bug)
  if (bug === undefined || parts !== undefined) return judging(parts, choice)
  throw new BadInput({ message: `the results need the planted bug ${bug}, which this version lacks` })
}

/** The runs of a search follow no statecharts, so the counts may be of some runs or of none. */
const coverageNoteOf = ({ isOfOtherSimulator, summary }: Campaign, coverage: Coverage): string | undefined => {
  if (isOfOtherSimulator === true)
    return "not shown: another version of the simulator counted it, on its own statecharts"
  if (coverage.transitions.reached === 0) return "not measured: the runs of a search follow only their properties"
  return summary.searchRuns === 0 ? undefined : "counted only in the runs after the search"
}

const savedFacts = (saved: ReturnType<typeof saveInconclusive>): Report["facts"] =>
  listed(
    "Saved inputs",
    saved.flatMap(({ name, replay }) => (replay === undefined ? [] : `${name}: ${replay}`))
  )

const bugFacts = (campaign: Campaign): Report["facts"] => {
  const bug = bugs.find(({ id }) => id === campaign.bug)
  return listed("Planted bug", bug === undefined ? [] : [`${bug.id} (${bug.source})`, bug.mechanism])
}

const statisticsOf = (summary: Summary): Report["statistics"] => {
  const { examples, faults, lines, operations, runs, searchRuns, variations, wall_ms } = summary
  return { runs: runs + examples + variations, searchRuns, events: lines, wall_ms, faults, operations }
}

const hasSearch = ({ searches = [], sweep }: Campaign): boolean => searches.length > 0 || sweep !== undefined

const resultsWithoutChange = (
  searched: ReadonlyArray<Searched>,
  found: ReadonlyArray<Counterexample>
): Compared["unchanged"] =>
  new Map([
    ...searched.flatMap(({ id, unchanged }) => (unchanged === undefined ? [] : [[id, unchanged] as const])),
    ...found.flatMap(({ broken, recursWithoutChange }) =>
      recursWithoutChange ? [[broken.id, "violated"] as const] : []
    )
  ])

/** `counterexamples` are those of the campaign's failures, in their order. Throws BadInput. */
export const campaignReport = (
  campaign: Campaign,
  counterexamples: ReadonlyArray<Counterexample>,
  settings: ReportOptions,
  context: ModeContext
): Report => {
  const { cases = {}, isOfOtherSimulator = false, searches = [], summary, sweep } = campaign
  const { choice = {}, note, recorded, reductions } = settings
  const { change } = choice
  const checks = checksFor(campaign, choice)
  const { coverage, options, selection } = checks
  for (const counts of campaign.coverage) coverage.add(counts)
  const findings = counterexamples.map((found) => campaignFinding(found, context.isVerbose))
  const { examples, failures, runs, seed, variations } = summary
  const failed = failures.map(({ broken }, index) => ({ ...broken, seed, replay: findings[index]!.replay }))
  blameUser(failed, choice)
  const { counted, ownFailures, undecided } = blamed(counterexamples, findings, options.parts ? [] : selection.own)
  const searched = searchedIn(searches)
  const claims = propertyClaims(campaign, checks).map((claim) => withFailedPremise(claim, searched))
  const hasOwnRuns = runs + examples + variations > 0 || searched.length === 0
  const isCounted = !isOfOtherSimulator && coverage.transitions.reached > 0
  const hasCoverage = isCounted && (!hasSearch(campaign) || !selection.isNarrowed || context.isVerbose)
  const coverageNote = coverageNoteOf(campaign, coverage)
  const inconclusive = saveInconclusive(campaign, context.out)
  const conditions = campaign.targets && conditionCoverage(campaign.targets, options.properties)
  const real = realRunsOf(searches)
  const isOfUser = (recorded ?? change) !== undefined && usersIn(selection).length > 0
  const caveats = [...leftOutOf(searched, searches), change ? "in simulated runs" : realCaveat(real)]
  const limits = isOfUser ? limitsOf(searched, usersIn(selection), caveats.join("; "), context.isVerbose) : undefined
  const report: Report = {
    claims: claimsBeside(ownFailures, [...claims, ...(change ? [] : chartClaims(coverage, selection.ids))]),
    only: choice.only,
    unselected: selection.all.filter(({ id }) => !selection.ids.has(id)),
    findings: counted,
    ownFailures,
    knownDefects: knownDefectsIn(cases),
    undecided: [...undecidedOf(summary), ...undecided, ...whyNotReal(real, counted)],
    facts: [
      ...bugFacts(campaign),
      ...(note === undefined ? [] : [note()]),
      ...searchFacts(searched, campaign, context.isVerbose),
      ...sweepFacts(sweep),
      ...realFacts(real),
      ...(hasOwnRuns ? runFacts(summary, context.isVerbose) : []),
      ["Kubernetes", releaseText(campaign.kubernetes ?? defaultRelease)],
      ...savedFacts(inconclusive),
      ...(hasCoverage ? coverageFacts(coverage, context.isVerbose) : []),
      ...optionalRow("Coverage", isOfOtherSimulator || (context.isVerbose && !isCounted) ? coverageNote : undefined),
      ...conditionFacts(conditions, context.isVerbose)
    ],
    incidents: pairTables(searched, counted),
    statistics: { ...statisticsOf(summary), charts: isCounted ? coveredCharts(coverage) : undefined, coverageNote },
    sentences: { held: selection.isNarrowed ? "no selected property was violated" : undefined },
    ...limits?.report,
    seed,
    json: () => ({
      ...jsonOf(summary, coverage),
      inconclusive,
      cases,
      conditions,
      search: searched.length === 0 ? undefined : searched,
      differences: limits?.differences,
      sweep,
      onKubernetes: real,
      reducedCluster: reductions
    })
  }
  if (change === undefined) return recorded?.(report, context) ?? report
  return withComparison(report, { change, cases, unchanged: resultsWithoutChange(searched, counterexamples) })
}
