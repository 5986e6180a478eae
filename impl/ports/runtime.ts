/**
 * The protocol between a kubelet and the container runtime on the same machine: frames on a connection to
 * "container-runtime/<machine>". Calls follow CRI v1 (RuntimeService, ImageService). Events carry complete states, in
 * order of change and before the response to the call that caused them, so that a subscriber's cache is exact.
 */
import type { PodSpec } from "#model/objects/pod.ts"
import type { Resources } from "#model/objects/pod/resize.ts"
import type { Program } from "#model/objects/programs.ts"

/** Labels that CRI stores for the kubelet, which reads them back after a restart. */
export interface PodLabels {
  readonly uid: string
  readonly namespace: string
  readonly name: string
}
/** What a real kubelet gives the runtime to keep with a sandbox or a container, such as labels and annotations. */
interface Keeps {
  readonly stored?: object
}
export interface SandboxStatus extends Keeps {
  readonly id: string
  readonly pod: PodLabels
  readonly attempt: number
  readonly ip: string
  readonly state: "ready" | "notReady"
}
/** The resources that the simulated kubelet has given a container, and those of the whole pod at that time. */
export interface Size {
  readonly own: Resources
  readonly ofPod: PodSpec["resources"]
}

/** Times: `_ms` on the machine's monotonic clock, `_wall` on its wall clock. */
export interface ContainerState extends Keeps {
  readonly id: string
  readonly sandbox: string
  readonly pod: PodLabels
  readonly name: string
  readonly attempt: number
  readonly image: string
  readonly program: Program
  /** The names of the pod's volumes that the container mounts. */
  readonly mounts?: ReadonlyArray<string>
  readonly state: "created" | "running" | "exited"
  readonly started_ms?: number
  readonly started_wall?: number
  readonly finished_ms?: number
  readonly finished_wall?: number
  readonly exitCode?: number
  readonly signal?: number
  readonly reason?: "exited" | "killed" | "oomKilled" | "unknown"
  /** OOM-killed because the machine, not the container, ran out of memory. */
  readonly byNode?: true
  /** The container's memory limit in bytes. */
  readonly memoryLimit?: number
  readonly oomScoreAdj?: number
  readonly size?: Size
}

export type Call =
  /** Rejected while a sandbox with the same pod and attempt exists, because together they form its name. */
  | { readonly verb: "runSandbox"; readonly pod: PodLabels; readonly attempt: number
      readonly isHostNetwork?: boolean } & Keeps
  /** Kills the containers still running in the sandbox. Idempotent. */
  | { readonly verb: "stopSandbox"; readonly id: string }
  /** Removes its containers too. Idempotent. */
  | { readonly verb: "removeSandbox"; readonly id: string }
  | { readonly verb: "createContainer"; readonly sandbox: string; readonly name: string; readonly attempt: number
      readonly image: string; readonly args: ReadonlyArray<string>; readonly mounts?: ReadonlyArray<string>
      readonly memoryLimit?: number; readonly oomScoreAdj?: number; readonly size?: Size
      /** Replaces the program that the image and the arguments select. */
      readonly program?: Program } & Keeps
  | { readonly verb: "startContainer"; readonly id: string }
  /** Fails unless the container is running and uses less memory than its new limit. */
  | { readonly verb: "updateContainer"; readonly id: string; readonly memoryLimit?: number
      readonly size?: Size } & Keeps
  /** SIGTERM, then SIGKILL after the grace period; responds once it has exited. A cancelled call sends no SIGKILL. */
  | { readonly verb: "stopContainer"; readonly id: string; readonly grace_ms: number }
  /** Runs a command in the container. */
  | { readonly verb: "execSync"; readonly id: string; readonly command: ReadonlyArray<string>
      readonly timeout_ms: number; readonly isHook?: boolean }
  | { readonly verb: "removeContainer"; readonly id: string }
  | { readonly verb: "pullImage"; readonly image: string }
  | { readonly verb: "imageStatus"; readonly image: string }
  | { readonly verb: "listImages" }
  /** Idempotent. */
  | { readonly verb: "removeImage"; readonly image: string }
  /** Sets the CIDR from which pod IPs are allocated. Until it is set, no sandbox can be created. */
  | { readonly verb: "updateRuntimeConfig"; readonly podCIDR: string }
  | { readonly verb: "status" }

export type Answer =
  | { readonly type: "sandbox"; readonly sandbox: SandboxStatus }
  | { readonly type: "container"; readonly container: ContainerState }
  | { readonly type: "image"; readonly present: boolean }
  | { readonly type: "images"; readonly images: ReadonlyArray<string> }
  /** `exitCode` is absent if the command timed out. */
  | { readonly type: "exec"; readonly exitCode?: number }
  /** `networkReady`: pod IPs can be allocated (the NetworkReady condition). */
  | { readonly type: "status"; readonly networkReady: boolean }
  | { readonly type: "done" }

export type KubeletFrame =
  /**
   * `deadline_ms`: when the call times out, on the machine's monotonic clock. Deviates: gRPC sends a duration. No
   * property sees this, because the kubelet and its runtime share that clock.
   */
  | { readonly type: "call"; readonly id: number; readonly call: Call; readonly deadline_ms?: number }
  | { readonly type: "cancel"; readonly id: number }
  /** Requests a full snapshot, followed by events. */
  | { readonly type: "subscribe" }

export type RuntimeFrame =
  | { readonly type: "answer"; readonly id: number; readonly answer: Answer }
  | { readonly type: "failed"; readonly id: number; readonly message: string }
  | { readonly type: "snapshot"; readonly sandboxes: ReadonlyArray<SandboxStatus>
      readonly containers: ReadonlyArray<ContainerState>; readonly networkReady: boolean }
  | { readonly type: "sandbox"; readonly sandbox: SandboxStatus }
  | { readonly type: "container"; readonly container: ContainerState }
  | { readonly type: "removed"; readonly id: string; readonly pod: PodLabels }
