/** The changes of Nodes, Namespaces and placed pods that can alter where a pod fits. */
import { equal } from "#model/objects/equality.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isPlaced } from "#model/scheduler/view.ts"
import type { Read } from "#properties/framework/history/possible-views.ts"

/** Reads the changes of Nodes that can matter to a filter. */
export const nodeChanges: Read<Node> = {
  differs: (before, after) =>
    !equal(before.spec, after.spec) ||
    !equal(before.metadata.labels, after.metadata.labels) ||
    !equal(before.status.allocatable, after.status.allocatable)
}

export const namespaceChanges: Read<Namespace> = {
  differs: (before, after) => !equal(before.metadata.labels, after.metadata.labels)
}

export const placedChanges: Read<Pod> = {
  only: isPlaced,
  differs: (before, after) =>
    isPlaced(before) !== isPlaced(after) ||
    before.metadata.deletionTimestamp !== after.metadata.deletionTimestamp ||
    !equal(before.metadata.labels, after.metadata.labels) ||
    !equal(before.spec, after.spec)
}
