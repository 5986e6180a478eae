/** An image is pulled only if a pod needs it and its imagePullPolicy requires the pull. */
import type { Line } from "#model/events.ts"
import { runtimeRequestTimeout_ms } from "#model/limits/kubelet.ts"
import type { Container } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { machineOf, memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { pullRace_ms } from "#properties/kubernetes/kubelet/images.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { always, satisfied } from "#properties/framework/property.ts"

/** A runtime that exited or lost its disk during the removal of an image has recorded no event for that removal. */
const unreportedRemoval = { name: "unreported-removal" }

/**
 * The earliest time at which the kubelet may have decided what its runtime does now: a slow runtime or a pause of
 * either comes in between. EnsureImageExists (image_manager.go v1.36) checks only once whether an image is present.
 */
export const decidedAt_ms = (history: History, node: string): number => {
  const sentAt_ms = (handled_ms: number): number => handled_ms - history.part(NodeFaults).latency_ms(node, handled_ms)
  return [`kubelet/${node}`, `container-runtime/${node}`]
    .flatMap((process) => history.processes.periods(process, "paused"))
    .sort((a, b) => b.to_ms - a.to_ms)
    .reduce((decided_ms, { from_ms, to_ms }) =>
      decided_ms - to_ms <= pullRace_ms ? Math.min(decided_ms, sentAt_ms(from_ms)) : decided_ms,
    sentAt_ms(history.at_ms))
}

/**
 * Images that a runtime was removing when it exited, or when its disk failed and it kept listing them. The removal may
 * be on disk without an event. There is at most one per node, since a kubelet under disk pressure removes images one at
 * a time.
 */
class UnreportedRemovals {
  readonly #shortOfDisk = new Set<string>()
  /** Nodes whose disk failed under disk pressure. The next runtime there uses what is on the disk. */
  readonly #unconfirmed = new Set<string>()
  readonly #nodes = new Set<string>()

  onEvent({ actor, entity, event }: Line): void {
    if (event.type === "shortage.observed") {
      if (entity.endsWith("/disk")) this.#shortOfDisk.add(machineOf(actor))
    } else if (event.type === "shortage.over") {
      if (entity.endsWith("/disk")) this.#shortOfDisk.delete(machineOf(actor))
    } else if (event.type === "machine.diskChanged") {
      if (event.disk === "io" && this.#shortOfDisk.has(entity)) this.#unconfirmed.add(entity)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      const node = machineOf(event.process)
      if (!event.process.startsWith("container-runtime/")) return
      if (this.#unconfirmed.delete(node) || this.#shortOfDisk.has(node)) this.#nodes.add(node)
    }
  }
  /** True if this may be that node's unreported removal. Consumes the exemption. */
  take(node: string): boolean {
    return this.#nodes.delete(node)
  }
}

/**
 * The pods for which a kubelet may have requested a pull. A slow runtime begins a pull late, when the pod or the
 * kubelet may be gone, and a paused runtime receives the request only when it resumes.
 */
class Reasons {
  readonly #history: History
  /** By machine and uid: until when. */
  readonly #until_ms = new ByActor<number>()

  constructor(history: History) {
    this.#history = history
  }
  onEvent({ actor, at_ms, entity, event }: Line): void {
    const machine = machineOf(actor)
    const lastCall_ms = at_ms + slow(runtimeRequestTimeout_ms)
    if (event.type === "podWorker.started") this.#until_ms.set(machine, entity, Infinity)
    else if (event.type === "podWorker.forgotten") this.#until_ms.set(machine, entity, lastCall_ms)
    else if (memoryLost.includes(event.type)) this.#until_ms.forget(machine)
    else if (event.type === "process.started" && event.process.startsWith("kubelet/")) {
      this.#change(machine, (until_ms) => Math.min(until_ms, lastCall_ms))
    } else if (event.type === "process.resumed" && event.process.startsWith("container-runtime/")) {
      const since_ms = this.#history.processes.periods(event.process, "paused").at(-1)?.from_ms ?? at_ms
      this.#change(machine, (until_ms) => until_ms < since_ms ? until_ms : Math.max(until_ms, lastCall_ms))
    }
  }
  #change(machine: string, change: (until_ms: number) => number): void {
    for (const [uid, until_ms] of [...this.#until_ms.of(machine)]) this.#until_ms.set(machine, uid, change(until_ms))
  }
  /** The pods that can justify a pull decided at that time. */
  of(machine: string, decided_ms: number): ReadonlyArray<string> {
    return [...this.#until_ms.of(machine)].flatMap(([uid, until_ms]) => until_ms < decided_ms ? [] : uid)
  }
}

/** A sync keeps the spec with which it began (podWorkerLoop, pod_workers.go v1.36), so an image may have changed. */
const everyContainerOf = (history: History, uid: string): ReadonlyArray<Container> =>
  [podOrStatic(history, uid), ...history.now.pods.versions(uid).map(({ object }) => object)]
    .flatMap((pod) => pod === undefined ? [] : containersOf(pod.spec))

const unverifiedImage = {
  name: "unverified-image",
  reason: "Kubernetes' kubelet repeats a pull whose end it missed by a restart (KubeletEnsureSecretPulledImages)."
}

export const pullsByPolicy = always("container-runtime.pull-policy-respected",
  "an image is pulled only when a pod's imagePullPolicy requires it", [56], (history) => {
    history.part(Manifests)
    history.part(NodeFaults)
    const present = new Map<string, number>()
    const reasons = new Reasons(history)
    /** By node: when the current sequence of pulls began, when the last pull ended, and the image in progress. */
    const chains = new Map<string, { readonly began_ms: number; readonly ended_ms: number; readonly image?: string }>()
    /** By key: the start of the kubelet process that asked for the last pull. */
    const askedBy = new Map<string, number | undefined>()
    /** The same for the last pull that succeeded. Only that verifies an image (image_pull_manager.go, v1.36). */
    const pulledBy = new Map<string, number | undefined>()
    const unreported = new UnreportedRemovals()
    return (line) => {
      unreported.onEvent(line)
      reasons.onEvent(line)
      const { actor, at_ms, entity, event } = line
      const node = machineOf(actor)
      const key = `${node} ${entity}`
      switch (event.type) {
        case "process.started": {
          // The queue belongs to the kubelet. A runtime restart ends only the pull in progress.
          const machine = machineOf(event.process)
          const chain = chains.get(machine)
          if (event.process.startsWith("kubelet/")) chains.delete(machine)
          else if (event.process.startsWith("container-runtime/") && chain?.ended_ms === Infinity) {
            chains.set(machine, { began_ms: chain.began_ms, ended_ms: at_ms })
          }
          return undefined
        }
        case "image.pulled":
        case "image.pullFailed":
          if (event.type === "image.pulled") {
            present.set(key, at_ms)
            pulledBy.set(key, askedBy.get(key))
          }
          // An earlier kubelet's pull completes outside the queue, whose own pull is still in progress.
          if ((chains.get(node)?.image ?? entity) !== entity) return undefined
          chains.set(node, { began_ms: chains.get(node)?.began_ms ?? at_ms, ended_ms: at_ms })
          return undefined
        case "image.removed":
          present.delete(key)
          return undefined
        case "machine.diskReplaced":
          for (const one of present.keys()) if (one.startsWith(`${node} `)) present.delete(one)
          return undefined
        case "image.pullBegan": {
          const since_ms = present.get(key)
          const kubelet = history.processes.get(`kubelet/${node}`)?.started
          const isUnverified = pulledBy.get(key) !== kubelet
          askedBy.set(key, kubelet)
          const chain = chains.get(node)
          const decided_ms = decidedAt_ms(history, node)
          // Kubernetes' kubelet asks for the size of a pulled image before it takes the next pull from its queue.
          const sized_ms = history.part(NodeFaults).latency_ms(node, chain?.ended_ms ?? 0)
          const began_ms = chain !== undefined && decided_ms - chain.ended_ms <= pullRace_ms + sized_ms
            ? Math.min(chain.began_ms, decided_ms) : decided_ms
          chains.set(node, { began_ms, ended_ms: Infinity, image: entity })
          const isPresent = since_ms !== undefined && began_ms - since_ms > pullRace_ms
          for (const uid of reasons.of(node, decided_ms)) {
            for (const { image, imagePullPolicy = "IfNotPresent" } of everyContainerOf(history, uid)) {
              if (image !== entity || imagePullPolicy === "Never") continue
              if (imagePullPolicy === "Always" || !isPresent) return satisfied
            }
          }
          if (isPresent && isUnverified) return unverifiedImage
          if (isPresent && unreported.take(node)) return unreportedRemoval
          return `${node} pulled image ${entity} although ${isPresent ? "it is already present" : "no pod needs it"}`
        }
        default: return undefined
      }
    }
  }, ["podWorker.started", "podWorker.forgotten", "image.", "machine.diskChanged", "machine.diskReplaced", "process.",
    "shortage.observed", "shortage.over", ...memoryLost], {
      trust: { taken: "which pods it works on: at quiescence only those bound to its node and its static pods; that "
        + "it is under resource pressure: it may begin to report that only while its machine is" }
    })
