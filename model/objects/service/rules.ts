/** services: validation of creations and updates. Source: apis/core/validation validateService, v1.36. */
import {
  type Causes, duplicate, each, forbidden, immutable, invalidValue, notSupported, oneOf, required
} from "#model/objects/causes.ts"
import { forbiddenIf, ifPresent, invalidIf } from "#model/objects/field-rules.ts"
import { parseAddress, validateEndpoint, validateOldAddress, validateOldRange } from "#model/objects/ip.ts"
import { validateLabels, validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain, qualifiedName } from "#model/objects/names.ts"
import { portNum, portNumOrName, protocols } from "#model/objects/ports.ts"
import type { Service, ServicePort, ServiceSpec } from "#model/objects/service.ts"
import { isHeadless, validateClusterIPs, validateClusterIPsUpdate } from "#model/objects/service/addresses.ts"
import { needsHealthCheck } from "#model/objects/service/changes.ts"
import { isExternal } from "#model/objects/service/defaults.ts"

const types = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]
const trafficPolicies = ["Cluster", "Local"]
const distributions = ["PreferClose", "PreferSameZone", "PreferSameNode"]
/** Source: MaxClientIPServiceAffinitySeconds in apis/core. */
const affinityTimeout_max_s = 86_400
const onlyBalanced = "may only be used when `type` is 'LoadBalancer'"

const validateType = (spec: ServiceSpec): Causes => {
  const { clusterIP, clusterIPs = [], externalName = "", ipFamilies = [], ipFamilyPolicy, type } = spec
  const none = (field: string): Causes => [forbidden(`spec.${field}`, "may not be set for ExternalName services")]
  switch (type) {
    case "LoadBalancer":
    case "NodePort":
      return clusterIP !== "None" ? []
        : [invalidValue("spec.clusterIPs[0]", "None", `may not be set to 'None' for ${type} services`)]
    case "ExternalName": {
      const name = externalName.replace(/\.$/, "")
      return [
        ...(clusterIPs.length > 0 ? none("clusterIPs") : []), ...(ipFamilies.length > 0 ? none("ipFamilies") : []),
        ...(ipFamilyPolicy === undefined ? [] : none("ipFamilyPolicy")),
        ...(name === "" ? [required("spec.externalName")] : each("spec.externalName", name, dnsSubdomain(name)))
      ]
    }
    default: return []
  }
}

const validatePort = (port: ServicePort, i: number, all: ReadonlyArray<ServicePort>): Causes => {
  const field = `spec.ports[${i}]`
  const { appProtocol, name = "", protocol, targetPort } = port
  return [
    ...(name === "" ? all.length > 1 ? [required(`${field}.name`)] : []
      : [...each(`${field}.name`, name, dnsLabel(name)),
        ...(all.findIndex((other) => other.name === name) < i ? [duplicate(`${field}.name`, name)] : [])]),
    ...portNum(`${field}.port`, port.port), ...oneOf(`${field}.protocol`, protocol, protocols),
    ...portNumOrName(`${field}.targetPort`, targetPort),
    ...(appProtocol === undefined ? [] : each(`${field}.appProtocol`, appProtocol, qualifiedName(appProtocol)))
  ]
}

/** Ports and node ports must be unique per protocol. */
const validateUnique = ({ ports = [], type }: ServiceSpec): Causes => {
  const first = (field: "port" | "nodePort", { protocol, [field]: value }: ServicePort): number =>
    ports.findIndex((other) => other.protocol === protocol && other[field] === value)
  const used = ports.map((port, i) => ({ port, i })).filter(({ port: { nodePort = 0 } }) => nodePort !== 0)
  return [
    ...(type !== "ClusterIP" ? [] : used.map(({ i }) =>
      forbidden(`spec.ports[${i}].nodePort`, "may not be used when `type` is 'ClusterIP'"))),
    ...used.flatMap(({ port, i }) => first("nodePort", port) < i
      ? [duplicate(`spec.ports[${i}].nodePort`, port.nodePort)] : []),
    ...ports.flatMap((port, i) => first("port", port) < i
      ? [duplicate(`spec.ports[${i}]`, { protocol: port.protocol, port: port.port })] : [])
  ]
}

const validateAffinity = ({ sessionAffinity, sessionAffinityConfig }: ServiceSpec): Causes => {
  const field = "spec.sessionAffinityConfig"
  if (sessionAffinity !== "ClientIP") {
    return [
      ...oneOf("spec.sessionAffinity", sessionAffinity, ["ClientIP", "None"]),
      ...(sessionAffinity === "None" && sessionAffinityConfig !== undefined
        ? [forbidden(field, "must not be set when session affinity is None")] : [])
    ]
  }
  const timeout_s = sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 0
  return timeout_s > 0 && timeout_s <= affinityTimeout_max_s ? []
    : [invalidValue(`${field}.clientIP.timeoutSeconds`, timeout_s,
      `must be greater than 0 and less than ${affinityTimeout_max_s}`)]
}

const validateExternalIPs = ({ externalIPs = [] }: ServiceSpec, known: ReadonlyArray<string>): Causes =>
  externalIPs.flatMap((one, i) => {
    const field = `spec.externalIPs[${i}]`
    const causes = known.includes(one) ? [] : validateOldAddress(one, field)
    return causes.length > 0 ? causes : validateEndpoint(one, field)
  })

const validateBalancer = (spec: ServiceSpec, known: ReadonlyArray<string>): Causes => {
  const { allocateLoadBalancerNodePorts, loadBalancerClass, loadBalancerSourceRanges: ranges = [], type } = spec
  const isBalanced = type === "LoadBalancer"
  const field = "spec.LoadBalancerSourceRanges"
  return [
    ...(ranges.length > 0 && !isBalanced ? [forbidden(field, onlyBalanced)] : []),
    ...ranges.flatMap((one, i) => known.includes(one) ? [] : validateOldRange(one.trim(), `${field}[${i}]`)),
    ...(allocateLoadBalancerNodePorts !== undefined && !isBalanced
      ? [forbidden("spec.allocateLoadBalancerNodePorts", onlyBalanced)] : []),
    ...(loadBalancerClass === undefined ? [] : isBalanced
      ? each("spec.loadBalancerClass", loadBalancerClass, qualifiedName(loadBalancerClass))
      : [forbidden("spec.loadBalancerClass", onlyBalanced)])
  ]
}

const validateTraffic = (spec: ServiceSpec): Causes => {
  const { externalTrafficPolicy, healthCheckNodePort = 0, internalTrafficPolicy, trafficDistribution } = spec
  const check = "spec.healthCheckNodePort"
  return [
    ...(isExternal(spec) ? oneOf("spec.externalTrafficPolicy", externalTrafficPolicy, trafficPolicies)
      : externalTrafficPolicy === undefined ? [] : [invalidValue("spec.externalTrafficPolicy", externalTrafficPolicy,
        "may only be set for externally-accessible services")]),
    ...(needsHealthCheck(spec) ? healthCheckNodePort === 0 ? [required(check)] : portNum(check, healthCheckNodePort)
      : healthCheckNodePort === 0 ? [] : [invalidValue(check, healthCheckNodePort,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'")]),
    ...oneOf("spec.internalTrafficPolicy", internalTrafficPolicy, trafficPolicies),
    ...oneOf("spec.trafficDistribution", trafficDistribution, distributions)
  ]
}

const validateSpec = (spec: ServiceSpec, existing: ServiceSpec | undefined): Causes => {
  const { ports = [], selector = {}, type } = spec
  return [
    ...(ports.length === 0 && !isHeadless(spec) && type !== "ExternalName" ? [required("spec.ports")] : []),
    ...validateType(spec), ...ports.flatMap(validatePort), ...validateLabels(selector, "spec.selector"),
    ...validateAffinity(spec), ...validateClusterIPs(spec, existing),
    ...validateExternalIPs(spec, existing?.externalIPs ?? []),
    ...(types.includes(type) ? [] : [notSupported("spec.type", type, types)]), ...validateUnique(spec),
    ...validateBalancer(spec, existing?.loadBalancerSourceRanges ?? []), ...validateTraffic(spec)
  ]
}

const sourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges"
export const topologyHintsAnnotation = "service.kubernetes.io/topology-aware-hints"
export const topologyModeAnnotation = "service.kubernetes.io/topology-mode"

const validateServiceAnnotations = ({ annotations = {} }: Service["metadata"], spec: ServiceSpec): Causes => {
  const hints = annotations[topologyHintsAnnotation]
  const mode = annotations[topologyModeAnnotation]
  const ranges = spec.loadBalancerSourceRanges === undefined ? annotations[sourceRangesAnnotation] : undefined
  return [
    ...invalidIf(hints !== undefined && mode !== undefined && hints !== mode,
      `metadata.annotations[${topologyModeAnnotation}]`, mode,
      `must match annotations[${topologyHintsAnnotation}] when both are specified`),
    ...ifPresent(ranges?.trim(), `metadata.annotations[${sourceRangesAnnotation}]`, (list, at) => [
      ...forbiddenIf(spec.type !== "LoadBalancer", at, onlyBalanced),
      ...list === "" ? [] : list.split(",").flatMap((range) => validateOldRange(range.trim(), at))
    ])
  ]
}

export const validateService = ({ metadata, spec }: Service): Causes =>
  [...validateMeta(metadata, true, dnsLabel, true), ...validateServiceAnnotations(metadata, spec),
    ...validateSpec(spec, undefined)]

export const validateServiceUpdate = ({ metadata, spec }: Service, existing: Service): Causes => {
  const before = existing.spec
  const areBalanced = spec.type === "LoadBalancer" && before.type === "LoadBalancer"
  const areChecked = needsHealthCheck(spec) && needsHealthCheck(before)
  return [
    ...validateMetaUpdate(metadata, existing.metadata), ...validateClusterIPsUpdate(spec, before),
    ...(areBalanced && spec.loadBalancerClass !== before.loadBalancerClass
      ? [invalidValue("spec.loadBalancerClass", spec.loadBalancerClass, "may not change once set")] : []),
    ...(areChecked && spec.healthCheckNodePort !== before.healthCheckNodePort
      ? [forbidden("spec.healthCheckNodePort", immutable)] : []),
    ...validateServiceAnnotations(metadata, spec),
    ...validateSpec(spec, before)
  ]
}

type Ingress = NonNullable<Service["status"]["loadBalancer"]["ingress"]>[number]
const validateIngress = ({ hostname = "", ip = "", ipMode }: Ingress, field: string): Causes => [
  ...(ip === "" ? [] : validateOldAddress(ip, `${field}.ip`)),
  ...(ip !== "" && ipMode === undefined ? [required(`${field}.ipMode`, "must be specified when `ip` is set")]
    : ip === "" && ipMode !== undefined
      ? [forbidden(`${field}.ipMode`, "may not be specified when `ip` is not set")]
      : oneOf(`${field}.ipMode`, ipMode, ["Proxy", "VIP"])),
  ...(hostname === "" ? [] : [...each(`${field}.hostname`, hostname, dnsSubdomain(hostname)),
    ...(parseAddress(hostname) === undefined ? []
      : [invalidValue(`${field}.hostname`, hostname, "must be a DNS name, not an IP address")])])
]

export const validateServiceStatusUpdate = ({ metadata, spec, status }: Service, existing: Service): Causes => {
  const { ingress = [] } = status.loadBalancer
  const field = "status.loadBalancer.ingress"
  return [
    ...validateMetaUpdate(metadata, existing.metadata),
    ...(spec.type !== "LoadBalancer" && ingress.length > 0
      ? [forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'")]
      : ingress.flatMap((one, i) => validateIngress(one, `${field}[${i}]`)))
  ]
}
