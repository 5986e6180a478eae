/**
 * Rewrites a case for a user's cluster, so that its objects and the user's do not meet. The rehearsal then shows
 * whether the case still reaches its outcome.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { type Fields, mayRunAnywhere, partsOf } from "#harness/modes/component/whole-cluster/confinement.ts"
import { checkLabel } from "#harness/modes/component/whole-cluster/names.ts"
import { after, create, named, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Case } from "#properties/cases/case.ts"
import { caseLabel, noScheduler, own } from "#properties/cases/objects.ts"

/** Every Node of a case keeps these. The key is the check's own, so a pod must tolerate all keys to go there. */
const guards = ["NoSchedule", "NoExecute"].map((effect) => ({ key: checkLabel, effect }))
const toleratesGuards = { key: checkLabel, operator: "Exists" }
const excludedFromBalancers = { "node.kubernetes.io/exclude-from-external-load-balancers": "" }

/**
 * Is added to each priority of a case. The result is near the lowest 32-bit number, so no pod of a case preempts a
 * user's pod. It is also below the priority from which a cluster autoscaler adds Nodes for a pending pod.
 */
const priorityOffset = -2_147_000_000
/** It stands for the priority 0. */
const baseClass = own("base-class")
/** ASSUMED: the API server's admission has observed a new PriorityClass by then. */
const classObserved_ms = 1_000

const isPodSpec = (part: Fields): boolean => Array.isArray(part["containers"])

/** True for the spec of a PVC that the cluster's default StorageClass would provision. */
const takesDefaultClass = (part: Fields): boolean =>
  "accessModes" in part && "resources" in part && part["storageClassName"] === undefined

/** Applies the function to each object within the value, innermost first. */
const mapParts = (value: unknown, change: (part: Fields) => Fields): unknown => {
  if (Array.isArray(value)) return value.map((item) => mapParts(item, change))
  if (typeof value !== "object" || value === null) return value
  return change(Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapParts(inner, change)])))
}

const withDefaults = (defaults: Fields, given: unknown): Fields => ({ ...defaults, ...(given as Fields | undefined) })
const withItems = (given: unknown, items: ReadonlyArray<Fields>): ReadonlyArray<unknown> => [
  ...((given as ReadonlyArray<unknown> | null | undefined) ?? []),
  ...items
]

/** What the level `restricted` of Pod Security requires. A case's own settings stay. */
const restricted = (spec: Fields): Fields => {
  const ofContainer = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } }
  const ofPod = { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } }
  const lists = ["containers", "initContainers"].filter((list) => Array.isArray(spec[list]))
  const secured = lists.map((list) => [
    list,
    (spec[list] as ReadonlyArray<Fields>).map((container) => ({
      ...container,
      securityContext: withDefaults(ofContainer, container["securityContext"])
    }))
  ])
  return { ...spec, ...Object.fromEntries(secured), securityContext: withDefaults(ofPod, spec["securityContext"]) }
}

interface Setting {
  readonly prefix: string
  readonly hasNodes: boolean
  /** True if the cluster's scheduler binds pods of the case. */
  readonly isScheduled: boolean
}

const confinedPart = (part: Fields, { hasNodes, isScheduled }: Setting): Fields => {
  if (takesDefaultClass(part)) return { ...part, storageClassName: "" }
  if (!isPodSpec(part)) return part
  return {
    ...(isScheduled && { priorityClassName: baseClass }),
    ...restricted(part),
    ...(mayRunAnywhere(part) && { schedulerName: noScheduler }),
    ...(hasNodes && { tolerations: withItems(part["tolerations"], [toleratesGuards]) })
  }
}

const withGuards = (node: Fields): Fields => {
  const spec = node["spec"] as Fields | undefined
  return { ...node, spec: { ...spec, taints: withItems(spec?.["taints"], guards) } }
}

const withLabels = (object: Fields, labels: Fields): Fields => {
  const metadata = object["metadata"] as Fields | undefined
  // The copy of a controller's object takes its labels from an earlier response, and must have exactly those.
  if (typeof metadata?.["labels"] === "string") return object
  return { ...object, metadata: { ...metadata, labels: withDefaults(labels, metadata?.["labels"]) } }
}

const createdObject = (resource: string, given: Fields, { isScheduled, prefix }: Setting): Fields => {
  const object = withLabels(given, { [checkLabel]: prefix })
  if (resource === "nodes") return withGuards(withLabels(object, excludedFromBalancers))
  const isLowered = resource === "priorityclasses" && isScheduled
  return isLowered ? { ...object, value: (object["value"] as number) + priorityOffset } : object
}

const confinedRequest = (request: Fields, setting: Setting): Fields => {
  const { patch, resource, subresource, verb } = request
  // A patch can change neither the scheduler of a pod nor the class of a PVC.
  if (verb === "patch" && (resource === "pods" || resource === "persistentvolumeclaims")) return request
  if (verb === "patch" && resource === "nodes") {
    const setsTaints = "taints" in (((patch as Fields)["spec"] as Fields | undefined) ?? {})
    return setsTaints ? { ...request, patch: withGuards(patch as Fields) } : request
  }
  const changed = mapParts(request, (part) => confinedPart(part, setting)) as Fields
  if (verb !== "create" || subresource !== undefined) return changed
  return { ...changed, object: createdObject(resource as string, changed["object"] as Fields, setting) }
}

const confinedStep = (step: SessionStep, setting: Setting): SessionStep => ({
  ...step,
  request: confinedRequest(step.request, setting) as SessionStep["request"]
})

const withBaseClass = (one: Case): Case => {
  const [first, ...others] = one.given
  const given = [
    create("priorityclasses", named(baseClass, { value: 0 })),
    ...(first === undefined ? [] : [after(classObserved_ms + (first.after_ms ?? 0), first), ...others])
  ]
  return { ...one, given, change_ms: one.when === undefined ? 0 : one.change_ms + classObserved_ms }
}

/** The creation of a case's first namespace. */
export const createNamespace = (name: string, prefix: string): SessionStep =>
  create("namespaces", named(name, {}, { labels: { [checkLabel]: prefix } }))

/** `prefix` is that of the check. */
export const confined = (original: Case, prefix: string): Case => {
  const requests = [...original.given, ...(original.when ?? [])].map(({ request }) => request)
  const hasNodes = requests.some(({ resource, verb }) => verb === "create" && resource === "nodes")
  const selectsNodes = (part: Fields): boolean => caseLabel in ((part["nodeSelector"] as Fields | undefined) ?? {})
  const setting = { prefix, hasNodes, isScheduled: hasNodes && requests.flatMap(partsOf).some(selectsNodes) }
  const one = setting.isScheduled ? withBaseClass(original) : original
  const confinedSteps = (steps: Steps): Steps => steps.map((step) => confinedStep(step, setting))
  return { ...one, given: confinedSteps(one.given), ...(one.when && { when: confinedSteps(one.when) }) }
}
