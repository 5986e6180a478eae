/**
 * The faults that can be injected. Each has an `id` that keys its random numbers, so removing one fault leaves the
 * others unchanged. Times are simulated ms since the start of the run.
 *
 * `upon` is an event trigger, armed from `at_ms` on, which can place a fault between two steps of a process. A
 * triggered fault may name a component instead of a process. It then hits that component's process on the machine of
 * the triggering actor: the actor itself, or its neighbour ("container-runtime" at an event of "kubelet").
 *
 * Each kind has its schema in faults/, its effect in impl/sim/faults/, its generator and shrinker in
 * properties/harness/generate/faults/, and a row in each table; a missing row is a type error. A field that
 * names a machine or a process is called `machine`, `process`, `backend`, `from` or `to`.
 */
import { Schema } from "effect"
import { balancerFaults } from "#model/events/faults/balancer.ts"
import { clockFaults } from "#model/events/faults/clock.ts"
import { cloudFaults } from "#model/events/faults/cloud.ts"
import { containerFaults } from "#model/events/faults/containers.ts"
import { diskFaults } from "#model/events/faults/disk.ts"
import { partFaults } from "#model/events/faults/machine-parts.ts"
import { powerFaults } from "#model/events/faults/machine-power.ts"
import { pressureFaults } from "#model/events/faults/machine-pressure.ts"
import { connectionFaults } from "#model/events/faults/network-connections.ts"
import { linkFaults } from "#model/events/faults/network-link.ts"
import { partitionFaults } from "#model/events/faults/network-partition.ts"
import { nicFaults } from "#model/events/faults/nic.ts"
import { processFaults } from "#model/events/faults/process.ts"
import { registryFaults } from "#model/events/faults/registry.ts"
import { requestFaults } from "#model/events/faults/requests.ts"
import { runtimeFaults } from "#model/events/faults/runtime.ts"
import { vmFaults } from "#model/events/faults/virtual-machine.ts"
import { watchFaults } from "#model/events/faults/watches.ts"

const kinds = [
  ...processFaults, ...powerFaults, ...partFaults, ...pressureFaults, ...partitionFaults, ...linkFaults,
  ...connectionFaults, ...nicFaults, ...balancerFaults, ...diskFaults, ...clockFaults, ...registryFaults,
  ...containerFaults, ...runtimeFaults, ...watchFaults, ...vmFaults, ...cloudFaults, ...requestFaults
] as const
export const Fault = Schema.Union(kinds)
export type Fault = typeof Fault.Type
export type FaultOf<Type extends Fault["type"]> = Extract<Fault, { readonly type: Type }>

/** The faults that last until they end or are healed. The others are instantaneous. */
export const lasting: ReadonlySet<Fault["type"]> = new Set(kinds.filter(({ fields }) => "duration_ms" in fields)
  .map(({ fields }) => fields.type.schema.literal))
