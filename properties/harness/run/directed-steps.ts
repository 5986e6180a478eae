/**
 * Turns a director's reactions into operations and faults whose event triggers name the current event. The input with
 * these steps gives the same run without the director, so it replays and shrinks like any other.
 */
import { Schema } from "effect"
import type { Line } from "#model/events.ts"
import { Fault } from "#model/events/faults.ts"
import type { Moment } from "#model/events/moment.ts"
import { Operation } from "#model/events/operations.ts"
import type { Director, Questions } from "#harness/generate/directed/director.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { userCount } from "#harness/run/users.ts"
import { Names } from "#traces/names.ts"

const decodeOperation = Schema.decodeUnknownSync(Operation)
const decodeFault = Schema.decodeUnknownSync(Fault)

/** A trigger is armed this long before its event, so that it still fires when shrinking makes the event earlier. */
const lead_ms = 1_000 // ASSUMED

/** The label of an input with such steps among its swarm options. */
export const directedOption = "run:directed"

/** A directed step at the time at which its trigger fired, so that it no longer depends on the steps before it. */
export const atFixedTime = <Step extends Fault | Operation>(step: Step): Step => {
  const { upon, ...rest } = step
  return upon === undefined ? step : ({ ...rest, at_ms: step.at_ms + lead_ms + upon.delay_ms } as Step)
}

export class DirectedSteps {
  /** The input with the steps so far. */
  input: RunInput
  readonly #director: Director
  readonly #names = new Names()
  readonly #lines: Array<Line> = []
  /** A user's process exists only if it has operations, so the steps go to the users of the first operations. */
  readonly #users: ReadonlyArray<number>
  #steps = 0

  constructor(input: RunInput, director: Director) {
    this.input = { ...input, swarm: [...input.swarm, directedOption] }
    this.#director = director
    this.#users = [...new Set(input.operations.map(({ id }) => id % userCount))]
  }

  /**
   * Returns the new steps in the order in which a replay fires them. `isTaken`: the event has triggered a step of the
   * first input, which a replay might order differently, so the director's reactions are dropped.
   */
  onEvent(line: Line, isTaken: boolean): Pick<RunInput, "faults" | "operations"> | undefined {
    this.#lines.push(line)
    if (line.event.type === "object.created") this.#names.onEvent(line)
    const reactions = this.#director.onEvent(line)
    if (reactions === undefined || isTaken) return undefined
    const at_ms = Math.max(0, line.at_ms - lead_ms)
    const trigger = this.#triggerOf(line, at_ms)
    const operations: Array<Operation> = []
    const proposed: Array<Fault> = []
    for (const reaction of reactions) {
      const id = ++this.#steps * userCount + this.#users[this.#steps % this.#users.length]!
      const timing = { id, at_ms, upon: { ...trigger, delay_ms: reaction.delay_ms } }
      if ("fault" in reaction) proposed.push(decodeFault({ ...reaction.fault, ...timing }))
      else operations.push(decodeOperation({ ...reaction.operation, ...timing }))
    }
    operations.sort((a, b) => (a.id % userCount) - (b.id % userCount))
    const { input } = this
    const faults = validFaults(proposed, input.topology)
    this.input = { ...input, operations: [...input.operations, ...operations], faults: [...input.faults, ...faults] }
    return { operations, faults }
  }

  /** True if the director ends the safety phase now. The input then has that length. */
  endsSafetyPhase(now_ms: number, questions: Questions): boolean {
    if (this.#director.isDone?.(now_ms, questions) !== true) return false
    this.input = { ...this.input, safety_ms: now_ms }
    return true
  }

  #triggerOf({ actor, entity, event }: Line, from_ms: number): Omit<Moment, "delay_ms"> {
    const isOfObject = event.type.startsWith("object.")
    const recent = this.#lines.slice(this.#lines.findLastIndex(({ at_ms }) => at_ms < from_ms) + 1)
    const same = recent.filter(
      (line) => line.event.type === event.type && line.actor === actor && (!isOfObject || line.entity === entity)
    )
    return { actor, event: event.type, ...(isOfObject && { of: this.#names.of(entity) }), nth: same.length }
  }
}
