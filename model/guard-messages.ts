/**
 * Explains which condition of a guard an event violated. Each reason implies that its guard is false, which
 * properties/harness/check/conformance/failure-message.test.ts checks. Guards with a single condition, and events to
 * which no reason applies, are explained by guard-messages/sentences.ts.
 */
import { deletionIsLawful } from "#model/api-server/object-laws.ts"
import { ownValue } from "#model/objects/own.ts"
import { beginsAgain } from "#model/pod.ts"

/** True if the reason applies, given a chart's context and the rejected event. */
type When = (context: any, event: any) => boolean
/** Checked in order, the most informative first. */
export type Reasons = ReadonlyArray<readonly [says: string, when: When]>

const meta = (event: any): any => event.object.metadata

const ofIdentity: Reasons = [
  ["its UID differs from the UID that the event names", (_, event) =>
    meta(event).uid !== event.entity],
  ["its storage key does not match its name", (_, { key, object: { metadata: { name, namespace } } }) =>
    !key.endsWith(namespace === undefined ? `/${name}` : `/${namespace}/${name}`)],
  ["it has no creationTimestamp", (_, event) => meta(event).creationTimestamp === ""]
]
const ofVersion: Reasons = [
  ["its resourceVersion is not the revision that wrote it", (_, event) =>
    Number(meta(event).resourceVersion) !== event.revision]
]
const ofCreation: Reasons = [
  ...ofIdentity, ...ofVersion,
  ["it is created with a deletionTimestamp", (_, event) => meta(event).deletionTimestamp !== undefined]
]
const ofObservation: Reasons = [
  ...ofIdentity,
  ["its resourceVersion is newer than the revision at which it was observed", (_, event) =>
    Number(meta(event).resourceVersion) > event.revision]
]
const ofSuccession: Reasons = [
  ["its UID changed", (before, event) => meta(event).uid !== before.uid],
  ["its key changed", (before, event) => event.key !== before.key],
  ["its revision does not increase", (before, event) => event.revision <= before.revision],
  ...ofVersion
]
const ofChange: Reasons = [
  ...ofSuccession,
  ["its creationTimestamp changed", (before, event) => meta(event).creationTimestamp !== before.creationTimestamp],
  ["the update is not based on the latest version", (before, event) =>
    Number(event.previous.metadata.resourceVersion) !== before.revision],
  ["its deletionTimestamp was removed", (before, event) =>
    before.deletionTimestamp !== undefined && meta(event).deletionTimestamp === undefined],
  ["its grace period grew while it was terminating", (before, event) =>
    before.grace_s !== undefined && meta(event).deletionGracePeriodSeconds > before.grace_s],
  ["its deletionTimestamp does not match its grace period", (before, event) =>
    !deletionIsLawful(before, meta(event), event.resource)],
  ["a finalizer was added while it was terminating", (before, event) => before.deletionTimestamp !== undefined &&
    (meta(event).finalizers ?? []).some((one: string) =>
      !before.finalizers.includes(one) && one !== "orphan" && one !== "foregroundDeletion")],
  ["its generation decreased", (before, event) => meta(event).generation < before.generation],
  ["its generation grew by more than one", (before, event) => meta(event).generation > before.generation + 1]
]
const ofRemoval: Reasons = [
  ...ofSuccession,
  ["its final state has a different generation", (before, event) => meta(event).generation !== before.generation],
  ["its final state has a different deletionTimestamp", (before, event) =>
    meta(event).deletionTimestamp !== before.deletionTimestamp]
]
const ofRemovalAtOnce: Reasons = [
  ["it has finalizers and was never marked for deletion", (before) => before.finalizers.length > 0], ...ofRemoval
]
const ofRemovalAtLast: Reasons = [
  ["it was never marked for deletion", (before) => before.deletionTimestamp === undefined],
  ["it is removed while its grace period is not 0", (before) => (before.grace_s ?? 0) !== 0], ...ofRemoval
]
/** For the generic object chart, and for other charts that use the same guard names. */
const ofObjects = {
  isCreated: ofCreation, isSeenLive: ofObservation, isSeenTerminating: ofObservation, staysLive: ofChange,
  beginsToTerminate: ofChange, staysTerminating: ofChange, isRemovedAtOnce: ofRemovalAtOnce,
  isRemovedAtLast: ofRemovalAtLast
}

const selectorOf = (object: any): string => JSON.stringify(object.spec?.selector)
const status = (event: any): any => event.object.status ?? {}
/** For status updates by workload controllers. */
const ofReport: Reasons = [
  ["status.readyReplicas exceeds status.replicas", (_, event) =>
    status(event).readyReplicas > (status(event).replicas ?? 0)],
  ["status.availableReplicas exceeds status.readyReplicas", (_, event) =>
    status(event).availableReplicas > (status(event).readyReplicas ?? 0)],
  ["status.collisionCount decreased", (_, event) =>
    (status(event).collisionCount ?? 0) < (event.previous.status?.collisionCount ?? 0)],
  ...ofChange
]
const ofRollOut: Reasons = [
  ["its selector changed", (_, event) => selectorOf(event.object) !== selectorOf(event.previous)],
  ["status.observedGeneration is ahead of metadata.generation", (_, event) =>
    status(event).observedGeneration > meta(event).generation],
  ["status.observedGeneration decreased", (_, event) =>
    (status(event).observedGeneration ?? 0) < (event.previous.status?.observedGeneration ?? 0)],
  ...ofReport
]
const ofBudget: Reasons = [
  ["status.disruptionsAllowed exceeds currentHealthy minus desiredHealthy", (_, event) =>
    status(event).disruptionsAllowed > Math.max(0, status(event).currentHealthy - status(event).desiredHealthy)],
  ...ofRollOut.slice(1)
]
const specs = (event: any): readonly [any, any] => [event.previous?.spec ?? {}, event.object.spec]
const ofVolume: Reasons = [
  ...ofChange,
  ["its volumeHandle changed", (_, event) => {
    const [before, after] = specs(event)
    return before.csi?.volumeHandle !== after.csi?.volumeHandle
  }],
  ["its claimRef changed from one claim to another", (_, event) => {
    const [had, has] = specs(event).map(({ claimRef }) => claimRef?.uid ?? "")
    return had !== "" && has !== "" && had !== has
  }]
]
const ofClaim: Reasons = [...ofChange, ["spec.volumeName changed after it was set", (_, event) => {
  const [before, after] = specs(event)
  return (before.volumeName ?? "") !== "" && before.volumeName !== after.volumeName
}]]
const ofAttachment: Reasons = [...ofChange, ["its node or its volume changed", (_, event) => {
  const [before, after] = specs(event)
  return before.nodeName !== after.nodeName || before.source?.persistentVolumeName !== after.source.persistentVolumeName
}]]

const ofForeign = {
  isCreated: ofCreation, isSeenTerminating: ofObservation, beginsToTerminate: ofChange, staysTerminating: ofChange,
  isRemovedAtOnce: ofRemovalAtOnce, isRemovedAtLast: ofRemovalAtLast
}

const later: Readonly<Record<string, ReadonlyArray<string>>> = {
  Running: ["Pending"], Succeeded: ["Pending", "Running", "Failed"], Failed: ["Pending", "Running", "Succeeded"]
}
const nodeOf = (event: any): string => event.object.spec.nodeName ?? ""
const ofPodChange: Reasons = [
  ["its phase regressed", (before, event) => (ownValue(later, before.phase) ?? []).includes(event.object.status.phase)
    && !(before.phase === "Running" && beginsAgain(event.object))],
  ["spec.nodeName changed after it was set", (before, event) =>
    before.nodeName !== "" && nodeOf(event) !== before.nodeName],
  ["it is bound while it is gated", (before, event) => before.isGated && nodeOf(event) !== before.nodeName],
  ["it is bound while it is terminating", (before, event) =>
    before.deletionTimestamp !== undefined && nodeOf(event) !== before.nodeName],
  ...ofChange
]
const ofPodRemoval: Reasons = [
  ...ofRemovalAtLast,
  ["its final state has a different phase", (before, event) => event.object.status.phase !== before.phase],
  ["its final state has a different nodeName", (before, event) => nodeOf(event) !== before.nodeName]
]
const ofPodCreation: Reasons = [
  ...ofCreation,
  ["it is created in a phase other than Pending", (_, event) => event.object.status.phase !== "Pending"],
  ["it is created with container statuses", (_, event) => (event.object.status.containerStatuses ?? []).length > 0]
]

const ofDisk: Reasons = [
  ["the range of entries ends before it begins", (_, event) => event.from > event.to],
  ["the entries were accepted in a term before their own", (_, event) => (event.inTerm ?? event.term) < event.term]
]
const leavesGap: Reasons[number] = ["the entries leave a gap in the persisted log", (before, event) =>
  event.from > before.last + 1]

const ofProbe: Reasons = [
  ["the probe ran against another container ID", (before, event) => event.id !== before.id],
  ["the probe ran before initialDelaySeconds had passed", (before, event) => event.asked_ms < before.notBefore_ms]
]
const ofFailedProbe: Reasons = [
  ...ofProbe,
  ["the probe ran before periodSeconds had passed", (before, event) => before.row > 0 && event.asked_ms <
    before.rowSince_ms + before.row * before.period_ms - Math.max(0, before.timeout_ms - before.period_ms) - 1]
]

/** Chart name, then guard name, then the reasons. */
export const refusals: Readonly<Record<string, Readonly<Record<string, Reasons>>>> = {
  "etcd.raft": {
    keptItsPromises: [
      ["its term is lower than before the restart", (before, event) => event.term < before.term],
      ["its vote in this term was lost or changed", (before, event) =>
        event.term === before.term && before.vote !== "" && event.vote !== before.vote],
      ["its log is shorter than what it applied", (before, event) => event.lastIndex < before.appliedEver],
      ["its applied index is beyond the end of its log", (_, event) => event.applied > event.lastIndex],
      ["it applied an entry of a later term than its own", (_, event) => event.appliedTerm > event.term],
      ["its number of cluster members changed", (before, event) =>
        before.members !== 0 && event.members !== before.members]
    ],
    isNextEntry: [
      ["it applies an entry twice", (before, event) => event.index <= before.applied],
      ["it skips an entry", (before, event) => event.index > before.applied + 1],
      ["the entry's term is lower than the previous entry's", (before, event) => event.term < before.appliedTerm],
      ["the entry's term is higher than its own", (before, event) => event.term > before.term],
      ["an entry without a proposal changes the revision", (before, event) =>
        event.proposal === "" && event.revision !== before.revision],
      ["the revision decreased", (before, event) => event.revision < before.revision],
      ["the revision grows by more than one", (before, event) => event.revision > before.revision + 1]
    ],
    wonPreVote: [
      ["it campaigns in a term other than the next one", (before, event) => event.term !== before.term + 1],
      ["its pre-votes are not a majority", (before, event) => event.voters.length * 2 <= before.members],
      ["its pre-votes do not include its own", (_, event) => !event.voters.includes(event.actor)]
    ],
    wonVote: [
      ["it is elected in a term other than its current one", (before, event) => event.term !== before.term],
      ["it did not vote for itself", (_, event) => !event.voters.includes(event.actor)],
      ["its votes are not a majority", (before, event) => event.voters.length * 2 <= before.members]
    ],
    hasItsVoteLeft: [
      ["it votes for itself", (_, event) => event.candidate === event.actor],
      ["it votes in a term other than its current one", (before, event) => event.term !== before.term],
      ["it has already voted in this term", (before) => before.vote !== ""]
    ],
    electionIsDue: [
      ["the timeout is for a term other than its current one", (before, event) => event.term !== before.term],
      ["its election timeout has not passed", (before, event) =>
        event.clock_ms - before.quietSince_ms < before.limits.electionTimeout_ms]
    ],
    isLeaderOfTerm: [
      ["the leader's term is lower than its own", (before, event) => event.term < before.term],
      ["it already follows another leader in this term", (before, event) =>
        event.term === before.term && before.leader !== "" && before.leader !== event.leader]
    ]
  },
  "etcd.disk": {
    isFirst: [["the persisted log does not begin with entry 1", (_, event) => event.from !== 1], ...ofDisk],
    isFound: [leavesGap, ...ofDisk],
    isNext: [leavesGap, ...ofDisk],
    isConflict: [
      ["entries are overwritten without a leader of a later term", (before, event) =>
        event.from <= before.last && (event.inTerm ?? event.term) <= before.acceptedIn], ...ofDisk
    ]
  },
  "kubelet.probe": {
    failureCounts: ofFailedProbe, condemns: ofFailedProbe, becomesUnready: ofFailedProbe, successCounts: ofProbe,
    succeeds: ofProbe,
    endsRowOfFailures: [["the result is already success, and no failures precede it", (before) =>
      before.row === 0], ...ofProbe],
    endsRowOfSuccesses: [["the result is already failure, and no successes precede it", (before) =>
      before.row === 0], ...ofProbe]
  },
  "pod.pod": {
    isSeenLive: ofObservation, isSeenTerminating: ofObservation, isSeenBound: ofObservation,
    isSeenRunning: ofObservation, isSeenSucceeded: ofObservation, isSeenFailed: ofObservation,
    isCreated: ofPodCreation, isCreatedBound: ofPodCreation, isRemoved: ofPodRemoval,
    staysLive: ofPodChange, terminates: ofPodChange, isBound: ofPodChange, becomesPending: ofPodChange,
    becomesRunning: ofPodChange, becomesSucceeded: ofPodChange, becomesFailed: ofPodChange
  },
  "api-server.object": ofObjects,
  "replica-set.replicaSet": { ...ofObjects, isReported: ofChange, isSeenObserved: ofObservation },
  "deployment.deployment": {
    ...ofForeign, isSeenUnobserved: ofObservation, isSeenProgressing: ofObservation, isSeenComplete: ofObservation,
    isSeenStalled: ofObservation, isSeenPaused: ofObservation, isUnobserved: ofRollOut, progresses: ofRollOut,
    isComplete: ofRollOut, isStalled: ofRollOut, failsToRecreate: ofRollOut, isPaused: ofRollOut
  },
  "stateful-set.statefulSet": {
    ...ofForeign, isSeenUnobserved: ofObservation, isSeenRolling: ofObservation, isSeenCurrent: ofObservation,
    isUnobserved: ofReport, isRolling: ofReport, isCurrent: ofReport
  },
  "daemon-set.daemonSet": {
    ...ofForeign, isSeenUnobserved: ofObservation, isSeenRolling: ofObservation, isSeenCurrent: ofObservation,
    isUnobserved: ofReport, isRolling: ofReport, isCurrent: ofReport
  },
  "cron-job.cronJob": {
    ...ofForeign, isSeenWaiting: ofObservation, isSeenRunning: ofObservation, isWaiting: ofChange, isRunning: ofChange
  },
  "horizontal-pod-autoscaler.autoscaler": {
    ...ofForeign, isSeenInactive: ofObservation, isSeenActive: ofObservation, isInactive: ofChange, isActive: ofChange
  },
  "job.job": {
    ...ofForeign, isSeenWaiting: ofObservation, isSeenSuspended: ofObservation, isSeenActive: ofObservation,
    isSeenSucceeding: ofObservation, isSeenFailing: ofObservation, isSeenComplete: ofObservation,
    isSeenFailed: ofObservation,
    isWaiting: ofChange, isSuspended: ofChange, isActive: ofChange, succeeds: ofChange, fails: ofChange,
    isComplete: ofChange, hasFailed: ofChange
  },
  "disruption.podDisruptionBudget": {
    ...ofForeign, isSeenUnobserved: ofObservation, isSeenAllowing: ofObservation, isSeenExhausted: ofObservation,
    isUnobserved: ofReport, isAllowing: ofBudget, isExhausted: ofBudget
  },
  "resource-quota.resourceQuota": {
    ...ofForeign, isSeenUncounted: ofObservation, isSeenOpen: ofObservation, isSeenExhausted: ofObservation,
    isUncounted: ofChange, isOpen: ofChange, isExhausted: ofChange
  },
  "endpoint-slice.endpointSlice": {
    isSeenTerminating: ofObservation, isCreatedEmpty: ofCreation, isCreatedServing: ofCreation,
    isCreatedIdle: ofCreation,
    isSeenEmpty: ofObservation, isSeenServing: ofObservation, isSeenIdle: ofObservation, isEmpty: ofChange,
    isServing: ofChange,
    isIdle: ofChange, beginsToTerminate: ofChange, staysTerminating: ofChange, isRemovedAtOnce: ofRemovalAtOnce,
    isRemovedAtLast: ofRemovalAtLast
  },
  "persistent-volume.persistentVolume": {
    ...ofForeign, isSeenPending: ofObservation, isSeenAvailable: ofObservation, isSeenBound: ofObservation,
    isSeenReleased: ofObservation,
    staysPending: ofVolume, becomesAvailable: ofVolume, staysAvailable: ofVolume, becomesBound: ofVolume,
    staysBound: ofVolume, becomesReleased: ofVolume, staysReleased: ofVolume
  },
  "persistent-volume.persistentVolumeClaim": {
    ...ofForeign, isSeenPending: ofObservation, isSeenBound: ofObservation, isSeenLost: ofObservation,
    staysPending: ofClaim,
    isBound: ofClaim, isLost: ofClaim, wasNamed: ofClaim, isUnboundAgain: ofClaim
  },
  "attach-detach.volumeAttachment": {
    ...ofForeign, isSeenAttaching: ofObservation, isSeenAttached: ofObservation, staysAttaching: ofAttachment,
    isAttached: ofAttachment
  },
  "node-ipam.node": {
    ...ofForeign, isCreatedRanged: ofCreation, isSeenBare: ofObservation, isSeenRanged: ofObservation,
    staysBare: ofChange,
    isRanged: ofChange
  },
  "namespace.namespace": {
    isCreated: ofCreation, isSeenTerminating: ofObservation, beginsToTerminate: ofChange, staysTerminating: ofChange,
    isSeenActive: ofObservation, isSeenFinalized: ofObservation, staysActive: ofChange, isFinalized: ofChange,
    isRemoved: [["it is removed while it has finalizers", (before) => before.finalizers.length > 0],
      ...ofRemovalAtLast],
    isRemovedAtLast: ofRemovalAtLast
  }
}
