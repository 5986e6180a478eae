/**
 * Generates whole runs: topology, swarm options, operations, faults, task-order choices and phase lengths.
 *
 * Arrays use `size: "max"`, because fast-check's default gives five operations on average. Its bias is off, because it
 * makes every second length or time the minimum or the maximum. The parts have no shrinkers of their own: a run is
 * shrunk as a whole, on the expanded input (search/campaign/arbitrary.ts).
 */
import * as fc from "fast-check"
import { Random } from "#harness/generate/directed/random.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { Chance } from "#impl/sim/draws.ts"
import { deviceResources } from "#model/objects/devices.ts"
import { withGeneratedStore } from "#harness/generate/abstract-store.ts"
import { gpus } from "#harness/generate/sessions/devices.ts"
import { driverResources } from "#harness/generate/sessions/provisioning.ts"
import { programRules } from "#harness/generate/unknown-images.ts"
import { withEtcdWatches } from "#harness/generate/etcd-watches.ts"
import { single } from "#harness/generate/faults.ts"
import { targetsOf } from "#harness/generate/faults/kind.ts"
import { defined, id, logUniform } from "#harness/generate/numbers.ts"
import { operations } from "#harness/generate/operations.ts"
import { setResources } from "#harness/generate/operations/sets.ts"
import { moment, placed } from "#harness/generate/fault-timing.ts"
import { interruptedAtRareEvent, halfDone, scenario } from "#harness/generate/scenarios.ts"
import { about } from "#harness/generate/focus-areas.ts"
import { sizeIn, small } from "#harness/generate/sizes.ts"
import { features, largeOnly, swarm, type Weights } from "#harness/generate/swarm.ts"
import { sometimesWithRequestFaults } from "#harness/generate/request-faults.ts"
import { sometimesWithLongFault } from "#harness/generate/long-faults.ts"
import { trimmed } from "#harness/generate/trimmed.ts"
import { variation } from "#harness/generate/variations.ts"
import { validFaults, survivable } from "#harness/generate/fault-constraints.ts"
import type { Example } from "#harness/generate/corpus.ts"
import { openResources } from "#harness/generate/operations/open-kinds.ts"
import type { RunInput, Swarm, Topology, Worker } from "#harness/generate/run-input.ts"
import { withExistingTargets } from "#harness/generate/existing-targets.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const zones = ["zone-a", "zone-b", "zone-c"] as const
const worker = (i: number, areas: number, on: Swarm): fc.Arbitrary<Worker> =>
  fc.record({
    zone: fc.constantFrom(...zones.slice(0, areas)),
    cpu: fc.constantFrom(...on.has("run:scarcity") ? ["2", "2", "4"] : ["2", "4", "8"]),
    memory: fc.constantFrom("4Gi", "8Gi", "16Gi"),
      pods: fc.constantFrom("10", "20", "110"),
    devices: on.has(about("devices")) ? fc.integer({ min: i === 0 ? 1 : 0, max: 3 }).map(gpus) : absent
  }).map(({ devices, zone, ...capacity }) => ({ name: `worker-${i + 1}`, zone, capacity, ...devices && { devices } }))

const absent = fc.constant(undefined)

const resourcesOf = (on: Swarm): ReadonlyArray<string> | undefined => {
  const resources = [...on.has("run:openKinds") ? openResources : [], ...setResources(on),
    ...on.has(about("devices")) ? deviceResources : [],
    ...on.has("run:storage") && on.has("operation:api.session") ? driverResources : [],
    ...on.has("operation:cronJob.create") ? ["cronjobs"] : [],
    ...on.has("operation:autoscaler.create") ? ["horizontalpodautoscalers"] : []]
  return resources.length === 0 ? undefined : resources
}

export const topology = (on: Swarm, size = sizeIn(on)): fc.Arbitrary<Topology> =>
  fc.record({
    etcds: size.etcds,
    apiServers: size.apiServers,
    schedulers: size.instances,
    controllerManagers: size.instances,
    etcdCompaction_ms: on.has("run:compactions") ? fc.constantFrom(10_000, 30_000, 60_000) : absent,
    // No run has 100 pods behind one Service, so a small limit is needed to fill, empty and rebalance slices.
    endpointsPerSlice_max: on.has("run:services") ? fc.constantFrom(undefined, undefined, undefined, 2, 3) : absent,
    programs: on.has(about("programs")) ? fc.constant(programRules) : absent,
    // A run about volumes begins with claims, which the scheduler of a cluster without storage ignores.
    hasStorage: on.has("run:storage") || on.has(about("volumes")) ? fc.constant(true) : absent,
    resources: fc.constant(resourcesOf(on)),
    workers: size.workers.chain((n) => fc.integer({ min: 1, max: zones.length }).chain((areas) =>
      fc.tuple(...Array.from({ length: n }, (_, i) => worker(i, areas, on))))),
    cloud: on.has("run:cloud")
      ? fc.record({ more: fc.integer({ min: 1, max: 4 }), spare: fc.nat(6), isElastic: fc.boolean() }) : absent
  }).map(({ cloud, ...drawn }) => defined(cloud === undefined ? drawn : { ...drawn, ...cloudOf(drawn.workers, cloud) }))

/**
 * One node group per zone, with the first worker as its template. Each group may grow by `more` machines, and all
 * together by `spare`. An elastic group may also shrink.
 */
const cloudOf = (
  workers: ReadonlyArray<Worker>,
  { isElastic, more, spare }: { readonly more: number; readonly spare: number; readonly isElastic: boolean }
) => {
  const groups = [...new Set(workers.map(({ zone }) => zone))].toSorted().map((zone) => {
    const members = workers.filter((one) => one.zone === zone)
    return {
      name: zone.replace("zone", "pool"), zone, capacity: members[0]!.capacity,
      size_min: isElastic ? 1 : members.length, size_max: members.length + more
    }
  })
  return {
    workers: workers.map((one) => ({ ...one, capacity: groups.find(({ zone }) => zone === one.zone)!.capacity })),
    cloud: { groups, quota: workers.length + spare }
  }
}

/** Covers the slowest boot (180 s for a reboot with a stop timeout), plus the recovery that run.ts allows. */
export const core_ms = 320_000 // ASSUMED
/** Covers the default eviction time (50 s + 300 s), back-offs (5 min) and rate limits. */
export const healed_ms = 1_500_000 // ASSUMED
/** With a cloud, the core phase must also cover the replacement of lost machines by the autoscaler. */
const coreWithCloud_ms = 800_000 // ASSUMED
/** The lengths of the later phases of a complete run. */
export const phasesOf = ({ cloud }: Topology): Pick<RunInput, "core_ms" | "healed_ms"> =>
  ({ core_ms: cloud === undefined ? core_ms : coreWithCloud_ms, healed_ms })

export interface Options {
  /** The probability that a run uses each feature of an input's `swarm`. */
  readonly weights?: Weights
  /** The most operations (default: 12, or 60 in a large run). Smaller bounds give quicker, shallower runs. */
  readonly operations?: number
  /** The most faults (default: 9, or 25 in a large run). */
  readonly faults?: number
}

const faultsOf = (on: Swarm, drawn: Topology, times: ReadonlyArray<number>, safety_ms: number, maxFaults: number) => {
  const none: fc.Arbitrary<ReadonlyArray<Fault>> = fc.constant([])
  // Every generator of a cluster's faults may choose a worker. A corpus entry from etcd's rig has none.
  if (!on.has("run:faults") || drawn.workers.length === 0) return none
  const { faultFreeStart_ms, interruptions } = sizeIn(on)
  const targets = targetsOf(drawn, on)
  const singleFaults = single(targets, on)
  const scenarioFaults = scenario(targets, on)
  const placing = { operationTimes: times, faultFree_ms: on.has("run:calmStart") ? faultFreeStart_ms : 0, safety_ms,
    moments: on.has("run:moments") ? moment(targets) : fc.constant(undefined) }
  return fc.tuple(
    singleFaults === undefined ? none
      : placed({ ...placing, group: singleFaults,
        maxLength: on.has("run:focused") ? Math.ceil(maxFaults / 3) : maxFaults }),
    scenarioFaults === undefined ? none
      : placed({ ...placing, group: scenarioFaults, maxLength: Math.ceil(maxFaults / 3) }),
    on.has("run:halfDone")
      ? placed({ ...placing, group: halfDone(targets), maxLength: Math.min(maxFaults, interruptions) }) : none,
    on.has("run:cutOff")
      ? placed({ ...placing, group: interruptedAtRareEvent(), minLength: 1, maxLength: 1, waits: true }) : none
  ).map((all) => {
    const valid = validFaults(all.flat().sort((a, b) => a.at_ms - b.at_ms), drawn)
    return on.has("run:blackouts") ? valid : survivable(valid, drawn)
  })
}

/** Deviations from FIFO task order, spread over the whole run or over its first part. */
const choices = (on: Swarm): fc.Arbitrary<ReadonlyArray<number>> =>
  on.has("run:choices")
    ? logUniform(1_000, sizeIn(on).contested).chain((within) =>
      fc.array(fc.tuple(fc.nat(within), fc.integer({ min: 1, max: 15 })), { maxLength: 400, size: "max" }))
      .map((drawn) => [...new Map(drawn).entries()].sort(([a], [b]) => a - b).map(([step, which]) => step * 16 + which))
    : fc.constant([])

const losses_max = 2
const lossesWithin_ms = 90_000 // ASSUMED: while earlier losses are still being replaced.
/** Permanent losses of machines during the core phase. */
const losses = (on: Swarm, { cloud, workers }: Topology): fc.Arbitrary<ReadonlyArray<Fault> | undefined> =>
  cloud === undefined || !on.has("run:faults") ? absent
    : fc.array(fc.record({
      type: fc.constant("machine.lose" as const), id, at_ms: logUniform(1, lossesWithin_ms),
      machine: fc.constantFrom(...workers.map(({ name }) => name))
    }), { maxLength: losses_max, size: "max" })

const newInput = (on: Swarm, options: Options, size = sizeIn(on)): fc.Arbitrary<RunInput> =>
  fc.tuple(fc.nat(0x7fff_ffff), topology(on), size.safety_ms).chain(([seed, drawn, safety_ms]) =>
    operations(on, drawn, safety_ms, options.operations ?? size.operations).chain((ops) =>
      fc.tuple(faultsOf(on, drawn, timesOf(ops), safety_ms, options.faults ?? size.faults), choices(on),
        losses(on, drawn))
        .map(([faults, order, coreFaults]) => ({
          seed, topology: drawn, swarm: [...on], operations: ops, persistentUsers: on.has("run:persistentUsers"),
          faults, ...defined({ coreFaults }), choices: order, safety_ms, ...phasesOf(drawn)
        }))))

const addedFaults_max = 5 // ASSUMED: more added faults would mask the behaviour that the corpus entry reaches.
const variationOf = (on: Swarm, entry: RunInput): fc.Arbitrary<RunInput> => variation(entry, {
  choices: choices(on), faults: () =>
    faultsOf(on, entry.topology, timesOf(entry.operations), entry.safety_ms, addedFaults_max)
}, phasesOf(entry.topology)).map((input) => ({ ...input, swarm: [...on] }))

const timesOf = (ops: ReadonlyArray<Operation>): ReadonlyArray<number> => ops.map(({ at_ms }) => at_ms)

/**
 * Gives a generated run small snapshot settings for etcd. With etcd's defaults no generated run would be long enough
 * for a snapshot. The etcd rig has the faults around snapshots.
 */
const withEtcdSnapshots = (input: RunInput): RunInput => {
  const random = new Random(input.seed, "etcd snapshots")
  if (input.topology.store !== undefined || random.chance(0.1)) return input
  const etcdSnapshotCount = random.pick([5, 5, 10, 20, 100])
  // ASSUMED: more than a healthy follower lags. Its clients' writes would time out if a snapshot skipped their entries.
  const etcdSnapshotCatchUpEntries = random.pick([5, 5, 10, 50])
  return { ...input, topology: { ...input.topology, etcdSnapshotCount, etcdSnapshotCatchUpEntries } }
}

const share = 0.05 // ASSUMED
const terminatedPods_max = 3 // ASSUMED: one Job or one evicted ReplicaSet leaves more.

/** Lowers the thresholds that no generated run would reach at their defaults. The choice depends only on the seed. */
const sometimesWithLowThresholds = (input: RunInput): RunInput => {
  const random = new Chance(input.seed).stream("generators/thresholds", "")
  return random.unit() >= share ? input
    : { ...input, topology: { ...input.topology, terminatedPods_max: 1 + random.below(terminatedPods_max) } }
}

/** Generates the input of a run. This arbitrary has no shrinker; search/campaign/arbitrary.ts adds one. */
export const generatedInput = (options: Options = {}): fc.Arbitrary<RunInput> =>
  swarm(options.weights).chain((on) => newInput(on, options)).map(withExistingTargets).map(trimmed)
    .map(sometimesWithRequestFaults).map(withGeneratedStore).map(withEtcdSnapshots).map(withEtcdWatches)
    .map(sometimesWithLongFault).map(sometimesWithLowThresholds)

const everyKind: Swarm = new Set([...features.keys()].filter((feature) => feature !== small))
/** Faults of every kind for a run whose operations are given, such as a recorded workload. */
export const generateFaults = (
  seed: number, topology: Topology, operationTimes: ReadonlyArray<number>, safety_ms: number, maxFaults: number
): ReadonlyArray<Fault> =>
  drawValues(fc.noBias(faultsOf(everyKind, topology, operationTimes, safety_ms, maxFaults)),
    { seed, numRuns: 1 })[0]!

/** The value that the campaign with this seed generates for run `index`. */
export const nth = <T>(arbitrary: fc.Arbitrary<T>, seed: number, index: number): T =>
  drawValues(fc.noBias(arbitrary), { seed: (seed ^ Math.imul(index + 1, 0x9e37_79b1)) | 0, numRuns: 1 })[0]!

/** Run `index` of a campaign. It depends only on the seed, the index and the options. */
export const generateRun = (seed: number, index: number, options: Options = {}): RunInput =>
  nth(generatedInput(options), seed, index)

/** Like `generateRun`, but always large, and with raft and every election, component and phase. */
export const generateWholeRun = (seed: number, index: number, options: Options = {}): RunInput =>
  nth(swarm(new Map([...options.weights ?? [], ...largeOnly])).chain((on) => newInput(on, options)), seed, index)

/** The nth variation of a corpus entry. It does not depend on other entries or on feedback. */
export const generateVariation = (seed: number, { input, name }: Omit<Example, "isHint">, nth: number): RunInput =>
  drawValues(fc.noBias(swarm(largeOnly).chain((on) => variationOf(on, input))), {
    seed: new Chance(seed).stream("campaign/variation", `${name} ${nth}`).next() | 0, numRuns: 1
  })[0]!
