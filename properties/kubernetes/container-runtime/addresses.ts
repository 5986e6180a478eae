/**
 * A sandbox gets the lowest free address in its node's podCIDR. Other network plugins may choose differently.
 * Source: whereabouts pkg/allocate/allocate.go IterateForAssignment.
 */
import { machineOf, memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { always, satisfied, simulatorOnly } from "#properties/framework/property.ts"

/** The first two addresses belong to the network and its bridge. */
const first = 2

export const takesTheLowest = simulatorOnly(always("container-runtime.lowest-free-address-assigned",
  "a sandbox gets the lowest free IP address on its node", [], () => {
    /** The IP address of each sandbox, by machine and sandbox id. */
    const used = new Map<string, Map<string, string>>()
    return ({ actor, entity, event }) => {
      const machine = machineOf(actor)
      // All network namespaces are lost; the runtime reports that only after it restarts.
      if (memoryLost.includes(event.type)) used.delete(machine)
      else if (event.type === "sandbox.stopped") used.get(machine)?.delete(entity)
      else if (event.type === "sandbox.created" && event.isHostNetwork !== true) {
        const here = used.get(machine) ?? new Map<string, string>()
        used.set(machine, here)
        const taken = new Set(here.values())
        const [network] = /^\d+\.\d+\.\d+(?=\.\d+$)/.exec(event.ip) ?? []
        let last = first
        while (taken.has(`${network}.${last}`)) last++
        here.set(entity, event.ip)
        return event.ip === `${network}.${last}`
          ? satisfied : `pod ${event.pod} got IP ${event.ip}; expected the lowest free one, ${network}.${last}`
      }
      return undefined
    }
  }, ["sandbox.created", "sandbox.stopped", ...memoryLost]))
