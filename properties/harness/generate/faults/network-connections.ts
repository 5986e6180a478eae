/** Connections are reset, or become half-open. */
import { pair, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const connectionKinds: FaultKinds<"network.reset" | "network.halfOpen"> = {
  "network.reset": { generate: (targets) => pair(targets).map((ends) => ({ type: "network.reset", ...ends })) },
  "network.halfOpen": { generate: (targets) => pair(targets).map((ends) => ({ type: "network.halfOpen", ...ends })) }
}
