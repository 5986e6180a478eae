/** Users change a Service's selector or type, which may allocate or release a cluster IP or a node port. */
import * as fc from "fast-check"
import { change, selectorLabel } from "#harness/generate/operations/objects.ts"
import { fields, type OperationKinds, setName } from "#harness/generate/operations/operation-kind.ts"
import { balancedIn, serviceName, withServices } from "#harness/generate/operations/service-create.ts"

export const serviceChange: OperationKinds<"service.change"> = {
  "service.change": {
    weight: 3, needs: withServices,
    generate: ({ topology }) => fields("service.change", {
      name: serviceName, set: setName,
      kind: fc.constantFrom("ClusterIP", "NodePort", "NodePort", "ExternalName", ...balancedIn(topology))
    }),
    act: ({ kind, name, set }) => change("services", name, (service) => ({
      ...service, metadata: { ...service.metadata, labels: { [selectorLabel]: set } }, spec: {
        ...service.spec, type: kind, selector: { [selectorLabel]: set },
        ...(kind === "ExternalName" ? { externalName: "elsewhere.test" } : {})
      }
    }))
  }
}
