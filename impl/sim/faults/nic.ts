/** NIC faults: down, transmit-only, receive-only or flapping. */
import type { Nic } from "#impl/hardware/components.ts"
import type { FaultEffects, Targets } from "#impl/sim/faults/effect.ts"

const updateNic = (fault: { readonly machine: string }, { inForce, machine, network }: Targets): void => {
  const target = machine(fault.machine)
  if (target === undefined) return
  const isOnMachine = (other: { readonly machine: string }): boolean => other.machine === fault.machine
  const state = combineStates(inForce("nic.fail").filter(isOnMachine).map((one) => one.state))
  target.setNic(state === "up" && inForce("nic.flap").some(isOnMachine) ? "flapping" : state)
  network.reviewLinks()
}

export const nicEffects: FaultEffects<"nic.fail" | "nic.flap"> = {
  "nic.fail": { apply: updateNic },
  "nic.flap": { apply: updateNic, isGray: true }
}

/** Combines several faults of one NIC: a direction is blocked if any of them blocks it. */
const combineStates = (states: ReadonlyArray<Exclude<Nic, "up" | "flapping">>): Nic => {
  const [first] = states
  if (first === undefined) return "up"
  return states.every((state) => state === first) ? first : "down"
}
