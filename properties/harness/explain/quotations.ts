/** What the cluster says about an object: its conditions, its status message and its Events, with their authors. */
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { ReportedEvent } from "#properties/framework/history/reported-events.ts"
import { type Condition, conditionsOf, reportsProblem } from "#harness/explain/conditions.ts"
import { hasGoal } from "#harness/explain/goals.ts"
import type { Reason } from "#harness/explain/link.ts"
import type { Past } from "#harness/explain/past.ts"

const messageLength_max = 1_500
const warnings_max = 3

/** The text in one line, after its reason. */
export const quotedText = (reason: unknown, message: unknown): string => {
  const parts = [reason, message].filter((part) => typeof part === "string" && part.trim() !== "")
  const text = parts.join(": ").replaceAll(/\s+/g, " ").trim()
  return text.length > messageLength_max ? `${text.slice(0, messageLength_max)}…` : text
}

const controllersByKind: ReadonlyMap<string, string> = new Map([
  ["Deployment", "the Deployment controller"],
  ["ReplicaSet", "the ReplicaSet controller"],
  ["ReplicationController", "the replication controller"],
  ["Job", "the Job controller"],
  ["Namespace", "the namespace controller"],
  ["PodDisruptionBudget", "the disruption controller"],
  ["HorizontalPodAutoscaler", "the HorizontalPodAutoscaler controller"]
])

const authorsOfPodConditions: ReadonlyMap<string, string> = new Map([
  ["PodScheduled", "the scheduler"],
  ["Ready", "its kubelet"],
  ["ContainersReady", "its kubelet"]
])

/** The field manager of the condition, or the only one of the status. kubectl leaves out managedFields by default. */
const managerOf = ({ metadata }: ApiObject, type: string): string | undefined => {
  const statusFieldsOf = (entry: { readonly fieldsV1?: unknown }): object | undefined =>
    Object(entry.fieldsV1)["f:status"]
  const managers = (metadata.managedFields ?? []).filter((entry) => statusFieldsOf(entry) !== undefined)
  const key = `k:${JSON.stringify({ type })}`
  const owner = managers.find((entry) => Object(statusFieldsOf(entry))["f:conditions"]?.[key]?.["f:status"])
  return (owner ?? (managers.length === 1 ? managers[0] : undefined))?.manager
}

const usualAuthorOf = (object: ApiObject, { status, type }: Pick<Condition, "status" | "type">): string | undefined => {
  if (isKind(object, "Pod")) return authorsOfPodConditions.get(type)
  if (!isKind(object, "Node")) return object.apiVersion?.includes(".") ? undefined : controllersByKind.get(object.kind)
  if (type !== "Ready" && !type.endsWith("Pressure")) return undefined
  return status === "Unknown" ? "the node lifecycle controller" : "its kubelet"
}

const byText = (object: ApiObject, condition: Pick<Condition, "status" | "type">): string => {
  const unnamed = isKind(object, "Pod") || isKind(object, "Node") ? "an unnamed client" : "its controller"
  return `set by ${usualAuthorOf(object, condition) ?? managerOf(object, condition.type) ?? unnamed}`
}

const conditionReason = (object: ApiObject, condition: Condition): Reason => {
  const { message, reason, status, type } = condition
  const quoted = quotedText(reason, message)
  const says = `Its condition ${type} is ${status}, ${byText(object, condition)}`
  return { basis: "status", name: type, says: quoted === "" ? `${says}.` : `${says}: ${quoted}`, quotes: message }
}

/** Of a kind without a goal, a condition is also quoted if its type does not say whether it reports a problem. */
const conditionReasons = (object: ApiObject, past: Past): ReadonlyArray<Reason> =>
  conditionsOf(object)
    .filter((condition) => reportsProblem(object, condition) ?? (!hasGoal(object, past) && !!condition.message))
    .map((condition) => conditionReason(object, condition))

/** A pod's message is among the reasons of its containers. */
const messageReasons = (object: ApiObject): ReadonlyArray<Reason> => {
  if (isKind(object, "Pod")) return []
  const { attachError, detachError, error, errorMessage, failureMessage, message, reason } = Object(
    Object(object).status
  )
  const text = [message, errorMessage, failureMessage, error, attachError?.message, detachError?.message].find(
    (value) => typeof value === "string" && value !== ""
  )
  if (text === undefined) return []
  const by = byText(object, { type: "", status: "" })
  return [{ basis: "status", name: "message", says: `Its status has a message, ${by}: ${quotedText(reason, text)}` }]
}

const eventReason = ({ author, isWarning, message, reason, seq, time }: ReportedEvent): Reason => {
  const recorded = `${author || "A client"} recorded ${isWarning ? "a Warning" : "an"} Event`
  const says = `${recorded}${time === "" ? "" : ` at ${time}`}: ${quotedText(reason, message)}`
  return { basis: "event", name: reason, seq, says, quotes: message }
}

/** The scheduler's Events no longer apply to a pod that has a node. */
const currentEvents = (object: ApiObject, past: Past): ReadonlyArray<ReportedEvent> => {
  const isBound = isKind(object, "Pod") && !!object.spec.nodeName
  return past.history.reportedEvents.about(object).filter(({ reason }) => !isBound || reason !== "FailedScheduling")
}

export const quotations = (object: ApiObject, past: Past): ReadonlyArray<Reason> => {
  const warnings = currentEvents(object, past).filter(({ isWarning }) => isWarning)
  return [
    ...conditionReasons(object, past),
    ...messageReasons(object),
    ...warnings.slice(0, warnings_max).map(eventReason)
  ]
}

/** The reasons of Events that every pod or Node has. */
const routineReasons: ReadonlySet<string> = new Set(["Scheduled", "RegisteredNode"])

/** Some controllers say what they wait for in an Event of the type Normal, as the volume binder does. */
export const newestEvent = (object: ApiObject, past: Past): ReadonlyArray<Reason> =>
  currentEvents(object, past)
    .filter(({ reason }) => !routineReasons.has(reason))
    .slice(0, 1)
    .map(eventReason)
