/**
 * Variations that hold a rare state or press on it. They keep the seed and everything before the state, so the run
 * reaches the state again at the same time, and change what follows.
 */
import * as fc from "fast-check"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { queueBackoff_max_ms } from "#model/limits/client.ts"
import { fullSyncPeriod_ms } from "#model/limits/kube-proxy.ts"
import { lasting } from "#properties/framework/faults.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { restart_ms } from "#harness/generate/faults/kind.ts"
import { id, logUniform } from "#harness/generate/numbers.ts"
import { requestFault } from "#harness/generate/request-faults.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { withoutIdleComponents } from "#harness/generate/trimmed.ts"

type Times = Readonly<Record<string, number>>
/** A state that a run of the input reached in its safety phase. */
export interface RareState {
  readonly input: RunInput
  readonly at_ms: number
  /** The actor that entered the state. */
  readonly actor: string
  /** By id: when each fault and operation began in that run. Those with event triggers have no fixed time. */
  readonly began: { readonly faults: Times; readonly operations: Times }
}
type Variation = (state: RareState) => fc.Arbitrary<RunInput> | undefined

/** The steps that had begun when the state was reached, in the input's order. */
const before = <T extends { readonly id: number }>(steps: ReadonlyArray<T>, began: Times, at_ms: number): Array<T> =>
  steps.filter((step) => (began[step.id] ?? Infinity) <= at_ms)

/** The input without the operations and faults that follow the state, and with `more_ms` of safety phase after it. */
const upTo = ({ at_ms, began, input }: RareState, more_ms: number): RunInput => {
  const { coreFaults: _, ...kept } = input
  return { ...kept, safety_ms: at_ms + more_ms, faults: before(input.faults, began.faults, at_ms),
    operations: before(input.operations, began.operations, at_ms) }
}

const outlast_ms = 60_000 // ASSUMED: the time for the effects of a timer.
/** Mostly up to the eviction time. Long runs are expensive, so few outlast the longest back-off or timer. */
const hold_ms = fc.oneof({ weight: 28, arbitrary: logUniform(20_000, 420_000) },
  { weight: 3, arbitrary: fc.constant(queueBackoff_max_ms + outlast_ms) },
  { weight: 1, arbitrary: fc.constant(fullSyncPeriod_ms + outlast_ms) })

/** The faults in force stay in force, and processes that are down stay down. Nothing else happens. */
const freeze: Variation = (state) => hold_ms.map((more_ms) => {
  const cut = upTo(state, more_ms)
  return { ...cut, faults: cut.faults.map((fault): Fault => {
    const since_ms = state.at_ms - state.began.faults[fault.id]!
    if (fault.type === "process.crash" || fault.type === "process.restart") {
      return (fault.restart_ms ?? 0) > since_ms ? { ...fault, restart_ms: since_ms + more_ms } : fault
    }
    const { duration_ms = 0, ...endless } = fault as Fault & { readonly duration_ms?: number }
    return lasting.has(fault.type) && duration_ms > since_ms ? endless as Fault : fault
  }) }
})

/** The run goes on to its later phases, so no later event repairs by chance what the state has left behind. */
const quiet: Variation = (state) => logUniform(1, 10_000).map((more_ms) => upTo(state, more_ms))

/** Starts the disabled components that the added operations need. That can shift the run before the state. */
const withComponentsFor = (operations: ReadonlyArray<Operation>, input: RunInput): Topology => {
  const { disabled, ...topology } = input.topology
  if (disabled === undefined || operations.length === 0) return input.topology
  const idle = withoutIdleComponents({ ...input, topology, operations }).topology.disabled ?? []
  return { ...topology, disabled: disabled.filter((component) => idle.includes(component)) }
}

const after_ms = 30_000 // ASSUMED: the time for an added step to take effect.
/** Adds steps at the state. In half of the variations nothing else follows them. */
const adding = (
  state: RareState, steps: (at_ms: number) => fc.Arbitrary<Partial<Pick<RunInput, "faults" | "operations">>>
): fc.Arbitrary<RunInput> =>
  fc.tuple(fc.boolean(), fc.oneof(fc.constant(1), logUniform(1, 2_000)).chain((by_ms) => steps(state.at_ms + by_ms)))
    .map(([isLast, { faults = [], operations = [] }]) => {
      const base = isLast ? upTo(state, after_ms) : state.input
      const topology = withComponentsFor(operations, base)
      return { ...base, topology, safety_ms: Math.max(base.safety_ms, state.at_ms + after_ms),
        faults: validFaults([...base.faults, ...faults], base.topology),
        operations: [...base.operations, ...operations].sort((a, b) => a.at_ms - b.at_ms) }
    })

const recent_max = 3
/** Chooses among the steps that began last before the state. */
const recent = <T extends { readonly id: number }>(
  steps: ReadonlyArray<T>, began: Times, at_ms: number
): fc.Arbitrary<T> | undefined => {
  const last = before(steps, began, at_ms).sort((a, b) => began[a.id]! - began[b.id]!).slice(-recent_max)
  return last.length === 0 ? undefined : fc.constantFrom(...last, last.at(-1)!)
}
const again = <T extends Fault | Operation>(step: fc.Arbitrary<T>, at_ms: number): fc.Arbitrary<ReadonlyArray<T>> =>
  fc.tuple(step, id).map(([{ upon: _, ...body }, own]) => [{ ...body, id: own, at_ms } as T])

const repeatOperation: Variation = (state) => {
  const step = recent(state.input.operations, state.began.operations, state.at_ms)
  return step && adding(state, (at_ms) => again(step, at_ms).map((operations) => ({ operations })))
}

const repeatFault: Variation = (state) => {
  // The target of a triggered fault may be known only at its event.
  const step = recent(state.input.faults.filter(({ upon }) => upon === undefined), state.began.faults, state.at_ms)
  return step && adding(state, (at_ms) => again(step, at_ms).map((faults) => ({ faults })))
}

/** The operation that deletes the object of this one and creates it again. */
const recreationOf = (operation: Operation): ReadonlyArray<Operation> => {
  if (operation.type === "pod.create") {
    const { held: _, ...pod } = operation
    return [{ ...pod, type: "pod.recreate" }]
  }
  const kind = /^(service|replicaSet|deployment|job)\.(?!delete)/.exec(operation.type)?.[1]
  if (kind === undefined || !("name" in operation)) return []
  return [{ type: `${kind}.replace`, id: operation.id, at_ms: operation.at_ms, name: operation.name } as Operation]
}

const recreate: Variation = (state) => {
  const step = recent(state.input.operations.flatMap(recreationOf), state.began.operations, state.at_ms)
  return step && adding(state, (at_ms) => again(step, at_ms).map((operations) => ({ operations })))
}

/** The process that entered the state crashes or pauses, or one of its next requests fails. */
const interrupt: Variation = (state) => {
  const { actor: process } = state
  if (!process.includes("/") || /^(machine|user)\//.test(process)) return undefined
  const isClient = !/^(etcd|container-runtime)\//.test(process)
  return adding(state, (at_ms) => fc.oneof(
    fc.record({ id, restart_ms }).map((own): Fault => ({ type: "process.crash", at_ms, process, ...own })),
    fc.record({ id, duration_ms: logUniform(1_000, 60_000) })
      .map((own): Fault => ({ type: "process.pause", at_ms, process, ...own })),
    ...isClient ? [requestFault({ process }, at_ms)] : []
  ).map((fault) => ({ faults: [fault] })))
}

export const pressures = {
  "faults frozen": freeze, quiet, "operation repeated": repeatOperation, "fault repeated": repeatFault,
  "object re-created": recreate, interrupted: interrupt
} as const

/** One of the variations that are possible at the state, with its name. */
export const pressure = (state: RareState): fc.Arbitrary<{ readonly name: string; readonly input: RunInput }> =>
  fc.oneof(...Object.entries(pressures).flatMap(([name, variation]) =>
    variation(state)?.map((input) => ({ name, input })) ?? []))
