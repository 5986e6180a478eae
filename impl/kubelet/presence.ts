/** What is there of pods: by the word of their workers, and by that of the runtime. */
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { Worker } from "#impl/kubelet/worker.ts"
import type { SandboxStatus } from "#impl/ports/runtime.ts"
import type { Pod } from "#model/objects/pod.ts"

export class Presence {
  readonly #workers: ReadonlyMap<string, Worker>
  readonly #runtime: RuntimeClient

  constructor(workers: ReadonlyMap<string, Worker>, runtime: RuntimeClient) {
    this.#workers = workers
    this.#runtime = runtime
  }

  has(uid: string): boolean {
    return this.#workers.has(uid)
  }
  /** Whether anything of the pod is up on the machine: nothing runs but in a sandbox that is ready. */
  isAlive(uid: string): boolean {
    return this.#ready(uid) !== undefined
  }
  #ready(uid: string): SandboxStatus | undefined {
    return [...this.#runtime.view(uid).sandboxes.values()].find(({ state }) => state === "ready")
  }

  /** Whether a pod of that name is worked on, or runs although nobody knows of it. */
  isNamed(name: string, except?: string): boolean {
    for (const { pod, uid } of this.#workers.values()) if (uid !== except && pod?.metadata.name === name) return true
    return this.#runtime.uids().some((uid) => uid !== except && this.#ready(uid)?.pod.name === name)
  }
  hasNamesake({ metadata: { name, uid } }: Pod): boolean {
    return this.isNamed(name, uid)
  }

  /**
   * Pods that hold their share of the node: admitted and not yet stopped. What the API has lost is not counted, though
   * it may still be stopping (GetActivePods): no scheduler counts it either, and would send one pod after the other.
   */
  active(except: string): ReadonlyArray<Pod> {
    const pods: Array<Pod> = []
    for (const { isGone, pod, state, uid } of this.#workers.values()) {
      const holds = state === "syncing" || state === "terminating"
      if (uid !== except && holds && !isGone && pod !== undefined) pods.push(pod)
    }
    return pods
  }

  /** Those that are to run on. */
  running(): ReadonlyArray<Pod> {
    const pods: Array<Pod> = []
    for (const { pod, state } of this.#workers.values()) if (state === "syncing") pods.push(pod!)
    return pods
  }
  /** How many of its containers run. */
  containersRunning(uid: string): number {
    return [...this.#runtime.view(uid).containers.values()].filter(({ state }) => state === "running").length
  }
  /** Whether its containers are to run. */
  isWanted(uid: string): boolean {
    return this.#workers.get(uid)?.state === "syncing"
  }
  /** Whether it has to go for the good of others. */
  isLeaving(uid: string): boolean {
    return this.#workers.get(uid)?.rejection?.disrupts !== undefined
  }
  /** Whether the pod still has something of the node. */
  holds(uid: string): boolean {
    const worker = this.#workers.get(uid)
    return worker !== undefined && worker.state !== "finished"
  }
}
