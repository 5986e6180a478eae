/** services: the defaults. Source: SetDefaults_Service in apis/core/v1, v1.36. */
import type { Service, ServicePort, ServiceSpec } from "#model/objects/service.ts"

/** Source: DefaultClientIPServiceAffinitySeconds in k8s.io/api core/v1. */
const affinityTimeout_s = 10_800

/** Whether the Service is reachable from outside the cluster. Source: pkg/api/service/util.go ExternallyAccessible. */
export const isExternal = ({ externalIPs = [], type }: ServiceSpec): boolean =>
  type === "LoadBalancer" || type === "NodePort" || (type === "ClusterIP" && externalIPs.length > 0)

const defaultPort = (port: ServicePort): ServicePort => {
  const { protocol = "TCP", targetPort = 0 } = port as Partial<ServicePort>
  return port.protocol === protocol && targetPort !== 0 && targetPort !== "" ? port
    : { ...port, protocol, targetPort: targetPort === 0 || targetPort === "" ? port.port : targetPort }
}

const defaultAffinity = (spec: ServiceSpec): Pick<ServiceSpec, "sessionAffinity" | "sessionAffinityConfig"> => {
  const { sessionAffinity = "None", sessionAffinityConfig } = spec as Partial<ServiceSpec>
  if (sessionAffinity === "None") return { sessionAffinity }
  const config = sessionAffinityConfig?.clientIP?.timeoutSeconds === undefined
    ? { clientIP: { timeoutSeconds: affinityTimeout_s } } : sessionAffinityConfig
  return { sessionAffinity, sessionAffinityConfig: config }
}

const defaultStatus = (status: Service["status"], { type }: ServiceSpec): Service["status"] => {
  const ingress = type === "LoadBalancer" ? status.loadBalancer?.ingress : undefined
  return ingress?.some(({ ip, ipMode }) => ip && ipMode === undefined) !== true ? status
    : { ...status, loadBalancer: { ingress: ingress.map((one) => one.ip ? { ipMode: "VIP", ...one } : one) } }
}

export const defaultService = (given: Service): Service => {
  const { sessionAffinity: _affinity, sessionAffinityConfig: _config, ...rest } = given.spec ?? {} as ServiceSpec
  const spec: ServiceSpec = { ...rest, ...defaultAffinity(given.spec ?? {} as ServiceSpec),
    type: (rest as Partial<ServiceSpec>).type ?? "ClusterIP" }
  const isNamed = spec.type === "ExternalName"
  return {
    ...given, status: defaultStatus(given.status ?? { loadBalancer: {} }, spec),
    spec: {
      ...spec, ...(spec.ports === undefined ? {} : { ports: spec.ports.map(defaultPort) }),
      ...(isExternal(spec) ? { externalTrafficPolicy: spec.externalTrafficPolicy ?? "Cluster" } : {}),
      ...(isNamed ? {} : { internalTrafficPolicy: spec.internalTrafficPolicy ?? "Cluster" }),
      ...(spec.type === "LoadBalancer"
        ? { allocateLoadBalancerNodePorts: spec.allocateLoadBalancerNodePorts ?? true } : {})
    }
  }
}
