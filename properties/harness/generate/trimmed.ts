/** Removes from a generated run the leader elections, the components and the waiting that it does not need. */
import { Chance } from "#impl/sim/draws.ts"
import type { Fault } from "#model/events/faults.ts"
import { type OptionalComponent, optionalComponents } from "#model/events/run.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { isAboutLeaders, small } from "#harness/generate/sizes.ts"

const collector = "garbage-collector-controller"
/** The optional components that act on an operation's objects, by its type or topic. The first match counts. */
const needs: ReadonlyArray<readonly [RegExp, ReadonlyArray<OptionalComponent>]> = [
  [/\.underBudget$/, optionalComponents],
  [/^(api|pod|pods|manifest|source|settings|reader|account|etcd)\./, []],
  [/^(replicaSet\.(create|scale|update)|node\.(cordon|uncordon|drain|label|avoid|taint))$/, []],
  [/^(replicaSet|dependent|node|nodes|statefulSet|daemonSet|claim|writer|volumes|any)\./, [collector]],
  [/^(job|cronJob)\./, ["job-controller", "ttl-after-finished-controller", collector]],
  [/^(deployment|autoscaler|load)\./, ["deployment-controller", collector]],
  [/^(service|slice|traffic)\./, ["endpointslice-controller", "kube-proxy", collector]],
  [/^namespace\./, ["namespace-controller", collector]],
  [/^device\./, ["deployment-controller", "job-controller", collector]],
  [/^budget\./, ["disruption-controller"]],
  [/^(quota|range)\./, ["resourcequota-controller"]]
]

/** The components that these types of operations leave idle. A type that `needs` does not list keeps them all. */
export const idleComponents = (types: ReadonlyArray<string>, { cloud }: Topology): ReadonlyArray<OptionalComponent> => {
  const needed = new Set(
    types.flatMap((type) => needs.find(([pattern]) => pattern.test(type))?.[1] ?? optionalComponents)
  )
  // A cloud deletes Nodes, which own their Leases and mirror pods.
  if (cloud !== undefined) needed.add(collector)
  return optionalComponents.filter((component) => !needed.has(component))
}

/** Disables the components that would have nothing to do. */
export const withoutIdleComponents = (input: RunInput): RunInput => {
  const types = input.operations.map((operation) =>
    operation.type === "api.session" ? operation.topic : operation.type
  )
  const disabled = idleComponents(types, input.topology)
  if (disabled.length === 0) return input
  const topology = { ...input.topology, disabled }
  return { ...input, topology, faults: validFaults(input.faults, topology) }
}

/** Turns off the elections of single instances. A trigger on an acquisition becomes one on the start of work. */
export const withoutElections = (input: RunInput): RunInput => {
  const { controllerManagers, schedulers } = input.topology
  if (controllerManagers > 1 && schedulers > 1) return input
  const retargeted = (fault: Fault): Fault => {
    const { upon } = fault
    const event =
      upon?.event !== "elector.acquired"
        ? undefined
        : schedulers === 1 && upon.actor.startsWith("scheduler")
          ? "schedulerProcess.led"
          : controllerManagers === 1 && upon.actor.startsWith("controller-manager")
            ? "controllerManager.led"
            : undefined
    return event === undefined ? fault : { ...fault, upon: { ...upon!, event } }
  }
  return { ...input, topology: { ...input.topology, leaderElect: false }, faults: input.faults.map(retargeted) }
}

const electingShare = 0.1 // ASSUMED: a single instance that loses its Lease restarts, which is worth testing too.

export const trimmed = (input: RunInput): RunInput => {
  const on = new Set(input.swarm)
  const elects = isAboutLeaders(on) || new Chance(input.seed).stream("generators/elects", "").unit() < electingShare
  const kept = elects ? input : withoutElections(input)
  return { ...(on.has(small) ? withoutIdleComponents(kept) : kept), endsEarly: true }
}
