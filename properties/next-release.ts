/**
 * The behaviours that Kubernetes 1.37 changed on purpose, and that violate the specification of 1.36. A real component
 * that shows one is exempt, and the report names the change. Source: kubernetes v1.37.3.
 */
import { controllerOf } from "#model/controller.ts"
import { availableFrom_ms } from "#model/controllers/stateful-set/due.ts"
import { revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"
import { beginsDeletion } from "#properties/controller/decisions.ts"
import { isForced } from "#properties/controllers/stateful-set/component.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { SchedulerRequests } from "#properties/scheduler/requests.ts"

export interface IntendedChange extends Exemption {
  readonly says: string
  readonly source: string
  readonly component: Replaceable
  /** The ids of the properties that it violates. */
  readonly breaks: ReadonlyArray<string>
  /** True if 1.37 does exactly this. */
  readonly explains: (line: Line, history: History) => boolean
}

/** retry.DefaultBackoff, which adds up to a tenth to each. */
const retryDelays_ms = [10, 50, 250]
/** ASSUMED: the response and the next request are under way. */
const transit_ms = 250

const isQuickRetry = ({ event }: Line, history: History): boolean => {
  if (event.type !== "request.sent") return false
  const bindings = history.part(SchedulerRequests).of(event.key, "binding")
  let retries = 0
  for (const [index, { at_ms }] of bindings.entries()) {
    const end = bindings[index - 1]?.end
    const delay_ms = retryDelays_ms[retries] ?? Infinity
    const waited_ms = at_ms - (end?.at_ms ?? 0)
    const isOnTime = waited_ms >= delay_ms - 1 && waited_ms <= 1.1 * delay_ms + transit_ms
    retries = end?.isTransient === true && isOnTime ? retries + 1 : 0
  }
  return retries > 0
}

/** The status names the new revision only at the end of the first sync after a change. */
const awaitsUpdate = (pod: Pod, { metadata, spec, status }: StatefulSet): boolean => {
  const { rollingUpdate, type } = spec.updateStrategy ?? {}
  const first = (spec.ordinals?.start ?? 0) + (rollingUpdate?.partition ?? 0)
  const isOutdated = status.observedGeneration !== metadata.generation || revisionOf(pod) !== status.updateRevision
  return type === "RollingUpdate" && Number(pod.metadata.name.split("-").at(-1)) >= first && isOutdated
}

const deletesUnavailablePod = (line: Line, history: History): boolean => {
  if (!beginsDeletion(history, line)) return false
  const pod = committed(line, "pods")?.object
  const set = pod && history.now.statefulsets.known(controllerOf(pod)?.uid ?? "")
  if (pod === undefined || set?.spec.podManagementPolicy !== "Parallel") return false
  if (!awaitsUpdate(pod, set) || isForced(pod)) return false
  const { deletionGracePeriodSeconds = 0, deletionTimestamp } = pod.metadata
  const deleted_ms = deletionTimestamp ? Date.parse(deletionTimestamp) - 1_000 * deletionGracePeriodSeconds : Infinity
  return [pod, ...history.views.of(line).versions("pods", keyOf(pod))].some((version) => {
    if (version?.metadata.uid !== pod.metadata.uid) return false
    const [available_ms = Infinity] = availableFrom_ms({ set, pods: [version] })
    return available_ms >= deleted_ms
  })
}

export const intendedChanges: ReadonlyArray<IntendedChange> = [
  {
    name: "binding-retried",
    says: "the scheduler repeats a binding up to three times, without the pod's backoff, after a transient error",
    source: "pkg/scheduler/util/utils.go BindPod; kubernetes/kubernetes#138855",
    component: "scheduler",
    breaks: ["scheduler.failed-binding-backs-off"],
    explains: isQuickRetry
  },
  {
    name: "unavailable-pods-updated-first",
    says: "a Parallel StatefulSet replaces its outdated pods that are unavailable at once, whatever their ordinals",
    source: "pkg/controller/statefulset updateStatefulSetAfterInvariantEstablished; kubernetes/kubernetes#139466",
    component: "statefulset-controller",
    breaks: ["stateful-set.ordered-deletion", "stateful-set.min-ready-seconds-respected"],
    explains: deletesUnavailablePod
  }
]

export const changeBehind = (id: string, line: Line, history: History): IntendedChange | undefined =>
  intendedChanges.find(
    ({ breaks, component, explains }) =>
      breaks.includes(id) && history.views.isReal(component) && explains(line, history)
  )
