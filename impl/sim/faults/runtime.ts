/** Fault that adds latency to a machine's container runtime. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"

export const runtimeEffects: FaultEffects<"runtime.slow"> = {
  "runtime.slow": {
    apply: (fault, { inForce, machine }) => {
      const target = machine(fault.machine)
      if (target === undefined) return
      const machineFaults = inForce("runtime.slow").filter((other) => other.machine === fault.machine)
      target.runtimeLatency_ms = Math.max(0, ...machineFaults.map(({ latency_ms }) => latency_ms))
    }
  }
}
