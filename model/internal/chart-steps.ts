/** Takes the transitions of a user's statechart in the exhaustive search, and turns what they emit into requests. */
import {
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyStateNode,
  initialTransition,
  type StateValue,
  transition
} from "xstate"
import type { Observed, Sync } from "#model/composition/mover.ts"
import type { Request } from "#model/composition/requests.ts"
import { evictionOf } from "#model/controllers/disruption/steps.ts"
import { equal } from "#model/objects/equality.ts"

export interface ChartMemory {
  readonly value: StateValue
  readonly context: object
}

interface ExecutedAction {
  readonly type: string
  readonly params?: unknown
}

/** By the type of an emitted event: the fields that it needs. */
const requestFields: Readonly<Record<string, ReadonlyArray<string>>> = {
  create: ["target"],
  update: ["target", "object"],
  patch: ["target", "parts"],
  delete: ["target"],
  evict: ["target"],
  bind: ["target", "node"]
}

const refused = { type: "refused" }

const isJson = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return !["bigint", "function", "symbol"].includes(typeof value)
  const isPlain = Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]"
  return isPlain && Object.values(value).every(isJson)
}

const refuseUnsupported = (node: AnyStateNode): void => {
  if (node.after.length > 0 || node.invoke.length > 0 || node.type === "history") {
    throw new Error(`the state ${node.key} uses after, invoke or history, which the search does not support`)
  }
  Object.values(node.states).forEach(refuseUnsupported)
}

const memoryOf = ({ context, error, status, value }: AnyMachineSnapshot): ChartMemory => {
  if (status === "error") throw error
  if (!isJson(context)) throw new Error("its context must be plain JSON, without a Set, a Map, a Date or a function")
  return { value, context }
}

const emittedBy = (actions: ReadonlyArray<ExecutedAction>): ReadonlyArray<AnyEventObject> =>
  actions.flatMap(({ params, type }) => {
    const { delay, event } = Object(params) as { readonly delay?: number; readonly event: AnyEventObject }
    if (type === "xstate.emit") return [event]
    if (type === "xstate.raise" && delay === undefined) return []
    throw new Error(`the action ${type} is not defined in setup, or is no assign, emit or immediate raise`)
  })

/** An eviction that a PDB forbids has no request. */
const requestsFor = (objects: Observed, { type, ...fields }: AnyEventObject): ReadonlyArray<Request> => {
  const needed = requestFields[type]
  if (needed === undefined) {
    throw new Error(`it emits "${type}"; expected one of ${Object.keys(requestFields).join(", ")}`)
  }
  const missing = needed.find((field) => fields[field] === undefined)
  if (missing !== undefined) throw new Error(`it emits "${type}" without the field ${missing}`)
  if (fields["target"].metadata === undefined) throw new Error(`the target of "${type}" is no object with metadata`)
  return type === "evict" ? evictionOf(objects, fields["target"]) : [{ ...fields, verb: type } as Request]
}

const valueText = (value: StateValue): string => (typeof value === "string" ? value : JSON.stringify(value))

const described = (cause: string, before: ChartMemory, after: AnyMachineSnapshot): Pick<Sync, "memory" | "says"> => {
  const move = equal(before.value, after.value) ? "" : ` (${valueText(before.value)} -> ${valueText(after.value)})`
  const memory = memoryOf(after)
  const context = equal(before.context, memory.context) ? "" : `; its context is ${JSON.stringify(memory.context)}`
  return { memory, says: cause + move + context }
}

export const initialMemoryOf = (chart: AnyStateMachine): ChartMemory => {
  refuseUnsupported(chart.root)
  const [snapshot, actions] = initialTransition(chart)
  if (emittedBy(actions).length > 0) throw new Error("its initial state emits a request, which only an event may cause")
  return memoryOf(snapshot)
}

/** The step for the event, if the chart takes it. `subject` is a name. */
export const syncFor = (
  chart: AnyStateMachine,
  event: AnyEventObject,
  { memory, objects, subject }: { readonly memory: ChartMemory; readonly objects: Observed; readonly subject: string }
): Sync | undefined => {
  if (!chart.events.some((type: string) => type === event.type || type.endsWith("*"))) {
    throw new Error(`no state of its chart has the event "${event.type}"`)
  }
  const before = chart.resolveState(memory)
  if (before.status === "done" || !before.can(event)) return undefined
  const [after, actions] = transition(chart, before, event)
  const cause = `${event.type} for ${subject}`
  const [emitted, second] = emittedBy(actions)
  if (second !== undefined) {
    throw new Error(`the event "${event.type}" emits two requests; a crash can come between them, so use two events`)
  }
  if (emitted === undefined) return { requests: [], ...described(cause, memory, after) }
  const requests = requestsFor(objects, emitted)
  const accepted = { requests, ...described(cause, memory, after) }
  if (!after.can(refused)) return requests.length > 0 ? accepted : undefined
  const [afterRefusal, reactions] = transition(chart, after, refused)
  if (emittedBy(reactions).length > 0) throw new Error('the event "refused" emits a request; use a further event')
  const ifRefused = described(`${cause}, whose ${emitted.type} is refused`, memory, afterRefusal)
  return requests.length > 0 ? { ...accepted, ifRefused } : { requests, ...ifRefused }
}
