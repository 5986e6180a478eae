/** Summarizes a committed object for the viewer's picture of the cluster. */
import type { Health, Part } from "#traces/page-data/trace.ts"

/** An object of an external trace may lack any field. */
type Unchecked = any

const list = (value: unknown): ReadonlyArray<Unchecked> => Array.isArray(value) ? value : []
const conditionOf = (object: Unchecked, type: string): Unchecked =>
  list(object.status?.conditions).find((condition) => condition?.type === type)
const joined = (...words: ReadonlyArray<unknown>): string => words.filter((word) => Boolean(word)).join(", ")
const inNamespace = (namespace: unknown, name: unknown): string =>
  `${namespace === undefined || namespace === "default" ? "" : `${String(namespace)}/`}${String(name)}`
const nameOf = ({ metadata }: Unchecked): string => inNamespace(metadata.namespace, metadata.name)

const podStatus = (pod: Unchecked): readonly [string, Health] => {
  const { containerStatuses, initContainerStatuses, phase = "Pending", reason } = pod.status ?? {}
  if (pod.metadata.deletionTimestamp !== undefined) return ["Terminating", "bad"]
  if (phase === "Succeeded") return ["Completed", "good"]
  if (phase === "Failed") return [joined(phase, reason), "bad"]
  if (conditionOf(pod, "Ready")?.status === "True") return ["Ready", "good"]
  const waiting = [...list(initContainerStatuses), ...list(containerStatuses)]
    .map((container) => container?.state?.waiting?.reason).find(Boolean)
  const cause = joined(waiting, conditionOf(pod, "PodScheduled")?.reason)
  return [cause || (phase === "Running" ? "not Ready" : String(phase)),
    /BackOff|Err|Unschedulable/.test(cause) ? "bad" : "warn"]
}

const nodePart = (node: Unchecked): Part => {
  const isReady = conditionOf(node, "Ready")?.status === "True"
  const taints = list(node.spec?.taints).filter((taint) => taint?.key !== "node.kubernetes.io/unschedulable")
    .map((taint) => `${String(taint?.key).replace(/^.*\//, "")}:${String(taint?.effect)}`)
  const isCordoned = node.spec?.unschedulable === true
  return { kind: "node", name: nameOf(node), health: !isReady ? "bad" : isCordoned ? "warn" : "good",
    status: joined(isReady ? "Ready" : "NotReady", isCordoned && "cordoned", ...taints) }
}

const workloadPart = (resource: string, workload: Unchecked): Part => {
  const { spec = {}, status = {} } = workload
  const name = `${resource.slice(0, -1)}/${nameOf(workload)}`
  if (resource === "jobs") {
    const end = ["Complete", "Failed", "FailureTarget"].find((type) => conditionOf(workload, type)?.status === "True")
    const terminating = status.terminating > 0 && `${status.terminating} terminating`
    const isWorking = end === "Complete" || (status.ready ?? status.active) > 0
    const health = end?.startsWith("Fail") === true ? "bad" : isWorking ? "good" : "warn"
    return { kind: "workload", name, health,
      status: joined(end ?? `${status.active ?? 0} active`, terminating, `${status.succeeded ?? 0} succeeded`) }
  }
  const ready = Number(status.readyReplicas ?? status.numberReady ?? 0)
  const desired = Number(spec.replicas ?? status.desiredNumberScheduled ?? 0)
  return { kind: "workload", name, status: `${ready}/${desired} ready`,
    health: ready >= desired ? "good" : ready === 0 ? "bad" : "warn" }
}

const endpointsPart = ({ endpoints, metadata }: Unchecked): Part => ({
  kind: "endpoints", service: inNamespace(metadata.namespace, metadata.labels?.["kubernetes.io/service-name"]),
  endpoints: list(endpoints).map((endpoint) => {
    const { ready = true, terminating = false } = endpoint?.conditions ?? {}
    return { name: joined(endpoint?.targetRef?.name ?? list(endpoint?.addresses)[0]), health: ready ? "good" : "bad",
      status: ready ? "ready" : terminating ? "terminating" : "not ready" }
  })
})

/** Returns undefined for an object that the picture leaves out. */
export const objectPart = (resource: string, object: Unchecked): Part | undefined => {
  if (object?.metadata === undefined || object.metadata === null) return undefined
  switch (resource) {
    case "pods": {
      const [status, health] = podStatus(object)
      return { kind: "pod", name: nameOf(object), node: joined(object.spec?.nodeName), status, health }
    }
    case "nodes": return nodePart(object)
    case "services":
      return { kind: "service", name: nameOf(object), status: joined(object.spec?.clusterIP), health: "good" }
    case "poddisruptionbudgets": {
      const allowed = Number(object.status?.disruptionsAllowed ?? 0)
      return { kind: "workload", name: `poddisruptionbudget/${nameOf(object)}`, health: allowed > 0 ? "good" : "warn",
        status: `${allowed} ${allowed === 1 ? "disruption" : "disruptions"} allowed` }
    }
    case "endpointslices": return endpointsPart(object)
    case "replicasets":
      return list(object.metadata.ownerReferences).length > 0 && !object.spec?.replicas && !object.status?.replicas
        ? undefined : workloadPart(resource, object)
    case "deployments":
    case "statefulsets":
    case "daemonsets":
    case "jobs": return workloadPart(resource, object)
    default: return undefined
  }
}
