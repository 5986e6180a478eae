/** All containers of a worker are killed. */
import { fields, worker, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const containerKinds: FaultKinds<"containers.kill"> = {
  "containers.kill": { generate: (targets) => fields("containers.kill", { machine: worker(targets) }) }
}
