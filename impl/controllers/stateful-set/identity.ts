/**
 * controllers/stateful-set/identity: the names, labels and claims that an ordinal gives a pod.
 * Source: pkg/controller/statefulset/stateful_set_utils.go, v1.36.
 */
import { podFromTemplate } from "#impl/controller/pod-template.ts"
import { revisionLabel } from "#impl/controller/revisions.ts"
import type { GivenPod, Pod, PodTemplate } from "#model/objects/pod.ts"
import { type StatefulSet, withClaimVolumes } from "#model/objects/stateful-set.ts"

export interface Revision {
  readonly name: string
  readonly template: PodTemplate
}

const namePattern = /^(.*)-(\d+)$/
export const podNameLabel = "statefulset.kubernetes.io/pod-name"

export const isMember = (set: StatefulSet, { metadata }: Pod): boolean =>
  namePattern.exec(metadata.name)?.[1] === set.metadata.name
export const ordinalOf = ({ metadata }: Pod): number => Number(namePattern.exec(metadata.name)![2])
export const startOf = ({ spec }: StatefulSet): number => spec.ordinals?.start ?? 0
export const isDesired = (set: StatefulSet, ordinal: number): boolean =>
  ordinal >= startOf(set) && ordinal < startOf(set) + set.spec.replicas
export const podName = ({ metadata }: StatefulSet, ordinal: number): string => `${metadata.name}-${ordinal}`
export const revisionOf = ({ metadata }: Pod): string | undefined => metadata.labels?.[revisionLabel]

export const identityLabels = (set: StatefulSet, ordinal: number): Readonly<Record<string, string>> =>
  ({ [podNameLabel]: podName(set, ordinal), "apps.kubernetes.io/pod-index": `${ordinal}` })

/** Whether a new pod gets the current revision instead of the update revision (newVersionedStatefulSetPod). */
export const staysCurrent = (set: StatefulSet, ordinal: number): boolean => {
  const { rollingUpdate, type } = set.spec.updateStrategy
  const kept = rollingUpdate === undefined ? set.status.currentReplicas : rollingUpdate.partition
  return type === "RollingUpdate" && ordinal < startOf(set) + (kept ?? 0)
}

export const newPod = (set: StatefulSet, ordinal: number, { name: revision, template }: Revision): GivenPod => {
  const name = podName(set, ordinal)
  const labels = { ...template.metadata.labels, ...identityLabels(set, ordinal), [revisionLabel]: revision }
  const { subdomain: _, ...spec } = withClaimVolumes(template.spec, set.spec, `-${name}`)
  const { serviceName } = set.spec
  const pod = podFromTemplate("statefulsets", set, { metadata: { ...template.metadata, labels },
    spec: { ...spec, hostname: name, ...(serviceName ? { subdomain: serviceName } : {}) } })
  return { ...pod, metadata: { ...pod.metadata, name } }
}
