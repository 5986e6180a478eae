/** Users watch for new pods, and bind or delete them as soon as they appear. */
import * as fc from "fast-check"
import { Clock, Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Pod } from "#model/objects/pod.ts"
import { namespace } from "#harness/generate/operations/objects.ts"
import { fields, nodeName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const watch_s = 30 // ASSUMED
const relist_ms = 200 // ASSUMED

const isUnbound = ({ metadata, spec }: Pod): boolean => spec.nodeName === undefined
  && metadata.deletionTimestamp === undefined && (spec.schedulingGates ?? []).length === 0

/** Applies `act` to each of the next `count` new pods. If the watch fails, it lists again until the time is up. */
const interceptNext = (
  count: number, isTarget: (pod: Pod) => boolean, act: (pod: Pod) => Effect.Effect<unknown, ApiError, Client>
): Act => {
  let seenUids: Set<string> | undefined
  let remaining = count
  const intercept = (pod: Pod): Act => Effect.suspend(() => {
    const { uid } = pod.metadata
    if (remaining === 0 || seenUids!.has(uid) || !isTarget(pod)) return Effect.void
    seenUids!.add(uid)
    remaining -= 1
    return Effect.asVoid(Effect.result(act(pod)))
  })
  const follow: Act = Effect.gen(function*() {
    const client = yield* Client
    const { items, resourceVersion } = yield* client.list("pods", { namespace })
    seenUids ??= new Set(items.map(({ metadata }) => metadata.uid))
    for (const pod of items) yield* intercept(pod)
    const stream = yield* client.watch("pods", { namespace, resourceVersion, timeoutSeconds: watch_s })
    while (remaining > 0) {
      const event = yield* stream.next
      if (event === "closed" || event.type === "ERROR") return
      if (event.type === "ADDED") yield* intercept(event.object as Pod)
    }
    stream.cancel()
  })
  return Effect.gen(function*() {
    const until_ms = (yield* Clock.currentTimeMillis) + 1000 * watch_s
    while (remaining > 0 && (yield* Clock.currentTimeMillis) < until_ms) {
      yield* Effect.result(follow)
      yield* Effect.sleep(relist_ms)
    }
  })
}

/** Races the scheduler to bind each new pod. The loser gets a conflict. */
const bindNext = (name: string, count: number): Act => interceptNext(count, isUnbound, ({ metadata }) =>
  Effect.flatMap(Client, (client) => client.bind({
    apiVersion: "v1", kind: "Binding", metadata: { name: metadata.name, namespace, uid: metadata.uid },
    target: { kind: "Node", name }
  })))

/** Deletes each new pod at once, usually before the scheduler or a kubelet has observed it. */
const reapNext = (count: number): Act => interceptNext(count, () => true, ({ metadata: { name, uid } }) =>
  Effect.flatMap(Client, (client) => client.delete("pods", namespace, name, { preconditions: { uid } })))

export const podInterception: OperationKinds<"pods.bind" | "pods.reap"> = {
  "pods.bind": {
    weight: 1, likelihood: 0.3,
    generate: (scene) => fields("pods.bind", { node: nodeName(scene), count: fc.integer({ min: 1, max: 4 }) }),
    act: ({ count, node }) => bindNext(node, count)
  },
  "pods.reap": {
    weight: 3, likelihood: 0.35,
    generate: () => fields("pods.reap", { count: fc.integer({ min: 1, max: 8 }) }),
    act: ({ count }) => reapNext(count)
  }
}
