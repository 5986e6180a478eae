/**
 * What a scheduler writes for WaitForFirstConsumer claims: the selected node is one to which a pod with that claim is
 * being bound, and a chosen volume matches the claim and is usable there.
 *
 * Source: kubernetes.io/docs/concepts/storage/storage-classes (volume binding mode); plugins/volumebinding/binder.go
 * FindPodVolumes, bindAPIUpdate, v1.36.
 */
import { isReservedFor } from "#model/controllers/persistent-volume/matching.ts"
import { holderOf } from "#model/controllers/persistent-volume.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { equal } from "#model/objects/equality.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, claimsOf, classNameOf, provisionedBy, selectedNode } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import { isSelectedBy, nodeOf } from "#model/scheduler/fit.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { afterFault } from "#properties/framework/exemptions.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { reported_ms } from "#properties/framework/history/bounds.ts"
import { isByUser } from "#properties/framework/history/clients.ts"
import { backTo, type Version } from "#properties/framework/history/versioned.ts"
import { about, type Exemption, type MonitorResult, satisfied } from "#properties/framework/property.ts"
import { meetsRequest } from "#properties/kubernetes/storage/attachments.ts"
import { classNotObserved, isBoundWithoutClass } from "#properties/kubernetes/storage/unobserved-class.ts"

export const assignsUsableVolumes = (history: History): (line: Line) => MonitorResult => {
  const { now } = history
  /** By claim name and node: the last sequence number at which a binding of a pod with that claim began. */
  const sent = new Map<string, Map<string, number>>()
  /** A write may come much later, but it concerns a claim that existed then, not a later one with its name. */
  const nodesOf = (claim: PersistentVolumeClaim): ReadonlyArray<string> => {
    const made = now.persistentvolumeclaims.first(claim.metadata.uid)?.seq ?? 0
    return [...sent.get(keyOf(claim)) ?? []].flatMap(([node, seq]) => seq > made ? [node] : [])
  }
  const volumeGiven = (line: Line): MonitorResult => {
    const change = committed(line, "persistentvolumes")
    if (change?.type !== "object.updated" || change.previous.spec.claimRef !== undefined) return undefined
    const { metadata: { name }, spec: volume } = change.object
    const claim = now.persistentvolumeclaims.known(holderOf(change.object))
    if (claim === undefined || (claim.spec.volumeName ?? "") !== "") return undefined
    const storageClass = now.storageclasses.named(classNameOf(claim) ?? "")
    if (storageClass?.volumeBindingMode !== "WaitForFirstConsumer") return undefined
    const terms = volume.nodeAffinity?.required?.nodeSelectorTerms
    const nodes = nodesOf(claim)
    const isUsable = terms === undefined || nodes.some((node) => [...now.nodes.history(node)].some(({ object }) =>
      object !== undefined && isSelectedBy(terms, object)))
    const fits = meetsRequest(change.object, claim)
    if (fits && !isUsable && isBoundWithoutClass(history, line, claim)) return classNotObserved
    return isUsable && fits ? satisfied : about([change.object, claim],
      `claim ${claim.metadata.name} got volume ${name}, which ${
      fits ? `is not usable on ${nodes.join(" or ")}` : "does not match its size, class or access modes"}`)
  }
  return (line) => {
    const { entity, event, seq } = line
    if (event.type === "podBinding.began") {
      const pod = now.pods.known(entity)
      for (const key of pod === undefined ? [] : claimsOf(pod)) {
        sent.set(key, (sent.get(key) ?? new Map()).set(event.node, seq))
      }
      return undefined
    }
    // A user may select a node, or reserve a volume for a claim, without a scheduler.
    if (isByUser(line)) return undefined
    const change = committed(line, "persistentvolumeclaims")
    if (change?.type !== "object.updated") return volumeGiven(line)
    const node = annotationOf(change.object, selectedNode)
    if (node === undefined || node === annotationOf(change.previous, selectedNode)) return undefined
    const key = keyOf(change.object)
    const before = annotationOf(change.previous, selectedNode)
    // A pod waits on that node and provisioning may have begun, so only the driver may clear the selection.
    if (before !== undefined) return `the selected node of claim ${key} changed from ${before} to ${node}`
    return nodesOf(change.object).includes(node) ? satisfied
      : `claim ${key} has selected node ${node}, but none of its pods was placed there`
  }
}

const volumesChanged: Exemption = {
  name: "volumes-changed",
  reason: "The pod's claim, a volume for it or its node has changed, which may end the pod's binding."
}

/** True if the object is deleted, or was at some point since that time. */
const wasGone = (versions: Iterable<Version<unknown>>, since_ms: number): boolean =>
  [...backTo(versions, ({ at_ms }) => at_ms < since_ms)].some(({ object }) => object === undefined)

/** A provisioner removes the annotation to make the scheduler choose another node (checkBindings in binder.go). */
const wasDeselected = (versions: Iterable<Version<PersistentVolumeClaim>>, node: string, since_ms: number): boolean => {
  const selections = [...backTo(versions, ({ at_ms }) => at_ms < since_ms)]
    .map(({ object }) => object !== undefined && annotationOf(object, selectedNode) === node)
  // The newest version comes first.
  return selections.some((isSelected, index) => !isSelected && selections[index + 1] === true)
}

/**
 * Reserve fails if the claim or its chosen volume has changed since Filter read it.
 * Source: AssumePodVolumes in binder.go; Assume in passive_assume_cache.go, v1.36.
 */
const mayFailReserve = (now: History["now"], key: string, at_ms: number): boolean => {
  const justReplaced = <T>(versions: Iterable<Version<T>>): ReadonlyArray<T> => {
    const [, ...earlier] = backTo(versions, (version) => version.at_ms < at_ms - reported_ms)
    return earlier.flatMap(({ object }) => object ?? [])
  }
  const claim = now.persistentvolumeclaims.named(key)
  const isCandidate = (volume: PersistentVolume): boolean =>
    claim !== undefined && meetsRequest(volume, claim)
    && (volume.spec.claimRef === undefined || isReservedFor(volume, claim))
  const volumes = now.persistentvolumes.all().flatMap((one) => justReplaced(now.persistentvolumes.history(keyOf(one))))
  return justReplaced(now.persistentvolumeclaims.history(key)).length > 0 || volumes.some(isCandidate)
}

/**
 * True if a volume that is reserved for the claim does not suit the node, whose labels have changed since that time.
 * Source: checkBindings in binder.go, v1.36.
 */
const isLostByLabels = (now: History["now"], claim: PersistentVolumeClaim, name: string, since_ms: number): boolean => {
  const [node, ...earlier] = Array.from(backTo(now.nodes.history(name), ({ at_ms }) => at_ms < since_ms),
    ({ object }) => object)
  if (node === undefined || earlier.every((old) => equal(old?.metadata.labels, node.metadata.labels))) return false
  return now.persistentvolumes.all().some((volume) => {
    const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms
    return isReservedFor(volume, claim) && terms !== undefined && !isSelectedBy(terms, node)
  })
}

/**
 * The scheduler stops waiting for a pod's volumes only if they can no longer be bound, or after ten minutes. Checked
 * before any fault, for claims that only one placed pod uses, and while no volume is released for reuse.
 * Source: checkBindings in binder.go, v1.36.
 */
export const waitsForVolumes = ({ faultFree, now }: History): (line: Line) => MonitorResult => {
  const began = new ByActor<number>()
  /** By claim name and pod: when the pod was first and last placed. */
  const placed = new Map<string, Map<string, { readonly first_ms: number; readonly last_ms: number }>>()
  /** The uids of volumes whose claimRef was cleared, or that were deleted without one. A claim may lose such a one. */
  const freed = new Set<string>()
  const wasAvailable = (claim: PersistentVolumeClaim, since_ms: number): boolean =>
    [...freed].some((uid) => now.persistentvolumes.versions(uid).some(({ object }, place, versions) =>
      object !== undefined && object.spec.claimRef === undefined && classNameOf(object) === classNameOf(claim)
      && (versions[place + 1]?.at_ms ?? Infinity) >= since_ms))
  /** The volumes that were deleted with a claimRef. A volume is protected from that only once it is Bound. */
  const deleted: Array<{ readonly at_ms: number; readonly volume: PersistentVolume }> = []
  const hasLostVolume = (claim: PersistentVolumeClaim, since_ms: number): boolean =>
    deleted.some(({ at_ms, volume }) => at_ms >= since_ms && isReservedFor(volume, claim))
  /** A volume that a user reserved for the claim may be out of the node's reach (checkBindings in binder.go, v1.36). */
  const isOutOfReach = (volume: string, node: string): boolean => {
    const { metadata, spec } = now.persistentvolumes.named(volume) ?? {}
    const labels = now.nodes.named(node)?.metadata.labels ?? {}
    return metadata?.annotations?.[provisionedBy] === undefined
      && spec?.nodeAffinity?.required?.nodeSelectorTerms.some((term) => matchesTerm(term, labels, node)) === false
  }
  /** True if another pod was placed with the claim, or what the pod's first placement relied on has been deleted. */
  const isInvalidated = (key: string, uid: string, node: string): boolean => {
    const pods = placed.get(key)!
    const since_ms = pods.get(uid)!.first_ms - reported_ms
    const claim = now.persistentvolumeclaims.named(key)
    if (claim === undefined || wasGone(now.persistentvolumeclaims.history(key), since_ms)) return true
    const made_ms = now.persistentvolumeclaims.first(claim.metadata.uid)!.at_ms
    return wasGone(now.nodes.history(node), since_ms) || wasAvailable(claim, since_ms)
      || wasDeselected(now.persistentvolumeclaims.history(key), node, since_ms)
      || hasLostVolume(claim, since_ms) || isLostByLabels(now, claim, node, since_ms)
      || isOutOfReach(claim.spec.volumeName ?? "", node)
      || [...pods].some(([other, { last_ms }]) => other !== uid && last_ms >= made_ms)
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    const volume = committed(line, "persistentvolumes")
    if (volume?.type === "object.updated" && volume.previous.spec.claimRef !== undefined
      && volume.object.spec.claimRef === undefined) freed.add(entity)
    if (volume?.type === "object.deleted") {
      if (volume.object.spec.claimRef === undefined) freed.add(entity)
      else deleted.push({ at_ms, volume: volume.object })
    }
    if (event.type !== "podBinding.began" && event.type !== "podBinding.failed") return undefined
    const pod = now.pods.known(entity)
    const claims = pod === undefined ? [] : claimsOf(pod)
    if (event.type === "podBinding.began") {
      began.set(actor, entity, at_ms)
      for (const key of claims) {
        const pods = placed.get(key) ?? new Map()
        placed.set(key, pods.set(entity, { first_ms: pods.get(entity)?.first_ms ?? at_ms, last_ms: at_ms }))
      }
      return undefined
    }
    const waited_ms = at_ms - (began.take(actor, entity) ?? -Infinity)
    if (event.reason !== "NotBound") return undefined
    // A finished pod leaves the scheduler's informer, as a deleted one does.
    if (waited_ms >= bindTimeout_ms || now.pods.get(entity) === undefined || nodeOf(pod!) !== "" || isOver(pod!)) {
      return satisfied
    }
    const mayBeOutdated = (key: string): boolean =>
      isInvalidated(key, entity, event.node) || (waited_ms === 0 && mayFailReserve(now, key, at_ms))
    if (claims.some(mayBeOutdated)) return volumesChanged
    return !faultFree.isSinceStart ? afterFault
      : `${actor} stopped waiting for the claims of ${pod!.metadata.name} after ${Math.round(waited_ms)} ms; ` +
        `the timeout is ${bindTimeout_ms} ms`
  }
}
