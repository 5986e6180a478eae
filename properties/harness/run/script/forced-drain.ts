/** One drain of the step `replaceNodes`. It notices that it is blocked, and can then delete the pods that are left. */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { StepOf } from "#model/events/steps.ts"
import { keyOf } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { drainBlockOf, isUnreachable } from "#properties/application/forecast/drain-blocks.ts"
import { limitText } from "#properties/application/forecast/drain-times.ts"
import { platformOf } from "#properties/application/forecast/platforms.ts"
import { drain, podsToEvict } from "#harness/run/script/maintenance.ts"
import { untilQuiet } from "#harness/run/script/quiet.ts"
import { type Action, type Ending, retried, type Stage, until } from "#harness/run/script/stage.ts"

/** ASSUMED: a webhook may refuse the deletion of a pod for good, so the step goes on after this time. */
const removal_ms = 120_000

export const ignoringAbsence = (action: Action<unknown>): Action =>
  Effect.asVoid(Effect.catchTag(retried(action), "NotFound", () => Effect.void))

/** Deletes a pod that no eviction removes. One that is terminating already loses its finalizers. */
const remove = ({ metadata, spec }: Pod, { state }: Stage): Action => {
  const { deletionTimestamp, name, namespace, uid } = metadata
  const isPresent = (): boolean => state.get("pods", namespace, name)?.metadata.uid === uid
  const isUp = hasCondition(state.get("nodes", "", spec.nodeName ?? "")?.status ?? {}, "Ready")
  const removal = Effect.gen(function* () {
    const client = yield* Client
    const options = isUp ? {} : { gracePeriodSeconds: 0 }
    if (isPresent()) yield* ignoringAbsence(client.delete("pods", namespace, name, options))
    if (isPresent() && deletionTimestamp !== undefined) {
      yield* ignoringAbsence(client.patch("pods", namespace, name, { metadata: { finalizers: null } }))
    }
    yield* until(() => !isPresent())
  })
  return Effect.raceFirst(removal, Effect.sleep(removal_ms))
}

/** Returns how the step ends, if the drain is blocked or exceeds a fixed limit, and the step may not force it. */
export const drained = (node: string, step: StepOf<"replaceNodes">, stage: Stage): Action<Ending | undefined> =>
  Effect.gen(function* () {
    const { script, state, world, wrote } = stage
    const { limit, skips, skipsUnreachable, title } = platformOf(state.get("nodes", "", node), step.platform)
    const isEvicted = (pod: Pod): boolean => skips?.(pod) !== true
    const drainBegan_ms = world.now_ms
    wrote({ type: "step.progressed", node, stage: "draining" })
    const evicted = podsToEvict(node, stage).filter(isEvicted)
    const listed = new Set(evicted.map(({ metadata }) => metadata.uid))
    // A pod that tolerates the cordon may have returned to the node, but it does not keep a drain from ending.
    const remaining = (): ReadonlyArray<Pod> =>
      podsToEvict(node, stage).filter(({ metadata }) => listed.has(metadata.uid))
    // A slow drain can outlast the script's deadline, which ends the wait for quiet. It goes on while pods leave.
    const stalled = Effect.gen(function* () {
      for (;;) {
        const began_ms = world.now_ms
        const before = remaining().length
        yield* untilQuiet(stage)
        if (world.now_ms - began_ms < script.deadline_ms || remaining().length === before) return false
      }
    })
    const isDone = yield* Effect.raceFirst(Effect.as(drain(node, stage, isEvicted), true), stalled)
    const left = isDone ? [] : remaining()
    const waitsForKubelet = !skipsUnreachable || !isUnreachable(state.get("nodes", "", node))
    const blocking = left.filter(({ metadata }) => waitsForKubelet || metadata.deletionTimestamp === undefined)
    if (blocking.length > 0) {
      wrote({ type: "step.progressed", node, stage: "blocked", pods: blocking.map(keyOf) })
      const sought = script.sought?.property === "app.drain-finishes" ? script.sought.object : undefined
      const blocks = blocking.map((pod) => drainBlockOf(pod, state))
      const block = blocks.find(({ subject }) => step.force !== true || subject === sought)
      if (block !== undefined) {
        const { cause, subject } = block
        return { outcome: "failed", subject, message: `${subject}: the drain of ${node} is blocked. ${cause}` } as const
      }
    }
    const isOverdue =
      limit !== undefined && limit.setting === undefined && world.now_ms - drainBegan_ms > limit.after_ms
    if (isOverdue && step.force !== true) {
      const message = `the drain of ${node} takes too long. ${limitText(title, limit)}`
      return { outcome: "failed", subject: `Node ${node}`, message } as const
    }
    yield* Effect.forEach(left, (pod) => remove(pod, stage), { concurrency: "unbounded" })
    wrote({ type: "step.progressed", node, stage: "drained" })
    return undefined
  })
