/**
 * Registers the node's CSI driver and its attach limit in a CSINode. Spec: model/kubelet.ts.
 * Source: pkg/volume/csi/nodeinfomanager/nodeinfomanager.go, v1.36.
 * Deviates: The CSINode has no owner reference to its Node, and outlives it.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { volumesRetry_ms } from "#model/limits/storage.ts"
import { driver } from "#model/objects/volume-constants.ts"

/** Creates the CSINode, retrying until it exists. */
export const registerDriver = (client: Client["Service"], name: string, count: number): Effect.Effect<void> =>
  Effect.matchEffect(client.create("csinodes", {
    apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name },
    spec: { drivers: [{ name: driver, nodeID: name, allocatable: { count } }] }
  }), {
    onSuccess: () => Effect.void,
    onFailure: ({ _tag }) => _tag === "AlreadyExists" ? Effect.void
      : Effect.andThen(Effect.sleep(volumesRetry_ms), Effect.suspend(() => registerDriver(client, name, count)))
  })
