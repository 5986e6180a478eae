/**
 * The volume filters for a scheduler whose view of claims and volumes is one of several states. Each object is taken in
 * any of its states, regardless of the others, which is cheaper than trying every combination and allows no less.
 * Source: plugins/{volumebinding,volumezone,volumerestrictions,nodevolumelimits}, v1.36.
 */
import type { Objects } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import { ownValue } from "#model/objects/own.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  annotationOf,
  claimsOf,
  classNameOf,
  isForeignClaim,
  noProvisioner,
  selectedNode
} from "#model/objects/volume-constants.ts"
import { exceedsLimit, isBound, isExclusive, isInPlace, isReachable } from "#model/scheduler/claims.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { surelyHasCapacity } from "#model/scheduler/storage-capacity.ts"
import { type Binding, requirement, type Storage, type View } from "#model/scheduler/view.ts"

export const claimVersions = (storage: Storage, key: string): ReadonlyArray<Claim> =>
  storage.versions("persistentvolumeclaims", key).filter((claim) => claim !== undefined)

export const allowsTopology = ({ allowedTopologies = [] }: Objects["storageclasses"], { metadata }: Node): boolean =>
  allowedTopologies.length === 0 ||
  allowedTopologies.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(ownValue(metadata.labels, key) ?? ""))
  )

/** The claim's CSI driver, if it is the same in every state: that of its volume, or else its class's provisioner. */
const driverOf = (storage: Storage, key: string): string | undefined => {
  const drivers = storage.versions("persistentvolumeclaims", key).flatMap((claim) => {
    if (claim === undefined) return [undefined]
    const { volumeName = "" } = claim.spec
    const ofClass = storage.versions("storageclasses", classNameOf(claim) ?? "").map((one) => one?.provisioner)
    return storage
      .versions("persistentvolumes", volumeName)
      .flatMap((volume) => (volume ? [volume.spec.csi?.driver] : ofClass))
  })
  return new Set(drivers).size === 1 ? drivers[0] : undefined
}

/** By driver: the range of the node's volume limit over all states. Infinity stands for no limit. */
const limitsOf = (
  storage: Storage,
  node: string
): ReadonlyMap<string, { readonly lowest: number; readonly highest: number }> => {
  const versions = storage.versions("csinodes", node).map((one) => one?.spec.drivers ?? [])
  const names = new Set(versions.flat().map(({ name }) => name))
  return new Map(
    Array.from(names, (driver) => {
      const counts = versions.map((all) => all.find(({ name }) => name === driver)?.allocatable?.count ?? Infinity)
      return [driver, { lowest: Math.min(...counts), highest: Math.max(...counts) }]
    })
  )
}

/** True if no state can keep a claim's pod off the node. An unbound claim must be able to get a new volume there. */
const isSurelyUsable = (storage: Storage, pod: Pod, claim: Claim | undefined, node: Node): boolean => {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return false
  if (claim.status.phase === "Lost" || isForeignClaim(pod, claim)) return false
  const { volumeName = "" } = claim.spec
  if (volumeName !== "") {
    const volumes = storage.versions("persistentvolumes", volumeName)
    return isBound(claim) && volumes.every((volume) => volume && isReachable(volume, node) && isInPlace(volume, node))
  }
  if ((annotationOf(claim, selectedNode) ?? node.metadata.name) !== node.metadata.name) return false
  return storage
    .versions("storageclasses", classNameOf(claim) ?? "")
    .every(
      (one) =>
        one?.volumeBindingMode === "WaitForFirstConsumer" &&
        one.provisioner !== noProvisioner &&
        allowsTopology(one, node) &&
        surelyHasCapacity(storage.capacityOf?.(one), claim, node)
    )
}

/**
 * True if a volume filter rejects the node in some state. `others` are the pods that count, or may count, on any node.
 * One that has no node yet may be on this one.
 */
export const volumesMayReject = (storage: Storage, pod: Pod, node: Node, others: ReadonlyArray<Pod>): boolean => {
  const keys = claimsOf(pod)
  if (keys.length === 0) return false
  const { name } = node.metadata
  for (const key of keys) {
    const claims = storage.versions("persistentvolumeclaims", key)
    if (!claims.every((claim) => isSurelyUsable(storage, pod, claim, node))) return true
    // Another pod holds an exclusive claim, and decides on the node of an unbound one.
    const isContested = claims.some((claim) => isExclusive(claim) || !isBound(claim!))
    if (isContested && others.some((other) => claimsOf(other).includes(key))) return true
  }
  const limit = Math.min(...Array.from(limitsOf(storage, name).values(), ({ lowest }) => lowest))
  if (limit === Infinity) return false
  const inUse = new Set([
    ...keys,
    ...others.filter((other) => [name, ""].includes(nodeOf(other))).flatMap((other) => claimsOf(other))
  ])
  return inUse.size + storage.attachmentsOn(name) > limit
}

const problemOfClaim = ({ pod, storage }: View, key: string): string | undefined => {
  const claims = claimVersions(storage, key)
  if (claims.length === 0) return `but its claim ${key} does not exist`
  if (!claims.some(isBound)) return `but its claim ${key} is not bound`
  if (claims.every(({ metadata }) => metadata.deletionTimestamp !== undefined)) {
    return `but its claim ${key} is terminating`
  }
  return claims.every((claim) => isForeignClaim(pod, claim)) ? `but does not own its claim ${key}` : undefined
}

/** The zone labels count only for a claim that was bound when the node was chosen (getPVbyPod of VolumeZone). */
const problemOfReach = (storage: Storage, key: string, node: Node): string | undefined => {
  const claims = storage.versions("persistentvolumeclaims", key)
  const names = new Set(claims.map((claim) => claim?.spec.volumeName ?? ""))
  const volumes = [...names].flatMap((name) => storage.versions("persistentvolumes", name).flatMap((one) => one ?? []))
  if (volumes.length === 0) return undefined
  const what = `volume ${volumes[0]!.metadata.name}`
  if (!volumes.some((volume) => isReachable(volume, node))) {
    return `which does not match the node affinity of its ${what}`
  }
  const wasUnbound = claims.some((claim) => claim !== undefined && !isBound(claim))
  const isInZone = volumes.some((volume) => isInPlace(volume, node))
  return wasUnbound || isInZone ? undefined : `which is not in the zone of its ${what}`
}

const firstProblem = (pod: Pod, problemOf: (key: string) => string | undefined): string | undefined =>
  claimsOf(pod)
    .map(problemOf)
    .find((problem) => problem !== undefined)

/** These problems complete "The pod was bound to the node, …". */
export const volumeRules = {
  hasBoundClaims: requirement<Binding>("each claim of the pod is bound, is not terminating, and is its own", (view) =>
    firstProblem(view.pod, (key) => problemOfClaim(view, key))
  ),
  reachesVolumes: requirement<Binding>(
    "event.node matches the node affinity and the zone of each volume of the pod",
    ({ cluster, pod, storage }, binding) => {
      const node = cluster.node(binding.node)
      return node && firstProblem(pod, (key) => problemOfReach(storage, key, node))
    }
  ),
  sharesNoExclusiveClaim: requirement<Binding>(
    "no pod on a node uses a ReadWriteOncePod claim of the pod",
    ({ cluster, pod, storage }) => {
      const keys = claimsOf(pod).filter((key) => {
        const claims = claimVersions(storage, key)
        return claims.length > 0 && claims.every(isExclusive)
      })
      if (keys.length === 0) return undefined
      const user = cluster.placed.find((other) => claimsOf(other.pod).some((key) => keys.includes(key)))
      return user && `but pod ${user.pod.metadata.name} uses its ReadWriteOncePod claim`
    }
  ),
  // Deviates: A binding is not checked against the node's VolumeAttachments, which kube-scheduler counts too.
  // (row attachments-not-counted)
  isWithinVolumeLimits: requirement<Binding>(
    "event.node stays within the volume limit of each driver in its CSINode",
    ({ cluster, pod, storage }, { node }) => {
      const own = claimsOf(pod)
      if (own.length === 0) return undefined
      const others = cluster.podsOn(node).flatMap((other) => claimsOf(other))
      for (const [driver, { highest }] of limitsOf(storage, node)) {
        const isOfDriver = (key: string): boolean => driverOf(storage, key) === driver
        if (!exceedsLimit(others.filter(isOfDriver), own.filter(isOfDriver), highest)) continue
        const count = new Set([...others, ...own].filter(isOfDriver)).size
        return `which then has ${count} volumes of ${driver}, with a limit of ${highest}`
      }
      return undefined
    }
  )
}
