/** Fault on single requests. network/request-faults.ts finds the requests and applies the outcomes. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"

export const requestEffects: FaultEffects<"request.fail"> = {
  "request.fail": {
    isGray: true,
    arm: (fault, { network }, begin) => network.requests.arm(fault, begin),
    apply: (_, { inForce, network }) => network.requests.review(inForce("request.fail"))
  }
}
