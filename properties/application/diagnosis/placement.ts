/** Why a pod has no node. A remedy that changes the pod is given only if the scheduler's filters accept the result. */
import { controllerOf } from "#model/controller.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { hasDefaultScheduler, isTolerated, toleratesCordon } from "#model/scheduler/fit.ts"
import { Cluster, isGated, isPlaced, onNode } from "#model/scheduler/view.ts"
import { diagnoseDeviceClaims, diagnoseVolumeClaims } from "#properties/application/diagnosis/claims.ts"
import type { Barrier, Change, Situation } from "#properties/application/diagnosis/constraint.ts"
import { constraints } from "#properties/application/diagnosis/constraints.ts"
import { blame, patchOf, podSpecOf, podSpecPatch, sourceOf } from "#properties/application/diagnosis/templates.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { Diagnosis, Remedy } from "#properties/framework/diagnosis.ts"
import { refOf } from "#properties/framework/object-ref.ts"

/** Bounds on the work for one diagnosis. */
const changes_max = 4
const triedReplicas_max = 30
const triedNodes_max = 3
const triedRivals_max = 20

const clusterOf = (pods: ReadonlyArray<Pod>, state: ApplicationState, nodes = state.all("nodes")): Cluster => {
  const byNode = Map.groupBy(pods, ({ spec }) => spec.nodeName ?? "")
  const byName = new Map(nodes.map((node) => [node.metadata.name, node]))
  return new Cluster({
    namespaces: { named: (name) => state.get("namespaces", "", name) },
    nodes: { all: () => nodes, named: (name) => byName.get(name) },
    pods: { all: () => pods, by: (_, name) => byNode.get(name) ?? [] }
  })
}

const isOfCondition = ({ key }: { readonly key: string }): boolean => key.startsWith("node.kubernetes.io/")

/** False for a node that is cordoned, lost or unhealthy, unless the pod tolerates that. */
const takesPod = (node: Node, pod: Pod, state: ApplicationState): boolean => {
  if (state.isLost(node.metadata.name) || (node.spec.unschedulable === true && !toleratesCordon(pod))) return false
  return isTolerated(pod, { ...node, spec: { taints: node.spec.taints?.filter(isOfCondition) ?? [] } })
}

const recovered = (node: Node): Node => {
  const taints = (node.spec.taints ?? []).filter((taint) => !isOfCondition(taint))
  return { ...node, spec: { ...node.spec, unschedulable: false, taints } }
}

interface Narrowed {
  /** The nodes that pass all constraints, or else those that reached the constraint that rejects them all. */
  readonly nodes: ReadonlyArray<Node>
  readonly rejectedBy?: (typeof constraints)[number]
}

const narrowed = (situation: Situation, candidates: ReadonlyArray<Node>): Narrowed => {
  let nodes = candidates
  for (const constraint of constraints) {
    if (constraint.needsAllPods === true && !situation.state.covers("pods")) continue
    const allowed = nodes.filter(constraint.allows(situation))
    if (allowed.length === 0) return { nodes, rejectedBy: constraint }
    nodes = allowed
  }
  return { nodes }
}

const changed = (spec: PodSpec, changes: ReadonlyArray<Change>): PodSpec =>
  changes.reduce((current, { apply }) => ({ ...current, ...apply(current) }), spec)

class Placement {
  readonly #state: ApplicationState
  readonly #pod: Pod
  readonly #source: ApiObject
  /** The active pods that come from the same object, including this one. */
  readonly #replicas: ReadonlySet<Pod>
  readonly #placed: ReadonlyArray<Pod>
  readonly #nodes: ReadonlyArray<Node>

  constructor(pod: Pod, state: ApplicationState) {
    this.#state = state
    this.#pod = pod
    this.#source = sourceOf(pod, state)
    this.#replicas = new Set([pod, ...state.podsOf(this.#source).filter(isActive)])
    this.#placed = state.all("pods").filter(isPlaced)
    this.#nodes = state.all("nodes").filter((node) => takesPod(node, pod, state))
  }

  /** The replicas without a node, and those that a StatefulSet has yet to create. A daemon has its own node. */
  get #count(): number {
    const source = this.#source
    if (isKind(source, "DaemonSet")) return 1
    const placed = [...this.#replicas].filter(isPlaced).length
    const desired = isKind(source, "StatefulSet") ? source.spec.replicas : 0
    return Math.max(this.#replicas.size, desired, placed + 1) - placed
  }

  #situation(pod: Pod, placed: ReadonlyArray<Pod>, count: number): Situation {
    return { pod, count, cluster: clusterOf(placed, this.#state), state: this.#state }
  }

  #fitsWithout(rival: Pod, nodes: ReadonlyArray<Node>): boolean {
    const others = this.#placed.filter((other) => other !== rival)
    return narrowed(this.#situation(this.#pod, others, 1), nodes).rejectedBy === undefined
  }

  /** Changes all replicas, and places those without a node one after another. Undefined if each finds a node. */
  #barrierAfter(changes: ReadonlyArray<Change>): Barrier | undefined {
    const change = (pod: Pod): Pod => ({ ...pod, spec: changed(pod.spec, changes) as Pod["spec"] })
    const placed = this.#placed.map((other) => (this.#replicas.has(other) ? change(other) : other))
    const count = this.#count
    let pod = change(this.#pod)
    for (let index = 0; index < Math.min(count, triedReplicas_max); index++) {
      const situation = this.#situation(pod, [...placed], count - index)
      const { nodes, rejectedBy } = narrowed(situation, this.#nodes)
      if (rejectedBy !== undefined) return rejectedBy.explain(situation, nodes)
      placed.push(onNode(pod, nodes[0]!.metadata.name))
      // Each further replica of a StatefulSet has claims of its own.
      if (isKind(this.#source, "StatefulSet")) pod = { ...pod, spec: { ...pod.spec, volumes: [] } }
    }
    return undefined
  }

  /**
   * The changes with which all replicas get a node. A change may only uncover the next barrier: a pod that no longer
   * selects a missing label can still lack room. Then the changes for that barrier are tried on top of it.
   */
  #sufficientChanges(barrier: Barrier, earlier: ReadonlyArray<Change> = []): ReadonlyArray<Change> | undefined {
    const template = changed(podSpecOf(this.#source)!, earlier)
    // Admission may have added the field to the pod, and then no change of the template removes it.
    const effective = barrier.changes.filter((change) => patchOf(template, changed(template, [change])).length > 0)
    const tried = effective.map((change) => [...earlier, change])
    const results = tried.map((changes) => ({ changes, next: this.#barrierAfter(changes) }))
    const sufficient = results.find(({ next }) => next === undefined)
    if (sufficient !== undefined || earlier.length + 1 >= changes_max) return sufficient?.changes
    const last = results.at(-1)
    return last && this.#sufficientChanges(last.next!, last.changes)
  }

  /** A rollout that may remove no old pod is stuck if the new pod needs the place of one, whichever is removed. */
  #rolloutRemedy(): Remedy | undefined {
    const source = this.#source
    if (!isKind(source, "Deployment") || source.spec.strategy.type !== "RollingUpdate") return undefined
    const isOld = (other: Pod): boolean => controllerOf(other)?.uid !== controllerOf(this.#pod)?.uid
    const old = [...this.#replicas].filter((other) => isPlaced(other) && isOld(other)).slice(0, triedRivals_max)
    if (maxUnavailableOf(source) > 0 || old.length === 0) return undefined
    if (!old.every((rival) => this.#fitsWithout(rival, this.#nodes))) return undefined
    const { strategy } = source.spec
    const relaxed = { ...strategy, rollingUpdate: { ...strategy.rollingUpdate, maxUnavailable: 1 } }
    return {
      says: "Set maxUnavailable: 1 in the Deployment's strategy, so that an old pod makes room.",
      patch: patchOf(source, { ...source, spec: { ...source.spec, strategy: relaxed } })
    }
  }

  #remedy(barrier: Barrier): Remedy {
    const sentence = (text: string): string => `${text[0]!.toUpperCase()}${text.slice(1)}.`
    // Pods that the input lacks may take the room that a change counts on.
    if (!this.#state.covers("pods")) return { says: sentence(barrier.otherwise) }
    const ofRollout = this.#rolloutRemedy()
    if (ofRollout !== undefined) return ofRollout
    const changes = this.#sufficientChanges(barrier)
    if (changes === undefined) return { says: sentence(barrier.otherwise) }
    return {
      says: sentence(changes.map(({ says }) => says).join(", and ")),
      patch: podSpecPatch(this.#source, changed(podSpecOf(this.#source)!, changes))
    }
  }

  /** The nodes that would take the pod if they were uncordoned and healthy. */
  #recoveringNodes(): ReadonlyArray<Node> {
    const state = this.#state
    const unavailable = state.all("nodes").filter((node) => !takesPod(node, this.#pod, state))
    if (unavailable.length === 0) return []
    const cluster = clusterOf(this.#placed, state, state.all("nodes").map(recovered))
    const candidates = unavailable.map(({ metadata }) => cluster.node(metadata.name)!)
    const { nodes, rejectedBy } = narrowed({ pod: this.#pod, count: 1, cluster, state }, candidates)
    return rejectedBy === undefined ? nodes : []
  }

  /** A pod without which this one would fit. */
  #rivalOn(nodes: ReadonlyArray<Node>): Pod | undefined {
    const names = new Set(nodes.slice(0, triedNodes_max).map(({ metadata }) => metadata.name))
    const neighbours = this.#placed.filter(({ spec }) => names.has(spec.nodeName!))
    const ownFirst = neighbours.toSorted((a, b) => Number(this.#replicas.has(b)) - Number(this.#replicas.has(a)))
    return ownFirst.slice(0, triedRivals_max).find((rival) => this.#fitsWithout(rival, nodes))
  }

  diagnose(): Diagnosis | undefined {
    if (this.#nodes.length === 0) {
      const cause = { kind: "no-schedulable-node", says: "No node is schedulable." }
      const remedy = { says: "Add a node, or uncordon or repair one." }
      return { ...blame(this.#source, cause, undefined, remedy), waitsFor: this.#recoveringNodes().map(refOf) }
    }
    const situation = this.#situation(this.#pod, this.#placed, this.#count)
    const { nodes, rejectedBy } = narrowed(situation, this.#nodes)
    if (rejectedBy === undefined) return undefined
    const barrier = rejectedBy.explain(situation, nodes)
    const source = barrier.blamed === undefined ? this.#source : sourceOf(barrier.blamed, this.#state)
    const rival = this.#rivalOn(nodes)
    const awaited = [...this.#recoveringNodes(), ...(rival === undefined ? [] : [rival])]
    const cause = { kind: rejectedBy.kind, says: barrier.says }
    return { ...blame(source, cause, barrier.field, this.#remedy(barrier)), waitsFor: awaited.map(refOf) }
  }
}

/** Undefined if the rules allow the pod on some node, or if the input does not show the nodes. */
export const diagnosePlacement = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const source = sourceOf(pod, state)
  if (isGated(pod)) {
    const gates = pod.spec.schedulingGates!.map(({ name }) => name).join(", ")
    const says = `The scheduler does not attempt a pod that has a scheduling gate: ${gates}.`
    const remedy = { says: "Let the controller that added the gate remove it." }
    return blame(source, { kind: "scheduling-gate", says }, (spec) => spec.schedulingGates && "schedulingGates", remedy)
  }
  if (!hasDefaultScheduler(pod)) {
    const cause = { kind: "other-scheduler", says: `The pod names another scheduler: ${pod.spec.schedulerName}.` }
    return blame(source, cause, () => "schedulerName", { says: "Start that scheduler, or remove the schedulerName." })
  }
  const ofClaims = diagnoseDeviceClaims(pod, state) ?? diagnoseVolumeClaims(pod, state)
  if (ofClaims !== undefined || !state.covers("nodes")) return ofClaims
  return new Placement(pod, state).diagnose()
}
