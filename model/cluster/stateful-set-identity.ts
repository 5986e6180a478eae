/**
 * Scope stateful-set-identity: a StatefulSet of two replicas rolls out a template, while a node becomes unreachable,
 * a pod fails and the controller crashes.
 *
 * States: the controller is the chart stateful-set.decision. The pods and the informer cache are a chart of this scope,
 *         with one state and the rest in the context.
 * Time:   none; the cache may be of any age, and a partition may outlast any grace period.
 * Errors: a request may be lost or arrive late. A creation fails if the name is taken. A deletion names no UID.
 * Source: pkg/controller/statefulset/stateful_set_control.go, v1.36; design-proposals-archive storage/pod-safety.md.
 *
 * The controller tries every creation and deletion, forced ones too, so only the chart's guards restrict it.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, Labels, LocalStep, Scope } from "#model/cluster/scope.ts"
import { decision } from "#model/controllers/stateful-set/decision.ts"
import { withoutCondition } from "#model/described.ts"
import type { StatefulSetView } from "#model/events/controllers/stateful-set.ts"
import { equal } from "#model/objects/equality.ts"

interface Size {
  readonly policy: StatefulSetView["podManagementPolicy"]
  /** How often a pod fails or its node becomes unreachable. */
  readonly failures: number
  readonly crashes: number
  readonly losses: number
  /** A condition of the chart's guards to leave out. */
  readonly without?: string
}

const ordinals = [0, 1]

/** What exists for one ordinal. */
interface Slot {
  /** The phase of the Pod object. */
  readonly phase: "absent" | "Pending" | "Running" | "Failed"
  readonly isTerminating: boolean
  readonly isUpdated: boolean
  /** The pod's kubelet cannot reach the API server, and its container keeps running. */
  readonly isUnreachable: boolean
  /** The containers that still run although their Pod object is gone. */
  readonly abandoned: number
}
interface Cluster {
  readonly slots: ReadonlyArray<Slot>
  /** The pods in the controller's informer cache. */
  readonly cached: StatefulSetView["pods"]
  readonly failures: number
}

const noPod = { phase: "absent", isTerminating: false, isUpdated: false, isUnreachable: false } as const

const podsOf = (slots: ReadonlyArray<Slot>): StatefulSetView["pods"] =>
  slots.flatMap(({ isTerminating, isUnreachable, isUpdated, phase }, ordinal) =>
    phase === "absent"
      ? []
      : [{ ordinal, phase, isAvailable: phase === "Running" && !isUnreachable, isTerminating, isUpdated }]
  )

interface Change {
  readonly type: string
  readonly ordinal: number
  readonly isUpdated?: boolean
  readonly isForced?: boolean
}

/** By event: how it changes the slot of its ordinal. */
const changes: Readonly<Record<string, (slot: Slot, change: Change) => Partial<Slot>>> = {
  "pod.created": ({ phase }, { isUpdated = false }) => (phase === "absent" ? { phase: "Pending", isUpdated } : {}),
  "pod.deleted": ({ abandoned, phase }, { isForced }) => {
    if (phase !== "Running") return noPod
    return isForced === true ? { ...noPod, abandoned: abandoned + 1 } : { isTerminating: true }
  },
  "pod.started": () => ({ phase: "Running" }),
  "pod.failed": () => ({ phase: "Failed" }),
  "pod.stopped": () => noPod,
  // The taint manager evicts the pod, which only marks it.
  "node.lost": () => ({ isUnreachable: true, isTerminating: true }),
  "node.returned": () => ({ isUnreachable: false }),
  "container.stopped": ({ abandoned }) => ({ abandoned: abandoned - 1 })
}
const failureEvents = ["pod.failed", "node.lost"]

const stepsOf = ({ abandoned, isTerminating, isUnreachable, phase }: Slot, mayFail: boolean): ReadonlyArray<string> => {
  const isReachable = phase === "Running" && !isUnreachable
  const enabled = {
    "pod.started": phase === "Pending",
    "pod.failed": isReachable && !isTerminating && mayFail,
    "pod.stopped": isReachable && isTerminating,
    "node.lost": isReachable && mayFail,
    "node.returned": isUnreachable,
    "container.stopped": abandoned > 0
  }
  return Object.entries(enabled).flatMap(([type, isEnabled]) => (isEnabled ? [type] : []))
}

const running: Slot = { ...noPod, phase: "Running", abandoned: 0 }
const first: Cluster = { slots: [running, running], cached: podsOf([running, running]), failures: 0 }

const clusterOf = ({ failures }: Size): Component => ({
  chart: setup({
    types: {} as { context: Cluster; events: Change },
    actions: {
      change: assign(({ context, event }) => {
        const slot = context.slots[event.ordinal]!
        return {
          slots: context.slots.with(event.ordinal, { ...slot, ...changes[event.type]!(slot, event) }),
          failures: context.failures + Number(failureEvents.includes(event.type))
        }
      }),
      refresh: assign(({ context }) => ({ cached: podsOf(context.slots) })),
      read: () => {}
    }
  }).createMachine({
    context: first,
    initial: "there",
    states: {
      there: {
        description: "The pods, their containers, and the controller's cache of the pods.",
        on: {
          ...Object.fromEntries(Object.keys(changes).map((type) => [type, { actions: "change" as const }])),
          "cache.refreshed": { actions: "refresh" },
          "cache.read": { actions: "read" }
        }
      }
    }
  }),
  does: ({ context }): ReadonlyArray<LocalStep> => {
    const cluster = context as Cluster
    return [
      ...cluster.slots.flatMap((slot, ordinal) =>
        stepsOf(slot, cluster.failures < failures).map((type) => ({
          event: { type, ordinal },
          fair: !failureEvents.includes(type)
        }))
      ),
      ...(equal(cluster.cached, podsOf(cluster.slots)) ? [] : [{ event: { type: "cache.refreshed" } }]),
      { event: { type: "cache.read" }, if: (at) => at.underWay("requests") === 0 }
    ]
  }
})

const attempts: ReadonlyArray<LocalStep> = [
  { event: { type: "statefulSet.decided" } },
  ...ordinals.flatMap((ordinal) =>
    [true, false].flatMap((flag) => [
      { event: { type: "statefulSet.creationChosen", ordinal, isUpdated: flag } },
      { event: { type: "statefulSet.deletionChosen", ordinal, isForced: flag } }
    ])
  )
]

const controllerOf = ({ without }: Size): Component => ({
  chart: without === undefined ? decision : withoutCondition(decision, without),
  does: () => attempts,
  canonical: (context, state) => (state === "idle" ? {} : { ...context, chosen: context.chosen.toSorted() })
})

const channelsOf = ({ policy }: Size): Readonly<Record<string, Channel>> => ({
  syncs: {
    from: "cluster",
    to: "controller",
    kind: "joint",
    sends: {
      "cache.read": ({ after }) => ({
        type: "statefulSet.observed",
        view: {
          start: 0,
          replicas: ordinals.length,
          isTerminating: false,
          podManagementPolicy: policy,
          updateStrategy: "RollingUpdate",
          partition: 0,
          keptAtCurrent: 0,
          hasUpdate: true,
          pods: after.context.cached
        } satisfies StatefulSetView
      })
    }
  },
  requests: {
    from: "controller",
    to: "cluster",
    kind: "datagram",
    lossy: true,
    capacity: 3,
    sends: {
      "statefulSet.creationChosen": ({ event }) => ({ ...event, type: "pod.created" }),
      "statefulSet.deletionChosen": ({ event }) => ({ ...event, type: "pod.deleted" })
    }
  }
})

const slotsAt = (at: At): ReadonlyArray<Slot> => at("cluster").context.slots
const isDone = (at: At): boolean =>
  podsOf(slotsAt(at)).filter((pod) => pod.isUpdated && pod.isAvailable).length === ordinals.length

const atMostOne = "at most one container runs for each ordinal"
const waits = "an ordinal waits for a terminating pod on an unreachable node"
const completes = "every ordinal eventually has an available pod of the new template"
const labels: Labels = {
  [atMostOne]: { id: "stateful-set-identity.at-most-one-pod" },
  [waits]: { id: "stateful-set-identity.waits-for-unreachable-node" },
  [completes]: { id: "stateful-set-identity.rollout-completes" }
}

export const statefulSetIdentity = (size: Size): Scope => ({
  name: size.policy === "Parallel" ? "stateful-set-parallel" : "stateful-set-ordered",
  says:
    `a StatefulSet of ${ordinals.length} with the policy ${size.policy} rolls out a ` +
    `template while pods, nodes and the controller fail`,
  components: { cluster: clusterOf(size), controller: controllerOf(size) },
  channels: channelsOf(size),
  faults: { losses: size.losses, crashes: { "controller-manager": { of: ["controller"], times: size.crashes } } },
  labels,
  always: {
    [atMostOne]: (at) => slotsAt(at).every(({ abandoned, phase }) => abandoned + Number(phase === "Running") <= 1)
  },
  sometimes: { [waits]: (at) => slotsAt(at).some(({ isUnreachable }) => isUnreachable) },
  leadsTo: { [completes]: { from: (at) => !isDone(at), to: isDone } }
})
