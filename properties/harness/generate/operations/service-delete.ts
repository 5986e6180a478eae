/** Users delete a Service. */
import * as fc from "fast-check"
import { removal, withoutPolicy } from "#harness/generate/operations/objects.ts"
import { fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { serviceName, withServices } from "#harness/generate/operations/service-create.ts"

export const serviceDeletion: OperationKinds<"service.delete"> = {
  "service.delete": {
    weight: 3, needs: withServices,
    generate: () => fields("service.delete", {
      name: serviceName, policy: fc.constantFrom(undefined, undefined, "Foreground", "Orphan") }),
    act: ({ name, policy }) => removal("services", name, policy), simpler: withoutPolicy
  }
}
