/** Describes the guards and actions of the container runtime, the kubelet and kube-proxy. */
import { type ByChart, copies, each, stamps } from "#properties/harness/check/guard-descriptions/texts.ts"

const isPast = (field: string): string => `event.${field} ≤ event.clock_ms + 1`
const reportIsDue = `either event.changed is true or the periodic report may be due: event.clock_ms ≥
  context.posted_ms + context.limits.nodeStatusReportFrequency_ms × (1 − nodeStatusReportJitter) − 1`
const isStep = (limit: string): string => `event.delay_ms is context.limits.${limit}_max_ms, or a smaller value that
  is context.limits.${limit}_ms doubled zero or more times`
const isLastFailure = "context.row + 1 ≥ context.failureThreshold"
const syncAfter = (period: string): string => `If event.forced is true, event.full is true. Otherwise the sync is of the
  right kind, and ${period}`
const sinceLastSync = (limit: string): string =>
  `event.clock_ms + clockGrain_ms ≥ context.ended_ms + context.limits.${limit}`

export const node: ByChart = {
  "container-runtime.sandbox": {
    guards: { stopWasForgotten: "The sandbox was found stopped after a reboot: event.lost is true." }
  },
  "container-runtime.container": {
    terms: {
      "ends by itself": `event.reason is "exited", and the kind of context.program is neither "server" nor "stubborn".
        event.exitCode is 1 for a "crasher", and otherwise the program's exitCode (default 0). event.finished_ms ≥
        context.started_ms + the program's run_ms (default 0) − 1.`,
      "ends by SIGTERM": `event.reason is "exited", and the kind of context.program is not "stubborn". For a "server",
        event.exitCode is the program's exitCode (default 0), and event.finished_ms ≥ context.sigterm_ms − 1 + the
        program's stop_ms (default context.limits.serverStop_ms). For any other kind, event.exitCode is
        sigtermExitCode, and event.finished_ms ≥ context.sigterm_ms − 1.`,
      "ends by force": `event.reason is "unknown" and event.exitCode is unknownExitCode; or event.reason is "killed"
        and event.exitCode is sigkillExitCode; or event.reason is "oomKilled", event.exitCode is sigkillExitCode, the
        program holds some memory, and either event.byNode is true or that memory reaches context.memoryLimit. In MiB,
        context.program holds memory_mib + leaks_mib × (event.finished_ms − context.started_ms + 1) / 60,000.`
    },
    guards: {
      graceIsLawful: "event.grace_ms is at least context.limits.stopGrace_min_ms.",
      graceIsOver: "The grace period is over: event.clock_ms ≥ context.killNotBefore_ms − 1.",
      endIsLawfulRunning: `The container ends by itself or ends by force, and ${isPast("finished_ms")}.`,
      endIsLawfulStopping: `The container ends by SIGTERM, ends by itself or ends by force, and
        ${isPast("finished_ms")}.`,
      endPrecedesKill: `The container exited before SIGKILL reached it: event.reason is not "killed", it ends by
        SIGTERM, ends by itself or ends by force, and ${isPast("finished_ms")}.`,
      endIsByKill: `event.reason is "killed", event.exitCode is sigkillExitCode, and event.signal is 9.`,
      endIsUnknown: `event.reason is "unknown", and event.exitCode is unknownExitCode.`,
      endsUnstarted: `event.reason is "unknown" and event.exitCode is unknownExitCode; or the start failed:
        event.reason is "exited" and event.exitCode is startErrorExitCode.`
    },
    actions: {
      rememberProgram: `${copies("program", "memoryLimit")} An absent limit is Infinity.`,
      rememberStart: `${stamps("started_ms")} If event.portTaken is present, sets context.program to one of kind "job"
        with exitCode 1.`,
      rememberFirstStop: stamps("sigterm_ms"),
      rememberGrace: "Sets context.killNotBefore_ms to event.clock_ms + event.grace_ms.",
      rememberShorterGrace: "Lowers context.killNotBefore_ms to event.clock_ms + event.grace_ms, if that is earlier."
    }
  },
  "kubelet.podWorker": {
    terms: { terminal: `The phases "Succeeded" and "Failed".` },
    guards: {
      hasVictims: "event.victims is not empty.",
      graceIsShorter: "event.grace_s is less than context.grace_s.",
      graceIsLawful: "event.grace_s is at least context.limits.podGrace_min_s.",
      isForeign: `The pod is a leftover in the runtime: event.reason is not "removed", and event.grace_s is at least
        context.limits.podGrace_min_s.`,
      phaseIsLive: `If event.phase is terminal, another component set it: it equals event.shown. Otherwise event.shown
        is absent.`,
      phaseIsFinal: `Unless context.posted is empty, event.phase equals it and event.ready is false. If event.phase is
        terminal, event.ready is false.`,
      mayBeDeleted: `event.uid equals event.entity. event.phase is terminal, and equals context.posted unless that is
        empty.`
    },
    actions: {
      rememberGrace: copies("grace_s"), rememberPhase: "Sets context.posted to event.phase, if that is terminal."
    }
  },
  "kubelet.initialisation": {
    guards: {
      hasSome: "The pod has init containers: event.names is not empty.",
      isInNewSandbox: "event.names is not empty, and event.attempt exceeds context.attempt (0 if absent).",
      isNext: "event.name is the first of context.left, and others follow it.",
      isLast: "event.name is the only element of context.left."
    },
    actions: {
      rememberNames: "Sets context.left to event.names, and context.attempt to event.attempt.",
      advance: "Removes the first element of context.left."
    }
  },
  "kubelet.container": {
    terms: {
      "the restart delay": `0 if context.finished_ms − context.backOffSince_ms exceeds
        context.limits.crashLoopReset_ms, and otherwise context.backOff_ms.`,
      "the next pull delay": `context.limits.imagePullBackOff_ms if context.pullBackOff_ms is 0, or if event.clock_ms −
        context.pullFailed_ms exceeds twice context.limits.imagePullBackOff_max_ms. Otherwise twice
        context.pullBackOff_ms, up to that maximum.`
    },
    guards: {
      isFirstStart: `event.restartCount is not negative, and ${isPast("decided_ms")}.`,
      mayRestart: `event.id differs from context.id, event.restartCount exceeds context.restartCount, and
        ${isPast("decided_ms")}. The policy allows it: event.policy is "Always"; or event.changed or event.uncounted is
        true; or event.policy is "OnFailure" and either context.exitCode is not 0 or event.condemned or event.renewed
        is true. Unless event.uncounted, event.condemned or event.changed is true, event.decided_ms ≥
        context.finished_ms + the restart delay − 1.`,
      foundRunning: "event.running is true.",
      foundExited: `event.running is false, event.finished_ms is present, and ${isPast("finished_ms")}.`,
      foundOver: `Another container started and exited while the runtime was unreachable: event.id differs from
        context.id, event.restartCount ≥ context.restartCount, event.running is false, event.finished_ms is present,
        and ${isPast("finished_ms")}.`,
      isTheSame: `event.id equals context.id, and ${isPast("finished_ms")}.`,
      backOffIsLawful: `event.delay_ms is at least the restart delay. ${isStep("crashLoopBackOff")}.`,
      backOffGrew: `event.delay_ms exceeds context.backOff_ms. ${isStep("crashLoopBackOff")}.`,
      pullBackOffIsLawful: `${isStep("imagePullBackOff")}. If event.image equals context.image, event.delay_ms is at
        least the next pull delay, and event.clock_ms ≥ context.pullFailed_ms + context.pullBackOff_ms − 1.`
    },
    actions: {
      rememberStart: "Sets context.id to event.id, and raises context.restartCount to event.restartCount.",
      rememberBackOff: `Does nothing if event.uncounted or event.condemned is true. Otherwise, if event.changed is
        true, sets context.backOff_ms to 0. Otherwise sets context.backOff_ms to twice the restart delay, up to
        context.limits.crashLoopBackOff_max_ms, or to context.limits.crashLoopBackOff_ms if that delay is 0; and sets
        context.backOffSince_ms to event.decided_ms.`,
      rememberFound: `${copies("id", "restartCount", "exitCode", "finished_ms")} An absent number is 0.`,
      rememberExit: copies("exitCode", "finished_ms"),
      rememberDelay: "Raises context.backOff_ms to event.delay_ms, if that is longer.",
      rememberPullFailure: `Sets context.image to event.image, context.pullFailed_ms to event.clock_ms, and
        context.pullBackOff_ms to event.delay_ms.`
    }
  },
  "kubelet.probe": {
    terms: {
      "a new container": `event.id differs from context.id. event.carried is absent or 0; or it is positive, context.id
        is not empty, and it is at most event.successThreshold − 1 if event.kind is "readiness", and otherwise at most
        context.row.`,
      "for this container": `event.id equals context.id, and event.asked_ms is between context.notBefore_ms and
        event.clock_ms + 1.`,
      "on schedule": `context.row is 0, or event.asked_ms ≥ context.rowSince_ms + context.row × context.period_ms −
        max(0, context.timeout_ms − context.period_ms) − 1.`
    },
    guards: {
      hadPassed: `Probing begins for a new container, event.kind is "startup", and event.stays is true.`,
      isToStart: `Probing begins for a new container, event.kind is "startup", and event.stays is not true.`,
      isTakenForWell: `Probing begins for a new container, and event.kind is "liveness", or it is "readiness" and
        event.stays is true.`,
      isNotReadyYet: `Probing begins for a new container, event.kind is "readiness", and event.stays is not true.`,
      failureCounts: `The probe ran for this container and on schedule, and context.row + 1 <
        context.failureThreshold.`,
      condemns: `The probe ran for this container and on schedule, context.kind is not "readiness", and
        ${isLastFailure}.`,
      becomesUnready: `The probe ran for this container and on schedule, context.kind is "readiness", and
        ${isLastFailure}.`,
      successCounts: "The probe ran for this container, and context.row + 1 < context.successThreshold.",
      succeeds: "The probe ran for this container, and context.row + 1 ≥ context.successThreshold.",
      ...each({ endsRowOfFailures: "failures", endsRowOfSuccesses: "successes" },
        (outcomes) => `The probe ran for this container, and follows ${outcomes}: context.row is positive.`)
    },
    actions: {
      rememberRun: `${copies("id", "kind", "period_ms", "timeout_ms", "successThreshold", "failureThreshold")} Sets
        context.notBefore_ms to event.started_ms + event.delay_ms − 1,000, context.row to event.carried (0 if absent),
        and context.rowSince_ms to 0 if context.row is then 0, and otherwise to −Infinity.`,
      countOutcome: `If context.row is 0, sets context.rowSince_ms to event.asked_ms, less context.period_ms if
        context.resumed_ms ≥ event.asked_ms − 1. Then adds 1 to context.row.`,
      rememberResumption: stamps("resumed_ms")
    }
  },
  "kubelet.nodeStatus": {
    guards: {
      isReady: "event.ready is true.", isNotReady: "event.ready is false.",
      isReadyAndDue: `event.ready is true, and ${reportIsDue}.`,
      isNotReadyAndDue: `event.ready is false, and ${reportIsDue}.`
    },
    actions: { rememberPost: stamps("posted_ms") }
  },
  "kubelet.shortage": {
    guards: {
      isHard: "The hard threshold is crossed: event.isHard is true.",
      isSoft: "Only the soft threshold is crossed: event.isHard is false.",
      graceIsOver: "The grace period is over: event.clock_ms ≥ context.since_ms + context.limits.softEvictionGrace_ms.",
      isSoftWithinGrace: `event.isHard is false, and event.clock_ms < context.since_ms +
        context.limits.softEvictionGrace_ms.`,
      isForItself: "The pod is evicted because of its own volume: event.volume is present.",
      isLongAgo: `event.seen_ms ≥ context.seen_ms, and event.clock_ms ≥ event.seen_ms +
        context.limits.pressureTransitionPeriod_ms.`
    },
    actions: { rememberStart: "Sets context.since_ms and context.seen_ms to event.clock_ms." }
  },
  "kubelet.shutdown": {
    guards: { isHigher: "event.priority exceeds context.priority, and event.pods is not empty." },
    actions: { rememberPriority: copies("priority") }
  },
  "kube-proxy.proxier": {
    terms: {
      "of the right kind": `If event.full is true, a full sync is due: event.clock_ms + clockGrain_ms ≥
        context.full_ms + context.limits.fullSyncPeriod_ms. Otherwise event.clock_ms − clockGrain_ms is less than that
        sum, or event.largeCluster is true and context.full_ms is not −Infinity.`
    },
    guards: {
      hasPaused: syncAfter(`either context.isRateLimited is false or ${sinceLastSync("minSyncPeriod_ms")}.`),
      isRetry: syncAfter(`${sinceLastSync("syncPeriod_ms")}.`),
      isHourly: syncAfter(`${sinceLastSync("fullSyncPeriod_ms")}.`),
      hasWaitedTooLong: `A change has waited too long: event.clock_ms + clockGrain_ms ≥ context.waits_ms +
        context.limits.healthTimeout_ms.`
    },
    actions: {
      noteChange: "Lowers context.waits_ms to event.clock_ms, if that is earlier.",
      noteKind: `If event.full is true, sets context.full_ms to event.clock_ms. Sets context.isRateLimited to whether
        context.ended_ms is not −Infinity and event.forced is not true.`,
      noteSuccess: "Sets context.ended_ms to event.clock_ms, and context.waits_ms to Infinity.",
      noteOvertaken: "Sets context.ended_ms and context.waits_ms to event.clock_ms.",
      noteFailure: "Sets context.ended_ms to event.clock_ms, and context.full_ms to −Infinity."
    }
  }
}
