/**
 * A StatefulSet's controller creates no pod for a StatefulSet that is going, and deletes none that is as it should be.
 * Source: pkg/controller/statefulset/stateful_set_control.go updateStatefulSet, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import { isActive } from "#model/pod/phase.ts"
import { keyIn } from "#properties/controller/description.ts"
import { recentStatesByName } from "#properties/controller/recent.ts"
import { desires } from "#properties/controllers/stateful-set/pods.ts"
import { always, type Property } from "#properties/property.ts"

const ofSyncs = {
  each: "sync.wrote", recalls: ["sync.began"], needs: ["informers", "pods", "statefulsets"]
} as const

const noCreationWhileTerminating = always({
  id: "stateful-set.no-creation-while-terminating",
  says: "a StatefulSet that its controller has observed to be terminating gets no new pod or claim", ...ofSyncs,
  trust: { unchecked: "when its sync began, which selects the cached StatefulSet that must not be terminating" },
  while: ({ resource, verb }, { entity }) =>
    verb === "create" && resource !== "controllerrevisions" && keyIn("statefulset", entity) !== undefined,
  check: ({ resource }, { actor, history, last }) => {
    const began = last("sync.began")!
    const set = history.view(actor, "statefulsets", began).get(began.event.uid)
    return set === undefined || !hasDeletionTimestamp(set) || `created ${resource} for a terminating StatefulSet`
  }
})

/** The caches may be of any age, but are not older than the process, because its first lists are consistent. */
const currentPodKept = always({
  id: "stateful-set.current-pod-not-deleted",
  says: "a StatefulSet's controller deletes no pod that has been desired and up to date since its process started",
  trust: { unchecked: "which StatefulSet a sync was for: a request does not name the object that it serves" },
  ...ofSyncs,
  while: ({ resource, verb }, { entity }) =>
    verb === "delete" && resource === "pods" && keyIn("statefulset", entity) !== undefined,
  check: ({ uid }, { actor, at_ms, entity, history, now }) => {
    const pod = now.pods.known(uid)
    if (pod === undefined) return true
    const { name, namespace } = pod.metadata
    const age_ms = at_ms - history.processes.get(actor)!.started_ms
    const sets = [...recentStatesByName(now.statefulsets, keyIn("statefulset", entity)!, at_ms, age_ms)]
    const [set] = sets
    const isSettled = set !== undefined && desires(set, ordinalOf(pod, set) ?? -1) && sets.every((one) =>
      one?.metadata.uid === set.metadata.uid && one.status.observedGeneration === set.metadata.generation
      && one.metadata.generation === set.metadata.generation && one.status.updateRevision === set.status.updateRevision)
    if (!isSettled) return true
    // A deletion has already marked the pod, and a pod without containers may have ended at once.
    const hadCause = [...recentStatesByName(now.pods, `${namespace}/${name}`, at_ms, age_ms)].some((one) =>
      one !== undefined && (revisionOf(one) !== set.status.updateRevision
        || (!hasDeletionTimestamp(one) && !isActive(one))))
    return hadCause || `deleted ${name}, which has been desired and at ${revisionOf(pod)} since ${actor} started`
  }
})

export const needlessWrites: ReadonlyArray<Property> = [noCreationWhileTerminating, currentPodKept]
