/**
 * Repairs the revisions of a DaemonSet that a user or another version of the controller has written.
 * Source: pkg/controller/daemon/update.go constructHistory, dedupCurHistories, v1.36.
 * Deviates: A DaemonSet repairs its revisions at the end of a sync. Kubernetes does so at the start.
 * (row daemon-set-revision-repair)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { ObjectChange } from "#impl/controller.ts"
import { controllerOf, isSelected } from "#impl/controller/references.ts"
import { revisionLabel, type Revisions } from "#impl/controller/revisions.ts"
import type { Sync } from "#impl/controller/sync.ts"
import type { Informers } from "#impl/informer.ts"
import { keyOf, type Objects } from "#model/kinds.ts"
import type { ControllerRevision } from "#model/objects/controller-revision.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"

export const hashOf = ({ metadata }: ControllerRevision): string => metadata.labels?.[revisionLabel] ?? metadata.name

/**
 * The keys of the DaemonSets that a revision's event wakes. A new revision that has a controller wakes none.
 * Source: addHistory, updateHistory and deleteHistory in daemon_controller.go.
 */
export const setsOfRevision = (
  revision: ControllerRevision,
  view: Informers["Service"],
  change: ObjectChange,
  before = revision
): ReadonlyArray<string> => {
  const [owner, formerOwner] = [controllerOf(revision)?.uid, controllerOf(before)?.uid]
  const isDeletion = change === "deleted" || (change === "added" && revision.metadata.deletionTimestamp !== undefined)
  const wakesOwners = isDeletion || change === "updated"
  const isReassigned = owner !== formerOwner || !equal(before.metadata.labels, revision.metadata.labels)
  const wakesAdopters = owner === undefined && !isDeletion && (change === "added" || isReassigned)
  const wakes = ({ metadata: { deletionTimestamp, namespace, uid }, spec }: Objects["daemonsets"]): boolean => {
    if (namespace !== revision.metadata.namespace || deletionTimestamp !== undefined) return false
    const isOwner = uid === owner || uid === formerOwner
    return (wakesOwners && isOwner) || (wakesAdopters && isSelected(spec.selector, revision))
  }
  return [...view.of("daemonsets").values()].filter(wakes).map(keyOf)
}

/** Gives each revision a hash, and merges those of the template into the newest. */
export const repairHistory = Effect.fnUntraced(function* (
  sync: Sync<"daemonsets">,
  client: Client["Service"],
  revisions: Revisions<"daemonsets">,
  pods: ReadonlyArray<Pod>
) {
  const label = (
    resource: "controllerrevisions" | "pods",
    { metadata }: ControllerRevision | Pod,
    hash: string
  ): Effect.Effect<unknown, ApiError> => {
    if (metadata.labels?.[revisionLabel] === hash) return Effect.void
    const { name, namespace, uid } = metadata
    sync.acts()
    const patch = { metadata: { labels: { [revisionLabel]: hash } } }
    return sync.write({ verb: "patch", resource, uid }, client.patch(resource, namespace, name, patch))
  }
  for (const revision of revisions.all) yield* label("controllerrevisions", revision, hashOf(revision))
  const current = revisions.all.filter((revision) => revisions.matches(revision))
  if (current.length < 2) return
  for (const pod of pods) yield* label("pods", pod, hashOf(current.at(-1)!))
  yield* revisions.delete(current.slice(0, -1))
})
