/** Plays a scenario under some seeds, and describes the result. `run` and the library's `scenario()` share it. */
import { basename, join } from "node:path"
import type { Line } from "#model/events.ts"
import type { Finding } from "#properties/harness/application.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { runInputFor } from "#properties/harness/application/run-input.ts"
import { type Outcome, runTrial } from "#properties/harness/application/trial.ts"
import { Cases } from "#properties/harness/check/cases.ts"
import type { Choice } from "#properties/harness/check/selection.ts"
import { refuseInvalid } from "#properties/harness/modes/manifests/run.ts"
import {
  findingRows, findingText, type Labelled, sourceOf, stepLines
} from "#properties/harness/modes/manifests/manifests-report.ts"
import { writeTrace } from "#properties/harness/modes/manifests/worker.ts"
import { BadInput, fileNameOf, type Verdict } from "#properties/harness/report/outcome.ts"
import { blameUser, loadChoice } from "#properties/harness/modes/user-properties.ts"
import { subjectOf } from "#properties/harness/run/script/apply.ts"
import type { Scenario } from "#properties/harness/scenario.ts"
import type { Property, UserProperty } from "#properties/property.ts"

export interface PlayOptions {
  readonly seed?: number | undefined
  readonly seeds: number
  readonly out: string
  readonly properties?: ReadonlyArray<UserProperty> | undefined
  /** Writes the page of a trace, and returns its path. */
  readonly writePage?: (trace: string) => string | undefined
  readonly progress?: (done: number, text: string) => void
}

export interface ScenarioFinding extends Finding {
  /** The step that failed, or else the last one that did more than wait. The deployment is step 1. */
  readonly step: { readonly number: number; readonly source: string; readonly command: string }
  /** The manifest's file and line. */
  readonly source: string | undefined
  /** The rows of `text` below the property and the message. */
  readonly rows: ReadonlyArray<Labelled>
  readonly text: string
}

export interface Played {
  readonly verdict: Verdict
  /** The seed of the first run. */
  readonly seed: number
  /** The runs end with the first violation. */
  readonly outcomes: ReadonlyArray<Outcome>
  readonly finding: ScenarioFinding | undefined
  readonly properties: ReadonlyArray<Property>
  /** The ids of the user's properties whose premise was never true. */
  readonly unchecked: ReadonlyArray<string>
  readonly undecided: ReadonlyArray<string>
}

const choiceOf = async ({ filter, modules }: Scenario, given: ReadonlyArray<UserProperty> = []): Promise<Choice> => {
  const loaded = await Promise.all(modules.map((properties) => loadChoice({ properties })))
  return { ...await loadChoice(filter), properties: [...loaded.flatMap(({ properties = [] }) => properties), ...given] }
}

const described = (finding: Finding, scenario: Scenario, isOneOfMany: boolean): ScenarioFinding => {
  const { broken: { id, line }, field, outcome: { began_ms }, seed, steps, subject } = finding
  const index = line !== undefined && id === "app.step-succeeds" ? Number(line.entity)
    : 1 + steps.slice(0, began_ms.length - 1).findLastIndex(({ type }) => type !== "settle" && type !== "advance")
  const applied = scenario.origins.slice(0, began_ms.length).flatMap(({ manifests }) => manifests)
  const sources = new Map([...scenario.sources, ...applied.map((one) => [subjectOf(one.object), one] as const)])
  const step = { number: index + 1, source: `${scenario.file}:${scenario.origins[index]!.line}`,
    command: stepLines(finding, scenario.files)[index]! }
  const rows = findingRows(finding, { sources }, scenario.files,
    ["Scenario", `${step.source}  step ${step.number}`],
    ...isOneOfMany ? [["Seed", `${seed}; repeat this run alone with --seed ${seed}`] as const] : [])
  return { ...finding, step, source: sourceOf({ sources }, subject, field), rows, text: findingText(finding, rows) }
}

/** These may go on after the last step has returned. */
const mayGoOn: ReadonlySet<string> = new Set(["setImage", "scale", "drain", "upgrade"])

/** A run ends all faults at its time limit, even if a step has not returned. The later steps then prove nothing. */
const unfinished = (lines: ReadonlyArray<Line>, { file, origins, steps }: Scenario): ReadonlyArray<string> => {
  const end = lines.findIndex(({ event }) => event.type === "phase.began" && event.phase === "healed")
  const events = lines.slice(0, end).filter(({ chart }) => chart === "run.step")
  const last = Number(events.findLast(({ event }) => event.type === "step.began")?.entity ?? 0)
  const hasReturned = mayGoOn.has(steps[last - 1]?.type ?? "")
    || events.some(({ entity, event }) => event.type === "step.ended" && Number(entity) === last)
  return end < 0 || (last === steps.length && hasReturned) ? []
    : [`the step at ${file}:${origins[last]!.line} never returned; a fault may keep it from the API server`]
}

/** Rejects with BadInput. */
export const playScenario = async (scenario: Scenario, options: PlayOptions): Promise<Played> => {
  const { application, checks, file, steps } = scenario
  const { out, progress, seed: first = scenario.seed, seeds } = options
  if (scenario.controllerFaults !== undefined) {
    throw new BadInput({ message: `${scenario.file} is about a controller: use plimsoll check -f FILE -- COMMAND` })
  }
  const choice = await choiceOf(scenario, options.properties)
  const { properties } = scriptChecks(checks, choice)
  if (steps.some((step) => "select" in step) && !properties.some(({ id }) => id === "app.step-succeeds")) {
    throw new BadInput({ message: `${file}: "only" or "skip" leaves out app.step-succeeds, which checks the steps` })
  }
  const given = new Set(choice.properties?.map(({ id, name }) => id ?? name))
  const own = properties.filter(({ id }) => given.has(id) || id.startsWith("expect."))
  const [outcomes, cases] = [[] as Array<Outcome>, new Cases()]
  let finding: ScenarioFinding | undefined
  for (let seed = first; outcomes.length < seeds && finding === undefined; seed++) {
    progress?.(outcomes.length / seeds, `seed ${seed}`)
    const [input, lines] = [runInputFor(application, steps, seed, checks), [] as Array<Line>]
    const outcome = runTrial(input, { choice, record: (line) => void lines.push(line) })
    refuseInvalid(outcome, scenario)
    blameUser(outcome.violations.map(({ broken }) => broken), { properties: own })
    outcomes.push({ ...outcome, undecided: [...unfinished(lines, scenario), ...outcome.undecided] })
    cases.add(outcome.cases)
    const [violation] = outcome.violations
    if (violation !== undefined) {
      const name = fileNameOf(basename(file).replace(/(?:\.scenario)?\.(?:ya?ml|json)$/, ""))
      const trace = join(out, `${name}-seed-${seed}.ndjson`)
      writeTrace(trace, `plimsoll run ${file} found it with --seed ${seed}`, input, lines, violation.broken)
      finding = described({ ...violation, steps, seed, requires: checks.requires ?? [], before: steps.length,
        isMinimal: true, outcome, trace, page: options.writePage?.(trace) }, scenario, seeds > 1)
    }
    await new Promise((resolve) => setImmediate(resolve))
  }
  const counts = cases.counts()
  const undecided = finding !== undefined ? [] : [...new Set(outcomes.flatMap((one) => one.undecided))].slice(0, 3)
  return {
    verdict: finding?.broken.kind ?? (undecided.length > 0 ? "unknown" : "held"), seed: first, outcomes, finding,
    properties, undecided,
    unchecked: finding !== undefined ? [] : own.map(({ id }) => id).filter((id) => (counts[id]?.premises ?? 0) === 0)
  }
}
