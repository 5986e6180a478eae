/** The scopes in which one of the user's workloads is searched. Each installs it, and then makes one change. */
import { propertiesOf, propertiesWithoutRollout } from "#model/composition.ts"
import * as changes from "#model/composition/changes.ts"
import { moversFor } from "#model/composition/movers.ts"
import * as properties from "#model/composition/properties.ts"
import type { Stored } from "#model/composition/requests.ts"
import type { Changes, Moment, RuleProperty, RuleScope } from "#model/composition/scope.ts"
import { currentOf, desiredCountOn, unavailableAllowed, type Workload } from "#model/composition/workloads.ts"
import type { RequirementName, Step } from "#model/events/steps.ts"
import type { Condition, Requirements } from "#harness/manifests/application/flags.ts"
import type { Group } from "#harness/model-check/workloads/groups.ts"

export interface WorkloadScope {
  readonly change: "rollout" | "upgrade" | "scaling" | "drain" | "loss of a node"
  readonly scope: RuleScope
  /** What a run must require in order to show the scope's violations. */
  readonly requires: ReadonlyArray<RequirementName>
  /** The number of pods that must stay ready, if the scope says so. */
  readonly least?: number
  /** Each makes the change in a run that is not steered. */
  readonly examples: ReadonlyArray<Step>
  /** The objects that the change brings. */
  readonly laterObjects: ReadonlyArray<Stored>
}

export interface Demands {
  readonly requirements: Requirements
  /** The user's expectations. */
  readonly expected: ReadonlyArray<RuleProperty>
  /** The kinds that they read, and the further objects that they are about. */
  readonly kinds: ReadonlyArray<string>
  readonly objects: ReadonlyArray<Stored>
}

interface Sketch extends Pick<WorkloadScope, "change" | "examples" | "least"> {
  readonly laterObjects?: ReadonlyArray<Stored>
  readonly condition: Condition | undefined
  readonly sequence: ReadonlyArray<Changes>
  readonly own: ReadonlyArray<RuleProperty>
}

/** The requirements that the search can decide, and under which conditions. */
export const isSearchable = ({ name, under }: Requirements[number]): boolean =>
  (name === "recovers" && under === "node") || (name === "available" && ["rollout", "upgrade", "node"].includes(under))

const scopeOf = (
  group: Group,
  demands: Demands,
  { change, condition, examples, laterObjects = [], least, own, sequence }: Sketch
): WorkloadScope => {
  const workload = group.workloads[0]!
  const [first, ...later] = sequence
  const installed = group.workloads.filter((member) => group.added?.includes(member) !== true)
  const objects = [...group.nodes, ...installed, ...demands.objects]
  const requires = demands.requirements
    .filter((requirement) => requirement.under === condition && isSearchable(requirement))
    .map(({ name }) => name)
  const required = requires.map((name) =>
    (name === "recovers" ? properties.recovers : properties.keepsAReplica)(workload)
  )
  const scope = {
    name: `${group.subject}, ${change}`,
    says: `the ${change} of ${group.subject}`,
    objects,
    movers: moversFor([...objects, ...laterObjects], {
      statuses: demands.kinds,
      losesMachines: condition === "node",
      drainsNodes: change === "drain",
      spreadsByDefault: true
    }),
    sequences: [[changes.onceComplete(installed, first!), ...later]],
    properties: [
      ...own,
      ...(least === undefined ? [] : [properties.staysAvailable(workload, () => least)]),
      ...required,
      ...demands.expected
    ]
  }
  return { change, scope, requires, examples, laterObjects, ...(least !== undefined && { least }) }
}

const spreadOf = (workload: Workload): ReadonlyArray<RuleProperty> =>
  (workload.spec.template.spec.topologySpreadConstraints ?? []).length > 0 ? [properties.endsSpread(workload)] : []

const leastOf = ({ nodes }: Group, workload: Workload): number =>
  desiredCountOn(nodes, workload) - unavailableAllowed(nodes, workload)

export const rolloutOf = (group: Group, demands: Demands): WorkloadScope => {
  const workload = group.workloads[0]!
  return scopeOf(group, demands, {
    change: "rollout",
    condition: "rollout",
    sequence: [changes.restart(workload)],
    examples: [{ type: "restart", target: changes.targetOf(workload) }],
    least: leastOf(group, workload),
    own: [...propertiesOf(workload), ...spreadOf(workload)]
  })
}

/** For a property of a workload that the change creates. */
const afterChange = (property: RuleProperty): RuleProperty => {
  if (property.kind !== "always" && property.kind !== "eventually") return property
  const { applies = () => true } = property
  return { ...property, applies: (moment: Moment) => moment.done[0]! > 0 && applies(moment) }
}

/** `next` has the new versions of the group's workloads, and `step` applies them in a run. */
export const upgradeOf = (group: Group, demands: Demands, next: ReadonlyArray<Workload>, step: Step): WorkloadScope => {
  const workload = group.workloads[0]!
  const upgrade: Changes = ({ objects }) => {
    const requests = next.map((version) => {
      const target: Workload | undefined = currentOf(objects, version)
      if (target === undefined) return { verb: "create", target: version } as const
      return { verb: "update", target, object: { ...target, spec: version.spec } as Workload } as const
    })
    return [{ says: "apply the new version", requests, step }]
  }
  const fewest = Math.min(...[workload, next[0]!].map((version) => desiredCountOn(group.nodes, version)))
  const isAdded = group.added?.includes(workload) === true
  const own = [...propertiesOf(workload), ...spreadOf(next[0]!)]
  return scopeOf(group, demands, {
    change: "upgrade",
    condition: "upgrade",
    sequence: [upgrade],
    // The upgrade is simulated once for all workloads.
    examples: [],
    laterObjects: next,
    ...(!isAdded && { least: fewest - unavailableAllowed(group.nodes, next[0]!) }),
    own: isAdded ? own.map(afterChange) : own
  })
}

export const scalingOf = (group: Group, demands: Demands, sizes: ReadonlyArray<number>): WorkloadScope => {
  const workload = group.workloads[0]!
  return scopeOf(group, demands, {
    change: "scaling",
    condition: undefined,
    sequence: [changes.anyOf(...sizes.map((size) => changes.scale(workload, size)))],
    examples: sizes.map((replicas) => ({ type: "scale", target: changes.targetOf(workload), replicas })),
    least: Math.min(desiredCountOn(group.nodes, workload), ...sizes),
    own: [...propertiesWithoutRollout(workload), ...spreadOf(workload)]
  })
}

const firstNodeOf = ({ pods }: Group): ReadonlyArray<string> =>
  pods.slice(0, 1).flatMap(({ spec }) => spec.nodeName ?? [])

/** `demands` has the PDBs. The node stays cordoned, so a replacement need not find another. */
export const drainOf = (group: Group, demands: Demands): WorkloadScope =>
  scopeOf(
    group,
    { ...demands, expected: demands.expected.filter(({ kind }) => kind !== "eventually") },
    {
      change: "drain",
      condition: "drain",
      sequence: [changes.drain],
      examples: firstNodeOf(group).map((node) => ({ type: "drain", node })),
      own: [properties.drainFinishes, properties.noOvercommit]
    }
  )

export const nodeLossOf = (group: Group, demands: Demands): WorkloadScope =>
  scopeOf(group, demands, {
    change: "loss of a node",
    condition: "node",
    sequence: [changes.loseMachine, changes.onceQuiescent(changes.restoreMachine)],
    // The search lacks a node that returns before its pods are evicted, so the simulator plays that too.
    examples: firstNodeOf(group).flatMap((node): ReadonlyArray<Step> => [
      { type: "loseNode", node },
      { type: "loseNode", node, for_ms: 60_000 }
    ]),
    own: propertiesWithoutRollout(group.workloads[0]!)
  })
