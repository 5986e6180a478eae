/**
 * Scale-ups and unneeded Nodes are justified by the autoscaler's informer caches. It reports their revisions before it
 * decides, and the check applies only if the cloud has not changed since it can have read it.
 *
 * Source: cluster-autoscaler core/scaleup/orchestrator (as many machines as the pods need, from the group that helps
 * most of them), core/static_autoscaler.go (new pods wait briefly, no scale-down right after a scale-up),
 * core/scaledown/eligibility, simulator/drain.go.
 */
import { controllerOf } from "#model/controller.ts"
import { isUninitialised } from "#model/controllers/cloud-node.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import * as cloud from "#model/limits/cloud-provider.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { Account, type Group } from "#properties/cloud-provider/account.ts"
import { emptyOf, isDaemon, usedOn } from "#properties/controllers/node-group/pending-pods.ts"
import { afterFault, clockSkew } from "#properties/exemptions.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { always, type Checked, type EventContext, type Property, type Subject } from "#properties/property.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import {
  add, allocatableOf, fits, matchesSelector, isReady, nodeOf, priorityOf, type Sums
} from "#model/scheduler/fit.ts"

/** The maximum age of an iteration's first cloud read when it decides: two calls, plus the staleness of a response. */
const read_ms = 2 * cloud.callTimeout_ms + cloud.staleness_ms_max
/** The same bound before any fault. */
const readUntouched_ms = 2 * cloud.answer_ms_max + cloud.staleness_ms_max + request_ms
/** A creationTimestamp is truncated to seconds, and is committed a moment later. */
const timestampTolerance_ms = 1_000 + request_ms / 4

/** True if the pod is unschedulable and triggers a scale-up: it has the priority, and is no DaemonSet's. */
export const isWaiting = (pod: Pod): boolean => nodeOf(pod) === "" && pod.metadata.deletionTimestamp === undefined
  && priorityOf(pod) >= limits.priority_min && !isDaemon(pod)
  && pod.status.conditions?.some(({ reason, type }) => type === "PodScheduled" && reason === "Unschedulable") === true
/** True if the pod's only scheduling constraints are its resource requests. */
export const isPlain = (pod: Pod): boolean => !hasInterPodConstraints(pod) && !hasClaims(pod)
  && pod.spec.affinity === undefined && pod.spec.nodeSelector === undefined

/** True if the budget covers the pod and allows no disruption. */
export const blocks = ({ metadata, spec, status }: PodDisruptionBudget, pod: Pod): boolean =>
  status.disruptionsAllowed === 0 && metadata.namespace === pod.metadata.namespace
  && matchesSelector(spec.selector, pod)

/** The larger of the node's requested CPU and memory fractions. */
export const utilizationOf = (node: Node, pods: ReadonlyArray<Pod>): number => {
  const [allocatable, used] = [allocatableOf(node), usedOn(node, pods)]
  return Math.max(...["cpu", "memory"].map((resource) => (used.get(resource) ?? 0) / allocatable[resource]!))
}

interface Growth {
  readonly by: number
  readonly pods: number
}
/** The scale-up that `count` pods like this one need. */
const growthOf = (pod: Pod, count: number, group: Group, size: number): Growth => {
  const node = emptyOf(group)
  const used: Sums = new Map()
  let podsPerMachine = 0
  for (; podsPerMachine < count && fits(pod, node, used); podsPerMachine++) add(used, requestsOf(pod.spec), 1)
  const by = podsPerMachine === 0 ? 0 : Math.min(Math.ceil(count / podsPerMachine), group.size_max - size)
  return { by, pods: Math.min(count, by * podsPerMachine) }
}

const needs = ["cloud", "informers", "nodes", "pods"] as const

type ScaleUpRequest = Subject<"nodeGroup.asked">
type At = Pick<EventContext<"nodeGroup.asked">, "actor" | "at_ms" | "entity" | "history" | "last" | "now">
const cloudChanged = { name: "cloud-changed", atMost_ms: 2 * read_ms }
const severalValidResults = { name: "several-valid-answers" }

/** True if the autoscaler must have read a change of the cloud at that time, even if its machine stalled briefly. */
const hasRead = ({ actor, at_ms, history: { faultFree, processes } }: At, changed_ms: number): boolean =>
  faultFree.doClocksAgree && at_ms - Math.max(changed_ms, processes.pausedUntil_ms(actor, at_ms))
    >= (faultFree.isSinceStart ? readUntouched_ms : 2 * read_ms)
const isBackedOff = ({ last }: At, group: string): boolean =>
  (last("nodeGroup.failed", group)?.seq ?? -1) > (last("nodeGroup.reopened", group)?.seq ?? -1)

/** The size is checked only where one answer is right: all pending pods are alike and fit nowhere. */
const checkScaleUp = (event: ScaleUpRequest, context: At): Checked => {
  const { actor, at_ms, entity, history, last, now } = context
  const account = history.part(Account)
  const { failed_ms, size } = account.group(entity)
  // These events close the previous scale-up. Its other machines may still fail after it was abandoned.
  const closed_ms = Math.max(...(["nodeGroup.failed", "nodeGroup.accepted", "nodeGroup.reopened"] as const)
    .map((type) => last(type)?.at_ms ?? -Infinity))
  if (history.faultFree.isSinceStart && failed_ms > closed_ms && at_ms - failed_ms > 2 * limits.scanInterval_ms) {
    return `scaled up ${entity} again without backing off after a machine failed at ${failed_ms} ms`
  }
  if (!hasRead(context, account.changed_ms)) return history.faultFree.doClocksAgree ? cloudChanged : clockSkew
  if (event.size !== size + event.by) {
    return `requested size ${event.size} for ${entity}, expected ${size} + ${event.by}`
  }
  const [nodes, pods] = [history.view(actor, "nodes").all(), history.view(actor, "pods").all()]
  const waiting = pods.filter(isWaiting)
  const [first] = waiting
  if (first === undefined) return "requested machines without an unschedulable pod"
  const areNew = history.faultFree.isSinceStart && waiting.every(({ metadata: { uid } }) =>
    at_ms - (now.pods.first(uid)?.at_ms ?? -Infinity) < limits.newPodAge_ms - timestampTolerance_ms)
  if (areNew) return `requested machines for pods that are all younger than ${limits.newPodAge_ms} ms`
  const { groups } = account.cloud!
  if (!groups.every(({ name }) => isComplete(account, name, nodes)) || !pods.every(isPlain)
    || !waiting.every(({ spec }) => equal(requestsOf(spec), requestsOf(first.spec)))
    || nodes.some((node) => waiting.some((pod) => fits(pod, node, usedOn(node, pods))))) return severalValidResults
  const growths = groups.filter(({ name }) => !isBackedOff(context, name)).map((group) =>
    ({ name: group.name, ...growthOf(first, waiting.length, group, account.sizeOf(group.name)) }))
  const most = Math.max(...growths.map((one) => one.pods))
  const fewest = Math.min(...growths.filter((one) => one.pods === most).map(({ by }) => by))
  const own = growths.find(({ name }) => name === entity)
  return (own?.pods === most && own.by === fewest && event.by === fewest && event.pods === most)
    || `requested ${event.by} more in ${entity} for ${event.pods} of ${waiting.length} pods; options: `
      + JSON.stringify(growths)
}

/** True if the group has as many running machines with an initialized Node among `nodes` as its size. */
export const isComplete = (account: Account, group: string, nodes: ReadonlyArray<Node>): boolean =>
  account.sizeOf(group) === account.machines.filter((one) => one.group === group && one.state === "running"
    && nodes.some((node) => node.metadata.name === one.name && !isUninitialised(node))).length

/**
 * Each pending machine is assumed to take the pods that fit on an empty machine of its group. If a pod is left over,
 * each pending machine already has one, so requested plus pending machines never exceed the pending pods.
 */
const checkNoDuplicate = ({ by }: ScaleUpRequest, { actor, at_ms, entity, history, now }: At): Checked => {
  const waiting = history.view(actor, "pods").all().filter((pod) =>
    nodeOf(pod) === "" && pod.metadata.deletionTimestamp === undefined).length
  // After resuming, the process acts on what it had read before its pause.
  const pause = history.processes.get(actor)?.pauses.findLast(({ to_ms }) => to_ms <= at_ms && at_ms - to_ms < read_ms)
  const readAt_ms = (pause?.from_ms ?? at_ms) - read_ms
  const coming = history.part(Account).machines.filter(({ group, name, since_ms, state }) =>
    // The autoscaler stops waiting for a machine whose Node has not registered in time.
    group === entity && state !== "leaving" && since_ms <= readAt_ms && at_ms - since_ms <= limits.provision_ms_max
    // The Node may have been deleted without the autoscaler having noticed yet.
    && [now.nodes.named(name), history.view(actor, "nodes").named(name)]
      .every((node) => node === undefined || isUninitialised(node))).length
  return by + coming <= waiting
    || `requested ${by} more machines in ${entity} with ${coming} pending, for only ${waiting} pods`
}

/** The reason for which the Node is needed, if any. */
const whyNeeded = (context: At & Pick<EventContext<"idleNode.seen">, "line">): string | undefined => {
  const { actor, entity, history, last, line } = context
  const account = history.part(Account)
  const group = account.machines.find(({ name }) => name === entity)?.group
  if (group !== undefined && account.sizeOf(group) <= account.configOf(group).size_min
    && hasRead(context, account.group(group).resized_ms)) return "its group is at its minimum size"
  const sinceScaleUp_ms = line.clock_ms - Math.max(...account.cloud!.groups.map(({ name }) =>
    last("nodeGroup.asked", name)?.clock_ms ?? -Infinity))
  if (sinceScaleUp_ms < limits.delayAfterAdd_ms - 2 * clockGrain_ms) return `it scaled up ${sinceScaleUp_ms} ms ago`
  const [nodes, pods] = [history.view(actor, "nodes").all(), history.view(actor, "pods").all()]
  const node = nodes.find(({ metadata }) => metadata.name === entity)
  if (node === undefined || !isReady(node)) return "it is not ready"
  const own = pods.filter((pod) => nodeOf(pod) === entity && !isOver(pod) && !isDaemon(pod))
  const unowned = own.find((pod) => controllerOf(pod) === undefined)
  if (unowned !== undefined) return `its pod ${unowned.metadata.name} has no controller`
  const budget = history.view(actor, "poddisruptionbudgets").all().find((one) => own.some((pod) => blocks(one, pod)))
  if (budget !== undefined) return `${budget.metadata.name} blocks the eviction of one of its pods`
  const utilization = utilizationOf(node, pods)
  if (utilization >= limits.utilization_max) return `its utilization is ${utilization}`
  const others = nodes.filter((other) => other !== node && isReady(other))
  const unplaceable = own.find((pod) => !others.some((other) => fits(pod, other, usedOn(other, pods))))
  return unplaceable && `${unplaceable.metadata.name} fits nowhere else`
}

export const decisions: ReadonlyArray<Property> = [
  always({
    id: "node-group.no-duplicate-scale-up",
    says: "a node group does not scale up for a pod that a pending machine will take",
    trust: { taken: "that it requests machines, and how many: a group gets only a reported size, which in an "
      + "unchanged cloud must be its current size plus that number" },
    each: "nodeGroup.asked", needs, uses: [Account], check: (event, context) => checkNoDuplicate(event, context)
  }),
  always({
    id: "node-group.scale-up-size-correct",
    says: "a scale-up requests as many machines as the unschedulable pods need, from the group that helps most",
    trust: { unchecked: "its request, and that another group failed, which the cloud's events must confirm; after a "
      + "fault, that the cloud did not respond: cloud calls emit no events" },
    each: ["nodeGroup.asked", "nodeGroup.failed", "nodeGroup.completed"], needs, uses: [Account],
    recalls: ["nodeGroup.failed", "nodeGroup.accepted", "nodeGroup.reopened"],
    check: (event, context) => {
      const { entity, history } = context
      if (event.type === "nodeGroup.asked") return checkScaleUp(event, context)
      if (event.type === "nodeGroup.failed") return !isBackedOff(context, entity) || `counts ${entity} as failed twice`
      const account = history.part(Account)
      if (!account.machines.some(({ group, state }) => group === entity && state === "coming")) return true
      return !history.faultFree.isSinceStart ? afterFault : !hasRead(context, account.changed_ms) ? cloudChanged
        : `reported the scale-up of ${entity} as complete while a machine is pending`
    }
  }),
  always({
    id: "node-group.unneeded-node-justified",
    says: "a Node is considered unneeded only if it is underutilized and its pods fit elsewhere",
    trust: { taken: "that it considers the Node unneeded: it drains no other Node and, before any fault, removes no "
      + "other machine" },
    each: ["idleNode.seen", "idleNode.drained"], needs, uses: [Account], recalls: ["nodeGroup.asked"],
    check: (_, context) => {
      const reason = whyNeeded(context)
      return reason === undefined || `considers ${context.entity} unneeded, but ${reason}`
    }
  })
]
