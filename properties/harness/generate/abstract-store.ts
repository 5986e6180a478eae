/** Replaces a run's etcd by the abstract store, and chooses the generated runs in which that happens. */
import type { Fault } from "#model/events/faults.ts"
import type { Moment } from "#model/events/moment.ts"
import { Chance } from "#impl/sim/draws.ts"
import { about } from "#harness/generate/focus-areas.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

const isOfRaft = /^(raft|vote|entry|member|wal|snapshot|log)\./

/**
 * The abstract store records no events of raft. A trigger on a log entry becomes one on the delivery of a commit, which
 * also precedes the response to the write. Other such triggers could never fire, so their faults are removed.
 */
const withoutRaft = <T extends Pick<Fault, "at_ms"> & { readonly upon?: Moment }>(item: T): ReadonlyArray<T> => {
  const { upon } = item
  if (upon === undefined || !upon.actor.startsWith("etcd") || !isOfRaft.test(upon.event)) return [item]
  return upon.event.startsWith("entry.") ? [{ ...item, upon: { ...upon, event: "etcdWatch.sent" } }] : []
}

export const withAbstractStore = (input: RunInput): RunInput => ({
  ...input, topology: { ...input.topology, store: "abstract" },
  operations: input.operations.flatMap(withoutRaft), faults: input.faults.flatMap(withoutRaft)
})

/** The other runs keep raft under every workload. */
const abstractShare = 0.85 // ASSUMED

/** The choice is a hash of the run's seed, so it changes no other part of the input. */
export const withGeneratedStore = (input: RunInput): RunInput =>
  input.swarm.includes(about("elections")) || new Chance(input.seed).stream("swarm", "store").unit() >= abstractShare
    ? input : withAbstractStore({ ...input, swarm: [...input.swarm, "run:abstractStore"] })
