/** Describes the guards and actions of machines, the network, storage and the cloud. */
import { type ByChart, copies, each, stamps } from "#properties/harness/check/guard-descriptions/texts.ts"

const lasted = (bounds: string): string =>
  `event.clock_ms − context.since_ms is within the bounds context.limits.${bounds}, with a tolerance of 2 ms`
const timedOut = (limit: string): string =>
  `event.clock_ms − context.since_ms equals context.limits.${limit}, with a tolerance of 2 ms`
const stoppedInTime = "event.clock_ms − context.since_ms is between −2 and context.limits.shutdown_ms_max + 2"
const bmcActs = `the BMC responds (context.bmcAnswers), and event.clock_ms − context.since_ms ≥
  context.limits.bmcCommand_ms_min − 2`
const mounted = "context.mounts contains the mount"

export const infrastructure: ByChart = {
  "hardware.machine": {
    guards: {
      isNew: "The machine has never booted: context.bootId is empty.",
      bmcHadTimeToStart: `The BMC had time to start: event.clock_ms − context.bmc_ms ≥
        context.limits.bmcStart_ms_min − 2.`,
      bmcResetLasted: `event.clock_ms − context.bmc_ms is within the bounds context.limits.bmcReset_ms, with a
        tolerance of 2 ms.`,
      bmcSwitchesOn: `The machine is cool (context.hot_ms is Infinity), ${bmcActs}.`,
      bmcResets: `event.by is "bmc", ${bmcActs}.`,
      watchdogTimedOut: `event.by is "watchdog", and ${timedOut("watchdogTimeout_ms")}.`,
      isOfTheMains: "The mains failed: event.by is absent.",
      isLawfulLoss: `event.by is absent or "host"; or it is "heat", and event.clock_ms − context.hot_ms ≥
        context.limits.trip_ms_min − 2; or it is "bmc", context.bmcAnswers is true, and event.clock_ms −
        context.asked_ms ≥ context.limits.softOffTimeout_ms − 2.`,
      wasAskedToStop: `A soft power-off was requested (context.asked_ms is not Infinity), and ${stoppedInTime}.`,
      oneIsLeft: "One power supply works: event.delivering is 1.",
      bothDeliver: "Both power supplies work: event.delivering is 2.",
      postLasted: `The self-test took its time: ${lasted("post_ms")}.`,
      bootLoaderLastedAndBootIdIsNew: `event.bootId is not empty and differs from context.bootId. event.machineId is
        not empty, and equals context.machineId unless that is empty. ${lasted("bootLoader_ms")}.`,
      kernelLasted: `The kernel's startup took its time: ${lasted("kernel_ms")}.`,
      unitsLasted: `The units' startup took its time: ${lasted("units_ms")}.`,
      panicTimedOut: `The panic timeout is over: ${timedOut("panicTimeout_ms")}.`,
      unitsStoppedInTime: `The host reset itself (event.by is absent), and ${stoppedInTime}.`,
      ...each({ becameTooWarm: "throttled", cooledDown: "ok" }, (cpu) => `event.cpu is "${cpu}".`),
      ...each({ becameUp: "up", becameDown: "down", becameRxOnly: "rxOnly", becameTxOnly: "txOnly",
        beganToFlap: "flapping" }, (nic) => `event.nic is "${nic}".`),
      ...each({ becameOk: "ok", becameSlow: "slow", becameFull: "full", becameReadonly: "readonly",
        becameFaulty: "io" }, (disk) => `event.disk is "${disk}".`),
      ...each({ areSound: "ok", areCorrected: "corrected", areLost: "uncorrected" },
        (dimms) => `event.dimms is "${dimms}".`),
      ...each({ memoryRunsLow: "memory", spaceRunsLow: "disk", pidsRunLow: "pid" },
        (resource) => `event.resource is "${resource}", and event.present is true.`),
      ...each({ memoryIsFreed: "memory", spaceIsFreed: "disk", pidsAreFreed: "pid" },
        (resource) => `event.resource is "${resource}", and event.present is false.`),
      rateIsRight: "The clock runs at the correct rate: event.rate is 1.",
      rateIsAnotherWrongOne: "event.rate is positive, is not 1, and differs from context.rate.",
      jumps: "event.by_ms is not 0."
    },
    actions: {
      noteTime: stamps("since_ms"),
      noteBoot: `${copies("bootId", "machineId")} ${stamps("since_ms")}`,
      noteStart: "Sets context.since_ms to event.clock_ms, and context.asked_ms to Infinity.",
      noteBmc: `Sets context.bmc_ms to event.clock_ms, and context.bmcAnswers to whether the event is
        machine.bmcStarted.`,
      noteAsked: stamps("asked_ms"),
      noteWarmth: `Sets context.hot_ms to Infinity if event.cpu is "ok", and otherwise to event.clock_ms.`,
      noteRate: copies("rate"),
      replaceDisk: `Sets context.machineId to "".`
    }
  },
  "hardware.process": {
    guards: {
      isTheNextIncarnation: "event.process equals event.entity, and event.incarnation is context.incarnation + 1.",
      endedInTime: `The process ended within its stop timeout: event.clock_ms − context.terminatingSince_ms ≤
        context.stopTimeout_ms + 2.`,
      saysWhy: "event.reason is not empty."
    },
    actions: { noteIncarnation: copies("incarnation"), noteTerminating: stamps("terminatingSince_ms") }
  },
  "hardware.virtualMachine": {
    guards: {
      isElsewhereSoon: `event.host differs from context.host, and the pause was short: event.clock_ms −
        context.paused_ms ≤ migrationPause_ms_max + 2.`,
      isElsewhere: "event.host differs from context.host.",
      noticeIsOver: "The notice period is over: event.clock_ms ≥ context.ends_ms − 2."
    },
    actions: { notePlace: copies("host"), notePause: stamps("paused_ms"),
      noteNotice: "Sets context.ends_ms to event.clock_ms + event.notice_ms." }
  },
  "node-network.connection": {
    guards: {
      isBackend: `event.ip and event.port, joined by ":", equal context.backend.`,
      isByMachine: `event.by is "machine".`,
      isToFirst: `The SYN was retransmitted before the refusal of the first one arrived: context.went_ms ≥
        context.sent_ms + the first of synRetries_ms − 1.`,
      isOverdue: "The client's timeout is over: event.clock_ms ≥ context.sent_ms + context.timeout_ms − 1."
    },
    actions: {
      rememberSending: `Sets context.timeout_ms to event.timeout_ms, context.sent_ms to event.clock_ms, and
        context.backend to event.to and event.port, joined by ":".`,
      rememberBackend: `Sets context.backend to event.ip and event.port, joined by ":". ${stamps("went_ms")}`,
      rememberArrival: stamps("went_ms")
    }
  },
  "storage.volume": {
    terms: { "the mount": "event.node, event.podUid and event.volume, joined by spaces." },
    guards: {
      isElsewhere: "context.nodes does not contain event.node.",
      isItsNode: "context.nodes contains event.node.",
      leavesOne: "context.nodes has two elements, and contains event.node.",
      isAttached: "context.nodes contains event.node, and context.mounts does not contain the mount.",
      wasMounted: `${mounted}.`,
      findsAll: `${mounted}, and event.records equals context.records.`,
      addsOne: `${mounted}, and event.records is context.records + 1.`
    },
    actions: {
      attach: "Appends event.node to context.nodes.", detach: "Removes event.node from context.nodes.",
      mount: "Appends the mount to context.mounts.", unmount: "Removes the mount from context.mounts.",
      write: copies("records")
    }
  },
  "storage.directory": {
    guards: { findsAll: "event.records equals context.records.", addsOne: "event.records is context.records + 1." },
    actions: { write: copies("records") }
  },
  "storage.files": {
    guards: { isNews: "event.content differs from context.content, which is absent at first." },
    actions: { remember: copies("content") }
  },
  "cloud-provider.balancer": {
    guards: { keepsItsAddress: "event.ip equals context.ip." },
    actions: { noteAddress: copies("ip") }
  },
  "cloud-provider.balancerHost": {
    guards: {
      passed: "The health check passed: event.passed is true.",
      isUp: "event.passed is true, and context.contrary + 1 equals healthyThreshold.",
      isDown: "event.passed is false, and context.contrary + 1 equals unhealthyThreshold."
    },
    actions: { count: "Adds 1 to context.contrary, the number of consecutive checks that contradict the state." }
  },
  "cloud-provider.instance": {
    guards: {
      tookItsTime: "event.clock_ms − context.requested_ms is between provision_ms_min − 2 and provision_ms_max + 2."
    },
    actions: { noteRequest: stamps("requested_ms") }
  },
  "cloud-provider.group": {
    guards: {
      fits: "event.size is at most event.size_max.",
      asksForMore: "event.size exceeds context.members, and is at most context.size_max.",
      asksForNoMore: "event.size equals context.members.",
      isTheLast: "One instance is missing: context.members is context.size − 1."
    },
    actions: {
      begin: "Sets context.size and context.members to event.size, and context.size_max to event.size_max.",
      resize: copies("size"), grow: "Adds 1 to context.members.", lose: "Subtracts 1 from context.members.",
      shrink: "Subtracts 1 from context.members and from context.size."
    }
  }
}
