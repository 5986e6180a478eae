/** The two work queues of the volume binder as the checks see them. */
import { holderOf } from "#model/controllers/persistent-volume.ts"
import * as ofClaim from "#model/controllers/persistent-volume/claim/decision.ts"
import { isCompleted } from "#model/controllers/persistent-volume/matching.ts"
import * as ofVolume from "#model/controllers/persistent-volume/volume/decision.ts"
import { keyOf } from "#model/kinds.ts"
import { resync_ms } from "#model/limits/controllers/persistent-volume.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume as Volume } from "#model/objects/persistent-volume.ts"
import { annotationOf, provisioner } from "#model/objects/volume-constants.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { cachedComponent, type Commit, liveIn, type Origin } from "#properties/framework/specification/cached.ts"
import type { Component } from "#properties/framework/specification/component.ts"

const binder = {
  name: "the volume binder",
  part: "persistentvolume-binder-controller",
  reaction_ms: resync_ms
} as const

const claimKeyOf = ({ spec: { claimRef } }: Volume): string => `${claimRef?.namespace}/${claimRef?.name}`

/** Each write is conditional on a version, so the commit shows the state of its object in the view. */
const previousAt = <T>({ line }: Origin<ofClaim.Write | ofVolume.Write>, resource: string): T | undefined =>
  line?.event.type === "object.updated" && line.event.resource === resource ? (line.event.previous as T) : undefined

const claimView = (caches: Stored, cached: Claim, origin: Origin<ofClaim.Write>): ofClaim.View => {
  const { earlier, sync } = origin
  const claim = previousAt<Claim>(origin, "persistentvolumeclaims") ?? cached
  const { volumeName = "" } = claim.spec
  const listed = volumeName === "" ? caches.persistentvolumes.all() : [caches.persistentvolumes.named(volumeName)]
  const read = sync?.reads.length ? liveIn(caches, origin, "persistentvolumes", volumeName) : undefined
  const written = earlier.flatMap((write) => ("volume" in write ? write.volume : []))
  const states = [...listed, read, ...written, previousAt<Volume>(origin, "persistentvolumes")]
  const byName = new Map(states.flatMap((volume) => (volume === undefined ? [] : [[volume.metadata.name, volume]])))
  return { claim, volumes: [...byName.values()], classes: caches.storageclasses.all() }
}

const claimWrite = ({ object, previous, resource }: Commit): ofClaim.Write | undefined => {
  if (previous === undefined || resource === "storageclasses") return undefined
  if (resource === "persistentvolumes") {
    const [before, volume] = [previous as Volume, object as Volume]
    if (holderOf(volume) === "") return undefined
    if (holderOf(volume) !== holderOf(before)) return { type: "volume.reserved", volume }
    return volume.status.phase === before.status.phase ? undefined : { type: "volume.bound", volume }
  }
  const [before, claim] = [previous as Claim, object as Claim]
  if (before.status.phase !== claim.status.phase) return { type: "phase.written", claim }
  if (before.spec.volumeName !== claim.spec.volumeName || (isCompleted(claim) && !isCompleted(before))) {
    return { type: "claim.completed", claim }
  }
  if (before.spec.storageClassName !== claim.spec.storageClassName) return { type: "class.assigned", claim }
  return annotationOf(before, provisioner) === annotationOf(claim, provisioner)
    ? undefined
    : { type: "provisioning.requested", claim }
}

const unboundClaims = ({ persistentvolumeclaims }: Stored): ReadonlyArray<string> =>
  persistentvolumeclaims
    .all()
    .filter((claim) => !isCompleted(claim))
    .map(keyOf)

export const claimBinder: Component<ofClaim.View, ofClaim.Write> = cachedComponent<ofClaim.View, ofClaim.Write>({
  ...binder,
  decides: "claims",
  queues: ["claims"],
  of: "persistentvolumeclaims",
  reads: ["persistentvolumeclaims", "persistentvolumes", "storageclasses"],
  optional: ["storageclasses"],
  specification: ofClaim.specification,
  viewOf: claimView,
  writeOf: claimWrite,
  subjectsOf: {
    persistentvolumes: ({ metadata }, now) =>
      now.persistentvolumeclaims
        .all()
        .filter((claim) => (claim.spec.volumeName || metadata.name) === metadata.name)
        .map(keyOf),
    storageclasses: (_, now) => unboundClaims(now)
  },
  // In a recording the scheduler or a user may have made the other writes. Both queues set a volume's phase.
  madeFor: (write, { line, previous }) => {
    const isNamed = writerOf(line) !== undefined
    if ("volume" in write) return isNamed && write.type === "volume.reserved" ? claimKeyOf(write.volume) : undefined
    const completes = isCompleted(write.claim) && !isCompleted(previous as Claim)
    return isNamed || completes || write.type === "phase.written" ? keyOf(write.claim) : undefined
  },
  readsFor: () => ({ persistentvolumes: { withOwnWrites: true } })
})

export const volumeBinder: Component<ofVolume.View, ofVolume.Write> = cachedComponent<ofVolume.View, ofVolume.Write>({
  ...binder,
  decides: "volumes",
  queues: ["volumes"],
  of: "persistentvolumes",
  reads: ["persistentvolumes", "persistentvolumeclaims"],
  specification: ofVolume.specification,
  viewOf: (caches, cached: Volume, origin) => {
    const { history, line, sync } = origin
    const volume = previousAt<Volume>(origin, "persistentvolumes") ?? cached
    const isHolder = (claim: Claim | undefined): boolean => claim?.metadata.uid === holderOf(volume)
    const key = claimKeyOf(volume)
    const live =
      sync === undefined
        ? line && history.now.persistentvolumeclaims.named(key)
        : liveIn(caches, origin, "persistentvolumeclaims", key)
    return { volume, claim: [caches.persistentvolumeclaims.named(key), live].find(isHolder) ?? null }
  },
  subjectsOf: {
    persistentvolumeclaims: ({ metadata }, now) =>
      now.persistentvolumes
        .all()
        .filter((volume) => holderOf(volume) === metadata.uid)
        .map(keyOf)
  },
  writeOf: ({ object, previous, resource }) => {
    if (resource !== "persistentvolumes" || previous === undefined) return undefined
    const [before, volume] = [previous as Volume, object as Volume]
    if (before.status.phase !== volume.status.phase) return { type: "phase.written", phase: volume.status.phase }
    return holderOf(before) !== "" && holderOf(volume) === "" ? { type: "volume.unbound", volume } : undefined
  },
  madeFor: ({ type }, { line, object }) => {
    const isRecycled = (object as Volume).spec.persistentVolumeReclaimPolicy === "Recycle"
    return type === "phase.written" || (writerOf(line) !== undefined && !isRecycled) ? keyOf(object) : undefined
  },
  readsFor: (volume: Volume) => ({
    persistentvolumes: { only: () => false },
    persistentvolumeclaims: { only: ({ metadata }) => metadata.uid === holderOf(volume) }
  })
})
