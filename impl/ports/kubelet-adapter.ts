/**
 * The protocol between the adapter that runs a real kubelet and its relay, the simulated process "kubelet/<machine>".
 * Each message is a line of JSON. One with an `id` is a request, which gets an `answer` or `failed` with that id.
 */
import type { Response } from "#impl/ports/node-network.ts"
import type { KubeletFrame, RuntimeFrame } from "#impl/ports/runtime.ts"
import type { Files, Mounted } from "#impl/ports/storage.ts"
import type { Taint } from "#model/objects/node.ts"

/** The adapter reads this from a file before it starts. */
export interface MachineDescription {
  readonly name: string
  readonly ip: string
  readonly bootId: string
  readonly machineId: string
  readonly kernelVersion: string
  readonly osImage: string
  readonly capacity: Readonly<Record<string, string>>
  readonly labels: Readonly<Record<string, string>>
  readonly taints: ReadonlyArray<Taint>
  readonly driver: string
  /** Absent if the machine has no CSI driver. */
  readonly volumeLimit?: number | undefined
  /** A KubeletConfiguration of kubelet.config.k8s.io/v1beta1. */
  readonly configuration: object
}

interface Amounts {
  readonly capacity: number
  readonly available: number
}

/** In bytes, and in processes for `pid`. */
export interface Usage extends Readonly<Record<"memory" | "disk" | "pid", Amounts>> {
  readonly memoryByPod: Readonly<Record<string, number>>
}

/** An Event that the kubelet has recorded, without its message. */
export interface RecordedEvent {
  readonly type: "event"
  readonly reason: string
  /** Empty for an Event about the Node. */
  readonly podUid: string
  /** For an Event about a container: "spec.containers{NAME}". */
  readonly fieldPath?: string
  readonly isAnnotated?: boolean
  /** The pod whose admission began last. */
  readonly candidate?: string
  /** Of EvictionThresholdMet. */
  readonly resource?: string
}

/** How far the kubelet has got with a pod, by its tracing spans and by the release of the pod's devices. */
export type WorkerStep = "syncing" | "terminating" | "terminated" | "finished"

interface OfVolume {
  readonly podUid: string
  readonly volume: string
}

export type VolumeMessage =
  | ({ readonly type: "bind"; readonly path: string } & OfVolume)
  | ({ readonly type: "files"; readonly files: Files } & OfVolume)
  | ({ readonly type: "measureVolume"; readonly id: number } & OfVolume)
  | ({ readonly type: "mount"; readonly id: number } & Mounted)
  | ({ readonly type: "unmount"; readonly id: number } & Omit<Mounted, "volume">)
  | { readonly type: "removeLocal"; readonly podUid: string }

export type AdapterMessage =
  /** The first message. The manifests and the usage precede its answer. */
  | { readonly type: "hello"; readonly id: number }
  /** In `createContainer`, `mounts` has paths in the container. An image may have the default tag added. */
  | Exclude<KubeletFrame, { readonly type: "subscribe" }>
  | VolumeMessage
  | RecordedEvent
  /** A new usage precedes its answer. */
  | { readonly type: "measure"; readonly id: number }
  /** The kubelet has all its statistics, and acts on that usage. A slow runtime delays this. */
  | { readonly type: "measured" }
  | { readonly type: "step"; readonly podUid: string; readonly step: WorkerStep }
  /** The kubelet takes the lock that delays a shutdown, or gives it up. */
  | { readonly type: "inhibit" | "allowShutdown" }
  /** From Plimsoll, for a connection that the kubelet makes to a pod. With the path "" it only connects. */
  | { readonly type: "probe"; readonly id: number; readonly to: string; readonly port: number; readonly path: string }
  /** From Plimsoll: the adapter has exited. */
  | { readonly type: "exited" }

export type RelayMessage =
  | Exclude<RuntimeFrame, { readonly type: "answer" }>
  | { readonly type: "answer"; readonly id: number; readonly answer: object }
  | { readonly type: "disconnected" | "shutdown" }
  /** Whether the runtime is paused or slow. */
  | { readonly type: "lag"; readonly lags: boolean }
  | { readonly type: "usage"; readonly usage: Usage }
  /** The manifests of the static pods, by file name. */
  | { readonly type: "manifests"; readonly files: Readonly<Record<string, object>> }
  /** For Plimsoll. */
  | { readonly type: "probed"; readonly id: number; readonly response: Response }
