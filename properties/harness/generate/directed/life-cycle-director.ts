/**
 * Takes a few objects through their lives, in episodes. An episode is one change, perhaps with its undoing or with
 * further changes, during one fault or interrupted by it. Most are followed by a wait until the cluster has settled.
 * All numbers are ASSUMED.
 */
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import type { Director, Questions, Reaction } from "#harness/generate/directed/director.ts"
import { NextFault } from "#harness/generate/directed/next-fault.ts"
import { NextOperation } from "#harness/generate/directed/next-operation.ts"
import type { FaultPattern, Profile } from "#harness/generate/directed/profiles.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { Settling } from "#harness/generate/directed/settling.ts"
import { Situations } from "#harness/generate/directed/situations.ts"
import type { Subject } from "#harness/generate/directed/subjects.ts"
import { Targets } from "#harness/generate/directed/targets.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import { type Landing, Windows } from "#harness/generate/directed/windows.ts"
import { type Writes, WriteSweep } from "#harness/generate/directed/write-sweep.ts"
import type { OperationBody, Scene } from "#harness/generate/operations/operation-kind.ts"

/** How much happens in one episode. Each list has the numbers to pick from. */
export interface Pace {
  readonly episodes: ReadonlyArray<number>
  readonly followUps: ReadonlyArray<number>
  readonly followUpsInFault: ReadonlyArray<number>
  readonly interruptions: ReadonlyArray<number>
  /** Scales the probabilities of concurrent operations, and of interruptions between episodes. */
  readonly disorder: number
}

/** A further change often repairs what the first has left wrong. But some bugs need many changes at once. */
export const paces = {
  calm: {
    episodes: [10, 16],
    followUps: [0, 0, 0, 1],
    followUpsInFault: [0, 0, 1, 1, 2],
    interruptions: [0, 0, 1],
    disorder: 0.4
  },
  busy: {
    episodes: [5, 9],
    followUps: [0, 1, 1, 2],
    followUpsInFault: [1, 2, 3],
    interruptions: [1, 1, 2],
    disorder: 1.2
  }
} as const satisfies Record<string, Pace>

export interface LifeCyclePlan {
  readonly pace: Pace
  readonly profile: Profile
  readonly scene: Scene
  readonly patterns: ReadonlyArray<FaultPattern>
  /** The first operation comes at `from_ms`, and those with fixed times before `until_ms`. */
  readonly from_ms: number
  readonly until_ms: number
  readonly episodes: number
  /** The operations that follow the first one at once. */
  readonly further: ReadonlyArray<Operation["type"]>
  /** The mean time from one episode to the next, without the wait for the cluster to settle. */
  readonly gap_ms: number
}

const operations_max = 36
const faults_max = 18
/** Further episodes take place during a fault that lasts longer than this. */
const longFault_ms = 40_000
/** The episodes that begin without a fault. In some the component is interrupted after its writes. */
const withoutFault = ["none", "none", "none", "none", "rareWrites", "rareWrites", "sweep"] as const

/**
 * The writes after which the component is interrupted. A restart would repair what a fault of the component has caused.
 * A lost node is no such fault, and the component reacts to it with writes that no operation causes.
 */
const writesDuring = (pattern: string): Writes => {
  if (pattern === "sweep" || pattern === "rareWrites") return pattern
  return pattern === "lostNode" ? "rareWrites" : "none"
}

/** Undoes an operation that would keep pods from running for the rest of the run. */
const repairOf = (operation: Operation): Reaction | undefined => {
  switch (operation.type) {
    case "node.cordon":
    case "node.drain":
      return { delay_ms: 0, operation: { type: "node.uncordon", node: operation.node } }
    case "node.taint":
      return operation.present ? { delay_ms: 0, operation: { ...operation, present: false } } : undefined
    case "node.delete":
      return { delay_ms: 0, fault: { type: "process.restart", process: `kubelet/${operation.node}`, restart_ms: 100 } }
    case "pod.update":
      return { delay_ms: 0, operation: { type: "pod.delete", name: operation.name } }
    default:
      return undefined
  }
}

/** The time from the current event until the step is over. */
const lengthOf = (reaction: Reaction): number => {
  if (!("fault" in reaction)) return reaction.delay_ms
  const { duration_ms = 0, restart_ms = 0 } = reaction.fault as { duration_ms?: number; restart_ms?: number }
  return reaction.delay_ms + duration_ms + restart_ms
}

export class LifeCycleDirector implements Director {
  readonly operations: NextOperation
  readonly #random: Random
  readonly #plan: LifeCyclePlan
  readonly #tried: Tried
  readonly #targets: Targets
  readonly #faults: NextFault
  readonly #situations: Situations
  readonly #sweep: WriteSweep
  readonly #settling: Settling
  readonly #windows: Windows
  /** The name of the object that is surely created again after its deletion. */
  #toRecreate: string | undefined
  readonly #waiting: Array<Operation["type"]>
  /** The operations in progress that create their object again themselves. */
  readonly #replacing = new Set<number>()
  readonly #repairs: Array<Reaction> = []
  /** Some properties apply only until the first fault, so some runs begin with episodes that have none. */
  readonly #faultFreeEpisodes: number
  #episodes = 0
  #nextEpisode_ms: number
  #mustSettle = true
  /** What is left of the current episode. */
  #interruptions = 1
  #followUps = 0
  #followUpWithin_ms = 0
  #operationCount = 0
  #faultCount = 0

  constructor(random: Random, plan: LifeCyclePlan, tried: Tried) {
    const { from_ms, patterns, profile, scene } = plan
    this.#random = random
    this.#plan = plan
    this.#tried = tried
    this.#faultFreeEpisodes = patterns.length === 0 ? Infinity : tried.pick(random, "fault-free", [0, 0, 1, 3])
    this.#targets = new Targets(random)
    this.operations = new NextOperation(random, profile, scene, this.#targets, tried)
    this.#faults = new NextFault(random, profile, scene, tried)
    this.#situations = new Situations(profile, tried)
    this.#sweep = new WriteSweep(random, profile, tried)
    this.#settling = new Settling(random, tried)
    this.#windows = new Windows(random, tried, this.#targets)
    this.#waiting = [...plan.further]
    this.#nextEpisode_ms = from_ms + 5_000
  }

  onEvent(line: Line): ReadonlyArray<Reaction> | undefined {
    const reactions = this.#reactionsTo(line)
    for (const reaction of reactions ?? []) this.#settling.disturbUntil(line.at_ms + lengthOf(reaction))
    return reactions
  }

  isDone(now_ms: number, { unmet, windows }: Questions): boolean {
    const { episodes, from_ms, profile, until_ms } = this.#plan
    if (now_ms > from_ms && profile.patterns === undefined) this.#windows.poll(now_ms, windows)
    const mayEnd = now_ms > Math.max(this.#settling.disturbed_ms, until_ms)
    if (now_ms < this.#nextEpisode_ms) return false
    if (this.#episodes >= episodes) return mayEnd
    if (!this.#mustSettle) return false
    const state = this.#settling.stateAt(now_ms, unmet)
    if (state === "settled") this.#mustSettle = false
    return state === "stuck" && mayEnd
  }

  #reactionsTo(line: Line): ReadonlyArray<Reaction> | undefined {
    const { at_ms, event } = line
    const focus = this.#targets.onEvent(line)
    this.#faults.onEvent(line)
    if (at_ms < this.#plan.from_ms) return undefined
    if (event.type === "operation.invoked") return this.#invoked(event.operation, line)
    if (event.type === "operation.completed") {
      this.#replacing.delete(event.operation.id)
      const repair = event.outcome === "ok" ? repairOf(event.operation) : undefined
      if (repair !== undefined && this.#random.chance(0.8)) this.#repairs.push(repair)
      return this.#followUp()
    }
    const landing = this.#windows.onEvent(line)
    if (landing !== undefined) return this.#land(landing, line)
    const swept = this.#mayInject ? this.#sweep.onEvent(line) : undefined
    if (swept !== undefined) {
      this.#faultCount++
      return [{ delay_ms: 0, fault: swept }]
    }
    if (event.type === "object.deleted" && focus !== undefined && this.#replacing.size === 0) {
      const isWanted = focus.name === this.#toRecreate || this.#random.chance(0.6)
      const recreation = isWanted ? this.operations.recreation(focus) : undefined
      if (recreation !== undefined) return [...this.#fault(0.1, line, focus), ...this.#operation(recreation, 1_000)]
    }
    const isDue = at_ms >= this.#nextEpisode_ms && !this.#mustSettle && this.#episodes < this.#plan.episodes
    return isDue ? this.#episode(line) : this.#interruption(line, focus)
  }

  #invoked(operation: Operation, line: Line): ReadonlyArray<Reaction> | undefined {
    if (/\.(recreate|replace|move)$/.test(operation.type)) this.#replacing.add(operation.id)
    const { pace, profile } = this.#plan
    // In a calm run of sessions, a session is the change of its episode. It is over only after its last step.
    if (operation.type === "api.session" && pace === paces.calm && profile.first.includes(operation.type)) {
      this.#settling.disturbUntil(operation.steps.reduce((end_ms, { after_ms = 0 }) => end_ms + after_ms, line.at_ms))
    }
    const isFirst = line.at_ms === this.#plan.from_ms && operation.type === profile.first[0]
    return isFirst ? this.#faultDuring(operation.type, line) : undefined
  }

  #land({ delay_ms, step, subject }: Landing, line: Line): ReadonlyArray<Reaction> {
    const { operations } = this
    if (step === "recreate") this.#toRecreate = subject.name
    const reactions = (): ReadonlyArray<Reaction> => {
      if (step === "change") return this.#operation(operations.any(subject), 30)
      if (step === "relabel") return this.#operation(operations.relabelling(subject), 30)
      if (step === "delete" || step === "recreate") return this.#operation(operations.deletion(subject), 30)
      if (!this.#mayInject) return []
      this.#faultCount++
      if (step === "restart") return this.#faults.of("crash", line, subject)
      // The component acts at the end of the window without having observed this change.
      const change = this.#random.chance(0.5) ? operations.deletion(subject) : operations.any(subject)
      return [...this.#faults.of("staleWatch", line, subject), ...this.#operation(change, 30)]
    }
    return reactions().map((reaction) => ({ ...reaction, delay_ms: delay_ms + reaction.delay_ms }))
  }

  #episode(line: Line): ReadonlyArray<Reaction> {
    const random = this.#random
    const { pace } = this.#plan
    this.#episodes++
    this.#windows.beginEpisode()
    // Two writes to one Node at the same time would conflict.
    const due = random.chance(0.8) ? this.#repairs.splice(0, 2) : []
    const repairs = due.map((repair, index) => ({ ...repair, delay_ms: 100 * index }))
    const operation = (random.chance(0.7) ? this.operations.correction() : undefined) ?? this.#undoOrAny(0.15)
    const faults = operation === undefined ? [] : this.#faultDuring(operation.type, line)
    const window_ms = Math.min(longFault_ms, Math.max(0, ...faults.map(lengthOf)))
    const isInLongFault = window_ms === longFault_ms || this.#settling.disturbed_ms > line.at_ms + longFault_ms
    this.#nextEpisode_ms = line.at_ms + random.below(2 * (isInLongFault ? longFault_ms / 2 : this.#plan.gap_ms))
    this.#mustSettle = random.chance(isInLongFault ? 0.4 : 0.9)
    this.#interruptions = random.pick(pace.interruptions) - (faults.length > 0 ? 1 : 0)
    // The changes during a fault share its cost.
    this.#followUps = random.pick(window_ms > 1_000 ? pace.followUpsInFault : pace.followUps)
    this.#followUpWithin_ms = random.pick(window_ms > 1_000 ? [100, window_ms / 2, window_ms] : [100, 3_000, 10_000])
    if (this.#plan.profile.patterns !== undefined) {
      this.#followUps = 0
      return [...repairs, ...faults, ...this.#operation(random.chance(0.3) ? operation : undefined, window_ms + 20)]
    }
    const concurrent = random.chance(0.15 * pace.disorder) ? this.#operation(this.operations.any(), 20) : []
    return [...repairs, ...faults, ...this.#operation(operation, 20), ...concurrent]
  }

  /** Each type of operation meets each pattern of faults in turn. */
  #faultDuring(type: Operation["type"], line: Line): ReadonlyArray<Reaction> {
    if (!this.#mayInject) return []
    const { patterns, profile } = this.#plan
    const others = profile.patterns === undefined ? withoutFault : []
    const pattern = this.#tried.pick(this.#random, `during ${type}`, [...patterns, ...others])
    this.#sweep.interrupt(writesDuring(pattern))
    if (pattern === "sweep" || pattern === "rareWrites" || pattern === "none") return []
    this.#faultCount++
    return this.#faults.of(pattern, line)
  }

  /** A rare situation is interrupted even between episodes, because a timer may have caused it. */
  #interruption(line: Line, focus?: Subject): ReadonlyArray<Reaction> | undefined {
    const random = this.#random
    const weight = this.#situations.weightOf(line, focus)
    if (weight === 0 || this.#waiting.length > 0) return undefined
    const probability = Math.max(
      this.#interruptions > 0 ? 0.05 * weight : 0,
      0.005 * this.#plan.pace.disorder * weight ** 2
    )
    if (!random.chance(Math.min(0.5, probability))) return undefined
    this.#interruptions--
    const faults = this.#fault(0.4, line, focus)
    if (this.#plan.profile.patterns !== undefined || (faults.length > 0 && random.chance(0.5))) return faults
    return [...faults, ...this.#operation(this.#undoOrAny(0.3, focus), 300)]
  }

  #followUp(): ReadonlyArray<Reaction> | undefined {
    const type = this.#waiting.shift()
    if (type !== undefined) return this.#operation(this.operations.ofType(type), 300)
    return this.#followUps-- > 0 ? this.#operation(this.#undoOrAny(0.45), this.#followUpWithin_ms) : undefined
  }

  #undoOrAny(undoShare: number, focus?: Subject): OperationBody | undefined {
    return (this.#random.chance(undoShare) ? this.operations.undoOfLast() : undefined) ?? this.operations.any(focus)
  }

  #operation(operation: OperationBody | undefined, within_ms: number): ReadonlyArray<Reaction> {
    if (operation === undefined || this.#operationCount++ >= operations_max) return []
    if (this.#operationCount === operations_max) this.#episodes = this.#plan.episodes
    return [{ operation, delay_ms: this.#random.chance(0.2) ? 0 : this.#random.logUniform(within_ms / 30, within_ms) }]
  }

  get #mayInject(): boolean {
    return this.#episodes >= this.#faultFreeEpisodes && this.#faultCount < faults_max
  }

  #fault(probability: number, line: Line, focus?: Subject): ReadonlyArray<Reaction> {
    if (!this.#mayInject || !this.#random.chance(probability)) return []
    this.#faultCount++
    return this.#faults.of(this.#tried.pick(this.#random, "interruption", this.#plan.patterns), line, focus)
  }
}
