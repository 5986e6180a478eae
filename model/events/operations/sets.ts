/** Creates, changes or deletes a StatefulSet or a DaemonSet, or deletes one of its pods. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { cascade, named } from "#model/events/operations/fields.ts"

/** Fields of the spec other than the selector and the template. In a change it is a merge patch. */
const Spec = json<Readonly<Record<string, unknown>>>()

const operationsOf = <Kind extends string>(kind: Kind) => [
  /** With `selectsDisk` the pods need a node label that `node.label` sets. */
  Schema.Struct({ ...named, type: Schema.tag(`${kind}.create` as const), image: Schema.String, spec: Spec,
    selectsDisk: Schema.optionalKey(Schema.Boolean) }),
  /** A rollout, or a rollback if the image is an earlier one. */
  Schema.Struct({ ...named, type: Schema.tag(`${kind}.update` as const), image: Schema.String }),
  Schema.Struct({ ...named, type: Schema.tag(`${kind}.change` as const), spec: Spec }),
  /** `index` counts the pods by name. */
  Schema.Struct({ ...named, type: Schema.tag(`${kind}.deletePod` as const), index: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag(`${kind}.delete` as const), policy: cascade })
] as const

export const setOperations = [
  ...operationsOf("statefulSet"), ...operationsOf("daemonSet"),
  Schema.Struct({ ...named, type: Schema.tag("statefulSet.scale"), replicas: Schema.Number }),
  /** Creates a DaemonSet whose pod the node's kubelet rejects for its CPU request, and removes the request later. */
  Schema.Struct({ ...named, type: Schema.tag("daemonSet.overcommit"), node: Schema.String })
] as const
