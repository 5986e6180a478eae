/**
 * Most of a run repeats the deployment, so disruptions of independent workloads share one. A shared run is harsher than
 * each of its disruptions, and no workload is hit by two of them. It counts only if nothing goes wrong in it; otherwise
 * each disruption runs alone, so that a finding has one cause.
 */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { selects } from "#model/objects/label-selector.ts"
import { templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import type { Plan, Trial } from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { selectedBy } from "#harness/manifests/application/selectors.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

type Placement = Outcome["placement"]

export interface Sharing {
  /** What is run. The loss of a zone is itself one of the disruptions. */
  readonly run: Trial
  /** The other disruptions that it stands for. */
  readonly covers: ReadonlyArray<Trial>
}

/** Every node, or every request or write, matters to such an object. */
const spanningKinds = /^(?:DaemonSet|Ingress|APIService|ResourceQuota)$|Route$|WebhookConfiguration$/
/** The fields with which one pod depends on others, or on their places. */
const podDependencies = /(?:start|ready)-needs|"podAffinity"|"podAntiAffinity":\{[^]*"required|DoNotSchedule/

/** True if the object lets a disruption of one node reach a workload on another. */
const couples = (object: ScriptObject, all: ReadonlyArray<ScriptObject>): boolean => {
  if (object.kind === "Service") return ["NodePort", "LoadBalancer"].includes(String(fieldOf(object, "spec.type")))
  if (object.kind === "PodDisruptionBudget") {
    return selectedBy(object, fieldOf(object, "spec.selector") as Parameters<typeof selects>[0], all).length > 1
  }
  return spanningKinds.test(object.kind) || podDependencies.test(JSON.stringify(templateOf(object) ?? {}))
}

const areIndependent = ({ objects, topology }: Application): boolean =>
  !podDependencies.test(JSON.stringify(topology.programs ?? [])) && !objects.some((object) => couples(object, objects))

const nodeOf = ({ steps: [first] }: Trial): string => (first !== undefined && "node" in first ? first.node : "")

/** True if no workload and no Service has pods on two of the nodes. */
const hitsEachOnce = (nodes: ReadonlyArray<string>, placement: Placement): boolean =>
  placement.every((placed) => nodes.filter((node) => placed.nodes.includes(node)).length <= 1)

/** The nodes whose pods stay stuck when the node is lost, so that a shared run would never count. */
const nodesWithState = ({ objects }: Application, placement: Placement): ReadonlyArray<string> => {
  const hasState = (object: ScriptObject): boolean =>
    object.kind === "StatefulSet" ||
    valuesAt(templateOf(object)?.template, "spec.volumes.persistentVolumeClaim").length > 0
  const subjects = new Set(objects.filter(hasState).map(subjectOf))
  return placement.filter(({ subject }) => subjects.has(subject)).flatMap(({ nodes }) => nodes)
}

const joint = (covers: ReadonlyArray<Trial>): Sharing => {
  const { condition, seed } = covers[0]!
  const nodes = covers.map(nodeOf)
  // Drains take turns, and a pod that moved to the next node would be evicted twice.
  const avoided = condition === "drain" ? nodes.map((node): Step => ({ type: "avoid", node })) : []
  const steps: ReadonlyArray<Step> = [...avoided, ...covers.map((trial) => trial.steps[0]!), { type: "settle" }]
  return { run: { condition, name: [covers[0]!.name, ...nodes.slice(1)].join("-"), steps, seed }, covers }
}

/** A group has at most one node of a zone, and one node more than the largest zone, as the default cluster can lose. */
const jointRuns = (
  trials: ReadonlyArray<Trial>,
  { topology }: Application,
  placement: Placement
): ReadonlyArray<Sharing> => {
  const zones = [...Map.groupBy(topology.workers, ({ zone }) => zone).values()].map((all) =>
    all.map(({ name }) => name)
  )
  const size_max = Math.max(...zones.map(({ length }) => length)) + 1
  const fit = (nodes: ReadonlyArray<string>): boolean =>
    nodes.length <= size_max &&
    hitsEachOnce(nodes, placement) &&
    zones.every((zone) => zone.filter((node) => nodes.includes(node)).length <= Math.min(1, zone.length - 1))
  const groups: Array<Array<Trial>> = []
  for (const trial of trials) {
    const group = groups.find((others) => fit([...others, trial].map(nodeOf)))
    if (group === undefined) groups.push([trial])
    else group.push(trial)
  }
  return groups.filter(({ length }) => length > 1).map(joint)
}

/** The loss of a zone is the loss of each of its nodes. */
const zoneRun = (
  run: Trial,
  losses: ReadonlyArray<Trial>,
  { topology }: Application,
  placement: Placement
): Sharing => {
  const [step] = run.steps
  const isLost = (zone: string | undefined): boolean => step?.type === "loseZone" && zone === step.zone
  const initial = topology.workers.filter(({ zone }) => isLost(zone)).map(({ name }) => name)
  const used = placement.flatMap((placed) => placed.nodes.filter((_, index) => isLost(placed.zones[index])))
  const nodes = [...new Set([...initial, ...used])]
  return { run, covers: hitsEachOnce(nodes, placement) ? losses.filter((loss) => nodes.includes(nodeOf(loss))) : [] }
}

export const sharingsOf = (trials: ReadonlyArray<Trial>, placement: Placement, plan: Plan): ReadonlyArray<Sharing> => {
  const { application, requirements } = plan
  if (plan.sharesRuns !== true || !areIndependent(application)) return []
  // A requirement is decided by a run of exactly its disruption.
  const under = (condition: Trial["condition"]): ReadonlyArray<Trial> =>
    requirements.some((one) => one.under === condition) ? [] : trials.filter((trial) => trial.condition === condition)
  const stateful = nodesWithState(application, placement)
  const losses = under("node")
    .filter(nodeOf)
    .filter((trial) => !stateful.includes(nodeOf(trial)))
  const ofZones = under("zone").map((run) => zoneRun(run, losses, application, placement))
  const otherLosses = losses.filter((trial) => !ofZones.some(({ covers }) => covers.includes(trial)))
  return [
    ...ofZones.filter(({ covers }) => covers.length > 0),
    ...jointRuns(under("drain").filter(nodeOf), application, placement),
    ...jointRuns(otherLosses, application, placement)
  ]
}

/** True if a shared run with this outcome stands for its disruptions. */
export const isUneventful = ({ isStopped, replicas, undecided, violations }: Outcome): boolean =>
  !isStopped && violations.length === 0 && undecided.length === 0 && !replicas.some(([, { isStuck }]) => isStuck)
