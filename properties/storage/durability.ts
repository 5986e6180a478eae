/** storage/durability: data that was written for a claim stays available for as long as the claim exists. */
import { isUsedBy } from "#model/controllers/volume-protection.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { committed, type History } from "#properties/history.ts"
import { always, kept, needing, type Property } from "#properties/property.ts"
import { Places, placesHear, volumeAt } from "#properties/storage/attachments.ts"

/** A terminating volume that is pre-bound to a claim that names it is bound without a check (syncUnboundClaim). */
const wasPreBoundWhileTerminating = ({ now }: History, volume: PersistentVolume, claim: string): boolean => {
  const versions = now.persistentvolumes.versions(volume.metadata.uid)
  const before = versions[versions.findIndex(({ object }) => object?.spec.claimRef?.uid === claim) - 1]?.object
  return before?.metadata.deletionTimestamp !== undefined && before.spec.claimRef !== undefined
}

const claimedStays = always("storage.claimed-volume-not-deleted",
  "a volume is deleted only when no claim is bound to it", [61], (history) =>
    ({ entity, event }) => {
      if (event.type !== "volume.deleted") return undefined
      const volume = volumeAt(history, entity)
      const claim = history.now.persistentvolumeclaims.get(volume?.spec.claimRef?.uid ?? "")
      // The claim may be bound to another volume. While it names none, this is the volume provisioned for it.
      return claim === undefined || (claim.spec.volumeName ?? volume!.metadata.name) !== volume!.metadata.name
        || wasPreBoundWhileTerminating(history, volume!, claim.metadata.uid) ? kept
        : `volume ${volume!.metadata.name} was deleted with its data while claim ${claim.metadata.name} had it`
    }, ["volume.deleted"])

const findsAll = always("storage.data-durable",
  "a pod that mounts a claim finds all data that was written for that claim", [], (history) => {
    /** By uid of the claim. */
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
      return event.records >= before ? kept
        : `pod ${event.podUid} found ${event.records} records, but ${before} were written for its claim`
    }
  }, ["volume.mounted", "volume.read", "volume.written"])

const startsMounted = always("storage.mounted-before-container-start",
  "a container starts only after its pod's claimed volumes are mounted", [60], ({ now }) => {
    const places = new Places()
    return (line) => {
      const { actor, event } = line
      places.hear(line)
      if (event.type !== "container.started") return undefined
      const volumes = now.pods.known(event.podUid)?.spec.volumes
      if (volumes === undefined) return undefined
      const node = actor.slice(actor.indexOf("/") + 1)
      const missing = volumes.find(({ name, persistentVolumeClaim }) => persistentVolumeClaim !== undefined
        && !places.isMounted({ node, podUid: event.podUid, volume: name }))
      return missing === undefined ? undefined
        : `container ${event.name} of pod ${event.podUid} started before volume ${missing.name} was mounted`
    }
  }, [...placesHear, "container.started"])

const usedStays = always("storage.claim-in-use-not-removed", "a claim that a pod uses is not removed",
  [63], ({ now }) => (line) => {
    const change = committed(line, "persistentvolumeclaims")
    if (change?.type !== "object.deleted") return undefined
    const { name, namespace, uid } = change.object.metadata
    const marked = now.persistentvolumeclaims.versions(uid)
      .find(({ object }) => object === undefined || object.metadata.deletionTimestamp !== undefined)
    // A pod bound after that was placed by a scheduler with a stale cache, and its kubelet refuses to mount the claim.
    const user = now.pods.by("namespace", namespace).find((pod) => isUsedBy(namespace, name, pod)
      && (pod.spec.nodeName ?? "") !== ""
      && (now.pods.since(pod.metadata.uid, (a, b) => a.spec.nodeName === b.spec.nodeName)?.revision ?? Infinity)
        < (marked?.revision ?? Infinity))
    return user === undefined ? kept : `claim ${namespace}/${name} was removed while pod ${user.metadata.name} used it`
  }, ["persistentvolumeclaims.deleted"])

const onePair = always("storage.volume-bound-exclusively", "a bound claim's volume is bound to no other claim",
  [61], ({ now }) => (line) => {
    const change = committed(line, "persistentvolumeclaims")
    if (change === undefined || change.type === "object.deleted" || change.object.status.phase !== "Bound") {
      return undefined
    }
    const { metadata: { name, uid }, spec: { volumeName = "" } } = change.object
    const holder = now.persistentvolumes.named(volumeName)?.spec.claimRef?.uid
    return holder === undefined || holder === uid ? kept
      : `claim ${name} is bound to volume ${volumeName}, whose claimRef is ${holder}`
  }, ["persistentvolumeclaims."])

export const durability: ReadonlyArray<Property> = [
  claimedStays, findsAll, startsMounted,
  needing(["persistentvolumeclaims", "pods"], usedStays),
  needing(["persistentvolumeclaims", "persistentvolumes"], onePair)
]
