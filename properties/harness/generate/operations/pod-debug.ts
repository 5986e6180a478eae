/** kubectl debug: adds an ephemeral container to a running pod. */
import * as fc from "fast-check"
import { Effect } from "effect"
import { containerOf } from "#model/objects/programs.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { sendRequest, namespace, resolve } from "#harness/generate/operations/objects.ts"
import { fields, podName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

export const podDebugging: OperationKinds<"pod.debug"> = {
  "pod.debug": {
    weight: 2, likelihood: 0.3,
    generate: () => fields("pod.debug",
      { name: podName, container: fc.constantFrom("debugger-a", "debugger-b"), run_ms: logUniform(10, 60_000) }),
    act: ({ container, name, run_ms }) => Effect.flatMap(resolve(name), (own) => sendRequest((client) =>
      client.debug(namespace, own, { name: container, ...containerOf({ kind: "job", run_ms }) })))
  }
}
