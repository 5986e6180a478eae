/**
 * The allocation manager. A worker's pod has the resources that are allocated to it. Those of a resize replace them
 * once the pod would be admitted with them.
 * Source: pkg/kubelet/allocation/allocation_manager.go, v1.36; canResizePod there, v1.34.
 * Deviates: The kubelet keeps no checkpoint of its allocations. After a restart it takes them from the running
 * containers and the pod's status, and a container that has never been created gets the resources of the spec.
 * (row admission-after-restart)
 */
import { type NodeInfo, rejectionPrefix } from "#impl/kubelet/admission.ts"
import type { NodePods } from "#impl/kubelet/node-pods.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import type { ResizeState } from "#impl/kubelet/resize.ts"
import { runsOf, statusOf } from "#impl/kubelet/runs.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import type { Worker } from "#impl/kubelet/worker.ts"
import type { Process, Timer } from "#impl/ports.ts"
import { isAtLeast } from "#model/kinds/releases.ts"
import { resizeRetry_ms } from "#model/limits/kubelet.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import {
  haveSameResources,
  mayBeResized,
  resizableResources,
  type Resources,
  withContainerResources
} from "#model/objects/pod/resize.ts"
import { containerNamed } from "#model/objects/pod/roles.ts"
import { amountsOf, requestsOf } from "#model/objects/requests.ts"

interface Dependencies {
  readonly process: Process["Service"]
  readonly parts: Parts
  readonly release: string | undefined
  readonly node: () => NodeInfo
  readonly pods: NodePods
  readonly wake: (worker: Worker) => void
}

interface PendingResize {
  readonly worker: Worker
  readonly desired: Pod
}

const withPodLevel = ({ resources: _desired, ...spec }: Pod["spec"], resources: PodSpec["resources"]): Pod["spec"] => ({
  ...spec,
  ...(resources && { resources })
})

/** The pod with the resources that an earlier kubelet allocated to it. */
export const withEarlierAllocation = (pod: Pod, view: PodView): Pod => {
  if (!mayBeResized(pod)) return pod
  const running = [...view.containers.values()].find(({ size, state }) => state === "running" && size !== undefined)
  const ofContainers = withContainerResources(pod.spec, ({ name, resources }) => {
    const [latest] = runsOf(view, name)
    const reported = statusOf(pod, name)?.resources as Resources | undefined
    return (latest?.state === "running" ? latest.size?.own : undefined) ?? reported ?? resources
  })
  const spec = running === undefined ? ofContainers : withPodLevel(ofContainers, running.size!.ofPod)
  return haveSameResources(spec, pod.spec) ? pod : { ...pod, spec }
}

const grows = ({ desired, worker }: PendingResize): boolean =>
  resizableResources.some((resource) => requestsOf(desired.spec)[resource]! > requestsOf(worker.pod!.spec)[resource]!)
const isGuaranteed = ({ desired }: PendingResize): boolean => desired.status.qosClass === "Guaranteed"

/** The sort is stable, so that of equal resizes the oldest comes first. */
const byPrecedence = (first: PendingResize, second: PendingResize): number =>
  Number(grows(first)) - Number(grows(second)) ||
  (second.desired.spec.priority ?? 0) - (first.desired.spec.priority ?? 0) ||
  Number(isGuaranteed(second)) - Number(isGuaranteed(first))

const exceededCapacity = ({ spec }: Pod, node: NodeInfo): string | undefined => {
  const requests = requestsOf(spec)
  const capacity = amountsOf(node.allocatable)
  const resource = resizableResources.findLast((name) => requests[name]! > (capacity[name] ?? 0))
  if (resource === undefined) return undefined
  const amounts = `requested: ${requests[resource]}, capacity: ${capacity[resource] ?? 0}`
  return `Node didn't have enough capacity: ${resource}, ${amounts}`
}

export class Allocations {
  readonly #on: Dependencies
  /** By pod UID. */
  readonly #pending = new Map<string, PendingResize>()
  #timer: Timer | undefined

  constructor(on: Dependencies) {
    this.#on = on
  }

  /** Gives the worker a new version of its pod. The pod keeps its allocated resources until `retry` grants others. */
  update(worker: Worker, desired: Pod): void {
    const allocated = worker.pod?.spec
    if (allocated === undefined || haveSameResources(allocated, desired.spec)) {
      worker.pod = desired
      worker.pendingResize = undefined
      this.#pending.delete(worker.uid)
      return
    }
    const spec = withContainerResources(desired.spec, ({ name }) => containerNamed(allocated, name)!.resources)
    worker.pod = { ...desired, spec: withPodLevel(spec, allocated.resources) }
    this.#pending.set(worker.uid, { worker, desired })
  }

  /** Decides each pending resize again. */
  retry(): void {
    if (this.#pending.size === 0) return
    for (const resize of [...this.#pending.values()].toSorted(byPrecedence)) this.#decide(resize)
    this.#timer?.cancel()
    this.#timer = this.#on.process.after(resizeRetry_ms, () => this.retry())
  }

  #decide({ desired, worker }: PendingResize): void {
    if (worker.state !== "syncing" || worker.pending !== undefined) return void this.#pending.delete(worker.uid)
    const { generation } = desired.metadata
    const refusal = this.#refusalOf(desired)
    const pendingResize = refusal && { ...refusal, observedGeneration: generation }
    if (pendingResize !== undefined && equal(pendingResize, worker.pendingResize)) return
    worker.pendingResize = pendingResize
    if (refusal === undefined) {
      worker.pod = desired
      worker.allocatedGeneration = generation
      this.#pending.delete(worker.uid)
    }
    this.#on.wake(worker)
  }

  #refusalOf(desired: Pod): ResizeState | undefined {
    const { node, parts, pods, release } = this.#on
    // From 1.36 on, the API server refuses such a resize.
    const message = isAtLeast(release, "1.36") ? undefined : exceededCapacity(desired, node())
    if (message !== undefined) return { reason: "Infeasible", message }
    const rejection = parts.admitResize(desired, pods.active(desired.metadata.uid), node())
    return rejection && { reason: "Deferred", message: rejection.message.slice(rejectionPrefix.length) }
  }
}
