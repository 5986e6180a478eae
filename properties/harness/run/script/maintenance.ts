/**
 * `kubectl drain --ignore-daemonsets --delete-emptydir-data --force` without a timeout, and the upgrade of a node.
 * Source: kubectl pkg/drain/drain.go and filters.go, v1.36.
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { messageOf, reasonOf } from "#impl/client/errors.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { acceptedNow } from "#properties/application.ts"
import { followsFrom } from "#properties/application/accepted.ts"
import { evictionProblem } from "#properties/application/problems.ts"
import { type Action, poll_ms, retried, type Stage, until } from "#harness/run/script/stage.ts"
import { belongsToNode } from "#model/events/snapshot.ts"

const retry_ms = 5_000 // after a 429; evictPods

export const cordon = (node: string, unschedulable: boolean): Action => Effect.asVoid(retried(
  Effect.flatMap(Client, (client) =>
    client.patch("nodes", "", node, { spec: { unschedulable: unschedulable || null } }))))

export const avoidedTaint = { key: "plimsoll/busy", effect: "PreferNoSchedule" } as const

export const avoid = (node: string): Action => retried(Effect.gen(function*() {
  const client = yield* Client
  const { metadata: { resourceVersion }, spec } = yield* client.get("nodes", "", node)
  const taints = [...(spec.taints ?? []).filter(({ key }) => key !== avoidedTaint.key), avoidedTaint]
  yield* client.patch("nodes", "", node, { metadata: { resourceVersion }, spec: { taints } })
}))

/** After this many refusals, a drain leaves behind a pod whose problem is accepted, so that later steps take place. */
const acceptedRefusals_max = 12

const isAcceptedBlock = (pod: Pod, node: string, { script, state, world }: Stage): boolean => {
  const now = { state, at_ms: world.now_ms, uncheckedServices: script.uncheckedServices ?? [] }
  return followsFrom(evictionProblem(pod, node, state, ""), acceptedNow(now, script.accepted))
}

/**
 * After a 429, kubectl tries the pod that has the name by then, on whichever node. It fails at any other error, and
 * the operator's next drain lists the pods of the node again.
 */
const evict = Effect.fnUntraced(function*(listed: Pod, node: string, stage: Stage) {
  const { name, namespace } = listed.metadata
  const client = yield* Client
  const current = (): Pod | undefined => stage.state.get("pods", namespace, name)
  let reported = ""
  for (let refusals = 1; ; refusals++) {
    const pod = current()
    if (pod === undefined) return
    const { uid } = pod.metadata
    const result = yield* Effect.result(client.evict(namespace, name))
    if (result._tag === "Success") return void (yield* until(() => current()?.metadata.uid !== uid))
    if (result.failure._tag === "NotFound") return
    const causes = "status" in result.failure ? result.failure.status.details?.causes ?? [] : []
    const message = [messageOf(result.failure), ...causes.map((cause) => cause.message)].join(" ")
    const refusal = `${uid} ${message}`
    if (refusal !== reported) stage.wrote({ type: "step.blocked", node, pod: `${namespace}/${name}`, message })
    reported = refusal
    if (refusals >= acceptedRefusals_max && isAcceptedBlock(pod, node, stage)) return
    yield* Effect.sleep(retry_ms)
    if (reasonOf(result.failure) !== "TooManyRequests" && current()?.spec.nodeName !== node) return
  }
})

export const podsToEvict = (node: string, { state }: Stage): ReadonlyArray<Pod> =>
  state.all("pods").filter((pod) => pod.spec.nodeName === node && !belongsToNode(pod))

export const drain = (node: string, stage: Stage, isEvicted = (_: Pod) => true): Action => Effect.gen(function*() {
  yield* cordon(node, true)
  // A pod that the scheduler is binding at this moment would otherwise be missed.
  yield* Effect.sleep(poll_ms)
  const pods = podsToEvict(node, stage).filter(isEvicted)
  yield* Effect.forEach(pods, (pod) => evict(pod, node, stage), { concurrency: "unbounded", discard: true })
})

/** The time that a rebooted node gets to report itself, and a bound on the time until it goes down. */
const report_ms = 10_000 // ASSUMED
const shutdown_ms = 120_000 // ASSUMED

/** Waits until a node that is about to reboot is ready again. */
export const rebooted = (node: string, { state }: Stage): Action => Effect.gen(function*() {
  yield* until(() => state.isLost(node), shutdown_ms)
  yield* until(() => !state.isLost(node))
  yield* Effect.sleep(report_ms)
  yield* until(() => hasCondition(state.get("nodes", "", node)?.status ?? {}, "Ready"))
})

export const upgrade = (node: string, stage: Stage, reboot: () => void): Action => Effect.gen(function*() {
  yield* drain(node, stage)
  reboot()
  yield* rebooted(node, stage)
  yield* cordon(node, false)
})
