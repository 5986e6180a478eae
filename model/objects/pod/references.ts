/**
 * The ConfigMaps and Secrets without which a container cannot be created or a volume cannot be mounted.
 * Source: makeEnvironmentVariables in pkg/kubelet/kubelet_pods.go; pkg/volume/{configmap,secret,projected}, v1.36.
 * Deviates: Only a served cluster publishes the ConfigMap kube-root-ca.crt, and a pod never waits for it.
 * (row root-certificate)
 */
import { ownValue } from "#model/objects/own.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"

export const rootCaConfigMap = "kube-root-ca.crt"

/** A reference that is not optional, to an object in the pod's namespace. */
export interface Reference {
  readonly resource: "configmaps" | "secrets"
  readonly name: string
  /** The keys that the object must have. */
  readonly keys: ReadonlyArray<string>
  /** The volume that has the reference; absent if the container's environment has it. */
  readonly volume?: string
}
/** A ConfigMap or a Secret. */
export interface Referenced {
  readonly data?: Readonly<Record<string, string>>
  readonly binaryData?: Readonly<Record<string, string>>
}
interface Selector {
  readonly name?: string | undefined
  readonly optional?: boolean
  readonly key?: string
  readonly items?: ReadonlyArray<{ readonly key: string }>
}

const required = (resource: Reference["resource"], selector: Selector | undefined): ReadonlyArray<Reference> => {
  if (selector === undefined || selector.optional === true) return []
  const { items = [], key, name = "" } = selector
  return resource === "configmaps" && name === rootCaConfigMap ? []
    : [{ resource, name, keys: key === undefined ? items.map((item) => item.key) : [key] }]
}

/** In the order in which the kubelet resolves them. */
export const environmentReferences = ({ env = [], envFrom = [] }: Container): ReadonlyArray<Reference> => [
  ...envFrom.flatMap((one) => [...required("configmaps", one.configMapRef), ...required("secrets", one.secretRef)]),
  ...env.flatMap(({ valueFrom }) =>
    [...required("configmaps", valueFrom?.configMapKeyRef), ...required("secrets", valueFrom?.secretKeyRef)])
]

/** True for the service account token volume that every pod has, and for others that need no object either. */
export const isTokenVolume = ({ projected: { sources = [] } = {} }: NonNullable<PodSpec["volumes"]>[number]): boolean =>
  sources.some(({ serviceAccountToken }) => serviceAccountToken !== undefined)
  && sources.every(({ configMap, secret }) => !secret && (!configMap || configMap.name === rootCaConfigMap))

/** The names of the volumes that the container mounts, or has as devices. */
export const volumesOf = ({ volumeDevices = [], volumeMounts = [] }: Container): ReadonlyArray<string> =>
  [...volumeMounts, ...volumeDevices].map(({ name }) => name)

export const isMounted = (spec: PodSpec, volume: string): boolean =>
  containersOf(spec).some(({ volumeMounts }) => volumeMounts?.some(({ name }) => name === volume))

/** The kubelet ignores a volume that no container mounts (processPodVolumes). */
export const volumeReferences = (spec: PodSpec): ReadonlyArray<Reference> =>
  (spec.volumes ?? []).flatMap(({ configMap, name, projected, secret }) => [
    ...required("configmaps", configMap), ...required("secrets", secret && { ...secret, name: secret.secretName }),
    ...(projected?.sources ?? []).flatMap((one) =>
      [...required("configmaps", one.configMap), ...required("secrets", one.secret)])
  ].filter(() => isMounted(spec, name)).map((reference) => ({ ...reference, volume: name })))

const cache = new WeakMap<PodSpec, ReadonlyArray<Reference>>()
/** The references of the pod's volumes, then those of its containers. */
export const referencesOf = (spec: PodSpec): ReadonlyArray<Reference> => {
  let all = cache.get(spec)
  if (all === undefined) {
    cache.set(spec, all = [...volumeReferences(spec), ...containersOf(spec).flatMap(environmentReferences)])
  }
  return all
}

/**
 * Kubernetes' message if the object, or one of the keys, is missing. For a volume it is the message of the FailedMount
 * event, and otherwise that of the container's status.
 */
export const problemWith = (
  { keys, name, resource, volume }: Reference, namespace: string, object: Referenced | undefined
): string | undefined => {
  const kind = resource === "secrets" ? "Secret" : "ConfigMap"
  const prefix = volume === undefined ? "" : `MountVolume.SetUp failed for volume "${volume}" : `
  if (object === undefined) return `${prefix}${kind.toLowerCase()} "${name}" not found`
  const key = keys.find((one) => ownValue(object.data, one) === undefined
    && (volume === undefined || ownValue(object.binaryData, one) === undefined))
  return key === undefined ? undefined
    : volume === undefined ? `couldn't find key ${key} in ${kind} ${namespace}/${name}`
    : kind === "Secret" ? `${prefix}references non-existent secret key: ${key}`
    : `${prefix}configmap references non-existent config key: ${key}`
}
