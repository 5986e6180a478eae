/**
 * Searches every order of the steps of a user's workloads, for `model-check -f` and `check -f`. A path counts as a
 * violation only if the simulator, steered along it, violates a property too.
 */
import { type RuleProperty, type RuleScope, withSymmetry } from "#model/composition/scope.ts"
import type { Accepted } from "#model/events/steps.ts"
import { isAccepted } from "#properties/application/accepted.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { count } from "#harness/counts.ts"
import { runYielding } from "#harness/processes/slices.ts"
import type { RuleVerdict } from "#harness/model-check/explore/composition.ts"
import { acceptable, type Task } from "#harness/manifests/application/plan.ts"
import { upgradeStep } from "#harness/manifests/application/upgrade-steps.ts"
import { searchCoarseFirst, type WorkloadResult } from "#harness/model-check/workloads/coarse-first.ts"
import { UnplannedRead } from "#harness/model-check/declared/reads.ts"
import { readsNodeNames, withRead } from "#harness/model-check/workloads/user-properties.ts"
import { workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"
import { install, type Installation } from "#harness/model-check/workloads/installation.ts"
import { scoreMarginOf, withScoreMargin } from "#harness/model-check/workloads/load.ts"
import { type Replay, replay, withoutAutoscalers } from "#harness/model-check/workloads/replay.ts"
import * as scopes from "#harness/model-check/workloads/scopes.ts"
import { simulate, type SimulatedChange, type Simulation } from "#harness/model-check/workloads/simulation.ts"
import { type Job, JobPlanner, type SearchPlan } from "#harness/model-check/workloads/jobs.ts"

export interface Searched {
  readonly subject: string
  readonly change: scopes.WorkloadScope["change"]
  readonly result: WorkloadResult
  readonly seconds: number
  /** The replay of each verdict with a path, by the id of its property. */
  readonly replays: ReadonlyMap<string, Replay>
}

export interface WorkloadSearches {
  readonly installation: Installation
  readonly searched: ReadonlyArray<Searched>
  /** Why a workload was not searched, or what its search leaves out. Each begins with the workload. */
  readonly gaps: ReadonlyArray<string>
  readonly skipped?: ReadonlyArray<string>
  readonly simulation?: Simulation
}

const matches = (patterns: ReadonlyArray<string>, id: string): boolean =>
  patterns.some((pattern) => (pattern.endsWith("*") ? id.startsWith(pattern.slice(0, -1)) : id === pattern))

class WorkloadSearch {
  readonly #plan: SearchPlan
  #statesLeft: number | undefined

  constructor(plan: SearchPlan) {
    this.#plan = plan
    this.#statesLeft = plan.total_max
  }

  async run(): Promise<WorkloadSearches> {
    const plan = this.#plan
    plan.progress(0, "deploying for the search")
    const installation = await install(plan.application, plan)
    const { isPartlyDeployed, isStopped, rejections } = installation.outcome
    if (isPartlyDeployed || isStopped || rejections.length > 0) return { installation, searched: [], gaps: [] }
    for (const { broken, subject } of installation.outcome.violations) this.#announce(broken.id, subject)
    const old = plan.upgrade && (await install(plan.upgrade.from, plan))
    let { own } = plan
    for (;;) {
      try {
        return await this.#searchAll(new JobPlanner({ ...plan, own }), installation, old)
      } catch (error) {
        if (!(error instanceof UnplannedRead)) throw error
        own = own.map((property) => withRead(property, error))
      }
    }
  }

  async #searchAll(
    planner: JobPlanner,
    installation: Installation,
    old: Installation | undefined
  ): Promise<WorkloadSearches> {
    const plan = this.#plan
    const ofWorkloads = workloadsIn(installation)
      .filter(plan.includes)
      .map((workload) => planner.jobsOf(installation, workload, old))
    // Every workload has its first search before any has its second.
    const jobs = [0, 1, 2, 3, 4].flatMap((round) => ofWorkloads.flatMap((own) => own[round] ?? []))
    const searched: Array<Searched> = []
    for (const [index, job] of jobs.entries()) {
      const hasFailed = searched.some(
        ({ result, subject }) => subject === job.group.subject && result.end === "violation"
      )
      if (!hasFailed && !plan.signal.aborted) searched.push(await this.#search(job, index / jobs.length, searched))
    }
    const searches = { installation, searched, gaps: [...planner.gaps], skipped: planner.skipped }
    const isConfirmed = ({ replays, result }: Searched): boolean =>
      result.end === "violation" && [...replays.values()].some(({ violation }) => violation !== undefined)
    if (plan.isAlone !== true || searched.some(isConfirmed)) return searches
    return { ...searches, simulation: await simulate(this.#changesOf(jobs), installation.outcome.violations, plan) }
  }

  #changesOf(jobs: ReadonlyArray<Job>): ReadonlyArray<SimulatedChange> {
    const { requirements, upgrade } = this.#plan
    const ofJobs = jobs.flatMap(({ group, scope: { examples, requires } }) =>
      examples.map((step) => ({ steps: withoutAutoscalers(group, [step]), requires }))
    )
    if (upgrade === undefined) return ofJobs
    const ofUpgrade = requirements.filter(scopes.isSearchable).filter(({ under }) => under === "upgrade")
    const requires = ofUpgrade.map(({ name }) => name)
    return [{ application: upgrade.from, steps: [upgradeStep(upgrade)], requires }, ...ofJobs]
  }

  async #search(job: Job, done: number, earlier: ReadonlyArray<Searched>): Promise<Searched> {
    const { choice, progress, signal } = this.#plan
    const { only = [], skip = [] } = choice
    const { subject } = job.group
    const { change, scope } = job.scope
    const hasWarned = (id: string): boolean =>
      earlier.some((other) => other.subject === subject && other.replays.has(id))
    const isChecked = ({ id }: RuleProperty): boolean =>
      (only.length === 0 || matches(only, id)) && !matches(skip, id) && !hasWarned(id)
    const checked = scope.properties.filter(isChecked)
    // The search goes on after a waived violation, as after a warning.
    const properties = checked.map((property) =>
      this.#waiversOf(job, property).length > 0 ? { ...property, isWarning: true } : property
    )
    const search = async (more: Partial<RuleScope>): Promise<WorkloadResult> => {
      const states_max = Math.min(this.#plan.states_max, this.#statesLeft ?? this.#plan.states_max)
      const onProgress = (states: number): void => progress(done, `searching ${scope.name}: ${count(states)} states`)
      const symmetric = withSymmetry({ ...scope, ...more, properties }, job.scope.laterObjects)
      const disabled = this.#plan.own.some(readsNodeNames) ? (["symmetry"] as const) : []
      const options = { states_max, signal, onProgress, disabled }
      const result = await runYielding(searchCoarseFirst({ ...job.scope, scope: symmetric }, options))
      if (this.#statesLeft !== undefined) this.#statesLeft -= result.states
      return {
        ...result,
        verdicts: result.verdicts.map((verdict, index) => ({ ...verdict, property: checked[index]! }))
      }
    }
    const began_ms = performance.now()
    let result = await search({})
    for (const more of this.#widenings(job, result)) {
      if (result.end === "complete") result = withWarningsOf(result, await search(more))
    }
    const seconds = (performance.now() - began_ms) / 1000
    const replays = new Map<string, Replay>()
    for (const verdict of result.verdicts.filter(({ violation }) => violation !== undefined)) {
      progress(done, `replaying ${verdict.property.id} of ${subject}`)
      const replayed = await this.#replay(job, verdict)
      replays.set(verdict.property.id, replayed)
      if (replayed.violation !== undefined && verdict.property.isWarning !== true) {
        const { id } = replayed.violation.broken
        this.#announce(id === "app.step-succeeds" ? verdict.property.id : id, replayed.violation.subject ?? subject)
      }
    }
    return { subject, change, result, seconds, replays }
  }

  /** Each adds runs, whose paths are less likely to replay. A coarse scope already allows any score. */
  #widenings({ group, scope: { scope } }: Job, first: WorkloadResult): ReadonlyArray<Partial<RuleScope>> {
    const { bounds, isAlone } = this.#plan
    const margin = isAlone === true ? scoreMarginOf(group) : 0
    const loaded = margin === 0 ? {} : { movers: withScoreMargin(scope.movers, margin) }
    return [...(margin === 0 || first.isCoarse ? [] : [loaded]), ...(bounds ? [{ ...loaded, ...bounds }] : [])]
  }

  #announce(id: string, subject: string | undefined): void {
    if (!isAccepted(this.#plan.waived, id, subject ?? "")) this.#plan.announce?.(id, subject)
  }

  /** One stuck pod violates several liveness properties, so a waiver of one of them concerns them all. */
  #waiversOf({ group, scope: { scope } }: Job, property: RuleProperty): ReadonlyArray<Accepted> {
    const related =
      property.kind === "eventually" ? scope.properties.filter(({ kind }) => kind === "eventually") : [property]
    return this.#plan.waived.filter((waiver) => related.some(({ id }) => isAccepted([waiver], id, group.subject)))
  }

  /** The run shows a waived violation too, so that the report can count its waiver. */
  #replay(job: Job, { property, violation }: RuleVerdict): Promise<Replay> {
    const { application, run, seed, signal, waived } = this.#plan
    const { group, installation, scope } = job
    const others = waived.filter((waiver) => !this.#waiversOf(job, property).includes(waiver))
    // A lost node hits other workloads too, which have searches of their own.
    const bystanders = scope.change === "loss of a node" ? workloadsIn(installation).map(nameOf) : []
    const ofBystanders = bystanders
      .filter((object) => object !== group.subject)
      .flatMap((object) => scope.requires.map((name) => ({ property: `app.${name}`, object })))
    const base: Omit<Task, "steps"> = {
      seed,
      accepted: [...others, ...ofBystanders, ...acceptable(installation.outcome.violations)].map(
        ({ object, property }) => ({
          property,
          object
        })
      ),
      application: installation.application === application ? undefined : installation.application
    }
    return replay({ group, scope, property, violation: violation! }, base, (task) => run(task, signal))
  }
}

/** A path with fresh views is the simpler one. */
const withWarningsOf = (fresh: WorkloadResult, lagging: WorkloadResult): WorkloadResult => ({
  ...lagging,
  verdicts: lagging.verdicts.map((verdict, index) =>
    fresh.verdicts[index]!.violation ? fresh.verdicts[index]! : verdict
  )
})

export const searchWorkloads = (plan: SearchPlan): Promise<WorkloadSearches> => new WorkloadSearch(plan).run()
