/**
 * What the StatefulSet controller may do to pods and claims, from committed objects.
 * Source: pkg/controller/statefulset/stateful_set_control.go, stateful_set_utils.go, v1.36; invariants 85, 86.
 */
import { controllerOf } from "#model/controller.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isManagersWrite, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { type Past, pastOfWrite } from "#properties/kubernetes/controller/past.ts"
import { hasRivalRevision, hasTemplate } from "#properties/kubernetes/controller/revisions.ts"
import { startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { always, type Property } from "#properties/framework/property.ts"

const isDesired = (set: StatefulSet, ordinal: number): boolean =>
  ordinal >= startOf(set) && ordinal < startOf(set) + (set.spec.replicas ?? 1)

/** Includes revisions that have been deleted. */
const revisionsNamed = ({ history }: Past, { metadata: { namespace } }: StatefulSet, name: string | undefined) =>
  [...history.now.controllerrevisions.history(`${namespace}/${name}`)].flatMap(({ object }) => object ?? [])
const hasTemplateOf = (past: Past, set: StatefulSet, pod: Pod): boolean =>
  revisionsNamed(past, set, revisionOf(pod)).some((revision) => hasTemplate(revision, set.spec.template))

/** True if the pod has finished, is beyond the replicas, or is outdated and the update strategy replaces it. */
export const isSurplusOfStatefulSet = (past: Past, pod: Pod): boolean => past.owner("statefulsets", pod).some((set) => {
  const { rollingUpdate, type } = set.spec.updateStrategy
  const ordinal = ordinalOf(pod, set) ?? -1
  return isOver(pod) || !isDesired(set, ordinal)
    || (type !== "OnDelete" && ordinal >= startOf(set) + (rollingUpdate?.partition ?? 0)
      && (revisionOf(pod) !== set.status.updateRevision || !hasTemplateOf(past, set, pod)
        || hasRivalRevision(past.history, past.views, set, revisionOf(pod))))
})

/** The garbage collector deletes a claim, and with it the data, once the owner is gone. */
const claimRetained = always({
  id: "stateful-set.claim-owned-only-by-policy",
  says: "a claim gets a StatefulSet or its pod as owner only if the retention policy deletes the claim with that owner",
  invariants: [86], each: "persistentvolumeclaims.updated", needs: ["statefulsets", "pods", writersAndFaults],
  while: (claim, { history, line, previous }) => controllerOf(claim) !== undefined
    && controllerOf(claim)!.uid !== controllerOf(previous)?.uid && isManagersWrite(history, line),
  check: (claim, { history, line, now }) => {
    const past = pastOfWrite(history, line)!
    const { kind, name, uid } = controllerOf(claim)!
    const isCalledFor = kind === "StatefulSet"
      ? past.versions("statefulsets", uid).some(({ spec }) =>
        spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete")
      : now.pods.versions(uid).some(({ object: pod }) => pod !== undefined && past.owner("statefulsets", pod)
        .some((set) => set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete"
          && !isDesired(set, ordinalOf(pod, set)!)))
    return isCalledFor || `got ${kind} ${name} as its owner, although the retention policy keeps the claim`
  }
})

export const outcomes: ReadonlyArray<Property> = [claimRetained]
