/** Finds a field that an expectation reads, and that the search does not write as Kubernetes does. */
import { builtInKind } from "#model/kinds/catalogue.ts"
import { resolved } from "#model/objects/zero-values.ts"

const words = (text: string): ReadonlyArray<string> => text.match(/\w+/g) ?? []

const writtenMetadata = words("annotations deletionTimestamp generation labels name namespace ownerReferences")
const writtenStatus = words(`
  phase qosClass observedGeneration
  replicas availableReplicas currentReplicas readyReplicas unavailableReplicas updatedReplicas
  currentRevision updateRevision
  currentNumberScheduled desiredNumberScheduled numberAvailable numberMisscheduled numberReady numberUnavailable
  updatedNumberScheduled currentHealthy desiredHealthy disruptionsAllowed expectedPods`)
const writtenConditions = ["Ready", "Available"]
/** Admission or a controller sets these in a pod's spec, and a pod of the search has those of its template. */
const admitted = words("imagePullSecrets preemptionPolicy priorityClassName serviceAccountName volumes")

const unwrittenOf = (resource: string): ReadonlyArray<string> => {
  const { properties = {} } = resolved({ $ref: builtInKind(resource)!.schema })
  const fieldsOf = (part: string): ReadonlyArray<string> => Object.keys(resolved(properties[part]!).properties!)
  return [
    ...fieldsOf("metadata").filter((field) => !writtenMetadata.includes(field)),
    // A container has `resources` too.
    ...fieldsOf("status").filter((field) => !writtenStatus.includes(field) && field !== "resources"),
    ...(resource === "pods" ? admitted : [])
  ]
}

/** Any word of the CEL expression counts as a field, so that no way to select one is missed. */
export const unwrittenFieldIn = (source: string, resource: string): string | undefined => {
  const unwritten = unwrittenOf(resource)
  const calls = source.match(/\bcondition\s*\([^)]*\)/g) ?? []
  const hasOtherCondition = calls.some((call) => !writtenConditions.includes(words(call).at(-1)!))
  return hasOtherCondition ? "conditions" : words(source).find((word) => unwritten.includes(word))
}
