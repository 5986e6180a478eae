/** Finds out whether a claim names the reason of an Event that Kubernetes writes, and that the simulator does not. */

/** Source: the recorders of pkg/controller, pkg/scheduler and pkg/volume, and pkg/kubelet/events/event.go, v1.36. */
const unwrittenReasons: ReadonlySet<string> = new Set(
  [
    // Jobs and CronJobs
    "JobAlreadyActive SawCompletedJob MissSchedule MissingJob TooManyMissedTimes UnexpectedJob FailedGet",
    "InvalidSchedule UnparseableSchedule UnParseableCronJobSchedule UnsupportedSchedule UnknownTimeZone",
    "TooManySucceededPods UnknownCompletionMode",
    // Other workloads, and their owners
    "SelectingAll FailedPlacement FailedDaemonPod SucceededDaemonPod RecreatingFailedPod RecreatingTerminatedPod",
    "OwnerRefInvalidNamespace FailedResourceClaimCreation",
    // Autoscalers
    "SuccessfulRescale FailedRescale FailedGetScale FailedGetResourceMetric FailedComputeMetricsReplicas",
    "FailedUpdateStatus SelectorRequired InvalidSelector AmbiguousSelector",
    // Budgets and evictions
    "NoPods UnmanagedPods NotDeleted CalculateExpectedPodCountFailed MultiplePodDisruptionBudgets Evicted Preempting",
    "TaintManagerEviction DeviceTaintManagerEviction NodeControllerEviction DeletingAllPods EvictionThresholdMet",
    // Endpoints
    "FailedToCreateEndpoint FailedToUpdateEndpoint FailedToUpdateEndpointSlices",
    // Volumes
    "FailedMount FailedMapVolume FailedAttachVolume SuccessfulAttachVolume SuccessfulMountVolume FailedBinding",
    "WaitForFirstConsumer WaitForPodScheduled ExternalProvisioning Provisioning ProvisioningSucceeded",
    "ProvisioningFailed VolumeMismatch ClaimLost ClaimMisbound VolumeDelete VolumeFailedDelete ExternalExpanding",
    "VolumeResizeFailed VolumeResizeSuccessful FileSystemResizeFailed FileSystemResizeSuccessful",
    // Pods at the kubelet
    "FailedCreatePodSandBox SandboxChanged FailedKillPod ExceededGracePeriod FailedPreStopHook FailedSync ProbeWarning",
    "NetworkNotReady FailedToRetrieveImagePullSecret OutOfcpu OutOfmemory OutOfpods NodeAffinity",
    "ResizeStarted ResizeCompleted ResizeDeferred ResizeInfeasible ResizeError",
    // Nodes at the kubelet
    "Starting Shutdown Rebooted NodeReady NodeSchedulable NodeNotSchedulable NodeAllocatableEnforced",
    "NodeHasDiskPressure NodeHasNoDiskPressure NodeHasInsufficientMemory NodeHasSufficientMemory",
    "ImageGCFailed FreeDiskSpaceFailed SystemOOM"
  ].flatMap((line) => line.split(" "))
)

/** Takes the words of a claim. Returns why a simulated run cannot decide it. */
export const unwrittenReasonAmong = (words: ReadonlyArray<string>): string | undefined => {
  const reason = words.find((word) => unwrittenReasons.has(word))
  return reason && `it names the Event ${reason}, which Kubernetes writes and Plimsoll does not`
}

/** The same for the code of a claim about Events. */
export const unwrittenReasonIn = (code: string): string | undefined =>
  unwrittenReasonAmong(code.match(/(?<=["'`])\w+(?=["'`])/g) ?? [])
