/** plimsoll check --without: drives a real component with generated workloads and faults, and checks it. */
import { rmSync } from "node:fs"
import { setTimeout } from "node:timers/promises"
import type { Replaceable } from "#model/events/replaceable.ts"
import { properties } from "#properties/all.ts"
import { Cases } from "#properties/harness/check/cases.ts"
import { select } from "#properties/harness/check/selection.ts"
import type { CheckFlags } from "#properties/harness/modes/check-flags.ts"
import { headerOf, judging } from "#properties/harness/modes/checks.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { BadInput, exitCodes, probeDirectory } from "#properties/harness/report/outcome.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import { replacedReport, replacedRows } from "#properties/harness/modes/component/replaced-report.ts"
import { count, duration, plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import { loadChoice } from "#properties/harness/modes/user-properties.ts"
import { violationText } from "#properties/harness/report/violation.ts"
import { generateComponentRun } from "#properties/harness/generators/component-runs.ts"
import { describeFileError } from "#properties/harness/read/files/bad-input.ts"
import type { Broken, Options, Verdict } from "#properties/harness/run.ts"
import { playComponentRun } from "#properties/harness/serve/component-run.ts"
import { componentNamed } from "#properties/harness/serve/without.ts"
import { externalOnly } from "#properties/replaced.ts"

const defaultRuns = 3
/** No further run begins with less time left. */
const run_min_ms = 30_000
/** Runs that begin together would make each other's processes slow to start. */
const stagger_ms = 5_000

/** One entry of `runs` in the JSON output. */
interface Ran {
  readonly index: number
  readonly about: string
  readonly isQuiescent: boolean
  readonly isInterrupted: boolean
  readonly undecided: ReadonlyArray<string>
  readonly requests: number
  readonly lines: number
  readonly clusterFaults: number
  readonly processFaults: number
  readonly violations: ReadonlyArray<Pick<Broken, "id" | "kind" | "says" | "message" | "at_ms">>
  readonly trace: string
}

class ComponentCampaign {
  readonly runs: Array<Ran> = []
  readonly own = new Cases()
  readonly others = new Cases()
  readonly began_ms = performance.now()
  readonly #given: CheckFlags
  readonly #seed: number
  readonly #component: Replaceable
  readonly #checks: Options
  readonly #selected: ReadonlySet<string>
  readonly #stop = new AbortController()
  readonly #progress = new Progress()
  readonly #reported = new Set<string>()
  #begun = 0

  constructor(given: CheckFlags, seed: number, checks: Options, selected: ReadonlySet<string>) {
    this.#given = given
    this.#seed = seed
    this.#component = componentNamed(given.without!)
    this.#checks = checks
    this.#selected = selected
  }

  /** Rejects only after every process has ended. */
  async run(signal: AbortSignal): Promise<void> {
    const { jobs = 1, minutes = Infinity } = this.#given
    const runs = this.#given.runs ?? (minutes === Infinity ? defaultRuns : Infinity)
    const stop = (): void => this.#stop.abort()
    if (signal.aborted) stop()
    signal.addEventListener("abort", stop)
    const timer = setInterval(() => this.#progress.update(
      Math.max(this.runs.length / runs, (performance.now() - this.began_ms) / (minutes * 60_000)),
      `${plural(this.runs.length, "run")} done, ${this.#begun - this.runs.length} in progress, ${
        plural(this.#reported.size, "violation")}`), 250)
    const ended = await Promise.allSettled(Array.from({ length: Math.min(jobs, runs) }, (_, job) =>
      this.#work(job, runs, this.began_ms + minutes * 60_000).catch((error: unknown) => {
        stop()
        throw error
      })))
    clearInterval(timer)
    this.#progress.clear()
    for (const one of ended) if (one.status === "rejected") throw one.reason
    this.runs.sort((a, b) => a.index - b.index)
  }

  async #work(job: number, runs: number, end_ms: number): Promise<void> {
    const { signal } = this.#stop
    await setTimeout(job * stagger_ms, undefined, { signal }).catch(() => {})
    while (!signal.aborted && this.#begun < runs && (this.#begun === 0 || end_ms - performance.now() >= run_min_ms)) {
      await this.#play(this.#begun++, end_ms - performance.now())
    }
  }

  async #play(index: number, limit_ms: number): Promise<void> {
    const [{ about, command, out }, component] = [this.#given, this.#component]
    const run = generateComponentRun(this.#seed, index, component, { about, limit_ms })
    const name = `${component}-${this.#seed}-${index}`
    rmSync(`${out}/${name}.ndjson`, { force: true })
    const { cases, files, input, processFaults, replacedCases, requests, result } = await playComponentRun(run, {
      component, command, out, name, checks: this.#checks, signal: this.#stop.signal,
      onViolation: (broken) => this.#onViolation(broken, index) })
    const violations = result.all.filter((broken) => this.#counts(broken))
    files.finish(headerOf(input, violations[0], { why: `run ${index} of plimsoll check --without ${component}` }))
    this.own.add({ ...replacedCases, "operator.keeps-running": { premises: 1, exempted: {} } })
    this.others.add(cases)
    this.runs.push({ index, about: run.about, isQuiescent: result.rested, isInterrupted: input.stop_ms !== undefined,
      undecided: result.undecided, requests, lines: result.counts.lines, processFaults, trace: files.trace,
      clusterFaults: Object.values(result.counts.faults).reduce((a, b) => a + b, 0),
      violations: violations.map(({ at_ms, id, kind, message, says }) => ({ id, kind, says, message, at_ms })) })
  }

  #counts({ id, kind }: Broken): boolean {
    return kind === "crash" || this.#selected.has(id)
  }

  #onViolation(broken: Broken, index: number): void {
    if (!this.#counts(broken) || this.#reported.has(broken.id)) return
    this.#reported.add(broken.id)
    this.#progress.clear()
    const say = this.#given.json ? console.error : console.log
    say(`${violationText(broken, ["Run", `${index}, at ${duration(broken.at_ms)}`]).join("\n")}\n`)
    if (this.#given.failFast) this.#stop.abort()
  }
}

const conclusionOf = (runs: ReadonlyArray<Ran>): readonly [Verdict, string] => {
  const violations = runs.flatMap((one) => one.violations)
  const [first, ids] = [violations[0], new Set(violations.map(({ id }) => id))]
  if (first !== undefined) {
    return [first.kind, `${first.id} does not hold${ids.size === 1 ? "" : `, nor do ${ids.size - 1} more`}`]
  }
  const complete = runs.filter(({ isInterrupted }) => !isInterrupted)
  const [undecided] = complete.flatMap((one) => one.undecided)
  return complete.length === 0 ? ["unknown", "stopped before a run was complete"]
    : undecided === undefined ? ["held", "no property was violated"] : ["unknown", undecided]
}

const runRows = (runs: ReadonlyArray<Ran>, seed: number, wall_ms: number): ReadonlyArray<string> => {
  const sum = (of: (ran: Ran) => number | boolean): number => runs.reduce((all, one) => all + Number(of(one)), 0)
  const interrupted = sum((one) => one.isInterrupted)
  return [
    row("Runs", `${runs.length} (seed ${seed}) in ${duration(wall_ms)}${
      interrupted === 0 ? "" : `; ${interrupted} interrupted`}`),
    row("Quiescence", `reached in ${sum((one) => one.isQuiescent)} of ${plural(runs.length, "run")}`),
    row("Requests", `${count(sum((one) => one.requests))} of the process, among ${
      plural(sum((one) => one.lines), "event")}`),
    row("Faults", `${count(sum((one) => one.clusterFaults))} in the cluster; ${
      count(sum((one) => one.processFaults))} kills and pauses of the process`)
  ]
}

const traceRows = (runs: ReadonlyArray<Ran>): ReadonlyArray<string> => {
  const failed = runs.filter(({ violations }) => violations.length > 0)
  const shown = failed[0] ?? runs[0]
  return [
    ...failed.map(({ trace, violations }) => row("Violated", `${trace}:`, ...violations.map(({ id }) => `  ${id}`))),
    ...shown === undefined ? [] : [row("Replay", commandText(["replay", shown.trace], {})),
      row("Explain", commandText(["show", shown.trace], { why: failed.length > 0 }))]
  ]
}

/** Resolves to the exit code. */
export const checkComponent = async (given: CheckFlags, seed: number, signal: AbortSignal): Promise<number> => {
  const [component, choice] = [componentNamed(given.without!), await loadChoice(given)]
  const { ids } = select([...properties, ...externalOnly], choice)
  // The properties decide when a run ends, so a replay must have the same. --only and --skip filter the report.
  const campaign =
    new ComponentCampaign(given, seed, judging(undefined, { properties: choice.properties }).options, ids)
  probeDirectory(given.out)
  await campaign.run(signal).catch((error: NodeJS.ErrnoException) => {
    throw error.syscall === undefined ? error
      : new BadInput({ message: `cannot write to ${given.out}: ${describeFileError(error)}` })
  })
  const [{ runs }, wall_ms] = [campaign, Math.round(performance.now() - campaign.began_ms)]
  const violated = new Set(runs.flatMap(({ violations }) => violations.map(({ id }) => id)))
  const replaced = replacedReport(component, campaign.own.counts(), violated, ids)
  const otherProperties =
    Object.entries(campaign.others.counts()).filter(([id, { premises }]) => premises > 0 && ids.has(id)).length
  const [verdict, sentence] = conclusionOf(runs)
  console.log(given.json ? JSON.stringify({ verdict, seed, wall_ms, runs, replaced, otherProperties }) : [
    ...runRows(runs, seed, wall_ms), ...replacedRows(replaced, given.verbose),
    row("Cluster", `the charts, and ${otherProperties} properties of the simulated components`),
    ...traceRows(runs), "", verdictLine(verdict, sentence)
  ].join("\n"))
  return exitCodes[verdict]
}
