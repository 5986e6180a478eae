/** plimsoll check -f: reads the manifests, runs the campaign, and reports the result. */
import { availableParallelism } from "node:os"
import { join } from "node:path"
import { checkApplication, type Finding, type Result } from "#properties/harness/application.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { parseFaults, parseRequirements } from "#properties/harness/application/flags.ts"
import { hasSecret, templateOf } from "#properties/harness/application/objects.ts"
import { prepare, type Prepared } from "#properties/harness/application/prepare.ts"
import type { Outcome } from "#properties/harness/application/trial.ts"
import { Cases } from "#properties/harness/check/cases.ts"
import type { CheckFlags } from "#properties/harness/modes/check-flags.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import { resilienceIndex, trialsIndex } from "#properties/harness/modes/manifests/manifests-index.ts"
import {
  factsText, findingRows, findingText, listed, resilienceText, sourceOf, stepLines
} from "#properties/harness/modes/manifests/manifests-report.ts"
import { runnerOf } from "#properties/harness/modes/manifests/worker.ts"
import {
  BadInput, exitCodes, fileNameOf, probeDirectory, probeFile, type Verdict, writeText
} from "#properties/harness/report/outcome.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import { count, duration, plural, verdictLine } from "#properties/harness/report/terminal.ts"
import { blameUser, loadChoice } from "#properties/harness/modes/user-properties.ts"
import { writeIndex, writePageBeside } from "#properties/harness/report/write-pages.ts"
import { readClusterDescription } from "#properties/harness/read/cluster-description.ts"
import { readManifests } from "#properties/harness/read/manifests.ts"
import { type Origin, scenarioText } from "#properties/harness/scenario/write.ts"
import { type KnownDefect, knownDefects as allDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/property.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

const defaultRuns = 20

/** Throws BadInput with the file, the line and the API server's message for each refused object. */
export const refuseInvalid = (
  { rejections }: Pick<Outcome, "rejections">, prepared: Pick<Prepared, "sources">
): void => {
  if (rejections.length === 0) return
  throw new BadInput({ message: rejections.map(({ message, subject }) => {
    const field = /unknown field "([^"]+)"|is invalid: \[?([^\s:]+)|Go struct field \w*\.(\S+)/.exec(message)
      ?.slice(1).find((one) => one !== undefined)
    return `${sourceOf(prepared, subject, field) ?? subject}: ${message}`
  }).join("\n") })
}

interface Summary extends Result {
  readonly verdict: Verdict
  readonly seed: number
  readonly properties: ReadonlyArray<Property>
  /** The ids of the user's properties whose premise was never true. */
  readonly unchecked: ReadonlyArray<string>
  readonly undecided: ReadonlyArray<string>
  readonly knownDefects: ReadonlyArray<KnownDefect & { readonly count: number; readonly subjects: Array<string> }>
  readonly wall_ms: number
}

const knownDefectsOf = (outcomes: ReadonlyArray<Outcome>): Summary["knownDefects"] => allDefects.flatMap((defect) => {
  const met = outcomes.flatMap(({ workarounds }) => workarounds).filter(({ reference }) => reference === defect.source)
  return met.length === 0 ? [] : { ...defect, count: met.length, subjects: [...new Set(met.map((one) => one.subject))] }
})

const factsOf = (summary: Summary, { application, notes, notSimulated }: Prepared): ReadonlyArray<Fact> => {
  const { objects, topology } = application
  const { generated, knownDefects, outcomes, properties, seed, unchecked, undecided } = summary
  const virtual_ms = outcomes.reduce((sum, one) => sum + one.virtual_ms, 0)
  const zones = new Set(topology.workers.map(({ zone }) => zone))
  const runs = outcomes.length === 1 ? "the deployment alone"
    : `the deployment, ${plural(outcomes.length - 1 - generated, "single disruption")}, ${count(generated)} generated`
  return [
    ["Cluster", `${plural(topology.workers.length, "node")} in ${plural(zones.size, "zone")}, `
      + plural(objects.length, "object"), ...notes],
    ["Runs", `${count(outcomes.length)} (seed ${seed}): ${runs}`],
    ["Simulated", `${duration(virtual_ms)} in ${duration(summary.wall_ms)}`],
    ["Checked", plural(properties.length - unchecked.length, "property", "properties")],
    ...listed("Not checked", [...unchecked.map((id) => `${id}: it selected nothing`), ...notSimulated]),
    ...listed("Known defect", knownDefects.map(({ says, source, subjects }) =>
      `${source}, in ${subjects.join(", ")}: ${says}; the pod was deleted`)),
    ...listed("Not shown", summary.omitted === 0 ? [] : [`${plural(summary.omitted, "more violation")}`]),
    ...listed("Inconclusive", undecided)
  ]
}

const sentenceOf = ({ findings, undecided, verdict }: Summary): string => {
  const ids = [...new Set(findings.map(({ broken }) => broken.id))]
  return verdict === "held" ? "no property was violated"
    : verdict === "unknown" ? undecided[0]! : `${ids.join(", ")} ${ids.length === 1 ? "does" : "do"} not hold`
}

const scenarioFile = ({ trace }: Finding): string => trace.replace(/\.ndjson$/, ".scenario.yaml")

const findingJson = (finding: Finding, prepared: Prepared, files: string): object => {
  const { broken: { at_ms, id, kind, message, says }, field, isMinimal, page, seed, steps, subject, trace } = finding
  return { id, kind, says, message, at_ms, subject, field, source: sourceOf(prepared, subject, field), seed, steps,
    commands: stepLines(finding, files), isMinimal, trace, page, scenario: scenarioFile(finding),
    problems: finding.outcome.problems }
}

const junitOf = (summary: Summary, texts: ReadonlyArray<string>): string => {
  const { findings, properties, seed, unchecked, undecided } = summary
  const failed = findings.map(({ broken: { id, kind, message } }, i): Case => ({ name: id, group: kind,
    outcome: { as: kind === "crash" ? "error" : "failure", message: message.split("\n")[0]!, text: texts[i]! } }))
  const others = properties.filter(({ id }) => !failed.some(({ name }) => name === id))
    .map(({ id, kind, says }): Case => ({ name: id, group: kind, properties: { says },
      ...unchecked.includes(id) && { outcome: { as: "skipped", message: "it selected nothing", text: "" } } }))
  const complete: Case = { name: "the campaign is complete", group: "campaign",
    ...undecided.length > 0 && { outcome: { as: "error", message: undecided[0]!, text: undecided.join("\n") } } }
  return document(`plimsoll check -f --seed ${seed}`, [...failed, ...others, complete])
}

const report = (summary: Summary, prepared: Prepared, given: CheckFlags): void => {
  const files = given.filename.map((file) => `-f ${file}`).join(" ")
  const { findings, outcomes, properties, resilience, ...rest } = summary
  const rows = findings.map((one) => [one, findingRows(one, prepared, files, ["Scenario", scenarioFile(one)])] as const)
  const texts = rows.map((one) => findingText(...one))
  if (given.junit !== undefined) writeText(given.junit, junitOf(summary, texts))
  const [{ out }, { seed, verdict }] = [given, summary]
  const [facts, sentence] = [factsOf(summary, prepared), sentenceOf(summary)]
  const index = writeIndex(out, () => ({
    ...trialsIndex({ out, outcomes, properties, findings: rows, module: given.properties }), verdict, sentence, facts,
    command: commandText(["check"], { ...given, seed }), resilience: resilienceIndex(resilience)
  }), hasSecret(prepared.application.objects))
  console.log(given.json
    ? JSON.stringify({ ...rest, runs: outcomes.length, properties: properties.map(({ id }) => id), resilience,
      findings: findings.map((one) => findingJson(one, prepared, files)), notes: prepared.notes,
      notSimulated: prepared.notSimulated, index })
    : [...texts, ...resilience.length === 0 ? [] : [resilienceText(resilience)], factsText(facts, index),
      verdictLine(verdict, sentence)].join("\n\n"))
}

const read = async (flags: CheckFlags): Promise<Prepared & Origin> => {
  const { filename, namespace } = flags
  const notes: Array<string> = []
  const manifests = await readManifests(filename, (note) => notes.push(note))
  const cluster = flags.cluster === undefined ? undefined : readClusterDescription(flags.cluster)
  const prepared = prepare(manifests, { namespace, cluster })
  return { ...prepared, flags, manifests, cluster, notes: [...notes, ...prepared.notes] }
}

/** Resolves to the exit code. */
export const checkManifests = async (given: CheckFlags, seed: number, signal: AbortSignal): Promise<number> => {
  const began_ms = performance.now()
  const { allProperties: checksCluster, jobs = Math.min(8, availableParallelism()), minutes, only, out, skip } = given
  const budget = parseFaults(given.faults)
  const requirements = parseRequirements(given.expect, budget)
  const prepared = await read(given)
  const selected = { properties: given.properties, only, skip }
  const choice = await loadChoice(selected)
  const { properties } =
    scriptChecks({ checksCluster, requires: [...new Set(requirements.map(({ name }) => name))] }, choice)
  probeDirectory(out)
  if (given.junit !== undefined) probeFile(given.junit)
  const { application } = prepared
  const runner = runnerOf({ application, checksCluster, selected }, choice, jobs)
  const progress = new Progress()
  const result = await checkApplication({
    application, seed, budget, requirements, width: jobs, run: runner.run, isStopped: () => signal.aborted,
    failFast: given.failFast,
    runs: given.runs ?? (minutes === undefined ? defaultRuns : Infinity), limit_ms: (minutes ?? Infinity) * 60_000,
    shrink_ms: given.shrinkSeconds * 1000, progress: (done, text) => progress.update(done, text),
    traceFile: (name) => `${join(out, ...name.split("/").map(fileNameOf))}.ndjson`
  }).finally(() => {
    runner.close()
    progress.clear()
  })
  const { outcomes } = result
  refuseInvalid(outcomes[0]!, prepared)
  blameUser(result.findings.map(({ broken }) => broken), choice)
  const findings = result.findings.map((one) => ({ ...one, page: writePageBeside(one.trace) }))
  for (const one of findings) {
    writeText(scenarioFile(one), scenarioText(scenarioFile(one), one, prepared), hasSecret(application.objects))
  }
  const cases = new Cases()
  for (const outcome of outcomes) cases.add(outcome.cases)
  const counts = cases.counts()
  const own = new Set(choice.properties?.map(({ id, name }) => id ?? name))
  const unchecked = properties.map(({ id }) => id).filter((id) => own.has(id) && (counts[id]?.premises ?? 0) === 0
    && !findings.some(({ broken }) => broken.id === id))
  const isEmpty = own.size === unchecked.length && !application.objects.some((one) => templateOf(one) !== undefined)
  const undecided = [...signal.aborted ? ["the campaign was interrupted"] : [],
    ...isEmpty ? ["the manifests are valid, but they run no pod, so there was nothing to check"] : [],
    ...new Set(outcomes.flatMap((one) => one.violations.length > 0 ? [] : one.undecided))].slice(0, 3)
  const verdict = findings[0]?.broken.kind ?? (undecided.length > 0 ? "unknown" : "held")
  report({ ...result, findings, verdict, seed, properties, unchecked, undecided,
    knownDefects: knownDefectsOf(outcomes), wall_ms: performance.now() - began_ms }, prepared, given)
  return exitCodes[verdict]
}
