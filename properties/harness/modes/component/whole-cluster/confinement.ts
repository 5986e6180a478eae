/**
 * Finds the cases that would reach the user's machines, storage or objects. Their images exist only in the simulator,
 * and a real kubelet would look their names up in a public registry. So no pod of a case may reach a real Node.
 */
import type { Request } from "#impl/ports/api.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { Case } from "#properties/cases/case.ts"
import { outcomeOf, stepsOf } from "#harness/suite/input.ts"
import { caseLabel } from "#properties/cases/objects.ts"

export type Fields = Readonly<Record<string, unknown>>

/** Each object within the value, at any depth, and the value itself. */
export const partsOf = (value: unknown): ReadonlyArray<Fields> => {
  if (typeof value !== "object" || value === null) return []
  return [value as Fields, ...Object.values(value).flatMap(partsOf)]
}

/** True for the spec of a pod that the cluster's scheduler could bind to any Node. */
export const mayRunAnywhere = (part: Fields): boolean => {
  const isSelecting = (part["nodeSelector"] as Fields | undefined)?.[caseLabel] !== undefined
  const isScheduled = (part["schedulerName"] ?? "default-scheduler") === "default-scheduler"
  return Array.isArray(part["containers"]) && part["nodeName"] === undefined && isScheduled && !isSelecting
}

export const isWrite = ({ verb }: Pick<SessionStep["request"], "verb">): boolean => !["get", "list"].includes(verb)

export const isClusterScoped = (resource: string): boolean => builtInKind(resource)?.namespaced === false

/** The namespace of the request's object, or the name of a cluster-scoped one. Empty for a whole collection. */
export const scopeOf = (request: Request): string => {
  if (!isClusterScoped(request.resource)) return request.namespace ?? ""
  if ("name" in request) return request.name
  return ("object" in request && request.object.metadata?.name) || ""
}

/** The fields by which an object acts outside its case. */
const reachesOutside = (part: Fields, id: string): boolean => {
  const isForeign = (field: string): boolean => {
    const name = part[field]
    return typeof name === "string" && name !== "" && !name.startsWith(id)
  }
  const isDefaultClass = Object.keys(part).some((key) => key.endsWith("/is-default-class"))
  return (
    ["nodeName", "storageClassName"].some(isForeign) ||
    ["LoadBalancer", "NodePort"].includes(part["type"] as string) ||
    "externalIPs" in part ||
    // A priority that the case does not define cannot be lowered, so the pod could preempt one of the user's.
    (String(part["priorityClassName"]).startsWith("system-") && "nodeSelector" in part) ||
    // The controller manager deletes or empties the directory of such a volume, on its own machine.
    ("hostPath" in part && "accessModes" in part) ||
    part["persistentVolumeReclaimPolicy"] === "Recycle" ||
    part["globalDefault"] === true ||
    isDefaultClass
  )
}

/** True for a write to a Node in which `confined` cannot keep the taints that repel the user's pods. */
const mayRemoveTaints = (request: Request): boolean =>
  request.resource === "nodes" &&
  (request.verb === "update" || (request.verb === "patch" && Array.isArray(request.patch)))

const ofSimulatedMachines: ReadonlyArray<string> = [
  "cloud-controller-manager",
  "kube-proxy",
  "kubelet",
  "persistentvolume-attach-detach-controller"
]

export interface Limits {
  readonly allowsClusterScoped: boolean
  /** True if the cluster has a Ready Node that is no check's. */
  readonly hasReadyNode: boolean
  /** The resources that the cluster serves and the recording has. */
  readonly recorded: ReadonlySet<string>
}

/** The resources that the case requests or counts. */
export const resourcesOf = (one: Case): ReadonlyArray<string> => {
  const { ends, timeline } = outcomeOf(one)
  const counts = [...ends, ...timeline.flatMap((claim) => claim.counts)]
  return [...new Set([...stepsOf(one).map(({ request }) => request), ...counts].map(({ resource }) => resource))]
}

/** Why the case cannot be played on any cluster of a user. */
export const whyNotConfinable = (one: Case): string | undefined => {
  const { component, ends = [], faults = [], id, operations = [], timeline = [], workers = [] } = one
  if (faults.length > 0) return "it injects a fault"
  if (operations.length + workers.length > 0 || ofSimulatedMachines.includes(component)) {
    return "it needs simulated machines, load or a cloud"
  }
  if (resourcesOf(one).some((resource) => resource === "secrets" || builtInKind(resource) === undefined)) {
    return "it uses Secrets, custom resources, or facts outside the API"
  }
  const counts = [...ends, ...timeline.flatMap((claim) => claim.counts)]
  if (one.isAlone === true || counts.some((count) => count.isClusterWide)) return "it needs a cluster for itself"

  const writes = stepsOf(one)
    .map(({ request }) => request as Request)
    .filter(isWrite)
  const parts = writes.flatMap(partsOf)
  const isOutside =
    writes.some((request) => !scopeOf(request).startsWith(id)) ||
    writes.some(mayRemoveTaints) ||
    parts.some((part) => reachesOutside(part, id)) ||
    // Such a pod is the subject of a scheduler's case, so it cannot be kept from the scheduler.
    (component === "scheduler" && parts.some(mayRunAnywhere))
  return isOutside ? "it could affect Nodes, storage or objects that are not its own" : undefined
}

/** Why the case cannot be played on this cluster. */
export const whyBeyond = (one: Case, { allowsClusterScoped, hasReadyNode, recorded }: Limits): string | undefined => {
  const writes = stepsOf(one).filter(({ request }) => isWrite(request) && request.resource !== "namespaces")
  if (!allowsClusterScoped && writes.some(({ request }) => isClusterScoped(request.resource))) {
    return "it creates cluster-scoped objects, which --allow-cluster-scoped permits"
  }
  if (!hasReadyNode && JSON.stringify(outcomeOf(one)).includes('"NoExecute"')) {
    return "it needs a Ready Node in the cluster, because Kubernetes sets no NoExecute taint while there is none"
  }
  const missing = resourcesOf(one).find((resource) => !recorded.has(resource))
  return missing && `the cluster does not let Plimsoll list and watch ${missing}`
}
