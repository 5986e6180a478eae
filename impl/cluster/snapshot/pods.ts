/**
 * Plays the pods of one node of a restored cluster. No container runs: the evidence decides each pod's status.
 * Deviates: In a cluster from a snapshot, the kubelets run no probes, and neither reject nor evict a pod.
 * (row snapshot-nodes)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { untilAnswered } from "#impl/client/until-answered.ts"
import { controllerOf } from "#impl/controller/references.ts"
import type { Informer } from "#impl/informer.ts"
import type { ImageRegistry, Process } from "#impl/ports.ts"
import type { Evidence } from "#impl/cluster/snapshot/evidence.ts"
import {
  endedStatus,
  failingStatus,
  readiness,
  runningStatus,
  waitingStatus
} from "#impl/cluster/snapshot/pod-status.ts"
import { stopTimeOf } from "#model/objects/restored-pods.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/objects/pod/phase.ts"
import { timeOf } from "#model/objects/time.ts"

const retry_ms = 10_000 // ASSUMED
const exit_ms = 2_000 // ASSUMED
/**
 * Deviates: A longer preStop hook ends after this time, which is beyond the limit of every platform.
 * (row snapshot-nodes)
 */
const sleep_max_ms = 65 * 60_000
/** ASSUMED: the time that the pod of a Job runs, if the snapshot has neither. */
const newJob_ms = 30_000
const terminatedExitCode = 143
const jobFinalizer = "batch.kubernetes.io/job-tracking"

export interface Surroundings {
  readonly api: Client["Service"]
  readonly process: Process["Service"]
  readonly registry: ImageRegistry["Service"]
  readonly pods: Informer<Pod>
  readonly evidence: Evidence
  /** The images on the node's disk. */
  readonly images: Set<string>
  readonly nextIp: () => string
}

export class NodePods {
  readonly #on: Surroundings
  readonly #states = new Map<string, "starting" | "ready" | "stopping">()

  constructor(on: Surroundings) {
    this.#on = on
  }

  readonly onPod = (pod: Pod): void => {
    const { evidence, process } = this.#on
    const { deletionTimestamp, uid } = pod.metadata
    const state = this.#states.get(uid)
    if (deletionTimestamp !== undefined) {
      if (state !== "stopping") process.fork(this.#stop(pod))
      this.#states.set(uid, "stopping")
    } else if (state === undefined && !isOver(pod)) {
      const isRunning = process.incarnation === 1 && evidence.stateOf(pod) === "ready"
      if (isRunning) this.#states.set(uid, "ready")
      else this.restart(pod)
    } else if (state === "ready" && isActive(pod) && !isReady(pod)) {
      // The node lifecycle controller has marked the pod while the node was cut off.
      process.fork(this.#write(pod, (now) => ({ conditions: readiness(pod, true, now) })))
    }
  }

  readonly restart = (pod: Pod): void => {
    const { evidence, process } = this.#on
    if (!isActive(pod)) return
    this.#states.set(pod.metadata.uid, "starting")
    if (evidence.stateOf(pod) !== "failing") process.fork(this.#start(pod))
  }

  #write({ metadata: { name, namespace, uid } }: Pod, status: (now: string) => object): Effect.Effect<void> {
    const { api, process } = this.#on
    return untilAnswered(() => {
      const patch = { metadata: { uid }, status: status(timeOf(process.wall_ms())) }
      return api.patchStatus("pods", namespace, name, patch, "strategic")
    })
  }

  #isStarting({ metadata: { uid } }: Pod, latest?: Pod): boolean {
    return this.#states.get(uid) === "starting" && latest?.metadata.uid === uid
  }

  /** Why the pod cannot start now. It pulls the images that the node lacks. */
  #obstacleOf(pod: Pod): Effect.Effect<{ readonly reason: string; readonly message: string } | undefined> {
    const { evidence, images, registry } = this.#on
    return Effect.gen(function* () {
      const message = evidence.needs.obstacleOf(pod)
      if (message !== undefined) return { reason: "ContainerCreating", message }
      for (const { image = "", imagePullPolicy } of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
        if (images.has(image) && imagePullPolicy !== "Always") continue
        const pulled = yield* Effect.result(registry.pull(image, pod.metadata.uid, true))
        if (pulled._tag === "Failure") {
          return { reason: "ImagePullBackOff", message: `Back-off pulling image "${image}": ${pulled.failure.reason}` }
        }
        images.add(image)
      }
      return undefined
    })
  }

  #start(pod: Pod): Effect.Effect<void> {
    const { evidence, nextIp, pods } = this.#on
    const isStarting = (): boolean => this.#isStarting(pod, pods.get(keyOf(pod)))
    return Effect.gen({ self: this }, function* () {
      if (isReady(pod)) yield* this.#write(pod, (now) => ({ conditions: readiness(pod, false, now) }))
      let reported: string | undefined
      for (let waiting; isStarting() && (waiting = yield* this.#obstacleOf(pod)) !== undefined;) {
        const obstacle = waiting
        const isNew = obstacle.message !== reported && pod.status.phase === "Pending"
        if (isNew && evidence.stateOf(pod) !== "waiting") {
          yield* this.#write(pod, (now) => waitingStatus(pod, obstacle, now))
        }
        reported = obstacle.message
        yield* Effect.sleep(retry_ms)
      }
      yield* Effect.sleep(evidence.start_ms(pod))
      if (!isStarting()) return
      // Another pod may have taken its volume meanwhile.
      if (evidence.needs.obstacleOf(pod) !== undefined) return this.restart(pods.get(keyOf(pod))!)
      const failing = evidence.failureOf(pod)
      if (failing !== undefined) return yield* this.#write(pod, (now) => failingStatus(pod, failing, now))
      const ip = pod.status.podIP ?? nextIp()
      yield* this.#write(pod, (now) => runningStatus(pod, ip, now))
      if (isStarting()) this.#states.set(pod.metadata.uid, "ready")
      yield* this.#finishIfNewJob(pod)
    })
  }

  #finishIfNewJob(pod: Pod): Effect.Effect<void> {
    const { evidence } = this.#on
    const owner = controllerOf(pod)
    if (owner?.kind !== "Job" || evidence.has(owner.uid) || evidence.exemplarOf(pod) !== undefined) return Effect.void
    return Effect.flatMap(Effect.sleep(newJob_ms), () =>
      this.#states.get(pod.metadata.uid) === "ready" ? this.#write(pod, (now) => endedStatus(pod, 0, now)) : Effect.void
    )
  }

  /** The controller of a finalizer is assumed to remove it, unless the snapshot shows that it does not. */
  #stop(pod: Pod): Effect.Effect<void> {
    const { api, evidence } = this.#on
    const { finalizers = [], name, namespace, uid } = pod.metadata
    const foreign = evidence.isHeld(pod) ? [] : finalizers.filter((finalizer) => finalizer !== jobFinalizer)
    const sleep_ms = pod.status.phase === "Running" ? stopTimeOf(pod).sleep_ms : 0
    const release = { metadata: { uid, "$deleteFromPrimitiveList/finalizers": foreign } }
    return Effect.gen({ self: this }, function* () {
      yield* Effect.sleep(Math.min(sleep_ms, sleep_max_ms) + exit_ms)
      if (finalizers.length > 0 && !isOver(pod)) {
        yield* this.#write(pod, (now) => endedStatus(pod, terminatedExitCode, now))
      }
      if (foreign.length > 0) yield* untilAnswered(() => api.patch("pods", namespace, name, release, "strategic"))
      yield* untilAnswered(() => api.delete("pods", namespace, name, { gracePeriodSeconds: 0, preconditions: { uid } }))
    })
  }
}
