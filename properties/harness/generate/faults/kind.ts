/** The interface of a kind of fault, and the generators that all kinds share. */
import * as fc from "fast-check"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import { machineOf } from "#properties/framework/faults.ts"
import type { Resource } from "#model/kinds.ts"
import { defined, logUniform } from "#harness/generate/numbers.ts"
import { controlPlane, processesOf, type Swarm, type Topology } from "#harness/generate/run-input.ts"
import { watchedIn } from "#harness/generate/focus-areas.ts"

const withServices = "run:services"

type Body<F> = F extends unknown ? Omit<F, "id" | "at_ms"> : never
export type FaultBody = Body<Fault>

export interface FaultKind<F extends Fault> {
  /** The probability that the kind is enabled in a run, if it is below the default. */
  readonly likelihood?: number
  /** Absent for a kind that is aimed at a run's operations, and so has no swarm option of its own. */
  readonly generate?: (targets: Targets) => fc.Arbitrary<Body<F>>
  /** Shrink candidates for this kind, most aggressive first. faults.ts adds those that apply to all kinds. */
  readonly simpler?: (fault: F) => ReadonlyArray<F>
  /** Restricts the fault to these machines. Without it, the fault is dropped with any of its machines. */
  readonly within?: (fault: F, machines: ReadonlySet<string>) => F
  /** Whether the fault can occur in this topology. */
  readonly isPossible?: (topology: Topology) => boolean
  /** Whether the fault is within the limits that the properties assume. */
  readonly isValid?: (fault: F) => boolean
  /** The machines for which the fault is an outage, if these are not all the machines that it names. */
  readonly affected?: (fault: F) => ReadonlyArray<string>
  /** False if the fault makes no machine unavailable, however long it lasts. */
  readonly isOutage?: false
}
export type FaultKinds<Type extends Fault["type"] = Fault["type"]> = { readonly [T in Type]: FaultKind<FaultOf<T>> }

const longest_ms = 400_000 // ASSUMED: longer than grace period + default eviction (50 s + 300 s).
/** From 20 ms to longer than any timeout. One fault in eight lasts until it is healed. */
export const duration: fc.Arbitrary<number | undefined> = fc.oneof(
  { weight: 7, arbitrary: logUniform(20, longest_ms) }, { weight: 1, arbitrary: fc.constant(undefined) }
)
export const restart_ms = logUniform(10, 60_000)

export interface Targets {
  readonly control: ReadonlyArray<string>
  readonly workers: ReadonlyArray<string>
  readonly machines: ReadonlyArray<string>
  readonly processes: ReadonlyArray<string>
  readonly topology: Topology
  /** The resource of a stalled watch. */
  readonly watched: fc.Arbitrary<Resource>
}
/** The fault targets of a run. Excludes kube-proxy in runs without Services. */
export const targetsOf = (topology: Topology, on: Swarm): Targets => {
  const control = controlPlane(topology)
  const workers = topology.workers.map((worker) => worker.name)
  return {
    control, workers, topology, machines: [...control, ...workers], watched: watchedIn(on),
    processes: [...processesOf(topology).values()].flat()
      .filter((name) => on.has(withServices) || !name.startsWith("kube-proxy/"))
  }
}

/** Picks the control plane in three of five cases, because the workers' many processes would otherwise dominate. */
export const process = (targets: Targets): fc.Arbitrary<string> => {
  const isOfWorker = (name: string): boolean => targets.workers.includes(machineOf(name))
  const ofWorkers = targets.processes.filter(isOfWorker)
  const ofControl = targets.processes.filter((name) => !isOfWorker(name))
  return fc.oneof({ weight: 3, arbitrary: fc.constantFrom(...ofControl) },
    { weight: 2, arbitrary: fc.constantFrom(...ofWorkers) })
}
export const machine = (targets: Targets): fc.Arbitrary<string> =>
  fc.oneof(fc.constantFrom(...targets.control), fc.constantFrom(...targets.workers))
export const worker = (targets: Targets): fc.Arbitrary<string> => fc.constantFrom(...targets.workers)

interface Ends {
  readonly from: string
  readonly to: string
}
/** Two distinct machines. */
export const pair = (targets: Targets): fc.Arbitrary<Ends> =>
  fc.tuple(machine(targets), machine(targets)).filter(([a, b]) => a !== b).map(([from, to]) => ({ from, to }))

/** Generates a fault of the type from one arbitrary per field. */
export const fields = <T extends Fault["type"]>(
  type: T, rest: Readonly<Record<string, fc.Arbitrary<unknown>>>
): fc.Arbitrary<Body<FaultOf<T>>> =>
  fc.record({ type: fc.constant(type), ...rest }).map(defined) as fc.Arbitrary<Body<FaultOf<T>>>
