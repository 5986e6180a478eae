/**
 * The annotations, finalizers and names that the storage components share.
 * Source: kubernetes pkg/controller/volume/persistentvolume/util, pkg/volume/util/{storageclass,finalizer}.go,
 * component-helpers storage/volume/helpers.go; kubernetes-csi/external-{provisioner,attacher}, v1.36.
 */
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"

export const bindCompleted = "pv.kubernetes.io/bind-completed"
export const boundByController = "pv.kubernetes.io/bound-by-controller"
export const provisionedBy = "pv.kubernetes.io/provisioned-by"
export const provisioner = "volume.kubernetes.io/storage-provisioner"
export const selectedNode = "volume.kubernetes.io/selected-node"
export const claimProtection = "kubernetes.io/pvc-protection"
export const volumeProtection = "kubernetes.io/pv-protection"
export const classProtection = "kubernetes.io/vac-protection"
/** A kubelet sets this annotation when it registers its Node. */
export const managedByController = "volumes.kubernetes.io/controller-managed-attach-detach"
export const outOfService = "node.kubernetes.io/out-of-service"

/** The provisioner of a StorageClass whose volumes are created statically. */
export const noProvisioner = "kubernetes.io/no-provisioner"
/** The only CSI driver of the simulated cluster. */
export const driver = "csi.plimsoll.test"
/** The annotation of a StorageClass that names the provisioner whose place the simulated driver has taken. */
export const replacedProvisioner = "plimsoll.test/replaced-provisioner"
/** The StorageClass parameter that confines a volume to its first consumer's zone. */
export const inOneZone = "in-one-zone"
/** The value of `inOneZone` for volumes that record their zone only in a label, as in-tree plugins did. */
export const byLabel = "label"
/** The value of `inOneZone` for volumes that stay on one node. */
export const onOneNode = "node"
export const provisionerFinalizer = "external-provisioner.volume.kubernetes.io/finalizer"
export const attacherFinalizer = `external-attacher/${driver}`

export const annotationOf = (
  { metadata }: PersistentVolume | PersistentVolumeClaim, name: string
): string | undefined => metadata.annotations?.[name]

interface WithClass {
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> }
  readonly spec?: { readonly storageClassName?: string }
}
/** The class of a claim or a volume. The deprecated annotation comes before the field. */
export const classNameOf = ({ metadata, spec }: WithClass = {}): string | undefined =>
  metadata?.annotations?.["volume.beta.kubernetes.io/storage-class"] ?? spec?.storageClassName ?? undefined

type Volume = NonNullable<Pod["spec"]["volumes"]>[number]

export const isClaimed = ({ ephemeral, persistentVolumeClaim }: Volume): boolean =>
  (persistentVolumeClaim ?? ephemeral) !== undefined

/** The name of the claim behind a pod's volume, if it has one. Source: component-helpers storage/ephemeral. */
export const claimNameOf = ({ metadata }: Pick<Pod, "metadata">, volume: Volume): string | undefined =>
  volume.ephemeral === undefined ? volume.persistentVolumeClaim?.claimName : `${metadata.name}-${volume.name}`

/** True if the claim has the name of one of the pod's ephemeral volumes, but was not created for this pod. */
export const isForeignClaim = (pod: Pick<Pod, "metadata" | "spec">, { metadata }: PersistentVolumeClaim): boolean =>
  (pod.spec.volumes ?? []).some((volume) => volume.ephemeral && claimNameOf(pod, volume) === metadata.name)
  && metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid !== pod.metadata.uid

/** "<namespace>/<name>" of the claims that the pod uses, including those of its ephemeral volumes. */
export const claimsOf = ({ metadata, spec }: Pick<Pod, "metadata" | "spec">): ReadonlyArray<string> => {
  const { volumes } = spec
  if (volumes === undefined) return none
  let claims: Array<string> | undefined
  for (const volume of volumes) {
    if (isClaimed(volume)) (claims ??= []).push(`${metadata.namespace}/${claimNameOf({ metadata }, volume)}`)
  }
  return claims ?? none
}
const none: ReadonlyArray<string> = []

/**
 * The name of the VolumeAttachment for a volume and a node.
 * Deviates: A VolumeAttachment's name is not a hash of the volume handle, driver and node. (row generated-names)
 */
export const attachmentNameOf = (volume: string, node: string): string => `csi-${volume}-${node}`

/** The volume's name in a Node's status. Undefined if the volume needs no attachment. */
export const uniqueNameOf = ({ spec: { csi } }: PersistentVolume): string | undefined =>
  csi === undefined ? undefined : `kubernetes.io/csi/${csi.driver}^${csi.volumeHandle}`

/** True if the volume may be attached to only one node at a time. */
export const isForOneNode = ({ spec }: PersistentVolume): boolean =>
  !spec.accessModes.includes("ReadWriteMany") && !spec.accessModes.includes("ReadOnlyMany")

/** The content of the files, one line for each in the order of their names: "value=2". */
export const contentOf = (files: Readonly<Record<string, string>>): string =>
  Object.entries(files).toSorted(([a], [b]) => a < b ? -1 : 1).map(([name, text]) => `${name}=${text}`).join("\n")
