/** Collects everything that a disruption does to the workloads of a cluster, each harm with its cause and a remedy. */
import { Struct } from "effect"
import { controllerOf } from "#model/controller.ts"
import type { EventOf, Line } from "#model/events.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import type { Step } from "#model/events/steps.ts"
import { isKind } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { drainBlockOf } from "#properties/application/forecast/drain-blocks.ts"
import { whyOverdue } from "#properties/application/forecast/drain-times.ts"
import { operatorBehind, throughOperator, unlessOperatorActs } from "#properties/application/forecast/operators.ts"
import { platformOf } from "#properties/application/forecast/platforms.ts"
import { forUpgrade } from "#properties/application/forecast/remedies.ts"
import { refusalOf, replacement } from "#properties/application/forecast/webhooks.ts"
import { keepsDataInEmptyDir, whyDown } from "#properties/application/forecast/outages.ts"
import { explanationOf, whyPinned, whyUnplaced, whyUnready } from "#properties/application/forecast/placement.ts"
import { budgetsOf } from "#properties/application/diagnosis/budgets.ts"
import { type Explanation, workloadOf } from "#properties/application/forecast/workloads.ts"
import { diagnoseWorkload } from "#properties/application/diagnosis/creation.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { committed } from "#properties/framework/history.ts"
import { isByKubectl } from "#properties/framework/history/clients.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { dataLossOf } from "#properties/application/forecast/data-loss.ts"

/** From the worst to the least. */
export const harmKinds = [
  /** A drain cannot finish. */
  "blocked",
  /** A drain takes longer than its platform allows. */
  "overdue",
  /** A pod has no node in the end. */
  "no-node",
  /** Replicas are missing in the end, for another reason. */
  "missing",
  /** The snapshot shows something that can stop the upgrade, and that no run can play. */
  "hazard",
  /** A pod without an owner is gone. */
  "lost",
  "data-lost",
  "job-failed",
  /** A workload has no ready replica, for `lasted_ms` or to the end. */
  "down",
  /** A drain evicts a replica while that of an earlier drain is still being replaced, and no budget prevents that. */
  "at-risk",
  /** A drain evicts one of several replicas, and no budget would keep it from evicting the others. */
  "unprotected",
  /** A pod has no node for a while. */
  "waited",
  /** A workload has fewer ready replicas for a while. */
  "fewer",
  "empty-dir"
] as const
export type HarmKind = (typeof harmKinds)[number]

export interface Harm extends Explanation {
  readonly kind: HarmKind
  /** As "Deployment shop/web". For a blocked drain, it is usually a PodDisruptionBudget. */
  readonly subject: string
  /** The workload, which is the subject except for a blocked drain. */
  readonly workload: string
  /** The first pod that it concerns. */
  readonly pod: string
  /** True if it concerns other workloads too, as a budget over several does. */
  isShared?: true
  /** The nodes whose drains have caused it. */
  readonly nodes: Array<string>
  /** When it first occurred. */
  readonly at_ms: number
  /** The longest time that it lasted. Absent if it had not ended. */
  lasted_ms?: number | undefined
  /** The workload's ready replicas before the disruption. */
  readonly replicas: number
  readonly isUnexplained?: true | undefined
}

interface Tracked {
  readonly ready: Set<string>
  readonly unplaced: Set<string>
  /** The sizes of the two sets when the disruption began. */
  before: { readonly ready: number; readonly unplaced: number }
  readonly open: Map<HarmKind, number>
  /** False for DaemonSets, static pods and Jobs, whose replicas come and go. */
  readonly keepsReplicas: boolean
  last: Pod
}

const timing = {
  what: "whether each replacement is ready before the next replica is evicted",
  check: "Only a budget makes a drain wait for that."
}
const addBudget = "Add a PodDisruptionBudget with maxUnavailable: 1."

const isDisruptive = ({ type }: Step): boolean => !["apply", "advance", "settle"].includes(type)
const isUnschedulable = (pod: Pod): boolean =>
  isActive(pod) && !pod.spec.nodeName && pod.status.conditions?.some(({ type }) => type === "PodScheduled") === true
const changesNodes = /^(?:machine\.(?:powerLost|poweredOff|reset|panicked|unitsStarted)|fault\.)/

export class Harms {
  readonly state = new ApplicationState()
  /** By kind and subject. */
  readonly #harms = new Map<string, Harm>()
  readonly #tracked = new Map<string, Tracked>()
  /** By the uid of a pod. Its owner may be removed before it. */
  readonly #workloads = new Map<string, string>()
  /** The pods that a step has deleted to get past a blocked drain. */
  readonly #forced = new Set<string>()
  /** The disruptive step, once one has begun. */
  #step: Step | undefined
  #draining: string | undefined
  /** The Node of the latest drain, which may be gone. */
  #drained: Node | undefined
  #drainBegan_ms = 0
  /** By node: the drains that have begun, and the last pod that has left each. */
  readonly #drains = new Map<string, { readonly began_ms: number; last?: Pod | undefined; isBlocked?: true }>()
  #at_ms = 0
  /** By workload: its pods without a node before the first manifest or remedy was applied. */
  #unplacedInSnapshot: ReadonlyMap<string, number> | undefined

  readonly #firstStep: number

  /** The steps before `firstStep` only prepare the cluster. */
  constructor(firstStep = 1) {
    this.#firstStep = firstStep
  }

  /** The number of workloads that had a ready replica when the disruption began. */
  get measured(): number {
    return [...this.#tracked.values()].filter(({ before }) => before.ready > 0).length
  }

  /** The harms so far. `finish` adds those that show only in the end. */
  get all(): ReadonlyArray<Harm> {
    return [...this.#harms.values()].toSorted((a, b) => harmKinds.indexOf(a.kind) - harmKinds.indexOf(b.kind))
  }

  find(kind: HarmKind, subject: string): Harm | undefined {
    return this.#harms.get(`${kind} ${subject}`)
  }

  /** The workload of the last pod that has left the node in its drain. */
  lastToLeave(node: string): string | undefined {
    const pod = this.#drains.get(node)?.last
    return pod && this.#workloadOf(pod)
  }

  onEvent(line: Line): void {
    const { event } = line
    this.#at_ms = line.at_ms
    if (this.#unplacedInSnapshot === undefined && isByKubectl(line)) {
      this.#unplacedInSnapshot = new Map(
        Array.from(this.#tracked, ([subject, { unplaced }]) => [subject, unplaced.size])
      )
    }
    this.state.onEvent(line)
    const pod = committed(line, "pods")
    if (pod !== undefined) this.#onPod(pod.object, pod.type === "object.deleted")
    else if (event.type === "step.began") this.#begin(event.step, Number(line.entity))
    else if (event.type === "step.progressed") this.#onProgress(event)
    else if (changesNodes.test(event.type)) for (const one of this.state.all("pods")) this.#onPod(one, false)
    else this.#onJob(line)
  }

  #begin(step: Step, number: number): void {
    if (number < this.#firstStep || !isDisruptive(step)) return
    if (this.#step === undefined) {
      for (const [subject, one] of this.#tracked) {
        const unplaced = this.#unplacedInSnapshot && (this.#unplacedInSnapshot.get(subject) ?? 0)
        one.before = { ready: one.ready.size, unplaced: Math.min(one.unplaced.size, unplaced ?? Infinity) }
      }
    }
    this.#step = step
  }

  #workloadOf(pod: Pod): string {
    const { uid } = pod.metadata
    if (!this.#workloads.has(uid)) this.#workloads.set(uid, workloadOf(pod, this.state))
    return this.#workloads.get(uid)!
  }

  /** The first occurrence explains all. */
  #add(kind: HarmKind, pod: Pod, explain: () => Explanation & Partial<Harm>, subject = this.#workloadOf(pod)): Harm {
    const workload = this.#workloadOf(pod)
    const replicas = this.#tracked.get(workload)?.before.ready ?? 0
    const about = { kind, subject, workload, pod: pod.metadata.name, nodes: [], at_ms: this.#at_ms, replicas }
    const harm: Harm = this.find(kind, subject) ?? { ...about, ...this.#adapted(explain(), pod) }
    this.#harms.set(`${kind} ${subject}`, harm)
    if (harm.workload !== workload) harm.isShared = true
    const node = this.#draining === undefined ? undefined : this.#drainedNodeOf(pod)
    if (node !== undefined && !harm.nodes.includes(node)) harm.nodes.push(node)
    return harm
  }

  #adapted<E extends Explanation>(explanation: E, pod: Pod): E {
    const step = this.#step
    if (step?.type !== "replaceNodes") return explanation
    return forUpgrade(explanation, pod, this.state, { node: this.#drained, step })
  }

  #drainedNodeOf({ spec: { nodeName = "" } }: Pod): string | undefined {
    return this.#step?.type === "replaceNodes" && this.#step.nodes.includes(nodeName) ? nodeName : this.#draining
  }

  /** Opens or closes a harm that lasts. */
  #during(kind: HarmKind, isPresent: boolean, tracked: Tracked, pod: Pod, explain: () => Explanation): void {
    const since_ms = tracked.open.get(kind)
    if (isPresent && since_ms === undefined) {
      this.#add(kind, pod, explain)
      tracked.open.set(kind, this.#at_ms)
    } else if (!isPresent && since_ms !== undefined) {
      const harm = this.find(kind, this.#workloadOf(pod))!
      harm.lasted_ms = Math.max(harm.lasted_ms ?? 0, this.#at_ms - since_ms)
      tracked.open.delete(kind)
    }
  }

  #onPod(pod: Pod, isGone: boolean): void {
    const { state } = this
    const { uid } = pod.metadata
    const subject = this.#workloadOf(pod)
    const owner = controllerOf(pod)
    const keepsReplicas = owner !== undefined && owner.kind !== "Job" && !belongsToNode(pod)
    const before = { ready: 0, unplaced: 0 }
    const fresh = { ready: new Set<string>(), unplaced: new Set<string>(), before, open: new Map(), keepsReplicas }
    const tracked = this.#tracked.get(subject) ?? { ...fresh, last: pod }
    this.#tracked.set(subject, tracked)
    const { ready, unplaced } = tracked
    const isUp = !isGone && isActive(pod) && isReady(pod) && !state.isLost(pod.spec.nodeName)
    const hasStopped = !isUp && ready.delete(uid)
    if (isUp) ready.add(uid)
    if (!isGone && isUnschedulable(pod)) unplaced.add(uid)
    else unplaced.delete(uid)
    tracked.last = pod
    const step = this.#step
    if (step === undefined) return

    const drain = isGone ? this.#drains.get(pod.spec.nodeName ?? "") : undefined
    if (drain !== undefined) drain.last = pod
    const replicas = tracked.before.ready
    this.#during("waited", unplaced.size > tracked.before.unplaced, tracked, pod, () => whyUnplaced(pod, state))
    if (hasStopped && owner === undefined && !belongsToNode(pod) && operatorBehind(pod, state) === undefined) {
      const remedy = "Run it under a Deployment or a Job."
      this.#add("lost", pod, () => ({ cause: "No controller owns the pod, so nothing replaces it.", remedy }))
    }
    // The outage of a forced deletion is the step's doing, and the blocked drain stands for it.
    if (!keepsReplicas || (!isUp && !hasStopped) || (hasStopped && this.#forced.has(uid))) return
    const explain = (): Explanation => throughOperator(whyDown(pod, replicas, step, state), pod, state)
    this.#during("down", ready.size === 0 && replicas > 0, tracked, pod, explain)
    if (hasStopped && ready.size > 0 && replicas > 1 && step.type === "replaceNodes") this.#noteRisk(pod, tracked)
    const fewer = { cause: "A replica stops before its replacement is ready.", remedy: "Require less of it." }
    this.#during("fewer", ready.size < replicas, tracked, pod, () => fewer)
  }

  #noteRisk(pod: Pod, { open }: Tracked): void {
    const { state } = this
    const budgets = budgetsOf(pod, state)
    if (budgets.some(({ status }) => status.desiredHealthy > 0)) return
    const lack = budgets.length === 0 ? "No budget covers its pods" : "Its budget allows all its pods to be evicted"
    const isOverlapping = (open.get("fewer") ?? Infinity) < this.#drainBegan_ms
    const cause = isOverlapping
      ? "A drain evicts a replica while another is still being replaced, so an outage depends on timing."
      : `${lack}, so an outage depends on timing.`
    const remedy = budgets.length === 0 ? addBudget : `Set maxUnavailable: 1 in ${nameOf(budgets[0]!)}.`
    const explanation = throughOperator({ cause, remedy, dependsOn: timing }, pod, state)
    this.#add(isOverlapping ? "at-risk" : "unprotected", pod, () => explanation)
  }

  #onJob(line: Line): void {
    const change = committed(line, "jobs")
    if (this.#step === undefined || change?.type !== "object.updated") return
    if (!hasCondition(change.object.status, "Failed") || hasCondition(change.previous.status, "Failed")) return
    const pod = this.#tracked.get(nameOf(this.state.rootOf(change.object)))?.last
    if (pod === undefined) return
    this.#add("job-failed", pod, () => ({
      cause: "The loss of its pod counts against its backoffLimit.",
      remedy: "Add a podFailurePolicy that ignores the condition DisruptionTarget, or wait until the Job has ended."
    }))
  }

  #onProgress({ node, pods = [], stage }: Extract<EventOf<"step">, { readonly type: "step.progressed" }>): void {
    const { state } = this
    if (stage === "draining") {
      this.#draining = node
      this.#drained = state.get("nodes", "", node)
      this.#drainBegan_ms = this.#at_ms
      this.#drains.set(node, { began_ms: this.#at_ms })
      const own = state.all("pods").filter((pod) => pod.spec.nodeName === node && isActive(pod) && !belongsToNode(pod))
      for (const pod of own) this.#noteLocalData(pod)
    }
    if (stage === "drained") this.#noteTime(node)
    for (const key of pods) {
      const pod = state.get("pods", ...(key.split("/") as [string, string]))!
      const block = drainBlockOf(pod, state, this.#tracked.get(this.#workloadOf(pod))?.before.ready)
      this.#drains.get(node)!.isBlocked = true
      this.#forced.add(pod.metadata.uid)
      this.#add("blocked", pod, () => block, block.subject)
    }
  }

  #noteTime(node: string): void {
    const { began_ms, isBlocked, last } = this.#drains.get(node)!
    if (last === undefined || isBlocked || this.#step?.type !== "replaceNodes") return
    const platform = platformOf(this.state.get("nodes", "", node), this.#step.platform)
    const explanation = whyOverdue(last, this.#at_ms - began_ms, platform)
    if (explanation !== undefined) this.#add("overdue", last, () => throughOperator(explanation, last, this.state))
  }

  #noteLocalData(pod: Pod): void {
    if (this.#step?.type !== "replaceNodes") return
    if (keepsDataInEmptyDir(pod)) {
      const remedy = "Keep nothing there that the program cannot make again."
      this.#add("empty-dir", pod, () => ({ cause: "An eviction deletes the pod's emptyDir volumes.", remedy }))
    }
    const replicas = this.#tracked.get(this.#workloadOf(pod))?.before.ready ?? 0
    const loss = dataLossOf(pod, replicas, this.#step, this.state)
    if (loss !== undefined) this.#add("data-lost", pod, () => loss)
  }

  /** Adds the harms that last to the end. */
  finish(): void {
    const { state } = this
    if (this.#step === undefined) return
    const podsByWorkload = Map.groupBy(state.all("pods"), (pod) => this.#workloadOf(pod))
    for (const [subject, tracked] of this.#tracked) {
      for (const kind of tracked.open.keys()) this.find(kind, subject)!.lasted_ms = undefined
      const pods = podsByWorkload.get(subject) ?? []
      const nodes = [...((this.find("waited", subject) ?? this.find("fewer", subject))?.nodes ?? [])]
      const unplaced = pods.findLast(isUnschedulable)
      if (unplaced !== undefined && tracked.unplaced.size > tracked.before.unplaced) {
        this.#addFinal("no-node", unplaced, { ...this.#whyUnplaced(unplaced), nodes })
      } else if (tracked.ready.size < this.#expectedOf(tracked)) {
        const unready = pods.findLast(({ metadata }) => !tracked.ready.has(metadata.uid))
        this.#addFinal("missing", unready ?? tracked.last, {
          ...this.#whyMissing(subject, unready, tracked.last),
          nodes
        })
      }
    }
  }

  /** The ready replicas that a workload must have in the end. A DaemonSet needs its pods on the new nodes. */
  #expectedOf({ before, keepsReplicas, last }: Tracked): number {
    if (keepsReplicas) return before.ready
    const root = this.state.rootOf(last)
    if (!isKind(root, "DaemonSet") || this.#step?.type !== "replaceNodes") return 0
    return Math.min(before.ready, root.status.desiredNumberScheduled ?? 0)
  }

  #addFinal(kind: HarmKind, pod: Pod, found: Explanation & Pick<Harm, "nodes">): void {
    this.#draining = undefined
    this.#add(kind, pod, () => found)
  }

  #whyUnplaced(pod: Pod): Explanation {
    return unlessOperatorActs(whyUnplaced(pod, this.state), pod, this.state)
  }

  #whyMissing(subject: string, unready: Pod | undefined, last: Pod): Explanation & Pick<Harm, "isUnexplained"> {
    const { state } = this
    const refusal = refusalOf(unready ?? last, replacement, state)
    if (refusal !== undefined) return Struct.omit(refusal, ["subject"])
    const pinned = whyPinned(last, state)
    if (pinned !== undefined) return unlessOperatorActs(throughOperator(pinned, last, state), last, state)
    if (unready !== undefined) return unlessOperatorActs(whyUnready(unready, state), unready, state)
    const workload = state.workloads.find((candidate) => nameOf(candidate) === subject)
    const lead = "No replacement is created"
    const remedy = "Remove what keeps its pods from being created."
    // The API server has refused the copy of a pod, which a real owner may not send.
    if (workload === undefined) return { cause: `${lead}.`, remedy, isUnexplained: true }
    const diagnosis = diagnoseWorkload(workload, state)
    return diagnosis === undefined ? { cause: `${lead}.`, remedy } : explanationOf(diagnosis)
  }
}
