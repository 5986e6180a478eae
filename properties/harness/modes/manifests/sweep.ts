/**
 * Searches the user's manifests for counterexamples to the user's properties. It first plays every scenario within a
 * bound, and then random ones. Its default budget counts events, so one seed gives one result on every machine.
 */
import { excludedBy } from "#model/events/assumptions.ts"
import type { Step } from "#model/events/steps.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Level, SweepTotals } from "#harness/report/sweep-totals.ts"
import { Cases } from "#harness/checks/cases.ts"
import { undecidedCase } from "#harness/checks/users.ts"
import { sumOf } from "#harness/counts.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { stepText } from "#harness/run/script/narration.ts"
import { hasFailed, type Ran, type Swept, type SweptRun } from "#harness/manifests/application/plan.ts"
import { type Context, inOrder, perform } from "#harness/modes/manifests/stages.ts"
import type { Bound, SweepPlan } from "#harness/modes/manifests/sweep/bound.ts"
import { faultsAt, type Move, operationsOn } from "#harness/modes/manifests/sweep/moves.ts"
import {
  type Played,
  randomScenario,
  type Scenario,
  type Scenarios,
  withOneMoreFault,
  withoutFaults
} from "#harness/modes/manifests/sweep/scenarios.ts"

const events_max = 4_000_000 // ASSUMED: about two CPU minutes.
/** The rest of the budget is spent at random. */
const boundShare_max = 2 / 3
/** The scenarios of one batch are played side by side. The size is fixed, so that no result depends on --jobs. */
const batchSize = 16
/** The durations of a random scenario's faults, relative to those within the bound. */
const stretches = [0.1, 0.5, 1, 3]

type Candidate = Bound & Scenarios

function* inBatches<Item>(items: Iterable<Item>): Generator<ReadonlyArray<Item>> {
  let batch: Array<Item> = []
  for (const item of items) {
    if (batch.push(item) < batchSize) continue
    yield batch
    batch = []
  }
  if (batch.length > 0) yield batch
}

/** The node with the most pods. */
const busiestNode = ({ outcome }: Ran, { application }: Context): string => {
  const nodes = outcome.placement.flatMap((placed) => placed.nodes)
  const podsOn = (name: string): number => nodes.filter((node) => node === name).length
  return application.topology.workers.map(({ name }) => name).reduce((a, b) => (podsOn(b) > podsOn(a) ? b : a))
}

class Sweep {
  readonly #plan: SweepPlan
  readonly #context: Context
  readonly #operations: ReadonlyArray<Step>
  readonly #faults: Scenario["faults"]
  readonly #levels: Array<Level> = []
  readonly #cases = new Cases()
  readonly #failures: Array<Ran> = []
  readonly #runs: Array<SweptRun> = []
  readonly #began_ms = performance.now()
  #standing: ReadonlyArray<Property>
  /** These count the scenarios of other shards too. */
  #played = 0
  #events = 0
  #writes = 0
  #random = 0

  constructor(plan: SweepPlan, properties: ReadonlyArray<Property>, deployed: Ran, context: Context) {
    this.#plan = plan
    this.#context = context
    this.#standing = properties
    const node = busiestNode(deployed, context)
    this.#operations = this.#allowed(operationsOn(context.application, node))
    this.#faults = this.#allowed(faultsAt(context.application, node))
  }

  /** The steps that the assumptions of some property allow. */
  #allowed<Kind extends Step>(moves: ReadonlyArray<Move<Kind>>): ReadonlyArray<Kind> {
    const excluded = this.#standing.map(({ assume }) => excludedBy(assume))
    return moves.filter(({ does }) => excluded.some((names) => !names.has(does))).map(({ step }) => step)
  }

  get #isOver(): boolean {
    return this.#standing.length === 0 || this.#context.stop.aborted
  }

  /** The part of the budget that is used up. With --minutes, the budget is the time. */
  get #spent(): number {
    const { limit_ms } = this.#context
    return limit_ms === Infinity ? this.#events / events_max : (performance.now() - this.#began_ms) / limit_ms
  }

  #isAffordable({ count, faults }: Candidate): boolean {
    if (this.#played === 0) return true
    const expected = (this.#spent * (this.#played + count)) / this.#played
    return faults <= this.#context.budget.atOnce && expected <= boundShare_max
  }

  #isWithin(candidate: Candidate): boolean {
    const { bound } = this.#plan
    if (bound === undefined) return candidate.operations <= 3 && this.#isAffordable(candidate)
    return candidate.operations <= bound.operations && candidate.faults <= bound.faults
  }

  /** Plays the smallest level first. A level's runs give the writes for the level with one more fault. */
  async playBound(): Promise<void> {
    let candidates: ReadonlyArray<Candidate> = [{ operations: 0, faults: 0, ...withoutFaults(this.#operations, 0) }]
    while (!this.#isOver) {
      const [next, ...others] = candidates
        .filter((candidate) => candidate.count > 0 && this.#isWithin(candidate))
        .toSorted((a, b) => a.count - b.count)
      if (next === undefined) return
      const { faults, operations } = next
      const parents = await this.#playLevel(next)
      const longer = { operations: operations + 1, faults, ...withoutFaults(this.#operations, operations + 1) }
      const faultier = { operations, faults: faults + 1, ...withOneMoreFault(parents, this.#faults) }
      candidates = [...others, faultier, ...(faults === 0 ? [longer] : [])]
    }
  }

  /** Every shard plays the whole of a level whose runs the next level needs. Each counts only its own part. */
  async #playLevel({ all, count, faults, operations }: Candidate): Promise<ReadonlyArray<Played>> {
    const { bound, shard } = this.#plan
    const isLast = faults === bound?.faults
    function* selected(): Generator<readonly [Scenario, isOwn: boolean]> {
      let index = 0
      for (const scenario of all()) {
        const isOwn = index++ % shard.count === shard.index - 1
        if (isOwn || !isLast) yield [scenario, isOwn]
      }
    }
    const parents: Array<Played> = []
    const before = this.#runs.length
    for (const batch of inBatches(selected())) {
      if (this.#isOver || (bound === undefined && this.#spent > boundShare_max)) break
      const done = bound === undefined ? this.#spent : ((this.#runs.length - before) * shard.count) / count
      this.#context.progress(done, `${count} scenarios with operations=${operations},faults=${faults}`)
      const played = await this.#playBatch(batch, this.#context.seed)
      if (!isLast) parents.push(...played)
    }
    this.#levels.push({ operations, faults, scenarios: count, played: this.#runs.length - before })
    if (operations + faults === 0) this.#writes = parents[0]?.writes ?? 0
    return parents
  }

  /** With --minutes, the generated runs that follow are the random part. */
  async playRandom(): Promise<void> {
    const { application, budget, limit_ms, progress, seed } = this.#context
    if (this.#plan.bound !== undefined || limit_ms < Infinity) return
    const nodes = application.topology.workers.map(({ name }) => name)
    const drains = nodes.flatMap((node) => this.#allowed(operationsOn(application, node)))
    const choices = {
      operations: drains,
      faults: nodes.flatMap((node) => stretches.flatMap((by) => this.#allowed(faultsAt(application, node, by)))),
      faults_max: budget.atOnce,
      writes: { deployment: this.#writes, operation: Math.ceil(this.#writes / 2) }
    }
    if (choices.operations.length + choices.faults.length === 0) return
    const before = this.#runs.length
    const end = Math.max(1, this.#spent / boundShare_max)
    for (let batch = 0; !this.#isOver && this.#spent < end; batch++) {
      progress(this.#spent, `random scenario ${batch * batchSize + 1}`)
      const random = new Random(seed, `sweep ${batch}`)
      const scenarios = Array.from({ length: batchSize }, () => [randomScenario(choices, random), true] as const)
      await this.#playBatch(scenarios, random.id())
    }
    this.#random = this.#runs.length - before
  }

  /** A violation ends its run, so that scenario is played again for the other properties. */
  async #playBatch(batch: ReadonlyArray<readonly [Scenario, boolean]>, seed: number): Promise<ReadonlyArray<Played>> {
    const context = this.#context
    const played: Array<Played> = []
    while (played.length < batch.length && !this.#isOver) {
      const [first, sought] = [played.length, this.#standing.map(({ id }) => id)]
      const work = (index: number): Promise<Ran> => {
        const [{ faults, steps }] = batch[first + index]!
        return perform(undefined, { steps: [...faults, ...steps], seed, sought }, context)
      }
      for (const ran of await inOrder(batch.length - first, work, hasFailed, context)) {
        if (hasFailed(ran)) this.#fail(ran)
        else if (!context.stop.aborted) played.push(this.#add(ran, ...batch[played.length]!))
      }
    }
    return played
  }

  #add({ outcome }: Ran, scenario: Scenario, isOwn: boolean): Played {
    const { cases, disturbances, events, faults, undecided, virtual_ms, writes } = outcome
    this.#played++
    this.#events += events
    if (isOwn) {
      const hasPendingTimer = Object.values(cases).some(({ exempted }) => undecidedCase.name in exempted)
      this.#cases.add(cases)
      this.#runs.push({ disturbances, events, faults, undecided, virtual_ms, hasPendingTimer })
    }
    return { ...scenario, writes }
  }

  /** Any other failure, such as an exception, would recur in every run. */
  #fail(ran: Ran): void {
    const others = this.#standing.filter(({ id }) => !ran.sightings.some(({ broken }) => broken.id === id))
    this.#standing = others.length === this.#standing.length || this.#context.failFast === true ? [] : others
    this.#failures.push(ran)
  }

  get result(): Swept {
    const texts = (steps: ReadonlyArray<Step>): ReadonlyArray<string> =>
      steps.map((step) => stepText(step, "kubectl apply").replace(/^fault: /, ""))
    const totals: SweepTotals = {
      levels: this.#levels,
      operations: texts(this.#operations),
      faults: texts(this.#faults),
      random: this.#random,
      held: this.#standing.map(({ id }) => id),
      undecided: sumOf(this.#runs, ({ hasPendingTimer }) => Number(hasPendingTimer))
    }
    const isCut = this.#plan.bound !== undefined && this.#standing.length > 0 && this.#context.stop.aborted
    return { totals, isCut, cases: this.#cases.counts(), failures: this.#failures, runs: this.#runs }
  }
}

/** `earlier` are the runs so far, of which the first is the deployment. What they have violated needs no search. */
export const sweep = async (
  plan: SweepPlan,
  properties: ReadonlyArray<Property>,
  earlier: ReadonlyArray<Ran>,
  context: Context
): Promise<Swept> => {
  const violated = new Set(
    earlier.flatMap(({ sightings }) => sightings).map(({ broken }) => broken.thrownBy ?? broken.id)
  )
  const standing = properties.filter(({ id }) => !violated.has(id))
  const search = new Sweep(plan, standing, earlier[0]!, context)
  await search.playBound()
  await search.playRandom()
  return search.result
}
