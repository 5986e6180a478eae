/**
 * What a scheduler writes for claims that wait for their first consumer: they are sent to the node to which a pod that
 * has them is bound, and get no volume but one that will do there.
 *
 * Source: kubernetes.io/docs/concepts/storage/storage-classes (volume binding mode); plugins/volumebinding/binder.go
 * FindPodVolumes, bindAPIUpdate, v1.36.
 */
import { holderOf } from "#model/controllers/persistent-volume.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { quantity } from "#model/objects/quantity.ts"
import { annotationOf, claimsOf, selectedNode } from "#model/objects/volume-words.ts"
import { ByActor } from "#properties/by-actor.ts"
import { committed, type History } from "#properties/history.ts"
import { backTo, type Version } from "#properties/history/kept.ts"
import { kept, type Said } from "#properties/property.ts"
import { shows_ms } from "#properties/scheduler/claims.ts"
import { isSelectedBy, nodeOf } from "#properties/scheduler/fit.ts"

const storageOf = (amounts: Readonly<Record<string, string>>): number => quantity(amounts["storage"] ?? "0")

export const givesWhatWillDo = (history: History): (line: Line) => Said => {
  const { now } = history
  /** By the claim's name, and node: the last line in which a pod that has it was to be bound there. */
  const sent = new Map<string, Map<string, number>>()
  /** A write may come long after; but it is about a claim that there was by then, not about the next of its name. */
  const nodesOf = (claim: PersistentVolumeClaim): ReadonlyArray<string> => {
    const made = now.persistentvolumeclaims.first(claim.metadata.uid)?.seq ?? 0
    return [...sent.get(keyOf(claim)) ?? []].flatMap(([node, seq]) => seq > made ? [node] : [])
  }
  const volumeGiven = (line: Line): Said => {
    const change = committed(line, "persistentvolumes")
    if (change?.type !== "object.updated" || change.previous.spec.claimRef !== undefined) return undefined
    const { metadata: { name }, spec: volume } = change.object
    const claim = now.persistentvolumeclaims.known(holderOf(change.object))
    if (claim === undefined || (claim.spec.volumeName ?? "") !== "") return undefined
    const { accessModes, resources, storageClassName = "" } = claim.spec
    if (now.storageclasses.named(storageClassName)?.volumeBindingMode !== "WaitForFirstConsumer") return undefined
    const terms = volume.nodeAffinity?.required?.nodeSelectorTerms
    const nodes = nodesOf(claim)
    const isThere = terms === undefined || nodes.some((node) => [...now.nodes.history(node)].some(({ object }) =>
      object !== undefined && isSelectedBy(terms, object)))
    const fits = storageOf(volume.capacity) >= storageOf(resources.requests)
      && (volume.storageClassName ?? "") === storageClassName
      && accessModes.every((mode) => volume.accessModes.includes(mode))
    return isThere && fits ? kept : `${claim.metadata.name} is given ${name}, which ${
      fits ? `cannot be had on ${nodes.join(" or ")}` : "is not what it asks for"}`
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
    const change = committed(line, "persistentvolumeclaims")
    if (change?.type !== "object.updated") return volumeGiven(line)
    const node = annotationOf(change.object, selectedNode)
    if (node === undefined || node === annotationOf(change.previous, selectedNode)) return undefined
    const key = keyOf(change.object)
    const before = annotationOf(change.previous, selectedNode)
    // It is waited for there, and a volume may be under way: only the driver takes that back.
    if (before !== undefined) return `${key} was sent to ${before} and is sent to ${node}`
    return nodesOf(change.object).includes(node) ? kept : `${key} is sent to ${node}, and no pod that has it is`
  }
}

/** It is gone, or was at some time since. */
const wasGone = (versions: Iterable<Version<unknown>>, since_ms: number): boolean =>
  [...backTo(versions, ({ at_ms }) => at_ms < since_ms)].some(({ object }) => object === undefined)

/**
 * Who waits for its volumes is given up only when they cannot come any more, or do not for ten minutes. Judged while no
 * fault has struck, of claims that one pod alone has been placed for, and while no volume that was handed on is to be
 * had. Source: checkBindings in binder.go, v1.36.
 */
export const waitsForVolumes = ({ calm, now }: History): (line: Line) => Said => {
  const began = new ByActor<number>()
  /** By the claim's name, and pod: when it was placed first and last. */
  const placed = new Map<string, Map<string, { readonly first_ms: number; readonly last_ms: number }>>()
  /** The uids of volumes that somebody has taken from their claims: whoever is given one may lose it to another. */
  const freed = new Set<string>()
  const wasToBeHad = ({ spec: { storageClassName } }: PersistentVolumeClaim, since_ms: number): boolean =>
    [...freed].some((uid) => now.persistentvolumes.versions(uid).some(({ object }, place, versions) =>
      object !== undefined && object.spec.claimRef === undefined && object.spec.storageClassName === storageClassName
      && (versions[place + 1]?.at_ms ?? Infinity) >= since_ms))
  /** The claim has been another's concern, or what the pod was first placed by has gone since. */
  const isUpset = (key: string, uid: string, node: string): boolean => {
    const pods = placed.get(key)!
    const since_ms = pods.get(uid)!.first_ms - shows_ms
    const claim = now.persistentvolumeclaims.named(key)
    if (claim === undefined || wasGone(now.persistentvolumeclaims.history(key), since_ms)) return true
    const made_ms = now.persistentvolumeclaims.first(claim.metadata.uid)!.at_ms
    return wasGone(now.nodes.history(node), since_ms) || wasToBeHad(claim, since_ms)
      || [...pods].some(([other, { last_ms }]) => other !== uid && last_ms >= made_ms)
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    const volume = committed(line, "persistentvolumes")
    if (volume?.type === "object.updated" && volume.previous.spec.claimRef !== undefined
      && volume.object.spec.claimRef === undefined) freed.add(entity)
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
    if (event.reason !== "NotBound" || !calm.isUntouched) return undefined
    const isExcused = waited_ms >= bindTimeout_ms || now.pods.get(entity) === undefined || nodeOf(pod!) !== ""
      || claims.some((key) => isUpset(key, entity, event.node))
    return isExcused ? undefined
      : `${actor} gives up the claims of ${pod!.metadata.name} after ${Math.round(waited_ms)} ms`
  }
}
