/**
 * services: how an update treats omitted allocated fields, and fields that depend on the type.
 * Source: patchAllocatedValues and normalizeClusterIPs in registry/core/service/storage/storage.go,
 * dropTypeDependentFields in registry/core/service/strategy.go, v1.36.
 */
import { equal } from "#model/objects/equality.ts"
import type { Service, ServicePort, ServiceSpec } from "#model/objects/service.ts"
import { isExternal } from "#model/objects/service/defaults.ts"

const needsClusterIP = ({ type }: ServiceSpec): boolean => type !== "ExternalName"
/** Whether node ports are allocated for ports that request none. */
export const needsNodePorts = ({ allocateLoadBalancerNodePorts = true, type }: ServiceSpec): boolean =>
  type === "NodePort" || (type === "LoadBalancer" && allocateLoadBalancerNodePorts)
const mayHaveNodePorts = ({ type }: ServiceSpec): boolean => type === "NodePort" || type === "LoadBalancer"
/** Whether the Service needs a health check node port. */
export const needsHealthCheck = ({ externalTrafficPolicy, type }: ServiceSpec): boolean =>
  type === "LoadBalancer" && externalTrafficPolicy === "Local"

export const nodePortsOf = ({ ports = [] }: ServiceSpec): ReadonlyArray<number> =>
  ports.flatMap(({ nodePort = 0 }) => nodePort === 0 ? [] : [nodePort])

const without = <K extends keyof ServiceSpec>(spec: ServiceSpec, ...keys: ReadonlyArray<K>): ServiceSpec =>
  Object.fromEntries(Object.entries(spec).filter(([key]) => !keys.includes(key as K))) as unknown as ServiceSpec

/** Derives clusterIP and clusterIPs from each other, since clients may set either or both. */
const normalised = (spec: ServiceSpec, existing: ServiceSpec | undefined): ServiceSpec => {
  const { clusterIP = "", clusterIPs = [] } = spec
  if (existing === undefined) {
    return clusterIP !== "" && clusterIPs.length === 0 ? { ...spec, clusterIPs: [clusterIP] } : spec
  }
  const { clusterIP: before = "", clusterIPs: allBefore = [] } = existing
  if (clusterIP === before) {
    return clusterIPs.length === 0 && allBefore.length > 0 ? { ...spec, clusterIPs: allBefore } : spec
  }
  if (!equal(clusterIPs, allBefore)) return spec
  return clusterIP === "" ? without(spec, "clusterIPs") : { ...spec, clusterIPs: [clusterIP] }
}

/** A port keeps the node port of the old port with its name, unless another port now requests that number. */
const withOldNodePorts = (spec: ServiceSpec, existing: ServiceSpec): ReadonlyArray<ServicePort> | undefined => {
  const requestedPorts = nodePortsOf(spec)
  const before = new Map((existing.ports ?? []).map(({ name = "", nodePort = 0 }) => [name, nodePort]))
  return spec.ports?.map((port) => {
    const old = before.get(port.name ?? "") ?? 0
    return (port.nodePort ?? 0) !== 0 || old === 0 || requestedPorts.includes(old) ? port : { ...port, nodePort: old }
  })
}

/** Copies allocated values from the existing Service, so that reapplying a manifest keeps them. */
export const withAllocated = (spec: ServiceSpec, existing: ServiceSpec | undefined): ServiceSpec => {
  if (existing === undefined) return normalised(spec, existing)
  const keepsAddress = needsClusterIP(spec) && needsClusterIP(existing)
  const { clusterIP = "", clusterIPs = [] } = spec
  const isCheck = needsHealthCheck(spec) && needsHealthCheck(existing) && (spec.healthCheckNodePort ?? 0) === 0
  const ports = needsNodePorts(spec) && needsNodePorts(existing) ? withOldNodePorts(spec, existing) : spec.ports
  return normalised({
    ...spec, ...(ports === undefined ? {} : { ports }),
    ...(keepsAddress && clusterIP === "" && existing.clusterIP !== undefined ? { clusterIP: existing.clusterIP } : {}),
    ...(keepsAddress && clusterIPs.length === 0 && existing.clusterIPs !== undefined
      ? { clusterIPs: existing.clusterIPs } : {}),
    ...(isCheck && existing.healthCheckNodePort !== undefined
      ? { healthCheckNodePort: existing.healthCheckNodePort } : {})
  }, existing)
}

/** Drops the fields that only the old type uses, unless the client changed them too. */
const withoutInapplicable = (spec: ServiceSpec, existing: ServiceSpec): ServiceSpec => {
  const droppedFields: Array<keyof ServiceSpec> = []
  const drop = (isGone: boolean, ...keys: ReadonlyArray<keyof ServiceSpec>): void => {
    if (isGone && keys.every((key) => equal(spec[key], existing[key]))) droppedFields.push(...keys)
  }
  const losesAddress = needsClusterIP(existing) && !needsClusterIP(spec)
  drop(losesAddress, "clusterIP", "clusterIPs")
  drop(losesAddress, "ipFamilies")
  drop(losesAddress, "ipFamilyPolicy")
  drop(needsHealthCheck(existing) && !needsHealthCheck(spec), "healthCheckNodePort")
  drop(existing.type === "LoadBalancer" && spec.type !== "LoadBalancer", "allocateLoadBalancerNodePorts")
  drop(existing.type === "LoadBalancer" && spec.type !== "LoadBalancer", "loadBalancerClass")
  drop(isExternal(existing) && !isExternal(spec), "externalTrafficPolicy")
  const oldNodePorts = nodePortsOf(existing)
  const losesPorts = mayHaveNodePorts(existing) && !mayHaveNodePorts(spec)
    && nodePortsOf(spec).every((port) => oldNodePorts.includes(port))
  const trimmedSpec = droppedFields.length === 0 ? spec : without(spec, ...droppedFields)
  return !losesPorts || trimmedSpec.ports === undefined ? trimmedSpec
    : { ...trimmedSpec, ports: trimmedSpec.ports.map(({ nodePort: _port, ...port }) => port) }
}

/** The caller must already have copied the old status. */
export const withoutTypeDependent = (service: Service, existing: Service): Service => {
  const spec = withoutInapplicable(service.spec, existing.spec)
  const isBalanced = spec.type === "LoadBalancer" || service.status.loadBalancer.ingress === undefined
  return spec === service.spec && isBalanced ? service
    : { ...service, spec, status: isBalanced ? service.status : { ...service.status, loadBalancer: {} } }
}
