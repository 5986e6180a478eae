/** Creates a dependent of ReplicaSets. It is a ServiceAccount, which has no behaviour of its own. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const dependentCreations = [
  /**
   * `owners`: ReplicaSets in the users' namespace. `as`: "owner" is a valid reference; "node" has the wrong kind;
   * "stranger" has an unknown kind; "former" has the uid of an earlier object of that name, as after a restore.
   * `elsewhere`: the dependent is in another namespace. `circle`: the first owner is made to depend on it in turn.
   */
  Schema.Struct({ ...named, type: Schema.tag("dependent.create"),
    owners: Schema.Array(Schema.Struct({
      set: Schema.String, as: Schema.Literals(["owner", "node", "stranger", "former"])
    })),
    blocks: Schema.Boolean, elsewhere: Schema.Boolean,
    circle: Schema.optionalKey(Schema.Literal(true)) })
] as const
