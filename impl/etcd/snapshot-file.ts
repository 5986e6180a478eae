/**
 * The file that holds a member's snapshots. Spec: model/etcd.ts, chart etcd.snapshot.
 *
 * It keeps the previous snapshot beside a new one, because the WAL names the previous one until it is released.
 * Deviates: A member keeps two snapshots in one file, which it replaces atomically. etcd keeps up to five files
 * (--max-snapshots), and the keys in a separate database. No property sees this, because it changes only how a member
 * stores its data.
 */
import { Effect } from "effect"
import type { Disk, DiskFailed } from "#impl/ports.ts"
import { recordHeader_bytes, valueSize_bytes } from "#model/limits/etcd.ts"
import type { Snapshot } from "#impl/etcd/messages.ts"

export const file = "etcd/snap"

/** Writes the snapshots to the page cache. A replaced file is never torn, so its records need no checksum. */
export const write = (disk: Disk["Service"], snapshots: ReadonlyArray<Snapshot>): Effect.Effect<void, DiskFailed> =>
  disk.replace(file, snapshots.map((data) => ({ data, checksum: 0 })),
    snapshots.reduce((sum, { store }) => sum + recordHeader_bytes + store.live.length * valueSize_bytes, 0))

/** Writes the snapshots and makes them durable. */
export const save: typeof write = (disk, snapshots) => Effect.andThen(write(disk, snapshots), disk.sync(file))

/** The snapshot at `index`, or undefined if the disk does not have it. */
export const load = (disk: Disk["Service"], index: number): Effect.Effect<Snapshot | undefined, DiskFailed> =>
  Effect.map(disk.read(file), (records) =>
    records.map(({ data }) => data as Snapshot).find((snapshot) => snapshot.index === index))
