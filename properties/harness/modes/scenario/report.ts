/** Turns a played scenario into its report. */
import { propertyIds } from "#properties/application.ts"
import type { Counterexample } from "#harness/modes/manifests/counterexample.ts"
import { hasSecret } from "#harness/manifests/application/objects.ts"
import { count, plural } from "#harness/counts.ts"
import { applicationFinding, counterexampleJson, lastActiveStep, stepLines } from "#harness/modes/manifests/finding.ts"
import {
  applicationFacts,
  closedPortLines,
  guessFacts,
  statisticsOf,
  workedAroundIn
} from "#harness/modes/manifests/outcomes.ts"
import type { Target } from "#harness/modes/scenario/attempt.ts"
import type { Reduction } from "#harness/modes/scenario/counterexample.ts"
import type { Smaller } from "#harness/modes/scenario/shrink.ts"
import { fileOf } from "#harness/options/property-source.ts"
import { performedSteps } from "#harness/scenario/effects.ts"
import { effectsOf } from "#harness/modes/scenario/effects.ts"
import { containersNote, kubectlFacts, kubectlOutputs } from "#harness/modes/scenario/kubectl-output.ts"
import { placedWarnings } from "#harness/manifests/sources.ts"
import { appliedSources, type Played, waiversOf } from "#harness/modes/scenario/play.ts"
import { addedCases, claimsOf, unexercisedIds } from "#harness/report/claims.ts"
import { isUsers } from "#harness/checks/built-in.ts"
import { differencesFor } from "#harness/checks/users/differences.ts"
import { differenceLines, differencesJson } from "#harness/search/report/unsimulated.ts"
import { claimsBeside } from "#harness/report/own-failures.ts"
import {
  type Claim,
  type Finding,
  listed,
  optionalRow,
  type Report,
  type SourceLine,
  sourceText
} from "#harness/report/report.ts"
import type { Scenario } from "#harness/scenario.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"
import { showCommand } from "#harness/report/write-pages.ts"

interface Reported extends Played, Pick<Target, "bug"> {
  readonly reduction?: Reduction | undefined
  /** True if the real components have played it. */
  readonly isReal?: boolean
}

interface PlacedStep {
  /** The deployment is step 1. */
  readonly number: number
  readonly source: SourceLine
  readonly command: string
  /** True if the command is a simpler form of the user's. */
  readonly isSimplified?: boolean
}

const stepJson = (step: PlacedStep): object => ({ ...step, source: sourceText(step.source) })

const isFailedStep = ({ broken }: Counterexample): boolean => broken.id === "app.step-succeeds"

/** The step that failed, or else the last one in the story, or else the last one that did more than wait. */
const indexOfStep = (found: Counterexample, { paged }: Reported): number => {
  const { line, reads } = found.broken
  if (line !== undefined && isFailedStep(found)) return Number(line.entity)
  if (reads === undefined || paged?.chain === undefined) return lastActiveStep(found)
  return Math.max(1, ...paged.chain.map(({ step = 1 }) => step)) - 1
}

const stepOf = (found: Counterexample, played: Reported, { file, apply, oldApply, origins }: Scenario): PlacedStep => {
  const index = indexOfStep(found, played)
  return {
    number: index + 1,
    source: { file, line: origins[index]!.line },
    command: stepLines(found.steps, apply, oldApply)[index]!
  }
}

/** The steps that suffice after the deployment, with their numbers and lines in the user's scenario. */
const sufficientSteps = ({ run, steps }: Smaller, scenario: Scenario): ReadonlyArray<PlacedStep> => {
  const { apply, file, oldApply, origins } = scenario
  const performed = performedSteps(
    steps.map(({ step }) => step),
    run.outcome
  )
  const [, ...commands] = stepLines(performed, apply, oldApply, (position) => steps[position]!.index + 1)
  return steps.map(({ index, isSimplified }, position) => ({
    number: index + 2,
    source: { file, line: origins[index + 1]!.line },
    command: commands[position]!,
    ...(isSimplified && { isSimplified })
  }))
}

const reductionRows = ({ hasSecretValue, isMinimal, smaller }: Reduction, scenario: Scenario): Finding["details"] => {
  const caveat = isMinimal ? [] : ["fewer steps may suffice, because --shrink-seconds ended the search"]
  if (smaller === undefined) return listed("Not shrunk", caveat)
  const steps = sufficientSteps(smaller, scenario).map(({ command, isSimplified, number, source }) => {
    return `${sourceText(source)}  step ${number}${isSimplified ? ", simplified" : ""}: ${command}`
  })
  const claim = isMinimal ? "the violation needs only step 1" : "the violation still occurs with only step 1"
  const heading = steps.length === 0 ? claim : `${claim}, and then:`
  const unsaved = hasSecretValue ? ["no scenario is saved, because it has values of Secrets; see --secret-values"] : []
  return listed("Shrunk", [heading, ...steps, ...caveat, ...unsaved])
}

const scenarioFinding = (found: Counterexample, played: Reported, scenario: Scenario, isVerbose: boolean): Finding => {
  const { sources } = appliedSources(scenario, found.outcome)
  const setting = {
    sources,
    apply: scenario.apply,
    oldApply: scenario.oldApply,
    properties: fileOf(scenario.modules[0]),
    isVerbose,
    isOnlyFinding: true,
    ...(found.broken.reads !== undefined && { lastStep: indexOfStep(found, played) })
  }
  const finding = applicationFinding(found, played.trace, setting)
  const step = stepOf(found, played, scenario)
  const details: Array<Fact> = [...finding.details, ["At", `${sourceText(step.source)}  step ${step.number}`]]
  if (found.seed !== played.seed)
    details.push(["Seed", `${found.seed}; repeat this run alone with --seed ${found.seed}`])
  const { paged, reduction } = played
  if (reduction !== undefined) details.push(...reductionRows(reduction, scenario))
  return { ...finding, details, ...paged, scenario: reduction?.scenario, script: reduction?.script }
}

/** A run ends at its first violation, so that run says nothing about the other properties. */
const claimsIn = ({ found, outcomes, properties, requested }: Played): ReadonlyArray<Claim> => {
  if (found === undefined) return claimsOf(properties, addedCases(outcomes.map(({ cases }) => cases)), requested)
  return claimsOf(properties, {}, requested).map((claim) => ({ ...claim, reason: "the run ended at a failed check" }))
}

const factsOf = (played: Reported, scenario: Scenario, isVerbose: boolean): Report["facts"] => {
  const { bug, found, outcomes, paged, seed, steps = [], trace, wall_ms } = played
  const page = paged?.page ?? (trace && showCommand(trace))
  const seeds = outcomes.length === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + outcomes.length - 1}`
  // A violation has its own list of the steps, which ends there.
  const length = found === undefined ? `: the deployment and ${plural(scenario.steps.length, "step")}` : ""
  const runs = `${count(outcomes.length)} (${seeds})${length}`
  return [
    ...kubectlFacts(kubectlOutputs(steps, scenario), scenario, isVerbose),
    ...optionalRow("Planted bug", bug?.id),
    ...applicationFacts(scenario, outcomes, runs, wall_ms),
    ...optionalRow("Containers", scenario.invocations.size > 0 ? containersNote : undefined),
    ...guessFacts(outcomes, isVerbose),
    ...(found === undefined ? [...optionalRow("Trace", trace), ...optionalRow("Page", page)] : [])
  ]
}

const noEventsLine = "the Events of an object that kubectl describes with none: Kubernetes may write some"

const reportOf = (played: Reported, scenario: Scenario, isVerbose: boolean): Report => {
  const { found, outcomes, ownFailures = [], seed, wall_ms } = played
  const { application, file, notes, notSimulated, steps } = scenario
  const { accepted = [] } = scenario.checks
  const failures = (found === undefined ? [] : [found]).map((found) => ({
    found,
    step: stepOf(found, played, scenario),
    finding: scenarioFinding(found, played, scenario, isVerbose)
  }))
  const failedStep = failures.find(({ found }) => isFailedStep(found))?.step
  const claims = claimsIn(played)
  const knownDefects = workedAroundIn(outcomes)
  const effects = effectsOf(outcomes, scenario)
  const warnings = placedWarnings([...scenario.warnings, ...outcomes.flatMap((outcome) => outcome.warnings)], scenario)
  const outputs = kubectlOutputs(played.steps ?? [], scenario)
  const { isMinimal, smaller } = played.reduction ?? {}
  const shrunk = smaller && { steps: sufficientSteps(smaller, scenario).map(stepJson), isMinimal }
  const ofModules = played.properties.filter((property) => isUsers(property) && property.expectation === undefined)
  const differences = [...new Set(ofModules.flatMap((property) => differencesFor(property)))].filter(
    ({ isOfSnapshot }) => !found && !played.isReal && (!isOfSnapshot || application.topology.snapshot !== undefined)
  )
  const held = found === undefined ? { trace: played.trace, page: played.paged?.page } : {}
  return {
    claims: claimsBeside(ownFailures, claims),
    ownFailures,
    incidental: propertyIds,
    only: played.only,
    findings: failures.map(({ finding }) => ({ ...finding, source: finding.source ?? failedStep?.source })),
    warnings: [...warnings, ...effects.warnings, ...(played.clientNotes?.warnings ?? [])],
    knownDefects,
    undecided: found === undefined ? effects.undecided : [],
    notChecked: [
      ...accepted.map(({ object, property }) => `${property} on ${object}: the scenario accepts it`),
      ...closedPortLines(outcomes),
      ...differenceLines(differences, isVerbose),
      ...(!played.isReal && outputs.some(({ output }) => /^Events:\s+<none>/m.test(output)) ? [noEventsLine] : []),
      ...new Set([...notSimulated, ...(played.clientNotes?.notSimulated ?? [])])
    ],
    facts: factsOf(played, scenario, isVerbose),
    statistics: statisticsOf(outcomes),
    caveat: scenario.caveat,
    sentences: {
      held: "every step succeeded, and no property was violated",
      violated: failedStep && `the step at ${sourceText(failedStep.source)} failed`
    },
    seed,
    input: file,
    isPrivate:
      application.topology.snapshot !== undefined ||
      hasSecret(application.objects, [...steps, ...(played.steps ?? [])]),
    json: () => ({
      seed,
      runs: outcomes.length,
      counterexamples: failures.map(({ found, step }) => ({
        ...counterexampleJson(found),
        step: stepJson(step),
        shrunk
      })),
      ...held,
      ...(differences.length > 0 && { differences: differencesJson(differences) }),
      ...(outputs.length > 0 && { kubectl: outputs }),
      notes,
      wall_ms
    })
  }
}

export const scenarioReport = (played: Reported, scenario: Scenario, isVerbose = false): Report => {
  const { isReal = false, outcomes, properties } = played
  // A step may remove a pod's gates, so the commits decide about them.
  const written = (scenario.application.fieldUses ?? []).filter(({ field }) => field !== "spec.schedulingGates")
  const uses = [...written, ...outcomes.flatMap(({ fieldUses }) => fieldUses)]
  const report = withFieldGaps(reportOf(played, scenario, isVerbose), {
    ...appliedSources(scenario, outcomes[0]!),
    uses: isReal ? uses.filter(({ gap }) => gap.recording === undefined || gap.waitsForProgram) : uses,
    isScenario: true,
    waivers: waiversOf(scenario),
    properties
  })
  return { ...report, unchecked: unexercisedIds(report.claims, report.findings, played.requested) }
}
