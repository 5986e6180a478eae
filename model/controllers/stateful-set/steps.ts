/**
 * The StatefulSet controller in the exhaustive search.
 * Deviates: The search has no ControllerRevisions. A pod of an earlier revision has the current template. No verdict
 * rests on this, because the exhaustive search claims only its own scope, and the simulator confirms its
 * counterexamples.
 */
import { isBehind, type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { hashOf, podOf } from "#model/composition/new-objects.ts"
import { now_ms, type Request } from "#model/composition/requests.ts"
import { cachedIn } from "#model/controller/owner-view.ts"
import { contains } from "#model/controller/template.ts"
import { availableFrom_ms, revisionCounts } from "#model/controllers/stateful-set/due.ts"
import { getsUpdate } from "#model/controllers/stateful-set/rules.ts"
import { viewOf } from "#model/controllers/stateful-set/view.ts"
import { specification, type View, type Write } from "#model/controllers/stateful-set/writes.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type StatefulSet, withClaimVolumes } from "#model/objects/stateful-set.ts"
import { withoutClaims } from "#model/composition/zonal-volumes.ts"

const name = "the StatefulSet controller"

const updateRevisionOf = (set: StatefulSet): string => `${set.metadata.name}-${hashOf(set.spec.template)}`

const viewIn = (objects: Observed, set: StatefulSet): View | undefined => {
  if (isBehind(objects, name, ["pods", "statefulsets"])) return undefined
  const { pods } = cachedIn(objects.pods, set)
  const update = updateRevisionOf(set)
  const revisions = { current: set.status.currentRevision ?? update, update }
  return { set, pods, revisions, view: viewOf(set, pods, revisions, now_ms), chosen: [], missingClaims: [] }
}

const podNameOf = ({ set }: View, ordinal: number): string => `${set.metadata.name}-${ordinal}`

const newPod = (view: View, ordinal: number): Pod => {
  const { current, update } = view.revisions
  const labels = {
    "controller-revision-hash": getsUpdate(view.view, ordinal) ? update! : current!,
    "statefulset.kubernetes.io/pod-name": podNameOf(view, ordinal),
    "apps.kubernetes.io/pod-index": `${ordinal}`
  }
  const set = view.set as StatefulSet
  const pod = podOf(set, labels, podNameOf(view, ordinal))
  return { ...pod, spec: withClaimVolumes(pod.spec, set.spec, `-${podNameOf(view, ordinal)}`) } as Pod
}

const statusOf = (view: View): StatefulSet["status"] => {
  const { pods, revisions, set } = view
  const ready = availableFrom_ms(view).length
  const given = { replicas: pods.length, currentRevision: revisions.current!, updateRevision: revisions.update! }
  const counts = [pods.length, ready, revisionCounts(pods, given).updatedReplicas]
  const isComplete = view.view.updateStrategy !== "OnDelete" && counts.every((count) => count === set.spec.replicas)
  const named = isComplete ? { ...given, currentRevision: given.updateRevision } : given
  return {
    ...named,
    ...revisionCounts(pods, named),
    readyReplicas: ready,
    availableReplicas: ready,
    observedGeneration: set.metadata.generation!
  }
}

/** The controller takes the ordinals in batches of 1, 2, 4 and so on, and finishes each batch before the next. */
const vacanciesOf = ({ view: { pods, replicas, start } }: View): ReadonlyArray<number> => {
  const ordinals = Array.from({ length: replicas }, (_, index) => start + index)
  const vacant = ordinals.filter((ordinal) => !pods.some((pod) => pod.ordinal === ordinal))
  const batchOf = (ordinal: number): number => Math.floor(Math.log2(ordinal - start + 1))
  return vacant.filter((ordinal) => batchOf(ordinal) === batchOf(vacant[0]!))
}

export function* candidates(view: View): Generator<Write> {
  const { pods } = view.view
  for (const ordinal of vacanciesOf(view)) yield { type: "pod.created", ordinal, pod: newPod(view, ordinal) }
  for (const { ordinal } of pods) yield { type: "pod.deleted", ordinal, isForced: false }
  yield { type: "status.written", status: statusOf(view) }
}

/**
 * Without updateStrategy.rollingUpdate, status.currentReplicas decides the revision of a new pod. The sync that deletes
 * a pod also lowers that count. As two steps, the second could be put off for ever.
 */
const readsCurrentReplicas = (set: StatefulSet): boolean => set.spec.updateStrategy.rollingUpdate === undefined

const deletion = (view: View, ordinal: number, isForced: boolean): ReadonlyArray<Request> => {
  const set = view.set as StatefulSet
  const target = view.pods.find(({ metadata }) => metadata.name === podNameOf(view, ordinal))!
  const request = { verb: "delete", target, isForced } as const
  if (!readsCurrentReplicas(set)) return [request]
  const others = view.pods.filter((pod) => pod !== target)
  const { currentReplicas } = revisionCounts(others, { replicas: 0, currentRevision: view.revisions.current! })
  return [request, { verb: "patch", target: set, parts: { status: { currentReplicas } } }]
}

const requestsOf = (view: View, write: Write, hasStatus: boolean): ReadonlyArray<Request> => {
  if (write.type === "pod.created") return [{ verb: "create", target: withoutClaims(write.pod) }]
  if (write.type === "pod.deleted") return deletion(view, write.ordinal, write.isForced)
  const set = view.set as StatefulSet
  const { currentReplicas, currentRevision, observedGeneration, updateRevision } = write.status
  const read = {
    currentRevision,
    observedGeneration,
    updateRevision,
    ...(readsCurrentReplicas(set) && { currentReplicas })
  }
  const status = hasStatus ? write.status : read
  return contains(set.status, status) ? [] : [{ verb: "patch", target: set, parts: { status } }]
}

/** Without `hasStatus`, only those fields of the status are stored that the controller itself reads. */
export const statefulSetMover = (hasStatus: boolean): Mover =>
  moverOf<View, Write>({
    name,
    process: "controller-manager",
    of: "statefulsets",
    remembers: true,
    specification,
    view: viewIn,
    candidates,
    requests: (view, write) => requestsOf(view, write, hasStatus)
  })
