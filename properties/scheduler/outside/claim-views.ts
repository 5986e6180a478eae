/**
 * What a scheduler can have known about a pod's claims and volumes. Each object is taken in any of its possible states,
 * regardless of the others, which is cheaper than trying every view and allows no less.
 */
import type { Objects } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import { ownValue } from "#model/objects/own.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { annotationOf, claimsOf, isForeignClaim, noProvisioner, selectedNode } from "#model/objects/volume-constants.ts"
import { isBound, isInPlace } from "#model/scheduler/claims.ts"
import { isSelectedBy, nodeOf } from "#model/scheduler/fit.ts"
import type { History } from "#properties/history.ts"
import type { PossibleViews } from "#properties/history/possible-views.ts"

export const claimVersions = (views: PossibleViews, key: string): ReadonlyArray<Claim> =>
  views.versions("persistentvolumeclaims", key).filter((claim) => claim !== undefined)

export const isExclusive = (claim: Claim | undefined): boolean =>
  claim?.spec.accessModes.includes("ReadWriteOncePod") === true

export const isReachable = ({ spec }: PersistentVolume, node: Node): boolean => {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms
  return terms === undefined || isSelectedBy(terms, node)
}

export const allowsTopology = ({ allowedTopologies = [] }: Objects["storageclasses"], { metadata }: Node): boolean =>
  allowedTopologies.length === 0 ||
  allowedTopologies.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(ownValue(metadata.labels, key) ?? ""))
  )

/** The claim's CSI driver, if it is the same in every view: that of its volume, or else its class's provisioner. */
export const driverOf = (views: PossibleViews, key: string): string | undefined => {
  const drivers = views.versions("persistentvolumeclaims", key).flatMap((claim) => {
    if (claim === undefined) return [undefined]
    const { storageClassName = "", volumeName = "" } = claim.spec
    const ofClass = views.versions("storageclasses", storageClassName).map((one) => one?.provisioner)
    return views
      .versions("persistentvolumes", volumeName)
      .flatMap((volume) => (volume ? [volume.spec.csi?.driver] : ofClass))
  })
  return new Set(drivers).size === 1 ? drivers[0] : undefined
}

/** By driver: the range of the node's volume limit over all views. Infinity stands for no limit. */
export const limitsOf = (
  views: PossibleViews,
  node: string
): ReadonlyMap<string, { readonly lowest: number; readonly highest: number }> => {
  const versions = views.versions("csinodes", node).map((one) => one?.spec.drivers ?? [])
  const names = new Set(versions.flat().map(({ name }) => name))
  return new Map(
    Array.from(names, (driver) => {
      const counts = versions.map((all) => all.find(({ name }) => name === driver)?.allocatable?.count ?? Infinity)
      return [driver, { lowest: Math.min(...counts), highest: Math.max(...counts) }]
    })
  )
}

/** True if no view can keep a claim's pod off the node. An unbound claim must be able to get a new volume there. */
const isSurelyUsable = (views: PossibleViews, pod: Pod, claim: Claim | undefined, node: Node): boolean => {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return false
  if (claim.status.phase === "Lost" || isForeignClaim(pod, claim)) return false
  const { storageClassName = "", volumeName = "" } = claim.spec
  if (volumeName !== "") {
    const volumes = views.versions("persistentvolumes", volumeName)
    return isBound(claim) && volumes.every((volume) => volume && isReachable(volume, node) && isInPlace(volume, node))
  }
  if ((annotationOf(claim, selectedNode) ?? node.metadata.name) !== node.metadata.name) return false
  return views
    .versions("storageclasses", storageClassName)
    .every(
      (one) =>
        one?.volumeBindingMode === "WaitForFirstConsumer" &&
        one.provisioner !== noProvisioner &&
        allowsTopology(one, node)
    )
}

/**
 * True if a volume filter rejects the node in some view. `others` are the pods that count, or may count, on any node.
 * One that has no node yet may be on this one.
 */
export const volumesMayReject = (
  { now }: History,
  views: PossibleViews,
  pod: Pod,
  node: Node,
  others: ReadonlyArray<Pod>
): boolean => {
  const keys = claimsOf(pod)
  if (keys.length === 0) return false
  const { name } = node.metadata
  for (const key of keys) {
    const claims = views.versions("persistentvolumeclaims", key)
    if (!claims.every((claim) => isSurelyUsable(views, pod, claim, node))) return true
    // Another pod holds an exclusive claim, and decides on the node of an unbound one.
    const isContested = claims.some((claim) => isExclusive(claim) || !isBound(claim!))
    if (isContested && others.some((other) => claimsOf(other).includes(key))) return true
  }
  const limit = Math.min(...Array.from(limitsOf(views, name).values(), ({ lowest }) => lowest))
  if (limit === Infinity) return false
  const inUse = new Set([
    ...keys,
    ...others.filter((other) => [name, ""].includes(nodeOf(other))).flatMap((other) => claimsOf(other))
  ])
  const attachments = [
    ...now.volumeattachments.all(),
    ...views.uncertain("volumeattachments").map(({ object }) => object)
  ]
  const attached = new Set(
    attachments.filter(({ spec }) => spec.nodeName === name).map(({ metadata }) => metadata.name)
  )
  return inUse.size + attached.size > limit
}
