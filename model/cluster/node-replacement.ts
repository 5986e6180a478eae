/**
 * Scope node-replacement: machines die and pods are created, while the autoscaler loses responses from the cloud.
 *
 * States: cluster, a chart of this scope: there. The others are cloud-provider.group and node-group.group.
 * Time:   only the back-off. A scan is one step, because it is shorter than the removal of a Node.
 * Errors: a request or its response is lost; the autoscaler then times out and backs off.
 * Source: kubernetes/autoscaler core/static_autoscaler.go RunOnce.
 *
 * Each pod fills a machine. It becomes pending when its Node is deleted, which happens before its tolerations expire.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { charts as cloud } from "#model/cloud-provider.ts"
import { charts as nodeGroup } from "#model/controllers/node-group.ts"
import { backoff_ms } from "#model/limits/controllers/node-group.ts"

interface Size {
  /** The number of pods that are created besides the first. */
  readonly pods: number
  /** How many machines die. */
  readonly deaths: number
  readonly losses: number
  /** How often the autoscaler's leader changes. */
  readonly crashes: number
}

interface Cluster {
  readonly pods: number
  readonly deaths: number
  /** The machines that are being provisioned, those that are Nodes, and dead ones that the cloud has not detected. */
  readonly coming: number
  readonly nodes: number
  readonly dead: number
  /** Nodes whose machine the cloud reports as gone. */
  readonly left: number
}
type What = "podCame" | "machineCame" | "joined" | "died" | "seenDead" | "nodeRemoved"

const after = (one: Cluster, what: What): Partial<Cluster> => {
  switch (what) {
    case "podCame": return { pods: one.pods + 1 }
    case "machineCame": return { coming: one.coming + 1 }
    case "joined": return { coming: one.coming - 1, nodes: one.nodes + 1 }
    case "died": return { nodes: one.nodes - 1, dead: one.dead + 1, deaths: one.deaths + 1 }
    case "seenDead": return { dead: one.dead - 1, left: one.left + 1 }
    case "nodeRemoved": return { left: one.left - 1 }
  }
}
const whats: ReadonlyArray<What> = ["podCame", "machineCame", "joined", "died", "seenDead", "nodeRemoved"]

const clusterOf = ({ deaths, pods }: Size): Component => ({
  chart: setup({
    types: {} as { context: Cluster; events: { readonly type: `cluster.${What}` } },
    actions: { step: assign(({ context, event }) => after(context, event.type.slice("cluster.".length) as What)) }
  }).createMachine({
    context: { pods: 1, deaths: 0, coming: 0, nodes: 1, dead: 0, left: 0 },
    initial: "there",
    states: { there: { description: "Pods, and the machines that they need.",
      on: Object.fromEntries(whats.map((what) => [`cluster.${what}`, { actions: "step" }])) as {} } }
  }),
  does: ({ context }) => {
    const one: Cluster = context
    const localSteps: ReadonlyArray<LocalStep | false> = [
      one.pods <= pods && { event: { type: "cluster.podCame" }, fair: false },
      one.nodes > 0 && one.deaths < deaths && { event: { type: "cluster.died" }, fair: false },
      one.coming > 0 && { event: { type: "cluster.joined" } },
      one.left > 0 && { event: { type: "cluster.nodeRemoved" } }
    ]
    return localSteps.filter((step) => step !== false)
  }
})

const clusterAt = (at: At): Cluster => at("cluster").context
/** The pods that fit on no existing Node. */
const waiting = (at: At): number => {
  const { dead, left, nodes, pods } = clusterAt(at)
  return Math.max(0, pods - nodes - dead - left)
}
/** The machines that the cloud's target size includes and that are not Nodes yet. */
const upcoming = (at: At): number => {
  const { dead, nodes } = clusterAt(at)
  return Math.max(0, at("group").context.size - nodes - dead)
}

const groupOf = ({ pods }: Size): Component => ({
  chart: cloud["cloud-provider.group"],
  begins: [{ type: "instanceGroup.joined", size: 1, size_max: pods + 2 }],
  does: ({ state }) => [
    ...state === "short" ? [{ event: { type: "instanceGroup.grew", instance: "i" } }] : [],
    { event: { type: "instanceGroup.lost", instance: "i" }, if: (at: At) => clusterAt(at).dead > 0 }
  ]
})

const scaleUpEvent = (size: number, by: number): EventValue => ({ type: "nodeGroup.asked", size, by, pods: by })
const autoscalerOf = ({ pods }: Size): Component => ({
  chart: nodeGroup["node-group.group"], instants: ["since_ms"], horizon_ms: 0,
  canonical: (context) => ({ ...context, since_ms: 0 }),
  does: ({ context, state }) => {
    if (state === "backedOff") {
      return [{ event: { type: "nodeGroup.reopened" }, after_ms: backoff_ms * 2 ** (context.failures - 1) }]
    }
    // The request times out only if neither it nor its response is in flight.
    if (state === "asking") {
      return [{ event: { type: "nodeGroup.failed", reason: "unknown" },
        if: (at) => at.underWay("calls") === 0 && at.underWay("answers") === 0 }]
    }
    const counts = Array.from({ length: pods + 2 }, (_, i) => i + 1)
    return [
      ...counts.flatMap((size) => counts.map((by): LocalStep => ({ event: scaleUpEvent(size, by),
        if: (at) => by === waiting(at) - upcoming(at) && size === at("group").context.size + by }))),
      ...state === "growing"
        ? [{ event: { type: "nodeGroup.completed" }, if: (at: At) => upcoming(at) === 0 }] : []
    ]
  }
})

const channels: Readonly<Record<string, Channel>> = {
  calls: { from: "autoscaler", to: "group", kind: "datagram", capacity: 2, lossy: true,
    sends: { "nodeGroup.asked": ({ event }) => ({ type: "instanceGroup.resized", size: event["size"] }) },
    // The group already has that size.
    refused: { through: "answers", with: () => ({ type: "nodeGroup.accepted" }) } },
  answers: { from: "group", to: "autoscaler", kind: "datagram", capacity: 2, lossy: true,
    sends: { "instanceGroup.resized": () => ({ type: "nodeGroup.accepted" }) } },
  machines: { from: "group", to: "cluster", kind: "joint", sends: {
    "instanceGroup.grew": () => ({ type: "cluster.machineCame" }),
    "instanceGroup.lost": () => ({ type: "cluster.seenDead" }) } }
}

const isServed = (at: At): boolean => clusterAt(at).nodes >= clusterAt(at).pods

const labels: Labels = {
  "no more machines are wanted than there are pods":
    { id: "node-replacement.target-size-bounded", says: "the group's target size never exceeds the number of pods" },
  "no more machines are there than are wanted":
    { id: "node-replacement.machines-bounded", says: "the number of machines never exceeds the group's target size" },
  "a machine comes of which whoever ordered it has heard nothing": {
    id: "node-replacement.unobserved-machine-added",
    says: "a machine is added whose request the autoscaler does not know about"
  },
  "a machine dies while another is on its way":
    { id: "node-replacement.failure-during-scale-up", says: "a machine fails while another is being added" },
  "every pod comes to have a machine":
    { id: "node-replacement.pods-get-machines", says: "every pod eventually has a machine" }
}

export const nodeReplacement = (size: Size): Scope => ({
  name: "node-replacement",
  says: `${size.deaths} permanent machine failures, ${size.pods} new pods, lost responses from the cloud`,
  components: { cluster: clusterOf(size), group: groupOf(size), autoscaler: autoscalerOf(size) },
  channels,
  faults: { losses: size.losses, crashes: { leader: { of: ["autoscaler"], times: size.crashes } } },
  labels,
  always: {
    "no more machines are wanted than there are pods": (at) => at("group").context.size <= clusterAt(at).pods,
    "no more machines are there than are wanted": (at) => {
      const { coming, dead, nodes } = clusterAt(at)
      return coming + dead + nodes <= at("group").context.size
    }
  },
  sometimes: {
    "a machine comes of which whoever ordered it has heard nothing": (at) =>
      at("autoscaler").state === "backedOff" && clusterAt(at).coming > 0,
    "a machine dies while another is on its way": (at) => clusterAt(at).coming > 0 && clusterAt(at).dead > 0
  },
  leadsTo: {
    "every pod comes to have a machine": { from: (at) => !isServed(at), to: isServed }
  }
})
