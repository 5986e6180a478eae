/**
 * The set of pod workers, one per pod UID: it admits pods, requests their termination and removes their workers
 * (UpdatePod, HandlePodCleanups). worker-loop.ts does each worker's work. Spec: model/kubelet/pod-worker.ts.
 */
import { Effect } from "effect"
import type { NodeInfo, Rejection } from "#impl/kubelet/admission.ts"
import { Admitter } from "#impl/kubelet/admitter.ts"
import { Allocations, withEarlierAllocation } from "#impl/kubelet/allocations.ts"
import { otherConditions } from "#impl/kubelet/conditions.ts"
import { withoutUndefined } from "#impl/kubelet/container-status.ts"
import { NodePods } from "#impl/kubelet/node-pods.ts"
import { type Dependencies as LoopDependencies, WorkerLoop } from "#impl/kubelet/worker-loop.ts"
import { newWorker, requestTermination, type Worker } from "#impl/kubelet/worker.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import type { Pod, PodStatus } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { isStatic } from "#model/objects/pod/static.ts"
import { timeOf } from "#model/objects/time.ts"
import { relistWait_ms } from "#model/limits/kubelet.ts"

export interface Dependencies extends LoopDependencies {
  readonly node: () => NodeInfo
  readonly waitingStaticPods: () => ReadonlyArray<Pod>
  /** Refreshes the Node from the API server. */
  readonly refreshNode: Effect.Effect<void>
  /** Called when a pod's worker has been removed. */
  readonly forgotten: (uid: string) => void
}

const showsReadySandbox = ({ status }: Pod): boolean =>
  status.conditions?.find(({ type }) => type === "PodReadyToStartContainers")?.status === "True"

export class PodWorkers {
  readonly #on: Dependencies
  readonly #workers = new Map<string, Worker>()
  readonly pods: NodePods
  readonly #admitter: Admitter
  readonly #allocations: Allocations
  readonly #loop: WorkerLoop
  /** True once all pods of the node are known. Any other running pod is then an orphan. */
  #knowsPods = false

  constructor(dependencies: Dependencies) {
    this.#on = dependencies
    this.pods = new NodePods(this.#workers, dependencies.runtime)
    this.#admitter = new Admitter({ parts: dependencies.parts, node: dependencies.node, pods: this.pods,
      process: dependencies.process, refreshNode: dependencies.refreshNode,
      waitingStaticPods: dependencies.waitingStaticPods,
      preempt: (victim, preemptor) => this.#preempt(victim, preemptor),
      again: (pod) => this.onPod(pod) })
    this.#allocations = new Allocations({ ...dependencies, pods: this.pods, wake: (worker) => this.#loop.wake(worker) })
    this.#loop = new WorkerLoop(dependencies, (worker) => this.#terminated(worker))
  }

  /**
   * Handles an added or updated pod.
   * Deviates: A new status also starts a sync. In Kubernetes only a new spec does. (row early-back-off-reason)
   */
  onPod(pod: Pod): void {
    const existing = this.#workers.get(pod.metadata.uid)
    if (existing === undefined) return this.#add(pod)
    this.#allocations.update(existing, pod)
    existing.isGone = false
    if (!isStatic(pod)) this.#on.statuses.seen(pod)
    if (pod.metadata.deletionTimestamp !== undefined) requestTermination(existing, "deleted")
    else if (isTerminal(pod.status.phase)) requestTermination(existing, "finished")
    if (pod.metadata.deletionTimestamp !== undefined) this.#countIfRejected(existing)
    this.#retryResizes()
    this.#loop.wake(existing)
  }

  /** A rejected pod's deletion starts its first worker, and it is active until that has ended (isPodInactive). */
  #countIfRejected(worker: Worker): void {
    if (worker.unadmitted !== "rejected") return
    worker.unadmitted = "leaving"
    this.#on.process.after(relistWait_ms, () => void (worker.unadmitted = undefined))
  }

  /** Handles a pod that was removed from the API or from the static pod manifests. */
  onPodGone(pod: Pod): void {
    this.#on.statuses.gone(pod.metadata.uid)
    this.#admitter.forget(pod.metadata.uid)
    const worker = this.#workers.get(pod.metadata.uid)
    // The pod may be running although it has not been admitted yet.
    if (worker === undefined) return this.onRuntimeChange(pod.metadata.uid)
    worker.isGone = true
    this.#retryResizes()
    if (worker.state === "finished") return this.#forget(worker)
    requestTermination(worker, "removed")
    this.#loop.wake(worker)
  }

  /** A resize could take the resources of a running pod that the kubelet has yet to admit. */
  #retryResizes(): void {
    if (this.#knowsPods) this.#allocations.retry()
  }

  /** Cleans up the pods that only the runtime knows, which were deleted while the kubelet was down. */
  cleanOrphans(): void {
    this.#knowsPods = true
    this.#retryResizes()
    for (const uid of this.#on.runtime.uids()) {
      if (!this.#isOrphan(uid)) continue
      if (this.pods.isAlive(uid)) this.#stopOrphan(uid)
      else this.#loop.removeRemains(uid, () => this.#workers.has(uid))
    }
  }
  /** A pod awaiting admission is no orphan: upstream admits and cleans up in one loop, so the two never interleave. */
  #isOrphan(uid: string): boolean {
    return !this.#workers.has(uid) && !this.#admitter.has(uid) && this.#on.parts.cleansOrphan(uid)
  }
  #stopOrphan(uid: string): void {
    const worker = this.#create(uid, undefined)
    worker.isGone = true
    requestTermination(worker, "orphan")
    this.#loop.wake(worker)
  }

  onContainer(container: ContainerState): void {
    const worker = this.#workers.get(container.pod.uid)
    if (worker !== undefined) this.#loop.observed(worker, container)
  }
  onRuntimeChange(uid: string): void {
    const worker = this.#workers.get(uid)
    // A sandbox that the previous kubelet requested may appear only after its pod is gone (HandlePodCleanups).
    if (this.#knowsPods && this.#isOrphan(uid) && this.pods.isAlive(uid)) return this.#stopOrphan(uid)
    if (worker !== undefined) this.#loop.wake(worker)
  }
  /** Retries every worker after the runtime has reconnected. */
  wakeAll(): void {
    for (const worker of this.#workers.values()) this.#loop.wake(worker)
  }

  /**
   * Under disk pressure, removes the containers of finished pods, even if the pods still exist.
   * Source: evictContainers with evictNonDeletedPods, kuberuntime/kuberuntime_gc.go, v1.36.
   */
  readonly removeDead: Effect.Effect<void> = Effect.suspend(() => {
    const finished = [...this.#workers.values()].filter(({ state }) => state === "finished")
    const dead = finished.flatMap(({ uid }) => [...this.#on.runtime.view(uid).containers.keys()])
    return Effect.ignore(Effect.forEach(dead, (id) => this.#on.runtime.call({ verb: "removeContainer", id })))
  })

  /** Evicts a pod. It fails with the given reason, unless all of its containers exit with 0. */
  evict(uid: string, rejection: Rejection, grace_s = Infinity): void {
    const worker = this.#workers.get(uid)
    if (worker === undefined) return
    // A termination that has begun keeps its status.
    if (worker.state === "syncing") worker.rejection = { ...rejection, unlessSucceeded: true }
    requestTermination(worker, "evicted", grace_s)
    this.#loop.wake(worker)
  }
  #preempt(victim: Pod, preemptor: Pod): void {
    const { name, namespace, uid } = preemptor.metadata
    this.#on.journal.preempted(uid, { type: "podWorker.preempted", namespace, pod: name,
      victims: [victim.metadata.uid], ...(isStatic(preemptor) ? { isStatic: true } : {}) })
    const rejection = { reason: "Preempting", message: "Preempted in order to admit critical pod",
      disrupts: "Pod was preempted by Kubelet to accommodate a critical pod." }
    this.evict(victim.metadata.uid, rejection)
  }

  #create(uid: string, pod: Pod | undefined): Worker {
    const worker = newWorker(uid, pod)
    this.#workers.set(uid, worker)
    return worker
  }

  #add(pod: Pod): void {
    const allocated = withEarlierAllocation(pod, this.#on.runtime.view(pod.metadata.uid))
    const worker = this.#create(pod.metadata.uid, allocated)
    if (!isStatic(pod)) this.#on.statuses.seen(pod)
    const isOver = isTerminal(pod.status.phase)
    if (isOver || pod.metadata.deletionTimestamp !== undefined) this.#admitter.forget(worker.uid)
    // Another client may have ended the pod while no kubelet ran. Its status then lacks the end of its containers.
    const mustEnd = isOver && (this.pods.isAlive(worker.uid) || showsReadySandbox(pod))
    if (isOver && !mustEnd) {
      // Its worker begins as terminated, so it never counts against the node, even if it is being deleted (UpdatePod).
      this.#loop.foundFinished(worker)
      return this.#terminated(worker)
    } else if (isOver || pod.metadata.deletionTimestamp !== undefined) {
      this.#loop.adopt(worker)
      requestTermination(worker, isOver ? "finished" : "deleted")
    } else {
      const rejection = this.#admitter.decide(pod, allocated)
      if (rejection === "later") return void this.#workers.delete(worker.uid)
      if (rejection !== undefined) return this.#reject(worker, pod, rejection)
      this.#on.journal.worker(worker, {
        type: "podWorker.started", namespace: pod.metadata.namespace, pod: pod.metadata.name,
        ...(isStatic(pod) ? { isStatic: true } : {})
      })
      this.#loop.adopt(worker)
      this.#allocations.update(worker, pod)
      this.#retryResizes()
    }
    this.#loop.wake(worker)
  }

  /** The status of a rejected pod has none of the kubelet's conditions (rejectPod). */
  #reject(worker: Worker, pod: Pod, rejection: Rejection): void {
    if (this.pods.isAlive(worker.uid)) return this.#stopRejected(worker, rejection)
    worker.state = "terminated"
    worker.unadmitted = "rejected"
    this.#on.journal.worker(worker, {
      type: "podWorker.rejected", namespace: pod.metadata.namespace, pod: pod.metadata.name, reason: rejection.reason,
      ...(isStatic(pod) ? { isStatic: true } : {})
    })
    this.#finish(worker)
    const { qosClass, startTime = timeOf(this.#on.process.wall_ms()) } = pod.status
    this.#on.statuses.set(worker, withoutUndefined<PodStatus>({
      phase: "Failed", conditions: otherConditions(pod), observedGeneration: pod.metadata.generation, qosClass,
      startTime, ...rejection
    }))
    // The previous kubelet may have mounted its volumes.
    this.#on.volumes.unmount(worker.uid, () => {})
  }

  /**
   * Stops a running pod that a restarted kubelet rejects, like an orphan (HandlePodCleanups).
   * Deviates: A running pod that a restarted kubelet rejects is reported as Failed only after its containers have
   * stopped. Kubernetes reports it at once. (row admission-after-restart)
   */
  #stopRejected(worker: Worker, rejection: Rejection): void {
    worker.rejection = rejection
    this.#loop.adopt(worker)
    requestTermination(worker, "finished")
    this.#loop.wake(worker)
  }

  /**
   * Called once no container of the pod runs. From here on, its final status may be posted.
   * Deviates: The final status follows at once. Kubernetes first lists the containers again. (row late-terminal-phase)
   */
  #terminated(worker: Worker): void {
    const hadContainers = worker.state === "terminating"
    worker.state = "terminated"
    worker.grace_s = 0 // No later request can shorten the grace period.
    worker.pending = undefined
    this.#on.journal.worker(worker, { type: "podWorker.terminated" })
    if (hadContainers) this.#loop.report(worker)
    this.#on.volumes.unmount(worker.uid, () => this.#finish(worker))
    this.#admitter.stopped(worker.uid)
  }
  #finish(worker: Worker): void {
    worker.state = "finished"
    worker.grace_s = 0
    this.#loop.stopProbes(worker)
    this.#on.journal.worker(worker, { type: "podWorker.finished" })
    this.#on.statuses.finished(worker.uid)
    if (worker.isGone) this.#forget(worker)
  }
  #forget(worker: Worker): void {
    this.#workers.delete(worker.uid)
    if (worker.pod !== undefined && isStatic(worker.pod)) this.#on.journal.forgotten(worker)
    this.#on.journal.worker(worker, { type: "podWorker.forgotten" }, "none")
    this.#loop.forget(worker)
    this.#loop.removeRemains(worker.uid, () => this.#workers.has(worker.uid))
    this.#on.forgotten(worker.uid)
  }
}
