/**
 * The ports through which a component uses its environment. impl/sim/ implements them, and components depend on nothing
 * else in the simulator.
 *
 * Hot paths are plain calls; other logic uses Effect. A callback passed to a port runs as a task of the calling
 * process, through the simulator's run queue, and never after that process has crashed.
 */
import { Context, type Effect, Schema } from "effect"
import type { MachineDevice } from "#model/events/node-template.ts"
import type { Taint } from "#model/objects/node.ts"

/** A FIFO queue with a single taker, which is resumed through the run queue of the owning process. */
export interface Mailbox<A> {
  readonly size: number
  readonly send: (value: A) => void
  readonly take: Effect.Effect<A>
}

/** A write-once value; later writes are ignored. Any number of waiters are resumed through the owner's run queue. */
export interface Cell<A, E = never> {
  readonly isDone: boolean
  succeed(value: A): void
  fail(error: E): void
  readonly await: Effect.Effect<A, E>
}

export interface Timer {
  /** Prevents the task from running if it has not started, even if it became due while its process was paused. */
  readonly cancel: () => void
}

/** The process in which the calling code runs. There is one object per incarnation. */
export class Process extends Context.Service<Process, {
  /** "<component>/<n>" or "<component>/<machine>", e.g. "etcd/0", "kubelet/worker-1": actor and network address. */
  readonly name: string
  readonly machine: string
  /** 1 for the process's first start in this run, then 2, … */
  readonly incarnation: number
  /** The machine's monotonic clock in ms. It may drift but never jumps. Same as Effect's Clock nanos. */
  readonly monotonic_ms: () => number
  /** The machine's wall clock in ms since the epoch. It may be skewed and can jump. Same as Effect's Clock millis. */
  readonly wall_ms: () => number
  /** Runs `task` after `delay_ms` of the machine's monotonic clock. */
  readonly after: (delay_ms: number, task: () => void) => Timer
  /** Starts a fiber in this process from plain code. A defect in it crashes the process (reason "panic"). */
  readonly fork: (effect: Effect.Effect<void, never, never>) => void
  readonly mailbox: <A>() => Mailbox<A>
  readonly cell: <A, E = never>() => Cell<A, E>
  /** Exits the process immediately, like os.Exit. Its supervisor may restart it. */
  readonly exit: (reason: string) => Effect.Effect<never>
}>()("impl/Process") {}

/**
 * Seeded randomness. A draw is hash(seed, stream, identity, n-th use of that pair). Key a draw by what it decides
 * ("scheduler/tie", pod uid), never by position, so that removing one operation leaves the other draws unchanged.
 */
export class Draws extends Context.Service<Draws, {
  /** An integer in [0, n). */
  readonly below: (stream: string, identity: string, n: number) => number
  /** A float in [0, 1). */
  readonly unit: (stream: string, identity: string) => number
  /** An RFC 4122 version 4 UUID, different for each call. */
  readonly uuid: (stream: string, identity: string) => string
}>()("impl/Draws") {}

/** No process listens at the address, or the machine responded with a reset. */
export class ConnectionRefused extends Schema.TaggedError<ConnectionRefused>()("ConnectionRefused", {
  address: Schema.String
}) {}
/** The dial got no response within its timeout. */
export class DialTimedOut extends Schema.TaggedError<DialTimedOut>()("DialTimedOut", { address: Schema.String }) {}

export type Socket = "tcp" | "unix"

export interface ConnectionHandler {
  /** Called once per frame, in the order of sending. */
  readonly frame: (frame: any) => void
  /** Called once, when the connection is gone: "reset", "closed" by the peer, or "timeout" of the keep-alive. */
  readonly closed: (reason: "reset" | "closed" | "timeout") => void
}

/**
 * An ordered, reliable stream of frames that can break. The peer may have acted on a frame even if no response ever
 * arrives. A blocked link stalls frames silently. Frames are frozen and passed by reference.
 */
export interface Connection {
  /** Name of the process at the other end. */
  readonly peer: string
  readonly isOpen: boolean
  /** Sets the handler. Frames that arrived earlier are delivered first. */
  readonly handle: (handler: ConnectionHandler) => void
  /** `kind` keys the frame's random draws: "get pods/default/a", "watch pods". Does nothing on a closed connection. */
  readonly send: (frame: object, kind: string) => void
  /** True if this request needs a connection of its own, and that is refused. Ask once, before sending it. */
  refuses?(frame: object): boolean
  readonly close: () => void
}

export class Network extends Context.Service<Network, {
  /** Accepts connections to this process's name. */
  readonly listen: (accept: (connection: Connection) => void) => void
  /** Stops accepting; open connections stay. */
  readonly unlisten: () => void
  /**
   * `address` is the name of a process or a load balancer ("api-server"). "tcp", the default, uses HTTP/2 pings as a
   * keep-alive (30 + 15 s). "unix", for a process on the same machine, has no keep-alive and never times out.
   */
  readonly dial: (address: string, over?: Socket) => Effect.Effect<Connection, ConnectionRefused | DialTimedOut>
  /** Sends a datagram, frozen and by reference. It may be lost, duplicated or reordered. `kind` keys its draws. */
  readonly send: (to: string, message: object, kind: string) => void
  /** Receives datagrams sent to this process's name. */
  readonly receive: (handler: (from: string, message: any) => void) => void
}>()("impl/Network") {}

/** A write or fsync failed: full (ENOSPC), readonly (EROFS), io (EIO). */
export class DiskFailed extends Schema.TaggedError<DiskFailed>()("DiskFailed", {
  reason: Schema.Literals(["full", "readonly", "io"]),
  file: Schema.String
}) {}

/** One record of a file. A torn write leaves a record whose data no longer matches its checksum. */
export interface DiskRecord {
  readonly data: unknown
  readonly checksum: number
}

/**
 * The machine's disk: files of records. Writes go to the page cache. Unsynced records may be lost or torn on a power
 * loss, but not when only the process crashes. Files are named "<component>/<file>". A lost disk is replaced by an
 * empty one.
 * Deviates: Records on a simulated disk are stored by reference, not serialized. A checksum covers what the writer
 * chooses to hash. No property sees this, because a fault still damages a record as it would damage its bytes.
 */
export class Disk extends Context.Service<Disk, {
  /** Appends to the page cache. `size_bytes` counts against the capacity. */
  readonly append: (file: string, record: DiskRecord, size_bytes: number) => Effect.Effect<void, DiskFailed>
  /** Replaces the whole content in the page cache (write a new file, then rename). */
  readonly replace: (
    file: string, records: ReadonlyArray<DiskRecord>, size_bytes: number
  ) => Effect.Effect<void, DiskFailed>
  /** Makes everything written to the file so far durable. This is the only disk operation that takes time. */
  readonly sync: (file: string) => Effect.Effect<void, DiskFailed>
  readonly read: (file: string) => Effect.Effect<ReadonlyArray<DiskRecord>, DiskFailed>
  /** Runs `task` in this process whenever the file is written from outside the cluster's processes. */
  readonly watch: (file: string, task: () => void) => void
}>()("impl/Disk") {}

/** A process's view of the machine that it runs on. */
export class Machine extends Context.Service<Machine, {
  readonly name: string
  /** New at each boot. */
  readonly bootId: () => string
  /** Identifies the operating system installed on the disk. */
  readonly machineId: () => string
  /** Kubernetes quantities: cpu, memory, pods and extended resources such as nvidia.com/gpu. */
  readonly capacity: Readonly<Record<string, string>>
  /** Labels that the kubelet registers, e.g. topology.kubernetes.io/zone. */
  readonly labels: Readonly<Record<string, string>>
  /** Taints that a new Node registers with, e.g. until the cloud provider has initialized it. */
  readonly taints: ReadonlyArray<Taint>
  /** The devices that pods can claim, including the failed ones. */
  readonly devices: ReadonlyArray<MachineDevice>
  readonly hasDeviceFailed: (name: string) => boolean
  /** Runs `task` in this process when a device fails or is repaired (fault device.fail). */
  readonly onDevicesChanged: (task: () => void) => void
  /** Resource pressure unrelated to pods: "soft" crosses the kubelet's soft eviction thresholds, "hard" all of them. */
  readonly pressure: () => Readonly<Record<"memory" | "disk" | "pid", "hard" | "soft" | undefined>>
  /** The memory usage of each pod's containers in bytes, as their cgroups report it. */
  readonly memoryByPod: (container?: string) => ReadonlyMap<string, number>
  /** Registers the source of `memoryByPod`, which stays in effect while the machine is up. */
  readonly accounts: (memoryByPod: (container?: string) => ReadonlyMap<string, number>) => void
  /** The latency currently added to each container runtime response; normally 0 (fault runtime.slow). */
  readonly runtimeLatency_ms: () => number
  /**
   * Takes an inhibitor lock. At shutdown `onShutdown` runs in this process; the machine waits a while for `release`.
   */
  readonly delaysShutdown: (onShutdown: (release: () => void) => void) => void
  /** Runs `task` in this process when every container on the machine is killed (fault containers.kill). */
  readonly onContainersKilled: (task: () => void) => void
  /**
   * State that lives on the machine outside any process and is lost with its power, such as the containers. `kill` is
   * called synchronously, not as a task, on a power loss or kernel panic.
   */
  readonly memory: <A>(key: string, make: () => A, kill: (value: A) => void) => A
}>()("impl/Machine") {}

/**
 * The image registry, which decides how long a pull takes and whether it fails. A fault can take it down. Images whose
 * name begins with "missing/" do not exist.
 */
export class ImageRegistry extends Context.Service<ImageRegistry, {
  /** `isCached`: the machine has the layers, so only the manifest is fetched. */
  readonly pull: (image: string, identity: string, isCached: boolean) => Effect.Effect<void, ImagePullFailed>
}>()("impl/ImageRegistry") {}
export class ImagePullFailed extends Schema.TaggedError<ImagePullFailed>()("ImagePullFailed", {
  image: Schema.String,
  reason: Schema.Literals(["not found", "registry unavailable"])
}) {}
