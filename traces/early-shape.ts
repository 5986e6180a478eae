/**
 * Migrates the early shape of trace format 1, which builds up to commit 36e60f8f wrote.
 *
 * Objects then had timestamps in milliseconds, an empty namespace if cluster-scoped, and a `program` in each container.
 * Those convert without loss. Some events have no counterpart today, or lack a field that cannot be reconstructed:
 * `show` prints them as they are, and `judge` leaves them out.
 */
import { Predicate } from "effect"
import type { Line } from "#model/events.ts"

type Json = Readonly<Record<string, unknown>>
const isObject = Predicate.isReadonlyObject

const removedEvents: ReadonlySet<string> = new Set([
  "createsExpected", "batchStarted", "podCreated", "podCreateFailed", "createsEnded", "deletesExpected", "podDeleted",
  "podDeleteFailed", "deletesEnded", "expectationsMet", "expectationsExpired", "podAdopted", "podReleased",
  "statusWritten", "deleted"
].map((verb) => `replicaSet.${verb}`))

/** By event type, the field that was added later. */
const addedFields: ReadonlyMap<string, string> = new Map([
  ["machine.joined", "machineId"], ["machine.kernelLoaded", "machineId"], ["schedulerNode.changed", "revision"],
  ["scheduling.began", "revision"], ["scheduling.failed", "reasons"], ["podGc.chosen", "phase"]
])

/** True of an event that only the early shape allows. */
export const isEarlyEvent = (event: unknown): boolean => {
  if (!isObject(event) || typeof event["type"] !== "string") return false
  const added = addedFields.get(event["type"])
  return added === undefined ? removedEvents.has(event["type"]) : !(added in event)
}

const hasEarlyObject = (event: Json): boolean => isObject(event["object"]) && isObject(event["object"]["metadata"]) &&
  typeof event["object"]["metadata"]["creationTimestamp"] === "number"

/** True if the line shows that its trace has the early shape. */
export const isEarlyLine = ({ event }: Line): boolean => isEarlyEvent(event) || hasEarlyObject(event)

const microTimes: ReadonlySet<string> = new Set(["acquireTime", "renewTime"])
const times: ReadonlySet<string> = new Set([
  "creationTimestamp", "deletionTimestamp", "lastTransitionTime", "lastHeartbeatTime", "startTime", "startedAt",
  "finishedAt", "timeAdded"
])
const programFlags = [["run_ms", "--run-ms"], ["stop_ms", "--stop-ms"], ["exitCode", "--exit-code"]] as const

const withArguments = ({ program, ...container }: Json): Json => {
  const args = programFlags.flatMap(([field, flag]) =>
    isObject(program) && field in program ? [`${flag}=${String(program[field])}`] : [])
  return args.length === 0 ? container : { ...container, args }
}

/** Today the last segment of an image's name selects the program: "web:1" with a crasher becomes "web/crasher:1". */
const withProgramImage = (container: Json): Json => {
  const { image, program } = container
  if (typeof image !== "string" || !isObject(program)) return container
  const [name, ...tag] = image.split(":")
  const selector = program["kind"] === "server" ? "web" : String(program["kind"])
  return withArguments({ ...container, image: name === selector ? image : [`${name}/${selector}`, ...tag].join(":") })
}

const convert = (value: unknown, name: string, convertContainer: (container: Json) => Json): unknown => {
  if (typeof value === "number") {
    if (microTimes.has(name)) return new Date(value).toISOString().replace("Z", "000Z")
    // Milliseconds stay: cut to seconds, two versions of an object could become equal.
    return times.has(name) ? new Date(value).toISOString() : value
  }
  if (typeof value === "string") return name === "schedulingGates" ? { name: value } : value
  if (Array.isArray(value)) return value.map((item) => convert(item, name, convertContainer))
  if (!isObject(value) || ["labels", "annotations", "matchLabels", "nodeSelector"].includes(name)) return value
  if (name === "containers" && "program" in value) return convertContainer(value)
  return Object.fromEntries(Object.entries(value)
    .filter(([key, field]) => name !== "metadata" || !(key === "namespace" && field === "" ||
      key === "generation" && field === 0))
    .map(([key, field]) => [key, convert(field, key, convertContainer)]))
}

/** The input of a run in today's shape. An input that has that shape already stays equal. */
export const migrateInput = (input: unknown): unknown => !isObject(input) || !Array.isArray(input["operations"]) ? input
  : { ...input, operations: convert(input["operations"], "operations", withProgramImage) }

/**
 * The line in today's shape, or undefined if its event has none. Images keep their names, since runtime events refer to
 * them. A machine was never replaced then, so its name serves as its id.
 */
export const migrateLine = (line: Line): Line | undefined => {
  const isOfMachine = addedFields.get(line.event.type) === "machineId"
  const event = isOfMachine ? { machineId: line.entity, ...line.event } : convert(line.event, "event", withArguments)
  return isEarlyEvent(event) ? undefined : { ...line, event: event as Line["event"] }
}

/** The same events, with their objects in today's shape. */
export const withCurrentObjects = (lines: ReadonlyArray<Line>): ReadonlyArray<Line> =>
  lines.some(isEarlyLine) ? lines.map((line) => migrateLine(line) ?? line) : lines
