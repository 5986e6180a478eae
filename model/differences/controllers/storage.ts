/** The differences of the controllers of volumes, and of the CSI driver. */
import {
  type Change,
  changeOf,
  isNewManager,
  isRemoval,
  onChange,
  onEvent,
  type Stored
} from "#model/differences/controllers/detectors.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import { keyOf, type Objects } from "#model/kinds.ts"
import { attributesClasses } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import {
  annotationOf,
  claimsOf,
  provisionedBy,
  provisionerFinalizer,
  uniqueNameOf
} from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"

const zoneLabel = "topology.kubernetes.io/zone"
/** ASSUMED: a terminating claim that goes sooner may also get no volume in Kubernetes. */
const provisioning_ms = 1_000

const attachedTo = ({ status }: Node): ReadonlyArray<string> => (status.volumesAttached ?? []).map(({ name }) => name)

const isRemovedInUse = (change: Change<PersistentVolumeClaim>, stored: Stored): boolean =>
  isRemoval(change) &&
  Boolean(change.object.spec.volumeName) &&
  stored
    .all("pods")
    .some((pod) => Boolean(pod.spec.nodeName) && !isOver(pod) && claimsOf(pod).includes(keyOf(change.object)))

const hasAttachmentWithoutNode = (stored: Stored): boolean =>
  stored.all("volumeattachments").some(({ spec }) => stored.get("nodes", spec.nodeName) === undefined)

const listsUnknownVolume = (stored: Stored): boolean => {
  const known = new Set(stored.all("persistentvolumes").map(uniqueNameOf))
  return stored.all("nodes").some((node) => attachedTo(node).some((name) => !known.has(name)))
}

/** The controller forces a detach only from a Node that is not ready. */
const dropsVolumeInUse = ({ object: node, previous }: Change<Node>): boolean => {
  if (previous === undefined) return false
  const isDropped = (name: string): boolean => attachedTo(previous).includes(name) && !attachedTo(node).includes(name)
  const { conditions = [], volumesInUse = [] } = node.status
  return volumesInUse.some(isDropped) && conditions.some(({ status, type }) => type === "Ready" && status === "True")
}

const staysTerminatingUnbound = (): Detector => {
  const since_ms = new Map<string, number>()
  return (line) => {
    const hasLasted = since_ms.size > 0 && since_ms.values().some((at_ms) => line.at_ms - at_ms >= provisioning_ms)
    const change = changeOf(line, "persistentvolumeclaims")
    if (hasLasted) since_ms.clear()
    if (change === undefined) return hasLasted
    const { metadata, spec } = change.object
    if (isRemoval(change) || metadata.deletionTimestamp === undefined || spec.volumeName) since_ms.delete(metadata.uid)
    else if (!since_ms.has(metadata.uid)) since_ms.set(metadata.uid, line.at_ms)
    return hasLasted
  }
}

const isToBeDeleted = ({ spec, status }: PersistentVolume): boolean =>
  status.phase === "Released" && spec.persistentVolumeReclaimPolicy === "Delete"

const isInOtherZone = ({ spec }: Objects["volumeattachments"], stored: Stored): boolean => {
  const zone = stored.get("persistentvolumes", spec.source.persistentVolumeName ?? "")?.metadata.labels?.[zoneLabel]
  const node = stored.get("nodes", spec.nodeName)
  return zone !== undefined && node !== undefined && node.metadata.labels?.[zoneLabel] !== zone
}

const hasClassOfOtherDriver = ({ spec }: PersistentVolume, stored: Stored): boolean => {
  const found = stored.get(attributesClasses, spec.volumeAttributesClassName ?? "")
  const attributes = found as unknown as Schemas["io.k8s.api.storage.v1.VolumeAttributesClass"] | undefined
  return attributes !== undefined && attributes.driverName !== spec.csi?.driver
}

export const storageDifferences: ReadonlyArray<Difference> = [
  {
    name: "detach-without-claim",
    says: "Kubernetes keeps a volume attached until its pod ends. The simulator detaches it once the claim is gone.",
    fields: ["volumeattachments", "nodes status.volumesAttached"],
    effect: "adds",
    when: "a claim is removed while a pod uses it",
    detector: onChange("persistentvolumeclaims", isRemovedInUse, ["pods"])
  },
  {
    name: "detach-from-earlier-node",
    says:
      "A new attach-detach controller of Kubernetes detaches the volumes of a deleted Node at once. The simulated " +
      "one waits for six minutes.",
    fields: ["volumeattachments", "nodes status.volumesAttached"],
    effect: "adds",
    when: "the controller starts while a deleted Node has an attachment",
    detector: onEvent(
      (line, stored) => isNewManager(line) && hasAttachmentWithoutNode(stored),
      ["volumeattachments", "nodes"]
    )
  },
  {
    name: "unknown-volume-stays-attached",
    says:
      "A new attach-detach controller of Kubernetes removes a listed volume that has no PersistentVolume. The " +
      "simulated one leaves it.",
    fields: ["nodes status.volumesAttached"],
    effect: "adds",
    when: "the controller starts while a Node lists a volume without a PersistentVolume",
    detector: onEvent(
      (line, stored) => isNewManager(line) && listsUnknownVolume(stored),
      ["persistentvolumes", "nodes"]
    )
  },
  {
    name: "abandoned-detach",
    says:
      "If Kubernetes abandons a detach, it lists the volume on the Node again at once. The simulator waits until " +
      "a pod needs it there.",
    fields: ["nodes status.volumesAttached"],
    effect: "adds",
    when: "a ready Node still uses a volume that the controller has begun to detach",
    detector: onChange("nodes", dropsVolumeInUse)
  },
  {
    name: "terminating-claim-not-provisioned",
    says:
      "Kubernetes gives a terminating claim the default StorageClass and a volume. The simulator gives it " +
      "neither.",
    fields: [
      "persistentvolumeclaims spec.volumeName",
      "persistentvolumeclaims spec.storageClassName",
      "persistentvolumeclaims status.phase"
    ],
    effect: "adds",
    when: "a claim without a volume stays terminating",
    spreads: true,
    detector: staysTerminatingUnbound
  },
  {
    name: "access-modes-of-bound-claim",
    says:
      "Kubernetes copies changed access modes from a volume to the status of its claim. The simulator keeps those " +
      "of the binding.",
    fields: ["persistentvolumeclaims status.accessModes"],
    effect: "adds",
    when: "the access modes of a bound volume change",
    detector: onChange(
      "persistentvolumes",
      ({ object, previous }) =>
        previous?.status.phase === "Bound" && !equal(object.spec.accessModes, previous.spec.accessModes)
    )
  },
  {
    name: "claim-briefly-lost",
    says:
      "Kubernetes marks a bound claim as Lost while its cache lacks the volume. The simulator first reads the " +
      "volume from the API server.",
    fields: ["persistentvolumeclaims status.phase"],
    effect: "lacks",
    when: "the volume controller's cache of volumes is behind",
    needs: ["stale-cache", "control-plane"]
  },
  {
    name: "static-volume-not-deleted",
    says:
      "Kubernetes or the CSI provisioner deletes a released volume that a user created with the policy Delete, or " +
      "marks it Failed. In the simulator it stays Released.",
    fields: ["persistentvolumes"],
    effect: "adds",
    when: "a volume that no driver provisioned is released with the reclaim policy Delete",
    detector: onChange(
      "persistentvolumes",
      ({ object }) => isToBeDeleted(object) && annotationOf(object, provisionedBy) === undefined
    )
  },
  {
    name: "volume-marked-before-data",
    says:
      "The CSI provisioner deletes a released volume's data and then its PersistentVolume. The simulated one " +
      "marks the PersistentVolume for deletion first, as a user may.",
    fields: ["persistentvolumes metadata.deletionTimestamp"],
    effect: "lacks",
    when: "a volume is released with the reclaim policy Delete",
    detector: onChange("persistentvolumes", ({ object }) => isToBeDeleted(object))
  },
  {
    name: "finalizer-of-retained-volume",
    says:
      "The CSI provisioner keeps its finalizer only on a volume with the reclaim policy Delete. The simulated one " +
      "keeps it on every volume.",
    fields: ["persistentvolumes metadata.finalizers"],
    effect: "adds",
    when: "a provisioned volume has the reclaim policy Retain",
    detector: onChange(
      "persistentvolumes",
      ({ object: { metadata, spec } }) =>
        spec.persistentVolumeReclaimPolicy !== "Delete" && metadata.finalizers?.includes(provisionerFinalizer) === true
    )
  },
  {
    name: "volume-replaced-at-once",
    says:
      "The CSI provisioner replaces a volume that is deleted before its binding only at its next resync. The " +
      "simulated one does so at once.",
    fields: ["persistentvolumeclaims status.phase", "persistentvolumeclaims spec.volumeName"],
    effect: "lacks",
    when: "a provisioned volume is deleted before its claim is bound",
    detector: onChange(
      "persistentvolumes",
      (change, stored) => {
        const { claimRef } = change.object.spec
        const claim = stored.get("persistentvolumeclaims", `${claimRef?.namespace}/${claimRef?.name}`)
        return (
          isRemoval(change) && claim !== undefined && claim.metadata.uid === claimRef?.uid && !claim.spec.volumeName
        )
      },
      ["persistentvolumeclaims"]
    )
  },
  {
    name: "attributes-class-of-other-driver",
    says:
      "The CSI provisioner refuses a claim whose VolumeAttributesClass names another driver. The simulated one " +
      "accepts it, since its default class stands in for that of any platform.",
    fields: ["persistentvolumeclaims status", "persistentvolumeclaims spec.volumeName", "persistentvolumes"],
    effect: "adds",
    when: "a volume is provisioned with a VolumeAttributesClass of another driver",
    detector: onChange(
      "persistentvolumes",
      ({ object, type }, stored) => type === "object.created" && hasClassOfOtherDriver(object, stored),
      [attributesClasses]
    )
  },
  {
    name: "modification-always-feasible",
    says: "A CSI driver can refuse the parameters of a VolumeAttributesClass. The simulated one accepts all.",
    fields: [
      "persistentvolumeclaims status.modifyVolumeStatus",
      "persistentvolumeclaims status.currentVolumeAttributesClassName"
    ],
    effect: "lacks",
    when: "the VolumeAttributesClass of a claim changes",
    detector: onChange("persistentvolumeclaims", ({ object }) => object.status.modifyVolumeStatus !== undefined)
  },
  {
    name: "no-expansion-on-node",
    says:
      "With many CSI drivers the kubelet finishes an expansion, and the claim waits for it with " +
      "FileSystemResizePending. The simulated driver finishes it alone.",
    fields: ["persistentvolumeclaims status"],
    effect: "lacks",
    when: "a claim is expanded",
    detector: onChange(
      "persistentvolumeclaims",
      ({ object, previous }) => previous !== undefined && !equal(object.spec.resources, previous.spec.resources)
    )
  },
  {
    name: "attach-in-other-zone",
    says: "A zonal volume cannot be attached in another zone. The simulated backend attaches it anywhere.",
    fields: ["volumeattachments status", "nodes status.volumesAttached"],
    effect: "adds",
    when: "a volume is attached to a Node of another zone",
    detector: onChange("volumeattachments", ({ object }, stored) => isInOtherZone(object, stored), [
      "persistentvolumes",
      "nodes"
    ])
  },
  {
    name: "attachment-errors",
    says:
      "The CSI attacher also reports a failed detach and a missing CSINode in a VolumeAttachment. The simulated " +
      "one reports only a failed attach.",
    fields: ["volumeattachments status.attachError", "volumeattachments status.detachError"],
    effect: "lacks",
    when: "a detach fails, or a Node has no CSINode"
  },
  {
    name: "attachment-without-volume",
    says:
      "The CSI attacher keeps a VolumeAttachment whose PersistentVolume is gone. The simulated one removes its " +
      "finalizer.",
    fields: ["volumeattachments"],
    effect: "adds",
    when: "a PersistentVolume is removed while it has an attachment",
    detector: onChange(
      "persistentvolumes",
      (change, stored) =>
        isRemoval(change) &&
        stored
          .all("volumeattachments")
          .some(({ spec }) => spec.source.persistentVolumeName === change.object.metadata.name),
      ["volumeattachments"]
    )
  },
  {
    name: "attach-error-written-once",
    says:
      "The CSI attacher writes its error again after each attempt, with a new time. For a terminating volume the " +
      "simulated one writes it once.",
    fields: ["volumeattachments status.attachError.time"],
    effect: "adds",
    when: "a terminating PersistentVolume is to be attached",
    detector: onChange(
      "volumeattachments",
      ({ object }) => object.status.attachError?.message?.endsWith("is marked for deletion") === true
    )
  }
]
