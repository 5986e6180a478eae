/**
 * Which state of a machine survives which fault. Some of it is checked elsewhere: that nothing in
 * memory survives a boot (hardware.ts), that a container ends only by its program, a kill or its machine (the chart
 * container-runtime.container), and that what was synced to a disk stays there (etcd, container-runtime, storage).
 */
import { machinesOf } from "#properties/framework/faults.ts"
import { about, always, eventually, type Property, satisfied, sometimes } from "#properties/framework/property.ts"

/** Another fault hit the machine during its migration, and may have ended the processes. */
const otherFault = { name: "other-fault" }

const machineIdFollowsDisk = always("hardware.machine-id-follows-disk",
  "a physical machine's machine ID changes exactly when its disk is replaced, and a virtual machine's never",
  [113], () => {
    const ids = new Map<string, string>()
    const withNewDisk = new Set<string>()
    const virtual = new Set<string>()
    return ({ entity, event }) => {
      if (event.type === "vm.placed") virtual.add(entity)
      else if (event.type === "machine.diskReplaced") withNewDisk.add(entity)
      if (event.type !== "machine.kernelLoaded" && event.type !== "machine.joined") return undefined
      const before = ids.get(entity)
      ids.set(entity, event.machineId)
      const hasNewIdentity = withNewDisk.delete(entity) && !virtual.has(entity)
      return before === undefined || (before !== event.machineId) === hasNewIdentity ? satisfied
        : `${entity} has machine ID ${event.machineId} (previously ${before}) with ` +
          `${hasNewIdentity ? "a new" : "its old"} disk`
    }
  }, ["machine.joined", "machine.kernelLoaded", "machine.diskReplaced", "vm.placed"])

interface Migration {
  /** The processes that ran when the machine was paused. */
  readonly processes: Set<string>
  /** Another fault affected the machine during the migration. */
  hasOtherFault: boolean
}
const migrationKeepsProcesses = always("hardware.migration-preserves-processes",
  "live migration of a virtual machine keeps its processes running", [], () => {
    const running = new Map<string, Set<string>>()
    const migrations = new Map<string, Migration>()
    /** Machines that are shutting down. Their processes are terminated once nothing inhibits the shutdown. */
    const leaving = new Set<string>()
    return ({ actor, entity, event }) => {
      const machine = actor.slice("machine/".length)
      switch (event.type) {
        case "process.started":
          running.set(machine, (running.get(machine) ?? new Set()).add(event.process))
          return undefined
        case "process.crashed":
        case "process.stopped":
        case "process.terminating":
          running.get(machine)?.delete(event.process)
          return undefined
        case "fault.injected":
        case "fault.ended":
          for (const affected of machinesOf(event.fault)) {
            const move = migrations.get(affected)
            if (move !== undefined) move.hasOtherFault = true
          }
          return undefined
        // An earlier fault may take effect only now: overheating, or a watchdog timeout.
        case "machine.powerLost":
        case "machine.reset":
          if (migrations.has(entity)) migrations.get(entity)!.hasOtherFault = true
          return undefined
        case "machine.shutdownBegan":
          leaving.add(entity)
          return undefined
        case "machine.kernelLoaded":
          leaving.delete(entity)
          return undefined
        case "vm.paused":
          migrations.set(entity, { processes: new Set(running.get(entity)), hasOtherFault: leaving.has(entity) })
          return undefined
        case "vm.resumed": {
          const { hasOtherFault, processes } = migrations.get(entity)!
          migrations.delete(entity)
          const lost = [...processes].filter((process) => running.get(entity)?.has(process) !== true)
          return lost.length === 0 ? satisfied : hasOtherFault ? otherFault
            : `${entity} migrated to ${event.host} and lost the processes ${lost.join()}`
        }
        default:
          return undefined
      }
    }
  }, ["process.", "fault.injected", "fault.ended", "machine.powerLost", "machine.reset", "machine.shutdownBegan",
    "machine.kernelLoaded", "vm.paused", "vm.resumed"])

const nodesReportIds = eventually("hardware.node-reports-boot-id",
  "at quiescence each Node reports the machine ID and boot ID of its machine", [], ({ now }) => {
    const machines = new Map<string, { readonly bootId: string; readonly machineId: string }>()
    return {
      line: ({ entity, event }) => {
        if (event.type === "machine.joined" || event.type === "machine.kernelLoaded") machines.set(entity, event)
        else if (event.type === "machine.vanished") machines.delete(entity)
      },
      holds: () => {
        let count = 0
        for (const { metadata: { name }, status: { nodeInfo } } of now.nodes.all()) {
          const machine = machines.get(name)
          if (machine === undefined || nodeInfo === undefined || nodeInfo.bootID === "") continue
          if (nodeInfo.bootID !== machine.bootId || nodeInfo.machineID !== machine.machineId) {
            return about([now.nodes.named(name)],
              `${name} reports machine ID ${nodeInfo.machineID}, boot ID ${nodeInfo.bootID}; `
              + `expected ${machine.machineId} and ${machine.bootId}`)
          }
          count++
        }
        return count
      }
    }
  }, ["machine.joined", "machine.kernelLoaded", "machine.vanished", "nodes."])

export const survival: ReadonlyArray<Property> = [
  machineIdFollowsDisk, migrationKeepsProcesses, nodesReportIds,
  sometimes({ id: "hardware.vm-live-migrated", each: "vm.resumed",
    says: "a virtual machine resumes after a live migration" }),
  sometimes({ id: "hardware.vm-restarted-on-other-host", each: "vm.restarted",
    says: "a virtual machine restarts on another host" }),
  sometimes({ id: "hardware.vm-reclaimed", each: "vm.reclaimed",
    says: "a virtual machine is reclaimed after a preemption notice" })
]
