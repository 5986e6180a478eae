/**
 * Annotates each Node with the time for which its kubelet may cache ConfigMaps and Secrets.
 * Source: pkg/controller/ttl/ttl_controller.go, v1.36.
 * Deviates: The TTL follows from the number of Nodes when one of them changes. Kubernetes lowers it only after the
 * cluster has shrunk by a tenth more. (row node-ttl-lowered-early)
 */
import { Effect } from "effect"
import { controller as make } from "#impl/controller.ts"
import type { Controller } from "#impl/ports/controllers.ts"

const annotation = "node.alpha.kubernetes.io/ttl"
const boundaries = [
  { nodes_max: 100, ttl_s: 0 },
  { nodes_max: 500, ttl_s: 15 },
  { nodes_max: 1_000, ttl_s: 30 },
  { nodes_max: 2_000, ttl_s: 60 },
  { nodes_max: Infinity, ttl_s: 300 }
]

export const nodeTtlController = (): Controller =>
  make<"nodes">("ttl-controller", {
    queue: "ttlcontroller",
    of: "nodes",
    workers: 5,
    parts: {},
    act: (sync, { object: { metadata }, view }, { client }) => {
      const nodes = view.of("nodes").index("all", () => [""])("").length
      const ttl = String(boundaries.find(({ nodes_max }) => nodes <= nodes_max)!.ttl_s)
      if (metadata.annotations?.[annotation] === ttl) return Effect.succeed(undefined)
      const patch = client.patch("nodes", "", metadata.name, { metadata: { annotations: { [annotation]: ttl } } })
      sync.acts()
      return Effect.as(sync.write({ verb: "patch", resource: "nodes", uid: metadata.uid }, patch), undefined)
    }
  })()
