/**
 * Validates the spec of a pod or a template. Source: ValidatePodSpec and its callees in kubernetes
 * apis/core/validation/validation.go, v1.36.
 */
import { between, type Causes, each, oneOf } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { eachItem, ifPresent, invalidIf, optionalText, requiredFields } from "#model/objects/field-rules.ts"
import { validateLabels } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain, qualifiedName } from "#model/objects/names.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { validateContainers, validateInitContainers } from "#model/objects/pod/containers.ts"
import { validatePodNetwork } from "#model/objects/pod/network.ts"
import { validateHostProcesses, validateOperatingSystem } from "#model/objects/pod/operating-system.ts"
import { validateAffinity, validateGates, validateSpread, validateTolerations } from "#model/objects/pod/placement.ts"
import { validatePodResources, validateResourceClaims, validateResources } from "#model/objects/pod/resources.ts"
import { eachContainer } from "#model/objects/pod/roles.ts"
import { validatePodSecurity } from "#model/objects/pod/security.ts"
import { validateVolumes } from "#model/objects/pod/volumes.ts"

const validateParts = (spec: PodSpec, field: string): Causes => {
  const { causes, validNames } = validateVolumes(spec.volumes, `${field}.volumes`)
  return [
    ...causes,
    ...validateResourceClaims(spec, `${field}.resourceClaims`),
    ...validateContainers(spec, validNames, `${field}.containers`),
    ...validateInitContainers(spec, validNames, `${field}.initContainers`)
  ]
}

const int32_max = 2_147_483_647
const restartPolicies = ["Always", "OnFailure", "Never"]
const dnsPolicies = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"]

const validateSpec = (spec: PodSpec, field: string): Causes => {
  const {
    activeDeadlineSeconds,
    affinity,
    dnsPolicy,
    hostname = "",
    nodeName = "",
    nodeSelector,
    preemptionPolicy,
    priorityClassName = "",
    readinessGates = [],
    restartPolicy,
    schedulingGates,
    serviceAccountName = "",
    subdomain = "",
    tolerations,
    topologySpreadConstraints
  } = spec
  const named = (name: string, value: string, rule: (text: string) => ReadonlyArray<string>): Causes =>
    value === "" ? [] : each(`${field}.${name}`, value, rule(value))
  return [
    ...validateParts(spec, field),
    ...validatePodResources(spec, `${field}.resources`),
    ...oneOf(`${field}.restartPolicy`, restartPolicy, restartPolicies),
    ...oneOf(`${field}.dnsPolicy`, dnsPolicy, dnsPolicies),
    ...(nodeSelector === undefined ? [] : validateLabels(nodeSelector, `${field}.nodeSelector`)),
    ...(affinity === undefined ? [] : validateAffinity(affinity, `${field}.affinity`)),
    ...validatePodSecurity(spec, field),
    ...validatePodNetwork(spec, field),
    ...validateHostProcesses(spec, field),
    ...readinessGates.flatMap(({ conditionType }, i) =>
      each(`${field}.readinessGates[${i}].conditionType`, conditionType, qualifiedName(conditionType))
    ),
    ...(schedulingGates === undefined ? [] : validateGates(schedulingGates, `${field}.schedulingGates`)),
    ...(topologySpreadConstraints === undefined
      ? []
      : validateSpread(topologySpreadConstraints, `${field}.topologySpreadConstraints`)),
    ...named("serviceAccountName", serviceAccountName, dnsSubdomain),
    ...named("nodeName", nodeName, dnsSubdomain),
    ...(activeDeadlineSeconds === undefined
      ? []
      : between(`${field}.activeDeadlineSeconds`, activeDeadlineSeconds, 1, int32_max)),
    ...named("hostname", hostname, dnsLabel),
    ...named("subdomain", subdomain, dnsLabel),
    ...(tolerations === undefined ? [] : validateTolerations(tolerations, `${field}.tolerations`)),
    ...named("priorityClassName", priorityClassName, dnsSubdomain),
    ...oneOf(`${field}.preemptionPolicy`, preemptionPolicy, ["PreemptLowerPriority", "Never"]),
    ...optionalText(`${field}.runtimeClassName`, spec.runtimeClassName, dnsSubdomain),
    ...ifPresent(spec.overhead, `${field}.overhead`, (limits, at) => validateResources({ limits }, spec, at)),
    ...validateOperatingSystem(spec, field)
  ]
}

/** The last valid spec with each list of containers, which the pods and the versions of one template share. */
const validSpecs = new WeakMap<object, PodSpec>()

export const validatePodSpec = (spec: PodSpec, field: string): Causes => {
  if (equal(validSpecs.get(spec.containers), spec)) return []
  const causes = validateSpec(spec, field)
  if (causes.length === 0) validSpecs.set(spec.containers, spec)
  return causes
}

const validateVolumesOfPod = ({ metadata, spec: { volumes = [] } }: Pod): Causes => {
  const claims = volumes.filter(({ ephemeral }) => ephemeral).map(({ name }) => `${metadata.name}-${name}`)
  return eachItem(volumes, "spec.volumes", (volume, at) => {
    const { ephemeral, image, name, persistentVolumeClaim } = volume
    // Several sources are an error of their own.
    if (Object.keys(volume).length > 2) return []
    if (image !== undefined) return requiredFields(image, `${at}.image`, "reference")
    if (ephemeral !== undefined) {
      const claim = `${metadata.name}-${name}`
      return each(
        `${at}.name`,
        name,
        dnsSubdomain(claim).map((message) => `PVC name "${claim}": ${message}`)
      )
    }
    const claimName = persistentVolumeClaim?.claimName ?? ""
    return invalidIf(
      claims.includes(claimName),
      `${at}.persistentVolumeClaim.claimName`,
      claimName,
      "must not reference a PVC that gets created for an ephemeral volume"
    )
  })
}

/** Validates the spec, including the rules that do not apply to templates. */
export const validateSpecOfPod = (pod: Pod): Causes => [
  ...validatePodSpec(pod.spec, "spec"),
  ...validateVolumesOfPod(pod),
  ...eachContainer(pod.spec, "spec", ({ image }, at) =>
    invalidIf(image !== image.trim(), `${at}.image`, image, "must not have leading or trailing whitespace")
  )
]
