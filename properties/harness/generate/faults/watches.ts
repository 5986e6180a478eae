/** A process's watch of one resource stalls. For an API server, all its watches on etcd stall. */
import * as fc from "fast-check"
import { duration, fields, process, type FaultKinds } from "#harness/generate/faults/kind.ts"

const watches = (name: string): boolean => !/^(etcd|container-runtime)\//.test(name)

export const watchKinds: FaultKinds<"watch.hold"> = {
  "watch.hold": {
    generate: (targets) => process(targets).filter(watches).chain((name) => fields("watch.hold", {
      duration_ms: duration, process: fc.constant(name),
      resource: name.startsWith("api-server/") ? fc.constant(undefined) : targets.watched
    }))
  }
}
