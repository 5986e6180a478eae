/**
 * Network storage as its driver sees it, and volumes as a machine's kernel sees them.
 *
 * The storage is external to all machines and has its own network. It does no fencing: it attaches a volume to as many
 * nodes as requested, and a node keeps writing to a mounted volume after it is detached. Mounts live in the machine's
 * memory: they outlive every process and are lost with the machine's power.
 *
 * Without fencing, a double attachment shows as two writers.
 */
import { Context, type Effect, Schema } from "effect"

export class StorageFailed extends Schema.TaggedError<StorageFailed>()("StorageFailed", {
  /** After "no answer" the call may have taken effect. */
  reason: Schema.Literals(["unavailable", "no answer", "not found", "in use", "not attached"])
}) {}

/** Every call is idempotent, as CSI requires. */
export class Storage extends Context.Service<Storage, {
  /** Creates at most one volume per name, and returns its handle. */
  readonly create: (name: string, size: string) => Effect.Effect<string, StorageFailed>
  /** Lets a volume with this handle exist, unless one has existed. It is no call of a CSI driver. */
  readonly assume: (handle: string, name: string) => Effect.Effect<void>
  /** Deviates: A volume never fills up, so an expansion only takes time and may fail. (row ideal-volumes) */
  readonly expand: (handle: string) => Effect.Effect<void, StorageFailed>
  /** Deviates: A volume has no parameters, so a modification only takes time and may fail. (row ideal-volumes) */
  readonly modify: (handle: string) => Effect.Effect<void, StorageFailed>
  readonly remove: (handle: string) => Effect.Effect<void, StorageFailed>
  readonly attach: (handle: string, node: string) => Effect.Effect<void, StorageFailed>
  readonly detach: (handle: string, node: string) => Effect.Effect<void, StorageFailed>
}>()("impl/Storage") {}

/** A mounted volume. `volume` is its name in the pod's spec. */
export interface Mounted {
  readonly podUid: string
  readonly volume: string
  readonly handle: string
  /** The name of its CSI driver. */
  readonly driver: string
}
/** A program that uses the volumes of its pod. */
export interface User {
  readonly podUid: string
  readonly container: string
  readonly volumes: ReadonlyArray<string>
  /** The program writes when it starts and then at this interval. Undefined if it never writes. */
  readonly write_ms: number | undefined
  /** False once the program has exited. */
  readonly runs: () => boolean
}

/** The contents of a volume's files, by file name. */
export type Files = Readonly<Record<string, string>>

export class NodeVolumes extends Context.Service<NodeVolumes, {
  /** The number of volumes that the driver can attach here, or undefined if this machine has no driver. */
  readonly limit: number | undefined
  readonly mount: (mount: Mounted) => Effect.Effect<void, StorageFailed>
  /** Does nothing if the volume is not mounted. */
  readonly unmount: (podUid: string, volume: string) => Effect.Effect<void>
  readonly mounts: () => ReadonlyArray<Mounted>
  readonly use: (user: User) => void
  /** Binds a directory on the machine's disk as a volume of the pod, creating it if necessary. */
  readonly bind: (podUid: string, volume: string, path: string) => void
  /** How much the pod's programs have written to a directory, in bytes. */
  readonly usedBytes: (podUid: string, volume: string) => number
  /** Replaces all files of a volume at once. */
  readonly write: (podUid: string, volume: string, files: Files) => void
  /** Removes an ended pod's files and its own directories ("pods/<uid>/…"). */
  readonly removeLocal: (podUid: string) => void
}>()("impl/NodeVolumes") {}
