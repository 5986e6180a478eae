/**
 * Passes the Node's podCIDR to the container runtime once it has been allocated.
 * Source: pkg/kubelet/kubelet_network.go updatePodCIDR, v1.36.
 */
import { Effect } from "effect"
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { Process } from "#impl/ports.ts"
import { nodeStatusUpdateFrequency_ms } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"

export class PodCidr {
  readonly #process: Process["Service"]
  readonly #runtime: RuntimeClient
  readonly #changed: () => void
  /** The Node's podCIDR, and the one that the runtime has acknowledged. */
  #desired: string | undefined
  #acknowledged: string | undefined
  #isUpdating = false

  constructor(process: Process["Service"], runtime: RuntimeClient, changed: () => void) {
    this.#process = process
    this.#runtime = runtime
    this.#changed = changed
  }

  /** If the Node loses its podCIDR, or is re-created without one, the previous podCIDR stays in effect. */
  readonly follow = ({ spec: { podCIDR } }: Node): void => {
    if (podCIDR !== undefined) this.#desired = podCIDR
    this.push()
  }

  /** Sends the podCIDR to the runtime unless it has acknowledged it. */
  push(): void {
    const podCIDR = this.#desired
    if (podCIDR === undefined || podCIDR === this.#acknowledged) return
    if (this.#isUpdating || !this.#runtime.isConnected) return
    this.#isUpdating = true
    this.#process.fork(Effect.match(this.#runtime.call({ verb: "updateRuntimeConfig", podCIDR }), {
      onSuccess: () => {
        this.#isUpdating = false
        this.#acknowledged = podCIDR
        this.#runtime.networkIsReady = true
        this.#changed()
        this.push()
      },
      onFailure: () => {
        this.#isUpdating = false
        this.#process.after(nodeStatusUpdateFrequency_ms, () => this.push())
      }
    }))
  }
}
