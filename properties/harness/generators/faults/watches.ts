/** A process sees late what it watches: one resource, or, of an API server, all that etcd tells. */
import * as fc from "fast-check"
import { duration, fields, process, type FaultKinds } from "#properties/harness/generators/faults/kind.ts"

const watches = (name: string): boolean => !/^(etcd|container-runtime)\//.test(name)

export const watchKinds: FaultKinds<"watch.hold"> = {
  "watch.hold": {
    draw: (targets) => process(targets).filter(watches).chain((name) => fields("watch.hold", {
      duration_ms: duration, process: fc.constant(name),
      resource: name.startsWith("api-server/") ? fc.constant(undefined) : targets.watched
    }))
  }
}
