/** Users delete the `default` ServiceAccount of a namespace. */
import * as fc from "fast-check"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import { namespaceName } from "#harness/generate/operations/namespaces.ts"
import { sendRequest, namespace as usual } from "#harness/generate/operations/objects.ts"
import { fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

export const accountDeletion: OperationKinds<"account.delete"> = {
  "account.delete": {
    weight: 1, likelihood: 0.35,
    generate: () => fields("account.delete", { name: fc.oneof(fc.constant(usual), namespaceName) }),
    act: ({ name }) => sendRequest((client) => client.delete("serviceaccounts", name, defaultAccount))
  }
}
