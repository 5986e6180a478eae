/** Turns a campaign against a real controller into its report. */
import type { RequirementName } from "#model/events/steps.ts"
import type { Condition } from "#harness/manifests/application/flags.ts"
import { addedCounts, count, plural } from "#harness/counts.ts"
import { clockFact, notCheckedOnClock, repairWarnings } from "#harness/modes/controller/clock-report.ts"
import { doubtfulText, isDoubtful } from "#harness/modes/controller/doubtful.ts"
import type { ControllerFlags } from "#harness/modes/controller/flags.ts"
import { clockOf, type Program } from "#harness/external/program.ts"
import { writeShown } from "#harness/report/outcome.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import { writtenFinding } from "#harness/modes/controller/finding.ts"
import type { ControllerInput } from "#harness/modes/controller/input.ts"
import { placedWarnings } from "#harness/manifests/sources.ts"
import { applyWaivers } from "#harness/modes/controller/waivers.ts"
import {
  addedNotes,
  adviceWarnings,
  fieldsByOutcome,
  installationFacts,
  notCheckedParts,
  permissionWarnings,
  sequenceFacts,
  uncheckedSamples
} from "#harness/modes/controller/workload-report.ts"
import { shortened } from "#harness/modes/controller/trials/log.ts"
import { isAdvisory } from "#properties/operator.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { unexercisedConditions, withConditions } from "#harness/modes/manifests/requirement-claims.ts"
import type { Campaign } from "#harness/modes/controller/trials.ts"
import type { Counterexample } from "#harness/modes/controller/trials/counterexample.ts"
import { fits } from "#harness/modes/controller/trials/workload.ts"
import { ignoresWorkload, writesIn } from "#harness/modes/controller/trials/exercise.ts"
import { addedCases, claimsOf, requestedIn } from "#harness/report/claims.ts"
import { savedOwnFailures } from "#harness/saved/own-violations.ts"
import { claimsBeside } from "#harness/report/own-failures.ts"
import { type Claim, type Finding, listed, optionalRow, type Report, type Warning } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import { countsText, duration } from "#harness/report/terminal.ts"
import { faultText, type FaultType, isOrdinary } from "#harness/scenario/controller-faults.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Counts, Fact } from "#traces/page-data/campaign.ts"
import type { CoveredBlock } from "#harness/external/go/coverage.ts"
import {
  coverageDoubt,
  coverageFact,
  type CoverageSummary,
  coverageSummary
} from "#harness/modes/controller/coverage-report.ts"
import { sampleFacts, sampleOutcomes, versionFacts, wroteOnlyStatus } from "#harness/modes/controller/sample-report.ts"
import {
  callsOf,
  execsOf,
  hasCalledServers,
  notCheckedInWorld,
  worldFacts
} from "#harness/modes/controller/world-report.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"

export interface Checked {
  readonly campaign: Campaign
  /** Of a program that was built with -cover. */
  readonly blocks: ReadonlyArray<CoveredBlock> | undefined
  readonly flags: ControllerFlags
  readonly program: Program
  readonly input: ControllerInput
  readonly properties: ReadonlyArray<Property>
  readonly requires: ReadonlyArray<RequirementName>
  /** The faults that --faults gives by name. */
  readonly namedFaults: ReadonlyArray<FaultType>
  readonly seed: number
  readonly wall_ms: number
}

const unstableShown_max = 5
const error_max = 240
/** Fewer edits may all be of immutable fields. */
const edits_min = 10

const whyAbsent = (condition: Condition): string =>
  `no trial had the disruption "${condition}"; add it to a scenario as a step`

const claimsIn = ({ campaign, input, properties, requires }: Checked): ReadonlyArray<Claim> => {
  const { baseline, findings, tally } = campaign
  const requested = requestedIn({ ...input.checks, requires }, input.choice)
  const claimed = properties.filter(({ id }) => !isAdvisory(id) || input.choice.only?.includes(id) === true)
  const claims = claimsOf(claimed, addedCases(tally.exercised.map(({ cases }) => cases)), requested)
  if (findings.length > 0) return claims
  const conditional = (baseline.workload.requirements ?? []).filter(({ isNamed }) => isNamed)
  return withConditions(claims, unexercisedConditions(conditional, tally.exercised, whyAbsent))
}

/** Undefined if the user has asked for no fault. */
const whyNoFault = ({ campaign, flags, input }: Checked): string | undefined => {
  if (input.faults?.every(({ type }) => isOrdinary(type)) ?? flags.faults === "none") return undefined
  if (input.faults?.some((fault) => fits(fault, campaign.baseline.workload)) === false) {
    return "the scenario's faults need virtual time, or would hide a change from the step that asserts it"
  }
  if (campaign.tally.trials > 0) return "the requests that the faults were aimed at did not come"
  if (campaign.enumerated > 0 || input.faults !== undefined) return "--runs or --minutes ended the campaign first"
  return "--faults selects none that fits the controller's requests"
}

const unconfirmedText = ({ trial: { broken, plan }, tries }: Counterexample): string =>
  `a trial violated ${broken.id}, but ` +
  (tries === 0 ? "no time was left to repeat it: " : `that came back in 0 of ${plural(tries, "try", "tries")}: `) +
  [broken.message, ...plan.faults.map(faultText)].join("; ")

const selfCheckFailures = ({ campaign, flags, program }: Checked): ReadonlyArray<string> => {
  if (flags.selfCheck && clockOf(program) === "real") return ["--self-check needs virtual time"]
  const hint = "the controller may read a file or something else of the host that changes"
  return campaign.selfCheck.divergences.slice(0, 1).map((where) => `a repeated trial diverged ${where}; ${hint}`)
}

/** Returns the path of the controller's output in the first trial without faults, if it had any. */
const writtenLog = ({ baseline: { first } }: Campaign, { out }: ModeContext): string | undefined => {
  knownSecrets.add(first.input)
  const lines = (first.input.external ?? []).flatMap((input) =>
    input.type === "event" && input.event.type === "operator.logged" ? [`${knownSecrets.mask(input.event.text)}\n`] : []
  )
  if (lines.length === 0) return undefined
  const path = out.pathsFor("controller").log
  return writtenIfPossible(path, () => writeShown(path, lines.join(""), true))
}

const scheduleHint = (created: Campaign["baseline"]["created"]): string => {
  if (created?.laterTimer_ms === undefined) return ""
  const remedy = "give it a sample whose schedule is due within --horizon-minutes"
  return `; its next timer is due in ${duration(created.laterTimer_ms)}, so ${remedy}`
}

/** Why the trials say little about the controller, if they do. */
const whyIdle = ({ campaign: { baseline, exploration }, input }: Checked): string | undefined => {
  const { created, first, samples, workload } = baseline
  if (exploration?.hasActed !== true) {
    if (writesIn(first.records) === 0)
      return `the controller wrote nothing, so there was nothing to check${scheduleHint(created)}`
    if (samples.length === 0 && input.source === undefined) return "there is no sample object; add one with -f"
    if ((exploration?.sequences ?? 0) > 0 || ignoresWorkload(first.records, workload)) {
      return "the controller wrote only at its start, and no step caused a write; check what it watches"
    }
  }
  if (input.source !== undefined) return undefined
  const outcomes = sampleOutcomes(baseline)
  if (outcomes.length > 0 && outcomes.every(({ hasFailed }) => hasFailed)) {
    const { error, object, status } = outcomes[0]!
    return `the controller reports a problem with every sample, as with ${object}: ${error ?? status}`
  }
  if (created === undefined || created.state.some(({ isCreated }) => isCreated)) return undefined
  const error = created.errors.at(-1)
  if (error === undefined)
    return created.isFailing ? "the controller's requests for the samples keep failing" : undefined
  const quoted = shortened(knownSecrets.mask(error), error_max)
  return outcomes.length > 0 ? undefined : `the controller keeps failing on the samples: ${quoted}`
}

const whyUncompared = ({ baseline, exploration, notCompared, tally }: Campaign): string | undefined => {
  const children = baseline.created?.state.filter(({ isCreated }) => isCreated) ?? []
  const isOff = ({ ref }: (typeof children)[number]): boolean =>
    [`each ${ref.kind}`, refText(ref)].some((part) => notCompared.includes(part))
  if (baseline.reference!.comparesNoChild || (children.length > 0 && children.every(isOff))) {
    const hint = baseline.workload.virtual === undefined ? "; if the controller is slow, raise --quiet-seconds" : ""
    return `nothing that the controller creates could be compared, because it differs without faults too${hint}`
  }
  const compared = addedCases(tally.exercised.map(({ cases }) => cases))["operator.history-independent"]?.premises
  const isAlwaysOff = compared === 0 && (exploration?.editsWithChildren ?? 0) >= edits_min
  return isAlwaysOff ? "no edit could be compared with a creation" : undefined
}

const stallText = (stall: string): string =>
  `a trial was given up, because the controller ${stall}; raise --turn-seconds, or use --clock real`

const whyNoUpgrade = ({ campaign, flags, input }: Checked): string | undefined => {
  const hasUpgrade = campaign.exploration !== undefined || input.faults?.some(({ type }) => type === "upgrade")
  if (flags.from.length === 0 || hasUpgrade) return undefined
  return "the version of --from never ran: it needs samples and --sequences above 0, or a scenario with an upgrade"
}

const undecidedOf = (
  checked: Checked,
  findings: ReadonlyArray<Finding>,
  { signal }: ModeContext
): ReadonlyArray<string> => {
  const { baseline, exploration, stalls, tally, unconfirmed, unfinished } = checked.campaign
  if (signal.aborted) return ["the campaign was interrupted"]
  const doubts = [...unconfirmed.map(unconfirmedText), ...selfCheckFailures(checked), ...stalls.map(stallText)]
  if (findings.some(({ waiver }) => waiver === undefined) || doubts.length > 0) {
    return doubts.map((doubt) => knownSecrets.mask(doubt))
  }
  if (baseline.reference === undefined) {
    return [
      findings.length > 0 ? "a waived violation ends every trial" : "--minutes ended the campaign in its first trial"
    ]
  }
  const noFault = tally.injected.length === 0 ? whyNoFault(checked) : undefined
  const reasons = [
    whyIdle(checked) ?? (noFault && `no fault took place: ${noFault}`),
    whyUncompared(checked.campaign),
    whyNoUpgrade(checked),
    unfinished[0] && knownSecrets.mask(`--minutes left no time to confirm that ${unfinished[0]}`),
    exploration?.sequences === 0 && exploration.pending > 0
      ? "--minutes ended the campaign before any sequence"
      : undefined
  ]
  return [...reasons.filter((reason) => reason !== undefined), ...tally.exercised.flatMap(({ undecided }) => undecided)]
}

const planText = ({ enumerated, enumeratedAlone, enumeratedTried, waitingEdits }: Campaign): string =>
  `${count(enumeratedTried)} of ${plural(enumerated, "enumerated fault")} tried, ` +
  `${count(enumeratedAlone)} of them alone` +
  (waitingEdits === 0 ? "" : `; no faults in ${plural(waitingEdits, "edit")} with a creation or deletion`)

/** It has the doubts, and says how much of an unfinished plan of faults was done. */
const heldSentence = (campaign: Campaign, doubts: ReadonlyArray<Warning>): string => {
  const but = doubts.length === 0 ? "" : `, but ${doubts.map(({ message }) => message).join(", and ")}`
  const isFinished = campaign.enumeratedAlone === campaign.enumerated && campaign.waitingEdits === 0
  return `no property was violated${but}${isFinished ? "" : ` (${planText(campaign)})`}`
}

const factsOf = (checked: Checked, faults: Counts, isVerbose: boolean): ReadonlyArray<Fact> => {
  const { campaign, flags, input, program, seed, wall_ms } = checked
  const { baseline, dismissed, enumerated, notCompared } = campaign
  const { exercised, missed, trials } = campaign.tally
  const without = count(Math.max(0, exercised.length - trials))
  const trialLines = [
    `${without} without faults and ${count(trials)} with faults (seed ${seed}) in ${duration(wall_ms)}`
  ]
  if (enumerated > 0) trialLines.push(planText(campaign))
  if (flags.shard !== undefined) trialLines.push(`shard ${flags.shard}`)
  if (missed > 0) trialLines.push(`in ${plural(missed, "trial")} no request came that a fault was aimed at`)
  // Certificates and other objects that the controller has not written are of no interest.
  const unwritten = baseline.first.records.at(-1)?.state.filter(({ isWritten }) => !isWritten) ?? []
  const own = notCompared.filter((part) => !unwritten.some(({ key }) => part.startsWith(`${key} `)))
  const unstable = limited(own, unstableShown_max, isVerbose)
  const steps = plural(baseline.workload.steps.length + 1, "step")
  const workload = `${steps}, in which the controller made ${plural(writesIn(baseline.first.records), "write")}`
  return [
    ...installationFacts(campaign, input),
    ["Workload", workload, ...input.notes, ...addedNotes(campaign, isVerbose)],
    ...sampleFacts(sampleOutcomes(baseline), isVerbose),
    ...worldFacts(campaign, isVerbose),
    ...versionFacts(campaign.versionChanges, isVerbose),
    ...sequenceFacts(campaign, isVerbose),
    clockFact(campaign, program),
    ...optionalRow("Network", program.hostAccess),
    ["Trials", ...trialLines],
    ["Faults", countsText(faults)],
    ...listed("Not compared", unstable.length === 0 ? [] : ["what differs without faults too:", ...unstable]),
    ...listed(
      "Unconfirmed",
      dismissed.map((message) => knownSecrets.mask(message))
    )
  ]
}

/** What the common report lacks. */
const counterexampleJson = ({ trial, ...counts }: Counterexample, { property }: Finding): object => ({
  property,
  faults: trial.plan.faults,
  steps: trial.plan.workload.steps,
  log: trial.log,
  repairedAfter_ms: trial.repairs.find(({ isTooLate }) => isTooLate)?.delay_ms,
  ...counts
})

/** What a verdict of "held" means little without. */
const doubtsOf = (campaign: Campaign, coverage: CoverageSummary | undefined): ReadonlyArray<Warning> => {
  const doubts = [
    {
      id: "controller.little-output",
      message: wroteOnlyStatus(campaign) ? "the controller wrote only finalizers and status" : undefined
    },
    // The steps of a scenario are not meant to reach everything.
    { id: "controller.low-coverage", message: campaign.exploration && coverage && coverageDoubt(coverage) }
  ]
  return doubts.flatMap(({ id, message }) => (message === undefined ? [] : [{ id, message }]))
}

const jsonOf = (checked: Checked): object => {
  const { campaign, flags, program, properties, seed, wall_ms } = checked
  const { baseline, enumerated, enumeratedAlone, enumeratedTried, exploration, notCompared, tally } = campaign
  return {
    seed,
    trials: tally.trials,
    missed: tally.missed,
    enumerated,
    enumeratedTried,
    enumeratedAlone,
    sequences: exploration?.sequences ?? 0,
    fields: fieldsByOutcome(campaign),
    samples: sampleOutcomes(baseline),
    madeUp: baseline.added.map(subjectOf),
    world: hasCalledServers(campaign) ? { name: baseline.workload.world!.name, calls: callsOf(campaign) } : undefined,
    execs: execsOf(campaign),
    versionChanges: knownSecrets.maskAll(campaign.versionChanges?.changes),
    wall_ms,
    properties: properties.map(({ id }) => id),
    notCompared,
    clock: clockOf(program),
    whyRealTime: program.whyReal,
    quiet_ms: baseline.workload.virtual === undefined ? baseline.workload.quiet_ms : undefined,
    horizon_ms: baseline.workload.virtual?.horizon_ms,
    selfCheck: flags.selfCheck ? campaign.selfCheck : undefined
  }
}

const reportOf = (checked: Checked, context: ModeContext): Report => {
  const { blocks, campaign, flags, input, namedFaults, program, properties, seed } = checked
  const { baseline, tally } = campaign
  const coverage = blocks && coverageSummary(blocks, program, flags.from[0], context.out)
  const doubts = doubtsOf(campaign, coverage)
  const found = campaign.findings.map((one) => writtenFinding(one, { campaign, flags, input, out: context.out }))
  const isSelected = ({ id }: { readonly id: string }): boolean => properties.some((property) => property.id === id)
  const warnings = [
    ...placedWarnings(baseline.first.warnings, input),
    ...repairWarnings(campaign),
    ...[...adviceWarnings(campaign, input), ...permissionWarnings(campaign, input)].filter(isSelected)
  ]
  const failsOn = ({ id }: Warning): boolean => flags.strict || input.choice.only?.includes(id) === true
  const waived = applyWaivers(input, { findings: found, warnings }, failsOn)
  const logFile = writtenLog(campaign, context)
  const faults = addedCounts(tally.injected.map(({ type }) => ({ [type]: 1 })))
  const missing = namedFaults.filter((type) => !(type in faults) && !isOrdinary(type))
  const ownFailures = savedOwnFailures(tally.ownViolations, context.out)
  return {
    claims: claimsBeside(ownFailures, claimsIn(checked)),
    ownFailures,
    only: input.choice.only,
    findings: waived.findings,
    undecided: [
      ...undecidedOf(checked, waived.findings, context),
      ...waived.warnings.filter(isDoubtful).map(doubtfulText),
      ...uncheckedSamples(campaign, input)
    ],
    notChecked: [
      ...missing.map((type) => `the fault ${type} never took place`),
      ...notCheckedOnClock(campaign),
      ...notCheckedInWorld(campaign),
      ...notCheckedParts(campaign, input),
      ...baseline.first.notSimulated
    ],
    sentences: { held: heldSentence(campaign, doubts) },
    warnings: [...doubts, ...waived.warnings.filter((one) => !isDoubtful(one))],
    facts: [
      ...factsOf(checked, faults, context.isVerbose),
      ...(coverage ? [coverageFact(coverage, context.isVerbose)] : []),
      ...waived.facts,
      ...optionalRow("Log", logFile)
    ],
    statistics: { runs: tally.exercised.length, faults },
    seed,
    input: input.source ?? input.manifests[0]?.file,
    isPrivate: true,
    json: () => ({
      ...jsonOf(checked),
      faults,
      coverage,
      logFile,
      counterexamples: campaign.findings.map((one, index) => counterexampleJson(one, found[index]!))
    })
  }
}

export const controllerReport = (checked: Checked, context: ModeContext): Report => {
  const { sources, waivers } = checked.input
  const uses = checked.campaign.baseline.first.fieldUses
  return withFieldGaps(reportOf(checked, context), { sources, waivers, uses, properties: checked.properties })
}
