/** Users create an object with valid or invalid owner references to ReplicaSets. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { namespace } from "#harness/generate/operations/objects.ts"
import { type Act, fields, setName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

type Creation = OperationOf<"dependent.create">
const kindsBy: Readonly<Record<Creation["owners"][number]["as"], Pick<OwnerReference, "apiVersion" | "kind">>> = {
  owner: { apiVersion: "apps/v1", kind: "ReplicaSet" },
  node: { apiVersion: "v1", kind: "Node" },
  stranger: { apiVersion: "example.org/v1", kind: "Web" },
  former: { apiVersion: "apps/v1", kind: "ReplicaSet" }
}
const formerUid = "00000000-0000-4000-8000-000000000000"
/** A namespace that every cluster has. */
const otherNamespace = "kube-system"

/** The owner references get the current uids of the ReplicaSets. */
const create = ({ blocks, circle, elsewhere, name, owners }: Creation): Act => Effect.gen(function*() {
  const client = yield* Client
  const ownerReferences: Array<OwnerReference> = []
  for (const { as, set } of owners) {
    const { metadata: { uid } } = yield* client.get("replicasets", namespace, set)
    ownerReferences.push({ ...kindsBy[as], name: set, blockOwnerDeletion: blocks,
      uid: as === "former" ? formerUid : uid })
  }
  const { apiVersion, kind, metadata: { uid } } = yield* client.create("serviceaccounts", {
    apiVersion: "v1", kind: "ServiceAccount",
    metadata: { name, namespace: elsewhere ? otherNamespace : namespace, ownerReferences }
  })
  if (circle === undefined) return
  yield* client.patch("replicasets", namespace, owners[0]!.set,
    { metadata: { ownerReferences: [{ apiVersion, kind, name, uid, blockOwnerDeletion: true }] } })
})

const owner = fc.record({ set: setName, as: fc.constantFrom("owner", "owner", "owner", "node", "stranger", "former") })

export const dependentCreation: OperationKinds<"dependent.create"> = {
  "dependent.create": {
    weight: 3, likelihood: 0.25,
    generate: () => fields("dependent.create", {
      name: fc.constantFrom("bot-0", "bot-1", "bot-2"), blocks: fc.boolean(),
      owners: fc.uniqueArray(owner, { minLength: 1, maxLength: 2, selector: ({ set }) => set, size: "max" }),
      elsewhere: fc.constantFrom(false, false, true), circle: fc.constantFrom(undefined, undefined, true)
    }),
    act: create,
    simpler: ({ blocks, circle, elsewhere, owners, ...rest }) => [
      ...circle === undefined ? [] : [{ ...rest, blocks, elsewhere, owners }],
      ...owners.length > 1 ? owners.map((one) => ({ ...rest, blocks, elsewhere, owners: [one] })) : [],
      ...blocks ? [{ ...rest, blocks: false, elsewhere, owners }] : []
    ]
  }
}
