/**
 * Replays a path of the search in the simulator. The steering holds the built-in components to their turns, and
 * withholds watch events from a process whose step needs a stale cache. A user's controller gets its events from its
 * own informers, and takes the step that the path has.
 */
import { Effect } from "effect"
import { processOf } from "#impl/controller/custom/definition.ts"
import { textOfKey } from "#impl/controller/custom/requests.ts"
import type { Request } from "#impl/ports/api.ts"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { processes as builtInProcesses } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { type Change, isSymmetric, type RuleProperty, type RuleScope } from "#model/composition/scope.ts"
import type { Line } from "#model/events.ts"
import type { Turn } from "#model/events/steps.ts"
import { waitEvent } from "#model/composition/design/declared-watches.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import { until } from "#harness/run/script/stage.ts"
import { type OwnTurn, Steering } from "#harness/run/script/steering.ts"
import type { RuleViolation } from "#harness/model-check/explore/composition.ts"
import type { LabelledCommit, PathStep } from "#harness/model-check/explore/composition/path.ts"
import { resourceOf, symmetricTableOf } from "#harness/model-check/explore/composition/reads.ts"
import type { Commit } from "#harness/model-check/explore/composition/tables.ts"
import { turnOf } from "#harness/model-check/explore/composition/turns.ts"
import { controllerNameOf, type Offer, type Taken } from "#harness/modes/model-check/simulation/controllers.ts"
import { OwnLabels, PathLabels } from "#harness/modes/model-check/simulation/labels.ts"
import { differenceBetween, isAlike, likenessOf } from "#harness/modes/model-check/simulation/likeness.ts"
import { Needs } from "#harness/modes/model-check/simulation/needs.ts"
import { apiResourceOf } from "#harness/modes/model-check/simulation/objects.ts"
import { type Play, type Script, simulate, type Simulation } from "#harness/modes/model-check/simulation/simulation.ts"
import { nodesOf } from "#harness/modes/model-check/simulation/topology.ts"
import { installationOrder, request } from "#harness/modes/model-check/simulation/user.ts"

export interface Replay {
  readonly simulation: Simulation
  /** True if the run violates the property too. */
  readonly isConfirmed: boolean
  /** True if the run has taken every step of a path without a loop, and the property holds there. */
  readonly isRefuted: boolean
  /** Where the run first differs from the path. */
  readonly difference: string | undefined
}

/** A step of the path, with the labels of the objects that it names. */
interface Labelled extends PathStep {
  readonly number: number
  readonly subjectLabel: string | undefined
  readonly targetLabel: string | undefined
}

/** A loop is played this often, to show that it can go on. */
const rounds = 3
const turn_max_ms = 10 * 60_000
const step_max_ms = 5_000
const restart_ms = 1_000

const targetOf = ({ change, sync }: PathStep): Stored | undefined => {
  const sent = sync?.origin?.request
  if (sent !== undefined) return sent.type === "list" || sent.type === "create" ? undefined : sent.target
  return change?.requests[0]?.verb === "create" ? undefined : change?.requests[0]?.target
}

const ownersOf = (object: Stored): unknown => (object as Pod).metadata.ownerReferences

class PathScript implements Script {
  readonly parts: Steering["parts"]
  difference: string | undefined
  /** The first object that a step has written otherwise than in the path. */
  otherContents: string | undefined
  readonly #scope: RuleScope
  readonly #violation: RuleViolation
  readonly #steering: Steering
  /** By label: the last version of each object of the run. */
  readonly #objects = new Map<string, Stored>()
  /** By kind and key: the label of the latest such object of the run. */
  readonly #labels = new Map<string, string>()
  #simulation!: Simulation
  #taken: Taken | undefined
  #loopBegan_ms: number | undefined

  constructor(scope: RuleScope, violation: RuleViolation) {
    const labels = new OwnLabels()
    this.#scope = scope
    this.#violation = violation
    this.#steering = new Steering([], {
      labelOf: (object) => {
        const created = this.#simulation.committed.withUid(object.metadata.uid)
        return created && labels.add(created)
      },
      heldFor: (request, process) => this.#heldFor(request, process),
      isFree: (process) => this.#simulation.processes.some(({ name }) => processOf(name) === process)
    })
    this.parts = this.#steering.parts
  }

  attach(simulation: Simulation): void {
    this.#simulation = simulation
    this.#steering.attachTo(simulation.world, (process) => this.#crash(process))
    this.#steering.hold()
  }

  onEvent(line: Line, commit: Commit | undefined): void {
    this.#steering.onEvent(line)
    if (commit === undefined || !isChange(line.event)) return
    const object = (commit.after ?? commit.before)!
    const label = this.#steering.labelOf(object.metadata.uid)
    if (label === undefined) return
    this.#objects.set(label, object)
    this.#labels.set(`${object.kind} ${keyOf(object)}`, label)
  }

  onStep(taken: Taken): void {
    this.#taken = taken
  }

  play(simulation: Simulation): Play {
    return Effect.gen({ self: this }, function* () {
      const { numbers, turns } = this.#turns()
      const miss = yield* this.#steering.followTurns({ turns, ignoresLoad: true }, turn_max_ms)
      if (miss !== undefined) this.difference = `at step ${numbers[miss.position]}, ${miss.reason}`
      else if (this.#loopBegan_ms !== undefined) {
        simulation.monitor.reportOpenSince(this.#loopBegan_ms, "the last steps of the path repeat")
      }
      if (simulation.isDecided) return
      this.#steering.release()
      simulation.release()
      yield* simulation.settle()
    })
  }

  /** The garbage collector and the protection of claims wait for their steps too. */
  #heldFor(sent: Request, process: string): string | undefined {
    if (!process.startsWith("controller-manager/") || !("name" in sent) || sent.verb === "get") return undefined
    const isTarget = (object: Stored): boolean =>
      apiResourceOf(resourceOf(object)) === sent.resource && keyOf(object) === textOfKey(sent)
    const [label, object] = [...this.#objects].findLast(([, one]) => isTarget(one)) ?? []
    if (object === undefined) return undefined
    const { metadata = {} } = (sent.verb === "patch" ? sent.patch : {}) as { readonly metadata?: object }
    const isOfCollector = Object.keys(metadata).some((key) => /ownerReferences|finalizers/.test(key))
    const isRelease = object.kind === "PersistentVolumeClaim" && hasDeletionTimestamp(object)
    return sent.verb === "delete" || isOfCollector || isRelease ? label : undefined
  }

  /** The anonymous pods of a second round would have no labels. */
  #steps(): ReadonlyArray<Labelled> {
    const { loop, path } = this.#violation
    const labels = new PathLabels([...nodesOf(this.#scope), ...installationOrder(this.#scope)])
    const numbered = path.map((step, index) => ({ ...step, number: index + 1 }))
    const hasNames = this.#scope.movers.some(({ chartSteps }) => chartSteps !== undefined)
    const again = Array.from({ length: hasNames ? rounds - 1 : 0 }, () => numbered.slice(path.length - loop))
    return [...numbered, ...again.flat()].map((step) => {
      const target = targetOf(step)
      const named = { subjectLabel: step.subject && labels.of(step.subject), targetLabel: target && labels.of(target) }
      const commits = step.commits.map((commit) => labels.relabelled(commit))
      const written = hasNames ? undefined : commits.find(({ before }) => before !== undefined)?.label
      return { ...step, ...named, ...(written !== undefined && { targetLabel: written }), commits }
    })
  }

  /** `numbers` has the step of each turn. */
  #turns(): { readonly turns: ReadonlyArray<Turn | OwnTurn>; readonly numbers: ReadonlyArray<number> } {
    const tableOf = isSymmetric(this.#scope) ? symmetricTableOf : (resource: string): string => resource
    const { loop, path } = this.#violation
    const turns: Array<Turn | OwnTurn> = []
    const numbers: Array<number> = []
    /** For each table and each of its commits: the number of its turn. */
    const commits = new Map<string, ReadonlyArray<number>>()
    for (const [index, step] of this.#steps().entries()) {
      const stale = step.behind.filter((entry) => entry.commits > 0)
      const lacks = Object.fromEntries(
        stale.map((entry) => [apiResourceOf(entry.table), commits.get(entry.table)!.at(-entry.commits)!])
      )
      if (loop > 0 && index === path.length - loop) turns.push({ do: "own", take: this.#beginLoop() })
      const own = this.#ownTurnOf(step)
      const first = turns.length + 1
      turns.push(
        ...(own ? [own] : step.commits.map((commit) => this.#turnFor(commit, step))).map((turn) => ({ ...turn, lacks }))
      )
      for (const [offset, { after, before }] of step.commits.entries()) {
        const table = tableOf(resourceOf((before ?? after)!))
        commits.set(table, [...(commits.get(table) ?? []), own ? first : first + offset])
      }
      while (numbers.length < turns.length) numbers.push(step.number)
    }
    return { turns, numbers }
  }

  #beginLoop(): OwnTurn["take"] {
    return Effect.sync(() => void (this.#loopBegan_ms = this.#simulation.now_ms))
  }

  /** Undefined for the step of a built-in component. */
  #ownTurnOf(step: Labelled): OwnTurn | undefined {
    const { change, crashed, mover } = step
    if (change !== undefined) return { do: "own", take: this.#makeChange(step, change) }
    if (crashed !== undefined) return { do: "own", take: this.#restart(crashed) }
    if (mover?.name === "the drain" && mover.chartSteps === undefined) return { do: "own", take: this.#evict(step) }
    // The later steps' views already follow from a moment at which the caches catch up.
    if (mover?.chartSteps === undefined || step.sync!.origin === undefined) return undefined
    return { do: "own", component: `${controllerNameOf(mover.process!)}-controller`, take: this.#takeStep(step) }
  }

  /** A commit that is not steered happens by itself, and the replay waits for it. */
  #turnFor(commit: LabelledCommit, step: Labelled): Turn | OwnTurn {
    const { after, label } = commit
    const isVisible = (): boolean => {
      this.#steering.admitAllFor(label)
      const isOver = isAlike(this.#current(label), after)
      this.#steering.released = needsSync && !isOver ? step.subjectLabel : undefined
      return isOver
    }
    // These writes are no turns, but only a sync or a scheduling cycle makes them.
    const isAdoption =
      after !== undefined && commit.before !== undefined && !equal(ownersOf(commit.before), ownersOf(after))
    const needsSync = isAdoption || after?.kind === "PersistentVolumeClaim" || step.mover?.name === "the scheduler"
    // The garbage collector discovers a new resource only after a while.
    const isSlow = after?.kind === "Node" || after?.kind === "Pod" || step.mover?.name === "the garbage collector"
    const limit_ms = isSlow ? turn_max_ms : step_max_ms
    const isMachine = (commit.before ?? after)!.kind === "Machine"
    const waiting = isMachine ? Effect.void : until(isVisible, limit_ms, 500)
    return turnOf(commit, step) ?? { do: "own", take: Effect.as(waiting, undefined) }
  }

  #current(label: string): Stored | undefined {
    const last = this.#objects.get(label)
    return last && this.#simulation.committed.withUid(last.metadata.uid)
  }

  #labelOf(object: Stored): string | undefined {
    return object.kind === "Machine"
      ? `Machine ${object.metadata.name}`
      : this.#labels.get(`${object.kind} ${keyOf(object)}`)
  }

  #crash(process: string): void {
    this.#simulation.inject({ type: "process.crash", process, restart_ms })
  }

  #restart(crashed: string): OwnTurn["take"] {
    return Effect.gen({ self: this }, function* () {
      const name = controllerNameOf(crashed)
      if (this.#simulation.processes.some((process) => process.name === name)) this.#crash(processOf(name))
      const isBuiltIn = builtInProcesses.some((process) => process === crashed)
      yield* isBuiltIn ? this.#steering.restart(`${crashed}/0`) : Effect.sleep(2 * restart_ms)
      return undefined
    })
  }

  #evict({ commits }: Labelled): OwnTurn["take"] {
    return Effect.gen({ self: this }, function* () {
      const target = this.#objects.get(commits.at(-1)!.label)
      if (target?.kind !== "Pod") return "the pod of the drain does not exist"
      const response = yield* request(this.#simulation, { type: "evict", target })
      return response.type === "accepted" ? undefined : "the API server refuses the eviction of the drain"
    })
  }

  #makeChange(step: Labelled, wanted: Change): OwnTurn["take"] {
    return Effect.gen({ self: this }, function* () {
      const simulation = this.#simulation
      if (step.wasQuiescent === true) simulation.check(true)
      const likeness = ({ requests: [first], says }: Change): number =>
        2 * Number(first !== undefined && this.#labelOf(first.target) === step.targetLabel) +
        Number(says === wanted.says)
      const offered = simulation.changesOf(step.sequence!, step.wasQuiescent === true)
      const [change] = offered.toSorted((a, b) => likeness(b) - likeness(a))
      if (change === undefined) return `the change "${wanted.says}" is not possible`
      if (!(yield* simulation.make(step.sequence!, change))) return `the API server refuses the change "${change.says}"`
      return this.#compare(step)
    })
  }

  /** Of the offers with the step's event and target, the one that is most like the step. */
  #choice(step: Labelled, offers: ReadonlyArray<Offer>): Offer | undefined {
    const { event, request: wanted } = step.sync!.origin!
    const matches = ({ step: { event: other, request: sent } }: Offer): boolean => {
      if (other !== event || sent?.type !== wanted?.type) return false
      return (
        step.targetLabel === undefined ||
        (sent !== undefined && "target" in sent && this.#labelOf(sent.target) === step.targetLabel)
      )
    }
    const likeness = (offer: Offer): number => likenessOf(offer.step, step.sync!)
    return offers.filter(matches).toSorted((a, b) => likeness(b) - likeness(a))[0]
  }

  #takeStep(step: Labelled): OwnTurn["take"] {
    return Effect.gen({ self: this }, function* () {
      const simulation = this.#simulation
      const { name } = step.mover!
      const offered = new Set<string>()
      this.#taken = undefined
      simulation.chooser = (all) => {
        const own = all.filter(
          ({ mover, subject }) => mover.name === name && this.#labelOf(subject) === step.subjectLabel
        )
        for (const offer of own) offered.add(offer.step.event)
        offered.delete(waitEvent)
        const chosen = this.#choice(step, own)
        if (chosen !== undefined) simulation.chooser = () => undefined
        return chosen
      }
      simulation.wake()
      const isDelayed = (): boolean =>
        step.sync!.delays?.due !== undefined &&
        [...simulation.awaited.values()].some((end_ms) => end_ms >= simulation.now_ms)
      do yield* until(() => this.#taken !== undefined, 4 * step_max_ms, 20)
      while (this.#taken === undefined && isDelayed())
      simulation.chooser = () => undefined
      return this.#outcomeOf(step, [...offered])
    })
  }

  /** Undefined if the controller has taken the step as in the path. */
  #outcomeOf(step: Labelled, offered: ReadonlyArray<string>): string | undefined {
    const { name } = step.mover!
    const { event, request: sent } = step.sync!.origin!
    if (this.#taken === undefined) {
      const others = offered.length === 0 ? "none" : offered.join(", ")
      return `${name} has no such step with the event ${event}; the events that its chart accepts there: ${others}`
    }
    const { outcome, response } = this.#taken
    const expected = step.memory
    if (response.type === "invalid") return this.#simulation.rejection
    const detail = "message" in response ? `: ${response.message}` : ""
    if (outcome === undefined) return `the ${sent!.type} of ${name} has the response "${response.type}"${detail}`
    const stateOf = (memory: unknown): string => JSON.stringify((memory as { readonly value: unknown }).value)
    if (stateOf(outcome.memory) !== stateOf(expected)) {
      return `${name} reaches the state ${stateOf(outcome.memory)} instead of ${stateOf(expected)}: ${outcome.says}`
    }
    return this.#compare(step)
  }

  /** Other contents may come from generated names alone, so the replay goes on. */
  #compare({ commits, number }: Labelled): undefined {
    for (const { after, before, label } of commits.filter(
      (commit) => (commit.before ?? commit.after)!.kind !== "Machine"
    )) {
      const difference = differenceBetween(this.#current(label), after)
      const { kind, metadata } = (before ?? after)!
      if (difference !== undefined)
        this.otherContents ??= `after step ${number}, ${kind} ${metadata.name} ${difference}`
    }
    return undefined
  }
}

const errorText = (error: unknown): string | undefined =>
  error === undefined ? undefined : `a function of the scope throws ${String(error)}`

/** `scope` must be one that the simulator can run. */
export function* replay(
  scope: RuleScope,
  property: RuleProperty,
  violation: RuleViolation,
  signal: AbortSignal
): Sliced<Replay> {
  const checked = { ...scope, properties: [{ ...property, isWarning: false }] }
  const options = { scriptOf: () => new PathScript(scope, violation), seed: 1, signal }
  const { script, simulation } = yield* simulate(checked, new Needs(scope), options)
  const isConfirmed = simulation.monitor.violation !== undefined
  const stopped = simulation.rejection ?? errorText(simulation.error) ?? simulation.failure
  if (isConfirmed) return { simulation, isConfirmed, isRefuted: false, difference: script.difference }
  const otherwise = signal.aborted ? "the replay was interrupted" : "it takes every step, and the property holds there"
  const isRefuted = simulation.isOver && script.difference === undefined && violation.loop === 0
  return {
    simulation,
    isConfirmed,
    isRefuted,
    difference: script.difference ?? stopped ?? script.otherContents ?? otherwise
  }
}
