/**
 * Checks a slice's last-change-trigger-time annotation: the earliest change to a pod or the Service that no sync had
 * processed. Proxies use it to measure network programming latency.
 *
 * Source: k8s.io/api/core/v1 EndpointsLastChangeTriggerTime; endpointslice/util/trigger_time_tracker.go, v1.36.
 * Syncs without writes emit no events, yet each replaces the tracked state; the check is skipped where that may matter.
 * It is also skipped after a failed sync, which consumed changes without publishing them.
 */
import { Iterable } from "effect"
import { endpointsOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import { isReady } from "#model/pod/phase.ts"
import type { History } from "#properties/history.ts"

const annotation = "endpoints.kubernetes.io/last-change-trigger-time"

/** The last transition of the Ready condition, in RFC 3339 to the second, which sorts as a string. */
const readyTimeOf = ({ status: { conditions = [] } }: Pod): string =>
  conditions.find(({ type }) => type === "Ready")?.lastTransitionTime ?? ""
/** By name and by uid: the timestamps that a sync observed for the Service's pods. */
export type ReadyTimes = ReadonlyMap<string, string>
export const readyTimesOf = (pods: ReadonlyArray<Pod>): ReadyTimes =>
  new Map(pods.flatMap((pod) => [pod.metadata.name, pod.metadata.uid].map((key) => [key, readyTimeOf(pod)] as const)))

/** True if no sync can have observed this timestamp: every other state under this name has an earlier one. */
const isNew = ({ now }: History, pod: Pod): boolean => {
  const timestamp = readyTimeOf(pod)
  return timestamp !== "" && !Iterable.some(now.pods.history(keyOf(pod)), ({ object }) => object !== undefined
    && (object.metadata.uid !== pod.metadata.uid || isReady(object) !== isReady(pod))
      && readyTimeOf(object) >= timestamp)
}

/** `last` is from the same process's previous sync. `slices` are those before this sync. */
export const checkTrigger = (
  history: History, slice: EndpointSlice, service: Service, pods: ReadonlyArray<Pod>, last: ReadyTimes | undefined,
  slices: Iterable<EndpointSlice>
): string | undefined => {
  const since = slice.metadata.annotations?.[annotation]
  if (since !== undefined) {
    // By uid: a sync without a write may have forgotten the previous pod of this name.
    const isFresh = pods.some((pod) => readyTimeOf(pod) === since && since > (last?.get(pod.metadata.uid) ?? ""))
    return isFresh || (last === undefined && since === service.metadata.creationTimestamp) ? undefined
      : `has trigger time ${since}, which matches no new change to a pod or the Service`
  }
  if (last === undefined) return undefined
  const before = [...slices].flatMap(endpointsOf)
  const unreported = pods.find((pod) => isReady(pod) && readyTimeOf(pod) > (last.get(pod.metadata.name) ?? "")
    && isNew(history, pod)
    && endpointsOf(slice).some(({ targetRef }) => targetRef?.uid === pod.metadata.uid)
    && !before.some(({ conditions, targetRef }) => targetRef?.uid === pod.metadata.uid && conditions.serving === true))
  return unreported === undefined ? undefined : `has no trigger time, although ${unreported.metadata.name} became ready`
}
