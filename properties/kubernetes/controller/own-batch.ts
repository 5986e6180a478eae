/**
 * The earlier writes that a controller with expectations must count, although its cache may lack them: those of the
 * same batch, and those that it still waits for.
 *
 * Expectations are mostly counts, which any creation or termination of the owner's pods lowers. After such a change, a
 * correct controller may act again on a cache without its own writes, and none is required.
 * Source: pkg/controller/controller_utils.go ControllerExpectations; daemon/daemon_controller.go addPod, updatePod,
 * v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { ApiObject } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isDisrupted, type OwnersWrite } from "#properties/kubernetes/controller/decisions.ts"
import type { History } from "#properties/framework/history.ts"
import type { Commit } from "#properties/framework/history/possible-views.ts"
import type { Stored } from "#properties/framework/history/store.ts"

/** Given the pods of a view, returns those whose creation or deletion it lacks. */
export type Unobserved = (pods: Stored["pods"]) => ReadonlyArray<Pod>

const ownCommits = (
  { at_ms }: History,
  { owner, views }: OwnersWrite<ApiObject>,
  isOfKind: (commit: Commit<Pod>) => boolean,
  isOwnersWrite: (commit: Commit<Pod>) => boolean
): ReadonlyArray<Pod> => {
  const commits = views.uncertain("pods", owner.metadata.uid).filter(isOfKind)
  const isDelayed = commits.length > 0 && views.wasDelayed(at_ms)
  const isCounted = (commit: Commit<Pod>): boolean =>
    isOwnersWrite(commit) &&
    (isDelayed ? views.isAcknowledged(commit) : views.ownRequests(commit).length > 0) &&
    (at_ms - commit.at_ms) * fastestClock < expectationsTimeout_ms / 2
  return commits.every(isCounted) ? commits.map(({ object }) => object) : []
}

export const ownCreations = (history: History, write: OwnersWrite<ApiObject>): Unobserved => {
  const isCreation = ({ seq, uid }: Commit<Pod>): boolean => history.now.pods.first(uid)?.seq === seq
  const created = ownCommits(history, write, isCreation, () => true)
  return (pods) => created.filter(({ metadata }) => pods.known(metadata.uid) === undefined)
}

export const ownDeletions = (history: History, write: OwnersWrite<ApiObject>): Unobserved => {
  const isTermination = ({ object }: Commit<Pod>): boolean => hasDeletionTimestamp(object)
  const isOwnersDeletion = ({ previous }: Commit<Pod>): boolean =>
    previous !== undefined && !hasDeletionTimestamp(previous) && !isDisrupted(previous) && !isOver(previous)
  const deleted = ownCommits(history, write, isTermination, isOwnersDeletion)
  return (pods) =>
    deleted.flatMap(({ metadata }) => pods.get(metadata.uid) ?? []).filter((pod) => !hasDeletionTimestamp(pod))
}
