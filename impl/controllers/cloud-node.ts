/**
 * cloud-node: initializes a new Node with its cloud instance's metadata and removes the uninitialized taint. Spec:
 * model/controllers/cloud-node.ts.
 *
 * Source: staging/src/k8s.io/cloud-provider/controllers/node/node_controller.go syncNode, v0.36.
 * Deviates: The cloud node controller leaves addresses to the kubelet, sets no region label, and reconciles no labels
 * after initialization. (row node-labels-not-reconciled)
 */
import { Effect, Schedule } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { Cloud, type Instance } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import * as limits from "#model/limits/controllers/cloud-node.ts"
import type { Node } from "#model/objects/node.ts"

const isUninitialized = ({ spec }: Node): boolean =>
  spec.taints?.some(({ key }) => key === limits.uninitializedTaint) === true

/** Returns the initialized Node. The labels are also set under their pre-1.17 names. */
const withInstanceMetadata = (node: Node, { id, type, zone }: Instance): Node => ({
  ...node,
  metadata: { ...node.metadata, labels: {
    ...node.metadata.labels,
    "beta.kubernetes.io/instance-type": type, "node.kubernetes.io/instance-type": type,
    "failure-domain.beta.kubernetes.io/zone": zone, "topology.kubernetes.io/zone": zone
  } },
  spec: {
    ...node.spec, providerID: node.spec.providerID ?? `${limits.providerScheme}${zone}/${id}`,
    taints: node.spec.taints!.filter(({ key }) => key !== limits.uninitializedTaint)
  }
})

/** Initializes the Node in one update. After a conflict, retries with the Node from the informer cache. */
const initialise = (cloud: Cloud["Service"]) => (
  sync: Sync<"nodes">, { object, view }: Seen<"nodes", never, object>, { client }: Services
): Effect.Effect<undefined, ApiError | NotYet> => Effect.gen(function*() {
  if (!isUninitialized(object)) return undefined
  const { name } = object.metadata
  sync.acts()
  const instance = yield* Effect.mapError(cloud.instance(name), ({ reason }) => new NotYet(reason))
  if (instance === undefined) return yield* Effect.fail(new NotYet(name))
  const write = Effect.suspend((): Effect.Effect<Node | undefined, ApiError> => {
    const node = view.of("nodes").get(name)
    return node === undefined || !isUninitialized(node) ? Effect.undefined
      : sync.write({ verb: "update", resource: "nodes", uid: node.metadata.uid },
        client.update("nodes", withInstanceMetadata(node, instance)))
  })
  yield* Effect.retry(write, {
    schedule: Schedule.spaced(limits.retry_ms), times: limits.tries_max - 1, while: ({ _tag }) => _tag === "Conflict"
  })
  return undefined
})

const name = "cloud-node-controller"

export const controller = (replaced: Partial<framework.Parts> = {}): CloudController => ({
  name,
  run: Effect.flatMap(Cloud, (cloud) => make<"nodes">(name, {
    queue: "cloud_node", of: "nodes", workers: limits.workers, parts: {}, wakes: isUninitialized,
    act: initialise(cloud)
  })(replaced).run)
})
