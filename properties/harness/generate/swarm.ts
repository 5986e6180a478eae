/**
 * Swarm options: each run turns whole features, kinds of operations and kinds of faults on or off. A run with few kinds
 * explores them more deeply than a run with all (Groce et al., "Swarm Testing", ISSTA 2012).
 */
import * as fc from "fast-check"
import { faultKinds } from "#harness/generate/faults.ts"
import { programKinds } from "#harness/generate/pod-spec.ts"
import {
  about, isFeatureOf, likelihoodIn, likelihoodOf, focusAreaNames, type FocusArea
} from "#harness/generate/focus-areas.ts"
import { costlyInSmallRuns, small, smallShare } from "#harness/generate/sizes.ts"
import type { Swarm } from "#harness/generate/run-input.ts"
import { operationKinds } from "#harness/generate/operations/table.ts"

export const degradationKinds = [
  "flickers", "comesBackBadly", "impatience", "sickNode", "zoneFades", "lameStore", "unanswered", "upgrade", "blinks"
] as const
export type DegradationKind = typeof degradationKinds[number]
export const staleViewKinds = ["heldBack", "timeTravel", "overlooked"] as const
export type StaleViewKind = typeof staleViewKinds[number]
export const hardwareKinds = ["wornMachine", "darkControl", "closedCloud"] as const
export type HardwareKind = typeof hardwareKinds[number]
export const scenarioKinds = [
  ...degradationKinds, ...staleViewKinds, ...hardwareKinds,
  "fallsBehind", "longPause", "crashLoop", "zoneOutage", "lostNode", "isolatedMember", "rollingReboot", "weather",
  "splitAndRestart", "elections", "flapping"
] as const
export type ScenarioKind = typeof scenarioKinds[number]
const specFeatures = [
  "badImages", "nodeNames", "gates", "requests", "hugeRequests", "priorities", "tolerations", "selectors",
  "graces", "finalizers", "sidecars", "initContainers", "readinessGates", "probes", "hooks", "affinities", "spreads",
  "hostPorts", "memory"
] as const

const isInterPod = (feature: string): boolean => ["affinities", "spreads", "hostPorts"].includes(feature)

/** The scenarios that most cluster-wide properties concern: etcd elections and lost nodes. */
export const likely: ReadonlyMap<string, number> = new Map([["elections", 0.6], ["lostNode", 0.7]])

/** The scenarios that alone reach certain transitions are slightly likelier. */
const rareScenarios: ReadonlyMap<string, number> = new Map<string, number>(
  [...[...degradationKinds, ...hardwareKinds].map((kind) => [kind, 0.2] as const),
  ["lameStore", 0.35], ["unanswered", 0.35]])

/** Every swarm option, with its probability before coverage feedback. */
export const features: ReadonlyMap<string, number> = new Map<string, number>([
  ...Object.entries(operationKinds).filter(([, { weight }]) => weight > 0)
    .map(([kind, { likelihood = 0.6 }]) => [`operation:${kind}`, likelihood] as const),
  ...Object.entries(faultKinds).filter(([, { generate }]) => generate !== undefined)
    .map(([kind, { likelihood = 0.35 }]) => [`fault:${kind}`, likelihood] as const),
  ...programKinds.map((kind) => [`program:${kind}`, kind === "server" ? 0.9 : 0.35] as const),
  ...scenarioKinds.map((kind) => [`scenario:${kind}`, likely.get(kind) ?? rareScenarios.get(kind) ?? 0.3] as const),
  ...specFeatures.map((feature) => [`spec:${feature}`,
    feature === "hugeRequests" ? 0.1 : isInterPod(feature) ? 0.2 : feature === "tolerations" ? 0.6 : 0.35] as const),
  ["run:faults", 0.9], ["run:choices", 0.5], ["run:collisions", 0.5], ["run:longRun", 0.15], ["run:blackouts", 0.15],
    ["run:manyWorkers", 0.3], ["run:moments", 0.6], ["run:compactions", 0.3], ["run:focused", 0.5],
  ["run:calmStart", 0.6], ["run:persistentUsers", 0.5], ["run:halfDone", 0.6], ["run:cutOff", 0.6],
  ["run:services", 0.35], ["run:answers", 0.5], ["run:cloud", 0.25], ["run:storage", 0.2], ["run:files", 0.15],
  /** Custom resources, and kinds that are only stored. */
  ["run:openKinds", 0.1],
  /** Small nodes and large pods, so that few pods fit on a node. */
  ["run:scarcity", 0.1],
  ...focusAreaNames.map((area) => [about(area), likelihoodOf(area)] as const),
  [small, smallShare]
])

/** Probabilities by option. Absent options have the probability in `features`. */
export type Weights = ReadonlyMap<string, number>
/** Weights that give no small run. */
export const largeOnly: Weights = new Map([[small, 0]])

const precision = 10_000
/** One of these is always on, because nothing happens without pods. */
const creates = ["operation:replicaSet.create", "operation:pod.create"] as const

/**
 * Half of the runs have at most two scenarios and only the single faults of their focus area, so that other faults do
 * not mask how the two interact.
 */
const scenariosInFocus = 2
const focus = (on: Set<string>, order: ReadonlyArray<string>, area: FocusArea | undefined): void => {
  const kept = order.filter((scenario) => on.has(scenario)).slice(0, scenariosInFocus)
  if (kept.length === 0) return
  for (const feature of [...on]) {
    const isOther = feature.startsWith("scenario:") ? !kept.includes(feature)
      : feature.startsWith("fault:") && (area === undefined || !isFeatureOf(area, feature))
    if (isOther) on.delete(feature)
  }
}

const drawnFeatures = [...features.keys()].filter((feature) => feature !== small)

export const swarm = (weights: Weights = new Map()): fc.Arbitrary<Swarm> =>
  fc.tuple(
    fc.tuple(...drawnFeatures.map(() => fc.nat(precision - 1))),
    fc.constantFrom(...creates),
    fc.shuffledSubarray(scenarioKinds.map((kind) => `scenario:${kind}`), { minLength: scenarioKinds.length }),
    fc.shuffledSubarray([...focusAreaNames], { minLength: focusAreaNames.length })
  ).map(([drawn, create, order, areas]) => {
    const draws = new Map(drawnFeatures.map((feature, i) => [feature, drawn[i]!]))
    // The sum is uniform, and independent of each draw. So the share of small runs does not affect the large ones.
    draws.set(small, drawn.reduce((sum, draw) => sum + draw) % precision)
    const isDrawn = (feature: string, likelihood = weights.get(feature) ?? features.get(feature)!, factor = 1) =>
      draws.get(feature)! < precision * likelihood * factor
    const area = areas.find((one) => isDrawn(about(one)))
    const isSmall = isDrawn(small)
    const isOn = (feature: string, likelihood: number | undefined): boolean => isDrawn(feature, likelihood,
      isSmall && (area === undefined || !isFeatureOf(area, feature)) ? costlyInSmallRuns.get(feature) : 1)
    const on = new Set([...features.keys()].filter((feature) => feature.startsWith("about:")
      ? area !== undefined && feature === about(area)
      : isOn(feature, area === undefined ? undefined : likelihoodIn(area, feature))))
    if (isSmall) on.add("run:focused")
    if (on.has("run:focused")) focus(on, order, area)
    if (!creates.some((kind) => on.has(kind))) on.add(create)
    if (!programKinds.some((kind) => on.has(`program:${kind}`))) on.add("program:server")
    return on
  })
