/** Explains why a requirement had nothing to apply to. */
import { keyOf, type Objects } from "#model/kinds.ts"
import type { Availability } from "#properties/application/availability.ts"
import { admittedTo } from "#properties/application/requests/stand-ins.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

const noDisruption = "no step disrupted the application"

export const whyNoEffect = ({ effectiveSteps, replicas }: Availability): string | undefined =>
  replicas.size > 0 && effectiveSteps.size === 0 ? "no step had a pod to act on" : undefined

/** Undefined if a workload was measured. */
export const whyNoReplicas = ({ isMeasuring, replicas, state }: Availability): string | undefined => {
  if (replicas.size > 0) return undefined
  const [workload] = state.workloads
  if (workload === undefined) {
    const [pod] = state.all("pods")
    const nearest = pod === undefined ? "" : `; ${nameOf(state.rootOf(pod))} does not count`
    return `the application has no Deployment, StatefulSet, DaemonSet or ReplicaSet without an owner${nearest}`
  }
  if (!isMeasuring) return noDisruption
  const wanted = `${nameOf(workload)} asks for ${state.desiredCount(workload)}`
  return `no workload had a ready replica before a disruptive step; ${wanted}`
}

const whyUncalled = ({ spec }: Objects["services"]): string | undefined => {
  if (spec.internalTrafficPolicy === "Local") return "has internalTrafficPolicy: Local"
  if (spec.ports?.some(({ protocol }) => protocol === "TCP") !== true) return "has no TCP port"
  return undefined
}

export const whyNoRequests = ({ isMeasuring, state }: Availability): string => {
  const services = state.all("services").filter(({ spec }) => Object.keys(spec.selector ?? {}).length > 0)
  const service = services.find((candidate) => whyUncalled(candidate) === undefined) ?? services[0]
  if (service === undefined) return "no request was sent, because the application has no Service with a selector"
  if (!isMeasuring) return noDisruption
  const key = keyOf(service)
  if (whyUncalled(service) === undefined && admittedTo(state.network.lastEndpoints(key), state.network).length === 0) {
    return `no request was sent: the NetworkPolicies admit no client to ${nameOf(service)}`
  }
  const cause = whyUncalled(service) ?? "had no ready endpoint, or no time passed after the disruptive step"
  return `no request was sent: ${nameOf(service)} ${cause}`
}
