/**
 * The warnings with which the API server accepts an object of a built-in kind.
 * Source: WarningsOnCreate and WarningsOnUpdate of the strategies in kubernetes pkg/registry, v1.36.
 * Deviates: A CIDR or an endpoint address in a non-standard form gets no warning. Nor does an invalid key pair in a
 * Secret, a ResourceQuota with a request above its limit, a Node, a ResourceSlice, a CSI object or an admission rule.
 * No property sees this, because a trace has no warnings.
 */
import { isAtLeast } from "#model/kinds/releases.ts"
import { type CronJob } from "#model/objects/cron-job.ts"
import { eachItem, ifPresent } from "#model/objects/field-rules.ts"
import type { GivenMeta } from "#model/objects/metadata.ts"
import { dnsLabel } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { betaClassAnnotation, type PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { type PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { type Service } from "#model/objects/service.ts"
import { isHeadless } from "#model/objects/service/addresses.ts"
import { topologyHintsAnnotation, topologyModeAnnotation } from "#model/objects/service/rules.ts"
import { type StatefulSet } from "#model/objects/stateful-set.ts"
import { type StorageClass } from "#model/objects/storage-class.ts"
import { ingressClassAnnotation } from "#model/objects/stored/ingress.ts"
import {
  addressWarnings,
  claimSpecWarnings,
  deprecatedNodeLabels,
  keyWarnings,
  nodeLabelWarnings,
  nodeTermWarnings,
  sourceWarnings,
  warnIf,
  type Warnings
} from "#model/objects/warnings/fields.ts"
import { podWarnings } from "#model/objects/warnings/pod.ts"

interface Written {
  readonly metadata: GivenMeta
}
type Rule<O> = (object: O, existing: Written | undefined) => Warnings
interface Workload extends Written {
  readonly spec: { readonly template: PodTemplate }
}

const nameWarnings = ({ name = "" }: GivenMeta, usedIn: string): Warnings => {
  const messages = dnsLabel(name)
  return warnIf(
    messages.length > 0,
    `metadata.name: this is used in ${usedIn}, which can result in surprising ` +
      `behavior; a DNS label is recommended: [${messages.join(" ")}]`
  )
}

const templateWarnings = ({ metadata, spec }: Workload, existing: Written | undefined, prefix = "spec."): Warnings =>
  existing !== undefined && metadata.generation === existing.metadata.generation
    ? []
    : podWarnings(spec.template, `${prefix}template.`)

const workloadWarnings = (workload: Workload, existing: Written | undefined, prefix = "spec."): Warnings => [
  ...(existing === undefined ? nameWarnings(workload.metadata, "Pod names and hostnames") : []),
  ...templateWarnings(workload, existing, prefix)
]

const statefulSetWarnings: Rule<StatefulSet> = (set, existing) => [
  ...templateWarnings(set, existing),
  ...eachItem(set.spec.volumeClaimTemplates, "spec.volumeClaimTemplates", ({ spec = {} }, at) =>
    claimSpecWarnings(spec, at)
  ),
  ...warnIf(
    set.spec.revisionHistoryLimit < 0,
    "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended"
  )
]

const externalIpsWarning = ({ spec }: Service): string => {
  if (isHeadless(spec)) return "spec.externalIPs is ignored for headless services"
  if (spec.type === "ExternalName") return 'spec.externalIPs is ignored when spec.type is "ExternalName"'
  return "spec.externalIPs is deprecated and may no longer be implemented in some clusters"
}

const serviceWarnings: Rule<Service> = (service) => {
  const { metadata, spec } = service
  return [
    ...warnIf(
      metadata.annotations?.[topologyHintsAnnotation] !== undefined,
      `annotation ${topologyHintsAnnotation} is deprecated, please use ${topologyModeAnnotation} instead`
    ),
    ...warnIf(isHeadless(spec) && spec.loadBalancerIP, "spec.loadBalancerIP is ignored for headless services"),
    ...warnIf(spec.externalIPs, externalIpsWarning(service)),
    ...warnIf(
      isHeadless(spec) && spec.sessionAffinity !== "None",
      "spec.SessionAffinity is ignored for headless services"
    ),
    ...ifPresent(spec.loadBalancerIP, "spec.loadBalancerIP", addressWarnings),
    ...eachItem(spec.externalIPs, "spec.externalIPs", addressWarnings),
    ...warnIf(
      spec.type !== "ExternalName" && spec.externalName,
      'spec.externalName is ignored when spec.type is not "ExternalName"'
    ),
    ...warnIf(
      spec.trafficDistribution === "PreferClose",
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"'
    )
  ]
}

const ingressWarnings: Rule<Written & { readonly spec: { readonly ingressClassName?: string } }> = (
  { metadata, spec },
  existing
) =>
  warnIf(
    !existing && metadata.annotations?.[ingressClassAnnotation] !== undefined && !spec.ingressClassName,
    `annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`
  )

const claimAnnotations = new Map([
  [betaClassAnnotation, 'deprecated since v1.8; use "storageClassName" attribute instead']
])
const volumeAnnotations = new Map([
  ...claimAnnotations,
  ["volume.beta.kubernetes.io/mount-options", 'deprecated since v1.31; use "mountOptions" attribute instead']
])

const volumeWarnings: Rule<PersistentVolume> = ({ metadata, spec }) => [
  ...keyWarnings(metadata.annotations, "metadata.annotations", volumeAnnotations),
  ...warnIf(
    spec.persistentVolumeReclaimPolicy === "Recycle",
    "spec.persistentVolumeReclaimPolicy: The Recycle reclaim " +
      "policy is deprecated. Instead, the recommended approach is to use dynamic provisioning."
  ),
  ...eachItem(
    spec.nodeAffinity?.required?.nodeSelectorTerms,
    "spec.nodeAffinity.required.nodeSelectorTerms",
    nodeTermWarnings
  ),
  ...(spec.flocker || spec.quobyte ? [] : sourceWarnings(spec, "spec"))
]

const storageClassWarnings: Rule<StorageClass> = ({ allowedTopologies }) =>
  eachItem(allowedTopologies, "allowedTopologies", ({ matchLabelExpressions }, term) =>
    eachItem(matchLabelExpressions, `${term}.matchLabelExpressions`, ({ key }, at) =>
      warnIf(deprecatedNodeLabels.has(key), `${at}.key: ${deprecatedNodeLabels.get(key)}`)
    )
  )

const mountableSecrets = "kubernetes.io/enforce-mountable-secrets"
const enforcesSecrets = (account: Written | undefined): boolean =>
  account?.metadata.annotations?.[mountableSecrets] !== undefined

const accountWarnings: Rule<Written> = (account, existing) =>
  warnIf(
    enforcesSecrets(account) && !enforcesSecrets(existing),
    `metadata.annotations[${mountableSecrets}]: deprecated in v1.32+; ` +
      "prefer separate namespaces to isolate access to mounted secrets"
  )

const runtimeClassWarnings: Rule<{ readonly scheduling?: { readonly nodeSelector?: object } }> = ({ scheduling }) =>
  Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => nodeLabelWarnings(key, "scheduling.nodeSelector"))

const sliceWarnings: Rule<{ readonly addressType: string }> = ({ addressType }, existing) =>
  warnIf(!existing && addressType === "FQDN", "spec.addressType: FQDN endpoints are deprecated")

const rules: Readonly<Record<string, Rule<never>>> = {
  pods: (pod: PodTemplate, existing) =>
    existing ? [] : [...nameWarnings(pod.metadata, "the Pod's hostname"), ...podWarnings(pod, "")],
  podtemplates: ({ template }: Workload["spec"]) => podWarnings(template, "template."),
  // On an update, Kubernetes warns about the old template of this kind.
  replicationcontrollers: (controller: Workload, existing) =>
    existing ? templateWarnings(existing as Workload, controller) : workloadWarnings(controller, existing),
  replicasets: workloadWarnings,
  deployments: workloadWarnings,
  jobs: workloadWarnings,
  cronjobs: ({ metadata, spec }: CronJob, existing) =>
    workloadWarnings({ metadata, spec: spec.jobTemplate.spec } as Workload, existing, "spec.jobTemplate.spec."),
  daemonsets: templateWarnings,
  statefulsets: statefulSetWarnings,
  services: serviceWarnings,
  ingresses: ingressWarnings,
  persistentvolumeclaims: ({ metadata, spec }: PersistentVolumeClaim) => [
    ...keyWarnings(metadata.annotations, "metadata.annotations", claimAnnotations),
    ...claimSpecWarnings(spec, "spec")
  ],
  persistentvolumes: volumeWarnings,
  storageclasses: storageClassWarnings,
  serviceaccounts: accountWarnings,
  runtimeclasses: runtimeClassWarnings,
  endpointslices: sliceWarnings
}

/** `object` must be valid. `existing` is the object that an update replaces. */
export const warningsAbout = (resource: string, object: Written, existing?: Written): Warnings =>
  ownValue(rules, resource)?.(object as never, existing) ?? []

/** Source: APILifecycleDeprecated in k8s.io/api core/v1/lifecycle.go, v0.36. */
const deprecatedKinds: ReadonlyMap<string, { readonly since: string; readonly warning: string }> = new Map([
  ["componentstatuses", { since: "1.19", warning: "v1 ComponentStatus is deprecated in v1.19+" }],
  [
    "endpoints",
    { since: "1.33", warning: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice" }
  ]
])

/** The warnings of every response about a built-in resource, whatever the verb. */
export const deprecationOf = (resource: string, release?: string): Warnings => {
  const deprecated = deprecatedKinds.get(resource)
  return deprecated !== undefined && isAtLeast(release, deprecated.since) ? [deprecated.warning] : []
}
