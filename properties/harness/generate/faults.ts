/** Generates and simplifies single faults. Each kind has a file in faults/; correlated faults are in scenarios.ts. */
import * as fc from "fast-check"
import type { Fault } from "#model/events/faults.ts"
import { machinesOf } from "#properties/framework/faults.ts"
import { balancerKinds } from "#harness/generate/faults/balancer.ts"
import { clockKinds } from "#harness/generate/faults/clock.ts"
import { cloudKinds } from "#harness/generate/faults/cloud.ts"
import { containerKinds } from "#harness/generate/faults/containers.ts"
import { diskKinds } from "#harness/generate/faults/disk.ts"
import type { FaultKind, FaultKinds, Targets } from "#harness/generate/faults/kind.ts"
import { partKinds } from "#harness/generate/faults/machine-parts.ts"
import { powerKinds } from "#harness/generate/faults/machine-power.ts"
import { pressureKinds } from "#harness/generate/faults/machine-pressure.ts"
import { connectionKinds } from "#harness/generate/faults/network-connections.ts"
import { linkKinds } from "#harness/generate/faults/network-link.ts"
import { partitionKinds } from "#harness/generate/faults/network-partition.ts"
import { nicKinds } from "#harness/generate/faults/nic.ts"
import { processKinds } from "#harness/generate/faults/process.ts"
import { registryKinds } from "#harness/generate/faults/registry.ts"
import { requestKinds } from "#harness/generate/faults/requests.ts"
import { runtimeKinds } from "#harness/generate/faults/runtime.ts"
import { vmKinds } from "#harness/generate/faults/virtual-machine.ts"
import { watchKinds } from "#harness/generate/faults/watches.ts"
import { roundedTime } from "#harness/generate/numbers.ts"
import type { Placed } from "#harness/generate/fault-timing.ts"
import type { Swarm, Topology } from "#harness/generate/run-input.ts"

export const faultKinds: FaultKinds = {
  ...processKinds, ...powerKinds, ...partKinds, ...pressureKinds, ...partitionKinds, ...linkKinds,
  ...connectionKinds, ...nicKinds, ...balancerKinds, ...diskKinds, ...clockKinds, ...registryKinds,
  ...containerKinds, ...runtimeKinds, ...watchKinds, ...vmKinds, ...cloudKinds, ...requestKinds
}
const kindOf = (fault: Fault): FaultKind<Fault> => faultKinds[fault.type] as unknown as FaultKind<Fault>

export const isPossible = (kind: Fault["type"], topology: Topology): boolean =>
  faultKinds[kind].isPossible?.(topology) ?? true

/** One fault of an enabled kind. */
export const single = (targets: Targets, on: Swarm): fc.Arbitrary<ReadonlyArray<Placed>> | undefined => {
  const enabled = (Object.keys(faultKinds) as Array<Fault["type"]>)
    .filter((kind) => on.has(`fault:${kind}`) && isPossible(kind, targets.topology))
    .flatMap((kind): ReadonlyArray<fc.Arbitrary<object>> => [faultKinds[kind].generate?.(targets) ?? []].flat())
  if (enabled.length === 0) return undefined
  return fc.oneof(...enabled).map((body) => [{ ...body, after_ms: 0 } as Placed])
}

/** Shrink candidates, most aggressive first: those of the kind, a shorter duration, a rounder time, no delay. */
export const simplerFault = (fault: Fault): ReadonlyArray<Fault> => {
  const forms = [...kindOf(fault).simpler?.(fault) ?? []]
  if ("duration_ms" in fault && fault.duration_ms !== undefined && fault.duration_ms > 1_000) {
    forms.push({ ...fault, duration_ms: roundedTime(Math.round(fault.duration_ms / 2)) })
  }
  const at_ms = roundedTime(fault.at_ms)
  if (at_ms !== fault.at_ms) forms.push({ ...fault, at_ms })
  if (fault.upon !== undefined && fault.upon.delay_ms > 0) {
    forms.push({ ...fault, upon: { ...fault.upon, delay_ms: 0 } })
  }
  return forms
}

/** The fault restricted to these machines. The result is invalid if none of its targets remain. */
export const within = (fault: Fault, machines: ReadonlySet<string>): Fault =>
  kindOf(fault).within?.(fault, machines) ?? fault

export const isValid = (fault: Fault): boolean => kindOf(fault).isValid?.(fault) ?? true
/** The machines for which the fault counts as an outage. */
export const affectedMachines = (fault: Fault): ReadonlyArray<string> =>
  kindOf(fault).affected?.(fault) ?? machinesOf(fault)
export const isOutage = (fault: Fault): boolean => kindOf(fault).isOutage ?? true
