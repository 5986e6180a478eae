/** Plays sequences of events on a compiled chart, and notes which transitions they take and which guards are false. */
import { Schema } from "effect"
import { charts } from "#model/cluster.ts"
import { Event } from "#model/events.ts"
import { CompiledChart, type Instance } from "#harness/checks/conformance/compile.ts"
import { reasonOf } from "#harness/checks/conformance/failure-message.ts"
import type { Emitted } from "#harness/checks/conformance/obligations.ts"
import type { Transition } from "#harness/checks/conformance/structure.ts"

/** An event with the fields of its envelope that guards read. */
export interface Move {
  readonly clock_ms: number
  readonly actor: string
  readonly entity: string
  readonly event: any
}
export type Sequence = ReadonlyArray<Move>

/** An instance after some moves. If the last move took no transition, the chart rejected it. */
export interface Position extends Readonly<Instance> {
  readonly moves: Sequence
  readonly before: Position | undefined
  readonly taken: ReadonlyArray<Transition>
  /** The guards that were evaluated for the last move and were false. */
  readonly falseGuards: ReadonlyArray<string>
  readonly emits: ReadonlyArray<Emitted>
}

/** The member of the Event union, by event type. */
export const schemas: ReadonlyMap<string, Schema.Codec<unknown>> =
  new Map(Event.members.map((member: any) => [member.fields.type.ast.literal, member]))
const checks = new Map([...schemas].map(([type, schema]) => [type, Schema.is(schema)]))

export const isAboutObject = ({ event }: Move): boolean => event.type.startsWith("object.")
export const isRejected = ({ before, taken }: Position): boolean => before !== undefined && taken.length === 0
/** True after a rejection, and after a step into a state in which the checker forgets the instance. */
export const isOver = (position: Position): boolean =>
  isRejected(position) || (position.before !== undefined && position.configuration.tags.has("gone"))

/** The object of an event as the first observation of a trace. */
export const asSeen = (move: Move): Move => {
  const { key, object, resource, revision } = move.event
  return { ...move, event: { type: "object.seen", revision, resource, key, object } }
}

/** Sets `previous` of each update to the object of the move before it. */
export const linked = (moves: Sequence): Sequence => moves.map((move, i) =>
  move.event.type === "object.updated" && i > 0
    ? { ...move, event: { ...move.event, previous: moves[i - 1]!.event.object } } : move)

const asReceived = ({ event, ...envelope }: Move): any => ({ ...envelope, ...event })

export class Player {
  readonly name: string
  readonly chart: CompiledChart
  readonly start: Position
  #falseGuards: Array<string> = []

  constructor(name: string, limits?: unknown) {
    const machine = charts[name]!
    const guards = Object.entries<any>(machine.implementations.guards).map(([guard, holds]) =>
      [guard, (args: unknown) => {
        if (holds(args)) return true
        this.#falseGuards.push(guard)
        return false
      }])
    this.name = name
    this.chart = new CompiledChart(machine.provide({ guards: Object.fromEntries(guards) }), { limits })
    this.start = { ...this.chart.start(), moves: [], before: undefined, taken: [], falseGuards: [], emits: [] }
  }

  /**
   * Returns undefined if no vector may contain the move: it does not fit its schema, a guard or an action throws, or
   * the sequence is over.
   */
  advance(before: Position, move: Move): Position | undefined {
    if (isOver(before)) return undefined
    if (checks.get(move.event.type)?.(move.event) !== true) return undefined
    const instance = { configuration: before.configuration, context: before.context }
    this.#falseGuards = []
    try {
      const taken = this.chart.step(instance, asReceived(move)) ? this.chart.taken!.transitions : []
      return { ...instance, moves: [...before.moves, move], before, taken, falseGuards: this.#falseGuards,
        emits: [...this.chart.outputs] }
    } catch {
      return undefined
    }
  }

  play(moves: Sequence): Position | undefined {
    return moves.reduce<Position | undefined>((position, move) => position && this.advance(position, move), this.start)
  }

  /** True for the events of a process, which the checker delivers to the instances that exist and never rejects. */
  isDelivered(type: string): boolean {
    return type.startsWith("process.") && this.name !== "hardware.process"
  }

  /** Why the chart rejected the last move. */
  reason({ configuration, context, moves }: Position): string {
    const move = moves.at(-1)!
    return reasonOf(this.name, this.chart.explain(configuration, move.event.type), context, asReceived(move))
  }
}

/** The positions after each move, in order. */
export const pathTo = (position: Position): ReadonlyArray<Position> =>
  position.before === undefined ? [] : [...pathTo(position.before), position]
