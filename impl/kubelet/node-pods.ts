/** Queries about the pods on this node, answered from the pod workers and from the runtime's state. */
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { Worker } from "#impl/kubelet/worker.ts"
import type { SandboxStatus } from "#impl/ports/runtime.ts"
import type { Pod } from "#model/objects/pod.ts"

export class NodePods {
  readonly #workers: ReadonlyMap<string, Worker>
  readonly #runtime: RuntimeClient

  constructor(workers: ReadonlyMap<string, Worker>, runtime: RuntimeClient) {
    this.#workers = workers
    this.#runtime = runtime
  }

  has(uid: string): boolean {
    return this.#workers.has(uid)
  }
  /** Whether the pod has a ready sandbox, without which none of its containers can run. */
  isAlive(uid: string): boolean {
    return this.#ready(uid) !== undefined
  }
  #ready(uid: string): SandboxStatus | undefined {
    return [...this.#runtime.view(uid).sandboxes.values()].find(({ state }) => state === "ready")
  }

  /** Whether a pod of that name has a worker, or runs as an orphan. */
  isNamed(name: string, except?: string): boolean {
    for (const { pod, uid } of this.#workers.values()) if (uid !== except && pod?.metadata.name === name) return true
    return this.#runtime.uids().some((uid) => uid !== except && this.#ready(uid)?.pod.name === name)
  }
  hasNamesake({ metadata: { name, uid } }: Pod): boolean {
    return this.isNamed(name, uid)
  }

  /**
   * The pods that count against the node's capacity: admitted and not yet stopped. Pods that are gone from the API are
   * excluded even while they stop (GetActivePods). The scheduler excludes them too, and would otherwise bind one pod
   * after another only to have it rejected.
   */
  active(except: string): ReadonlyArray<Pod> {
    const pods: Array<Pod> = []
    for (const { isGone, pod, state, uid, unadmitted } of this.#workers.values()) {
      const holds = state === "syncing" || state === "terminating" || unadmitted === "leaving"
      if (uid !== except && holds && !isGone && pod !== undefined) pods.push(pod)
    }
    return pods
  }

  /** The pods that are meant to keep running. */
  running(): ReadonlyArray<Pod> {
    const pods: Array<Pod> = []
    for (const { pod, state } of this.#workers.values()) if (state === "syncing") pods.push(pod!)
    return pods
  }
  /** The number of the pod's running containers. */
  containersRunning(uid: string): number {
    return [...this.#runtime.view(uid).containers.values()].filter(({ state }) => state === "running").length
  }
  hasStopped(uid: string): boolean {
    const state = this.#workers.get(uid)?.state
    return state !== "syncing" && state !== "terminating"
  }
  /** Whether the pod is being evicted, preempted or stopped by a shutdown. */
  isLeaving(uid: string): boolean {
    return this.#workers.get(uid)?.rejection?.disrupts !== undefined
  }
  /** Whether the pod still holds resources on the node. */
  holds(uid: string): boolean {
    const worker = this.#workers.get(uid)
    return worker !== undefined && worker.state !== "finished"
  }
}
