/** The steps of the volume binder. */
import type { Steps } from "#model/steps/step.ts"

export const persistentVolumeSteps: Steps = {
  directory: "pkg/controller/volume/persistentvolume",
  terms: `The controller reads PersistentVolumeClaims (PVCs), PersistentVolumes (volumes) and StorageClasses. A
    binding takes several writes, and any later sync completes it, so send each with the resourceVersion.

    - A class is the annotation \`volume.beta.kubernetes.io/storage-class\`, or else \`spec.storageClassName\`.
    - A PVC is delayed if its StorageClass exists and has the \`volumeBindingMode\` WaitForFirstConsumer. It is
      completed if its \`annotations\` have \`pv.kubernetes.io/bind-completed\`.
    - A volume is reserved for a PVC if its \`spec.claimRef\` has the PVC's \`namespace\` and \`name\`, and its
      \`uid\` or none.
    - A volume suits a PVC if it is not terminating, has at least the requested \`storage\` and \`accessModes\`, and has
      the same \`volumeMode\` and \`volumeAttributesClassName\`. \`sched.filter.resources\` gives the form of a
      quantity.`,
  steps: {
    "pv.sync": {
      text: `Sync a PVC or a volume when it changes, and when its partner is deleted. Sync all of them every 15 s, so
        that a waiting PVC finds a new volume or class.`,
      source: "pv_controller_base.go NewController, resync, deleteClaim, deleteVolume"
    },
    "pv.choose": {
      text: `For a PVC that is not completed, choose a volume:

        - If it has a \`spec.volumeName\`, only that one will do. Take it if it is reserved for the PVC, or if it has
          no \`claimRef\`, suits, and has the PVC's class.
        - Otherwise consider the volumes that suit and are reserved for it. Unless it is delayed, also consider those
          that suit, are Available, have no \`claimRef\`, have its class and match its \`selector\`. Prefer fewer
          access modes, then a reserved volume, and then the smallest. An absent \`selector\` matches every volume. You
          MAY take any of the best.`,
      source: "pv_controller.go syncUnboundClaim, checkVolumeSatisfyClaim; index.go findByClaim",
      rules: ["isCandidate"],
      work: ["binding"]
    },
    "pv.bind": {
      text: `Bind them in four writes, and skip each one that would change nothing:

        - Set the volume's \`claimRef\` to the PVC, with its \`kind\`, \`apiVersion\`, \`namespace\`, \`name\` and
          \`uid\`. If it had no \`claimRef\`, add the annotation \`pv.kubernetes.io/bound-by-controller: "yes"\`.
        - Set the volume's \`status.phase\` to Bound.
        - Set the PVC's \`spec.volumeName\`, and \`pv.kubernetes.io/bind-completed: "yes"\`. If it had no
          \`volumeName\`, add \`bound-by-controller\` to it too.
        - Set the PVC's \`status.phase\` to Bound, with the volume's \`accessModes\` and \`capacity\`. A valid
          annotation \`volume.alpha.kubernetes.io/pre-resize-capacity\` of the volume replaces its capacity. A PVC
          that was Bound keeps its capacity.`,
      source: "pv_controller.go bind, bindVolumeToClaim, bindClaimToVolume, updateClaimStatus",
      rules: ["reservesCandidate", "reportsBoundVolume", "completesBinding", "reportsBoundClaim"]
    },
    "pv.provision": {
      text: `Without a volume, the PVC's phase is Pending, and its status has neither \`accessModes\` nor \`capacity\`.
        If it names no volume and has no class, not even an empty one, set \`spec.storageClassName\` to the youngest
        StorageClass with the annotation \`storageclass.kubernetes.io/is-default-class: "true"\`, if there is one. Of
        equally young ones, take the lowest name. The next sync then chooses again.

        If it names no volume and its StorageClass exists, ask for provisioning: set its annotations
        \`volume.kubernetes.io/storage-provisioner\` and \`volume.beta.kubernetes.io/storage-provisioner\` to the
        class's \`provisioner\`. Do not ask a provisioner with the prefix \`kubernetes.io/\`, which is built in. A
        delayed PVC first needs the scheduler's annotation \`volume.kubernetes.io/selected-node\`. The provisioner then
        creates a reserved volume.`,
      source: `pv_controller.go assignDefaultStorageClass, provisionClaimOperationExternal; pv_controller_base.go
        setClaimProvisioner`,
      rules: ["assignsDefaultClass", "requestsVolume", "reportsPending"],
      work: ["class", "provisioning"]
    },
    "pv.completed": {
      text: `For a completed PVC, look up the volume that it names. If that has no \`claimRef\`, or one with the PVC's
        uid, do \`pv.bind\` again. If it names none, or the volume is gone or has a \`claimRef\` without the PVC's uid,
        set the PVC's \`status.phase\` to Lost, without \`accessModes\` and \`capacity\`.`,
      source: "pv_controller.go syncBoundClaim",
      rules: ["reportsLoss"],
      work: ["loss"]
    },
    "pv.volume": {
      text: `For a volume, the first case that fits gives its \`status.phase\`:

        - Its \`claimRef\` is absent or has no uid: Available.
        - That PVC is gone or has another uid, which you confirm with a GET: Released, unless it is Failed. Keep the
          \`claimRef\`. With the reclaim policy Delete, the volume's CSI provisioner deletes it.
        - The PVC names no volume yet: sync the PVC, unless their volume modes differ.
        - The PVC names this volume: Bound.
        - The PVC names another volume, and this one has the policy Delete and the annotation
          \`pv.kubernetes.io/provisioned-by\`: Released, unless it is Failed.
        - Otherwise unbind it, which makes it Available. With \`bound-by-controller\`, remove that annotation and the
          \`claimRef\`. Without it, remove only the uid of the \`claimRef\`.`,
      source: "pv_controller.go syncVolume, unbindVolume, reclaimVolume",
      rules: ["reportsAvailable", "reportsReleased", "reportsBound", "freesVolume"],
      work: ["phase", "unbinding"]
    }
  }
}
