/** Adapts a run of the etcd rig to members that are real processes. */
import { Struct } from "effect"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { atFixedTime } from "#harness/run/directed-steps.ts"

/** Undefined if the input can be played against real members. */
export const whyNotOfEtcd = ({ script, topology }: RunInput): string | undefined =>
  topology.apiServers === 0 && script === undefined ? undefined : "it is no run of etcd alone"

/** Adapting the input of a finished run gives the input with which that run began. */
export const withRealEtcd = (given: RunInput): RunInput => {
  const own = Struct.omit(given.topology, ["epoch_ms", "store"])
  const topology: Topology = { ...own, replaced: "etcd", externalClock: "virtual" }
  // A real member has none of the events that trigger the steps of a simulated one.
  const timed = <Step extends Fault | Operation>(step: Step): Step =>
    given.topology.replaced === "etcd" ? step : atFixedTime(step)
  // A member without its data must be removed from the cluster by an administrator.
  const faults = given.faults.filter(({ type }) => type !== "disk.lose").map(timed)
  return {
    ...Struct.omit(given, ["stop_ms", "until_ms"]),
    topology,
    operations: given.operations.map(timed),
    faults: validFaults(faults, topology),
    // A choice counts the simulator's steps, of which a replay has fewer: it carries nothing between the members.
    choices: [],
    external: []
  }
}
