/** The effect of each type of fault on the simulator. */
import type { Nic } from "#impl/hardware/components.ts"
import type { ClientFrame, ServerFrame as ApiFrame } from "#impl/ports/api.ts"
import type { ServerFrame as EtcdFrame } from "#impl/ports/etcd.ts"
import type { End } from "#impl/sim/network/connection.ts"
import type { Link } from "#impl/sim/network/link.ts"
import type { SimMachine } from "#impl/sim/machine.ts"
import type { SimProcess } from "#impl/sim/process.ts"
import type { Surroundings } from "#impl/sim/surroundings.ts"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import type { Status } from "#model/objects/status.ts"

/** The parts of the simulator that a fault can act on. */
export interface Targets {
  readonly network: Surroundings["network"]
  readonly registry: Surroundings["registry"]
  readonly cloud: Surroundings["cloud"]
  readonly fabric: Surroundings["fabric"]
  readonly machine: (name: string) => SimMachine | undefined
  readonly process: (name: string) => SimProcess | undefined
  /** Resolves a process name to its machine. A machine name resolves to itself. */
  readonly machineOf: (name: string) => string
  /** The active faults of a type, oldest first. */
  readonly inForce: <Type extends Fault["type"]>(type: Type) => ReadonlyArray<FaultOf<Type>>
}

/** The effect of faults on a link. */
export interface Condition {
  readonly blocked: boolean
  readonly extra_ms: number
  readonly loss: number
}

export interface FaultEffect<F extends Fault> {
  /** Updates the fault's targets to match the active faults. Called when the fault begins and when it ends. */
  readonly apply: (fault: F, targets: Targets) => void
  /** Defers the injection until `begin` is called, with the fault's target resolved. Healing cancels the wait. */
  readonly arm?: (fault: F, targets: Targets, begin: (fault: F) => void) => void
  /** The fault's contribution to the condition of a link. */
  readonly onLink?: (fault: F, link: Link, targets: Pick<Targets, "machineOf">) => Partial<Condition>
  /** True if the fault degrades a link without cutting it completely. Healing any machine ends such a fault. */
  readonly isPartial?: (fault: F) => boolean
  /** A gray failure: the affected component still leads or serves others. Healing any machine ends it. */
  readonly isGray?: true
}
export type FaultEffects<Type extends Fault["type"] = Fault["type"]> =
  { readonly [T in Type]: FaultEffect<FaultOf<T>> }

/** A machine loses power if both of its feeds have failed or a `machine.powerLoss` fault is active. */
const updateSupply = (fault: { readonly machine: string }, { inForce, machine }: Targets): void => {
  const hardware = machine(fault.machine)?.hardware
  const isOnMachine = (other: { readonly machine: string }): boolean => other.machine === fault.machine
  const failed = new Set(inForce("supply.fail").filter(isOnMachine).map(({ feed }) => feed)).size
  hardware?.components.setSupply(failed === 0 ? "redundant" : "single")
  if (failed === 2 || inForce("machine.powerLoss").some(isOnMachine)) hardware?.bmc.losePower()
  else hardware?.bmc.restorePower()
}

/** Breaks both connections between processes and connections from clients to Services. */
const breakAll = (how: "reset" | "sever") =>
  ({ from, to }: { readonly from: string; readonly to: string }, { fabric, machineOf, network }: Targets): void => {
    network.breakConnections(machineOf(from), machineOf(to), how)
    fabric.breakConnections(machineOf(from), machineOf(to), how)
  }

interface Ends {
  readonly from: string
  readonly to: string
}
const isAffected = (fault: Ends, link: Link, { machineOf }: Pick<Targets, "machineOf">): boolean => {
  const a = machineOf(fault.from)
  const b = machineOf(fault.to)
  return (link.from === a && link.to === b) || (link.from === b && link.to === a)
}

const updateNic = (fault: { readonly machine: string }, { inForce, machine, network }: Targets): void => {
  const target = machine(fault.machine)
  if (target === undefined) return
  const isOnMachine = (other: { readonly machine: string }): boolean => other.machine === fault.machine
  const state = combineStates(inForce("nic.fail").filter(isOnMachine).map((one) => one.state))
  target.setNic(state === "up" && inForce("nic.flap").some(isOnMachine) ? "flapping" : state)
  network.reviewLinks()
}

/** Combines several faults of one NIC: a direction is blocked if any of them blocks it. */
const combineStates = (states: ReadonlyArray<Exclude<Nic, "up" | "flapping">>): Nic => {
  const [first] = states
  if (first === undefined) return "up"
  return states.every((state) => state === first) ? first : "down"
}

/** Excludes the response to the watch request itself, because flow control does not apply to headers. */
const streamFrameTypes: ReadonlySet<string> = new Set<(ApiFrame | EtcdFrame)["type"]>(
  ["event", "watchClosed", "watchCreated", "watchEvents", "watchCanceled"])

/** Source: apiserver storage/cacher/watch_cache.go, v1.36. */
const expired: Status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code: 410,
  reason: "Expired", message: "too old resource version" }

/** Ends each watch whose events are held, as a proxy would. Without a resource, it ends those of all resources. */
const expireWatches = (end: End, resource: string | undefined): void => {
  const ended = new Set<number>()
  end.replaceHeld((held, kind): ReadonlyArray<ApiFrame> => {
    const frame = held as ApiFrame
    const { id } = frame
    if (ended.has(id)) return []
    if (frame.type !== "event" || (resource !== undefined && kind !== `watch ${resource}`)) return [frame]
    ended.add(id)
    end.post({ type: "cancel", id } satisfies ClientFrame, kind)
    return [{ type: "event", id, event: { type: "ERROR", status: expired } }, { type: "watchClosed", id }]
  })
}

export const effects: FaultEffects = {
  "process.crash": { apply: (fault, { process }) => process(fault.process)?.crash("killed", fault.restart_ms) },
  "process.restart": { apply: (fault, { process }) => process(fault.process)?.stop(fault.restart_ms) },
  "process.pause": {
    apply: (fault, { inForce, process }) => {
      const pauses = inForce("process.pause").filter((other) => other.process === fault.process)
      // Pause only when the fault begins: an incarnation started later keeps running even while pauses are active.
      if (pauses.includes(fault)) process(fault.process)?.pause()
      else if (pauses.length === 0) process(fault.process)?.resume()
    }
  },
  "machine.powerLoss": { apply: updateSupply },
  "supply.fail": { apply: updateSupply },
  "bmc.fail": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      if (inForce("bmc.fail").some((other) => other.machine === fault.machine)) hardware?.bmc.hang()
      else hardware?.bmc.reset()
    }
  },
  "machine.switchOff": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      const [first] = inForce("machine.switchOff").filter((other) => other.machine === fault.machine)
      if (first === undefined) hardware?.bmc.switchBackOn()
      else hardware?.bmc.switchOff(first.heeds)
    }
  },
  "machine.kernelPanic": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.panic() },
  "machine.reboot": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.reboot() },
  "memory.fail": {
    apply: (fault, { inForce, machine }) => {
      const machineFaults = inForce("memory.fail").filter((other) => other.machine === fault.machine)
      const hardware = machine(fault.machine)?.hardware
      if (!machineFaults.includes(fault)) {
        if (machineFaults.length === 0) hardware?.setDimms("ok")
      } else if (fault.hits === "nothing") hardware?.setDimms("corrected")
      else hardware?.setDimms("uncorrected", fault.hits)
    }
  },
  "device.fail": {
    apply: ({ device, machine: name }, { inForce, machine }) => {
      const hasFailed = inForce("device.fail").some((other) => other.machine === name && other.device === device)
      machine(name)?.devices.setFailed(device, hasFailed)
    }
  },
  "cooling.fail": {
    isGray: true,
    apply: (fault, { inForce, machine }) => {
      const [first] = inForce("cooling.fail").filter((other) => other.machine === fault.machine)
      const hardware = machine(fault.machine)?.hardware
      if (first === undefined) hardware?.cooling.coolDown()
      else hardware?.cooling.overheat(first.trips)
    }
  },
  "kernel.hang": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      const machineFaults = inForce("kernel.hang").filter((other) => other.machine === fault.machine)
      if (machineFaults.includes(fault)) hardware?.host.hang(fault.isWatched)
      else if (machineFaults.length === 0) hardware?.bmc.requestReset()
    }
  },
  "machine.pressure": {
    apply: ({ machine: name, resource }, { inForce, machine }) => {
      const all = inForce("machine.pressure").filter((other) => other.machine === name && other.resource === resource)
      machine(name)?.setPressure(resource,
        all.length === 0 ? undefined : all.every(({ isSoft }) => isSoft === true) ? "soft" : "hard")
    }
  },
  "network.partition": {
    apply: (_, { network }) => network.reviewLinks(),
    isPartial: ({ oneWay }) => oneWay,
    onLink: (fault, { from, to }, { machineOf }) => {
      const holds = (names: ReadonlyArray<string>, machine: string): boolean =>
        names.some((name) => machineOf(name) === machine)
      return {
        blocked: (holds(fault.from, from) && holds(fault.to, to))
          || (!fault.oneWay && holds(fault.from, to) && holds(fault.to, from))
      }
    }
  },
  "network.loss": {
    apply: (_, { network }) => network.reviewLinks(),
    isPartial: () => true,
    onLink: (fault, link, targets) => isAffected(fault, link, targets) ? { loss: fault.probability } : {}
  },
  "network.slow": {
    apply: (_, { network }) => network.reviewLinks(),
    isPartial: () => true,
    onLink: (fault, link, targets) => isAffected(fault, link, targets) ? { extra_ms: fault.latency_ms } : {}
  },
  "network.reset": { apply: breakAll("reset") },
  "network.halfOpen": { apply: breakAll("sever") },
  "nic.fail": { apply: updateNic },
  "nic.flap": { apply: updateNic, isGray: true },
  "balancer.pin": {
    apply: (_, { inForce, network }) => {
      network.pins = inForce("balancer.pin").map(({ backend }) => backend)
    }
  },
  "disk.fail": {
    apply: (fault, { inForce, machine }) => machine(fault.machine)?.setDisk(
      inForce("disk.fail").findLast((other) => other.machine === fault.machine)?.state ?? "ok")
  },
  "disk.lose": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.loseDisk() },
  "clock.jump": { apply: (fault, { machine }) => machine(fault.machine)?.jumpClock(fault.by_ms) },
  "clock.rate": {
    apply: (fault, { inForce, machine }) => machine(fault.machine)?.setClockRate(
      inForce("clock.rate").findLast((other) => other.machine === fault.machine)?.rate ?? 1)
  },
  "registry.fail": {
    apply: (_, { inForce, registry }) => {
      registry.isDown = inForce("registry.fail").some(({ stalls }) => stalls === undefined)
      registry.isStalled = inForce("registry.fail").some(({ stalls }) => stalls)
    }
  },
  "containers.kill": { apply: (fault, { machine }) => machine(fault.machine)?.killContainers() },
  "runtime.slow": {
    apply: (fault, { inForce, machine }) => {
      const target = machine(fault.machine)
      if (target === undefined) return
      const machineFaults = inForce("runtime.slow").filter((other) => other.machine === fault.machine)
      target.runtimeLatency_ms = Math.max(0, ...machineFaults.map(({ latency_ms }) => latency_ms))
    }
  },
  "watch.hold": {
    isGray: true,
    apply: (fault, { inForce, network }) => {
      const hasEnded = inForce("watch.hold").every(({ id }) => id !== fault.id)
      if (hasEnded && fault.expires === true) {
        for (const end of network.endsOf(fault.process)) expireWatches(end, fault.resource)
      }
      const resources = inForce("watch.hold").filter(({ process }) => process === fault.process)
        .map(({ resource }) => resource)
      const holdsAllResources = resources.includes(undefined)
      network.hold(fault.process, resources.length === 0 ? undefined : (frame, kind) =>
        streamFrameTypes.has((frame as ApiFrame | EtcdFrame).type)
        && (holdsAllResources || resources.some((resource) => kind === `watch ${resource}`)))
    }
  },
  "vm.migrate": { apply: (fault, { machine }) => machine(fault.machine)?.vm?.migrate() },
  "host.fail": {
    apply: (fault, { inForce, machine }) => {
      const vm = machine(fault.machine)?.vm
      if (inForce("host.fail").some((other) => other.machine === fault.machine)) vm?.loseHost()
      else vm?.restart()
    }
  },
  "vm.reclaim": {
    isGray: true,
    apply: (fault, { cloud, inForce, machine }) => {
      const target = machine(fault.machine)
      if (target === undefined) return
      const isReclaimed = inForce("vm.reclaim").some((other) => other.machine === fault.machine)
      if (!isReclaimed) return target.vm?.keep()
      target.vm?.reclaim(fault.notice_ms, () => {
        target.hardware.vanish()
        cloud.lost(target.name)
      })
    }
  },
  "machine.lose": {
    apply: (fault, { cloud, machine }) => {
      const lost = machine(fault.machine)
      // An event trigger may select a control plane machine, which the cloud does not manage.
      if (lost?.config.role !== "worker") return
      lost.hardware.vanish()
      cloud.lost(lost.name)
    }
  },
  "cloud.trouble": {
    apply: (_, { cloud, inForce }) => {
      cloud.troubles = inForce("cloud.trouble").map(({ trouble }) => trouble)
    }
  },
  // Fault on single requests. network/request-faults.ts finds the requests and applies the outcomes.
  "request.fail": {
    isGray: true,
    arm: (fault, { network }, begin) => network.requests.arm(fault, begin),
    apply: (_, { inForce, network }) => network.requests.review(inForce("request.fail"))
  }
}
