/** The load on a workload changes. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { deploymentName } from "#properties/harness/generators/operations/deployments.ts"
import { namespace } from "#properties/harness/generators/operations/objects.ts"
import { fields, type OperationKinds } from "#properties/harness/generators/operations/operation-kind.ts"
import { Shell } from "#properties/harness/generators/operations/shell.ts"

export const loadOperation: OperationKinds<"load.set"> = {
  "load.set": {
    // Only a HorizontalPodAutoscaler reacts to a load, and generated runs have none.
    weight: 1, likelihood: 0,
    generate: () => fields("load.set", { name: deploymentName, namespace: fc.constant(namespace),
      kind: fc.constant("Deployment"), cpu_m: fc.constantFrom(0, 100, 500, 2_000) }),
    act: (load) => Effect.flatMap(Shell, (shell) => Effect.sync(() => shell.setLoad(load)))
  }
}
