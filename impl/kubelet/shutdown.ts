/**
 * Graceful node shutdown: stops the pods in order of priority while the machine delays its shutdown. Spec:
 * model/kubelet/shutdown.ts.
 * Source: pkg/kubelet/nodeshutdown/nodeshutdown_manager.go, v1.36.
 * Deviates: A graceful node shutdown cannot be cancelled. No property sees this, because no fault cancels a shutdown.
 */
import { Effect } from "effect"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { PodWorkers } from "#impl/kubelet/pod-workers.ts"
import type { Machine, Process } from "#impl/ports.ts"
import type { Event } from "#model/events.ts"
import type { charts } from "#model/kubelet.ts"
import { shutdownPeriods, shutdownPoll_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"

interface Dependencies {
  readonly process: Process["Service"]
  readonly machine: Machine["Service"]
  readonly journal: Journal["Service"]
  /** Called when the shutdown begins, to report the Node as not ready. */
  readonly began: () => void
}
const message = "Pod was terminated in response to imminent node shutdown."
const shutdownRejection = { reason: "Terminated", message, disrupts: message }

/** The index of the last period whose priority the pod reaches; the first period if it reaches none. */
const periodOf = ({ spec: { priority = 0 } }: Pod): number =>
  Math.max(0, shutdownPeriods.findLastIndex((period) => period.priority <= priority))

export class Shutdown {
  readonly #on: Dependencies
  isUnderWay = false

  constructor(on: Dependencies) {
    this.#on = on
  }

  /** Registers the inhibitor that makes the machine's shutdown wait for the pods. */
  watch(workers: PodWorkers): void {
    this.#on.machine.delaysShutdown((release) => {
      // Record the shutdown before any pod is rejected because of it.
      this.#wrote({ type: "shutdown.began" }, "stopping")
      this.isUnderWay = true
      this.#on.began()
      this.#on.process.fork(Effect.andThen(this.#stopAll(workers), Effect.sync(() => {
        this.#wrote({ type: "shutdown.allowed" }, "allowed")
        release()
      })))
    })
  }

  #stopAll(workers: PodWorkers): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const pods = workers.pods.running()
      for (const [index, { grace_s, priority }] of shutdownPeriods.entries()) {
        const group = pods.filter((pod) => periodOf(pod) === index).map(({ metadata: { uid } }) => uid)
        if (group.length === 0) continue
        this.#wrote({ type: "shutdown.advanced", priority, grace_s, pods: group }, "stopping")
        for (const uid of group) workers.evict(uid, shutdownRejection, grace_s)
        yield* this.#awaitCleanup(workers, group, grace_s * 1000)
      }
    })
  }
  #awaitCleanup(workers: PodWorkers, group: ReadonlyArray<string>, wait_ms: number): Effect.Effect<void> {
    const { process } = this.#on
    return Effect.gen(function*() {
      const until_ms = process.monotonic_ms() + wait_ms
      while (process.monotonic_ms() < until_ms && group.some((uid) => workers.pods.holds(uid))) {
        yield* Effect.sleep(shutdownPoll_ms)
      }
    })
  }
  #wrote(event: Event, state: StateOf<(typeof charts)["kubelet.shutdown"]>): void {
    this.#on.journal.wrote("kubelet.shutdown", this.#on.machine.name, event, state)
  }
}
