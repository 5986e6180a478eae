/** Takes the transitions of a user's statechart, and checks what they emit. */
import {
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyStateNode,
  initialTransition,
  type StateValue,
  transition
} from "xstate"
import type { ChartOutcome, ChartRequest, ChartResponse, ChartStep } from "#model/composition/chart-step.ts"
import { checkGuardResults, valueText } from "#model/internal/user-results.ts"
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
  bind: ["target", "node"],
  get: ["target"],
  list: ["of"]
}

/** By the type of a read: the event of its response. */
const readResponses: Readonly<Record<string, string>> = { get: "got", list: "listed" }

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

const requireEvent = (chart: AnyStateMachine, event: string): void => {
  if (chart.events.some((type: string) => type === event || type.endsWith("*"))) return
  throw new Error(`no state of its chart has the event "${event}"`)
}

const requestOf = (chart: AnyStateMachine, emitted: AnyEventObject): ChartRequest => {
  const { type } = Object(emitted) as AnyEventObject
  const needed = requestFields[type]
  if (needed === undefined) {
    throw new Error(`it emits "${type}"; expected one of ${Object.keys(requestFields).join(", ")}`)
  }
  const missing = needed.find((field) => emitted[field] === undefined)
  if (missing !== undefined) throw new Error(`it emits "${type}" without the field ${missing}`)
  if (type in readResponses) requireEvent(chart, readResponses[type]!)
  if (type === "list") return { type, of: emitted["of"].kind ?? emitted["of"] }
  if (emitted["target"]?.metadata === undefined) {
    throw new Error(`the target of "${type}" is no object with metadata`)
  }
  const unknown = Object.keys(emitted["preconditions"] ?? {}).find((key) => key !== "uid" && key !== "resourceVersion")
  if (unknown !== undefined) throw new Error(`it has the precondition ${unknown}; expected uid or resourceVersion`)
  if (emitted["preconditions"] !== undefined && type !== "delete" && type !== "evict") {
    throw new Error(`it emits "${type}" with preconditions, which only delete and evict have`)
  }
  return emitted as ChartRequest
}

const stateText = (value: StateValue): string => (typeof value === "string" ? value : JSON.stringify(value))

const described = (cause: string, before: ChartMemory, after: AnyMachineSnapshot): ChartOutcome => {
  const move = equal(before.value, after.value) ? "" : ` (${stateText(before.value)} -> ${stateText(after.value)})`
  const memory = memoryOf(after)
  const context = equal(before.context, memory.context) ? "" : `; its context is ${JSON.stringify(memory.context)}`
  return { memory, says: cause + move + context }
}

const responseText = (request: ChartRequest, response: ChartResponse): string => {
  if (response.type === "listed") return `whose live list has ${response.objects.length} objects`
  if (response.type !== "got") return `whose ${request.type} is refused`
  return `whose live read finds ${response.object?.metadata.name ?? "nothing"}`
}

export const initialMemoryOf = (chart: AnyStateMachine): ChartMemory => {
  refuseUnsupported(chart.root)
  checkGuardResults(chart)
  const [snapshot, actions] = initialTransition(chart)
  if (emittedBy(actions).length > 0) throw new Error("its initial state emits a request, which only an event may cause")
  return memoryOf(snapshot)
}

/** The step for the event, if the chart takes it. `subject` is a name. */
export const stepFor = (
  chart: AnyStateMachine,
  event: AnyEventObject,
  { memory, subject }: { readonly memory: ChartMemory; readonly subject: string }
): ChartStep | undefined => {
  if (typeof event?.type !== "string") throw new Error(`its events gave ${valueText(event)}; expected { type, … }`)
  requireEvent(chart, event.type)
  const before = chart.resolveState(memory)
  if (before.status === "done" || !before.can(event)) return undefined
  const [sent, actions] = transition(chart, before, event)
  const cause = `${event.type} for ${subject}`
  const emitted = emittedBy(actions)
  if (emitted.length > 1) {
    throw new Error(`the event "${event.type}" emits two requests; a crash can come between them, so use two events`)
  }
  const request = emitted.length === 0 ? undefined : requestOf(chart, emitted[0]!)
  const after = (response: ChartResponse): ChartOutcome | undefined => {
    if (request === undefined || response.type === "accepted") return described(cause, memory, sent)
    if (!sent.can(response)) return undefined
    const [answered, reactions] = transition(chart, sent, response)
    if (emittedBy(reactions).length > 0) {
      throw new Error(`the event "${response.type}" emits a request; use a further event`)
    }
    return described(`${cause}, ${responseText(request, response)}`, memory, answered)
  }
  return { event: event.type, request, after }
}
