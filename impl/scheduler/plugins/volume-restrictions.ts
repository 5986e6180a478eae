/**
 * VolumeRestrictions: only one pod in the cluster may use a ReadWriteOncePod claim.
 * Source: plugins/volumerestrictions, v1.36.
 * Deviates: Conflicts between inline volumes, such as GCE disks, are not checked.
 */
import { type Plugin, refusal } from "#impl/scheduler/framework.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const taken = refusal("node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already "
  + "in-use by another pod", false)

export const volumeRestrictions: Plugin = {
  name: "VolumeRestrictions",
  /** Every claim must exist, so that its access modes can be read. */
  rejects: ({ pod }, { volumes }) => {
    const missing = volumes && claimsOf(pod).find((key) => volumes.claim(key) === undefined)
    return missing === undefined ? undefined
      : refusal(`persistentvolumeclaim "${missing.slice(missing.indexOf("/") + 1)}" not found`, true)
  },
  filter: ({ pod }, { nodes, volumes }) => {
    const own = volumes === undefined ? [] : claimsOf(pod).filter((key) =>
      volumes.claim(key)!.spec.accessModes.includes("ReadWriteOncePod"))
    const isTaken = own.length > 0 && nodes.some(({ pods }) => {
      for (const other of pods.values()) if (claimsOf(other.pod).some((key) => own.includes(key))) return true
      return false
    })
    return isTaken ? () => taken : undefined
  },
  dependsOnOtherNodes: true,
  helps: (event, { pod }) => event.kind === "claimChanged" && claimsOf(pod).includes(event.claim)
    || event.kind === "assignedPodDeleted" && claimsOf(event.pod.pod).some((key) => claimsOf(pod).includes(key))
}
