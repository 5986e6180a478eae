/**
 * Defects that Kubernetes 1.36 has. Each is an exemption of the properties that it violates, so it is counted and does
 * not change the verdict. Its condition must require the defect's cause: the same symptom with another cause is a
 * violation. known-defects.test.ts shows both for each defect, and
 * examples/known-defects/ has a scenario of each.
 */
import type { Exemption } from "#properties/property.ts"

export interface KnownDefect extends Exemption {
  /** The upstream issue, or else the function that has the defect. */
  readonly source: string
  readonly says: string
}

export const stuckRollback: KnownDefect = {
  name: "stuck-rollback", source: "kubernetes/kubernetes#67250",
  says: "an OrderedReady StatefulSet does not replace a pod that is not Ready after its template is corrected"
}
export const stuckInScaling: KnownDefect = {
  name: "stuck-in-scaling", source: "kubernetes/kubernetes#138036",
  says: "a Deployment treats every sync as scaling, changes nothing, and no longer rolls out"
}
export const staleAvailableCount: KnownDefect = {
  name: "stale-available-count", source: "pkg/controller/deployment/rolling.go cleanupUnhealthyReplicas",
  says: "a rolling update exceeds maxUnavailable, because it counts pods that an old ReplicaSet is about to delete"
}
export const guessedShare: KnownDefect = {
  name: "guessed-share", source: "pkg/controller/deployment/util/deployment_util.go getReplicaSetFraction",
  says: "scaling a Deployment exceeds maxSurge, because an adopted ReplicaSet's share comes from a stale status"
}
export const suspendedJobCannotFinish: KnownDefect = {
  name: "suspended-job-cannot-finish", source: "pkg/registry/batch/job/strategy.go RejectFinishedJobWithoutStartTime",
  says: "a suspended Job cannot finish, because the API server rejects a final status without startTime"
}
export const completionBeforeStart: KnownDefect = {
  name: "completion-before-start", source: "pkg/registry/batch/job/strategy.go RejectCompletionTimeBeforeStartTime",
  says: "a Job cannot complete while its controller's clock is behind the clock that set its startTime"
}
export const blockedByHook: KnownDefect = {
  name: "blocked-by-post-start-hook", source: "kubernetes/kubernetes#113606",
  says: "a postStart hook that never returns blocks its pod's status, probes and activeDeadlineSeconds"
}
export const staleHeadlessLabel: KnownDefect = {
  name: "stale-headless-label", source: "endpointslice/utils.go setEndpointSliceLabels",
  says: "a Service that gets a cluster IP keeps EndpointSlices that are labelled headless, which no proxy watches"
}
export const preemptionWithoutBackoff: KnownDefect = {
  name: "preemption-without-backoff", source: "pkg/scheduler/framework/preemption/executor.go prepareCandidateAsync",
  says: "the scheduler retries a preemption without a backoff for as long as the API server rejects its writes"
}
export const rejectedPodsPileUp: KnownDefect = {
  name: "rejected-pods-pile-up", source: "pkg/controller: replicaset manageReplicas, daemon podsShouldBeOnNode",
  says: "a ReplicaSet, or a DaemonSet with maxSurge, replaces the pods that a kubelet rejects without a back-off"
}
export const foregroundCycle: KnownDefect = {
  name: "foreground-cycle", source: "pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem",
  says: "objects that own each other stay forever once all of them are being deleted in the foreground"
}
export const noActivePodsInBackOff: KnownDefect = {
  name: "no-active-pods-in-backoff", source: "pkg/controller/job/job_controller.go manageJob",
  says: "a Job reports no active pods while a backoff delays a missing one"
}
export const taintNotSynced: KnownDefect = {
  name: "taint-not-synced", source: "pkg/controller/daemon/daemon_controller.go syncNodeUpdate",
  says: "a DaemonSet's status still counts a node as eligible after the node gets a NoSchedule taint"
}
export const patchHitsNamesake: KnownDefect = {
  name: "patch-hits-namesake", source: "pkg/scheduler/util/utils.go PatchPodStatus",
  says: "a re-created pod gets a PodScheduled condition without a status, from a patch for the pod that had its name"
}
export const relabelledSlice: KnownDefect = {
  name: "relabelled-slice", source: "endpointslice/util/endpointslice_tracker.go StaleSlices",
  says: "a Service's EndpointSlices are no longer updated after one is relabelled, until the controller restarts"
}
export const sliceDeletionIgnored: KnownDefect = {
  name: "slice-deletion-ignored", source: "pkg/controller/endpointslice/endpointslice_controller.go",
  says: "a deleted EndpointSlice is not replaced if the running controller has not written it for that Service"
}
export const hostPortForgotten: KnownDefect = {
  name: "host-port-forgotten", source: "pkg/scheduler/framework/types.go updateUsedPorts",
  says: "the scheduler takes a host port for free once one of two pods with that port has left the node"
}
export const missedTimeOverlooked: KnownDefect = {
  name: "missed-time-overlooked", source: "pkg/controller/cronjob/utils.go mostRecentScheduleTime",
  says: "a CronJob with an irregular schedule and no deadline starts no Job for the times that it has missed"
}
export const recreatedOwnerMissed: KnownDefect = {
  name: "recreated-owner-missed", source: "pkg/controller/garbagecollector/graph_builder.go processGraphChanges",
  says: "the garbage collector keeps the dependents of an owner that was replaced by a namesake between two lists"
}

/** The simulator has none of these, so they exempt nothing in a simulated run. */
export const notSimulated: ReadonlyArray<KnownDefect> = [
  noActivePodsInBackOff, taintNotSynced, patchHitsNamesake, relabelledSlice, sliceDeletionIgnored, hostPortForgotten,
  recreatedOwnerMissed
]

export const knownDefects: ReadonlyArray<KnownDefect> = [
  stuckRollback, stuckInScaling, staleAvailableCount, guessedShare, suspendedJobCannotFinish, completionBeforeStart,
  blockedByHook, staleHeadlessLabel, preemptionWithoutBackoff, noActivePodsInBackOff, taintNotSynced, patchHitsNamesake,
  relabelledSlice, sliceDeletionIgnored, rejectedPodsPileUp, foregroundCycle, hostPortForgotten, missedTimeOverlooked,
  recreatedOwnerMissed
]
