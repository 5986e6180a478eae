/** The conditions of the steps `wait` and `expect`: CEL expressions, and those of `kubectl wait --for`. */
import type { StepOf } from "#model/events/steps.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { AbsentValue, compileCel } from "#properties/framework/expectations/cel.ts"
import { CostExceeded } from "#model/objects/cel/cost.ts"
import { expressionText } from "#properties/framework/expectations/secrets.ts"
import { errorText, foundText, selectionText } from "#properties/framework/expectations/selection.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

type Claim = StepOf<"wait" | "expect">
export interface Unmet {
  readonly message: string
  /** The object that does not meet the condition, as "Deployment shop/web". */
  readonly subject?: string
  /** Present if the expression has no value: it reads something that is absent, or it has another error. */
  readonly error?: "absent" | "other"
  /** True if a `wait` step fails at once. */
  readonly isFinal?: true
}
/** Returns undefined if the selected objects meet the condition. Otherwise it names one, with the values found. */
export type Test = (objects: ReadonlyArray<ApiObject>) => Unmet | undefined

/** The step's CEL expression, if it has one. */
export const sourceOf = (step: Claim): string | undefined => step.type === "expect" ? step.that : step.until

export const claimText = (step: Claim): string =>
  expressionText(step.type === "expect" ? step.that : step.until ?? step.for ?? "", step.select)

/** True if the step says only that no object is selected. */
export const claimsAbsence = (step: Claim): boolean => {
  const source = sourceOf(step)
  return source === undefined ? claimText(step) === "delete" : compileCel(source).claimsAbsence
}

const count = (field: string): string => `object.status.?${field}.orValue(0)`
const isObserved = `${count("observedGeneration")} >= object.metadata.generation`
/** Source: kubectl pkg/polymorphichelpers/rollout_status.go, v1.36. */
const rolledOut = new Map([
  ["Deployment", `${isObserved} && ${count("updatedReplicas")} >= object.spec.replicas
    && ${count("replicas")} <= ${count("updatedReplicas")}
    && ${count("availableReplicas")} >= ${count("updatedReplicas")}`],
  ["StatefulSet", `${isObserved} && ${count("readyReplicas")} >= object.spec.replicas && ${count("updatedReplicas")}
    >= object.spec.replicas - object.spec.updateStrategy.?rollingUpdate.?partition.orValue(0)`],
  ["DaemonSet", `${isObserved} && ${count("updatedNumberScheduled")} >= ${count("desiredNumberScheduled")}
    && ${count("numberAvailable")} >= ${count("desiredNumberScheduled")}`]
])

/** Why `kubectl rollout status` gives up on the workload, if it does. */
const rolloutRefusal = (object: ApiObject): Unmet | undefined => {
  const subject = nameOf(object)
  const final = (text: string): Unmet => ({ message: `${subject} ${text}`, subject, isFinal: true })
  if (isKind(object, "Deployment")) {
    const { conditions = [], observedGeneration = 0 } = object.status
    if (observedGeneration < object.metadata.generation) return undefined
    const hasTimedOut = conditions.some(({ reason }) => reason === "ProgressDeadlineExceeded")
    return hasTimedOut ? final("exceeded its progress deadline") : undefined
  }
  if (!isKind(object, "StatefulSet") && !isKind(object, "DaemonSet")) return undefined
  const isManual = object.spec.updateStrategy.type === "OnDelete"
  return isManual ? final("has no rollout to wait for, because its update strategy is OnDelete") : undefined
}

/** The values that do not meet the condition. */
interface Found extends Pick<Unmet, "error"> {
  readonly text: string
}

const unmet = (subject: string, step: Claim, { error, text }: Found): Unmet => error === undefined
  ? { message: `${subject} does not meet ${claimText(step)}${text === "" ? "" : `: ${text}`}` }
  : { message: `cannot evaluate ${claimText(step)} for ${subject}: ${text}`, error }

/** At least one object must be selected. An object for which the condition is false comes before one with an error. */
const forEach = (step: Claim, find: (object: ApiObject) => Found | undefined): Test => (objects) => {
  let withError: Unmet | undefined
  for (const object of objects) {
    const found = find(object)
    if (found === undefined) continue
    const result = { ...unmet(nameOf(object), step, found), subject: nameOf(object) }
    if (found.error === undefined) return result
    withError ??= result
  }
  return objects.length > 0 ? withError : { message: `no object matches ${selectionText(step.select)}` }
}

const ofCel = (step: Claim, source: string): Test => {
  const expression = compileCel(source)
  const { isOverSet, test } = expression
  const find = (objects: ReadonlyArray<ApiObject>): Found | undefined => {
    try {
      return test(isOverSet ? objects : objects[0]!) ? undefined : { text: foundText(expression, objects) }
    } catch (error) {
      if (error instanceof CostExceeded) throw error
      return { text: errorText(error, expression, objects), error: error instanceof AbsentValue ? "absent" : "other" }
    }
  }
  return !isOverSet ? forEach(step, (object) => find([object])) : (objects) => {
    const found = find(objects)
    return found && unmet(selectionText(step.select), step, found)
  }
}

interface ObservedStatus {
  readonly observedGeneration?: unknown
  readonly conditions?: ReadonlyArray<Readonly<Record<string, unknown>>>
}

/** Source: kubectl pkg/cmd/wait/condition.go, v1.36. */
const conditionProblem = (object: ApiObject, type: string, wanted: string): string | undefined => {
  const { conditions = [], observedGeneration } = (object as { status?: ObservedStatus }).status ?? {}
  const isSame = (value: unknown, text: string): boolean => String(value).toLowerCase() === text.toLowerCase()
  const found = conditions.find((one) => isSame(one["type"], type))
  if (found === undefined) return `its conditions are ${conditions.map((one) => one["type"]).join(", ") || "empty"}`
  const observed = found["observedGeneration"] ?? observedGeneration
  const { generation = 0 } = object.metadata
  if (typeof observed === "number" && observed < generation) {
    return `its status is of generation ${observed}, and its spec of generation ${generation}`
  }
  return isSame(found["status"], wanted) ? undefined
    : [`${String(found["type"])} is ${String(found["status"])}`, found["message"] ?? []].flat().join(": ")
}

const ofCondition = (step: Claim, type: string, wanted: string): Test => forEach(step, (object) => {
  const text = conditionProblem(object, type, wanted)
  return text === undefined ? undefined : { text }
})

/** Throws an Error if the condition is invalid. The test throws only CostExceeded. */
export const testOf = (step: Claim): Test => {
  if (step.type === "expect" || step.until !== undefined) {
    return ofCel(step, step.type === "expect" ? step.that : step.until!)
  }
  const [, type, wanted = "True"] = /^condition=([^=]+)(?:=(.+))?$/.exec(step.for ?? "") ?? []
  if (type !== undefined) return ofCondition(step, type, wanted)
  if (step.for === "create") return forEach(step, () => undefined)
  if (step.for === "delete") {
    return ([object]) => object && { message: `${nameOf(object)} still exists`, subject: nameOf(object) }
  }
  if (step.for !== "rollout") throw new Error("expected condition=TYPE[=STATUS], rollout, create or delete")
  const source = rolledOut.get(step.select.kind)
  if (source === undefined) throw new Error(`a ${step.select.kind} has no rollout`)
  const test = ofCel(step, source)
  return (objects) => objects.map(rolloutRefusal).find(Boolean) ?? test(objects)
}
