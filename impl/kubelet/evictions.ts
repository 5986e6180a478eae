/**
 * Node-pressure eviction: checks every 10 s whether the node is low on memory, disk space or process IDs, and evicts
 * one pod at a time until the pressure ends. Spec: model/kubelet/shortage.ts.
 * Source: pkg/kubelet/eviction/eviction_manager.go, v1.36.
 * Deviates: The kubelet does not measure the system's own resource use, which is injected as pressure. Eviction does
 * not shorten the grace period of a pod that is already stopping. Local storage limits apply only to volume
 * directories, not to container layers and logs. Eviction messages omit the threshold and the usage.
 * (row measured-usage)
 * Deviates: No pod is evicted for exceeding its ephemeral-storage limit. (row measured-usage)
 */
import { Effect } from "effect"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { ImageCollector } from "#impl/kubelet/image-collector.ts"
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { PodWorkers } from "#impl/kubelet/pod-workers.ts"
import { firstToEvict, type Scarce } from "#impl/kubelet/ranking.ts"
import type { Machine, Process } from "#impl/ports.ts"
import type { NodeVolumes } from "#impl/ports/storage.ts"
import type { Event } from "#model/events.ts"
import type { charts } from "#model/kubelet.ts"
import { terminationGracePeriod_s } from "#model/limits.ts"
import * as limits from "#model/limits/kubelet.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { amount, quantity } from "#model/objects/quantity.ts"

type Resource = "memory" | "disk" | "pid"
type State = StateOf<(typeof charts)["kubelet.shortage"]>
interface Shortage {
  state: State
  /** When the threshold was first and last observed to be crossed. */
  since_ms: number
  seen_ms: number
}
/** Memory is reclaimed first (byEvictionPriority). */
const resources: ReadonlyArray<Resource> = ["memory", "disk", "pid"]
const names: Readonly<Record<Resource, Scarce>> = { memory: "memory", disk: "ephemeral-storage", pid: "pids" }

interface Dependencies {
  readonly process: Process["Service"]
  readonly machine: Machine["Service"]
  readonly journal: Journal["Service"]
  readonly images: ImageCollector
  readonly runtime: RuntimeClient
  readonly soft_bytes?: number | undefined
  readonly volumes: NodeVolumes["Service"]
}

export class Evictions {
  readonly #on: Dependencies
  readonly #shortages = new Map<Resource, Shortage>()
  /** The thresholds that were crossed at the last measurement. */
  readonly #levels = new Map<Resource, "hard" | "soft">()

  constructor(on: Dependencies) {
    this.#on = on
  }

  /** The Node's pressure conditions. */
  get pressures(): Readonly<Record<Resource, boolean>> {
    return { memory: this.#shortages.has("memory"), disk: this.#shortages.has("disk"), pid: this.#shortages.has("pid") }
  }

  run(workers: PodWorkers): Effect.Effect<never> {
    return Effect.gen({ self: this }, function*() {
      for (;;) {
        this.#measure()
        // The statistics also need the runtime, so a slow one makes them old (summaryProvider.Get).
        if (this.#levels.size > 0) yield* Effect.ignore(this.#on.runtime.call({ verb: "listImages" }))
        if (this.#scarce === "disk") {
          yield* Effect.andThen(workers.removeDead, this.#on.images.deleteUnused)
          this.#measure()
        }
        const victims = this.#synchronize(workers)
        if (victims.length === 0) yield* Effect.sleep(limits.evictionPeriod_ms)
        for (const victim of victims) yield* this.#awaitCleanup(workers, victim)
      }
    })
  }

  #measure(): void {
    for (const resource of resources) {
      const level = this.#level(resource)
      if (level === undefined) this.#levels.delete(resource)
      else this.#levels.set(resource, level)
    }
  }

  get #scarce(): Resource | undefined {
    for (const resource of resources) this.#observe(resource)
    return resources.find((resource) => this.#shortages.get(resource)?.state === "short")
  }

  /** Evicts all pods that exceed an emptyDir limit or, if there are none and the node is under pressure, one pod. */
  #synchronize(workers: PodWorkers): ReadonlyArray<Pod> {
    const running = workers.pods.running()
    const overLimitPods = running.flatMap((pod) => this.#evictOverfull(workers, pod))
    const scarce = this.#scarce
    if (overLimitPods.length > 0 || scarce === undefined) return overLimitPods
    const memoryByPod = this.#on.machine.memoryByPod()
    const uses: Readonly<Record<Resource, (one: Pod) => number>> = {
      memory: ({ metadata: { uid } }) => memoryByPod.get(uid) ?? 0, disk: (pod) => this.#diskOf(pod),
      pid: ({ metadata: { uid } }) => workers.pods.containersRunning(uid)
    }
    const victims = firstToEvict(names[scarce], running.map((pod) => ({ pod, used: uses[scarce](pod) })))
    for (const victim of victims) this.#evict(workers, scarce, victim)
    return victims
  }

  #diskOf({ metadata: { uid }, spec: { volumes = [] } }: Pod): number {
    return volumes.reduce((sum, { emptyDir, name }) =>
      emptyDir === undefined ? sum : sum + this.#on.volumes.usedBytes(uid, name), 0)
  }
  /** Evicts and returns the pod if an emptyDir exceeds its sizeLimit. Source: emptyDirLimitEviction. */
  #evictOverfull(workers: PodWorkers, pod: Pod): ReadonlyArray<Pod> {
    const { metadata: { name, namespace, uid }, spec: { volumes = [] } } = pod
    const volume = volumes.find((one) =>
      one.emptyDir !== undefined && this.#on.volumes.usedBytes(uid, one.name) > limitOf(one))
    if (volume === undefined || isCritical(pod)) return []
    const state = this.#shortages.get("disk")?.state ?? "enough"
    this.#wrote("disk", { type: "shortage.evicted", podUid: uid, namespace, pod: name, volume: volume.name }, state)
    const message = `Usage of EmptyDir volume "${volume.name}" exceeds the limit "${volume.emptyDir!.sizeLimit}". `
    workers.evict(uid, { reason: "Evicted", message }, limits.podGrace_min_s)
    return [pod]
  }

  #evict(workers: PodWorkers, resource: Resource, pod: Pod): void {
    const { name, namespace, uid } = pod.metadata
    const grace_s = this.#levels.get(resource) === "hard" ? limits.podGrace_min_s : softGrace_s(pod)
    this.#wrote(resource, { type: "shortage.evicted", podUid: uid, namespace, pod: name }, "short")
    const message = `The node was low on resource: ${names[resource]}. `
    workers.evict(uid, { reason: "Evicted", message, disrupts: message }, grace_s)
  }

  /** Waits until the pod has released its resources, for at most `evictionCleanup_ms_max`. */
  #awaitCleanup(workers: PodWorkers, { metadata: { uid } }: Pod): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const until_ms = this.#on.process.monotonic_ms() + limits.evictionCleanup_ms_max
      while (workers.pods.holds(uid) && this.#on.process.monotonic_ms() < until_ms) {
        yield* Effect.sleep(limits.evictionCleanupPoll_ms)
      }
    })
  }

  #level(resource: Resource): "hard" | "soft" | undefined {
    const { machine, soft_bytes = limits.evictionSoft_bytes } = this.#on
    const injected = machine.pressure()[resource]
    if (resource !== "memory") return injected
    let free_bytes = amount("memory", machine.capacity["memory"] ?? "0")
    for (const bytes of machine.memoryByPod().values()) free_bytes -= bytes
    // A leak grows by fractions of a byte, whose sum has a rounding error.
    free_bytes = Math.round(free_bytes)
    return free_bytes < limits.evictionHard_bytes ? "hard" : injected
      ?? (free_bytes < soft_bytes ? "soft" : undefined)
  }

  #observe(resource: Resource): void {
    const now_ms = this.#on.process.monotonic_ms()
    const level = this.#levels.get(resource)
    const shortage = this.#shortages.get(resource)
    if (level === undefined) return shortage === undefined ? undefined : this.#eased(resource, shortage, now_ms)
    if (shortage === undefined || shortage.state === "lately") {
      const state = level === "hard" ? "short" : "scarce"
      this.#shortages.set(resource, { state, since_ms: now_ms, seen_ms: now_ms })
      return this.#wrote(resource, { type: "shortage.observed", isHard: level === "hard" }, state)
    }
    shortage.seen_ms = now_ms
    // Each threshold has its own grace period, so evictions pause when only the soft one is still crossed.
    const isHard = level === "hard"
    const state = isHard || now_ms >= shortage.since_ms + limits.softEvictionGrace_ms ? "short" : "scarce"
    if (state === shortage.state) return
    this.#transition(resource, shortage,
      state === "short" && !isHard ? { type: "shortage.lasted" } : { type: "shortage.observed", isHard }, state)
  }
  #eased(resource: Resource, shortage: Shortage, now_ms: number): void {
    if (shortage.state !== "lately") this.#transition(resource, shortage, { type: "shortage.eased" }, "lately")
    if (now_ms < shortage.seen_ms + limits.pressureTransitionPeriod_ms) return
    this.#shortages.delete(resource)
    this.#wrote(resource, { type: "shortage.over", seen_ms: shortage.seen_ms }, "enough")
  }
  #transition(resource: Resource, shortage: Shortage, event: Event, state: State): void {
    shortage.state = state
    this.#wrote(resource, event, state)
  }
  #wrote(resource: Resource, event: Event, state: State): void {
    this.#on.journal.wrote("kubelet.shortage", `${this.#on.machine.name}/${resource}`, event, state)
  }
}

/** A sizeLimit of 0 means no limit. */
const limitOf = ({ emptyDir }: NonNullable<PodSpec["volumes"]>[number]): number =>
  quantity(String(emptyDir?.sizeLimit ?? 0)) || Infinity
const softGrace_s = ({ spec: { terminationGracePeriodSeconds = terminationGracePeriod_s } }: Pod): number =>
  Math.max(limits.podGrace_min_s, Math.min(limits.softEvictionPodGrace_max_s, terminationGracePeriodSeconds))
