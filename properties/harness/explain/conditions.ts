/**
 * Which conditions of an object report a problem. Kubernetes does not fix whether True is good, so the type decides.
 * Source: the Kubernetes API conventions, "Typical status properties".
 */
import { type ApiObject, isKind } from "#model/kinds.ts"

export interface Condition {
  readonly type: string
  readonly status: string
  readonly reason?: string
  readonly message?: string
}

const endingIn = (words: ReadonlyArray<string>): RegExp => new RegExp(`(?:${words.join("|")})$`)

/** The types that report a problem with the status True, by their last word. */
const abnormalTypes = endingIn([
  ...["Failed", "Failure", "Failing", "FailureTarget", "Errors?", "Degraded", "Stalled", "Blocked", "Denied"],
  ...["Pressure", "Unavailable", "Unhealthy", "NotReady", "Invalid", "Deadlock", "ReadonlyFilesystem", "Conflicted"],
  ...["Remaining", "Pending", "Suspended", "Terminating", "DisruptionTarget", "NonStructuralSchema"]
])

/** The types that report a problem with the status False or Unknown. */
const normalTypes = endingIn([
  ...["Ready", "Available", "Healthy", "Synced", "Reconciled", "Succeeded", "Success", "Valid", "Established"],
  ...["Accepted", "Admitted", "Programmed", "ResolvedRefs", "Installed", "Initialized", "Provisioned"],
  ...["PodScheduled", "ScalingActive", "AbleToScale", "DisruptionAllowed"]
])

/** A pod's other conditions only repeat the states of its containers. */
const podReasonsOfContainers: ReadonlySet<string | undefined> = new Set([
  undefined,
  "ContainersNotReady",
  "ContainersNotInitialized",
  "PodCompleted",
  "PodFailed"
])

export const conditionsOf = (object: ApiObject): ReadonlyArray<Condition> => {
  const conditions: unknown = Object(object).status?.conditions
  if (!Array.isArray(conditions)) return []
  return conditions.filter((condition) => typeof condition?.type === "string" && typeof condition.status === "string")
}

/** Undefined if the type does not say which status is good. */
export const reportsProblem = (object: ApiObject, { reason, status, type }: Condition): boolean | undefined => {
  if (isKind(object, "Pod")) {
    if (object.spec.readinessGates?.some(({ conditionType }) => conditionType === type)) return status !== "True"
    if (podReasonsOfContainers.has(reason)) return false
  }
  // For other kinds, such as OpenShift's operators, Progressing is False at rest.
  if (isKind(object, "Deployment") && type === "Progressing") return status === "False"
  if (abnormalTypes.test(type)) return status === "True"
  return normalTypes.test(type) ? status !== "True" : undefined
}

export const problemConditions = (object: ApiObject): ReadonlyArray<Condition> =>
  conditionsOf(object).filter((condition) => reportsProblem(object, condition) === true)

/** The phase or state of a custom object, if that is one of the usual words for a problem. */
export const problemPhase = (object: ApiObject): string | undefined => {
  const { phase, state } = Object(Object(object).status)
  const isProblem = (value: unknown): value is string =>
    typeof value === "string" && /^(?:fail(?:ed|ing|ure)|error|degraded|pending|unknown|invalid)$/i.test(value)
  return [phase, state].find(isProblem)
}
