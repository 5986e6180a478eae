/** plimsoll check: plans a campaign on the simulated cluster, and runs its workers. */
import { availableParallelism } from "node:os"
import { corpusNote, loadCorpus, openCorpus } from "#harness/search/corpus-directory.ts"
import type { CampaignFlags, PlanFlags, WorkloadFlags } from "#harness/modes/campaign/flags.ts"
import { check, type CheckOptions } from "#harness/check.ts"
import { type SearchPlan, searchPlanOf, soughtIn, usersIn } from "#harness/search/guided/plan.ts"
import type { Plan } from "#harness/search/plan.ts"
import { survivingWorkers } from "#harness/options/lost-workers.ts"
import { workloadOf } from "#harness/modes/campaign/workload.ts"
import { assumedIn, steeringIn } from "#harness/options/assumptions.ts"
import { refuseWithChange } from "#harness/options/change-flag.ts"
import { judging } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { randomSeed } from "#harness/options/shared-flags.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { checkExpectationsFile } from "#harness/files/expectations.ts"
import { shardOf, shareOf } from "#harness/options/shard.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { probeDirectory } from "#harness/report/outcome.ts"
import { warn } from "#harness/report/output-directory.ts"
import type { Report } from "#harness/report/report.ts"
import { bugNamed } from "#harness/bugs/catalogue.ts"
import { releaseInFlag } from "#harness/options/kubernetes-flag.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { withReadResources } from "#harness/manifests/application/read-resources.ts"
import { indexesBelow } from "#harness/search/loop.ts"
import { kubernetesOf } from "#harness/search/on-kubernetes/components.ts"
import { fileOf } from "#harness/options/property-source.ts"

const defaultRuns = 10
const defaultBugMinutes = 5
/** A candidate on the real components takes seconds. */
const defaultShrinkSeconds = { simulated: 60, real: 300 }

/** The plan of one run without the corpus. */
const basePlan = (
  flags: Omit<PlanFlags, "shrinkSeconds"> & Partial<Pick<CampaignFlags, "change">>,
  context: ModeContext
): Plan => {
  const { change, minutes, only, properties, selfCheck, skip } = flags
  const { isInTest, out } = context
  const bug = flags.bug === undefined ? undefined : bugNamed(flags.bug)
  const isSelective = (properties ?? change) !== undefined || only.length + skip.length > 0
  return {
    seed: flags.seed ?? (bug === undefined ? randomSeed() : 1),
    shard: shardOf(flags.shard),
    jobs: 1,
    resultsDirectory: isInTest === true && flags.shard === undefined ? undefined : out.path,
    selfCheck,
    minutes,
    bug: bug?.id,
    about: bug?.about,
    runs: 1,
    examples: false,
    ...(isSelective && { selected: { properties, only, skip, ...(change && { change }) } })
  }
}

const checkPlan = (plan: Plan, options: CheckOptions, context: ModeContext): Promise<Report> => {
  if (plan.resultsDirectory !== undefined) probeDirectory(plan.resultsDirectory)
  return survivingWorkers(context, (later) => check(plan, options, later))
}

/** Reports an unknown id or kind before the workers start. */
const choiceOf = async (plan: Plan): Promise<Choice> => {
  if (plan.selected === undefined) return {}
  checkExpectationsFile(fileOf(plan.selected.properties), { objects: [], isComplete: true })
  const choice = await loadChoice(plan.selected)
  judging(undefined, choice)
  return choice
}

const limitsOf = ({ bug, minutes, runs }: CampaignFlags): Pick<Plan, "minutes" | "runs"> => {
  if (runs !== undefined || minutes !== undefined) return { runs, minutes }
  return bug === undefined ? { runs: defaultRuns, minutes } : { runs, minutes: defaultBugMinutes }
}

/**
 * --self-check has runs of its own, and so has a planted bug without the user's properties. --corpus needs those of the
 * ordinary campaign.
 */
const searchFor = (flags: CampaignFlags & Additions, choice: Choice): SearchPlan | undefined => {
  const isSelective = (flags.properties ?? flags.change) !== undefined || flags.only.length > 0
  const hasOwnRuns = flags.selfCheck || (flags.bug !== undefined && flags.properties === undefined)
  if (!isSelective || hasOwnRuns) return undefined
  if (soughtIn(judging(undefined, choice).selection, choice).size === 0) return undefined
  const plan = searchPlanOf(flags.only.length > 0 && flags.corpus === undefined, flags)
  return { ...plan, exhaustiveStates_max: flags.exhaustiveStates_max }
}

/** What another caller than the command line may add. */
interface Additions {
  /** `model-check` gives this. See `SearchPlan`. */
  readonly exhaustiveStates_max?: number
  /** The library may give the input of each run. */
  readonly inputAt?: (seed: number, index: number) => RunInput
}

const givenInputs = ({ inputAt }: Additions, { seed }: Plan, choice: Choice): Iterable<RunInput> | undefined => {
  if (inputAt === undefined) return undefined
  const readers = usersIn(judging(undefined, choice).selection)
  return indexesBelow(Infinity).map((index) => withReadResources(inputAt(seed, index), readers))
}

export const checkCampaign = async (flags: CampaignFlags & Additions, context: ModeContext): Promise<Report> => {
  if (flags.corpus !== undefined && flags.bug !== undefined) {
    throw new BadInput({ message: "--corpus and --bug cannot be combined" })
  }
  if (flags.onKubernetes && flags.bug !== undefined) {
    throw new BadInput({ message: "--bug cannot be combined with --on-kubernetes: it is planted in the simulator" })
  }
  refuseWithChange(flags)
  if (flags.faults !== undefined && (flags.properties ?? flags.change) === undefined) {
    throw new BadInput({ message: "--faults needs -f FILE, or your own properties: give --properties FILE" })
  }
  const base = basePlan(flags, context)
  const assumed = assumedIn(flags)
  const steering = steeringIn(flags)
  const corpus = flags.corpus === undefined ? undefined : openCorpus(flags.corpus)
  const loaded = corpus === undefined ? 0 : loadCorpus(corpus, warn).length
  const plan = {
    ...base,
    ...limitsOf(flags),
    failFast: flags.failFast,
    ...((assumed ?? steering) && { selected: { ...base.selected, assumed, ...steering } }),
    ...(corpus && { corpus }),
    kubernetes: releaseInFlag(flags.kubernetes),
    about: flags.about ?? base.about,
    examples: flags.examples && base.bug === undefined
  }
  const choice = await choiceOf(plan)
  const inputs = givenInputs(flags, plan, choice)
  const search = inputs === undefined ? searchFor(flags, choice) : undefined
  const own = search === undefined ? [] : usersIn(judging(undefined, choice).selection)
  if (own.length === 0 && flags.runs === 0) {
    throw new BadInput({ message: "--runs 0 checks your own properties on the stored runs: give --properties FILE" })
  }
  if (own.length === 0 && (flags.onKubernetes || flags.waive.length > 0)) {
    const flag = flags.onKubernetes ? "--on-kubernetes" : "--waive"
    throw new BadInput({
      message: `${flag} needs a search for your own properties: give --properties FILE, without --self-check`
    })
  }
  const task = { properties: own, module: fileOf(flags.properties), kubernetes: plan.kubernetes, waived: flags.waive }
  // The recordings have neither the planted bug nor the change.
  const hasRecordings = search !== undefined && (plan.bug ?? choice.change) === undefined
  const recorded = hasRecordings ? (await import("#harness/search/real-runs/report.ts")).onRecordings(task) : undefined
  const building_ms = performance.now()
  const real = flags.onKubernetes ? await kubernetesOf(plan.kubernetes, context) : undefined
  // --minutes does not count the build.
  const minutes = plan.minutes && plan.minutes + (performance.now() - building_ms) / 60_000
  const runs = shareOf(plan.shard, (search ?? plan).runs ?? Infinity)
  const jobs = Math.min(flags.jobs ?? availableParallelism(), Math.max(1, runs))
  const planned = { ...plan, jobs, minutes, real, search }
  const note = corpus && ((): Fact => ["Corpus", corpusNote(corpus, loaded)])
  const shrinkSeconds = flags.shrinkSeconds ?? defaultShrinkSeconds[real === undefined ? "simulated" : "real"]
  return checkPlan(planned, { shrinkSeconds, choice, inputs, note, recorded }, context)
}

export const checkWorkload = async (flags: WorkloadFlags, context: ModeContext): Promise<Report> => {
  const plan = basePlan(flags, context)
  const { input, note, reductions } = await workloadOf(flags, plan.seed)
  const choice = await choiceOf(plan)
  const options = { inputs: [input], shrinkSeconds: flags.shrinkSeconds, choice, note: () => note, reductions }
  return checkPlan(plan, options, context)
}
