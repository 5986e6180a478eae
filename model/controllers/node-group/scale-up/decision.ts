/**
 * How the cluster autoscaler adds machines to one node group, and removes those that never become Nodes.
 *
 * States: idle, backedOff, open (initial: idle). The chart node-group.group has the back-off's length.
 * Time:   a pass every 10 s. It makes at most one scale-up, and none if it removes a machine.
 * Errors: a pass ends if the groups or the instances cannot be listed. A failed scale-up backs its group off.
 * Source: kubernetes/autoscaler cluster-autoscaler core/static_autoscaler.go, core/scaleup/orchestrator,
 *         clusterstate/clusterstate.go, 2026-08.
 * Deviates: The rules fix the size of a scale-up, and make one due, only for plain pods. For others the autoscaler
 * simulates the scheduler. No property sees this, because these rules only check the simulator, and do not decide what
 * it does.
 */
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { isUninitialised } from "#model/controllers/cloud-node.ts"
import {
  emptyOf,
  isDaemon,
  isPlain,
  isWaiting,
  needsOnlyResources,
  placementTerms,
  usedOn
} from "#model/controllers/node-group/placement.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import type { Instance, InstanceGroup } from "#model/objects/cloud.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { millisOf } from "#model/objects/time.ts"
import { add, fits, type Sums } from "#model/scheduler/fit.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Backoff {
  readonly since_ms: number
  readonly failures: number
}
type Machine = Pick<Instance, "group" | "id" | "name" | "state">

export interface View {
  readonly group: InstanceGroup
  readonly groups: ReadonlyArray<InstanceGroup>
  readonly instances: ReadonlyArray<Machine>
  readonly nodes: ReadonlyArray<Node>
  readonly pods: ReadonlyArray<Pod>
  readonly backoffs: Readonly<Record<string, Backoff>>
  readonly unregisteredSince_ms: Readonly<Record<string, number>>
  readonly scaleUp?: { readonly since_ms: number; readonly isRefused: boolean } | undefined
  readonly now_ms: number
}
interface Resize {
  readonly type: "group.resized"
  readonly size: number
}
interface Deletion {
  readonly type: "instance.deleted"
  readonly id: string
}
export type Write = Resize | Deletion | { readonly type: "group.backedOff" }

const ownOf = ({ group, instances }: View): ReadonlyArray<Machine> =>
  instances.filter((instance) => instance.group === group.name)

const isLate = ({ now_ms, unregisteredSince_ms }: View, { id }: Machine): boolean =>
  now_ms - (unregisteredSince_ms[id] ?? Infinity) >= limits.provision_ms_max

const hasJoined = ({ nodes }: View, { name, state }: Machine): boolean =>
  state === "running" && nodes.some((node) => node.metadata.name === name && !isUninitialised(node))

const upcoming = (view: View): number =>
  Math.max(0, view.group.size - ownOf(view).filter((one) => hasJoined(view, one) || isLate(view, one)).length)

const areComplete = (view: View): boolean =>
  view.groups.every(
    ({ name, size }) => size === view.instances.filter((one) => one.group === name && hasJoined(view, one)).length
  )

const fitsNoNode = ({ nodes, pods }: View, pod: Pod): boolean =>
  !nodes.some((node) => fits(pod, node, usedOn(node, pods)))

/** How many machines of the group `count` pods like this one need, and how many of the pods those take. */
const growthOf = (pod: Pod, count: number, group: InstanceGroup): { readonly by: number; readonly pods: number } => {
  const node = emptyOf(group)
  const used: Sums = new Map()
  let perMachine = 0
  for (; perMachine < count && fits(pod, node, used); perMachine++) add(used, requestsOf(pod.spec), 1)
  const by = perMachine === 0 ? 0 : Math.min(Math.ceil(count / perMachine), group.size_max - group.size)
  return { by, pods: Math.min(count, by * perMachine) }
}

const isBestGrowth = (view: View, { size }: Resize): boolean => {
  const waiting = view.pods.filter(isWaiting)
  const [first] = waiting
  if (first === undefined || !areComplete(view) || !view.pods.every(isPlain)) return true
  const isAlike = (pod: Pod): boolean => equal(requestsOf(pod.spec), requestsOf(first.spec)) && fitsNoNode(view, pod)
  if (!waiting.every(isAlike)) return true
  const own = growthOf(first, waiting.length, view.group)
  const isBetter = (group: InstanceGroup): boolean => {
    const other = growthOf(first, waiting.length, group)
    return (
      view.backoffs[group.name] === undefined &&
      (other.pods > own.pods || (other.pods === own.pods && other.by < own.by))
    )
  }
  return size === view.group.size + own.by && !view.groups.some(isBetter)
}

const growsForWaitingPods: Rule<View, Resize> = {
  isWithinLimits: {
    requires: "event.size is greater than group.size, and at most group.size_max",
    holds: ({ group }, { size }) => size > group.size && size <= group.size_max
  },
  hasWaitingPod: {
    requires: "the creationTimestamp of a waiting pod is at least 2 s before now_ms",
    holds: ({ now_ms, pods }) =>
      pods.some((pod) => isWaiting(pod) && now_ms - millisOf(pod.metadata.creationTimestamp) >= limits.newPodAge_ms)
  },
  countsUpcoming: {
    requires: "the machines that it adds and the group's upcoming ones are together no more than the waiting pods",
    holds: (view, { size }) => size - view.group.size + upcoming(view) <= view.pods.filter(isWaiting).length
  },
  isBestGrowth: {
    requires: `the best group grows by the right number. This applies only if every group is complete, every pod is
      plain, and the waiting pods have equal requests and fit no Node.
      - The write adds as many machines as the waiting pods need, up to group.size_max.
      - No other group that is not backed off would take more of them, or as many with fewer machines`,
    holds: isBestGrowth
  }
}

const hasSpare = (view: View): boolean =>
  view.group.size - ownOf(view).filter(({ state }) => state === "failed").length > view.group.size_min

const deletesUselessInstance: Rule<View, Deletion> = {
  hasNoNode: {
    requires: `event.id is that of an instance of the group that has failed, or of a late one while the group has more
      than size_min other instances than failed ones`,
    holds: (view, { id }) =>
      ownOf(view).some((one) => one.id === id && (one.state === "failed" || (isLate(view, one) && hasSpare(view))))
  }
}

const podToHelp = (view: View): Pod | undefined => {
  const { group, nodes, pods } = view
  const waiting = group.size < group.size_max ? pods.filter(isWaiting) : []
  if (waiting.length === 0 || !areComplete(view)) return undefined
  if (!pods.every((pod) => needsOnlyResources(pod) && pod.status.nominatedNodeName === undefined)) return undefined
  const daemons = pods.filter(isDaemon)
  const taken = [new Map<string, number>(), ...nodes.map((node) => usedOn(node, daemons))]
  return waiting.find((pod) => taken.every((used) => fits(pod, emptyOf(group), used)) && fitsNoNode(view, pod))
}

function* due(view: View): Generator<Work<Write>> {
  const own = ownOf(view)
  const since_ms = Math.min(...own.map(({ id }) => view.unregisteredSince_ms[id] ?? Infinity))
  if (own.some(({ state }) => state === "failed")) {
    yield { name: "cleanup", write: "instance.deleted", detail: "it keeps an instance that has failed" }
  } else if (since_ms < Infinity && hasSpare(view)) {
    const timer_ms = limits.provision_ms_max
    const detail = "it keeps a machine that has had no Node for too long"
    yield { name: "cleanup", write: "instance.deleted", from_ms: since_ms + timer_ms, timer_ms, detail }
  }
  const pod = podToHelp(view)
  if (pod === undefined) return
  const backoff = view.backoffs[view.group.name]
  const timer_ms = backoff && exponentialBackoff_ms(limits.backoff_ms, limits.backoff_ms_max, backoff.failures - 1)
  const timed = backoff && { from_ms: backoff.since_ms + timer_ms!, timer_ms: timer_ms! }
  yield { name: "scaleUp", write: "group.resized", detail: `it has no machine for ${pod.metadata.name}`, ...timed }
}

const chart = decisionChart<View, Write>({
  view: {
    group: "The node group as the cloud listed it in this pass: its size, its limits, and what a new machine has.",
    groups: "All node groups of that list.",
    instances: "The instances that the cloud listed in this pass, without those that the autoscaler has deleted.",
    nodes: "The Nodes in the informer cache.",
    pods: "The pods in the informer cache.",
    backoffs: `By the name of each group that is backed off: since when, and how many of its scale-ups have failed since
      one was complete. The back-off lasts 30 s, doubled for each further failure, up to 120 s.`,
    unregisteredSince_ms: "By the id of each running instance without a Node: since when the passes have found it so.",
    scaleUp: `The group's last scale-up, until the group is complete or backed off: when it was requested, and whether
      the call failed.`,
    now_ms: "The Unix time on the autoscaler's clock."
  },
  writes: {
    "group.resized": "Asks the cloud to set the group's size to event.size.",
    "instance.deleted": "Asks the cloud to delete the instance with event.id, which lowers the group's size.",
    "group.backedOff": "Begins a back-off of the group."
  },
  work: {
    scaleUp: `All of these are true:
      - The group is below size_max, and every group is complete.
      - Every pod is plain or a DaemonSet's, and has no nominated node.
      - A waiting pod fits no Node, but fits a new machine beside the DaemonSet pods of any Node.

      If the group is backed off, it is due from the end of the back-off. A scale-up of another group also settles it.`,
    cleanup: `While an instance of the group has failed. Otherwise, if the group is above size_min, from when one of its
      instances is late.`
  },
  terms: {
    ...placementTerms,
    late: "An instance whose entry in unregisteredSince_ms is at least 420 s before now_ms.",
    complete: "A group that has as many running instances with an initialized Node as its size.",
    upcoming: "The group's size, less its instances that are late, or run and have an initialized Node."
  },
  states: {
    backedOff: {
      when: { requires: "backoffs has the group", holds: ({ backoffs, group }) => backoffs[group.name] !== undefined },
      description: "A scale-up of the group has failed, so the autoscaler uses other groups.",
      allows: { "instance.deleted": { deletesUselessInstance } }
    },
    open: {
      description: "The group may grow.",
      allows: {
        "group.resized": { growsForWaitingPods },
        "instance.deleted": { deletesUselessInstance },
        "group.backedOff": {
          backsOffFailedGroup: {
            hasFailed: {
              requires:
                "an instance of the group has failed, scaleUp.isRefused is true, or scaleUp is at least 420 s old",
              holds: (view) =>
                ownOf(view).some(({ state }) => state === "failed") ||
                view.scaleUp?.isRefused === true ||
                view.now_ms - (view.scaleUp?.since_ms ?? Infinity) >= limits.provision_ms_max
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
