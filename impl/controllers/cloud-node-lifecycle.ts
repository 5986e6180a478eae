/**
 * cloud-node-lifecycle: deletes Nodes whose cloud instance no longer exists, and taints those whose instance is shut
 * down. Spec: model/controllers/cloud-node-lifecycle.ts.
 *
 * Deviates: An instance is looked up by its Node's name, which the simulated cloud never reuses. Kubernetes uses
 * `spec.providerID` once that is set. A conflicting taint write is retried in the next pass instead of at once.
 * (row instance-by-name)
 */
import { Effect } from "effect"
import { inSync } from "#impl/client/current-sync.ts"
import { reasonOf } from "#impl/client/errors.ts"
import { periodic, type Services } from "#impl/controller.ts"
import { journalOf } from "#impl/journal.ts"
import { Cloud, type Instance } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import * as limits from "#model/limits/controllers/cloud-node-lifecycle.ts"
import type { Node, Taint } from "#model/objects/node.ts"

export interface Parts {
  /** Whether the instance no longer exists. */
  readonly isGone: (instance: Instance | undefined) => boolean
}
export const defaultParts: Parts = { isGone: (instance) => instance === undefined || instance.state === "terminated" }

const isReady = ({ status }: Node): boolean =>
  status.conditions?.some((one) => one.type === "Ready" && one.status === "True") === true

type InstanceStatus = "there" | "off" | "gone" | "unknown"

/** Checks one Node. Only Nodes that are not Ready are looked up, and a Node is kept if the lookup fails. */
const checkNode = (cloud: Cloud["Service"], { client, journal }: Services, parts: Parts) => (node: Node) =>
  Effect.gen(function*() {
    const { name, resourceVersion } = node.metadata
    const record = journalOf(journal, "cloud-node-lifecycle.node", name)
    const taints = (node.spec.taints ?? []).filter(({ key }) => key !== limits.shutdownTaint)
    const hasShutdownTaint = taints.length !== (node.spec.taints ?? []).length
    const setTaints = (newTaints: ReadonlyArray<Taint>, type: "cloudNode.shutDown" | "cloudNode.returned") =>
      Effect.match(client.patch("nodes", "", name, { metadata: { resourceVersion }, spec: { taints: newTaints } }), {
        onSuccess: () => record({ type }, "kept"),
        // The next pass retries.
        onFailure: () => {}
      })
    if (isReady(node)) return hasShutdownTaint ? yield* setTaints(taints, "cloudNode.returned") : undefined
    const instanceStatus = yield* Effect.match(cloud.instance(name), {
      onSuccess: (instance): InstanceStatus =>
        parts.isGone(instance) ? "gone" : instance?.state === "stopped" ? "off" : "there",
      onFailure: (): InstanceStatus => "unknown"
    })
    if (instanceStatus === "off" && !hasShutdownTaint) {
      return yield* setTaints([...taints, { key: limits.shutdownTaint, effect: "NoSchedule" }], "cloudNode.shutDown")
    }
    if (instanceStatus !== "gone") return
    record({ type: "cloudNode.missed" }, "missed")
    yield* Effect.match(client.delete("nodes", "", name), {
      onSuccess: () => record({ type: "cloudNode.deleted" }, "kept"),
      onFailure: (error) => record({ type: "cloudNode.kept", reason: reasonOf(error) }, "kept")
    })
  })

const name = "cloud-node-lifecycle-controller"

export const controller = (replaced: Partial<Parts> = {}): CloudController => ({
  name,
  run: Effect.flatMap(Cloud, (cloud) => periodic(name, limits.period_ms, ["nodes"], (on) => Effect.sync(() => {
    const check = checkNode(cloud, on, { ...defaultParts, ...replaced })
    const nodes = on.informers.of("nodes")
    const round = Effect.suspend(() => {
      const facts = on.informers.syncOf("", ["nodes"])
      return Effect.forEach([...nodes.values()], (node) =>
        inSync({ ...facts, key: `cloud-node-lifecycle:${node.metadata.name}` }, check(node)), { discard: true })
    })
    return { round }
  })).run)
})
