/**
 * Defects that Kubernetes 1.36 has. Each is an exemption of the properties that it violates, so it is counted and does
 * not change the verdict. Its condition must require the defect's cause: the same symptom with another cause is a
 * violation. known-defects.test.ts and controllers/external.test.ts show both, and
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
  says: "a DaemonSet's status misses a change of a node, such as a NoSchedule taint, that needs no change of a pod"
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
export const orphansCollected: KnownDefect = {
  name: "orphans-collected", source: "pkg/controller/garbagecollector/garbagecollector.go Run",
  says: "a garbage collector that cannot list a resource at its start deletes the dependents that it should orphan"
}
export const budgetNotSynced: KnownDefect = {
  name: "budget-not-synced", source: "pkg/controller/disruption/disruption.go getPdbForPod",
  says: "a PodDisruptionBudget's status misses a new scale, a pod that leaves it, or one that has two budgets"
}
export const expectationsInherited: KnownDefect = {
  name: "expectations-inherited", source: "pkg/controller/job/job_controller.go deleteJob",
  says: "a re-created Job gets no pods, because its controller waits for those of the Job that had its name"
}
export const taintNotRetried: KnownDefect = {
  name: "taint-not-retried", source: "pkg/controller/nodelifecycle doNodeProcessingPassWorker",
  says: "after a failed request, a Node's NoSchedule taints stay wrong until the Node changes again"
}
export const nodeHealthInherited: KnownDefect = {
  name: "node-health-inherited", source: "pkg/controller/nodelifecycle tryUpdateNodeHealth",
  says: "a re-created Node without a status is marked Unknown early, by the silence of the Node that had its name"
}
export const failedAttachIgnored: KnownDefect = {
  name: "failed-attach-ignored", source: "pkg/controller/volume/attachdetach GetNodesForAttachedVolume",
  says: "a ReadWriteOnce volume is attached to a second node while the outcome of an earlier attach is uncertain"
}
export const preemptorNotWoken: KnownDefect = {
  name: "preemptor-not-woken", source: "pkg/scheduler/framework/preemption isRunningPreemption",
  says: "a preemptor is not woken if its victim is replaced by a namesake during the preemption"
}
export const replacedPodMissed: KnownDefect = {
  name: "replaced-pod-missed", source: "pkg/scheduler/eventhandlers.go updatePod",
  says: "the scheduler ignores a pod, or panics, if a namesake had another schedulerName in its previous list"
}
export const assumedPodLeaked: KnownDefect = {
  name: "assumed-pod-leaked", source: "pkg/scheduler/eventhandlers.go updatePodInSchedulingQueue",
  says: "the scheduler keeps the capacity of a pod that was bound and replaced by a namesake between two lists"
}
export const claimOwnerNotSynced: KnownDefect = {
  name: "claim-owner-not-synced", source: "pkg/controller/statefulset isClaimOwnerUpToDate",
  says: "a StatefulSet does not apply its retention policy to a claim that another owner has just released"
}
export const claimRemovalNotSynced: KnownDefect = {
  name: "claim-removal-not-synced", source: "pkg/controller/statefulset PodClaimIsStale",
  says: "a StatefulSet that is scaled up before a scaled-down pod's claim is removed does not create the pod"
}
export const revisionNotSynced: KnownDefect = {
  name: "revision-not-synced", source: "pkg/controller/statefulset NewStatefulSetController",
  says: "a StatefulSet's deleted ControllerRevision is not replaced until the StatefulSet or a pod changes"
}
export const existingJobNotFound: KnownDefect = {
  name: "existing-job-not-found", source: "pkg/controller/cronjob/cronjob_controllerv2.go syncCronJob",
  says: "after a failed status write a CronJob never records its Job, and backs off past later scheduled times"
}
export const generationInherited: KnownDefect = {
  name: "generation-inherited", source: "pkg/controller/daemon/daemon_controller.go storeDaemonSetStatus",
  says: "a re-created DaemonSet or StatefulSet keeps the higher observedGeneration of the one that had its name"
}
export const expectationsNotRetried: KnownDefect = {
  name: "expectations-not-retried", source: "pkg/controller/controller_utils.go SatisfiedExpectations",
  says: "a workload gets no further pods after one of them was created and deleted between two lists"
}

/** The simulator has none of these, so they exempt nothing in a simulated run. */
export const notSimulated: ReadonlyArray<KnownDefect> = [
  noActivePodsInBackOff, taintNotSynced, patchHitsNamesake, relabelledSlice, sliceDeletionIgnored, hostPortForgotten,
  recreatedOwnerMissed, expectationsInherited, taintNotRetried, nodeHealthInherited, failedAttachIgnored,
  preemptorNotWoken, replacedPodMissed, claimRemovalNotSynced, revisionNotSynced, existingJobNotFound, assumedPodLeaked,
  generationInherited, expectationsNotRetried
]

export const knownDefects: ReadonlyArray<KnownDefect> = [
  stuckRollback, stuckInScaling, staleAvailableCount, guessedShare, suspendedJobCannotFinish, completionBeforeStart,
  blockedByHook, staleHeadlessLabel, preemptionWithoutBackoff, noActivePodsInBackOff, taintNotSynced, patchHitsNamesake,
  relabelledSlice, sliceDeletionIgnored, rejectedPodsPileUp, foregroundCycle, hostPortForgotten, missedTimeOverlooked,
  recreatedOwnerMissed, orphansCollected, budgetNotSynced, expectationsInherited, taintNotRetried, nodeHealthInherited,
  failedAttachIgnored, preemptorNotWoken, replacedPodMissed, claimOwnerNotSynced, claimRemovalNotSynced,
  revisionNotSynced, existingJobNotFound, assumedPodLeaked, generationInherited, expectationsNotRetried
]
