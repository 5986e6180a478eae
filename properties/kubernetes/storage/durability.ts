/** storage/durability: data that was written for a claim stays available for as long as the claim exists. */
import { isReleasedBy, isUsedBy } from "#model/controllers/volume-protection.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { volumesOf } from "#model/objects/pod/references.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { always, satisfied, type Property, type Unless } from "#properties/framework/property.ts"
import { Attachments, volumeAt, isDirectory } from "#properties/kubernetes/storage/attachments.ts"
import { isClaimed } from "#model/objects/volume-constants.ts"
import { isByUser } from "#properties/framework/history/clients.ts"
import { equal } from "#model/objects/equality.ts"

/** The volume was bound in advance to a claim that was already terminating. */
const boundWhileTerminating = { name: "bound-while-terminating" }

/** A terminating volume that is pre-bound to a claim that names it is bound without a check (syncUnboundClaim). */
const wasPreBoundWhileTerminating = ({ now }: History, volume: PersistentVolume, claim: string): boolean => {
  const versions = now.persistentvolumes.versions(volume.metadata.uid)
  const before = versions[versions.findIndex(({ object }) => object?.spec.claimRef?.uid === claim) - 1]?.object
  return before?.metadata.deletionTimestamp !== undefined && before.spec.claimRef !== undefined
}

const claimedStays = always({
  id: "storage.claimed-volume-not-deleted", says: "a volume is deleted only when no claim is bound to it",
  invariants: [61], each: "volume.deleted",
  check: (_, { entity, history, now }) => {
    const volume = volumeAt(history, entity)
    const claim = now.persistentvolumeclaims.get(volume?.spec.claimRef?.uid ?? "")
    if (volume === undefined || claim === undefined) return true
    const { name } = volume.metadata
    // The claim may be bound to another volume. While it names none, this is the volume provisioned for it.
    if ((claim.spec.volumeName ?? name) !== name) return true
    return wasPreBoundWhileTerminating(history, volume, claim.metadata.uid) ? boundWhileTerminating
      : `deleted volume ${name} with its data while claim ${claim.metadata.name} had it`
  }
})

const retainedStays = always({
  id: "storage.retained-volume-not-deleted", says: "a volume's data is deleted only if its reclaim policy is Delete",
  each: "volume.deleted", needs: ["persistentvolumes"],
  while: (_, { entity, history }) => volumeAt(history, entity) !== undefined,
  check: (_, { entity, history, now }) => {
    const { metadata: { name, uid }, spec } = volumeAt(history, entity)!
    // The driver may not have observed a change of the policy.
    return now.persistentvolumes.versions(uid)
      .some(({ object }) => object!.spec.persistentVolumeReclaimPolicy === "Delete")
      || `deleted the data of volume ${name}, whose reclaim policy is ${spec.persistentVolumeReclaimPolicy}`
  }
})

const findsAll = always("storage.data-durable",
  "a pod that mounts a claim finds all data that was written for that claim", [], (history) => {
    /** The number of records written for each claim, by uid. */
    const written = new Map<string, number>()
    /** By pod and volume name: the uid of the mounted claim. Another claim may have taken its name since. */
    const claims = new Map<string, string | undefined>()
    return ({ entity, event }) => {
      if (event.type === "volume.mounted") {
        claims.set(`${event.podUid} ${event.volume}`, volumeAt(history, entity)?.spec.claimRef?.uid)
        return undefined
      }
      if (event.type !== "volume.read" && event.type !== "volume.written") return undefined
      const claim = claims.get(`${event.podUid} ${event.volume}`)
      if (claim === undefined) return undefined
      const before = written.get(claim) ?? 0
      if (event.type === "volume.written") {
        written.set(claim, before + 1)
        return undefined
      }
      return event.records >= before ? satisfied
        : `pod ${event.podUid} found ${event.records} records, but ${before} were written for its claim`
    }
  }, ["volume.mounted", "volume.read", "volume.written"])

const startsMounted = always({
  id: "storage.mounted-before-container-start",
  says: "a container starts only after its pod's claimed volumes are mounted",
  invariants: [60], each: "container.started", needs: ["storage"], uses: [Attachments],
  while: ({ podUid }, { now }) =>
    now.pods.known(podUid)?.spec.volumes?.some(isClaimed) === true,
  check: ({ name, podUid }, { actor, history, now }) => {
    const attachments = history.part(Attachments)
    const mounts = attachments.handles().flatMap((handle) => attachments.of(handle).mounts)
      .filter((mount) => mount.podUid === podUid && actor.endsWith(`/${mount.node}`))
    const pod = now.pods.known(podUid)!
    // The kubelet need not mount a volume that no container uses (GetPodVolumeNames, pkg/volume/util, v1.36).
    const used = containersOf(pod.spec).flatMap(volumesOf)
    const missing = pod.spec.volumes!.find((one) => isClaimed(one)
      && used.includes(one.name)
      && !mounts.some(({ volume }) => volume === one.name) && !isDirectory(history, pod, one))
    return missing === undefined || `started container ${name} of pod ${podUid} before ${missing.name} was mounted`
  }
})

const usedStays = always({
  id: "storage.claim-in-use-not-removed", says: "a claim that a pod uses is not removed",
  invariants: [63], each: "persistentvolumeclaims.deleted", needs: ["pods"],
  // A user may remove the finalizer of a terminating PVC.
  while: ({ metadata }, { line }) => !isByUser(line) || metadata.deletionTimestamp === undefined,
  check: (claim, { now }) => {
    const { name, namespace, uid } = claim.metadata
    const marked = now.persistentvolumeclaims.versions(uid)
      .find(({ object }) => object === undefined || object.metadata.deletionTimestamp !== undefined)
    // A pod bound after that was placed by a scheduler with a stale cache, and its kubelet refuses to mount the claim.
    const user = now.pods.by("namespace", namespace).find((pod) => isUsedBy(namespace, name, pod)
      && (pod.spec.nodeName ?? "") !== "" && !isReleasedBy(pod, claim)
      && (now.pods.since(pod.metadata.uid, (a, b) => a.spec.nodeName === b.spec.nodeName)?.revision ?? Infinity)
        < (marked?.revision ?? Infinity))
    return user === undefined || `was removed while pod ${user.metadata.name} used it`
  }
})

/** Source: bind in pkg/controller/volume/persistentvolume/pv_controller.go, v1.36. */
const claimRefOverwritten: Unless<PersistentVolumeClaim> = {
  name: "claim-ref-overwritten",
  reason: "A user has given the claim's volume to another claim. The binder writes the claim after the volume, and "
    + "marks it as Lost only in a later sync.",
  when: ({ metadata: { uid }, spec: { volumeName = "" } }, { history, now }) => {
    const volume = now.persistentvolumes.named(volumeName)
    const versions = volume === undefined ? [] : now.persistentvolumes.versions(volume.metadata.uid)
    const lastOwn = versions.findLastIndex(({ object }) => object?.spec.claimRef?.uid === uid)
    const taken = lastOwn < 0 ? undefined : versions[lastOwn + 1]
    return taken !== undefined && history.views.commitAt("persistentvolumes", taken.revision)?.writer === "kubectl"
  }
}

const onePair = always({
  id: "storage.volume-bound-exclusively", says: "a bound claim's volume is bound to no other claim",
  invariants: [61], each: "persistentvolumeclaims", needs: ["persistentvolumes"],
  // A write of the conditions, such as Unused, says nothing about the binding, which a user may just have taken away.
  while: ({ status }, { previous }) =>
    status.phase === "Bound"
    && (previous?.status.phase !== "Bound" || equal(previous.status.conditions, status.conditions)),
  unless: [claimRefOverwritten],
  check: ({ metadata: { uid }, spec: { volumeName = "" } }, { now }) => {
    const holder = now.persistentvolumes.named(volumeName)?.spec.claimRef?.uid ?? uid
    return holder === uid || `is bound to volume ${volumeName}, whose claimRef has the uid ${holder}; expected ${uid}`
  }
})

export const durability: ReadonlyArray<Property> =
  [claimedStays, retainedStays, findsAll, startsMounted, usedStays, onePair]
