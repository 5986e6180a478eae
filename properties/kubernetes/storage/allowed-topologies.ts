/**
 * storage/allowed-topologies: where the volumes of a StorageClass may be.
 * Source: kubernetes.io, "Storage Classes", section "Allowed topologies".
 */
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { StorageClass } from "#model/objects/storage-class.ts"
import { annotationOf, claimsOf, classNameOf, driver, provisionedBy } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import { always, type Context, type Property } from "#properties/framework/property.ts"
import { isSelectedBy } from "#model/scheduler/fit.ts"

const allows = ({ allowedTopologies: terms = [] }: StorageClass, { metadata: { labels = {} } }: Node): boolean =>
  terms.length === 0 ||
  terms.some((term) => term.matchLabelExpressions?.every(({ key, values }) => values.includes(labels[key]!)))

/** True if the classes of all the pod's claims allow the node. */
export const isAllowedFor = (now: History["now"], pod: Pod, node: Node): boolean =>
  claimsOf(pod).every((key) => {
    const storageClass = now.storageclasses.named(classNameOf(now.persistentvolumeclaims.named(key)) ?? "")
    return storageClass === undefined || allows(storageClass, node)
  })

/** The driver may have observed any version of the class. */
const classesOf = (volume: PersistentVolume, { now }: Context): ReadonlyArray<StorageClass> =>
  [...now.storageclasses.history(classNameOf(volume) ?? "")].flatMap(({ object }) => object ?? [])

export const volumeInAllowedTopology: Property = always({
  id: "storage.volume-in-allowed-topology",
  says: "a provisioned volume is reachable only from nodes in the allowedTopologies of its class",
  each: "persistentvolumes.created",
  needs: ["storageclasses", "nodes"],
  while: (volume, context) =>
    annotationOf(volume, provisionedBy) === driver &&
    classesOf(volume, context).some(({ allowedTopologies }) => allowedTopologies),
  check: (volume, context) => {
    const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms
    const reaching = context.now.nodes.all().filter((node) => terms === undefined || isSelectedBy(terms, node))
    const outside = reaching.find((node) => !classesOf(volume, context).some((version) => allows(version, node)))
    return outside === undefined || `is reachable from ${outside.metadata.name}, which its class does not allow`
  }
})
