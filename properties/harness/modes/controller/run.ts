/** plimsoll check -f FILE -- COMMAND: reads the workload, runs the campaign, and writes the files of each finding. */
import { existsSync, statSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join } from "node:path"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { parseFaults, parseRequirements } from "#properties/harness/application/flags.ts"
import { prepare, type Prepared } from "#properties/harness/application/prepare.ts"
import type { CheckFlags } from "#properties/harness/modes/check-flags.ts"
import { refuseInvalid } from "#properties/harness/modes/manifests/run.ts"
import { record } from "#properties/harness/modes/checks.ts"
import { reportOperator, type WrittenFinding } from "#properties/harness/modes/controller/report.ts"
import {
  BadInput, exitCodes, fileNameOf, probeDirectory, probeFile, writeText
} from "#properties/harness/report/outcome.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import { blameUser, loadChoice } from "#properties/harness/modes/user-properties.ts"
import { writePageBeside } from "#properties/harness/report/write-pages.ts"
import { checkOperator, type Finding } from "#properties/harness/operator.ts"
import { recreation, type Workload } from "#properties/harness/operator/workload.ts"
import { readClusterDescription } from "#properties/harness/read/cluster-description.ts"
import { readDocuments } from "#properties/harness/read/files/decode.ts"
import { isMapping } from "#properties/harness/read/files/documents.ts"
import { readManifests } from "#properties/harness/read/manifests.ts"
import { readScenario } from "#properties/harness/scenario.ts"
import { type ControllerFault, type FaultType, faultTypes } from "#properties/harness/scenario/controller-faults.ts"
import { controllerScenarioText, type Origin } from "#properties/harness/scenario/write.ts"

const defaultQuiet_s = 2
/** ASSUMED: a trial waits for about two thirds of its time. */
const trialsPerCore = 3

interface Read extends Prepared, Pick<Workload, "steps" | "checks" | "choice">, Pick<Origin, "cluster" | "manifests"> {
  readonly faults: ReadonlyArray<ControllerFault> | undefined
  readonly seed: number | undefined
  /** As arguments of `kubectl apply`. */
  readonly files: string
  readonly properties: string | undefined
  readonly namespace: string | undefined
  readonly source: string | undefined
}

const isScenario = (path: string): boolean => {
  const value = path !== "-" && existsSync(path) && statSync(path).isFile() ? readDocuments(path)[0]?.value : undefined
  return isMapping(value) && !("apiVersion" in value) && ("manifests" in value || "steps" in value)
}

const fromScenario = async (given: CheckFlags, path: string): Promise<Read> => {
  const other = given.filename.length > 1 ? "-f" : (["namespace", "cluster"] as const).find((key) => given[key])
  if (other !== undefined) throw new BadInput({ message: `${path} is a scenario, so it says what ${other} would` })
  const scenario = readScenario(path, given)
  const { checks, filter, modules } = scenario
  const loaded = await Promise.all(modules.map((properties) => loadChoice({ properties })))
  const own =
    await loadChoice({ only: [...filter.only ?? [], ...given.only], skip: [...filter.skip ?? [], ...given.skip] })
  return { ...scenario, faults: scenario.controllerFaults, properties: modules[0], source: path,
    seed: scenario.controllerFaults && scenario.seed, manifests: [...scenario.sources.values()],
    checks: { ...checks, requires: [...new Set([...checks.requires ?? [], ...requiredBy(given)])] },
    choice: { ...own, properties: loaded.flatMap(({ properties = [] }) => properties) } }
}

const requiredBy = ({ expect }: CheckFlags) =>
  [...new Set(parseRequirements(expect, parseFaults()).map(({ name }) => name))]

/** Without a scenario, the custom objects are created, deleted and created again. */
const fromManifests = async (given: CheckFlags): Promise<Read> => {
  const notes: Array<string> = []
  const manifests = await readManifests(given.filename, (note) => notes.push(note))
  const cluster = given.cluster === undefined ? undefined : readClusterDescription(given.cluster)
  const prepared = prepare(manifests, { namespace: given.namespace, cluster })
  return { ...prepared, notes: [...notes, ...prepared.notes], manifests, cluster,
    steps: recreation(prepared.application),
    faults: undefined, seed: undefined, files: given.filename.map((file) => `-f ${file}`).join(" "),
    checks: { requires: requiredBy(given), checksCluster: given.allProperties }, properties: given.properties,
    choice: await loadChoice(given), namespace: given.namespace, source: undefined }
}

const typesIn = (text = "all"): ReadonlyArray<FaultType> =>
  text.split(",").map((word) => word.trim()).flatMap((word) => {
  if (word === "all" || word === "none") return word === "all" ? faultTypes : []
  if (faultTypes.includes(word as FaultType)) return word as FaultType
  throw new BadInput({ message: `--faults ${word}: with a controller, expected none or a list of ${
    faultTypes.join(", ")}` })
})

/** The files may hold the Secrets that the controller wrote, and its log. */
const written = (finding: Finding, before: ReadonlyArray<Finding>, read: Read, out: string): WrittenFinding => {
  const { broken, input, plan: { faults, seed, workload } } = finding.trial
  const number = 1 + before.filter(({ trial }) => trial.broken.id === broken.id).length
  const base = join(out, fileNameOf(broken.id) + (number === 1 ? "" : `-${number}`))
  const [trace, scenario] = [`${base}.ndjson`, `${base}.scenario.yaml`]
  writeText(trace, record(input, scriptChecks(input.script!, read.choice), { why: "a trial of a controller" }).text,
    true)
  writeText(scenario, controllerScenarioText(scenario, { ...read, ...workload, broken, faults, seed }), true)
  return { ...finding, trace, scenario, page: writePageBeside(trace) }
}

/** Resolves to the exit code. */
export const checkController = async (given: CheckFlags, drawnSeed: number, signal: AbortSignal): Promise<number> => {
  const began_ms = performance.now()
  const { command, failFast, minutes = Infinity, out, quietSeconds = defaultQuiet_s, runs = Infinity } = given
  if (process.platform === "win32") throw new BadInput({ message: "checking a controller needs POSIX signals" })
  if (!(quietSeconds >= 0.1)) throw new BadInput({ message: `--quiet-seconds ${quietSeconds}: must be at least 0.1` })
  const types = typesIn(given.faults)
  const scenario = given.filename.find(isScenario)
  const read = scenario === undefined ? await fromManifests(given) : await fromScenario(given, scenario)
  const skipped = read.notSimulated.find((one) => one.startsWith("skipped"))
  if (skipped !== undefined) throw new BadInput({ message: `${
    skipped.replace(/^skipped, because /, "")}; add it with -f` })
  const { application, checks, choice, faults, steps } = read
  const { properties } = scriptChecks({ ...checks, isLive: true }, choice)
  probeDirectory(out)
  if (given.junit !== undefined) probeFile(given.junit)
  const [seed, progress] = [given.seed ?? read.seed ?? drawnSeed, new Progress()]
  const campaign = await checkOperator({
    workload: { application, steps, checks, choice, command, quiet_ms: quietSeconds * 1_000,
      skipsTime: !given.realTime },
    seed, types, faults, failFast, signal, trials_max: runs, limit_ms: minutes * 60_000,
    shrink_ms: given.shrinkSeconds * 1_000, width: given.jobs ?? trialsPerCore * Math.min(4, availableParallelism()),
    progress: (done, text) => progress.update(done, text)
  }).finally(() => progress.clear())
  refuseInvalid(campaign.first, read)
  blameUser(campaign.findings.map(({ trial }) => trial.broken), choice)
  return exitCodes[reportOperator({ ...campaign,
    findings: campaign.findings.map((one, i, all) => written(one, all.slice(0, i), read, out)),
    seed,
    properties, files: read.files, notes: read.notes, isInterrupted: signal.aborted,
    wall_ms: performance.now() - began_ms }, given)]
}
