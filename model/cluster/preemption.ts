/**
 * Scope preemption: two pods that each need a whole node, two full nodes of lower-priority pods, and a budget for one.
 *
 * States: a victim as the scheduler has observed it, a chart of this scope: there, leaving, gone (initial: there).
 * Time:   only back-offs, which always end; victims have no grace period.
 * Errors: a lost request for a victim fails the preemption, and the pod is retried.
 * Source: pkg/scheduler/framework/preemption, plugins/defaultpreemption, schedule_one.go, v1.36.
 *
 * A cycle that finds no node selects its victims in the same step. The scheduler never crashes here: after a crash a
 * forgotten binding may still arrive, and only kubelet admission then prevents an overcommit.
 */
import { setup } from "xstate"
import { podCreated, podDeleted, podUpdated, type PodVersion } from "#model/cluster/objects.ts"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope, View } from "#model/cluster/scope.ts"
import { charts as podCharts } from "#model/pod.ts"
import { charts } from "#model/scheduler.ts"

interface Size {
  readonly preemptors: ReadonlyArray<string>
  readonly losses: number
}

/** The pod that fills each node. The budget protects the one on the second node. */
const victims: Readonly<Record<string, string>> = { n1: "v", n2: "w" }
const nodes = Object.keys(victims)
const inBudget = "w"

const lifeOf = (view: View): string => (view.state as { readonly life: string }).life
const nodeOf = (at: At, pod: string): string => at(`pod ${pod}`).context.nodeName

const runningOn = (node: string): PodVersion => ({ revision: 2, node, phase: "Running" })
const deletedOn = (node: string): PodVersion => ({ ...runningOn(node), revision: 3, generation: 2, grace_s: 0 })
const victimOn = (node: string): Component => {
  const pod = victims[node]!
  return {
    chart: podCharts["pod.pod"], entity: pod,
    begins: [podCreated(pod, { revision: 1, node }), podUpdated(pod, { revision: 1, node }, runningOn(node))],
    does: (view) => lifeOf(view) === "terminating"
      ? [{ event: podDeleted(pod, { ...deletedOn(node), revision: 4 }) }] : []
  }
}

/** A victim as the scheduler has observed it. */
const sight = setup({ types: { events: {} as { type: string } } }).createMachine({
  initial: "there",
  states: {
    there: { description: "It runs.", on: { "victim.left": "leaving", "victim.went": "gone" } },
    leaving: { description: "It is being deleted.", on: { "victim.went": "gone" } },
    gone: { description: "Its capacity is free." }
  }
})

class Rules {
  readonly #preemptors: ReadonlyArray<string>
  constructor(preemptors: ReadonlyArray<string>) {
    this.#preemptors = preemptors
  }
  #others(pod: string): ReadonlyArray<string> {
    return this.#preemptors.filter((other) => other !== pod)
  }
  /** Another pod is on the node, or is nominated to it. */
  isKept(at: At, node: string, pod: string): boolean {
    return this.#others(pod).some((other) => at(`cache ${other}`).context.node === node ||
      at(`nomination ${other}`).context.node === node)
  }
  fits(at: At, node: string, pod: string): boolean {
    return at(`seen ${victims[node]}`).state === "gone" && !this.isKept(at, node, pod)
  }
  /** The nodes on which preemption would free enough capacity. */
  candidates(at: At, pod: string): ReadonlyArray<string> {
    const all = nodes.filter((node) => at(`seen ${victims[node]}`).state !== "gone" && !this.isKept(at, node, pod))
    const withinBudget = all.filter((node) => victims[node] !== inBudget)
    return withinBudget.length > 0 ? withinBudget : all
  }
  waits(at: At, pod: string): boolean {
    const { node } = at(`nomination ${pod}`).context
    return node !== "" && at(`seen ${victims[node]}`).state === "leaving"
  }

  /** Places the pod on a feasible node; otherwise preempts on the best node, or waits for its victims. */
  decisions(pod: string): ReadonlyArray<LocalStep> {
    const failed = (keeps: string): EventValue => ({ type: "scheduling.failed", uid: pod, nodes: nodes.length, keeps,
      refused: { NodeResourcesFit: nodes.length }, reasons: {} })
    const isHopeless = (at: At): boolean => !nodes.some((node) => this.fits(at, node, pod))
    return [
      ...nodes.map((node): LocalStep => ({ if: (at) => this.fits(at, node, pod),
        event: { type: "scheduling.placed", uid: pod, node, feasible: 1, evaluated: nodes.length } })),
      ...nodes.map((node): LocalStep => ({ event: failed(node),
        if: (at) => isHopeless(at) && !this.waits(at, pod) && this.candidates(at, pod).includes(node) })),
      { event: failed(""),
        if: (at) => isHopeless(at) && (this.waits(at, pod) || this.candidates(at, pod).length === 0) }
    ]
  }
}

const queueOf = (pod: string, rules: Rules): Component => ({
  chart: charts["scheduler.queuePod"],
  begins: [{ type: "schedulingQueue.added", pod, priority: 1, gated: false }],
  instants: ["returned_ms", "backoffUntil_ms"], horizon_ms: 0,
  canonical: (context) => ({ ...context, attempts: 0, unschedulable: 0, errors: 0 }),
  does: ({ context, state }) => {
    switch (state) {
      case "active": return [{ event: { type: "schedulingQueue.popped", attempts: context.attempts + 1 } }]
      case "backoff": return [{ event: { type: "schedulingQueue.backoffEnded" },
        after_ms: Math.max(0, context.backoffUntil_ms) }]
      // A victim was deleted, or its deletion failed.
      case "unschedulable": return [{ event: { type: "schedulingQueue.woken", by: "assignedPodDeleted" },
        if: (at) => at(`preemption ${pod}`).state === "idle" &&
          (nodes.some((node) => rules.fits(at, node, pod)) || !rules.waits(at, pod)) }]
      default: return []
    }
  }
})

const preemptionOf = (pod: string): Component => ({
  chart: charts["scheduler.preemption"],
  does: ({ state }) => state !== "evicting" ? [] : [true, false].map((hasFailed) => ({
    event: { type: "preemption.ended", hasFailed },
    if: (at) => {
      const { node } = at(`nomination ${pod}`).context
      return node !== "" && at.underWay(`push ${pod} from ${node}`) === 0 &&
        (lifeOf(at(`pod ${victims[node]}`)) === "live") === hasFailed
    }
  }))
})

const channelsOf = (pod: string): Readonly<Record<string, Channel>> => {
  const joint = (from: string, to: string, sends: Channel["sends"]): Channel => ({ from, to, kind: "joint", sends })
  const ifOwnPod = (make: (event: EventValue) => EventValue | undefined): Channel["sends"][string] =>
    ({ event }) => event["uid"] === pod ? make(event) : undefined
  const began = ({ keeps }: EventValue): EventValue | undefined => keeps === "" ? undefined
    : { type: "preemption.began", pod, node: keeps, victims: [victims[keeps as string]],
      violations: victims[keeps as string] === inBudget ? 1 : 0 }
  return {
    [`pop ${pod}`]: joint(`queue ${pod}`, "cycle", {
      "schedulingQueue.popped": () => ({ type: "scheduling.began", uid: pod, pod, revision: 0 }) }),
    [`return ${pod}`]: joint("cycle", `queue ${pod}`, {
      "scheduling.placed": ifOwnPod(() => ({ type: "schedulingQueue.removed", reason: "bound" })),
      "scheduling.failed": ifOwnPod(() => ({ type: "schedulingQueue.returned", reason: "unschedulable",
        plugins: ["NodeResourcesFit"], failures: 1, woken: false })) }),
    [`nominate ${pod}`]: { ...joint("cycle", `nomination ${pod}`, {
      "scheduling.placed": ifOwnPod(() => ({ type: "podNomination.ended" })),
      "scheduling.failed": ifOwnPod(({ keeps }) =>
        keeps === "" ? undefined : { type: "podNomination.began", node: keeps })
    }), refused: "dropped" },
    [`preempt ${pod}`]: joint("cycle", `preemption ${pod}`, { "scheduling.failed": ifOwnPod(began) }),
    [`assume ${pod}`]: joint("cycle", `cache ${pod}`, {
      "scheduling.placed": ifOwnPod(({ node }) => ({ type: "schedulerCache.assumed", node, requests: { pods: 1 } })) }),
    // A binding is resent until it gets a response.
    [`bind ${pod}`]: { from: `cache ${pod}`, to: `pod ${pod}`, kind: "datagram", capacity: 2, sends: {
      "schedulerCache.assumed": ({ event: { node } }) =>
        podUpdated(pod, { revision: 1 }, { revision: 2, node: node as string }) } },
    ...Object.fromEntries(nodes.map((node) => [`push ${pod} from ${node}`, {
      from: `preemption ${pod}`, to: `pod ${victims[node]}`, kind: "datagram", lossy: true, capacity: 1,
      sends: { "preemption.began": ({ event }) => event["node"] === node
        ? podUpdated(victims[node]!, runningOn(node), deletedOn(node)) : undefined }
    } satisfies Channel]))
  }
}

const victimEvent = (life: string): EventValue | undefined => life === "terminating" ? { type: "victim.left" }
  : life === "removed" ? { type: "victim.went" } : undefined

const labels: Labels = {
  "no pod comes to a node before its victim has gone": {
    id: "preemption.bound-after-victim-removed",
    says: "no preemptor is bound to a node before its victim is removed"
  },
  "no two pods come to one node":
    { id: "preemption.one-preemptor-per-node", says: "no two preemptors are bound to the same node" },
  "a budget is broken only when the other node is taken, or kept": {
    id: "preemption.budget-violated-last",
    says: "a PodDisruptionBudget is violated only when the other node is taken or nominated"
  },
  "no node is kept for two": { id: "preemption.one-nomination-per-node", says: "no node is nominated for two pods" },
  "a budget is broken": { id: "preemption.budget-violated", says: "a PodDisruptionBudget is violated" },
  "both nodes are kept": { id: "preemption.both-nodes-nominated", says: "both nodes are nominated" },
  "a pod that others can make room for comes to a node":
    { id: "preemption.preemptor-bound", says: "a pod for which preemption can free capacity is eventually bound" }
}

export const preemption = ({ losses, preemptors }: Size): Scope => {
  const rules = new Rules(preemptors)
  const perPreemptor = <A>(make: (pod: string) => Readonly<Record<string, A>>): Readonly<Record<string, A>> =>
    Object.assign({}, ...preemptors.map(make))
  return {
    name: "preemption",
    says: `${preemptors.length} preemptors, a PodDisruptionBudget, lost requests`,
    components: {
      cycle: { chart: charts["scheduler.cycle"],
        does: ({ context, state }) => state === "idle" ? [] : rules.decisions(context.uid) },
      ...Object.fromEntries(nodes.flatMap((node) =>
        [[`pod ${victims[node]}`, victimOn(node)], [`seen ${victims[node]}`, { chart: sight }]])),
      ...perPreemptor<Component>((pod) => ({
        [`pod ${pod}`]: { chart: podCharts["pod.pod"], entity: pod, begins: [podCreated(pod, { revision: 1 })] },
        [`queue ${pod}`]: queueOf(pod, rules), [`cache ${pod}`]: { chart: charts["scheduler.cachePod"] },
        [`nomination ${pod}`]: { chart: charts["scheduler.nomination"] }, [`preemption ${pod}`]: preemptionOf(pod)
      }))
    },
    channels: {
      ...perPreemptor(channelsOf),
      ...Object.fromEntries(nodes.map((node) => [`shown ${victims[node]}`, {
        from: `pod ${victims[node]}`, to: `seen ${victims[node]}`, kind: "stream", capacity: 3, sends: {
          "object.updated": ({ after }) => victimEvent(lifeOf(after)), "object.deleted": () => victimEvent("removed") }
      } satisfies Channel]))
    },
    faults: { losses },
    labels,
    always: {
      "no pod comes to a node before its victim has gone": (at) => preemptors.every((pod) =>
        nodeOf(at, pod) === "" || lifeOf(at(`pod ${victims[nodeOf(at, pod)]}`)) === "removed"),
      "no two pods come to one node": (at) => new Set(preemptors.map((pod) => nodeOf(at, pod) || pod)).size ===
        preemptors.length,
      "a budget is broken only when the other node is taken, or kept": (at) =>
        lifeOf(at(`pod ${inBudget}`)) === "live" || preemptors.some((pod) =>
          at(`nomination ${pod}`).context.node === nodes[0] || at(`cache ${pod}`).context.node === nodes[0]),
      "no node is kept for two": (at) => nodes.every((node) =>
        preemptors.filter((pod) => at(`nomination ${pod}`).context.node === node).length < 2)
    },
    sometimes: {
      "a budget is broken": (at) => lifeOf(at(`pod ${inBudget}`)) !== "live",
      "both nodes are kept": (at) => preemptors.every((pod) => at(`nomination ${pod}`).state === "nominated")
    },
    leadsTo: { "a pod that others can make room for comes to a node": {
      from: (at) => nodeOf(at, preemptors[0]!) === "", to: (at) => nodeOf(at, preemptors[0]!) !== "" } }
  }
}
