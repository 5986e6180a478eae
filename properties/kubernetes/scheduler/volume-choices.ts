/**
 * A scheduler chooses only usable nodes and volumes for the claims of a waiting pod. Invariant 61.
 * Source: plugins/volumebinding, v1.36.
 */
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import { annotationOf, claimsOf, classNameOf, selectedNode } from "#model/objects/volume-constants.ts"
import { isReachable } from "#model/scheduler/claims.ts"
import { isAllowedOn } from "#model/scheduler/fit.ts"
import { mayHaveCapacity } from "#model/scheduler/storage-capacity.ts"
import type { Storage } from "#model/scheduler/view.ts"
import { allowsTopology, claimVersions } from "#model/scheduler/volume-rules.ts"
import type { History } from "#properties/framework/history.ts"
import { nodeChanges } from "#properties/framework/obstacles/placement-changes.ts"
import { always, type Checked, type Property } from "#properties/framework/property.ts"
import { type Decision, waitingPods } from "#properties/kubernetes/scheduler/decisions.ts"
import { storageOf } from "#properties/kubernetes/scheduler/views.ts"
import { meetsRequest } from "#properties/kubernetes/storage/attachments.ts"

/** True if, in some view, a waiting pod uses the claim and is allowed on a node that `accepts`. */
const hasConsumerOn = (
  history: History,
  decision: Pick<Decision, "line" | "views">,
  key: string,
  accepts: (node: Node) => boolean
): Checked => {
  const consumers = waitingPods(history, decision).filter((pod) => claimsOf(pod).includes(key))
  return decision.views.allow({ nodes: nodeChanges }, ({ nodes }) =>
    nodes.all().some((node) => accepts(node) && consumers.some((pod) => isAllowedOn(pod, node)))
  )
}

const allowsProvisioning = (storage: Storage, claim: Claim, node: Node): boolean =>
  storage
    .versions("storageclasses", classNameOf(claim) ?? "")
    .some((one) => one && allowsTopology(one, node) && mayHaveCapacity(storage.capacityOf?.(one), claim, node))

const selectsUsableNode = always({
  id: "scheduler.selected-node-usable",
  says: "the scheduler selects a node for a claim once, and only one that its StorageClass and a waiting pod allow",
  invariants: [61],
  each: "persistentvolumeclaims.updated",
  needs: ["pods", "nodes", "storageclasses", "faults"],
  while: (claim, { history, line, previous }) => {
    const node = annotationOf(claim, selectedNode)
    return node !== undefined && node !== annotationOf(previous, selectedNode) && history.views.isBy(line, "scheduler")
  },
  check: (claim, { history, line, previous }) => {
    const name = annotationOf(claim, selectedNode)
    const before = annotationOf(previous, selectedNode)
    if (before !== undefined) return `changed its selected node from ${before} to ${name}`
    const views = history.views.of(line)
    const storage = storageOf(history, views)
    const accepts = (node: Node): boolean => node.metadata.name === name && allowsProvisioning(storage, claim, node)
    return (
      hasConsumerOn(history, { line, views }, keyOf(claim), accepts) ||
      `got the selected node ${name}, which its StorageClass, its storage capacity or every waiting pod excludes`
    )
  }
})

const choosesUsableVolume = always({
  id: "scheduler.chosen-volume-usable",
  says: "the scheduler gives a claim only a volume that meets its request, and that a waiting pod can reach",
  invariants: [61],
  each: "persistentvolumes.updated",
  needs: ["pods", "nodes", "persistentvolumeclaims", "faults"],
  while: ({ spec }, { history, line, previous }) =>
    spec.claimRef !== undefined && previous.spec.claimRef === undefined && history.views.isBy(line, "scheduler"),
  check: (volume, { history, line }) => {
    const key = `${volume.spec.claimRef!.namespace}/${volume.spec.claimRef!.name}`
    const views = history.views.of(line)
    if (!claimVersions(storageOf(history, views), key).some((claim) => meetsRequest(volume, claim))) {
      return `was given to claim ${key}, whose size, class or modes it does not match`
    }
    return (
      hasConsumerOn(history, { line, views }, key, (node) => isReachable(volume, node)) ||
      `was given to claim ${key}, but no pod that waits for it is allowed on a node that reaches the volume`
    )
  }
})

export const volumeChoices: ReadonlyArray<Property> = [selectsUsableNode, choosesUsableVolume]
