/** Turns a played scenario into its report. */
import { propertyIds } from "#properties/application.ts"
import type { Counterexample } from "#harness/modes/manifests/counterexample.ts"
import { hasSecret } from "#harness/manifests/application/objects.ts"
import { count, plural } from "#harness/counts.ts"
import { applicationFinding, counterexampleJson, lastActiveStep, stepLines } from "#harness/modes/manifests/finding.ts"
import { applicationFacts, closedPortLines, statisticsOf, workedAroundIn } from "#harness/modes/manifests/outcomes.ts"
import { effectsOf } from "#harness/modes/scenario/effects.ts"
import { containersNote, kubectlFacts, kubectlOutputs } from "#harness/modes/scenario/kubectl-output.ts"
import { placedWarnings } from "#harness/manifests/sources.ts"
import { appliedSources, type Played, waiversOf } from "#harness/modes/scenario/play.ts"
import { addedCases, claimsOf } from "#harness/report/claims.ts"
import { claimsBeside } from "#harness/report/own-failures.ts"
import {
  type Claim,
  type Finding,
  optionalRow,
  type Report,
  type SourceLine,
  sourceText
} from "#harness/report/report.ts"
import type { Scenario } from "#harness/scenario.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"

interface PlacedStep {
  /** The deployment is step 1. */
  readonly number: number
  readonly source: SourceLine
  readonly command: string
}

const isFailedStep = ({ broken }: Counterexample): boolean => broken.id === "app.step-succeeds"

/** The step that failed, or else the last one that did more than wait. */
const stepOf = (found: Counterexample, { file, apply, oldApply, origins }: Scenario): PlacedStep => {
  const { line } = found.broken
  const index = line !== undefined && isFailedStep(found) ? Number(line.entity) : lastActiveStep(found)
  return {
    number: index + 1,
    source: { file, line: origins[index]!.line },
    command: stepLines(found.steps, apply, oldApply)[index]!
  }
}

const scenarioFinding = (found: Counterexample, played: Played, scenario: Scenario, isVerbose: boolean): Finding => {
  const { sources } = appliedSources(scenario, found.outcome)
  const setting = {
    sources,
    apply: scenario.apply,
    oldApply: scenario.oldApply,
    properties: scenario.modules[0],
    isVerbose,
    isOnlyFinding: true
  }
  const finding = applicationFinding(found, played.trace, setting)
  const step = stepOf(found, scenario)
  const details = [...finding.details, ["Scenario", `${sourceText(step.source)}  step ${step.number}`] as const]
  if (found.seed !== played.seed)
    details.push(["Seed", `${found.seed}; repeat this run alone with --seed ${found.seed}`])
  return { ...finding, details, ...played.paged, script: played.script }
}

/** A run ends at its first violation, so that run says nothing about the other properties. */
const claimsIn = ({ found, outcomes, properties, requested }: Played): ReadonlyArray<Claim> => {
  if (found === undefined) return claimsOf(properties, addedCases(outcomes.map(({ cases }) => cases)), requested)
  return claimsOf(properties, {}, requested).map((claim) => ({ ...claim, reason: "the run ended at a violation" }))
}

const factsOf = (played: Played, scenario: Scenario, isVerbose: boolean): Report["facts"] => {
  const { found, outcomes, paged, seed, steps = [], trace, wall_ms } = played
  const seeds = outcomes.length === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + outcomes.length - 1}`
  const runs = `${count(outcomes.length)} (${seeds}): the deployment and ${plural(scenario.steps.length, "step")}`
  return [
    ...kubectlFacts(kubectlOutputs(steps, scenario), scenario, isVerbose),
    ...applicationFacts(scenario, outcomes, runs, wall_ms),
    ...optionalRow("Containers", scenario.invocations.size > 0 ? containersNote : undefined),
    ...(found === undefined ? [...optionalRow("Trace", trace), ...optionalRow("Page", paged?.page)] : [])
  ]
}

const reportOf = (played: Played, scenario: Scenario, isVerbose: boolean): Report => {
  const { found, outcomes, ownFailures = [], seed, wall_ms } = played
  const { application, file, notes, notSimulated, steps } = scenario
  const { accepted = [] } = scenario.checks
  const failures = (found === undefined ? [] : [found]).map((found) => ({
    found,
    step: stepOf(found, scenario),
    finding: scenarioFinding(found, played, scenario, isVerbose)
  }))
  const failedStep = failures.find(({ found }) => isFailedStep(found))?.step
  const claims = claimsIn(played)
  const knownDefects = workedAroundIn(outcomes)
  const effects = effectsOf(outcomes, scenario)
  const warnings = placedWarnings([...scenario.warnings, ...outcomes.flatMap((outcome) => outcome.warnings)], scenario)
  const outputs = kubectlOutputs(played.steps ?? [], scenario)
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
        step: { ...step, source: sourceText(step.source) }
      })),
      ...held,
      ...(outputs.length > 0 && { kubectl: outputs }),
      notes,
      wall_ms
    })
  }
}

export const scenarioReport = (played: Played, scenario: Scenario, isVerbose = false): Report => {
  const { outcomes, properties } = played
  // A step may remove a pod's gates, so the commits decide about them.
  const written = (scenario.application.fieldUses ?? []).filter(({ field }) => field !== "spec.schedulingGates")
  return withFieldGaps(reportOf(played, scenario, isVerbose), {
    ...appliedSources(scenario, outcomes[0]!),
    uses: [...written, ...outcomes.flatMap(({ fieldUses }) => fieldUses)],
    waivers: waiversOf(scenario),
    properties
  })
}
