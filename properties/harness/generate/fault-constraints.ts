/**
 * Restricts faults to those that a cluster is meant to survive, and chooses the survivable core.
 *
 * `validFaults` removes:
 * - disk.lose on more than a minority of the machines with etcd members. A member that returns empty has forgotten
 *   votes and acknowledged entries, so it must stay out, and membership changes are not simulated.
 * - a fault that its kind rejects, such as a clock.rate beyond what leader election assumes.
 * - a fault of the cloud in a cluster without one.
 * - a fault whose machine or process is not in the topology, which happens during shrinking.
 * - a second fault with the same id, because ids key the random numbers.
 */
import type { Fault } from "#model/events/faults.ts"
import { lasting, machineOf, machinesOf } from "#properties/framework/faults.ts"
import { isValid, isOutage, isPossible, affectedMachines } from "#harness/generate/faults.ts"
import { controlPlane, processesOf, type Topology } from "#harness/generate/run-input.ts"

/** Removes the duration of a fault that would outlast the safety phase, so that it lasts until it is healed. */
export const frozenAfter = (fault: Fault, safety_ms: number): Fault => {
  if (!lasting.has(fault.type)) return fault
  const { duration_ms, ...forEver } = fault as Fault & { readonly duration_ms?: number }
  return duration_ms !== undefined && fault.at_ms + duration_ms >= safety_ms ? forEver as Fault : fault
}

const exists = (
  fault: Fault, machines: ReadonlySet<string>, processes: ReadonlySet<string>, components: ReadonlySet<string>
): boolean => {
  const isComponent = (name: string): boolean => components.has(name)
  const { upon } = fault
  if (upon !== undefined) {
    const { actor } = upon
    const isMachine = actor.startsWith("machine/") && machines.has(machineOf(actor))
    if (actor !== "world" && !isMachine && !processes.has(actor) && !isComponent(actor)) return false
    // The target is resolved when the fault is injected.
    if ("process" in fault && isComponent(fault.process)) return true
    if ("machine" in fault && fault.machine === actor) return true
  }
  if (fault.type === "request.fail" && (isComponent(fault.process) || /^user(\/\d+)?$/.test(fault.process))) return true
  if ("process" in fault) return processes.has(fault.process)
  if ("backend" in fault) return processes.has(fault.backend)
  if ("from" in fault && (fault.from.length === 0 || fault.to.length === 0)) return false
  return machinesOf(fault).every((machine) => machines.has(machine))
}

const minority = (members: number): number => Math.floor((members - 1) / 2)

/**
 * Whether a disk loss would leave etcd without a majority permanently. This is decided at injection, because a member
 * that had not bootstrapped with its peers stays out too.
 */
export const endsMajority = (fault: Fault, topology: Topology, isOut: (machine: string) => boolean): boolean => {
  const stores = controlPlane(topology).slice(0, topology.etcds)
  if (fault.type !== "disk.lose" || !stores.includes(fault.machine)) return false
  return stores.filter((store) => store === fault.machine || isOut(store)).length > minority(stores.length)
}

/** The valid faults, in order of time. */
export const validFaults = (faults: ReadonlyArray<Fault>, topology: Topology): ReadonlyArray<Fault> => {
  const on = processesOf(topology)
  const machines = new Set(on.keys())
  const processes = new Set([...on.values()].flat())
  const components = new Set(Array.from(processes, (process) => process.slice(0, process.indexOf("/"))))
  const ids = new Set<number>()
  const kept: Fault[] = []
  const lost = new Set<string>()
  for (const fault of [...faults].sort((a, b) => a.at_ms - b.at_ms)) {
    if (ids.has(fault.id) || !exists(fault, machines, processes, components)) continue
    if (fault.type === "disk.lose" && on.get(fault.machine)!.some((name) => name.startsWith("etcd/"))) {
      if (lost.size >= minority(topology.etcds) && !lost.has(fault.machine)) continue
      lost.add(fault.machine)
    }
    if (!isValid(fault) || !isPossible(fault.type, topology)) continue
    ids.add(fault.id)
    kept.push(fault)
  }
  return kept
}

const longOutage_ms = 45_000 // ASSUMED: longer than a lease and an election, shorter than users' timeouts.
const shortened_ms = 30_000

/**
 * Lets only a minority of the control plane's machines keep long outages, and shortens the others', because a cluster
 * that is down throughout tests little. Some runs are generated without this restriction.
 */
export const survivable = (faults: ReadonlyArray<Fault>, topology: Topology): ReadonlyArray<Fault> => {
  const control = controlPlane(topology)
  const tolerated = minority(Math.min(control.length, topology.etcds))
  const longOutages = new Set(faults.flatMap((fault) =>
    fault.type === "disk.lose" && control.slice(0, topology.etcds).includes(fault.machine) ? [fault.machine] : []))
  return faults.map((fault): Fault => {
    if (!lasting.has(fault.type) || !isOutage(fault)) return fault
    const { duration_ms = Infinity } = fault as { readonly duration_ms?: number }
    if (duration_ms <= longOutage_ms) return fault
    const affected = affectedMachines(fault).filter((name) => control.includes(name))
    const all = new Set([...longOutages, ...affected])
    if (all.size > tolerated && affected.length > 0) return { ...fault,
      duration_ms: 1 + fault.id % shortened_ms } as Fault
    for (const name of affected) longOutages.add(name)
    return fault
  })
}

/** The machines that the core phase heals. The faults of all other machines stay in force. */
export interface Core {
  readonly machines: ReadonlySet<string>
  readonly frozen: ReadonlyArray<string>
}

/**
 * The smallest cluster with which Kubernetes must make progress: a majority of etcd, an API server, a scheduler, a
 * controller manager and half of the workers. It prefers the machines with the fewest faults, so that as many faults as
 * possible stay in force. `lost`: machines whose etcd member lost its disk. `gone`: workers that no longer exist.
 */
export const survivableCore = (
  topology: Topology, active: Iterable<Fault>, lost: ReadonlySet<string> = new Set(),
  gone: ReadonlySet<string> = new Set()
): Core => {
  const faults = new Map<string, number>()
  for (const machine of [...active].flatMap(affectedMachines)) faults.set(machine, (faults.get(machine) ?? 0) + 1)
  const fewestFirst = (names: ReadonlyArray<string>) =>
    [...names].sort((a, b) => (faults.get(a) ?? 0) - (faults.get(b) ?? 0))
  const control = controlPlane(topology)
  const members = fewestFirst(control.slice(0, topology.etcds).filter((name) => !lost.has(name)))
    .slice(0, topology.etcds - minority(topology.etcds))
  const machines = new Set<string>(members)
  for (const count of [topology.apiServers, topology.schedulers, topology.controllerManagers]) {
    const candidates = control.slice(0, count)
    if (!candidates.some((machine) => machines.has(machine))) machines.add(fewestFirst(candidates)[0]!)
  }
  const workers = fewestFirst(topology.workers.map(({ name }) => name).filter((name) => !gone.has(name)))
  for (const name of workers.slice(0, Math.ceil(workers.length / 2))) machines.add(name)
  const all = [...control, ...workers]
  return { machines, frozen: all.filter((machine) => !machines.has(machine)) }
}
