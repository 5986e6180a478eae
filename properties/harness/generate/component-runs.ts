/** The focus areas of each component that can be replaced, and its runs in real time, which are short and dense. */
import { Struct } from "effect"
import { Chance } from "#impl/sim/draws.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { componentsIn, relayOf, type Replaceable, type Replaced } from "#model/events/replaceable.ts"
import { checkedControllers } from "#properties/kubernetes/controllers.ts"
import { machinesOf } from "#properties/framework/faults.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { withAbstractStore } from "#harness/generate/abstract-store.ts"
import { type FocusArea, focusAreaNames, onlyAbout } from "#harness/generate/focus-areas.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { concernsControl } from "#properties/framework/faults.ts"

/** The cluster has booted after 10 s. The process gets 4 s to start before the first operation. */
const start_ms = 14_000 // ASSUMED
const safety_max_ms = 100_000 // ASSUMED: a node that is lost early is noticed and tainted.
const healed_max_ms = 120_000 // ASSUMED: a minute to recover, and a minute without writes.
/** A run that is shorter has no faults, because the process could not recover from them. */
const withFaults_min_ms = 60_000
/** ASSUMED: a run is the busiest of this many, with these bounds on its arrays. */
const [candidates, lengths] = [2, { operations: 150, faults: 9 }]
/** The shares of runs with faults of each kind. Fewer properties apply under them. ASSUMED. */
const faultyShare = 0.6
const controlPlaneShare = 0.3
const processShare = 0.4

const areasByComponent: Readonly<Partial<Record<Replaceable, ReadonlyArray<FocusArea>>>> = {
  scheduler: ["preemption", "nodes", "volumes", "preemption", "evictions", "statefulsets", "daemonsets", "devices"],
  "controller-manager": ["deployments", "jobs", "services", "statefulsets", "daemonsets", "owners", "budgets",
    "outages", "quotas", "namespaces", "volumes", "evictions", "cronjobs", "nodes", "autoscalers", "devices"],
  kubelet: ["termination", "probes", "programs", "static-pods", "evictions", "volumes", "termination", "preemption"],
  "kube-proxy": ["services", "services", "balancers"],
  "cloud-controller-manager": ["balancers", "nodes", "balancers", "outages"],
  ...Object.fromEntries(Object.entries(checkedControllers).map(([name, { areas }]) => [name, areas]))
}

/** The runs take these in turn. */
export const areasOf = (replaced: Replaced): ReadonlyArray<FocusArea> =>
  componentsIn(replaced)
    .flatMap((component) => component.split(",") as ReadonlyArray<Replaceable>)
    .flatMap((component) => areasByComponent[component] ?? focusAreaNames)

/** Only these components work for the cloud, so only their runs of the whole cluster have one. */
export const usesCloud = (replaced: Replaced): boolean =>
  replaced === "cloud-controller-manager" || replaced === "kube-proxy"

/** A control-plane machine takes minutes to boot, and the process's clock cannot follow that of the API server. */
const isAffordable = (fault: Fault): boolean => /^(process|network|balancer|watch|request)\./.test(fault.type)
  || !machinesOf(fault).some((machine) => machine.startsWith("cp-"))

/** With a single node there is little to decide. */
const busynessOf = ({ operations, topology }: RunInput): number =>
  operations.length * Math.min(2, topology.workers.length)

const processFaultsOf = (seed: number, safety_ms: number, replaced: Replaced): ReadonlyArray<Fault> => {
  const draws = new Chance(seed).stream("generators/external-process", "")
  if (draws.unit() >= processShare) return []
  // One in each half of the phase, so that they do not overlap. A long pause costs a leader its Lease.
  const relays = componentsIn(replaced).map(relayOf)
  const half_ms = safety_ms / 2
  return [0, 1].map((half) => {
    const isKill = draws.unit() < 0.5
    const duration_ms = Math.floor(draws.unit() * Math.min(half_ms, isKill ? 3_000 : 20_000))
    const at_ms = Math.floor(start_ms + half * half_ms + draws.unit() * (half_ms - duration_ms))
    const common = { id: draws.next() >>> 1, at_ms, process: relays[half % relays.length]! }
    if (isKill) return { ...common, type: "process.crash", restart_ms: duration_ms }
    return { ...common, type: "process.pause", duration_ms }
  })
}

/** The run takes at most `limit_ms` of real time. Its topology still has the component. */
export const generateRealTimeRun = (
  seed: number, index: number, replaced: Replaced, { about, limit_ms }:
  { readonly about: FocusArea; readonly limit_ms: number }
): RunInput => {
  const weights = new Map([...onlyAbout(about), ["run:cloud", 0], ["run:longRun", 0], ["run:choices", 0],
    ["run:faults", faultyShare]])
  const [whole] = Array.from({ length: candidates }, (_, i) =>
    withAbstractStore(generateWholeRun(seed, index * candidates + i, { weights, ...lengths })))
    .toSorted((a, b) => busynessOf(b) - busynessOf(a)) as [RunInput]
  const available_ms = Math.max(2, limit_ms - (start_ms - 10_000))
  const safety_ms = Math.floor(Math.min(whole.safety_ms, safety_max_ms, available_ms * 0.45))
  const scaled = (ms: number): number => Math.floor(ms * safety_ms / whole.safety_ms)
  const moved = <T extends Fault | Operation>(one: T): T => ({ ...one, at_ms: start_ms + scaled(one.at_ms) })
  const hasFaults = available_ms >= withFaults_min_ms
  const ofControlPlane = new Chance(whole.seed).stream("generators/control-plane", "").unit() < controlPlaneShare
  const faults = whole.faults
    .filter((fault) => hasFaults && isAffordable(fault) && (ofControlPlane || !concernsControl(fault)))
    .map((fault) => moved("duration_ms" in fault && fault.duration_ms !== undefined
      ? { ...fault, duration_ms: Math.max(1, scaled(fault.duration_ms)) } : fault))
  return {
    ...Struct.omit(whole, ["coreFaults"]),
    topology: Struct.omit(whole.topology, ["cloud"]),
    operations: whole.operations.map(moved),
    faults: [...faults, ...hasFaults ? processFaultsOf(whole.seed, safety_ms, replaced) : []],
    safety_ms: start_ms + safety_ms,
    core_ms: 0,
    healed_ms: Math.floor(Math.min(healed_max_ms, available_ms - safety_ms))
  }
}
