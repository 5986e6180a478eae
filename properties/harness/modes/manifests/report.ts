/** Turns the result of `check -f` into its report, and writes the page and the scenario of each finding. */
import { existsSync } from "node:fs"
import type { Warning } from "#model/events/steps.ts"
import { propertyIds } from "#properties/application.ts"
import type { Result } from "#harness/modes/manifests/application.ts"
import type { Counterexample } from "#harness/modes/manifests/counterexample.ts"
import { keyOf, stepsOf, workloadsOf } from "#harness/manifests/application/plan.ts"
import {
  type Condition,
  type FaultBudget,
  type FaultClass,
  faultClassOf,
  type Requirements
} from "#harness/manifests/application/flags.ts"
import { applyCommand } from "#harness/manifests/application/apply-command.ts"
import { hasSecret, templateOf } from "#harness/manifests/application/objects.ts"
import { spreadWarnings } from "#harness/manifests/application/placement.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { partialRollouts } from "#harness/modes/manifests/disruptions.ts"
import { surgeNotes, unreplacedNotes } from "#harness/modes/manifests/rollout-notes.ts"
import { hasEdits, type Suggestion } from "#harness/modes/manifests/suggest.ts"
import { isUpgrade } from "#harness/manifests/application/upgrade-steps.ts"
import { waiverPrefix } from "#harness/manifests/application/read-waivers.ts"
import { sweepFacts } from "#harness/report/sweep-totals.ts"
import { excludingLines } from "#harness/checks/users/assumptions.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { count, plural } from "#harness/counts.ts"
import { applicationFinding, counterexampleJson } from "#harness/modes/manifests/finding.ts"
import { applicationFacts, closedPortLines, guessFacts, workedAroundIn } from "#harness/modes/manifests/outcomes.ts"
import { resilienceTable } from "#harness/modes/manifests/resilience-table.ts"
import type { OldVersion } from "#harness/manifests/old-version.ts"
import { aimedSteps } from "#harness/scenario/effects.ts"
import { withSuggestion } from "#harness/modes/manifests/suggestion.ts"
import { applyWaivers, type WaiverInput } from "#harness/modes/manifests/waivers.ts"
import { isRelevant } from "#harness/manifests/sources.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { unexercisedConditions, withConditions } from "#harness/modes/manifests/requirement-claims.ts"
import { claimsOf, requestedIn } from "#harness/report/claims.ts"
import { savedOwnFailures } from "#harness/saved/own-violations.ts"
import { claimsBeside } from "#harness/report/own-failures.ts"
import { writeText } from "#harness/report/outcome.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import { type Claim, type Finding, listed, type Report } from "#harness/report/report.ts"
import { writePageBeside } from "#harness/report/write-pages.ts"
import { type Origin, originFor, scenarioText } from "#harness/scenario/write.ts"
import type { Property } from "#properties/framework/property.ts"
import type { FieldUse } from "#harness/manifests/fields/uses.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"
import { writtenFieldUses } from "#harness/manifests/versions.ts"
import { drainFlagNotes } from "#harness/modes/manifests/drain-flags.ts"
import { releaseOfDescription } from "#harness/manifests/kubernetes-release.ts"
import { unreachedReasons } from "#harness/modes/manifests/reach.ts"
import { writeReproduction } from "#harness/counterexample/reproduction.ts"
import { readTrace, runInputOf } from "#harness/saved/stored.ts"
import { searchedIn, searchFacts, withFailedPremise } from "#harness/search/report/guided.ts"
import { realCaveat, realFacts, realRunsOf, whyNotReal } from "#harness/search/report/real-runs.ts"
import type { Campaign } from "#harness/search/results.ts"
import { fileOf } from "#harness/options/property-source.ts"
import { pairTables } from "#harness/search/report/pairs.ts"

export interface Checked {
  readonly result: Result
  /** The sum of all runs. */
  readonly campaign: Campaign
  readonly prepared: Prepared & Origin
  readonly old: OldVersion | undefined
  /** With --suggest, one for each finding. */
  readonly suggestions: ReadonlyArray<Suggestion>
  readonly strictExcept: WaiverInput["strictExcept"]
  readonly allowsExisting: boolean
  readonly properties: ReadonlyArray<Property>
  readonly choice: Choice
  readonly requirements: Requirements
  readonly budget: FaultBudget
  readonly seed: number
  readonly wall_ms: number
}

/** The old version, if the counterexample begins with it. */
const oldVersionIn = ({ steps }: Counterexample, { old }: Checked): OldVersion | undefined =>
  steps.some(isUpgrade) ? old : undefined

/** An object that only the old version has is found in its files. */
const sourcesOf = ({ old, prepared }: Checked): Prepared["sources"] =>
  new Map([...(old?.sources ?? []), ...prepared.sources])

const isPrivate = ({ old, prepared }: Checked): boolean =>
  hasSecret([...prepared.application.objects, ...(old?.application.objects ?? [])])

/** The manifests cannot show that a program labels the pods of a Service, or that another team runs them. */
const waiverHint = ({ broken: { id }, field }: Counterexample): ReadonlyArray<string> =>
  id === "app.service-has-endpoint" && field === "spec.selector"
    ? [`If something else creates or labels its pods, annotate it with "${waiverPrefix}${id}: REASON".`]
    : []

/** A worker has played the run, so its input and its events come from the trace. */
const scriptOf = ({ broken }: Counterexample, trace: string, out: ModeContext["out"]): string | undefined => {
  const { header, lines } = readTrace(trace)
  return writeReproduction({ broken, input: runInputOf(header.input, trace), lines, isGenerated: false }, trace, out)
}

const writtenFinding = (found: Counterexample, checked: Checked, { isVerbose, out }: ModeContext): Finding => {
  const { prepared, result, suggestions } = checked
  const { filename } = prepared.flags
  const properties = fileOf(prepared.flags.properties)
  const old = oldVersionIn(found, checked)
  const trace = existsSync(found.trace) ? found.trace : undefined
  const file = found.trace.replace(/\.ndjson$/, ".scenario.yaml")
  const setting = {
    sources: sourcesOf(checked),
    apply: applyCommand(filename, prepared.flags),
    oldApply: old?.apply,
    properties,
    isVerbose
  }
  const objects = [...prepared.application.objects, ...(old?.application.objects ?? [])]
  const aimed = aimedSteps(found.steps, found.outcome.effects, workloadsOf(found), objects)
  const origin = originFor(prepared, old)
  const described = applicationFinding(found, trace, setting)
  const property = checked.choice.properties?.find(({ id }) => id === found.broken.id)
  const excluding = property === undefined ? [] : excludingLines(found.outcome.disturbances, property.assume)
  const finding = {
    ...described,
    details: [...described.details, ...listed("Waive", waiverHint(found)), ...listed("Assume", excluding)],
    runs: result.outcomes.filter(({ violations }) => violations.map(keyOf).includes(keyOf(found))).length,
    ...(trace !== undefined && { ...writePageBeside(trace), script: scriptOf(found, trace, out) }),
    scenario: writtenIfPossible(file, () =>
      writeText(file, scenarioText(file, { ...found, aimed }, origin), isPrivate(checked))
    )
  }
  const suggestion = suggestions[result.findings.indexOf(found)]
  if (suggestion !== undefined) return withSuggestion(finding, suggestion, result.resilience, prepared)
  const hint = hasEdits(found, prepared.application.objects) ? ["add --suggest to search for an edit that holds"] : []
  return { ...finding, details: [...finding.details, ...listed("Next", hint)] }
}

/** Of the warnings of later runs, only those about the application itself count, not those about a generated step. */
const warningsIn = ({ prepared, requirements, result }: Checked): ReadonlyArray<Warning> => {
  const ofNewVersion = result.runs.filter(({ task }) => !task.steps.some(isUpgrade))
  const observed = ofNewVersion.flatMap(({ outcome }) => outcome.warnings.filter(({ id }) => id.startsWith("run.")))
  const { placement, warnings } = result.outcomes[0]!
  return [
    ...prepared.warnings,
    ...warnings,
    ...observed,
    ...(result.search?.warnings ?? []),
    ...spreadWarnings(prepared.application.objects, placement, requirements)
  ].filter((warning) => isRelevant(warning, prepared))
}

const claimsIn = ({ campaign, choice, prepared, properties, requirements, result }: Checked): ReadonlyArray<Claim> => {
  const requested = requestedIn({ requires: requirements.map(({ name }) => name) }, choice)
  const searched = searchedIn(campaign.searches ?? [])
  const claims = claimsOf(properties, campaign.cases!, requested).map((claim) => withFailedPremise(claim, searched))
  if (result.findings.length > 0) return claims
  const zones = new Set(prepared.application.topology.workers.map(({ zone }) => zone))
  const whyAbsent = (condition: Condition): string => {
    if (condition === "zone" && zones.size === 1) return "the cluster has one zone, so no zone was lost"
    if (condition === "upgrade" || condition === "rollback") return "there was no upgrade, which needs --from"
    return condition === "mixed" ? "there was no generated run" : "no run had this disruption"
  }
  const runs = result.runs.flatMap(({ condition, outcome }) =>
    condition ? { conditions: [condition], cases: outcome.cases } : []
  )
  return withConditions(claims, unexercisedConditions(requirements, runs, whyAbsent))
}

/** The faults that --faults names, and that had nothing to act on in any run. */
const absentFaults = ({ budget, result }: Checked): ReadonlyArray<FaultClass> => {
  const injected = new Set([...result.runs.flatMap(stepsOf).map(faultClassOf), ...(result.own?.disturbances ?? [])])
  return budget.named.filter((fault) => !injected.has(fault))
}

const undecidedOf = (checked: Checked, { signal }: ModeContext): ReadonlyArray<string> => {
  const { budget, campaign, choice, prepared, result } = checked
  const reasons = result.outcomes.flatMap(({ undecided, violations }) => (violations.length > 0 ? [] : undecided))
  const { undecided, unfinished } = campaign.summary
  reasons.push(
    ...undecided.first.slice(0, 1),
    ...unfinished,
    ...whyNotReal(realRunsOf(campaign.searches ?? []), result.findings)
  )
  if (result.outcomes[0]!.isPartlyDeployed && result.findings.length === 0) {
    reasons.push("a hook or a wave stopped the deployment, so no disruption ran")
  }
  if (result.findings.length === 0 && result.unfinished === undefined) {
    reasons.push(...unreachedReasons(result.runs, checked.requirements))
  }
  const hasPods = prepared.application.objects.some((object) => templateOf(object) !== undefined)
  const hasClaims = choice.properties?.some(({ isOptional }) => isOptional !== true) === true
  if (!hasPods && !hasClaims)
    reasons.unshift("the manifests are valid, but they run no pod, so there was nothing to check")
  if (
    result.findings.length === 0 &&
    budget.named.length > 0 &&
    absentFaults(checked).length === budget.classes.length
  ) {
    reasons.push("none of the faults that --faults names took place")
  }
  return signal.aborted ? ["the campaign was interrupted"] : reasons
}

const placedDisruptions: ReadonlyMap<Condition, string> = new Map([
  ["drain", "a drain"],
  ["node", "a lost node"],
  ["zone", "a lost zone"]
])

/** One line for each kind of disruption that ran, and never met a pod. */
const idleDisruptions = ({ runs }: Result): ReadonlyArray<string> =>
  [...placedDisruptions].flatMap(([condition, text]) => {
    const own = runs.filter(({ trials = [] }) => trials.some((trial) => trial.condition === condition))
    const hasActed = own.flatMap(stepsOf).some(({ type }) => type !== "trigger")
    return own.length === 0 || hasActed ? [] : `${text}: it had no pod to act on`
  })

const notCheckedIn = (checked: Checked): ReadonlyArray<string> => {
  const { prepared, result } = checked
  return [
    ...absentFaults(checked).map((fault) => `the fault ${fault} never took place`),
    ...(result.baseline?.deployed.violations ?? []).map(
      ({ broken, subject }) =>
        `an upgrade of a working ${subject ?? "application"}: the old version violates ${broken.id} from the start`
    ),
    ...new Set(result.outcomes.flatMap((outcome) => outcome.notChecked ?? [])),
    ...idleDisruptions(result),
    ...partialRollouts(prepared.application.objects),
    ...closedPortLines(result.outcomes),
    ...(checked.choice.properties ?? []).flatMap(({ around, id }) =>
      around === undefined ? [] : `the scenario that ${id} names in "around": it has its own manifests`
    ),
    ...prepared.notSimulated
  ]
}

const runsText = ({ campaign, result, seed }: Checked): string => {
  const { generated } = result
  const disruptions = result.runs.flatMap(({ trials = [] }) => trials).length
  const sought = campaign.summary.searchRuns
  const runs = campaign.summary.runs - 1 - generated
  const swept = sought === 0 ? "" : `, ${count(sought)} for your properties`
  const shared = disruptions > runs ? ` in ${plural(runs, "run")}` : ""
  const others = `, ${plural(disruptions, "single disruption")}${shared}, ${count(generated)} generated`
  const total = campaign.summary.runs + sought
  return `${count(total)} (seed ${seed}): the deployment${total === 1 ? " alone" : others + swept}`
}

const fieldUsesOf = ({ old, prepared, result }: Checked): ReadonlyArray<FieldUse> => [
  ...writtenFieldUses({ old, prepared }),
  ...result.runs.flatMap(({ outcome, task }) =>
    outcome.fieldUses.filter(({ subject }) => !task.steps.some(isUpgrade) || subject.startsWith("StorageClass "))
  )
]

const notesIn = ({ old, prepared, result }: Checked): ReadonlyArray<string> => {
  const { objects } = prepared.application
  const hasDrain = result.runs.some(({ condition }) => condition === "drain")
  return [
    ...surgeNotes(objects),
    ...(hasDrain ? drainFlagNotes(objects) : []),
    ...unreplacedNotes(old?.application.objects ?? [], objects)
  ]
}

const reportOf = (checked: Checked, context: ModeContext): Report => {
  const { campaign, choice, old, prepared, result, seed, wall_ms } = checked
  const { generated, omitted, outcomes, resilience } = result
  const { searches = [], summary, sweep } = campaign
  const searched = searchedIn(searches)
  const real = realRunsOf(searches)
  const { notes } = prepared
  const findings = result.findings.map((found) => writtenFinding(found, checked, context))
  const claims = claimsIn(checked)
  const waived = applyWaivers({
    result,
    waivers: prepared.waivers,
    fieldUses: fieldUsesOf(checked),
    sources: sourcesOf(checked),
    warnings: warningsIn(checked),
    strictExcept: checked.strictExcept,
    oldWarnings: checked.allowsExisting ? old!.warnings : [],
    unexercised: new Set(propertyIds.filter((id) => !claims.some((claim) => claim.id === id && claim.premises !== 0)))
  })
  const [{ caveat, doubt }, knownDefects] = [releaseOfDescription(prepared.cluster ?? {}), workedAroundIn(outcomes)]
  return {
    claims,
    incidental: propertyIds,
    only: choice.only,
    findings: [...findings, ...waived.findings],
    knownDefects,
    warnings: waived.warnings,
    undecided: [...undecidedOf(checked, context), ...(doubt === undefined ? [] : [doubt])],
    caveat: real === undefined ? caveat : [realCaveat(real), caveat ?? []].flat().join("; "),
    notChecked: notCheckedIn(checked),
    facts: [
      ...applicationFacts(prepared, [summary], runsText(checked), wall_ms),
      ...guessFacts(checked.result.outcomes, context.isVerbose),
      ...sweepFacts(sweep),
      ...searchFacts(searched, campaign, context.isVerbose),
      ...realFacts(real),
      ...listed("Old version", old === undefined ? [] : [old.apply, ...old.notes]),
      ...listed("Note", notesIn(checked)),
      ...waived.facts,
      ...listed(
        "Not shown",
        omitted.map(({ broken }) => `${broken.id}: ${broken.message}`)
      )
    ],
    sentences: { held: result.allowed.length > 0 ? "every violation that was found is allowed" : undefined },
    statistics: { runs: summary.runs + summary.searchRuns, faults: summary.faults },
    incidents: pairTables(searched, findings),
    resilience: resilienceTable(resilience, context.isVerbose),
    seed,
    input: prepared.manifests[0]?.file,
    isPrivate: isPrivate(checked),
    json: () => ({
      seed,
      runs: outcomes.length,
      generated,
      sweep,
      search: searched.length === 0 ? undefined : searched,
      onKubernetes: real,
      omitted: omitted.length,
      wall_ms,
      resilience,
      notes,
      counterexamples: result.findings.map((found) => ({
        ...counterexampleJson(found),
        steps: found.steps,
        isMinimal: found.isMinimal
      }))
    })
  }
}

export const manifestsReport = (checked: Checked, context: ModeContext): Report => {
  const { prepared, properties, result } = checked
  const ownViolations = result.outcomes.flatMap(({ own = [] }) => own)
  const ownFailures = savedOwnFailures(ownViolations, context.out)
  const plain = reportOf(checked, context)
  const report = { ...plain, claims: claimsBeside(ownFailures, plain.claims), ownFailures }
  return withFieldGaps(report, { ...prepared, uses: fieldUsesOf(checked), properties })
}
