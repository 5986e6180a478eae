/**
 * The behaviours of other Kubernetes releases that violate the specification of 1.36 on purpose. A component of
 * such a release is exempt, and the report names the difference.
 */
import { controllerOf } from "#model/controller.ts"
import { availableFrom_ms } from "#model/controllers/stateful-set/due.ts"
import { revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"
import { beginsDeletion } from "#properties/kubernetes/controller/decisions.ts"
import { isForced } from "#properties/kubernetes/controllers/stateful-set/component.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"
import { SchedulerRequests } from "#properties/kubernetes/scheduler/requests.ts"
import { defaultRelease, isOn, knownReleases } from "#model/kinds/releases.ts"

export interface ReleaseDifference extends Exemption {
  readonly says: string
  /** The nearest release that differs from 1.36. The releases beyond it differ too. */
  readonly release: string
  /** The release whose real component has shown it. For the others it was only read in the source. */
  readonly seenIn: string
  readonly source: string
  readonly component: Replaceable
  /** True if the simulated component of such a release does the same. */
  readonly isSimulated?: boolean
  /** The ids of the properties and charts that it violates. */
  readonly breaks: ReadonlyArray<string>
  /** True if that release does exactly this. */
  readonly explains: (line: Line, history: History, mismatches: ReadonlyArray<Mismatch>) => boolean
}

/** The controller repeats a status write after a conflict, so the status of a stale sync replaces a newer one. */
const writesStaleRevision = (line: Line, { now }: History): boolean => {
  const change = committed(line, "statefulsets")
  if (change?.type !== "object.updated") return false
  const { metadata, status } = change.object
  if (status.currentRevision === change.previous.status.currentRevision) return false
  return now.statefulsets
    .versions(metadata.uid)
    .some(
      ({ object: cached, revision }) =>
        revision < change.revision &&
        cached?.metadata.generation === status.observedGeneration &&
        cached?.status.currentRevision === status.currentRevision
    )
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

/** For a controller whose release is known, the rules themselves follow the gate MaxUnavailableStatefulSet. */
const deletesUnavailablePod = (line: Line, history: History): boolean => {
  if (history.release !== undefined || !beginsDeletion(history, line)) return false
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

export const releaseDifferences: ReadonlyArray<ReleaseDifference> = [
  {
    name: "current-revision-set-back",
    says: "a sync that has not observed the last status write sets a StatefulSet's currentRevision back",
    release: knownReleases.findLast((release) => !isOn("StaleControllerConsistencyStatefulSet", release))!,
    seenIn: "1.34",
    source: "pkg/controller/statefulset UpdateStatefulSetStatus; 1.36 adds StaleControllerConsistencyStatefulSet",
    component: "statefulset-controller",
    breaks: ["stateful-set.statefulSet", "stateful-set.current-revision-kept"],
    explains: writesStaleRevision
  },
  {
    name: "binding-retried",
    says: "the scheduler repeats a binding up to three times, without the pod's backoff, after a transient error",
    release: "1.37",
    seenIn: "1.37",
    source: "pkg/scheduler/util/utils.go BindPod; kubernetes/kubernetes#138855",
    component: "scheduler",
    isSimulated: true,
    breaks: ["scheduler.failed-binding-backs-off"],
    explains: isQuickRetry
  },
  {
    name: "unavailable-pods-updated-first",
    says: "a Parallel StatefulSet replaces its outdated pods that are unavailable at once, whatever their ordinals",
    release: "1.37",
    seenIn: "1.37",
    source: "pkg/controller/statefulset updateStatefulSetAfterInvariantEstablished; kubernetes/kubernetes#139466",
    component: "statefulset-controller",
    breaks: ["stateful-set.ordered-deletion", "stateful-set.min-ready-seconds-respected"],
    explains: deletesUnavailablePod
  }
]

const distanceOf = (release: string): number => Number(release.slice(2)) - Number(defaultRelease.slice(2))

/** A program of an unknown release may follow a later one, since implementers read the newest source. */
const appliesTo = ({ release }: ReleaseDifference, given: string | undefined): boolean => {
  const nearest = distanceOf(release)
  if (given === undefined) return nearest > 0
  return nearest > 0 ? distanceOf(given) >= nearest : distanceOf(given) <= nearest
}

export const differenceBehind = (
  id: string,
  line: Line,
  history: History,
  mismatches: ReadonlyArray<Mismatch> = []
): ReleaseDifference | undefined =>
  releaseDifferences.find(
    (difference) =>
      difference.breaks.includes(id) &&
      appliesTo(difference, history.releaseOf(difference.component)) &&
      (difference.isSimulated === true || history.views.isReal(difference.component)) &&
      difference.explains(line, history, mismatches)
  )
