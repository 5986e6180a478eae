/** Properties of the cloud provider: each machine group reaches its target size, and new machines join the cluster. */
import type { Line } from "#model/events.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import * as hardware from "#model/limits/hardware.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { balancers } from "#properties/kubernetes/cloud-provider/balancers.ts"
import { noticed_ms, sync_ms } from "#properties/framework/history/bounds.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { leadsTo, sometimes, type Obligation, type Property } from "#properties/framework/property.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"

const overQuota = { name: "quota-exceeded", reason: "A cloud starts no instance beyond the account's quota." }

const boot_ms_max = hardware.post_ms_max + hardware.bootLoader_ms_max + hardware.kernel_ms_max + hardware.units_ms_max
/** One provisioning attempt, and the delay until the next. */
const try_ms = limits.provision_ms_max + limits.refusal_ms_max + limits.failedKept_ms + sync_ms
/** A new machine boots, finds an API server, and registers once etcd has a leader. */
const join_ms = boot_ms_max + noticed_ms + hardware.dialTimeout_ms + 2 * limits.provision_ms_max

/** Groups that hit the quota are exempt: the quota stays exhausted until a machine is deleted. */
const groupsReachTargetSize = () => {
  const belowTarget = new Map<string, Obligation>()
  const groups = new Map<string, string>()
  const atQuota = new Set<string>()
  return {
    line: ({ at_ms: since_ms, entity, event, seq, state }: Line): number | undefined => {
      if (event.type === "instance.requested") groups.set(entity, event.group)
      else if (event.type === "instance.started") atQuota.delete(groups.get(entity)!)
      else if (event.type === "instance.failed") {
        if (event.reason === "QuotaExceeded") atQuota.add(groups.get(entity)!)
      } else if (event.type.startsWith("instanceGroup.")) {
        const detail = "has fewer instances than its target size"
        if (state === "short") belowTarget.set(entity, { objects: [],
          entity, detail, since_ms, seq, within_ms: try_ms })
        else return belowTarget.delete(entity) ? 1 : undefined
      }
      return undefined
    },
    open: (): Iterable<Obligation> => [...belowTarget.values()].map((one) =>
      atQuota.has(one.entity) ? { ...one, exempt: [{ exemption: overQuota, until_ms: Infinity }] } : one)
  }
}

const machinesJoin = () => {
  const joining = new Map<string, Obligation>()
  const names = new Map<string, string>()
  return {
    line: ({ actor, at_ms: since_ms, entity, event, seq }: Line): number | undefined => {
      switch (event.type) {
        case "instance.requested":
          names.set(entity, event.name)
          return undefined
        case "instance.started": {
          const name = names.get(entity)!
          joining.set(name, { objects: [refOfKey("Node", name)],
            entity: name, detail: "has not registered a Node", since_ms, seq, within_ms: join_ms })
          return undefined
        }
        case "instance.stopping":
          joining.delete(names.get(entity)!)
          return undefined
        case "machine.vanished":
        case "kubelet.registered":
          return joining.delete(machineOf(actor)) ? 1 : undefined
        default: return undefined
      }
    },
    open: () => joining.values()
  }
}

export const properties: ReadonlyArray<Property> = [
  leadsTo("cloud-provider.group-reaches-target-size",
    "a machine group eventually reaches its target size, even after its machines fail", [], groupsReachTargetSize,
    ["instance.", "instanceGroup."], { within: try_ms }),
  leadsTo("cloud-provider.new-machine-joins", "a new machine eventually joins the cluster", [], machinesJoin,
    ["instance.", "machine.vanished", "kubelet.registered"], { within: join_ms }),
  sometimes("cloud-provider.machine-replaced", "a machine group loses a machine, and a machine starts afterwards",
    () => {
    let isLost = false
    return ({ event }) => {
      if (event.type === "instanceGroup.lost") isLost = true
      return isLost && event.type === "instance.started"
    }
  }, ["instanceGroup.lost", "instance.started"]),
  sometimes({ id: "cloud-provider.pod-ran-on-new-machine",
    says: "a pod runs on a machine that was added during the run",
    each: "container.started", needs: ["cloud"], uses: [CloudMachines],
    while: (_, { actor, history }) => (history.part(CloudMachines).get(machineOf(actor))?.since_ms ?? 0) > 0 }),
  ...balancers,
  sometimes({ id: "cloud-provider.out-of-capacity", says: "the cloud fails to provision a machine",
    each: "instance.failed" })
]
