/** Describes the guards and actions of the scheduler, the controller managers, and the controllers' own charts. */
import { type ByChart, copies, each, stamps } from "#properties/harness/check/guard-descriptions/texts.ts"

const isNotRunning = "The controller starts once: context.running does not contain event.controller."
const run = "Appends event.controller to context.running."
const isNextAttempt = "event.attempts is context.attempts + 1"
const isUnschedulable = `event.reason is "unschedulable", event.failures is context.unschedulable + 1`
const isThisPod = "event.uid equals context.uid"
const silentFor = (limit: string): string => `context.silentSince_ms is present, and event.clock_ms −
  context.silentSince_ms + clockGrain_ms ≥ context.limits.${limit}`
const taint = (key: string): string => `event.key is "node.kubernetes.io/${key}"`
const quarantineIsOver = "event.clock_ms − context.since_ms ≥ context.limits.quarantine_ms"
const hasNoLiveOwner = "event.solid is 0, event.dangling + event.waiting is positive"

export const controlPlane: ByChart = {
  "controller-manager.process": {
    guards: {
      isNewer: "event.incarnation exceeds context.incarnation.",
      isSameIncarnation: "event.incarnation equals context.incarnation.",
      isFirst: isNotRunning
    },
    actions: {
      start: `${copies("incarnation")} Empties context.running.`, recordIncarnation: copies("incarnation"), run
    }
  },
  "cloud-controller-manager.process": { guards: { isFirst: isNotRunning }, actions: { run } },
  "scheduler.queuePod": {
    guards: {
      isGated: "The pod has scheduling gates: event.gated is true.",
      isNextAttempt: `${isNextAttempt}.`,
      mayPopEarly: `${isNextAttempt}, and the back-off does not follow an error: context.reason is "unschedulable".`,
      isError: `event.reason is "error", and event.failures is context.errors + 1.`,
      isWoken: `${isUnschedulable}, and event.woken is true.`,
      isUnschedulable: `${isUnschedulable}, event.woken is false, and event.plugins is not empty.`,
      backoffIsOver: "event.clock_ms ≥ context.backoffUntil_ms.",
      mayBeActivated: `event.backingOff is not true. Either event.clock_ms ≥ context.backoffUntil_ms, or
        event.backingOff is present and event.by is "preemptionEnded".`,
      mayBeBackingOff: `event.backingOff is true or absent, and event.clock_ms < context.backoffUntil_ms +
        context.limits.backoffOrderingWindow_ms.`,
      stayedTooLong: "event.clock_ms − context.returned_ms ≥ context.limits.unschedulableStay_ms_max."
    },
    actions: {
      attempt: "Adds 1 to context.attempts.",
      fail: `If event.reason is "error", adds 1 to context.errors. Otherwise adds 1 to context.unschedulable and sets
        context.errors to 0. Sets context.reason to event.reason, and context.returned_ms to event.clock_ms. With N the
        count that rose, sets context.backoffUntil_ms to event.clock_ms + min(context.limits.podInitialBackoff_ms ×
        2^(N − 1), context.limits.podMaxBackoff_ms).`
    }
  },
  "scheduler.cachePod": {
    guards: {
      sameNode: "event.node equals context.node.",
      otherNode: "event.from equals context.node, and event.node differs from it.",
      takesPlace: `The pod takes one place on its node: the entry "pods" of event.requests is 1.`
    },
    actions: { count: copies("node") }
  },
  "scheduler.cacheNode": {
    terms: {
      "the filters' input": `The JSON text, without spaces, of the array of event.allocatable, event.unschedulable,
        event.taints and event.labels, in which each of the two maps is a sorted array of "key=value".`
    },
    guards: {
      isNewer: "event.revision exceeds context.revision.",
      isNewerAndLooksDifferent: `event.revision exceeds context.revision, and the filters' input differs from
        context.picture.`
    },
    actions: {
      read: `For schedulerNode.changed, sets context.picture to the filters' input and context.revision to
        event.revision. For a removal, sets context.picture to "".`
    }
  },
  "scheduler.cycle": {
    guards: {
      isThisPod: `${isThisPod}.`,
      isFeasible: `${isThisPod}, event.node is not empty, and event.feasible is between 1 and event.evaluated.`,
      wasRefusedByAll: `${isThisPod}, and the counts in event.refused add up to event.nodes.`
    },
    actions: { begin: copies("uid") }
  },
  "scheduler.binding": {
    guards: { sameNode: "event.node equals context.node." }, actions: { remember: copies("node") }
  },
  "scheduler.nomination": { actions: { keep: copies("node") } },
  "scheduler.preemption": {
    guards: {
      makesRoom: `event.node and event.victims are not empty, and event.violations is at most the number of victims.`
    },
    actions: { begin: "Sets context.victims to the length of event.victims." }
  },
  "garbage-collector.dependent": {
    guards: {
      isOwned: "Every owner exists: event.solid is positive, and event.dangling + event.waiting is 0.",
      isPartlyOwned: "event.solid is positive, and so is event.dangling + event.waiting.",
      isAwaitedAndHasDependents: `${hasNoLiveOwner}, and both event.waiting and event.dependents are positive.`,
      hasNoLiveOwner: `${hasNoLiveOwner}, and event.waiting or event.dependents is 0.`,
      isInTheForeground: `event.policy is "Foreground".`,
      isDeleted: "Always true: the deletion may have any event.policy."
    }
  },
  "garbage-collector.release": {
    guards: {
      hasBlockingDependents: "Dependents block the owner's deletion: event.dependents is not 0.",
      isFree: "No dependent blocks the owner's deletion: event.dependents is 0."
    }
  },
  "node-group.group": {
    guards: {
      isNeeded: "event.by is positive, and at most event.pods.",
      waitedLong: `The back-off is over: event.clock_ms − context.since_ms ≥ min(backoff_ms × 2^(context.failures − 1),
        backoff_ms_max) − 2.`
    },
    actions: { fail: `Adds 1 to context.failures. ${stamps("since_ms")}`, prolong: stamps("since_ms") }
  },
  "node-group.node": {
    guards: { wasIdleLong: "event.clock_ms − context.since_ms ≥ unneeded_ms − 2." },
    actions: { begin: stamps("since_ms") }
  },
  "node-lifecycle.nodeHealth": {
    guards: {
      ...each({ hasNoReady: "none", isReadyTrue: "True", isReadyFalse: "False", isReadyUnknown: "Unknown" },
        (ready) => `event.ready is "${ready}".`),
      graceIsOver: `event.reason is "NodeStatusUnknown", ${silentFor("nodeMonitorGracePeriod_ms")}. The same bound
        holds from context.seenAt_ms.`,
      startupGraceIsOver: `event.reason is "NodeStatusNeverUpdated", ${silentFor("nodeStartupGracePeriod_ms")}.`,
      marksSome: "event.pods is positive, and event.began_ms ≤ event.clock_ms.",
      marksLate: `The marking was in progress when the Node recovered: event.pods is positive, context.heardAgainAt_ms
        is present, and event.began_ms ≤ context.heardAgainAt_ms.`
    },
    actions: {
      rememberFirstSeen: stamps("seenAt_ms"),
      rememberLate: `Sets context.silentSince_ms to event.clock_ms − event.silent_ms, whose default is
        context.limits.lateHeartbeat_ms + context.limits.nodeMonitorPeriod_ms.`,
      forgetLate: "Removes context.silentSince_ms.", rememberRecovery: stamps("heardAgainAt_ms")
    }
  },
  "node-lifecycle.taint": {
    guards: {
      ...each({ isNotReady: "not-ready", isUnreachable: "unreachable", becomesNotReady: "not-ready",
        becomesUnreachable: "unreachable" }, (key) => `${taint(key)}.`),
      ...each({ isNotReadyLate: "not-ready", isUnreachableLate: "unreachable" },
        (key) => `${taint(key)}, and the write raced with a change that made it unnecessary: event.late is true.`),
      isDisrupted: `event.ready is "False" or "Unknown".`,
      isLeftover: `event.why is "seen".`
    }
  },
  "node-lifecycle.zone": {
    terms: {
      "partly disrupted": `event.notReady ≥ context.limits.unhealthyZoneNodes_min, and event.notReady / (event.ready +
        event.notReady) ≥ context.limits.unhealthyZoneThreshold.`,
      "the bucket's tokens": `min(context.limits.evictionBurst, context.tokens + (event.clock_ms − context.at_ms) ×
        context.rate_per_s / 1,000).`,
      "changes the rate": `Does nothing if the new rate equals context.rate_per_s. Otherwise sets context.tokens to
        context.limits.evictionBurst if both rates are positive and the bucket's tokens are at least 0.999, and
        otherwise to 0; then sets context.rate_per_s to the new rate, and context.at_ms to event.clock_ms.`
    },
    guards: {
      isNormal: `event.to is "normal", the zone is not partly disrupted, and either event.ready is not 0 or
        event.notReady is 0.`,
      isPartial: `event.to is "partial", event.ready is positive, and the zone is partly disrupted.`,
      isFull: `event.to is "full", event.ready is 0, and event.notReady is positive.`,
      isAllLost: "event.notReady is positive.",
      hasToken: "The rate limit allows an eviction: the bucket's tokens are at least 0.999."
    },
    actions: {
      begin: `Sets context.tokens to context.limits.evictionBurst. ${stamps("at_ms")}`,
      takeToken: `Sets context.tokens to the bucket's tokens − 1, but not below 0. ${stamps("at_ms")}`,
      useNormalRate: "Changes the rate to context.limits.nodeEvictionRate_per_s.",
      usePartialRate: `Changes the rate to context.limits.secondaryNodeEvictionRate_per_s if event.ready +
        event.notReady exceeds context.limits.largeClusterThreshold, and otherwise to 0.`,
      stop: "Changes the rate to 0."
    }
  },
  "node-lifecycle.evictionTimer": {
    guards: {
      isTolerated: "The pod tolerates the taint for some time: event.seconds is positive.",
      isNotTolerated: `event.why is "not tolerated".`,
      timeIsOver: `event.why is "time over", and event.clock_ms − context.since_ms + clockGrain_ms ≥ context.seconds ×
        1,000.`
    },
    actions: { startTimer: `${stamps("since_ms")} ${copies("seconds")}` }
  },
  "pod-gc.node": {
    guards: {
      isMissing: `event.isMissing is true, and the quarantine is over: ${quarantineIsOver}.`,
      isThere: `event.isMissing is false, and the quarantine is over: ${quarantineIsOver}.`
    },
    actions: { begin: stamps("since_ms") }
  },
  "pod-gc.pod": {
    terms: {
      "the reason fits": `If event.reason is "terminated", event.phase is "Succeeded" or "Failed". Otherwise event.node
        is not empty exactly if event.reason is "orphaned".`
    },
    guards: {
      isLive: `event.phase is neither "Succeeded" nor "Failed", and the reason fits.`,
      isTerminal: `event.phase is "Succeeded" or "Failed", and the reason fits.`
    }
  }
}
