/** The library's arbitraries: of whole runs, and of their parts, from which users compose their own inputs. */
import * as fc from "fast-check"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { identified, type Property } from "#properties/framework/property.ts"
import * as option from "#harness/library/options.ts"
import * as whole from "#harness/search/campaign/arbitrary.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import * as generators from "#harness/generate.ts"
import { withExistingTargets } from "#harness/generate/existing-targets.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { faultKinds, isPossible } from "#harness/generate/faults.ts"
import { targetsOf } from "#harness/generate/faults/kind.ts"
import { about, focusAreaNames } from "#harness/generate/focus-areas.ts"
import { id } from "#harness/generate/numbers.ts"
import { operations } from "#harness/generate/operations.ts"
import { decodeRunInput, type RunInput, type Swarm, type Topology } from "#harness/generate/run-input.ts"
import { small } from "#harness/generate/sizes.ts"
import { features, swarm } from "#harness/generate/swarm.ts"
import { inferredInputs, inputsFor } from "#harness/search/guided/arbitrary.ts"
import { warnOfOtherCopy } from "#harness/options/shared-packages.ts"

const checkFastCheck = (): void =>
  warnOfOtherCopy("fast-check", "Plimsoll's arbitraries may not work with your fast-check")

export interface RunInputOptions extends generators.Options {
  /** Most inputs are then scenarios that are generated for these properties. The other options apply to the rest. */
  readonly for?: ReadonlyArray<Property>
}

const runInputOptions: option.OptionTypes<RunInputOptions> = {
  for: option.propertyList,
  operations: option.integerFrom(0),
  faults: option.integerFrom(0),
  weights: { expected: "a Map from features to probabilities", hasType: (value) => value instanceof Map }
}

/**
 * Generates inputs for runs of the whole cluster: topology, operations, faults, task order and times. Without options,
 * it generates them for the properties of the `holds` that directly follows it.
 */
export const runInput = (options: RunInputOptions = {}): fc.Arbitrary<RunInput> => {
  checkFastCheck()
  option.validateOptions("runInput()", options, runInputOptions)
  const { for: given, ...ordinary } = options
  const inputs = whole.runInput(ordinary)
  if (given === undefined) return Object.keys(options).length === 0 ? inferredInputs(inputs) : inputs
  const properties = given.map(identified)
  // The deadlines of the built-in properties need the phases of an ordinary run.
  return properties.some(isBuiltIn) ? inputs : inputsFor(inputs, properties)
}

/** The operations and faults of the parts begin within this time. */
const within_ms = 60_000 // ASSUMED: the longest safety phase of an ordinary small run.
/** The safety phase goes on for this long after the last operation or fault has begun. */
const afterLast_ms = 15_000 // ASSUMED

/** A focus area has a cluster of its own kind, so its operations would not fit another topology. */
const withoutFocus: ReadonlyArray<readonly [string, number]> = focusAreaNames.map((area) => [about(area), 0])
const everyFeature: Swarm = new Set([...features.keys()].filter((feature) => !feature.startsWith("about:")))

const topologyType: option.OptionType = {
  expected: "a value of topology(), as in topology().chain((cluster) => …)",
  hasType: (value) => Array.isArray(Object(value).workers)
}

/**
 * Generates clusters: the control plane, the workers and their zones, and sometimes storage or a cloud. The values are
 * plain data, so you can filter or change them.
 */
export const topology = (): fc.Arbitrary<Topology> => {
  checkFastCheck()
  const operationKinds = [...everyFeature].filter((feature) => feature.startsWith("operation:"))
  // The cluster serves the resources of every workload.
  return swarm(new Map(withoutFocus)).chain((on) =>
    generators.topology(new Set([...on, ...operationKinds, "run:openKinds"]))
  )
}

export interface WorkloadOptions {
  /** A bound on the generated operations, beside those that create the first objects (default: 12). */
  readonly operations?: number
}

/** Generates what users do on this cluster: a list of operations with their times. */
export const workload = (cluster: Topology, options: WorkloadOptions = {}): fc.Arbitrary<ReadonlyArray<Operation>> => {
  checkFastCheck()
  option.validateValue("workload()", "the first argument", cluster, topologyType)
  option.validateOptions("workload()", options, { operations: option.integerFrom(1) })
  const weights = new Map([
    ...withoutFocus,
    [small, 1],
    ["run:cloud", cluster.cloud === undefined ? 0 : Infinity],
    ["run:storage", cluster.hasStorage === true ? Infinity : 0]
  ])
  return fc.tuple(swarm(weights), id).chain(([on, seed]) =>
    operations(on, cluster, within_ms, options.operations ?? 12).map((generated) => {
      const input = { ...inputOf({ topology: cluster, seed }), swarm: [...on], operations: generated }
      return withExistingTargets(input).operations
    })
  )
}

export interface FaultOptions {
  /** Default: every type that this cluster can have. */
  readonly types?: ReadonlyArray<Fault["type"]>
}

/** Generates one fault of this cluster, with its time. */
export const fault = (cluster: Topology, options: FaultOptions = {}): fc.Arbitrary<Fault> => {
  checkFastCheck()
  option.validateValue("fault()", "the first argument", cluster, topologyType)
  option.validateOptions("fault()", options, { types: option.texts })
  const generated = (Object.keys(faultKinds) as Array<Fault["type"]>).filter((type) => faultKinds[type].generate)
  const { types = generated } = options
  const unknown = types.find((type) => !generated.includes(type))
  if (unknown !== undefined) {
    throw new RangeError(`fault(): cannot generate "${unknown}"${nearestHint("type", unknown, generated)}`)
  }
  const targets = targetsOf(cluster, everyFeature)
  const bodies = types
    .filter((type) => isPossible(type, cluster))
    .flatMap((type): ReadonlyArray<fc.Arbitrary<object>> => [faultKinds[type].generate!(targets)].flat())
  if (bodies.length === 0) throw new RangeError(`fault(): this cluster can have none of [${types.join(", ")}]`)
  return fc
    .tuple(fc.oneof(...bodies), id, fc.nat(within_ms))
    .map(([body, id, at_ms]) => ({ ...body, id, at_ms }) as Fault)
    .filter((candidate) => validFaults([candidate], cluster).length > 0)
}

export interface InputParts {
  readonly topology: Topology
  readonly operations?: ReadonlyArray<Operation>
  readonly faults?: ReadonlyArray<Fault>
  /** Determines the latencies, names and UIDs (default: 1). */
  readonly seed?: number
}

const inputParts: option.OptionTypes<InputParts> = {
  topology: topologyType,
  operations: option.arrayOf(option.record, "operations"),
  faults: option.arrayOf(option.record, "faults"),
  seed: option.integer
}

/** Throws a TypeError that names the wrong field. */
export const validatedInput = (where: string, value: unknown): RunInput => {
  try {
    return decodeRunInput(value)
  } catch (error) {
    throw new TypeError(`${where} is no valid input of a run: ${(error as Error).message}`, { cause: error })
  }
}

/** Lists may come from several arbitraries, or have shrunk to equal ids. A run would drop a repeated id. */
const withDistinctIds = <Item extends { readonly id: number }>(items: ReadonlyArray<Item>): ReadonlyArray<Item> => {
  const taken = new Set<number>()
  return items.map((item) => {
    let free = item.id
    while (taken.has(free) && free < Number.MAX_SAFE_INTEGER) free++
    taken.add(free)
    return { ...item, id: free }
  })
}

/**
 * The input of a run with these parts. It refuses a fault that the cluster cannot have.
 *
 * Each operation and fault has an `id` and begins at its `at_ms`, which the generators put within the first minute. You
 * may change both, or write your own: `{ type: "machine.powerLoss", machine: "worker-1", id: 1, at_ms: 20_000,
 * duration_ms: 5_000 }`.
 */
export const inputOf = (parts: InputParts): RunInput => {
  option.validateOptions("inputOf()", parts, inputParts)
  option.validateValue("inputOf()", "topology", parts.topology, topologyType)
  const input = validatedInput("inputOf(): this", {
    seed: parts.seed ?? 1,
    topology: parts.topology,
    swarm: [],
    operations: withDistinctIds(parts.operations ?? []),
    faults: withDistinctIds(parts.faults ?? []),
    choices: [],
    safety_ms: 0,
    ...generators.phasesOf(parts.topology)
  })
  const absent = input.faults.find((given) => validFaults([given], input.topology).length === 0)
  if (absent !== undefined) {
    throw new RangeError(`inputOf(): this cluster cannot have the fault ${JSON.stringify(absent)}`)
  }
  const last_ms = [...input.operations, ...input.faults].reduce((last, { at_ms }) => Math.max(last, at_ms), 0)
  return { ...input, safety_ms: last_ms + afterLast_ms }
}
