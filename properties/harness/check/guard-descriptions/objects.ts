/** Describes the guards of the charts of committed objects. */
import { countRules, creationRules, outcomeRules, specRules, statusRules } from "#model/controllers/job/laws.ts"
import {
  graceIsOver, objectChart, objectTerms, remember, stagedChart
} from "#properties/harness/check/guard-descriptions/object-rules.ts"
import { type ByChart, each } from "#properties/harness/check/guard-descriptions/texts.ts"

const noneOf = (...rules: ReadonlyArray<readonly [string, unknown]>): string =>
  `none of these is true: ${rules.map(([cause]) => cause).join("; ")}.`
const unobserved = `"unobserved" if status.observedGeneration differs from metadata.generation.`
const observesInOrder = "status.observedGeneration neither decreases nor exceeds metadata.generation"
const observesByName = `status.observedGeneration exceeds metadata.generation only if it is unchanged or was 0`
const keepsTimes = "a condition whose status is unchanged keeps its lastTransitionTime"
const rollout = {
  created: { isCreated: "unobserved" },
  seen: { isSeenUnobserved: "unobserved", isSeenRolling: "rolling", isSeenCurrent: "current" },
  becomes: { isUnobserved: "unobserved", isRolling: "rolling", isCurrent: "current" }
}
const seenLive = (condition: string): string => `The event is a valid observation of a live object, and ${condition}.`
const updatedLive = (rules: string, condition: string): string =>
  `The event is a valid update${rules}. The object is live, and ${condition}.`
const phaseIs = (phase: string): string => `status.phase is "${phase}"`
const keepsSpec = " that leaves the spec unchanged"
const keepsHandle = " that leaves spec.csi.volumeHandle unchanged"
const keepsVolume = " that does not change spec.volumeName once it is set"
const isBoundClaim = `${phaseIs("Bound")} and spec.volumeName is not empty`
const bindCompleted = `the annotation "pv.kubernetes.io/bind-completed"`
const namespaceUpdate = "The event is a valid update that removes no type of condition, and the phase fits"

export const objects: ByChart = {
  "api-server.object": objectChart({
    isCreated: "The event is a valid creation.",
    isSeenLive: "The event is a valid observation of a live object.",
    staysLive: "The event is a valid update, and the object is live."
  }),
  "pod.pod": {
    terms: {
      "a new Pod": `The event is a valid creation of the kind Pod, with ${phaseIs("Pending")} and no
        status.containerStatuses. The pod does not have both spec.schedulingGates and spec.nodeName.`,
      "the phase may follow": `After the context.phase "Pending", status.phase is "Pending", "Running", "Succeeded" or
        "Failed". After "Running" it is one of the last three; or "Pending", if no container of status.containerStatuses
        runs and the pod has init containers or is a mirror pod. "Succeeded" and "Failed" are final. Any phase may
        follow another.`,
      "a valid binding": `context.nodeName is empty, the pod is live before and after, and it had no scheduling gates.
        Of the spec only nodeName changes, and of the status only nominatedNodeName and the condition PodScheduled.`,
      "a permitted spec change": `The status is unchanged. Containers and init containers change only in image,
        resources and resizePolicy. Ephemeral containers and tolerations are only added, though tolerationSeconds may
        change. Scheduling gates are only removed. activeDeadlineSeconds is only set or lowered, and is not negative. A
        negative terminationGracePeriodSeconds may become 1. The affinity and nodeSelector change only if the pod had
        scheduling gates. Nothing else changes.`,
      "a valid pod update": `It is a valid change, in which a binding does not raise the generation, and the phase may
        follow. The write that begins a deletion changes neither spec nor status, and its grace period is 0 if
        context.nodeName is empty or context.phase is "Succeeded" or "Failed". A change of the spec is a valid binding
        if spec.nodeName differs from context.nodeName, and otherwise a permitted spec change.`,
      ...objectTerms
    },
    guards: {
      isCreated: "The object is a new Pod.",
      isCreatedBound: "The object is a new Pod, and spec.nodeName is not empty.",
      ...each({ isSeenLive: "it is live", isSeenTerminating: "it is not live",
        isSeenBound: "spec.nodeName is not empty", isSeenRunning: phaseIs("Running"),
        isSeenSucceeded: phaseIs("Succeeded"), isSeenFailed: phaseIs("Failed") },
      (condition) => `The event is a valid observation of a Pod, and ${condition}.`),
      ...each({ staysLive: "the pod is live", terminates: "the pod is not live", isBound: "spec.nodeName is not empty",
        becomesPending: phaseIs("Pending"), becomesRunning: phaseIs("Running"), becomesSucceeded: phaseIs("Succeeded"),
        becomesFailed: phaseIs("Failed") }, (condition) => `The event is a valid pod update, and ${condition}.`),
      isRemoved: `The event is a valid removal, ${graceIsOver}. status.phase and spec.nodeName equal context.phase and
        context.nodeName.`
    },
    actions: {
      remember: `${remember} Sets context.nodeName to spec.nodeName ("" if absent), and context.phase to status.phase.`
    }
  },
  "namespace.namespace": objectChart({
    isCreated: "The event is a valid creation, the phase fits, and the content finalizer is present.",
    isSeenActive: seenLive("the phase fits"),
    ...each({ isSeenTerminating: "present", isSeenFinalized: "absent" }, (state) =>
      `The event is a valid observation of an object that is not live, and the content finalizer is ${state}.`),
    staysActive: `${namespaceUpdate}. The object is live.`,
    beginsToTerminate: `${namespaceUpdate}. The object is not live, and the content finalizer is present.`,
    staysTerminating: `${namespaceUpdate}. Also the content finalizer is present.`,
    isFinalized: `${namespaceUpdate}. Also the content finalizer is absent.`,
    isRemoved: `The event is a valid removal, context.finalizers is empty, ${graceIsOver}.`
  }, "", {
    "the phase fits": `status.phase is "Active" if the object is live, and otherwise "Terminating".`,
    "the content finalizer": `The entry "kubernetes" of spec.finalizers.`
  }),
  "attach-detach.volumeAttachment": objectChart({
    isCreated: "The event is a valid creation, and status.attached is false.",
    isSeenAttaching: seenLive("status.attached is false"), isSeenAttached: seenLive("status.attached is true"),
    staysAttaching: updatedLive(keepsSpec, "status.attached is false"),
    isAttached: updatedLive(keepsSpec, "status.attached is true")
  }, keepsSpec),
  "persistent-volume.persistentVolume": objectChart({
    isCreated: `The event is a valid creation, and ${phaseIs("Pending")}.`,
    ...each({ isSeenPending: phaseIs("Pending"), isSeenAvailable: phaseIs("Available"), isSeenBound: phaseIs("Bound"),
      isSeenReleased: `${phaseIs("Released")} or "Failed"` }, seenLive),
    ...each({ staysPending: phaseIs("Pending"), staysAvailable: phaseIs("Available"), staysBound: phaseIs("Bound"),
      staysReleased: `${phaseIs("Released")} or "Failed"`,
      becomesAvailable: `${phaseIs("Available")} while spec.claimRef.uid is empty or absent`,
      becomesBound: `${phaseIs("Bound")} while spec.claimRef.uid is set`,
      becomesReleased: `${phaseIs("Released")} while spec.claimRef.uid is set` },
    (condition) => updatedLive(keepsHandle, condition))
  }, keepsHandle),
  "persistent-volume.persistentVolumeClaim": objectChart({
    isCreated: `The event is a valid creation, and ${phaseIs("Pending")}.`,
    ...each({ isSeenPending: phaseIs("Pending"), isSeenBound: isBoundClaim, isSeenLost: phaseIs("Lost") }, seenLive),
    ...each({ staysPending: phaseIs("Pending"), isBound: isBoundClaim, isLost: phaseIs("Lost"),
      wasNamed: `${phaseIs("Lost")} with ${bindCompleted}`,
      isUnboundAgain: `${phaseIs("Pending")} without ${bindCompleted}` },
    (condition) => updatedLive(keepsVolume, condition))
  }, keepsVolume),
  "deployment.deployment": stagedChart({
    stage: `${unobserved} Otherwise, by the condition Progressing: "paused" if its reason is DeploymentPaused; "stalled"
      if it is False; "complete" if it is True with the reason NewReplicaSetAvailable; and else "progressing".`,
    always: `no count of the status is negative, and no type of condition occurs twice. updatedReplicas ≤
      status.replicas, and availableReplicas ≤ readyReplicas ≤ status.replicas. Once the generation is observed, the
      condition Available is True if availableReplicas ≥ spec.replicas − the unavailable pods allowed, and otherwise
      False. Those are 0 unless the strategy is RollingUpdate; then they are maxUnavailable rounded down, or 1 if that
      and maxSurge rounded up are 0, up to spec.replicas.`,
    atCreation: "the status is empty.",
    atUpdate: `spec.selector is unchanged. If the reason of Progressing changes and a live Deployment is then
      "complete", updatedReplicas, availableReplicas and status.replicas equal spec.replicas. If the status changes:
      the labels are unchanged; ${observesInOrder}; collisionCount does not decrease; ${keepsTimes}; a condition with
      the same status and reason is identical, unless the reason is ReplicaSetUpdated; only ReplicaFailure is removed,
      and Progressing if progressDeadlineSeconds is absent or 2,147,483,647. The reason of Available is
      MinimumReplicasAvailable if True, and MinimumReplicasUnavailable if False. That of Progressing is
      NewReplicaSetCreated, FoundNewReplicaSet, ReplicaSetUpdated or NewReplicaSetAvailable if True;
      ReplicaSetCreateError or ProgressDeadlineExceeded if False; DeploymentPaused or DeploymentResumed if Unknown.`,
    created: { isCreated: "unobserved" },
    seen: { isSeenUnobserved: "unobserved", isSeenProgressing: "progressing", isSeenComplete: "complete",
      isSeenStalled: "stalled", isSeenPaused: "paused" },
    becomes: { isUnobserved: "unobserved", progresses: "progressing", isComplete: "complete", isStalled: "stalled",
      isPaused: "paused" },
    guards: { failsToRecreate: updatedLive(" that satisfies the kind's rules",
      `the stage is "stalled" with a reason other than ProgressDeadlineExceeded`) }
  }),
  "replica-set.replicaSet": stagedChart({
    stage: `${unobserved} Otherwise "observed".`,
    always: "fullyLabeledReplicas ≤ status.replicas, and availableReplicas ≤ readyReplicas ≤ status.replicas.",
    atCreation: "status.observedGeneration is 0.", atUpdate: `${observesByName}.`,
    created: { isCreated: "unobserved" }, seen: { isSeenObserved: "observed", isSeenLive: "unobserved" },
    becomes: { isReported: "observed", staysLive: "unobserved" }
  }),
  "stateful-set.statefulSet": stagedChart({
    ...rollout,
    stage: `${unobserved} Otherwise "current" if status.currentRevision equals status.updateRevision, else "rolling".`,
    always: `no count of the status is negative, and availableReplicas ≤ readyReplicas ≤ status.replicas.
      currentReplicas and updatedReplicas are each at most status.replicas, and so is their sum if the two revisions
      differ.`,
    atCreation: "status.replicas and availableReplicas are 0, and observedGeneration and updateRevision are absent.",
    atUpdate: `of the spec, only replicas, ordinals, template, updateStrategy, revisionHistoryLimit,
      persistentVolumeClaimRetentionPolicy and minReadySeconds change. If the status changes: ${observesByName};
      currentRevision changes only to updateRevision, unless observedGeneration goes from absent to above 1;
      collisionCount does not decrease.`
  }),
  "daemon-set.daemonSet": stagedChart({
    ...rollout,
    stage: `${unobserved} Otherwise "rolling" if status.updatedNumberScheduled < status.desiredNumberScheduled, else
      "current".`,
    always: `no count of the status is negative. numberAvailable ≤ numberReady ≤ currentNumberScheduled ≤
      desiredNumberScheduled, updatedNumberScheduled ≤ currentNumberScheduled, and numberUnavailable is
      desiredNumberScheduled − numberAvailable.`,
    atCreation: `desiredNumberScheduled, currentNumberScheduled and numberMisscheduled are 0, observedGeneration is
      absent, and the annotation "deprecated.daemonset.template.generation" is at least 1.`,
    atUpdate: `spec.selector is unchanged. That annotation rises by 1 if spec.template changes, and otherwise stays. If
      the status changes: ${observesByName}; collisionCount does not decrease.`
  }),
  "job.job": stagedChart({
    stage: `By the first of these conditions that is True: Complete "complete", Failed "failed", SuccessCriteriaMet
      "succeeding", FailureTarget "failing", Suspended "suspended". Otherwise "active" if status.startTime is present,
      else "waiting".`,
    always: noneOf(...countRules),
    atCreation: `${noneOf(...creationRules)} The latter applies unless spec.manualSelector is true.`,
    atUpdate: `if the spec changes, ${noneOf(...specRules)} If the status changes,
      ${noneOf(...outcomeRules, ...statusRules)} The template may change only in its metadata, nodeAffinity,
      nodeSelector, tolerations, schedulingGates and resources, and only while the Job is suspended, has no active pod,
      and has no startTime or the condition Suspended. status.succeeded may decrease in an Indexed Job whose completions
      equal its parallelism. A Job with another spec.managedBy may rewrite conditions. A suspended Job with 0
      completions may finish without a startTime.`,
    created: { isCreated: "waiting" },
    seen: { isSeenWaiting: "waiting", isSeenSuspended: "suspended", isSeenActive: "active",
      isSeenSucceeding: "succeeding", isSeenFailing: "failing", isSeenComplete: "complete", isSeenFailed: "failed" },
    becomes: { isWaiting: "waiting", isSuspended: "suspended", isActive: "active", succeeds: "succeeding",
      fails: "failing", isComplete: "complete", hasFailed: "failed" }
  }),
  "cron-job.cronJob": stagedChart({
    stage: `"running" if status.active is not empty, else "waiting".`,
    always: "if status.active is not empty, status.lastScheduleTime is present.",
    created: { isCreated: "waiting" }, seen: { isSeenWaiting: "waiting", isSeenRunning: "running" },
    becomes: { isWaiting: "waiting", isRunning: "running" }
  }),
  "horizontal-pod-autoscaler.autoscaler": stagedChart({
    stage: `"active" if the condition ScalingActive is True, else "inactive".`,
    always: "status.currentReplicas and status.desiredReplicas are not negative.",
    created: { isCreated: "inactive" }, seen: { isSeenInactive: "inactive", isSeenActive: "active" },
    becomes: { isInactive: "inactive", isActive: "active" }
  }),
  "disruption.podDisruptionBudget": stagedChart({
    stage: `${unobserved} Otherwise "allowing" if status.disruptionsAllowed is positive, else "exhausted".`,
    always: `no count of the status is negative, and disruptionsAllowed ≤ max(0, currentHealthy − desiredHealthy). If
      disruptionsAllowed is positive, the condition DisruptionAllowed is True with the reason SufficientPods; otherwise
      it is absent, or False with the reason InsufficientPods or SyncFailed. It has the status's observedGeneration.`,
    atCreation: "the status has no observedGeneration, conditions or disruptedPods.",
    atUpdate: `once the generation is observed, desiredHealthy equals an integer spec.minAvailable, unless
      spec.maxUnavailable is present or the reason is SyncFailed. If the status changes: at most one entry of
      disruptedPods is new or changed, and then disruptionsAllowed falls by 1; ${observesInOrder}; ${keepsTimes}.`,
    created: { isCreated: "unobserved" },
    seen: { isSeenUnobserved: "unobserved", isSeenAllowing: "allowing", isSeenExhausted: "exhausted" },
    becomes: { isUnobserved: "unobserved", isAllowing: "allowing", isExhausted: "exhausted" }
  }),
  "resource-quota.resourceQuota": stagedChart({
    stage: `"uncounted" if status.hard is empty or status.used lacks one of its resources. Otherwise "exhausted" if a
      resource's use has reached its limit, else "open".`,
    always: "status.used has only resources of status.hard, and no negative amount.",
    atCreation: "status.hard and status.used are absent.",
    atUpdate: `if the status changes, either status.hard equals spec.hard by value; or status.hard is unchanged, and
      status.used keeps its resources and lowers no amount.`,
    created: { isCreated: "uncounted" },
    seen: { isSeenUncounted: "uncounted", isSeenOpen: "open", isSeenExhausted: "exhausted" },
    becomes: { isUncounted: "uncounted", isOpen: "open", isExhausted: "exhausted" }
  }),
  "endpoint-slice.endpointSlice": stagedChart({
    stage: `"empty" without endpoints. Otherwise "serving" if an endpoint's conditions.ready is true or absent, else
      "idle".`,
    always: `there are at most 1,000 endpoints, each with 1 to 100 addresses, and at most 20,000 ports, with different
      names.`,
    atUpdate: "addressType is unchanged.",
    created: { isCreatedEmpty: "empty", isCreatedServing: "serving", isCreatedIdle: "idle" },
    seen: { isSeenEmpty: "empty", isSeenServing: "serving", isSeenIdle: "idle" },
    becomes: { isEmpty: "empty", isServing: "serving", isIdle: "idle" }
  }),
  "node-ipam.node": stagedChart({
    stage: `"ranged" if spec.podCIDRs is not empty, else "bare".`,
    always: "spec.podCIDRs has at most two elements, and spec.podCIDR equals the first, or is empty if there is none.",
    atUpdate: "spec.podCIDRs does not change once it is set.",
    created: { isCreated: "bare", isCreatedRanged: "ranged" }, seen: { isSeenBare: "bare", isSeenRanged: "ranged" },
    becomes: { staysBare: "bare", isRanged: "ranged" }
  })
}
