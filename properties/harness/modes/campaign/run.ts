/** plimsoll check: validates the flags, plans the campaign, starts its workers, and reports the result. */
import { availableParallelism } from "node:os"
import type { CheckFlags } from "#properties/harness/modes/check-flags.ts"
import { CampaignProgress } from "#properties/harness/modes/campaign/progress.ts"
import { workloadOf } from "#properties/harness/modes/campaign/workload.ts"
import { commandText, flagName } from "#properties/harness/report/command-text.ts"
import { atLeast } from "#properties/harness/modes/flags.ts"
import { BadInput, exitCodes, probeDirectory, probeFile } from "#properties/harness/report/outcome.ts"
import {
  asWorker, type Plan, type Report, runWorkers, type Worker
} from "#properties/harness/modes/campaign/workers.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { checkLimit } from "#properties/harness/read/files/run-limits.ts"
import type { Bug } from "#properties/harness/strength/bugs/bug.ts"

const defaultRuns = 10
const defaultBugMinutes = 5

const loadWorker = () => import("#properties/harness/modes/campaign/worker.ts")

/** "3/8" is the third of eight shards. */
const shardOf = (text = "1/1"): { readonly index: number; readonly count: number } => {
  const [index, count] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (index === undefined || count === undefined || index < 1 || index > count) {
    throw new BadInput({ message: `--shard ${text}: expected I/N, from 1/N to N/N` })
  }
  checkLimit("shards", count, "--shard")
  return { index, count }
}

const isSelective = ({ only, properties, skip }: CheckFlags): boolean =>
  properties !== undefined || only.length + skip.length > 0

const isGiven = (value: unknown): boolean => Array.isArray(value) ? value.length > 0 : (value ?? false) !== false

const validateManifestFlags = (given: CheckFlags): void => {
  const hasManifests = given.filename.length > 0
  const misplaced = (hasManifests
    ? ["bug", "about", "shard", "selfCheck", "nodes", "pods", "machines", "podsMax", "speedup", "asJobs",
      "wholeCluster", "crashEachWrite", "input", "corpus"] as const
    : ["namespace", "cluster", "faults", "expect", "allProperties"] as const).find((key) => isGiven(given[key]))
  if (misplaced === undefined) return
  const problem = hasManifests ? "cannot be combined with -f" : "needs -f FILE"
  throw new BadInput({ message: `${flagName(misplaced)} ${problem}` })
}

const validateComponentFlags = (given: CheckFlags): void => {
  if (given.command.length === 0) {
    throw new BadInput({ message: `--without ${given.without} needs the command that takes its place, after --` })
  }
  const misplaced = (["filename", "bug", "shard", "selfCheck", "nodes", "pods", "machines", "podsMax", "speedup",
    "asJobs", "wholeCluster", "crashEachWrite", "input", "corpus", "junit", "quietSeconds", "realTime"] as const)
    .find((key) => isGiven(given[key]))
  if (misplaced === undefined) return
  throw new BadInput({ message: `${flagName(misplaced)} cannot be combined with --without` })
}

const validate = (given: CheckFlags): void => {
  if (given.without !== undefined) validateComponentFlags(given)
  else if (given.command.length > 0 && given.filename.length === 0) {
    throw new BadInput({ message: `the command ${given.command[0]} needs -f FILE with its workload, or --without` })
  }
  const timing = (["quietSeconds", "realTime"] as const).find((key) => isGiven(given[key]))
  if (timing !== undefined && given.command.length === 0) {
    throw new BadInput({ message: `${flagName(timing)} needs a controller's command, after --` })
  }
  validateManifestFlags(given)
  if (given.shard !== undefined && given.seed === undefined) {
    throw new BadInput({ message: "--shard needs --seed N: all shards of a campaign use the same seed" })
  }
  if (given.input !== undefined && given.crashEachWrite === undefined) {
    throw new BadInput({ message: "--input needs --crash-each-write CONTROLLER" })
  }
  if (given.bug !== undefined && given.crashEachWrite !== undefined) {
    throw new BadInput({ message: "--bug and --crash-each-write cannot be combined" })
  }
  if (isSelective(given) && given.crashEachWrite !== undefined) {
    throw new BadInput({ message: "--properties, --only and --skip cannot be combined with --crash-each-write" })
  }
  const fixed = (["bug", "crashEachWrite", "nodes", "pods"] as const).find((key) => isGiven(given[key]))
  if (given.corpus !== undefined && fixed !== undefined) {
    throw new BadInput({ message: `--corpus and ${flagName(fixed)} cannot be combined` })
  }
  atLeast("runs", given.runs, given.filename.length > 0 ? 0 : 1)
  atLeast("minutes", given.minutes, 0.001)
  atLeast("jobs", given.jobs, 1)
  checkLimit("jobs", given.jobs ?? 1, "--jobs")
}

const bugOf = async (id: string): Promise<Bug> => {
  const { bugs } = await import("#properties/harness/strength/bugs/catalogue.ts")
  const bug = bugs.find((one) => one.id === id.toUpperCase())
  if (bug !== undefined) return bug
  throw new BadInput({ message: `--bug ${id}: there is no such planted bug; \`plimsoll bugs --list\` names them` })
}

const planOf = (given: CheckFlags, seed: number, bug: Bug | undefined, hasWorkload: boolean): Plan => {
  const { failFast, minutes, only, out, properties, runs, selfCheck, skip } = given
  const isUnbounded = runs === undefined && minutes === undefined
  return {
    seed, out, selfCheck, failFast, bug: bug?.id, about: given.about ?? bug?.about,
    runs: hasWorkload ? 1 : isUnbounded && bug === undefined ? defaultRuns : runs,
    minutes: isUnbounded && bug !== undefined && !hasWorkload ? defaultBugMinutes : minutes,
    ...(isSelective(given) ? { selected: { properties, only, skip } } : {}),
    examples: given.examples && bug === undefined && !hasWorkload
  }
}

const workersOf = (given: CheckFlags, { runs = Infinity, selfCheck }: Plan): ReadonlyArray<Worker> => {
  const { count, index } = shardOf(given.shard)
  const jobs = selfCheck ? 1 : Math.max(1, Math.min(given.jobs ?? availableParallelism(), Math.floor(runs / count)))
  return Array.from({ length: jobs }, (_, i) => ({ first: index - 1 + count * i, every: count * jobs, shards: count }))
}

/** Runs `task` with a controller that SIGINT and SIGTERM abort. */
const untilSignal = async <A>(task: (stop: AbortController) => Promise<A>): Promise<A> => {
  const stop = new AbortController()
  const abort = (): void => stop.abort()
  process.on("SIGINT", abort).on("SIGTERM", abort)
  try {
    return await task(stop)
  } finally {
    process.off("SIGINT", abort).off("SIGTERM", abort)
  }
}

interface Ended {
  readonly failedWorkers: number
  readonly isStopped: boolean
}

const runCampaign = async (plan: Plan, workers: ReadonlyArray<Worker>, input: RunInput | undefined): Promise<Ended> => {
  const [{ work }, { plannedRuns }, { wholeCorpus }] = await Promise.all([
    loadWorker(), import("#properties/harness/campaign.ts"), import("#properties/harness/generators/corpus.ts")])
  const { runs } = plan
  const corpus = plan.examples ? wholeCorpus(runs).length : 0
  const keeps = plan.examples || plan.corpus !== undefined
  const progress = new CampaignProgress(plan, runs === undefined ? undefined
    : workers.reduce((sum, worker) => sum + plannedRuns(worker, runs, corpus, keeps), 0))
  const onReport = (report: Report, worker: Worker): void => progress.add(report, worker)
  return untilSignal(async ({ signal }) => {
    const controls = { signal, lastRun: () => progress.lastRun }
    const [only] = workers
    let failedWorkers = 0
    if (workers.length > 1) failedWorkers = await runWorkers(plan, workers, controls, onReport)
    else await work(plan, only!, { ...controls, report: (report) => onReport(report, only!) }, input)
    progress.clear()
    return { failedWorkers, isStopped: signal.aborted }
  })
}

/** Opens the directory of --corpus, and reports the files in it that are no entries. */
const corpusIn = async (directory: string) => {
  const { corpusNote, loadCorpus, openCorpus } = await import("#properties/harness/modes/campaign/corpus-directory.ts")
  const corpus = openCorpus(directory)
  const loaded = loadCorpus(corpus, (message) => console.error(message)).length
  return { corpus, note: () => ["Corpus", corpusNote(corpus, loaded)] as const }
}

/** Resolves to the exit code. */
export const check = async (given: CheckFlags): Promise<number> => {
  if (given.worker === "manifests") {
    await (await import("#properties/harness/modes/manifests/worker.ts")).serveParent()
    return 0
  }
  if (given.worker !== undefined) {
    const { plan, worker } = JSON.parse(given.worker) as { readonly plan: Plan; readonly worker: Worker }
    await untilSignal((stop) => asWorker(stop, async (controls) => (await loadWorker()).work(plan, worker, controls)))
    return 0
  }
  validate(given)
  const bug = given.bug === undefined ? undefined : await bugOf(given.bug)
  const seed = given.seed ?? (bug === undefined ? Math.floor(Math.random() * 0x7fff_ffff) : bug.seed ?? 1)
  if (given.without !== undefined) {
    const { checkComponent } = await import("#properties/harness/modes/component/run.ts")
    return untilSignal(({ signal }) => checkComponent(given, seed, signal))
  }
  if (given.filename.length > 0 && given.command.length > 0) {
    const { checkController } = await import("#properties/harness/modes/controller/run.ts")
    return untilSignal(({ signal }) => checkController(given, seed, signal))
  }
  if (given.filename.length > 0) {
    const { checkManifests } = await import("#properties/harness/modes/manifests/run.ts")
    return untilSignal(({ signal }) => checkManifests(given, seed, signal))
  }
  if (given.crashEachWrite !== undefined) {
    const { crashEachWrite } = await import("#properties/harness/modes/crash-each-write/run.ts")
    return crashEachWrite({ ...given, controller: given.crashEachWrite, seed, runs: given.runs ?? 1 })
  }
  const workload = await workloadOf(given, seed)
  const kept = given.corpus === undefined ? undefined : await corpusIn(given.corpus)
  const plan = { ...planOf(given, seed, bug, workload !== undefined), ...kept && { corpus: kept.corpus } }
  const workers = workersOf(given, plan)
  const [{ loadChoice }, { judging }] = await Promise.all([
    import("#properties/harness/modes/user-properties.ts"), import("#properties/harness/modes/checks.ts")])
  const choice = await loadChoice(given)
  // Reports an unknown id before the workers start.
  if (isSelective(given)) judging(undefined, choice)
  probeDirectory(given.out)
  if (given.junit !== undefined) probeFile(given.junit)
  const { clear, readShares } = await import("#properties/harness/modes/campaign/results.ts")
  clear(given.out, workers)
  if (bug !== undefined && !given.json) console.log(`Planted ${bug.id} (${bug.source}):\n  ${bug.mechanism}\n`)
  const { failedWorkers, isStopped } = await runCampaign(plan, workers, workload?.input)
  const { conclude } = await import("#properties/harness/modes/campaign/conclude.ts")
  const campaign = readShares(plan, workers, { failedWorkers, isStopped })
  const note = workload?.note ?? kept?.note()
  const command = commandText(["check"], { ...given, seed })
  conclude(campaign, { ...given, choice, note, reductions: workload?.reductions, command })
  return exitCodes[campaign.summary.verdict]
}
