/**
 * Takes a few objects through their lives. Operations and faults come while the component is in the middle of its
 * work, directly after each other, or after a pause in which it settles. All numbers are ASSUMED.
 */
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import type { Reaction } from "#properties/harness/generators/directed/director.ts"
import { type FaultPattern, NextFault } from "#properties/harness/generators/directed/next-fault.ts"
import { NextOperation } from "#properties/harness/generators/directed/next-operation.ts"
import type { Profile } from "#properties/harness/generators/directed/profiles.ts"
import type { Random } from "#properties/harness/generators/directed/random.ts"
import { type SituationCounts, Situations } from "#properties/harness/generators/directed/situations.ts"
import { Targets } from "#properties/harness/generators/directed/targets.ts"
import type { Subject } from "#properties/harness/generators/life-stages.ts"
import type { OperationBody, Scene } from "#properties/harness/generators/operations/operation-kind.ts"

export interface LifeCyclePlan {
  readonly profile: Profile
  readonly scene: Scene
  readonly patterns: ReadonlyArray<FaultPattern>
  /** The first operation comes at `from_ms`, and the last before `until_ms`. */
  readonly from_ms: number
  readonly until_ms: number
}

const operations_max = 30
const faults_max = 8
/** The number of pauses that fit into a run, if each has the longest length. */
const pauses = 5

export class LifeCycleDirector {
  readonly operations: NextOperation
  readonly #random: Random
  readonly #plan: LifeCyclePlan
  readonly #targets: Targets
  readonly #faults: NextFault
  readonly #situations: Situations
  /** The probabilities of reacting to a situation of weight 1, and of following one operation with another. */
  readonly #rate: number
  readonly #followUpRate: number
  readonly #waiting: Array<Operation["type"]>
  #pauseEnds_ms: number
  #operationCount = 0
  #faultCount = 0

  constructor(random: Random, plan: LifeCyclePlan, earlier: SituationCounts) {
    const { from_ms, profile, scene, until_ms } = plan
    this.#random = random
    this.#plan = plan
    this.#targets = new Targets(random)
    this.operations = new NextOperation(random, profile, scene, this.#targets)
    this.#faults = new NextFault(random, profile, scene, until_ms / 2)
    this.#situations = new Situations(profile, earlier)
    this.#rate = random.pick([0.01, 0.02, 0.04])
    this.#followUpRate = random.pick([0.1, 0.3, 0.5])
    this.#waiting = profile.first.slice(1)
    this.#pauseEnds_ms = from_ms + random.below(until_ms / pauses)
  }

  onEvent(line: Line): ReadonlyArray<Reaction> | undefined {
    const { at_ms, event } = line
    const { from_ms, until_ms } = this.#plan
    const random = this.#random
    if (at_ms > until_ms || this.#operationCount >= operations_max) return undefined
    const focus = this.#targets.onEvent(line)
    if (at_ms < from_ms) return undefined
    this.#faults.onEvent(line)
    if (event.type === "operation.completed") return this.#followUp()
    if (event.type === "object.deleted" && focus !== undefined && random.chance(0.5)) {
      const recreation = this.operations.recreation(focus)
      if (recreation !== undefined) return [...this.#fault(0.3, line, focus), ...this.#operation(recreation, 1_000)]
    }
    if (at_ms >= this.#pauseEnds_ms) {
      this.#pauseEnds_ms = at_ms + random.below(until_ms / pauses)
      return [...this.#fault(0.3, line), ...this.#operation(this.operations.any(), 100)]
    }
    const weight = this.#situations.weightOf(line, focus)
    if (weight === 0 || !random.chance(this.#rate * weight)) return undefined
    const faults = this.#fault(0.5, line, focus)
    if (faults.length > 0 && random.chance(0.4)) return faults
    return [...faults, ...this.#operation(this.operations.any(focus), 300)]
  }

  #followUp(): ReadonlyArray<Reaction> | undefined {
    const type = this.#waiting.shift()
    if (type !== undefined) return this.#operation(this.operations.ofType(type), 1_000)
    return this.#random.chance(this.#followUpRate) ? this.#operation(this.operations.any(), 3_000) : undefined
  }

  #operation(operation: OperationBody | undefined, within_ms: number): ReadonlyArray<Reaction> {
    if (operation === undefined) return []
    this.#operationCount++
    return [{ operation, delay_ms: this.#random.chance(0.3) ? 0 : this.#random.logUniform(1, within_ms) }]
  }

  #fault(probability: number, line: Line, focus?: Subject): ReadonlyArray<Reaction> {
    const { patterns } = this.#plan
    if (patterns.length === 0 || this.#faultCount >= faults_max || !this.#random.chance(probability)) return []
    this.#faultCount++
    return this.#faults.of(this.#random.pick(patterns), line, focus)
  }
}
