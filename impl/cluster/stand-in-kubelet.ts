/**
 * Takes a kubelet's place in the scheduler rig. It registers a Ready Node, and writes the phases of that Node's pods
 * after random delays. It runs no container and sends no heartbeat. All numbers are ASSUMED.
 */
import { Effect } from "effect"
import * as client from "#impl/client.ts"
import { untilAnswered } from "#impl/client/until-answered.ts"
import * as informer from "#impl/informer.ts"
import { Draws, Machine, Process } from "#impl/ports.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"

/** The share of pods that fail. */
const failingShare = 0.1

const maintainNode = (api: client.Client["Service"], nodes: informer.Informer<Node>) =>
  Effect.gen(function* () {
    const process = yield* Process
    const { capacity, labels, name } = yield* Machine
    const ready = { type: "Ready", status: "True", lastTransitionTime: timeOf(process.wall_ms()) } as const
    const status = { capacity, allocatable: capacity, conditions: [ready] }
    yield* untilAnswered(() => api.create("nodes", { metadata: { name, labels }, status }))
    // A user may create the Node again, without a status.
    const report = (node: Node): void => {
      if (node.status.allocatable !== undefined) return
      process.fork(untilAnswered(() => api.patchStatus("nodes", "", name, { status })))
    }
    nodes.addHandlers({ added: report, updated: (_, node) => report(node) })
  })

const followPods = (api: client.Client["Service"], pods: informer.Informer<Pod>) =>
  Effect.gen(function* () {
    const process = yield* Process
    const draws = yield* Draws
    const started = new Set<string>()
    const stopping = new Set<string>()
    const wait = (uid: string): Effect.Effect<void> => Effect.sleep(25 * 2 ** draws.below("stand-in/delay", uid, 10))
    const setPhase = (
      { metadata: { name, namespace, uid } }: Pod,
      phase: "Running" | "Failed"
    ): Effect.Effect<void> => {
      const startTime = timeOf(process.wall_ms())
      const ready = { type: "Ready", status: phase === "Running" ? "True" : "False", lastTransitionTime: startTime }
      const status = { phase, startTime, conditions: [{ type: "PodScheduled", status: "True" }, ready] }
      return untilAnswered(() => api.patchStatus("pods", namespace, name, { metadata: { uid }, status }))
    }
    const start = (pod: Pod): Effect.Effect<void> =>
      Effect.gen(function* () {
        const { uid } = pod.metadata
        yield* wait(uid)
        if (!stopping.has(uid))
          yield* setPhase(pod, draws.unit("stand-in/fails", uid) < failingShare ? "Failed" : "Running")
      })
    const stop = (pod: Pod): Effect.Effect<void> =>
      Effect.gen(function* () {
        const { finalizers = [], name, namespace, uid } = pod.metadata
        yield* wait(uid)
        if (finalizers.length > 0) yield* setPhase(pod, "Failed")
        yield* untilAnswered(() =>
          api.delete("pods", namespace, name, { gracePeriodSeconds: 0, preconditions: { uid } })
        )
      })
    const onPod = (pod: Pod): void => {
      const { deletionTimestamp, uid } = pod.metadata
      if (deletionTimestamp !== undefined && !stopping.has(uid)) {
        stopping.add(uid)
        process.fork(stop(pod))
      } else if (pod.status.phase === "Pending" && !started.has(uid)) {
        started.add(uid)
        process.fork(start(pod))
      }
    }
    pods.addHandlers({ added: onPod, updated: (_, pod) => onPod(pod) })
  })

export const standInKubelet = Effect.gen(function* () {
  const { name } = yield* Machine
  const api = yield* client.make("kubelet")
  const informers = yield* Effect.provideService(informer.make(), client.Client, api)
  yield* maintainNode(api, informers.of("nodes", { fieldSelector: `metadata.name=${name}` }))
  yield* followPods(api, informers.of("pods", { fieldSelector: `spec.nodeName=${name}` }))
  return yield* Effect.never
})
