/** The state of a real cluster, from which a run can start. See docs/node-upgrade.md. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"

export const Snapshot = Schema.Struct({
  /** As the API server stores them, with each owner before its dependents. */
  objects: Schema.Array(json<ApiObject>()),
  /** Where an absent ConfigMap or Secret is known to be gone, as "configmaps/shop". */
  complete: Schema.Array(Schema.String)
})
export type Snapshot = typeof Snapshot.Type

/** The machine of a Node. It has the Node's name, unless one of the simulator's own machines has that. */
export const machineOfNode = (name: string): string => (/^(?:cp-\d+|user|cloud)$/.test(name) ? `node.${name}` : name)

/** True for a static pod and for the pod of a DaemonSet. A drain leaves both on their node. */
export const belongsToNode = ({ metadata: { annotations, ownerReferences = [] } }: Pod): boolean =>
  annotations?.["kubernetes.io/config.mirror"] !== undefined ||
  ownerReferences.some(({ kind }) => kind === "DaemonSet" || kind === "Node")
