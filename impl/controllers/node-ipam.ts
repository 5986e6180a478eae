/**
 * node-ipam: allocates a unique podCIDR to each Node. Spec: model/controllers/node-ipam.ts.
 *
 * At startup the controller lists the Nodes from the API server, since an informer cache may be stale. After that it
 * tracks allocations in memory. There is no fencing: an earlier leader's in-flight write may still be applied.
 * Source: pkg/controller/nodeipam/ipam/{cidr_allocator,range_allocator}.go, v1.36.
 * Deviates: The podCIDR allocator has one IP family. No verdict rests on this, because the table of fields lists a
 * second podCIDR as not modelled.
 * Deviates: A failed write of a podCIDR is retried only through the work queue, with the same podCIDR. A podCIDR
 * outside the cluster CIDR is ignored; in Kubernetes it keeps the controller from starting. (row pod-cidr-reuse)
 * Deviates: A podCIDR stays allocated after any write with an unknown outcome. Kubernetes frees it unless the error is
 * a ServerTimeout, so after a lost response it can give the CIDR to a second Node. (row pod-cidr-reuse)
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { Ranges } from "#impl/controllers/node-ipam/ranges.ts"
import { Informers } from "#impl/informer.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import * as limits from "#model/limits/controllers/node-ipam.ts"
import type { Node } from "#model/objects/node.ts"

/** Lists the Nodes at startup to find the allocated podCIDRs, retrying until the list succeeds. */
const listAllocated = (client: Client["Service"]): Effect.Effect<ReadonlyArray<Node>> =>
  Effect.matchEffect(Effect.suspend(() => client.list("nodes")), {
    onSuccess: ({ items }) => Effect.succeed(items),
    onFailure: () => Effect.andThen(Effect.sleep(limits.listRetry_ms), Effect.suspend(() => listAllocated(client)))
  })

export interface Parts extends framework.Parts {
  readonly listAllocated: typeof listAllocated
}

const rangesOf = ({ spec }: Node): ReadonlyArray<string> => spec.podCIDRs ?? []
const needsCidr = (node: Node): boolean =>
  rangesOf(node).length === 0 && node.metadata.deletionTimestamp === undefined

/** Allocates a podCIDR. After a write with an unknown outcome it stays allocated until a new leader lists the Nodes. */
const allocateCidr = (ranges: Ranges) => (
  sync: Sync<"nodes">, { object }: Seen<"nodes", never, object>, { client }: Services
) => Effect.gen(function*() {
  if (!needsCidr(object)) return undefined
  const { name, uid } = object.metadata
  const podCIDR = ranges.take(uid)
  sync.plan([], false, true)
  if (podCIDR === undefined) return yield* Effect.fail(new NotYet("a range that is free"))
  const patch = { spec: { podCIDR, podCIDRs: [podCIDR] } }
  yield* Effect.tapError(
    sync.write({ verb: "patch", resource: "nodes", uid }, client.patch("nodes", "", name, patch)),
    ({ _tag }) => Effect.sync(() => {
      if (_tag !== "OutcomeUnknown") ranges.release(uid, [podCIDR])
    }))
  return undefined
})

const name = "node-ipam-controller"

export const controller = (replaced: Partial<Parts> = {}): Controller => ({
  name,
  run: Effect.gen(function*() {
    const ranges = new Ranges(limits.clusterCidr, limits.nodeMaskSize)
    const occupy = (node: Node): void => ranges.occupy(node.metadata.uid, rangesOf(node))
    const release = (node: Node): void => ranges.release(node.metadata.uid, rangesOf(node))
    const nodes = yield* (replaced.listAllocated ?? listAllocated)(yield* Client)
    nodes.forEach(occupy)
    const informers = yield* Informers
    informers.of("nodes").addHandlers({
      added: occupy, deleted: release,
      updated: (before, node) => {
        if (before.metadata.uid !== node.metadata.uid) release(before)
        if (before.spec !== node.spec) occupy(node)
      }
    })
    return yield* make<"nodes">(name, {
      queue: "cidrallocator_node", of: "nodes", workers: limits.workers, parts: {}, wakes: needsCidr,
      act: allocateCidr(ranges)
    })(replaced).run
  })
})
