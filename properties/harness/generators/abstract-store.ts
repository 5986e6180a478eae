/** Replaces a run's etcd by the abstract store. */
import type { Fault } from "#model/events/faults.ts"
import type { Moment } from "#model/events/moment.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"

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
