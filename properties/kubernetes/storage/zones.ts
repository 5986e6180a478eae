/** storage/zones: a pod that claims a zonal volume must be scheduled in that zone. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { annotationOf, boundByController, claimsOf } from "#model/objects/volume-constants.ts"
import { isInPlace } from "#model/scheduler/claims.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import { always, satisfied, type Property, type MonitorResult, sometimes } from "#properties/framework/property.ts"
import { Attempts } from "#properties/kubernetes/scheduler/attempts.ts"
import { volumesOf, zonesOf } from "#properties/kubernetes/storage/attachments.ts"
import type { Line } from "#model/events.ts"

/** The binder ignores a zone that a volume has only as a label. */
const zoneOnlyInLabel = { name: "zone-only-in-label" }

/** A claim or a volume was replaced by a namesake, and the scheduler may have read either. */
const recreatedObject = { name: "recreated-object", aliasOf: "name-reused" }

/**
 * True if the name has had one uid since that revision. Until it observes a recreation, the scheduler uses the old
 * object.
 */
const hasOneUid =
  (versions: Iterable<Version<{ readonly metadata: { readonly uid: string } }>>, cacheRevision: number) =>
  new Set(since(versions, cacheRevision).map(({ metadata }) => metadata.uid)).size === 1
/** Returns the versions under a name from that revision on. */
const since = <T>(versions: Iterable<Version<T>>, cacheRevision: number): ReadonlyArray<T> => {
  const found: Array<T> = []
  for (const { object, revision } of versions) {
    if (object !== undefined) found.push(object)
    if (revision <= cacheRevision) break
  }
  return found
}

/** The chosen node, and the revisions of that Node, the claims and the volumes that the cycle had observed. */
interface Choice {
  readonly name: string
  readonly node: number
  readonly claims: number
  readonly volumes: number
  /** The cycle's first event. */
  readonly began: number
}

/** True if the cycle can have observed the volume with its claimRef, but the claim without its volumeName. */
const wasOnlyPreBound = ({ now }: History, { metadata, spec }: PersistentVolume, choice: Choice): boolean => {
  if (spec.claimRef === undefined || now.persistentvolumes.first(metadata.uid)!.seq > choice.began) return false
  const claim = now.persistentvolumeclaims.history(`${spec.claimRef.namespace}/${spec.claimRef.name}`)
  return since(claim, choice.claims).some((version) => !version.spec.volumeName)
}

/**
 * True for a volume that has a zone only by its label, and that the scheduler matched with an unbound claim. It may do
 * so on any node, because it then checks only the node affinity. It checks the labels only for a bound claim.
 * Source: FindMatchingVolume in component-helpers/storage/volume; getPVbyPod in plugins/volumezone, v1.36.
 */
const isBindableAnywhere = (history: History, volume: PersistentVolume, choice: Choice): boolean =>
  volume.spec.nodeAffinity === undefined
    && (annotationOf(volume, boundByController) !== undefined || wasOnlyPreBound(history, volume, choice))

/** Checked when the scheduler sends the binding, since claims may become bound while it waits for them. */
const boundInZone = (history: History): (line: Line) => MonitorResult => {
  const { informers, now } = history
  const attempts = history.part(Attempts)
  const chosen = new ByActor<Choice>()
  return (line) => {
    const { actor, entity, event } = line
    if (!actor.startsWith("scheduler/")) return undefined
    if (event.type === "podBinding.began") {
      const attempt = attempts.at(line)
      const began = attempt?.began.seq ?? 0
      const observed = (resource: string): number => informers.revision(actor, resource, began)
      chosen.set(actor, entity, { name: event.node, node: attempt?.nodeRevision ?? 0, began,
        claims: observed("persistentvolumeclaims"), volumes: observed("persistentvolumes") })
    }
    if (event.type !== "request.sent" || event.subresource !== "binding") return undefined
    const pod = now.pods.named(event.key)
    const choice = pod && chosen.take(actor, pod.metadata.uid)
    if (pod === undefined || choice === undefined || !hasClaims(pod)) return undefined
    const zones = zonesOf(history, pod)
    const volumes = volumesOf(history, pod)
    const areKnown = claimsOf(pod).every((key) => hasOneUid(now.persistentvolumeclaims.history(key), choice.claims))
      && volumes.every(({ metadata }) => hasOneUid(now.persistentvolumes.history(metadata.name), choice.volumes))
    if (zones.length === 0) return undefined
    if (!areKnown) return recreatedObject
    if (volumes.some((volume) => isBindableAnywhere(history, volume, choice))) return zoneOnlyInLabel
    const { name } = choice
    const isInZone = since(now.nodes.history(name), choice.node).some((node) =>
      volumes.every((volume) => isInPlace(volume, node)))
    return isInZone ? satisfied : `pod ${event.key} was bound to ${name}, but its volumes are in ${zones.join(", ")}`
  }
}

export const zones: ReadonlyArray<Property> = [
  always("scheduler.volume-topology-respected",
    "the scheduler binds a pod only to a node in the zones of the pod's volumes", [], boundInZone,
    ["podBinding.began", "request.sent"], {
      releasedBy: ["pods/status", "pods/binding"],
      trust: { taken: "the node that it binds to, and what it had observed: the pod is bound to no other node, and "
        + "the nodes, claims and volumes that it reports must have been committed at the reported revisions" }
    }),
  sometimes({ id: "scheduler.zonal-volume-pod-bound", says: "a pod with a zonal volume mounts a volume",
    each: "volume.mounted", while: ({ podUid }, context) => {
      const pod = context.now.pods.known(podUid)
      return pod !== undefined && zonesOf(context, pod).length > 0
    } })
]
