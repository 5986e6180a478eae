/** The steps of the Job controller. */
import type { Steps } from "#model/steps/step.ts"

export const jobSteps: Steps = {
  directory: "pkg/controller/job",
  terms: `The controller reads Jobs and pods.

    - A pod is tracked if its \`finalizers\` have \`batch.kubernetes.io/job-tracking\`. Once you have removed that
      finalizer, the pod is not tracked, even if your watch does not show that yet.
    - A pod is stopping if it is terminating and not finished.
    - A Job waits for stopping pods if it has a \`podFailurePolicy\`, or the \`podReplacementPolicy\` Failed.
    - A pod has failed if its phase is Failed. Unless the Job waits for stopping pods, a stopping pod has failed too.
    - In a Job with the \`completionMode\` Indexed, a pod's index is the decimal number in its annotation
      \`batch.kubernetes.io/job-completion-index\`. The index is invalid if that is absent, is no number, is negative,
      or is not below \`spec.completions\`.
    - A pod is newly finished if it is tracked, has Succeeded or failed, has no invalid index, and
      \`status.uncountedTerminatedPods\` does not have it in the list for that result, \`succeeded\` or \`failed\`.`,
  steps: {
    "job.sync": {
      text: `Sync a Job when it changes, and when a pod that it controls or an orphan that it selects changes. You MAY
        collect the changes of pods for 1 s. The delay of \`common.retry\` is 1 s at first, and at most 1 minute. Do
        not sync a Job from a view that lacks your earlier writes of it or of its pods.

        Write nothing for a Job whose \`spec.managedBy\` is present and is not \`kubernetes.io/job-controller\`, or
        whose condition Complete or Failed is True.`,
      source: "job_controller.go syncJob, managedByExternalController, enqueueSyncJobBatched",
      rules: ["hasObservedOwnWrites", "meetsExpectations"],
      properties: ["job.managed-by-respected"]
    },
    "job.adopt": {
      text: `Adopt and release pods, as \`common.adopt\` and \`common.release\` say, including the finished ones. The
        patch of an adoption also adds the tracking finalizer, and that of a release also removes it. Change nothing
        else in these patches. Your pods are those that you then control and select.`,
      example: `{"metadata": {"uid": "UID_OF_THE_POD",
  "$deleteFromPrimitiveList/finalizers": ["batch.kubernetes.io/job-tracking"]}}`,
      source: "job_controller.go getPodsForJob",
      rules: ["adoptsOrphan", "releasesPod", "releasesTerminatingPod"],
      work: ["adoption", "release"]
    },
    "job.count": {
      text: `Compute the successes: \`status.succeeded\`, plus the length of \`uncountedTerminatedPods.succeeded\`,
        plus the newly finished pods that have Succeeded. In an Indexed Job they are instead the number of completed
        indexes.

        Compute the failures: \`status.failed\`, plus the length of \`uncountedTerminatedPods.failed\`, plus the newly
        finished pods that have failed and whose action is not Ignore.

        If the Job is not suspended and has no \`status.startTime\`, that time is now.`,
      source: "job_controller.go syncJob, getNewFinishedPods, nonIgnoredFailedPodsCount"
    },
    "job.count.action": {
      text: `A pod's action is that of the first of \`spec.podFailurePolicy.rules\` that it matches, and otherwise
        Count. The pod's phase plays no part in the match.

        - \`onExitCodes\` matches if a container or an init container has \`state.terminated\` with an \`exitCode\`
          that is not 0, and that is In or NotIn the \`values\`. With \`containerName\`, only that container counts.
        - \`onPodConditions\` matches if the pod has a condition with the \`type\` and the \`status\` of one entry.`,
      source: "pod_failure_policy.go matchPodFailurePolicy"
    },
    "job.count.indexes": {
      text: `In an Indexed Job, the completed indexes are those of \`status.completedIndexes\`, and the valid ones of
        the tracked pods that have Succeeded. Drop the indexes that are not below \`spec.completions\`, which can
        shrink. Write a list in ascending order, and join two or more consecutive numbers to an interval:
        \`0-1,3,5-10\`.

        With \`spec.backoffLimitPerIndex\`, the failed indexes are those of \`status.failedIndexes\`, and the valid
        index of each tracked pod that has failed, if its action is FailIndex, or if its action is not Ignore and its
        failure count has reached that limit. A pod's failure count is its annotation
        \`batch.kubernetes.io/job-index-failure-count\`, and its ignored count is
        \`batch.kubernetes.io/job-index-ignored-failure-count\`. An absent, negative or malformed count is 0.

        An index that has both completed and failed counts as both in this sync. The API server rejects an index in both
        lists, so write it only as failed.`,
      source: "indexed_job_utils.go calculateSucceededIndexes, calculateFailedIndexes, isIndexFailed",
      rules: ["reportsIndexes"]
    },
    "job.outcome": {
      text: `A condition SuccessCriteriaMet or FailureTarget that is already True is the outcome, and stays so.
        Otherwise the first of these reasons that is true gives the outcome. The last two give SuccessCriteriaMet, and
        the others FailureTarget. The messages are fixed, and are listed below.

        - PodFailurePolicy: one of your pods has failed with the action FailJob.
        - BackoffLimitExceeded: the failures exceed \`spec.backoffLimit\`. Or the template's \`restartPolicy\` is
          OnFailure, and the restarts are at least that limit and at least 1. They are the sum of \`restartCount\`
          over the containers and init containers of your Pending and Running pods.
        - DeadlineExceeded: the Job is not suspended, and \`spec.activeDeadlineSeconds\` have passed since the start
          time. Set a timer for that moment.
        - MaxFailedIndexesExceeded: the failed indexes are more than \`spec.maxFailedIndexes\`.
        - FailedIndexes: an index has failed, and the failed and completed indexes together reach
          \`spec.completions\`.
        - SuccessPolicy: one of \`spec.successPolicy.rules\` is met. With \`succeededIndexes\`, all of these have
          completed, or \`succeededCount\` of them have; an empty list is never met. With only \`succeededCount\`,
          that many indexes have completed.
        - CompletionsReached: no pod is active after \`job.manage\`, and the successes reach \`spec.completions\`, or
          1 without that field. This is also true of a suspended Job.`,
      example: `PodFailurePolicy, for an exit code or a condition:
  Container NAME for pod NAMESPACE/POD failed with exit code 42 matching FailJob rule at index 0
  Pod NAMESPACE/POD has condition TYPE matching FailJob rule at index 0
BackoffLimitExceeded      Job has reached the specified backoff limit
DeadlineExceeded          Job was active longer than specified deadline
MaxFailedIndexesExceeded  Job has exceeded the specified maximal number of failed indexes
FailedIndexes             Job has failed indexes
SuccessPolicy             Matched rules at index 0
CompletionsReached        Reached expected number of succeeded pods`,
      source: `job_controller.go syncJob, getFailJobMessage, pastBackoffLimitOnFailure, pastActiveDeadline;
        success_policy.go matchSuccessPolicy`,
      rules: ["hasTrueOutcome", "reportsOutcome", "hasKubernetesWording"],
      work: ["outcome"]
    },
    "job.stop": {
      text: `With any outcome but a new CompletionsReached, delete all active pods, and leave their finalizers for
        \`job.record\`. Skip \`job.manage\` and \`job.suspend\`. If a deletion fails, or your view lacks one of your
        creations or deletions, do \`job.record\` and \`job.finish\` as if there were no outcome yet.`,
      source: "job_controller.go deleteActivePods",
      rules: ["deletesActivePod"]
    },
    "job.manage": {
      text: `Skip this step and its parts if the Job is terminating. A suspended Job wants no active pods. A Job with
        \`spec.completions\` wants the smaller of \`spec.parallelism\` and the completions less the successes, and at
        least 0. Any other Job wants \`spec.parallelism\` pods until its first success, and from then on as many as
        are active.`,
      source: "job_controller.go manageJob"
    },
    "job.manage.delete": {
      text: `In an Indexed Job, choose each active pod with an invalid index, and all but the last, in the order below,
        of the active pods that share an index. If more active pods remain than the Job wants, choose the surplus in
        this order, in which the first difference decides: not bound; Pending, then Unknown, then Running; not ready;
        ready for less time; with a higher maximum of \`restartCount\` among its containers; the same among its
        sidecars; younger. If none differs, you MAY choose either pod.

        For each chosen pod, first remove the tracking finalizer, and only then delete it, so that it never counts as
        a failure. You MAY limit this to 500 pods in a sync. A sync that deletes pods creates none.`,
      source: "job_controller.go activePodsForRemoval, deleteJobPods; pkg/controller/controller_utils.go ActivePods",
      rules: ["deletesSurplusPod", "untracksSurplusPod"],
      work: ["deletion"]
    },
    "job.manage.create": {
      text: `The missing pods are those that the Job wants, less the active ones, and less the stopping ones if it
        waits for them. Create them once the back-off has ended, at most 500 in a sync. You MAY stop at the first
        failure.

        In an Indexed Job, give them the lowest indexes that have neither completed nor failed, and that no active pod
        has, and no stopping pod for which the Job waits. With \`backoffLimitPerIndex\`, then leave out each of these
        indexes whose own back-off has not ended.`,
      source: "job_controller.go manageJob; indexed_job_utils.go firstPendingIndexes",
      rules: ["createsMissingPod"],
      work: ["creation"]
    },
    "job.manage.back-off": {
      text: `Remember for each Job the number N of failures since the last success, and the end of the last one. A newly
        finished pod that has Succeeded sets N to 0. Each newly finished pod that has failed adds 1, also with the
        action Ignore, unless it ended no later than such a success. Use the new values in this sync. Remember them only
        once the first write of \`job.record\` has succeeded or was not needed, because the pods stay newly finished
        until then. No list has a pod with the action Ignore, so Kubernetes counts it again if the removal of its
        finalizer fails. You MAY count it once. A new process begins with 0.

        If N is not 0, create no pod until 10 s × 2^(N − 1), and at most 10 minutes, after that end. Set a timer. With
        \`backoffLimitPerIndex\`, each index has its own back-off instead: N is 1 plus both counts of the pod that
        awaits replacement, and the end is that pod's.

        A pod's end is the latest \`finishedAt\` of its containers and sidecars, if it has container statuses and each
        has terminated with that time. If that is true of its sidecars but not of its containers, only the sidecars
        count. Otherwise the end is the \`lastTransitionTime\` of a False condition Ready, or else its
        \`deletionTimestamp\` less its \`deletionGracePeriodSeconds\`, or else its \`creationTimestamp\`.`,
      source: `backoff_utils.go newBackoffRecord, getFinishedTime, getRemainingTimeForFailuresCount,
        getRemainingTimePerIndex`,
      rules: ["isAfterBackOff"]
    },
    "job.manage.pod": {
      text: `Create each pod as \`common.pod\` says, with the template's \`labels\`, \`annotations\` and \`spec\` as
        they are now, including a changed \`nodeSelector\`. Add the tracking finalizer unless the template has it.

        In an Indexed Job, also set the index as the annotation and as the label
        \`batch.kubernetes.io/job-completion-index\`. The \`hostname\` is \`JOB-INDEX\`. The \`generateName\` is
        \`JOB-INDEX-\`, with the Job's name cut so that the \`generateName\` has at most 58 characters. Add the variable
        below to the \`env\` of all \`containers\` and \`initContainers\`, except those that have one of that name,
        whose \`value\` stays.`,
      example: `name: JOB_COMPLETION_INDEX
valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-completion-index']"}}`,
      source: `job_controller.go manageJob; indexed_job_utils.go addCompletionIndexEnvVariable,
        podGenerateNameWithIndex`,
      rules: ["followsTemplate", "refersToOwner"]
    },
    "job.manage.replacement": {
      text: `This step applies with \`backoffLimitPerIndex\`. If an index has neither completed nor failed and has no
        active pod, its last tracked pod that has failed awaits replacement. The last is the one with the highest sum of
        both counts, and then the latest end. It keeps its finalizer, and is not recorded, until a later sync finds an
        active pod with that index. The sync that creates the replacement does not record it yet.

        The new pod gets that pod's \`batch.kubernetes.io/job-index-failure-count\` and
        \`batch.kubernetes.io/job-index-ignored-failure-count\`. Add 1 to the second if the action is Ignore, and
        otherwise to the first. Without such a pod both are 0. Always set the first annotation, and the second unless
        it is 0.`,
      source: "indexed_job_utils.go getPodsWithDelayedDeletionPerIndex, addIndexFailureCountAnnotation",
      rules: ["carriesIndexFailures"]
    },
    "job.suspend": {
      text: `Skip this step if the Job is terminating or has an outcome. If \`spec.suspend\` is true and the condition
        Suspended is not True, set it to True, with the reason JobSuspended and the message \`Job suspended\`, and
        remove \`status.startTime\`. If \`spec.suspend\` is false and that condition is True, set it to False, with
        the reason JobResumed and the message \`Job resumed\`, and set \`startTime\` to now. Never add the condition
        as False.`,
      releases: "Before 1.36, a suspension keeps `startTime`.",
      source: "job_controller.go syncJob, ensureJobConditionStatus",
      rules: ["followsSuspension"],
      work: ["suspension"]
    },
    "job.record": {
      text: `A tracked pod is done if it has Succeeded, if it has failed and is not the one that awaits replacement,
        or if the Job has an outcome or is terminating. Record the done pods in three writes, and do not begin one
        before the one before has succeeded. You MAY take only 500 pods in a sync, but then do not finish the Job.

        - First write the status. Add the uid of each done pod that neither list has yet to
          \`uncountedTerminatedPods\`. A pod that has Succeeded goes to the list \`succeeded\`, except in an Indexed
          Job, where \`completedIndexes\` records it. Any other pod goes to the list \`failed\` if it has failed or
          the outcome is FailureTarget, unless its action is Ignore. A pod with an invalid index goes to no list. This
          write also adds the condition of a new outcome, with the status True.
        - Then remove the tracking finalizer from each done pod, and keep its other finalizers. 404 is success.
        - Then write the status again. Remove each uid that is not that of one of your tracked pods from its list, and
          add 1 to \`status.succeeded\` or \`status.failed\` for it. Do this even if another removal has failed. The
          first write of any sync does it too.

        Each write has \`uncountedTerminatedPods\`, as \`{}\` if both lists are empty. In an Indexed Job, each write
        also has the \`completedIndexes\`, their number as \`succeeded\`, and with \`backoffLimitPerIndex\` the
        \`failedIndexes\`, even if they are empty.`,
      source: `job_controller.go trackJobStatusAndRemoveFinalizers, canRemoveFinalizer,
        flushUncountedAndRemoveFinalizers`,
      rules: [
        "untracksRecordedPod",
        "listsOnlyFinishedPods",
        "listsEveryFinishedPod",
        "countsDelistedPods",
        "delistsUntrackedPods"
      ],
      work: ["tracking"]
    },
    "job.status": {
      text: `Each status has the \`startTime\`, and these counts. Write it if anything differs, even after a failed
        creation or deletion. \`active\` counts your active pods, \`ready\` those of them that are ready, and
        \`terminating\` the stopping ones. A pod that this sync has created counts as active. One that it has deleted
        counts as terminating, even if it is already gone, and as neither active nor ready. \`ready\` and
        \`terminating\` are present even if they are 0. The API server drops \`active\`, \`succeeded\` and \`failed\` if
        they are 0. A condition that you add or change has now as its \`lastProbeTime\` and \`lastTransitionTime\`.`,
      source: "job_controller.go syncJob, countReadyPods",
      rules: ["countsPods"],
      work: ["status"],
      properties: ["job.no-redundant-status-write"]
    },
    "job.finish": {
      text: `If the Job has an outcome, \`active\` and \`terminating\` are 0, and both lists of
        \`uncountedTerminatedPods\` are empty, add the final condition with the status True: Complete after
        SuccessCriteriaMet, and Failed after FailureTarget. It repeats the reason and the message of the earlier one,
        which stays. With Complete, and only then, set \`completionTime\` to now. The last write of \`job.record\` MAY
        do this too.

        The API server rejects the final condition with 422 if the status has no \`startTime\`, unless the Job is
        suspended and \`spec.completions\` is 0. Write the outcome alone first. Then send the rejected write all the
        same, and retry it, so that the Job finishes once it is resumed. That is the known defect
        suspended-job-cannot-finish.`,
      source: "job_controller.go enactJobFinished",
      rules: ["finishesLast"],
      work: ["end"]
    },
    "job.orphans": {
      text: `Outside any Job's sync, remove the tracking finalizer from each pod that no Job will count. Look at each
        pod that is terminating or has no controller, at the start and when it changes. Look at all pods of a Job when
        the Job is deleted or finishes. These pods lose the finalizer:

        - A pod without a controller, even if a Job may adopt it. In Kubernetes this removal can arrive after the
          adoption, and the Job then never counts the pod. You MAY prevent that by sending the pod's resourceVersion.
        - A pod whose controller is a \`batch/v1\` Job that no longer exists, or exists with another uid. Kubernetes
          decides that from its view. You MAY first confirm it with a GET.
        - A pod of a Job that is Complete or Failed, unless another controller manages that Job.

        A pod with another kind of controller keeps it.`,
      source: "job_controller.go handleSingleOrphanPod, syncOrphanPodsBySelector",
      work: ["abandonment"],
      properties: ["job.orphan-finalizer-removed"]
    }
  }
}
