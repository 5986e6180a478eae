/** Describes a failed trial of a controller as a finding, and writes its files. */
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { mapSecrets } from "#harness/secrets/values.ts"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { aboutChecks, record } from "#harness/options/checks.ts"
import { repairText } from "#harness/modes/controller/clock-report.ts"
import { type ControllerFlags, controllerFlags } from "#harness/modes/controller/flags.ts"
import type { ControllerInput } from "#harness/modes/controller/input.ts"
import { stepLines } from "#harness/modes/manifests/finding.ts"
import { sourceOf } from "#harness/manifests/sources.ts"
import type { Campaign } from "#harness/modes/controller/trials.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import { changesFrom } from "#harness/modes/controller/trials/intent.ts"
import { linesAbout, shortened } from "#harness/modes/controller/trials/log.ts"
import { trialChecks } from "#harness/modes/controller/trials/trial-input.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Counterexample } from "#harness/modes/controller/trials/counterexample.ts"
import { commandText } from "#harness/report/command-text.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, warn, writtenIfPossible } from "#harness/report/output-directory.ts"
import { type Finding, findingOf, listed } from "#harness/report/report.ts"
import { duration, plural } from "#harness/report/terminal.ts"
import { writePageBeside } from "#harness/report/write-pages.ts"
import { faultText } from "#harness/scenario/controller-faults.ts"
import { type ControllerCounterexample, controllerScenarioText } from "#harness/scenario/write.ts"
import { Copies } from "#harness/secrets/copies.ts"
import { KnownSecrets, knownSecrets } from "#harness/secrets/known-secrets.ts"
import { refText } from "#properties/framework/object-ref.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import type { TrialPlan } from "#harness/modes/controller/trials/trial.ts"
import { guessedAnswers, hasCalledServers } from "#harness/modes/controller/world-report.ts"
import { repeatedFiles } from "#traces/format.ts"
import { standInDifference } from "#harness/run/input-stand-ins.ts"

type Given = Pick<ControllerInput, "apply" | "install" | "samples">

const logLines_max = 3
const logLine_max = 300
const fields_max = 8

/** Source: client-go features/known_features.go (WatchListClient), apiserver pkg/features (WatchList), v1.36. */
const staleViewNote = [
  "an API server whose cache lags behind, as one of several can after a partition.",
  "With client-go 0.35 or later and Kubernetes 1.34 or later, an informer begins with a",
  "consistent stream, and gets no stale view unless WatchList or WatchListClient is off."
]

/** What a step's objects have that the samples lack, as a merge patch. */
const departures = (step: Step | undefined, samples: ReadonlyArray<ScriptObject>): string => {
  const changes = (step?.type === "apply" ? (step.objects ?? []) : []).flatMap((object) => {
    const sample = samples.find((other) => subjectOf(other) === subjectOf(object))
    const patch = sample === undefined || object.kind === "Secret" ? {} : changesFrom(sample, object)
    return Object.keys(patch).length === 0 ? [] : [JSON.stringify(patch)]
  })
  return changes.length === 0 ? "" : `, the sample with ${changes.join(" and ")}`
}

const stepsWithFaults = ({ faults, workload }: TrialPlan, given: Given): ReadonlyArray<string> => {
  const hasSamples = workload.initial.length > 0 || given.samples.length === 0
  return stepLines(workload.steps, hasSamples ? given.apply : given.install).map((command, index) => {
    const types = faults.filter(({ step }) => step === index + 1).map(({ type }) => type)
    const comment = departures(workload.steps[index - 1], given.samples)
    return `${command}${comment}${types.length === 0 ? "" : `  # fault: ${types.join(", ")}`}`
  })
}

/** The end of the log for a process that has ended. Otherwise the last step's errors that name one of the objects. */
const logOf = ({ broken, errors, log }: Counterexample["trial"]): ReadonlyArray<string> => {
  const naming = errors.filter((line) => broken.objects.some((object) => linesAbout(errors, object).includes(line)))
  const relevant = (broken.objects.length === 0 ? errors : naming).slice(-logLines_max)
  const hasEnded = broken.id === "operator.keeps-running" || (broken.id === "operator.converges" && errors.length === 0)
  const lines = hasEnded ? log : relevant
  return lines.map((line) => shortened(knownSecrets.mask(line), logLine_max))
}

const detailsOf = (found: Counterexample, alsoSeen: ReadonlyArray<string>): ReadonlyArray<Fact> => {
  const { before, count, found_ms, repeated, trial, tries } = found
  const { log, plan } = trial
  const details: Array<Fact> = [["Fault", plan.faults.map(faultText).join("\n") || "none"]]
  if (found.isShrinkingCut === true && plan.faults.length > 1) {
    details.push(["Hint", "Time ended the shrinking, so the last fault may not be the cause. Raise --shrink-seconds."])
  }
  if (plan.faults.some(({ type }) => type === "stale-restart")) details.push(["Needs", ...staleViewNote])
  const repair = trial.repairs.find(({ isTooLate }) => isTooLate)
  if (repair !== undefined) details.push(["Repair", repairText(repair)])
  details.push(...listed("Log", logOf(trial)), ...guessedAnswers(trial.records.at(-1)))
  const more = alsoSeen.length > fields_max ? ` and ${alsoSeen.length - fields_max} more` : ""
  if (alsoSeen.length > 1) details.push(["Edits", `seen with ${alsoSeen.slice(0, fields_max).join(", ")}${more}`])
  if (plan.workload.virtual === undefined && log.some((line) => line.includes("address already in use"))) {
    details.push(["Hint", "Trials run side by side. Let the controller open no fixed port, or pass --jobs 1."])
  }
  if (plan.workload.virtual === undefined && plan.faults.length === 0 && before.faults > 0) {
    details.push([
      "Hint",
      "No fault had taken place. If the controller waits between its writes,",
      "the trials without faults ended too early: raise --quiet-seconds."
    ])
  }
  const size = `${plural(before.steps, "step")} and ${plural(before.faults, "fault")}`
  details.push(["Seen", `after ${duration(found_ms)}, in ${plural(count, "trial")}; the first had ${size}`])
  if (tries > 0) details.push(["Came back", `in ${repeated} of ${plural(tries, "try", "tries")} with the live process`])
  return details
}

/** Has the flags that change what a trial does. */
const replayCommand = (scenario: string, { faults, workload }: TrialPlan, { campaign, flags }: Context): string => {
  const keys = ["go", "clock", "realTime", "horizonMinutes", "quietSeconds", "turnSeconds", "administrator"] as const
  const changed = keys.filter((key) => flags[key] !== controllerFlags[key].default).map((key) => [key, flags[key]])
  const implied = flags.go === undefined ? workload.shipped?.workload.metadata.name : undefined
  const { podExecs, podLogs, servers } = workload.world!
  return commandText(["check"], {
    filename: scenario,
    ...Object.fromEntries(changed),
    hostNetwork: flags.hostNetwork || undefined,
    env: flags.env,
    deployment: flags.deployment ?? implied,
    config: servers.length + podLogs.length + podExecs.length > 0 ? flags.config : undefined,
    world: hasCalledServers(campaign) ? workload.world!.name : undefined,
    from: faults.some(({ type }) => type === "upgrade") ? flags.from : undefined,
    command: flags.command
  })
}

const nameOf = (secret: unknown): unknown => Object(secret).metadata?.name

/**
 * Keeps the values of the user's Secrets out of the scenario of a controller's finding. A Secret that Plimsoll has made
 * up keeps its values, because the controller may need them to repeat the finding.
 */
const withScenarioStandIns = (
  found: ControllerCounterexample,
  { manifests, steps }: Pick<ControllerInput, "manifests" | "steps">
): ControllerCounterexample => {
  const given = [manifests.map(({ object }) => object), steps]
  knownSecrets.add(given)
  const names = new Set<unknown>()
  mapSecrets(given, (secret) => {
    names.add(nameOf(secret))
    return secret
  })
  const standIns = new StandIns()
  const copied = new KnownSecrets()
  copied.add(given)
  const copies = new Copies(copied, standIns)
  const replaced = <T>(data: T): T =>
    mapSecrets(copies.replacedIn(data), (secret) => (names.has(nameOf(secret)) ? standIns.applyTo(secret) : secret))
  const { set = [] } = found.chart
  return {
    ...found,
    added: replaced(found.added),
    manifests: found.manifests.map((manifest) => ({ ...manifest, object: replaced(manifest.object) })),
    steps: replaced(found.steps),
    chart: { ...found.chart, set: set.map((pair) => knownSecrets.mask(pair, true, (copy) => standIns.forCopy(copy))) }
  }
}

const scenarioText = (
  path: string,
  { broken, input, plan }: Counterexample["trial"],
  given: ControllerInput,
  keepsSecretValues: boolean
): string => {
  const { faults, seed, workload } = plan
  const { application, initial, isGenerated } = workload
  const unchanged = initial.filter((object) => given.samples.includes(object) && given.sources.has(subjectOf(object)))
  const left = given.samples.filter((sample) => !unchanged.includes(sample))
  const isSame = ({ kind, metadata }: ScriptObject, sample: ScriptObject): boolean =>
    kind === sample.kind &&
    metadata.name === sample.metadata.name &&
    (metadata.namespace ?? sample.metadata.namespace) === sample.metadata.namespace
  const own = (ids: ReadonlyArray<string> = []): ReadonlyArray<string> => ids.filter((id) => id.startsWith("operator."))
  const later = workload.steps.flatMap((step) => (step.type === "apply" ? (step.objects ?? []) : []))
  const counterexample: ControllerCounterexample = {
    ...given,
    application: { objects: [...application.objects, ...initial, ...later] },
    steps: workload.steps,
    checks: isGenerated ? {} : { ...workload.checks, requires: input.script!.requires ?? [] },
    ...(isGenerated && {
      properties: undefined,
      choice: { only: own(given.choice.only), skip: own(given.choice.skip) }
    }),
    isKept: ({ object }) => !left.some((sample) => isSame(object, sample)),
    added: [...application.objects, ...initial].filter(
      (object) => !given.application.objects.includes(object) && !unchanged.includes(object)
    ),
    broken,
    faults,
    seed
  }
  return controllerScenarioText(path, keepsSecretValues ? counterexample : withScenarioStandIns(counterexample, given))
}

export interface Context {
  readonly input: ControllerInput
  readonly campaign: Campaign
  readonly flags: ControllerFlags
  readonly out: OutputDirectory
}

/** The files are private, because they hold the controller's objects and its log. */
export const writtenFinding = (found: Counterexample, context: Context): Finding => {
  const { campaign, input: given, out } = context
  const { broken, input, plan } = found.trial
  const paths = out.pathsFor(broken.id)
  const trace = writtenIfPossible(paths.trace, () => {
    // The trace is about its first violation, which must not be one of Plimsoll's own.
    const { choice } = plan.workload
    const skip = [...(choice.skip ?? []), ...found.trial.ownViolations.map((own) => own.broken.id)]
    const checks = trialChecks({ ...plan.workload, choice: { ...choice, skip } }, input.script!)
    const repeat = replayCommand(repeatedFiles.scenario, plan, context)
    const about = { why: "a trial of a controller", repeat, ...aboutChecks({ ...choice, skip }) }
    const stored = out.storable(input)
    const { result, text } = record(stored, checks, about)
    if (stored !== input && !result.all.some(({ id }) => id === broken.id)) warn(standInDifference(paths.trace))
    writeText(paths.trace, text, true)
  })
  const scenario = writtenIfPossible(paths.scenario, () => {
    writeText(paths.scenario, scenarioText(paths.scenario, found.trial, given, out.keepsSecretValues), true)
  })
  const sources = broken.objects.map((object, index) =>
    sourceOf(given, refText(object), index === 0 ? broken.field : undefined)
  )
  return {
    ...findingOf(broken),
    // The field is that of the first object.
    ...(sources[0] === undefined && sources.some(Boolean) && { field: undefined }),
    source: sources.find(Boolean),
    steps: stepsWithFaults(plan, { ...given, samples: [...given.samples, ...campaign.baseline.samples] }),
    details: detailsOf(found, [...(campaign.tally.alsoSeen.get(causeOf(broken)) ?? [])]),
    runs: found.count,
    trace,
    scenario,
    ...(trace !== undefined && writePageBeside(trace)),
    replay: scenario && replayCommand(scenario, plan, context)
  }
}
