/** Formats events as the rows of a table, and finds the causal past of an event. */
import type { Line, StateValue } from "#model/events.ts"
import { changesText } from "#traces/changes.ts"
import type { Names } from "#traces/names.ts"

/** "a.b" for a nested state, "x: a.b, y: c" for parallel regions. */
export const stateText = (state: StateValue): string => {
  if (typeof state === "string") return state
  // A region has no state if the chart lacks the object's value, such as the pod phase Unknown.
  const keys = Object.keys(state).filter((key) => state[key] !== undefined)
  if (keys.length === 1) return `${keys[0]}.${stateText(state[keys[0]!]!)}`
  return keys.map((key) => `${key}: ${stateText(state[key]!)}`).join(", ")
}

const abbreviate = (value: unknown): string => {
  if (typeof value === "string") return value
  if (typeof value !== "object" || value === null) return String(value)
  const object = value as { metadata?: { namespace?: string; name?: string }; kind?: string }
  if (object.metadata !== undefined) {
    const { name, namespace = "" } = object.metadata
    return `${object.kind ?? "object"} ${namespace === "" ? "" : `${namespace}/`}${name}`
  }
  const text = JSON.stringify(value)
  return text.length > 60 ? `${text.slice(0, 57)}...` : text
}

const fieldsText = (fields: object, omitted: ReadonlyArray<string>, isShown = (_value: string) => true): string =>
  Object.entries(fields).filter(([key]) => !omitted.includes(key)).map(([key, value]) =>
    [key, abbreviate(value)] as const)
    .filter(([, value]) => isShown(value)).map(([key, value]) => `${key} ${value}`).join(", ")

/** An event's fields without its type. */
const detailsOf = (event: Line["event"]): string => fieldsText(event, ["type", "previous", "key"])

/** "kubectl: delete pods default/web", if the operation is the request of a real client. */
const requestText = (operation: object): string | undefined => {
  const { steps, topic } = operation as
    { readonly topic?: string; readonly steps?: ReadonlyArray<{ readonly request: Record<string, any> }> }
  if (topic?.startsWith("external.") !== true || steps?.[0] === undefined) return undefined
  const { name, namespace, object, resource, subresource, verb } = steps[0].request
  const path = (...parts: ReadonlyArray<unknown>): string => parts.filter(Boolean).join("/")
  return `${topic.slice("external.".length)}: ${verb} ${path(resource, subresource)} ${
    path(namespace, name ?? object?.metadata?.name ?? object?.metadata?.generateName)}`
}

/** An operation, a fault or a step of a script: its type and its arguments. */
export const stepDetails = (step: { readonly type: string }): string => requestText(step) ??
  `${step.type} ${fieldsText(step, ["type", "id", "at_ms", "upon"])}`.trim()

const planText = ({ acts, creates, deletes, reports }: Extract<Line["event"], { type: "sync.planned" }>): string => [
  ...creates > 0 ? [`create ${creates}`] : [], ...deletes.length > 0 ? [`delete ${deletes.join(" ")}`] : [],
  ...reports ? ["write the status"] : [], ...acts ? ["make other writes"] : []
].join(", ") || "no write"

/** An event's details in an explanation: operations and faults are spelled out, and an update lists its changes. */
export const explainedDetailsOf = ({ event }: Line, subject: string, names: Names): string => {
  const step = event.type === "operation.invoked" ? event.operation : event.type === "step.began" ? event.step
    : event.type === "fault.injected" || event.type === "fault.ended" ? event.fault : undefined
  if (step !== undefined) return stepDetails(step)
  if (event.type === "sync.planned") return planText(event)
  if (event.type === "object.created" || event.type === "object.seen" || event.type === "object.deleted") {
    return `revision ${event.revision}`
  }
  if (event.type === "object.updated" && event.previous !== undefined) {
    return `revision ${event.revision}: ${changesText(event.previous, event.object) || "only timestamps changed"}`
  }
  // Omits the names that the subject already contains.
  const parts = `/${subject.replace(/[ :?]/g, "/")}/`
  return fieldsText(event, ["type", "previous", "key"], (value) => {
    const name = names.of(value).replace(/^[a-z]+\/(?=.*\/)/, "")
    return /^\d+$/.test(value) || !parts.includes(`/${name}/`)
  })
}

const instance = (line: Line): string => `${line.actor}\u0000${line.chart}\u0000${line.entity}`

/**
 * The causal past of an event: the transitive closure of its cause and of the previous step of the same chart instance.
 * The result is in the order of the trace and ends with the event itself.
 */
export const causalPast = (lines: ReadonlyArray<Line>, seq: number): ReadonlyArray<Line> => {
  const before = new Map<string, number>()
  const previous = lines.slice(0, seq + 1).map((line) => {
    const found = before.get(instance(line))
    before.set(instance(line), line.seq)
    return found
  })
  const past = new Set<number>()
  const todo = [seq]
  for (let at = todo.pop(); at !== undefined; at = todo.pop()) {
    if (past.has(at) || lines[at] === undefined) continue
    past.add(at)
    const { cause } = lines[at]!
    if (cause !== undefined) todo.push(cause)
    if (previous[at] !== undefined) todo.push(previous[at]!)
  }
  return lines.filter((line) => past.has(line.seq))
}

const clip = (text: string, width: number): string => (text.length > width ? `${text.slice(0, width - 1)}…` : text)

export interface Columns {
  /** Characters for the event column. */
  readonly event: number
  readonly actor: number
}

const start = (seq: string, at: string, actor: string, width: number): string =>
  `${seq.padStart(6)} ${at.padStart(10)}  ${clip(actor, width).padEnd(width)} `
const startOf = ({ actor, at_ms, seq }: Line, width: number): string =>
  start(String(seq), `${(at_ms / 1000).toFixed(3)} s`, actor, width)
const stateOf = ({ state }: Line): string => clip(state === undefined ? "" : stateText(state), 60)
const joined = (...parts: ReadonlyArray<string>): string => parts.filter((part) => part !== "").join("  ")

/** The header and the rows of a whole trace. `mark` is the seq of the event to mark. */
export const rows = (
  lines: ReadonlyArray<Line>, mark?: number, width: Columns = { event: 58, actor: 24 }
): ReadonlyArray<string> => [
  `${start("seq", "at", "actor", width.actor)}${"event".padEnd(width.event)} state`,
  ...lines.map((line) => startOf(line, width.actor) +
    `${clip(joined(line.event.type, detailsOf(line.event)), width.event).padEnd(width.event)} ` +
    `${stateOf(line)}${line.seq === mark ? "  ✗" : ""}`)
]

const explainedDetails_max = 100

/** The header and the rows of an explanation: each event with its subject, and names in place of uids. */
export const explainedRows = (
  lines: ReadonlyArray<Line>, mark: number | undefined, names: Names, repeats?: ReadonlyMap<number, number>
): ReadonlyArray<string> => {
  const width = lines.reduce((widest, { actor }) => Math.max(widest, actor.length), "actor".length) + 1
  return [`${start("seq", "at", "actor", width)}event, subject, details, [state]`, ...lines.map((line) => {
    const isOfRun = line.chart.startsWith("run.")
    const subject = isOfRun ? "" : names.about(line)
    const details = clip(names.of(explainedDetailsOf(line, subject, names)), explainedDetails_max)
    const state = isOfRun || line.state === undefined ? "" : `[${stateOf(line)}]`
    const times = repeats?.has(line.seq) === true ? `(${repeats.get(line.seq)} times)` : ""
    return startOf(line, width) + joined(line.event.type, subject, details, state, times, line.seq === mark ? "✗" : "")
  })]
}
