/** The runs of a forecast: the upgrade of the nodes in some orders, and the other disruptions. */
import { belongsToNode } from "#model/events/snapshot.ts"
import type { ScriptObject, Step, StepOf } from "#model/events/steps.ts"
import { isKind, keyOf } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { parseLabelSelector } from "#model/objects/selector-text.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { worstPlaces } from "#harness/modes/manifests/disruptions.ts"
import type { Condition, FaultBudget, Requirements } from "#harness/manifests/application/flags.ts"
import { targetOf } from "#harness/manifests/application/objects.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import { isUpgradable } from "#harness/run/script/replace-nodes.ts"

export interface Settings {
  readonly surge: number
  readonly parallel: number
  /** The name of a platform, or "auto". */
  readonly platform?: string | undefined
  /** A label selector. Only the nodes that match it are upgraded. */
  readonly selector?: string | undefined
  /** The names of nodes that are upgraded before the others, in this order. */
  readonly order?: ReadonlyArray<string> | undefined
  /** The nodes that do not show whether the upgrade adds a node. With any, it is played without one too. */
  readonly assumedFor?: ReadonlyArray<string>
  /** The number of orders of the nodes, besides that of their names. */
  readonly orders: number
  readonly seed: number
  /** Undefined without --faults. */
  readonly faults: FaultBudget | undefined
  readonly requirements: Requirements
}

export interface Disruption {
  /** For the names of files. */
  readonly name: string
  /** As "the loss of zone-a". */
  readonly title: string
  /** The values of --expect that mean it. */
  readonly conditions: ReadonlyArray<Condition>
  readonly isUpgrade: boolean
  /** True for the upgrade without a surge node, where that is only one of two possibilities. */
  readonly isAlternative?: true
  /** For that upgrade: the nodes whose procedure is open. */
  readonly assumedFor?: ReadonlyArray<string>
  readonly input: RunInput
}

const minute_ms = 60_000
const deadline_ms = 120 * minute_ms
/** Longer than a node's grace period and the default toleration together. */
const eviction_ms = 7 * minute_ms
const evictionPerNode_ms = 10_000 // --node-eviction-rate
/** An upgrade loses no node, so rare heartbeats change nothing but its cost. */
const rareHeartbeat_s = 60
const quiet: Step = { type: "settle", untilQuiet: true }

export const inputOf = (
  { manifests, topology }: LoadedSnapshot,
  steps: ReadonlyArray<Step>,
  seed: number
): RunInput => ({
  seed,
  topology: steps.some(({ type }) => type === "replaceNodes")
    ? { ...topology, nodeHeartbeat_s: rareHeartbeat_s }
    : topology,
  swarm: [],
  operations: [],
  faults: [],
  choices: [],
  safety_ms: 2 * (topology.workers.length + steps.length + 2) * deadline_ms,
  core_ms: 0,
  healed_ms: 0,
  script: { objects: manifests.map(({ object }) => object), steps, deadline_ms }
})

const isControlPlane = ({ metadata: { labels = {} } }: Node): boolean =>
  "node-role.kubernetes.io/control-plane" in labels || "node-role.kubernetes.io/master" in labels

const isCordoned = ({ spec }: Node): boolean => spec.unschedulable === true

/** Sorted by name. */
export const upgradedNodes = (
  { topology }: LoadedSnapshot,
  { selector = "" }: Pick<Settings, "selector">
): ReadonlyArray<Node> =>
  topology.snapshot.objects
    .filter((object) => isKind(object, "Node"))
    .filter((node) => isUpgradable(node) && parseLabelSelector(selector)(node.metadata.labels ?? {}))
    .toSorted((a, b) => keyOf(a).localeCompare(keyOf(b), "en", { numeric: true }))

/** By name, then the reverse, then at random. The control plane always comes first, and then the cordoned nodes. */
const ordered = (nodes: ReadonlyArray<Node>, index: number, seed: number): ReadonlyArray<string> => {
  const random = new Random(seed, `order ${index}`)
  const ranks = new Map(nodes.map((node, i) => [node, index === 0 ? i : index === 1 ? -i : random.below(2 ** 30)]))
  return nodes
    .toSorted(
      (a, b) =>
        Number(isControlPlane(b)) - Number(isControlPlane(a)) ||
        Number(isCordoned(b)) - Number(isCordoned(a)) ||
        ranks.get(a)! - ranks.get(b)!
    )
    .map(keyOf)
}

/** Few nodes, among which each workload has the one that holds the most of its pods. */
const worstNodes = ({ topology }: LoadedSnapshot, nodes: ReadonlyArray<string>): ReadonlyArray<string> => {
  const pods = topology.snapshot.objects
    .filter((object) => isKind(object, "Pod"))
    .filter((pod) => isActive(pod) && !belongsToNode(pod) && nodes.includes(pod.spec.nodeName ?? ""))
  const byOwner = Map.groupBy(pods, ({ metadata }) => metadata.ownerReferences?.[0]?.uid ?? metadata.uid)
  return worstPlaces(
    [...byOwner.values()].map((own) => own.map(({ spec }) => spec.nodeName!)),
    nodes
  )
}

const rollouts = ({ topology }: LoadedSnapshot): ReadonlyArray<Step> =>
  topology.snapshot.objects
    .filter(({ kind }) => ["Deployment", "StatefulSet", "DaemonSet"].includes(kind))
    .filter((workload) => Reflect.get(workload, "spec").paused !== true)
    .map((workload) => ({ type: "restart", target: targetOf(workload as unknown as ScriptObject) }))

const refuseUnplayable = (requirements: Requirements): void => {
  for (const { isNamed, name, under } of requirements) {
    if (name === "no-failed-requests") {
      throw new BadInput({ message: `--expect ${name}: a snapshot does not show its programs, so no request is sent` })
    }
    if (isNamed && ["reapply", "rollback", "mixed"].includes(under)) {
      throw new BadInput({ message: `--expect ${name}:${under} needs manifests, and the input is a snapshot` })
    }
  }
}

/** Throws BadInput. */
export const disruptionsOf = (loaded: LoadedSnapshot, settings: Settings): ReadonlyArray<Disruption> => {
  const { assumedFor = [], faults, order = [], orders, parallel, platform, requirements, seed, surge } = settings
  refuseUnplayable(requirements)
  const nodes = upgradedNodes(loaded, {}).filter(({ status }) => hasCondition(status, "Ready"))
  const upgrade = (index: number): StepOf<"replaceNodes"> => ({
    type: "replaceNodes",
    nodes: [...new Set([...order, ...ordered(upgradedNodes(loaded, settings), index, seed)])],
    ...(platform !== undefined && { platform }),
    surge,
    parallel,
    force: true
  })
  const upgrades = Array.from({ length: 1 + orders }, (_, index): Disruption => ({
    name: index === 0 ? "upgrade" : `upgrade-${index + 1}`,
    title: "the upgrade",
    conditions: ["upgrade", "drain"],
    isUpgrade: true,
    input: inputOf(loaded, [upgrade(index)], seed + index)
  }))
  const other = (name: string, title: string, conditions: ReadonlyArray<Condition>, ...steps: ReadonlyArray<Step>) => ({
    name,
    title,
    conditions,
    isUpgrade: false,
    input: inputOf(loaded, [...steps, quiet], seed)
  })
  const evictions = (count: number): Step => ({ type: "advance", by_ms: eviction_ms + count * evictionPerNode_ms })
  const isRequired = (condition: Condition): boolean =>
    requirements.some(({ isNamed, name, under }) => under === condition && (isNamed || name === "recovers"))
  const has = (fault: FaultBudget["classes"][number]): boolean =>
    faults?.classes.includes(fault) ?? fault === "lose-zone"
  const onWorstNodes = (isWanted: boolean, make: (node: string) => Disruption): ReadonlyArray<Disruption> =>
    isWanted ? worstNodes(loaded, nodes.map(keyOf)).map(make) : []

  const zones = Map.groupBy(nodes, ({ metadata }) => metadata.labels?.[zoneLabel] ?? "")
  zones.delete("")
  const ofZones = [...zones].map(([zone, own]) =>
    other(`lost-${zone}`, `the loss of zone ${zone}`, ["zone"], { type: "loseZone", zone }, evictions(own.length))
  )
  const outage: Step = { type: "loseControlPlane", for_ms: eviction_ms }
  const inPlace = other("in-place", "an upgrade without a surge node", [], { ...upgrade(0), surge: 0 })
  const optional: ReadonlyArray<Disruption | false> = [
    has("control-plane") && other("control-plane", "an outage of the control plane", [], outage, evictions(0)),
    has("registry") && other("registry", "an upgrade without the registry", [], { type: "loseRegistry" }, upgrade(0)),
    isRequired("rollout") && other("rollout", "a rollout", ["rollout"], ...rollouts(loaded)),
    isRequired("restart") && other("restart", "a restart of all pods", ["restart"], { type: "restartAll" })
  ]
  return [
    ...upgrades,
    ...(assumedFor.length === 0 ? [] : [{ ...inPlace, isAlternative: true, assumedFor } as const]),
    ...(has("lose-zone") && zones.size > 1 ? ofZones.toSorted((a, b) => a.name.localeCompare(b.name)) : []),
    ...onWorstNodes(has("lose-node") || isRequired("node"), (node) =>
      other(`lost-${node}`, `the loss of node ${node}`, ["node"], { type: "loseNode", node }, evictions(1))
    ),
    ...onWorstNodes(has("partition"), (node) =>
      other(`partition-${node}`, `a partition of ${node}`, [], { type: "partition", node }, evictions(1))
    ),
    ...onWorstNodes(has("kill-containers"), (node) =>
      other(`killed-${node}`, `a kill of the containers on ${node}`, [], { type: "killContainers", node })
    ),
    ...optional.filter((disruption) => disruption !== false)
  ]
}
