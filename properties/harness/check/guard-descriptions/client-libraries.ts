/** Describes the guards and actions of the client, informers, work queues, leader election and controller syncs. */
import { type ByChart, copies, stamps } from "#properties/harness/check/guard-descriptions/texts.ts"

const isBackedOff = "the back-off is over: event.clock_ms + clockGrain_ms ≥ context.notBefore_ms"
const isNotOlder = "event.resourceVersion ≥ context.resourceVersion"
const isOwn = "event.identity equals context.identity"
const isAtRevision = "event.object.metadata.resourceVersion, as a number, equals event.revision"
const remembersLease = `Sets context.uid to event.object.metadata.uid, context.revision to event.revision, context.spec
  to event.object.spec, and context.changedAt_ms to`
const isStatus = `event.subresource is "status"`

export const clientLibraries: ByChart = {
  "client.request": {
    guards: {
      isSuccess: "event.code is below 300, and event.reason is absent.",
      isRefusal: "event.code is at least 400, and is not 504.",
      maySendAgain: "The server's Retry-After is over: event.clock_ms + clockGrain_ms ≥ context.waitUntil_ms.",
      asksToRetry: "event.code is 429, or at least 500.",
      isTimeForUnknown: `If event.reason is "timeout", event.clock_ms + clockGrain_ms ≥ context.sentAt_ms +
        context.timeout_ms.`
    },
    actions: {
      rememberSending: `${stamps("sentAt_ms")} ${copies("timeout_ms")}`,
      rememberWait: "Sets context.waitUntil_ms to event.clock_ms + event.retryAfter_s × 1,000."
    }
  },
  "informer.reflector": {
    terms: {
      "the history is lost": `The event is reflector.failed, and event.reason is "Expired" or "Gone", or it is
        "Timeout" and event.step is "list".`
    },
    guards: {
      isInitialList: "The list is a consistent read: event.atLeast is 0.",
      relistsInTime: `If event.atLeast is 0, so is context.resourceVersion; otherwise event.atLeast ≥
        context.resourceVersion. Also ${isBackedOff}.`,
      isStreamedList: `event.isStreamed is true, and ${isNotOlder}.`,
      isNotOlder: `${isNotOlder}.`,
      isNewer: `${isNotOlder}, and it exceeds context.reported.`,
      watchesAgainInTime: `${isNotOlder}, and ${isBackedOff}.`,
      needsList: `event.step is "list".`, canResume: `event.step is "watch".`,
      retriesWatchInTime: `event.step is "watch", and ${isBackedOff}.`,
      givesUpWatchInTime: `event.step is "list", and ${isBackedOff}.`,
      lostHistory: `context.listsFromVersion is true, event.step is "list", and the history is lost.`
    },
    actions: {
      noteList: "Sets context.listsFromVersion to whether event.atLeast is positive.",
      start: stamps("resetAt_ms"),
      noteReport: "Sets context.reported to event.resourceVersion.",
      remember: `${copies("resourceVersion")} For reflector.listed and reflector.reported, also sets context.reported
        to it.`,
      forgetVersion: "Sets context.resourceVersion to 0, and context.notBefore_ms to event.clock_ms.",
      backOff: `If event.clock_ms − context.resetAt_ms exceeds context.limits.reflectorBackoffReset_ms, first sets
        context.resetAt_ms to event.clock_ms and context.backoff_ms to context.limits.reflectorBackoff_ms. Sets
        context.notBefore_ms to event.clock_ms + context.backoff_ms, then doubles context.backoff_ms, up to
        context.limits.reflectorBackoff_max_ms. If the history is lost, sets context.resourceVersion to 0.`
    }
  },
  "work-queue.rateLimit": {
    guards: {
      isOneMoreFailure: "event.failures is context.failures + 1.",
      isDue: "context.due_ms is present, and event.clock_ms + clockGrain_ms ≥ context.due_ms."
    },
    actions: {
      countFailure: `Sets context.due_ms to event.clock_ms plus the delay, unless it is present and earlier, then adds
        1 to context.failures. The delay is the first delay, doubled context.failures times, up to the longest delay.
        The queue is event.entity up to its first ":". Its first delay is in context.limits.firstRetry_ms (default
        context.limits.queueBackoff_ms), and its longest in context.limits.slowestRetry_ms (default
        context.limits.queueBackoff_max_ms).`,
      endDelay: "Removes context.due_ms.", forgetFailures: "Sets context.failures to 0."
    }
  },
  "leader-election.elector": {
    guards: {
      mayAcquire: `${isOwn}. If event.how is "expired", the instance has run for a whole lease duration:
        event.clock_ms + clockGrain_ms ≥ context.startedAt_ms + context.limits.leaseDuration_ms. This chart does not see
        the Lease, so the Lease's chart and the properties check the time since its last change.`,
      followsLastSuccess: `The renewal began after the last success: event.clock_ms − event.took_ms + clockGrain_ms ≥
        context.succeededAt_ms.`,
      isOverdue: `${isOwn}, and the renew deadline has passed: event.clock_ms + clockGrain_ms ≥
        context.succeededAt_ms + context.limits.renewDeadline_ms.`,
      isOwn: `${isOwn}.`
    },
    actions: {
      begin: "Sets context.identity to event.identity, and context.startedAt_ms to event.clock_ms.",
      rememberSuccess: stamps("succeededAt_ms")
    }
  },
  "leader-election.lease": {
    terms: {
      "the holder": `event.object.spec.holderIdentity. The previous one is context.spec.holderIdentity. An absent one
        is empty.`,
      "the transition count": `event.object.spec.leaseTransitions. The previous one is context.spec.leaseTransitions.
        An absent one is 0.`,
      "the next version": `event.object.metadata.uid equals context.uid, event.revision exceeds context.revision, and
        ${isAtRevision}.`
    },
    guards: {
      isCreatedHeld: `The Lease is created with the holder not empty, and ${isAtRevision}.`,
      isCreatedFree: `The Lease is created with the holder empty, and ${isAtRevision}.`,
      isSeenHeld: "The Lease is first observed with the holder not empty.",
      isSeenFree: "The Lease is first observed with the holder empty.",
      isRemoved: "The event carries the next version.",
      isRenewed: "The event carries the next version, in which the holder and the transition count are unchanged.",
      isReleased: `The event carries the next version, in which the holder is empty and the transition count is
        unchanged.`,
      isTakenFree: `The event carries the next version, in which the holder is not empty and the transition count is
        one higher.`,
      isTakenOver: `The event carries the next version, in which the holder is neither empty nor the previous one, and
        the transition count is one higher. The Lease has expired on a clock that may run fast: event.clock_ms −
        context.changedAt_ms + clockGrain_ms ≥ context.spec.leaseDurationSeconds (0 if absent) × 1,000 /
        (context.limits.leaseDuration_ms / context.limits.renewDeadline_ms).`
    },
    actions: {
      remember: `${remembersLease} event.clock_ms. That time stays if the holder, leaseDurationSeconds and the whole
        second of a present renewTime are unchanged, because client-go observes no change then.`,
      rememberFirstSeen: `${remembersLease} −Infinity, since the time of the last change is unknown.`
    }
  },
  "controller.sync": {
    terms: {
      "the planned work is over": `context.inBatch is 0, context.victims is empty, and either context.remaining is 0 or
        context.refused is positive.`,
      "a tolerated failure": `A sync.failed without event.subresource, whose event.verb is "create" with event.resource
        "serviceaccounts" and event.reason "AlreadyExists"; or "patch" with the reason "Invalid"; or "update" with the
        resource "replicasets".`,
      "a counted failure": `A sync.failed that is not a tolerated failure. Also excepted: event.reason "NotFound",
        unless event.verb is "create" or event.subresource is "status"; and "NamespaceTerminating" for a "create".`
    },
    guards: {
      isBehind: "The cache is behind an earlier write: event.wrote exceeds event.shown.",
      isClaim: `The write adopts or releases an object: event.verb is "patch", event.uid is present, and
        event.subresource is not "status".`,
      actsItself: "event.acts is true.",
      onlyReports: "event.reports is true, event.acts is false, and event.deletes has no duplicates.",
      onlyWorks: `event.reports and event.acts are false, event.creates plus the length of event.deletes is positive,
        and event.deletes has no duplicates.`,
      startsSlowly: `context.inBatch and context.refused are 0, and context.victims is empty. event.size is twice
        context.batchSize, or context.limits.slowStartInitialBatch if that is 0, up to context.remaining.`,
      isCreation: `event.verb is "create", and context.inBatch is positive.`,
      isDeletion: `event.verb is "delete", and context.victims contains event.uid.`,
      isReport: `${isStatus}, and the planned work is over.`,
      triesAgain: `${isStatus}, and context.tries ≤ context.limits.statusUpdateRetries.`,
      outcomeMatchesResponses: `The planned work is over. If event.outcome is "done", context.failures is 0. Otherwise
        context.failures + context.tolerated is positive.`,
      reportsFailures: `${isStatus}, the planned work is over, and context.failures is positive.`,
      needsNoReport: `event.outcome is "failed", the planned work is over, and context.failures is positive.`,
      isFailed: `event.outcome is "failed".`,
      failsIfAWriteFailed: `event.outcome is "failed", or context.failures is 0.`
    },
    actions: {
      plan: "Sets context.remaining to event.creates, and context.victims to event.deletes.",
      startBatch: "Sets context.inBatch and context.batchSize to event.size, and subtracts it from context.remaining.",
      answerCreation: `Subtracts 1 from context.inBatch. Adds 1 to context.failures for a counted failure, to
        context.tolerated for a tolerated failure, and to context.refused for any sync.failed whose event.reason is not
        "NamespaceTerminating".`,
      answerDeletion: "Removes event.uid from context.victims. Adds 1 to context.failures for a counted failure.",
      answer: "Adds 1 to context.failures for a counted failure.",
      tryStatus: "Adds 1 to context.tries.",
      answerAct: `Adds 1 to context.failures for a counted failure, unless ${isStatus} or event.reason is "Conflict" or
        "AlreadyExists".`
    }
  },
  "controller.expectations": {
    guards: {
      expectsSomething: "event.creates + event.deletes is positive.",
      waitedLong: "event.clock_ms − context.since_ms ≥ context.limits.expectationsTimeout_ms."
    },
    actions: { begin: stamps("since_ms") }
  }
}
