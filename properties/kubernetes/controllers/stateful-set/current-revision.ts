/**
 * The rules take status.currentRevision as given, since a pod below the partition returns with it.
 * Source: getStatefulSetRevisions and completeRollingUpdate in pkg/controller/statefulset, v1.36.
 */
import { controllerOf, isSelected } from "#model/controller.ts"
import { keyOf } from "#model/kinds.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import type { StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { always, type Property } from "#properties/framework/property.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"

/** A controller that does not find the current revision takes the update revision instead. */
const findsCurrentRevision = (views: PossibleViews, set: StatefulSet): boolean => {
  const { namespace, uid } = set.metadata
  const { currentRevision } = set.status
  const isNamed = views
    .versions("statefulsets", keyOf(set))
    .every((cached) => cached?.metadata.uid === uid && cached.status.currentRevision === currentRevision)
  const isCached = views
    .versions("controllerrevisions", `${namespace}/${currentRevision}`)
    .every(
      (cached) => cached !== undefined && controllerOf(cached)?.uid === uid && isSelected(set.spec.selector, cached)
    )
  return isNamed && isCached
}

export const currentRevisionKept: Property = always({
  id: "stateful-set.current-revision-kept",
  says: "a StatefulSet keeps its currentRevision until its pods are updated and Ready, unless that revision is gone",
  each: "statefulsets.updated",
  needs: ["controllerrevisions", writersAndFaults],
  while: ({ status }, { history, line, previous }) =>
    status.currentRevision !== previous.status.currentRevision &&
    findsCurrentRevision(history.views.of(line), previous),
  check: ({ status: { readyReplicas = 0, replicas, updatedReplicas = 0 } }) =>
    (updatedReplicas === replicas && readyReplicas === replicas) ||
    `changed currentRevision with ${updatedReplicas} updated and ${readyReplicas} Ready pods, expected ${replicas}`
})
