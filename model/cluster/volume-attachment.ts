/**
 * Scope volume-attachment: a pod moves to another node with its volume, while its old node dies and comes back.
 *
 * States: cluster, a chart of this scope: there, with the state in its context. volume: storage.volume.
 * Time:   none; the six-minute timeout is a step that may occur at any time while a node is down.
 * Errors: none; each step reads the current state.
 * Source: attachdetach/reconciler reconcile, operationexecutor GenerateVerifyControllerAttachedVolumeFunc and
 *         GenerateDetachVolumeFunc, v1.36.
 *
 * The kubelet and the controller each write, then read the other's write. The kubelet reports the volume in use and
 * then reads volumesAttached; the controller removes it from volumesAttached and then reads volumesInUse.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { charts } from "#model/storage.ts"

interface Size {
  /** How often the pod moves. */
  readonly moves: number
  /** How often a node dies. */
  readonly deaths: number
}
const nodes = ["a", "b"] as const
type Name = typeof nodes[number]

/** A node and its committed status. */
interface Node {
  readonly isUp: boolean
  /** volumesInUse and volumesAttached of its status. */
  readonly isUsed: boolean
  readonly isListed: boolean
  /** Its kubelet has read, after reporting the volume in use, that it is attached. */
  readonly believes: boolean
  readonly isMounted: boolean
  /** Its VolumeAttachment is there. */
  readonly isAttached: boolean
  /** The controller has read, after removing the volume from volumesAttached, that it is not in use. */
  readonly isFree: boolean
  /** The volume was force-detached although the node may use it. */
  readonly isForced: boolean
}
interface Cluster {
  readonly pod: Name
  readonly moves: number
  readonly deaths: number
  readonly a: Node
  readonly b: Node
}
const idle: Node = { isUp: true, isUsed: false, isListed: false, believes: false, isMounted: false, isAttached: false,
  isFree: false, isForced: false }

type What = "podMoved" | "died" | "returned" | "saidUse" | "believed" | "mounted" | "unmounted" | "saidFree"
  | "attached" | "listed" | "unlisted" | "foundFree" | "detached" | "forced"
type Event = { readonly type: `node.${What}`; readonly node: Name }

/** How each step changes the node. */
const changes: Readonly<Record<Exclude<What, "podMoved">, Partial<Node>>> = {
  // The node loses its memory; its committed status remains.
  died: { isUp: false, isMounted: false, believes: false },
  returned: { isUp: true },
  saidUse: { isUsed: true },
  believed: { believes: true },
  mounted: { isMounted: true, isForced: false },
  unmounted: { isMounted: false, believes: false },
  saidFree: { isUsed: false, believes: false },
  attached: { isAttached: true, isForced: false },
  listed: { isListed: true, isFree: false },
  unlisted: { isListed: false },
  foundFree: { isFree: true },
  detached: { isAttached: false, isFree: false },
  forced: { isAttached: false, isListed: false, isFree: false, isForced: true }
}
const after = (cluster: Cluster, { node, type }: Event): Cluster => {
  const what = type.slice("node.".length) as What
  return what === "podMoved" ? { ...cluster, pod: node, moves: cluster.moves + 1 }
    : { ...cluster, deaths: cluster.deaths + Number(what === "died"),
      [node]: { ...cluster[node], ...changes[what] } }
}

const steps: ReadonlyArray<What> = ["podMoved", ...Object.keys(changes) as ReadonlyArray<Exclude<What, "podMoved">>]

/** The steps enabled on a node. The controller discards its read of volumesInUse when the pod returns. */
const possible = (cluster: Cluster, name: Name, { deaths, moves }: Size): ReadonlyArray<What | false> => {
  const node = cluster[name]
  const other = cluster[name === "a" ? "b" : "a"]
  const isWanted = cluster.pod === name
  const { believes, isAttached, isFree, isListed, isMounted, isUp, isUsed } = node
  return [
    !isWanted && cluster.moves < moves && "podMoved",
    isUp && cluster.deaths < deaths && "died",
    !isUp && "returned",
    isUp && isWanted && !isUsed && "saidUse",
    isUp && isWanted && isUsed && isListed && !believes && "believed",
    isUp && believes && !isMounted && isAttached && "mounted",
    isUp && !isWanted && isMounted && "unmounted",
    isUp && !isWanted && !isMounted && isUsed && "saidFree",
    isWanted && !isAttached && !other.isAttached && "attached",
    isWanted && isAttached && !isListed && "listed",
    !isWanted && isAttached && isListed && !isUsed && "unlisted",
    !isWanted && isAttached && !isListed && !isUsed && !isFree && "foundFree",
    isAttached && isFree && "detached",
    !isWanted && isAttached && !isUp && isUsed && "forced"
  ]
}
/** Steps without a fairness assumption: the pod need not move, and no node need die. */
const unfair: ReadonlySet<What> = new Set(["podMoved", "died"])

const clusterOf = (size: Size): Component => ({
  chart: setup({
    types: {} as { context: Cluster; events: Event },
    actions: { step: assign(({ context, event }) => after(context, event)) }
  }).createMachine({
    context: { pod: "a", moves: 0, deaths: 0, a: idle, b: idle },
    initial: "there",
    states: { there: { description: "Two nodes, a pod on one of them, and their committed objects.",
      on: Object.fromEntries(steps.map((what) => [`node.${what}`, { actions: "step" }])) as {} } }
  }),
  does: ({ context }) => nodes.flatMap((node) => possible(context, node, size)
    .filter((what) => what !== false)
    .map((what): LocalStep => ({ event: { type: `node.${what}`, node }, fair: !unfair.has(what) })))
})

const mount = (event: EventValue): object => ({ node: event["node"], podUid: "p", volume: "data" })
const channels: Readonly<Record<string, Channel>> = {
  storage: { from: "cluster", to: "volume", kind: "joint", sends: {
    "node.attached": ({ event }) => ({ type: "volume.attached", node: event["node"] }),
    "node.detached": ({ event }) => ({ type: "volume.detached", node: event["node"] }),
    "node.forced": ({ event }) => ({ type: "volume.detached", node: event["node"] }),
    "node.mounted": ({ event }) => ({ type: "volume.mounted", ...mount(event) }),
    "node.unmounted": ({ event }) => ({ type: "volume.unmounted", ...mount(event) }),
    "node.died": ({ before, event }) => (before.context as Cluster)[event["node"] as Name].isMounted
      ? { type: "volume.unmounted", ...mount(event) } : undefined
  } }
}

const everyNode = (at: At, holds: (node: Node, name: Name) => boolean): boolean =>
  nodes.every((name) => holds((at("cluster").context as Cluster)[name], name))
const podIsServed = (at: At): boolean => {
  const cluster: Cluster = at("cluster").context
  return cluster[cluster.pod].isMounted
}

const labels: Labels = {
  "the volume is attached to one node at most":
    { id: "volume-attachment.single-attachment", says: "the volume is attached to at most one node" },
  "no node loses a volume that it has mounted": {
    id: "volume-attachment.mounted-volume-not-detached",
    says: "a volume is not detached from a node that has it mounted"
  },
  "a dead node loses its volume by force":
    { id: "volume-attachment.force-detached", says: "the volume is force-detached from a dead node" },
  "the pod moves while its old node has the volume mounted": { id: "volume-attachment.moved-while-mounted" },
  "wherever the pod goes it comes to have its volume":
    { id: "volume-attachment.pod-gets-volume", says: "the pod eventually has its volume on whichever node it runs" }
}

export const volumeAttachment = (size: Size): Scope => ({
  name: "volume-attachment",
  says: `a pod that moves ${size.moves} times with its volume, nodes that die ${size.deaths} times and come back`,
  components: {
    cluster: clusterOf(size),
    volume: { chart: charts["storage.volume"], begins: [{ type: "volume.created", name: "data", size: "1Gi" }] }
  },
  channels,
  labels,
  always: {
    "the volume is attached to one node at most": (at) => at("volume").state !== "shared",
    "no node loses a volume that it has mounted": (at) => everyNode(at, ({ isAttached, isMounted }) =>
      !isMounted || isAttached)
  },
  sometimes: {
    "a dead node loses its volume by force": (at) => !everyNode(at, ({ isForced }) => !isForced),
    "the pod moves while its old node has the volume mounted": (at) =>
      !everyNode(at, ({ isMounted }, name) => !isMounted || at("cluster").context.pod === name)
  },
  leadsTo: {
    "wherever the pod goes it comes to have its volume": { from: (at) => !podIsServed(at), to: podIsServed }
  }
})
