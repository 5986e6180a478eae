/** Applies the limit of pods to what kubectl has written. */
import type { ApiObject } from "#model/kinds.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { checkPods } from "#harness/objects/pod-limit.ts"
import type { CommittedObjects } from "#harness/manifests/helm/committed-objects.ts"

const countedKinds: ReadonlySet<string> = new Set([
  ...["CronJob", "DaemonSet", "Deployment", "HorizontalPodAutoscaler", "Job", "Pod"],
  ...["ReplicaSet", "ReplicationController", "StatefulSet"]
])

/** Checks the committed objects, so the kind of request does not matter. Throws BadInput with that file and line. */
export const checkCommittedPods = (committed: CommittedObjects, file: string, lineOf: () => number): void => {
  const kinds = committed.resources().filter(({ kind }) => countedKinds.has(kind))
  const objects = [...new Set(kinds.map(({ resource }) => resource))].flatMap((resource) => [
    ...committed.committed(resource).values()
  ])
  const uids = new Set(objects.map(({ metadata }) => metadata.uid))
  const isOwned = ({ metadata }: ApiObject): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uids.has(uid)) === true
  const check = (some: ReadonlyArray<ApiObject>): void =>
    checkPods(
      some.map((object) => ({ object: object as unknown as ManifestObject, file, lineOf })),
      committed.committed("nodes").size
    )
  // An owner's number includes the pods of its ReplicaSets and Jobs, but kubectl can also scale those.
  check(objects.filter((object) => !isOwned(object)))
  for (const owned of objects.filter((object) => object.kind !== "Pod" && isOwned(object))) check([owned])
}
