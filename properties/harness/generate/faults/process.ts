/** Processes crash, restart gracefully or pause. */
import { duration, fields, process, restart_ms, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const processKinds: FaultKinds<"process.crash" | "process.restart" | "process.pause"> = {
  "process.crash": { generate: (targets) => fields("process.crash", { process: process(targets), restart_ms }) },
  "process.restart": { generate: (targets) => fields("process.restart", { process: process(targets), restart_ms }) },
  "process.pause": {
    generate: (targets) => fields("process.pause", { duration_ms: duration, process: process(targets) })
  }
}
