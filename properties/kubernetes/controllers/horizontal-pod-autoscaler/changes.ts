/**
 * A new or changed autoscaler is synced at once, and not only with the next period.
 * Source: pkg/controller/podautoscaler/horizontal.go enqueueHPA, updateHPA, setStatus, v1.37.
 */
import { equal } from "#model/objects/equality.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { always, type Property } from "#properties/framework/property.ts"

const queued_ms = 200 // ASSUMED: four requests at the controller's 20 a second.

/**
 * The time from the autoscaler's creation, or a change of its spec, to its last commit, if that is the status write for
 * the change. Undefined if the controller may not have been running at the change. It is also undefined if another
 * write came in between, because that can make the controller's write conflict.
 *
 * Only observedGeneration shows that a status is for a changed spec, so before 1.37 only creations count.
 */
export const waited_ms = ({ able, at_ms, now }: History, uid: string): number | undefined => {
  const versions = now.horizontalpodautoscalers.versions(uid)
  const written = versions.at(-1)?.object
  const change = versions.at(-2)
  const before = versions.at(-3)?.object
  if (written === undefined || change?.object === undefined || equal(written.status, change.object.status))
    return undefined
  const { metadata, spec, status } = change.object
  const isCreation = before === undefined && status.conditions === undefined
  // A sync that cannot read the target's scale does not set observedGeneration.
  const lacksTarget = status.conditions?.some(({ reason }) => reason === "FailedGetScale") === true
  const isObserved = metadata.generation !== undefined && written.status.observedGeneration === metadata.generation
  const isSpecChange = before !== undefined && !equal(before.spec, spec) && isObserved && !lacksTarget
  if (!isCreation && !isSpecChange) return undefined
  const starts_ms = [...able.outages("controller-manager")].map(({ to_ms }) => to_ms)
  const able_ms = Math.max(able.undisturbedSince_ms("controller-manager", true), ...starts_ms)
  return able_ms <= change.at_ms ? at_ms - change.at_ms : undefined
}

/** One sync, behind those of all other autoscalers. */
export const allowed_ms = ({ now }: History): number =>
  viewLag_ms + 2 * request_ms + queued_ms * now.horizontalpodautoscalers.all().length

export const changeSyncedPromptly: Property = always({
  id: "horizontal-pod-autoscaler.change-synced-promptly",
  says: "without faults, a new or changed HorizontalPodAutoscaler does not wait for the next period to get its status",
  each: "horizontalpodautoscalers.updated",
  needs: [writersAndFaults],
  while: ({ metadata }, { history }) =>
    history.faultFree.isSinceStart && waited_ms(history, metadata.uid) !== undefined,
  check: ({ metadata }, { history }) => {
    const took_s = waited_ms(history, metadata.uid)! / 1_000
    const limit_s = allowed_ms(history) / 1_000
    return took_s <= limit_s || `got its status ${took_s.toFixed(1)} s after the change, expected at most ${limit_s} s`
  }
})
