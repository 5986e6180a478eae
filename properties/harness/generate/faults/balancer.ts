/** The load balancer sends all connections to one API server. */
import * as fc from "fast-check"
import { duration, fields, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const balancerKinds: FaultKinds<"balancer.pin"> = {
  "balancer.pin": {
    generate: ({ topology }) => fields("balancer.pin",
      { duration_ms: duration, backend: fc.nat(topology.apiServers - 1).map((i) => `api-server/${i}`) }),
    isOutage: false
  }
}
