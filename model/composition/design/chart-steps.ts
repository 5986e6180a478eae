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
import type { ChartOutcome, ChartRequest, ChartResponse, ChartStep, Delay } from "#model/composition/chart-step.ts"
import { type ExecutedAction, delaysAfter, isOfDelay } from "#model/composition/design/chart-delays.ts"
import { checkRequestFields } from "#model/composition/design/request-fields.ts"
import { checkGuardResults, valueText } from "#model/composition/design/user-results.ts"
import { equal } from "#model/objects/equality.ts"

export interface ChartMemory {
  readonly value: StateValue
  readonly context: object
  /** In the order in which they began. Absent if there is none. */
  readonly delays?: ReadonlyArray<Delay>
}

interface Situation {
  readonly memory: ChartMemory
  /** The name of the subject. */
  readonly subject: string
}

/** By the type of a read: the event of its response. */
const readResponses: Readonly<Record<string, string>> = { get: "got", list: "listed" }

const isJson = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return !["bigint", "function", "symbol"].includes(typeof value)
  const isPlain = Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]"
  return isPlain && Object.values(value).every(isJson)
}

const refuseUnsupported = (node: AnyStateNode): void => {
  if (node.invoke.length > 0 || node.type === "history") {
    throw new Error(`the state ${node.key} uses invoke or history, which the search does not support`)
  }
  for (const { delay } of node.after) {
    if (typeof delay !== "string" || delay in node.machine.implementations.delays) continue
    throw new Error(`the state ${node.key} has the delay "${delay}"; expected milliseconds, or a delay of setup`)
  }
  Object.values(node.states).forEach(refuseUnsupported)
}

const memoryOf = ({ context, error, status, value }: AnyMachineSnapshot, delays: ReadonlyArray<Delay>): ChartMemory => {
  if (status === "error") throw error
  if (!isJson(context)) throw new Error("its context must be plain JSON, without a Set, a Map, a Date or a function")
  return { value, context, ...(delays.length > 0 && { delays }) }
}

const snapshotOf = (chart: AnyStateMachine, { context, value }: ChartMemory): AnyMachineSnapshot =>
  chart.resolveState({ value, context })

const emittedBy = (actions: ReadonlyArray<ExecutedAction>): ReadonlyArray<AnyEventObject> =>
  actions.flatMap((action) => {
    const { params, type } = action
    const { delay, event } = Object(params) as { readonly delay?: number; readonly event: AnyEventObject }
    if (type === "xstate.emit") return [event]
    if ((type === "xstate.raise" && delay === undefined) || type === "xstate.log" || isOfDelay(action)) return []
    throw new Error(`the action ${type} is not defined in setup, or is no assign, emit or immediate raise`)
  })

/** A descriptor is the type of an event, "*", or a prefix such as "pod.*". */
const describes = (descriptor: string, event: string): boolean =>
  descriptor === event || (descriptor.endsWith("*") && `${event}.`.startsWith(descriptor.slice(0, -1)))

/** The machine's own list `events` omits an event whose transitions have neither a target nor an action. */
const hasEvent = (node: AnyStateNode, event: string): boolean =>
  [...node.transitions.keys()].some((descriptor) => describes(descriptor, event)) ||
  Object.values(node.states).some((child) => hasEvent(child, event))

/** Unlike `can`, this is also true for a transition such as `refused: {}`, which handles an event by doing nothing. */
const handles = (chart: AnyStateMachine, snapshot: AnyMachineSnapshot, event: AnyEventObject): boolean =>
  chart.getTransitionData(snapshot, event).length > 0

const requireEvent = (chart: AnyStateMachine, event: string): void => {
  if (hasEvent(chart.root, event)) return
  throw new Error(`no state of its chart has the event "${event}"`)
}

const requestOf = (chart: AnyStateMachine, emitted: AnyEventObject): ChartRequest => {
  const { type, ...fields } = Object(emitted) as AnyEventObject
  checkRequestFields(type, fields, "it emits")
  if (type in readResponses) requireEvent(chart, readResponses[type]!)
  if (type === "list") return { type, of: emitted["of"].kind ?? emitted["of"] }
  return emitted as ChartRequest
}

const stateText = (value: StateValue): string => (typeof value === "string" ? value : JSON.stringify(value))

/** `actions` are those of all transitions from `before` to `after`. */
const described = (
  cause: string,
  before: ChartMemory,
  after: AnyMachineSnapshot,
  actions: ReadonlyArray<ExecutedAction>
): ChartOutcome => {
  const move = equal(before.value, after.value) ? "" : ` (${stateText(before.value)} -> ${stateText(after.value)})`
  const { delays, started } = delaysAfter(before.delays ?? [], actions)
  const memory = memoryOf(after, delays)
  const context = equal(before.context, memory.context) ? "" : `; its context is ${JSON.stringify(memory.context)}`
  return { memory, says: cause + move + context, ...(started.length > 0 && { started }) }
}

const responseText = (request: ChartRequest, response: ChartResponse): string => {
  if (response.type === "listed") return `whose live list has the length ${response.objects.length}`
  if (response.type === "got") return `whose live read finds ${response.object?.metadata.name ?? "nothing"}`
  return `whose ${request.type} is ${response.type}`
}

/** A chart from another copy of XState works, unless that copy is too old to report its actions to `transition`. */
const refuseOldXState = (chart: AnyStateMachine): void => {
  const Machine = chart.constructor as new (config: object) => AnyStateMachine
  const reportsActions =
    "getInitialSnapshot" in chart && initialTransition(new Machine({ entry: "probe" }))[1].length > 0
  if (!reportsActions) throw new Error("its chart is not from a version of xstate that works; install xstate@5.33")
}

export const initialMemoryOf = (chart: AnyStateMachine): ChartMemory => {
  refuseOldXState(chart)
  refuseUnsupported(chart.root)
  checkGuardResults(chart)
  const [snapshot, actions] = initialTransition(chart)
  if (emittedBy(actions).length > 0) throw new Error("its initial state emits a request, which only an event may cause")
  return memoryOf(snapshot, delaysAfter([], actions).delays)
}

/** A wildcard does not count, because a chart that ignores responses may have one. */
const hasResponseEvent = (node: AnyStateNode): boolean => node.transitions.has("response")

const stepOf = (chart: AnyStateMachine, event: AnyEventObject, memory: ChartMemory, cause: string): ChartStep => {
  const [sent, actions] = transition(chart, snapshotOf(chart, memory), event)
  const emitted = emittedBy(actions)
  if (emitted.length > 1) {
    throw new Error(`the event "${event.type}" emits two requests; a crash can come between them, so use two events`)
  }
  const request = emitted.length === 0 ? undefined : requestOf(chart, emitted[0]!)
  const isWrite = request !== undefined && !(request.type in readResponses)
  const takesResponse = isWrite && sent._nodes.some(hasResponseEvent)
  const unanswered = described(cause, memory, sent, actions)
  const after = (response: ChartResponse): ChartOutcome | undefined => {
    const isAccepted = response.type === "accepted"
    if (request === undefined || (isAccepted && !takesResponse)) return unanswered
    const answer = isAccepted ? { type: "response", object: response.object } : response
    // An accepted write has happened, also if no guard lets the chart react to it.
    if (!isAccepted && !handles(chart, sent, answer)) return undefined
    const [answered, reactions] = transition(chart, sent, answer)
    if (emittedBy(reactions).length > 0) {
      throw new Error(`the event "${answer.type}" emits a request; use a further event`)
    }
    return described(`${cause}, ${responseText(request, response)}`, memory, answered, [...actions, ...reactions])
  }
  return { event: event.type, request, sent: unanswered, after, takesResponse }
}

/** The step for the event, if the chart takes it. */
export const stepFor = (
  chart: AnyStateMachine,
  event: AnyEventObject,
  { memory, subject }: Situation
): ChartStep | undefined => {
  if (typeof event?.type !== "string") throw new Error(`its events gave ${valueText(event)}; expected { type, … }`)
  requireEvent(chart, event.type)
  const before = snapshotOf(chart, memory)
  if (before.status === "done" || !before.can(event)) return undefined
  return stepOf(chart, event, memory, `${event.type} for ${subject}`)
}

/** The steps with which the delays end. A delay does not end before a shorter one that began no later. */
export const delayStepsFor = (chart: AnyStateMachine, { memory, subject }: Situation): ReadonlyArray<ChartStep> => {
  const { delays = [] } = memory
  if (delays.length === 0 || snapshotOf(chart, memory).status === "done") return []
  const mayEnd = (delay: Delay, index: number): boolean =>
    delays.slice(0, index).every((earlier) => earlier.duration_ms >= delay.duration_ms)
  return delays.filter(mayEnd).map((delay) => {
    const remaining = { ...memory, delays: delays.filter((other) => other !== delay) }
    const cause = `a delay of ${delay.duration_ms / 1_000} s ends for ${subject}`
    return { ...stepOf(chart, { type: delay.event }, remaining, cause), delay }
  })
}
