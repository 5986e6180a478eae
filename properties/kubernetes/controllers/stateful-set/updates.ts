/**
 * Properties of a StatefulSet's revisions and claims.
 * Source: pkg/controller/statefulset/stateful_set_control.go, stateful_set_utils.go, v1.36; invariant 85.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { patchOf } from "#properties/kubernetes/controller/revisions.ts"
import { blockedSync } from "#properties/kubernetes/controllers/stateful-set/blocked.ts"
import { isUp, nameOf, setOf, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { stuckRollbackPod } from "#properties/kubernetes/controllers/stateful-set/stuck-rollback.ts"
import type { History } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import { about, always, eventually, type Property } from "#properties/framework/property.ts"

/** The pod's ControllerRevision has been deleted, so its template is unknown. */
const revisionDeleted = { name: "revision-deleted" }

/** The controller takes a reference in another apiVersion for its own, but never edits it (matchesRef, v1.36). */
const olderReference = { name: "reference-in-older-version" }

const ordinalsOf = (set: StatefulSet): ReadonlyArray<number> =>
  Array.from({ length: set.spec.replicas ?? 1 }, (_, i) => startOf(set) + i)
const isHealthy = (pod: Pod | undefined): boolean => pod !== undefined && isUp(pod) && !hasDeletionTimestamp(pod)

const imagesOf = ({ spec }: Pick<PodTemplate, "spec">): string => spec.containers.map(({ image }) => image).join(", ")

/** In a recorded cluster an admission webhook may change the images. */
const podMatchesRevision = always({
  id: "stateful-set.pod-matches-revision", says: "a StatefulSet's pod has the images of the revision in its label",
  each: "pods.created", needs: ["statefulsets", "controllerrevisions", writersAndFaults],
  while: (pod, { history }) => setOf(history, pod) !== undefined,
  check: (pod, { now }) => {
    const revision = now.controllerrevisions.named(`${pod.metadata.namespace}/${revisionOf(pod)}`)
    // The controller writes no revision without a template, so such a revision has replaced the pod's.
    const spec = revision && patchOf(revision).spec
    if (spec?.containers === undefined) return revisionDeleted
    const expected = imagesOf({ spec })
    return imagesOf(pod) === expected || `runs ${imagesOf(pod)}, but its revision ${revisionOf(pod)} has ${expected}`
  }
})

/**
 * True if the revision was deleted, or left the StatefulSet, in that StatefulSet's life. The controller then creates it
 * again, and gives it another name if the old one is taken. Source: history/controller_history.go
 * CreateControllerRevision, v1.36.
 */
export const hasLost = (
  { controllerrevisions, statefulsets }: History["now"], set: StatefulSet, name: string
): boolean => {
  const { metadata: { namespace, uid }, spec: { selector } } = set
  const created = statefulsets.first(uid)!.seq
  return [...controllerrevisions.history(`${namespace}/${name}`)].some(({ object, seq }) => seq > created
    && (object === undefined || controllerOf(object)?.uid !== uid || !isSelected(selector, object)))
}

/** Of several revisions with its template a StatefulSet rolls out the newest, which may be one that it has adopted. */
const noNeedlessRevision = always({
  id: "stateful-set.no-needless-revision",
  says: "a StatefulSet whose pods are up to date rolls out no new revision of its own until its spec changes",
  each: "statefulsets.updated", needs: ["controllerrevisions"],
  while: (set, { previous: { status: before } }) => !hasDeletionTimestamp(set)
    && [before, set.status].every(({ observedGeneration }) => observedGeneration === set.metadata.generation)
    && before.currentRevision === before.updateRevision,
  check: (set, { history, line, now }) => {
    const { metadata: { namespace, uid }, status } = set
    if (status.updateRevision === status.currentRevision) return true
    const revision = now.controllerrevisions.named(`${namespace}/${status.updateRevision}`)
    const created = revision && now.controllerrevisions.first(revision.metadata.uid)
    if (created?.object === undefined || controllerOf(created.object)?.uid !== uid) return true
    // A sync on a stale cache may have created it while the status still named another revision.
    const named = now.statefulsets.versions(uid).findLast(({ object, seq }) =>
      seq < line.seq && object?.status.updateRevision !== status.currentRevision)
    const writer = history.views.commitAt("controllerrevisions", created.revision)?.writer
    if (writer !== writerOf(line) || created.seq < (named?.seq ?? -1)) return true
    return hasLost(now, set, status.currentRevision ?? "") ? revisionDeleted
      : `rolls out the new revision ${status.updateRevision}, although its spec is unchanged`
  }
})

const outdatedPodReplaced = eventually({
  id: "stateful-set.outdated-pod-replaced",
  says: "at quiescence a StatefulSet's rolling update does not wait for a pod that it has to replace",
  each: "statefulsets", needs: ["pods"],
  while: (set) => !hasDeletionTimestamp(set) && set.spec.updateStrategy?.type !== "OnDelete",
  check: (set, { now }) => {
    const stuck = stuckRollbackPod(set, now.pods.by("owner", set.metadata.uid))
    return stuck === undefined || `waits for ${stuck.metadata.name} at revision ${revisionOf(stuck)}, which is not `
      + `Ready, instead of replacing it with revision ${set.status.updateRevision}`
  }
})

/** The rules of the status ask for this only of a release that does it, so that its other work stays checked. */
const onDeleteUpdateCompletes = eventually({
  id: "stateful-set.on-delete-update-completes",
  says: "at quiescence a StatefulSet with OnDelete whose pods are all updated and Ready has that revision as current",
  each: "statefulsets",
  while: (set) => {
    const { readyReplicas = 0, replicas, updatedReplicas = 0 } = set.status
    return !hasDeletionTimestamp(set) && set.spec.updateStrategy?.type === "OnDelete"
      && set.status.observedGeneration === set.metadata.generation
      && [readyReplicas, replicas, updatedReplicas].every((count) => count === set.spec.replicas)
  },
  check: ({ status: { currentRevision, updateRevision } }) =>
    currentRevision === updateRevision || `has the currentRevision ${currentRevision}, expected ${updateRevision}`
})

const claimsFollowPolicy = eventually({
  id: "stateful-set.claims-follow-retention-policy",
  says: "at quiescence a Ready StatefulSet owns its pods' claims only if its policy deletes them with it",
  each: "statefulsets", needs: ["pods", "persistentvolumeclaims"],
  while: (set, { history, now }) => !hasDeletionTimestamp(set) && (set.spec.volumeClaimTemplates ?? []).length > 0
    && blockedSync(history, set) === undefined
    && ordinalsOf(set).every((ordinal) => isHealthy(now.pods.named(nameOf(set, ordinal)))),
  check: (set, { now }) => {
    const { metadata: { namespace, uid }, spec } = set
    const { whenDeleted = "Retain" } = spec.persistentVolumeClaimRetentionPolicy ?? {}
    let hasOlderReference = false
    for (const pod of now.pods.by("owner", uid).filter(isHealthy)) {
      for (const { metadata } of spec.volumeClaimTemplates!) {
        const key = `${namespace}/${metadata?.name}-${pod.metadata.name}`
        const claim = now.persistentvolumeclaims.named(key)
        const owner = claim && controllerOf(claim)?.uid
        if (claim === undefined || (owner ?? uid) !== uid || (owner === uid) === (whenDeleted === "Delete")) continue
        if (claim.metadata.ownerReferences?.some((one) => one.uid === uid && one.apiVersion !== "apps/v1")) {
          hasOlderReference = true
          continue
        }
        return about([set, claim],
          `${owner === uid ? "owns" : "does not own"} ${claim.metadata.name}, but whenDeleted is ${whenDeleted}`)
      }
    }
    return hasOlderReference ? olderReference : true
  }
})

export const updateProperties: ReadonlyArray<Property> =
  [podMatchesRevision, noNeedlessRevision, outdatedPodReplaced, onDeleteUpdateCompletes, claimsFollowPolicy]
