/** Users delete a ReplicaSet with background, foreground or orphan propagation. */
import * as fc from "fast-check"
import { removal, withoutPolicy } from "#harness/generate/operations/objects.ts"
import { fields, setName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

export const replicaSetDeletion: OperationKinds<"replicaSet.delete"> = {
  "replicaSet.delete": {
    weight: 2,
    generate: () => fields("replicaSet.delete", {
      name: setName, policy: fc.constantFrom(undefined, "Background", "Foreground", "Foreground", "Orphan", "Orphan")
    }),
    act: ({ name, policy }) => removal("replicasets", name, policy), simpler: withoutPolicy
  }
}
