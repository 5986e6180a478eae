/** plimsoll run: plays a scenario file, and reports the result as text, JSON and JUnit XML. */
import { existsSync } from "node:fs"
import { hasSecret } from "#properties/harness/application/objects.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import { trialsIndex } from "#properties/harness/modes/manifests/manifests-index.ts"
import { factsText, listed, stepLines } from "#properties/harness/modes/manifests/manifests-report.ts"
import { exitCodes, probeFile, writeText } from "#properties/harness/report/outcome.ts"
import { type Played, playScenario } from "#properties/harness/modes/scenario/play.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import { count, duration, plural, verdictLine } from "#properties/harness/report/terminal.ts"
import { writeIndex, writePageBeside } from "#properties/harness/report/write-pages.ts"
import { readScenario, type Scenario } from "#properties/harness/scenario.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export interface RunFlags {
  readonly file: string
  readonly seed: number | undefined
  readonly seeds: number
  readonly properties: string | undefined
  readonly allProperties: boolean
  readonly out: string | undefined
  readonly junit: string | undefined
  readonly json: boolean
}

const knownDefectsOf = ({ outcomes }: Played) => [...new Map(outcomes.flatMap(({ workarounds }) => workarounds)
  .map(({ reference, subject }) => [subject, { subject, reference }])).values()]

const factsOf = (played: Played, scenario: Scenario, wall_ms: number): ReadonlyArray<Fact> => {
  const { finding, outcomes, properties, seed, unchecked, undecided } = played
  const { application: { objects, topology: { workers } }, notes, notSimulated, steps } = scenario
  const seeds = outcomes.length === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + outcomes.length - 1}`
  const zones = new Set(workers.map(({ zone }) => zone))
  return [
    ["Cluster", `${plural(workers.length, "node")} in ${plural(zones.size, "zone")}, `
      + plural(objects.length, "object"), ...notes],
    ["Runs", `${count(outcomes.length)} (${seeds}): the deployment and ${plural(steps.length, "step")}`],
    ["Simulated", `${duration(outcomes.reduce((sum, one) => sum + one.virtual_ms, 0))} in ${duration(wall_ms)}`],
    ...listed("Checked",
      finding !== undefined ? [] : [plural(properties.length - unchecked.length, "property", "properties")]),
    ...listed("Not checked", [...unchecked.map((id) => `${id}: it selected nothing`), ...notSimulated]),
    ...listed("Known defect", knownDefectsOf(played).map(({ reference, subject }) =>
      `the player deleted a stuck pod of ${subject} after the rollback of a bad image (${reference})`)),
    ...listed("Inconclusive", undecided)
  ]
}

const sentenceOf = ({ finding, undecided }: Played): string =>
  finding === undefined ? undecided[0] ?? "every step succeeded, and no property was violated"
    : finding.broken.id === "app.step-succeeds" ? `the step at ${finding.step.source} failed`
    : `${finding.broken.id} does not hold`

const defaultOut = "plimsoll-out"

/** A scenario without a violation creates no directory unless --out names one, but it replaces an earlier index. */
const writeScenarioIndex = (
  played: Played, scenario: Scenario, facts: ReadonlyArray<Fact>, { file, ...given }: RunFlags
): string | undefined => {
  const { finding, outcomes, properties, seed, verdict } = played
  const { out = defaultOut } = given
  if (finding === undefined && given.out === undefined && !existsSync(out)) return undefined
  return writeIndex(out, () => ({
    ...trialsIndex({ out, outcomes, properties, findings: finding === undefined ? [] : [[finding, finding.rows]],
      module: given.properties ?? scenario.modules[0] }),
    verdict, sentence: sentenceOf(played), facts, command: commandText(["run", file], { ...given, seed })
  }), hasSecret(scenario.application.objects, scenario.steps))
}

const jsonOf = (played: Played, scenario: Scenario, wall_ms: number): object => {
  const { finding, outcomes, properties, ...rest } = played
  const findings = (finding === undefined ? [] : [finding]).map((one) => {
    const { broken: { at_ms, id, kind, message, says }, field, outcome, seed, source, step, subject, trace } = one
    return { id, kind, says, message, at_ms, subject, field, source, seed, step,
      commands: stepLines(one, scenario.files), trace, page: one.page, problems: outcome.problems }
  })
  return { ...rest, runs: outcomes.length, properties: properties.map(({ id }) => id), findings,
    knownDefects: knownDefectsOf(played), notes: scenario.notes, notSimulated: scenario.notSimulated, wall_ms }
}

/** A run ends at its first violation, so the other properties are then reported as skipped. */
const junitOf = ({ finding, properties, seed, unchecked, undecided }: Played, { file }: Scenario): string => {
  const failed = (finding === undefined ? [] : [finding]).map(({ broken: { id, kind, message }, text }): Case => ({
    name: id, group: kind,
    outcome: { as: kind === "crash" ? "error" : "failure", message: message.split("\n")[0]!, text }
  }))
  const others = properties.filter(({ id }) => id !== finding?.broken.id).map(({ id, kind, says }): Case => {
    const why = finding !== undefined ? "the run ended at a violation" : unchecked.includes(id) && "it selected nothing"
    return { name: id, group: kind, properties: { says },
      ...why !== false && { outcome: { as: "skipped", message: why, text: "" } } }
  })
  const doubts = undecided.map((message): Case =>
    ({ name: "the run is conclusive", group: "scenario", outcome: { as: "error", message, text: message } }))
  return document(`plimsoll run ${file} --seed ${seed}`, [...failed, ...others, ...doubts])
}

/** Resolves to the exit code. */
export const runScenario = async (given: RunFlags): Promise<number> => {
  const began_ms = performance.now()
  const { file, json, junit, out = defaultOut, seed, seeds } = given
  const scenario = readScenario(file, given)
  if (junit !== undefined) probeFile(junit)
  const progress = new Progress()
  const played = await playScenario(scenario, { seed, seeds, out, writePage: writePageBeside,
    progress: (done, text) => progress.update(done, text) }).finally(() => progress.clear())
  const wall_ms = performance.now() - began_ms
  if (junit !== undefined) writeText(junit, junitOf(played, scenario))
  const facts = factsOf(played, scenario, wall_ms)
  const index = writeScenarioIndex(played, scenario, facts, given)
  console.log(json ? JSON.stringify({ ...jsonOf(played, scenario, wall_ms), index })
    : [played.finding?.text ?? [], factsText(facts, index), verdictLine(played.verdict, sentenceOf(played))].flat()
      .join("\n\n"))
  return exitCodes[played.verdict]
}
