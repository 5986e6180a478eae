/**
 * What the StatefulSet controller may do to pods and claims, from committed objects and the clients' requests.
 * Source: pkg/controller/statefulset/stateful_set_control.go, stateful_set_utils.go, v1.36; invariants 85, 86.
 */
import { controllerOf } from "#model/controller.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isCreation, isUpdate, type Past, pastOfWrite } from "#properties/controller/past.ts"
import { hasTemplate } from "#properties/controller/revisions.ts"
import { keepsCurrent, setOf, startOf, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { always, type Property } from "#properties/property.ts"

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
      && (revisionOf(pod) !== set.status.updateRevision || !hasTemplateOf(past, set, pod)))
})

const podMatchesSpec = always({
  id: "stateful-set.new-pod-follows-partition", isOurs: true,
  says: "a StatefulSet's new pod has its claims, and the current template unless the partition keeps it back",
  invariants: [85, 86], each: "pods.created", needs: ["statefulsets", "controllerrevisions", "clients"],
  while: (pod, { history, line }) =>
    setOf(history, pod) !== undefined && pastOfWrite(history, line, isCreation) !== undefined,
  check: (pod, { history, line }) => {
    const past = pastOfWrite(history, line, isCreation)!
    const { metadata: { namespace }, spec, status } = setOf(history, pod)!
    const missing = spec.volumeClaimTemplates?.map(({ metadata }) => `${metadata?.name}-${pod.metadata.name}`)
      .find((name) => past.named("persistentvolumeclaims", `${namespace}/${name}`).every((one) => one === undefined))
    if (missing !== undefined) return `was created without its claim ${missing}`
    return past.owner("statefulsets", pod).some((set) => {
      const { currentRevision } = set.status
      if (!keepsCurrent(set, ordinalOf(pod, set)! - startOf(set))) return hasTemplateOf(past, set, pod)
      // The update takes the place of a current revision that the controller does not find.
      return revisionOf(pod) === currentRevision || (hasTemplateOf(past, set, pod)
        && past.named("controllerrevisions", `${namespace}/${currentRevision}`)
          .some((one) => one === undefined || controllerOf(one)?.uid !== set.metadata.uid))
    }) || `was created at revision ${revisionOf(pod)}, which its StatefulSet does not call for at that ordinal `
      + `(currentRevision ${status.currentRevision}, updateRevision ${status.updateRevision})`
  }
})

/** The garbage collector deletes a claim, and with it the data, once the owner is gone. */
const claimRetained = always({
  id: "stateful-set.claim-owned-only-by-policy", isOurs: true,
  says: "a claim gets a StatefulSet or its pod as owner only if the retention policy deletes the claim with that owner",
  invariants: [86], each: "persistentvolumeclaims.updated", needs: ["statefulsets", "pods", "clients"],
  while: (claim, { history, line, previous }) => controllerOf(claim) !== undefined
    && controllerOf(claim)!.uid !== controllerOf(previous)?.uid && pastOfWrite(history, line, isUpdate) !== undefined,
  check: (claim, { history, line, now }) => {
    const past = pastOfWrite(history, line, isUpdate)!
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

export const outcomes: ReadonlyArray<Property> = [podMatchesSpec, claimRetained]
