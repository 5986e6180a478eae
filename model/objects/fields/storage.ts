/**
 * The fields of a pod's volumes, and of the kinds for storage.
 * Source: cmd/kubelet/app/plugins.go; pkg/volume; pkg/scheduler/framework/plugins/volume*, v1.36.
 */
import { absentContainerInVolume, podSpecIn, type WithPodSpec } from "#model/objects/fields/pod.ts"
import {
  assuming,
  each,
  except,
  type Gap,
  gateIsOff,
  modelled,
  noEffect,
  notModelled,
  onlyForProgram,
  type Table
} from "#model/objects/fields/row.ts"
import type { Schemas } from "#model/objects/metadata.ts"

type ClaimSpec = Schemas["io.k8s.api.core.v1.PersistentVolumeClaimSpec"]
type VolumeSpec = Schemas["io.k8s.api.core.v1.PersistentVolumeSpec"]

const inlineVolume: Gap = {
  decides: "start",
  says: "Inline volumes such as csi, nfs and image are empty and always mount",
  isAssumption: true,
  unspecifiedFor: ["kubelet"]
}

/** Kubernetes has removed some of these plugins, hands some to a CSI driver, and limits how pods share the others. */
const inTreeVolume: Gap = {
  decides: "start",
  says: "A volume of an in-tree plugin needs no driver, conflicts with no other, and always mounts",
  recording: "in-tree-volume",
  unspecifiedFor: ["scheduler", "kubelet", "attach-detach"]
}

const inTreeSources = each(
  `awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk glusterfs iscsi
  photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume`,
  notModelled(inTreeVolume)
)

const existingHostPath: Gap = {
  decides: "start",
  says: "A hostPath is assumed to exist on every node, with the type that it states",
  isAssumption: true,
  unspecifiedFor: ["kubelet"],
  when: (type: string) => !type.endsWith("OrCreate")
}

/** The page sizes that the pod requests. A limit is also the request. */
const pageSizesOf = (owner: WithPodSpec): ReadonlySet<string> => {
  const { containers, initContainers = [], resources } = podSpecIn(owner)
  const names = [resources, ...[...containers, ...initContainers].map((container) => container.resources)].flatMap(
    (amounts) => Object.keys({ ...amounts?.limits, ...amounts?.requests })
  )
  return new Set(names.flatMap((name) => /^hugepages-(.+)/.exec(name)?.[1] ?? []))
}

/** Source: getPageSizeMountOption in pkg/volume/emptydir, v1.36. */
const isUsableMedium = (medium: string, owner: WithPodSpec): boolean => {
  if (!medium.startsWith("HugePages")) return medium === "Memory"
  const sizes = pageSizesOf(owner)
  return medium === "HugePages" ? sizes.size === 1 : sizes.has(medium.slice("HugePages-".length))
}

const otherMedium: Gap = {
  decides: "start",
  says: "An emptyDir mounts with any medium, also HugePages that the pod does not request",
  unspecifiedFor: ["kubelet"],
  when: (medium: string, _: unknown, owner: WithPodSpec) => !isUsableMedium(medium, owner)
}

const dataSource: Gap = {
  decides: "scheduling",
  says: "A volume is provisioned empty, whether or not its data source exists",
  unspecifiedFor: ["storage"]
}

const classOfExistingVolume: Gap = {
  decides: "scheduling",
  says: "An existing volume from manifests becomes a directory, which cannot have a VolumeAttributesClass",
  isStricter: true,
  when: (_: unknown, { claimRef }: VolumeSpec) => claimRef?.uid === undefined
}

const classOfNamedVolume: Gap = {
  ...classOfExistingVolume,
  when: (_: unknown, { volumeName }: ClaimSpec, { status }: { readonly status?: object }) => volumeName && !status
}

const provisionedSelector: Gap = {
  decides: "scheduling",
  says: "The CSI driver provisions a claim with a selector, which a real provisioner refuses",
  when: (_: unknown, { storageClassName, volumeName }: ClaimSpec) => storageClassName !== "" && !volumeName
}

const unattached: Gap = {
  decides: "start",
  says: "PersistentVolumes from manifests need no attachment, so several nodes can mount them at once",
  isAssumption: true,
  when: (modes: ReadonlyArray<string>, { local }: VolumeSpec) =>
    local === undefined && modes.every((mode) => !mode.endsWith("Many"))
}

const recycling: Gap = {
  decides: "cleanup",
  says: "A released volume is not recycled",
  feature: "the recycling of volumes",
  changes: ["persistentvolumes status", "persistentvolumes spec.claimRef"],
  when: (policy: string) => policy === "Recycle"
}

const unpublishedCapacity: Gap = {
  decides: "scheduling",
  says: "No driver publishes its capacity, so in manifests a class without a CSIStorageCapacity is unlimited",
  when: (isTracked: boolean) => isTracked
}

export const hostPathOptions: Gap = {
  decides: "start",
  says: "A hostPath volume mounts despite mount options, which a real kubelet refuses",
  unspecifiedFor: ["kubelet"],
  when: (_: unknown, __: unknown, { spec }: { readonly spec: VolumeSpec }) => spec.hostPath
}

export const unsupportedMode: Gap = {
  decides: "start",
  says: "A volume mounts even if its CSIDriver lacks its mode in volumeLifecycleModes",
  unspecifiedFor: ["kubelet"],
  when: (modes: ReadonlyArray<string>) => !modes.includes("Persistent")
}

const kubelet = modelled("kubelet")
const binder = modelled("persistent-volume")
const attributesClass = modelled("persistent-volume", "storage", "attributes-class-protection")
const onlyForDriver = noEffect("Only the storage driver reads the field, and it is assumed to accept the value")

export const storageFields: Table = {
  Volume: {
    ...each("configMap emptyDir hostPath name projected secret", kubelet),
    downwardAPI: except(kubelet, absentContainerInVolume),
    ...each("csi image nfs", notModelled(inlineVolume)),
    ...inTreeSources,
    gitRepo: notModelled(inTreeVolume),
    ephemeral: modelled("ephemeral-volume", "scheduler"),
    persistentVolumeClaim: modelled("scheduler", "kubelet", "attach-detach", "volume-protection")
  },
  EmptyDirVolumeSource: { medium: notModelled(otherMedium), mode: gateIsOff, sizeLimit: kubelet },
  HostPathVolumeSource: { path: kubelet, type: notModelled(existingHostPath) },
  ProjectedVolumeSource: { defaultMode: onlyForProgram, defaultUser: gateIsOff, sources: kubelet },
  VolumeProjection: {
    ...each("configMap secret", kubelet),
    downwardAPI: except(kubelet, absentContainerInVolume),
    ...each("clusterTrustBundle podCertificate", gateIsOff),
    serviceAccountToken: onlyForProgram
  },
  EphemeralVolumeSource: { volumeClaimTemplate: modelled("ephemeral-volume") },
  PersistentVolumeClaimSpec: {
    ...each("accessModes resources storageClassName volumeName", modelled("persistent-volume", "scheduler")),
    ...each("dataSource dataSourceRef", notModelled(dataSource)),
    selector: except(binder, provisionedSelector),
    volumeAttributesClassName: except(attributesClass, classOfNamedVolume),
    volumeMode: modelled("persistent-volume", "storage")
  },
  PersistentVolumeSpec: {
    ...each("capacity claimRef storageClassName", binder),
    ...each("hostPath local nfs", assuming(kubelet, "The directory or export of a PersistentVolume exists")),
    ...inTreeSources,
    accessModes: except(modelled("persistent-volume", "attach-detach"), unattached),
    csi: modelled("attach-detach", "kubelet", "storage"),
    mountOptions: notModelled(hostPathOptions),
    nodeAffinity: modelled("scheduler"),
    persistentVolumeReclaimPolicy: except(modelled("persistent-volume", "storage"), recycling),
    volumeAttributesClassName: except(attributesClass, classOfExistingVolume),
    volumeMode: assuming(modelled("persistent-volume", "kubelet"), "The source of a Block volume can be a device")
  },
  StorageClass: {
    ...each("parameters reclaimPolicy", modelled("storage")),
    allowVolumeExpansion: modelled("api-server"),
    allowedTopologies: modelled("scheduler", "storage"),
    mountOptions: onlyForDriver,
    provisioner: assuming(binder, "The provisioner of a StorageClass is installed, and has capacity"),
    volumeBindingMode: modelled("persistent-volume", "scheduler")
  },
  VolumeAttributesClass: { driverName: modelled("storage"), parameters: onlyForDriver },
  VolumeAttachmentSpec: each("attacher nodeName source", modelled("attach-detach", "storage")),
  CSINodeSpec: { drivers: modelled("scheduler") },
  CSIDriverSpec: {
    ...each(
      `fsGroupPolicy nodeAllocatableUpdatePeriodSeconds podInfoOnMount requiresRepublish seLinuxMount
      serviceAccountTokenInSecrets tokenRequests`,
      noEffect("The field changes only the kubelet's calls to the driver, which are assumed to succeed")
    ),
    attachRequired: modelled("attach-detach", "kubelet"),
    preventPodSchedulingIfMissing: gateIsOff,
    storageCapacity: except(modelled("scheduler"), unpublishedCapacity),
    volumeLifecycleModes: notModelled(unsupportedMode)
  },
  CSIStorageCapacity: each("capacity maximumVolumeSize nodeTopology storageClassName", modelled("scheduler"))
}
