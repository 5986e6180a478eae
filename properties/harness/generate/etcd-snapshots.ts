/**
 * Gives a generated run small snapshot settings for etcd. With etcd's defaults no generated run would be long enough
 * for a snapshot. The etcd rig has the faults around snapshots.
 */
import { Random } from "#harness/generate/directed/random.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

export const withEtcdSnapshots = (input: RunInput): RunInput => {
  const random = new Random(input.seed, "etcd snapshots")
  if (input.topology.store !== undefined || random.chance(0.1)) return input
  const etcdSnapshotCount = random.pick([5, 5, 10, 20, 100])
  // ASSUMED: more than a healthy follower lags. Its clients' writes would time out if a snapshot skipped their entries.
  const etcdSnapshotCatchUpEntries = random.pick([5, 5, 10, 50])
  return { ...input, topology: { ...input.topology, etcdSnapshotCount, etcdSnapshotCatchUpEntries } }
}
