/** The simulator's faults for each fault step. */
import type { Fault } from "#model/events/faults.ts"
import type { Step, StepOf } from "#model/events/steps.ts"
import { controlPlane } from "#harness/generate/run-input.ts"
import type { Stage } from "#harness/run/script/stage.ts"
import { machineOfNode } from "#model/events/snapshot.ts"

type Untimed<F> = F extends unknown ? Omit<F, "id" | "at_ms"> : never
export type FaultBody = Untimed<Fault>
export type FaultStep =
  StepOf<"loseNode" | "loseZone" | "partition" | "killContainers" | "loseControlPlane" | "loseRegistry" | "inject">

type Setting = Pick<Stage, "state" | "topology" | "world">

/** How long the step's fault or change lasts, if it ends by itself. */
export const durationOf = (step: Step): number | undefined => "for_ms" in step ? step.for_ms
  : step.type === "inject" && "duration_ms" in step.fault ? step.fault.duration_ms : undefined

/** The initial workers of the zone, and those that the autoscaler has added. */
const machinesIn = (zone: string, { state, topology, world }: Setting): ReadonlyArray<string> => {
  const initial = topology.workers.filter((worker) => worker.zone === zone).map(({ name }) => machineOfNode(name))
  const registered = [...world.machines.keys()].filter((name) => state.zoneOf(name) === zone)
  return [...new Set([...initial, ...registered])]
}

export const faultsOf = (step: FaultStep, stage: Setting): ReadonlyArray<FaultBody> => {
  const { topology, world } = stage
  const lasts = "for_ms" in step && step.for_ms !== undefined ? { duration_ms: step.for_ms } : {}
  const cutOff = (from: ReadonlyArray<string>): FaultBody => ({ ...lasts, type: "network.partition", from,
    to: [...world.machines.keys()].filter((name) => !from.includes(name)), oneWay: false })
  const powerLoss = (machine: string): FaultBody => ({ ...lasts, type: "machine.powerLoss", machine })
  switch (step.type) {
    case "loseNode": return [powerLoss(machineOfNode(step.node))]
    case "loseZone": return machinesIn(step.zone, stage).map(powerLoss)
    case "partition": return [cutOff([machineOfNode(step.node)])]
    case "killContainers": return [{ type: "containers.kill", machine: machineOfNode(step.node) }]
    case "loseControlPlane": return [cutOff(controlPlane(topology))]
    case "loseRegistry": return [{ ...lasts, type: "registry.fail" }]
    case "inject": return [step.fault]
  }
}
