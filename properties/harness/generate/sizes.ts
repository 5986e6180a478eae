/**
 * The size of a run. Most runs are small: they replicate only the component that their faults concern, and have few
 * workers, operations and faults. A bug rarely needs more, and a small run costs a fraction of a large one. The other
 * runs find what only shows in a crowded or long-lived cluster.
 */
import * as fc from "fast-check"
import { unmountTimeout_ms } from "#model/limits/controllers/attach-detach.ts"
import { about } from "#harness/generate/focus-areas.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import type { Swarm } from "#harness/generate/run-input.ts"

/** The swarm option of small runs. */
export const small = "run:small"
/** ASSUMED: the large runs then get about a third of a campaign's time. */
export const smallShare = 0.9

/** The options that make a run expensive. A small run has them less often, unless its focus area needs them. */
export const costlyInSmallRuns: ReadonlyMap<string, number> = new Map([
  ["run:cloud", 0.3], ["run:storage", 0.3], ["run:longRun", 0.2], ["run:manyWorkers", 0],
  ["scenario:lostNode", 0.3], ["scenario:zoneOutage", 0.5], ["scenario:elections", 0.3]
]) // ASSUMED: factors on their probabilities.

export interface Size {
  readonly etcds: fc.Arbitrary<number>
  readonly apiServers: fc.Arbitrary<number>
  /** Of the schedulers, and separately of the controller managers. */
  readonly instances: fc.Arbitrary<number>
  readonly workers: fc.Arbitrary<number>
  /** The length of the safety phase. */
  readonly safety_ms: fc.Arbitrary<number>
  /** Upper bounds on the numbers of operations, initial objects of a kind, single faults and interruptions of work. */
  readonly operations: number
  readonly initialObjects: number
  readonly faults: number
  readonly interruptions: number
  /** The initial objects are created within this time. */
  readonly beginning_ms: number
  /** The time to elect leaders and start the first pods. */
  readonly faultFreeStart_ms: number
  /** The most contested steps over which the task-order choices are spread. */
  readonly contested: number
}

const hasScenario = (on: Swarm, kinds: ReadonlyArray<string>): boolean =>
  on.has("run:faults") && kinds.some((kind) => on.has(`scenario:${kind}`))
const losesNodes = (on: Swarm): boolean => on.has("scenario:lostNode") || on.has("scenario:zoneOutage")
const isPeriodic = (on: Swarm): boolean => on.has(about("cronjobs")) || on.has(about("autoscalers"))

/** True of long runs about volumes. They must last until volumes are force-detached from unresponsive nodes. */
const takesVolumes = (on: Swarm): boolean => on.has("run:longRun") && on.has(about("volumes"))
const takingVolumes_ms = unmountTimeout_ms + 90_000 // ASSUMED: the time for a pod to start and be deleted.

/**
 * Runs with lost nodes last until the controllers react, runs about CronJobs and autoscalers span several of their
 * periods, and long runs reach the default eviction time and the longest back-offs. All numbers are ASSUMED.
 */
const largeSize = (on: Swarm): Size => ({
  etcds: fc.constantFrom(3, 3, 3, 3, 1, 5), apiServers: fc.constantFrom(2, 2, 2, 1, 3),
  instances: fc.constantFrom(2, 2, 1),
  workers: fc.oneof({ weight: 1, arbitrary: fc.constant(1) },
    { weight: 5, arbitrary: fc.integer({ min: 2, max: on.has("run:manyWorkers") ? 10 : 4 }) }),
  safety_ms: on.has("run:longRun") ? logUniform(takesVolumes(on) ? takingVolumes_ms : 300_000, 1_000_000)
    : losesNodes(on) ? logUniform(100_000, 360_000)
    : isPeriodic(on) ? logUniform(100_000, 300_000) : logUniform(30_000, 300_000),
  operations: 60, initialObjects: 5, faults: 25, interruptions: 3,
  beginning_ms: 15_000, faultFreeStart_ms: 20_000, contested: 100_000
})

/** The scenarios that need several etcd members or API servers, and those in which a standby matters most. */
const ofMembers = ["elections", "isolatedMember", "splitAndRestart", "weather", "fallsBehind"]
const ofServers = ["fallsBehind", "timeTravel", "flapping", "upgrade"]
const ofLeaders = ["longPause", "isolatedMember", "splitAndRestart", "upgrade"]
/** The focus areas in which pods move between nodes. */
const ofNodes = ["nodes", "outages", "evictions", "daemonsets", "volumes", "balancers"] as const

export const isAboutLeaders = (on: Swarm): boolean => hasScenario(on, ofLeaders)

/** One instance, but `several` in one run of `oneIn`. */
const mostlyOne = (several: number, oneIn: number): fc.Arbitrary<number> =>
  fc.nat(oneIn - 1).map((draw) => draw === 0 ? several : 1)

/** All numbers are ASSUMED. */
const smallSize = (on: Swarm): Size => ({
  etcds: on.has(about("elections")) ? fc.constantFrom(3, 5)
    : hasScenario(on, ofMembers) ? fc.constantFrom(3, 3, 3, 3, 5) : mostlyOne(3, 12),
  apiServers: hasScenario(on, ofServers) ? fc.constant(2) : mostlyOne(2, 8),
  instances: mostlyOne(2, isAboutLeaders(on) ? 2 : 10),
  workers: losesNodes(on) || ofNodes.some((area) => on.has(about(area))) ? fc.constantFrom(2, 2, 3)
    : fc.constantFrom(1, 1, 2),
  safety_ms: on.has("run:longRun") ? logUniform(takesVolumes(on) ? takingVolumes_ms : 300_000, 600_000)
    : losesNodes(on) || isPeriodic(on) ? logUniform(70_000, 150_000) : logUniform(15_000, 60_000),
  operations: 12, initialObjects: 2, faults: 9, interruptions: 1,
  beginning_ms: 6_000, faultFreeStart_ms: 8_000, contested: 10_000
})

export const sizeIn = (on: Swarm): Size => on.has(small) ? smallSize(on) : largeSize(on)
