/** kubectl taint: adds or removes a PreferNoSchedule or NoExecute taint. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { Taint } from "#model/objects/node.ts"
import { evictKey, notReady, unreachable } from "#harness/generate/pod-spec.ts"
import { fields, nodeName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const avoidTaint = { key: "plimsoll.test/avoid", effect: "PreferNoSchedule" } as const
const evictingKeys = [notReady, unreachable, evictKey, evictKey] as const

/** The patch has a resourceVersion precondition, because a merge patch replaces the whole list. */
const taint = (name: string, one: Taint, present: boolean): Act => Effect.gen(function*() {
  const client = yield* Client
  const { metadata: { resourceVersion }, spec } = yield* client.get("nodes", "", name)
  const others = (spec.taints ?? []).filter(({ effect, key }) => key !== one.key || effect !== one.effect)
  const taints = present ? [...others, one] : others
  yield* client.patch("nodes", "", name, { metadata: { resourceVersion }, spec: { taints } })
})

export const tainting: OperationKinds<"node.avoid" | "node.taint"> = {
  "node.avoid": {
    weight: 1,
    generate: (scene) => fields("node.avoid", { node: nodeName(scene), present: fc.boolean() }),
    act: ({ node, present }) => taint(node, avoidTaint, present)
  },
  "node.taint": {
    weight: 5, likelihood: 0.35,
    generate: (scene) => fields("node.taint", { node: nodeName(scene), key: fc.constantFrom(...evictingKeys),
      present: fc.constantFrom(true, true, false) }),
    act: ({ key, node, present }) => taint(node, { key, effect: "NoExecute" }, present)
  }
}
