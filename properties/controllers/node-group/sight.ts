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
import type { Line } from "#model/events.ts"
import * as cloud from "#model/limits/cloud-provider.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { Account, type Group, heardByAccount } from "#properties/cloud-provider/account.ts"
import { emptyOf } from "#properties/controllers/node-group/orderable.ts"
import type { History } from "#properties/history.ts"
import { kept } from "#properties/property.ts"
import { hasInterPodConstraints } from "#properties/scheduler/inter-pod-constraints.ts"
import {
  add, allocatableOf, fits, matchesSelector, isReady, nodeOf, priorityOf, type Sums
} from "#properties/scheduler/fit.ts"

/** The maximum age of an iteration's first cloud read when it decides: two calls, plus the staleness of a response. */
export const read_ms = 2 * cloud.callTimeout_ms + cloud.staleness_ms_max
/** The same bound before any fault. */
const readUntouched_ms = 5_000 // ASSUMED: two responses and their staleness.
const slack_ms = 2 // Allows for two clock readings rounded to whole ms.
/** A creationTimestamp is truncated to seconds, and is committed a moment later. */
const stamp_ms = 1_200 // ASSUMED

export const heardBySight = [...heardByAccount, "reflector.listed", "reflector.reported", "nodeGroup.", "idleNode.seen",
  "idleNode.drained", "process.resumed", "process.crashed", "process.stopped"]

/** True if the pod is unschedulable and its priority is high enough to trigger a scale-up. */
export const isWaiting = (pod: Pod): boolean => nodeOf(pod) === "" && pod.metadata.deletionTimestamp === undefined
  && priorityOf(pod) >= limits.priority_min
  && pod.status.conditions?.some(({ reason, type }) => type === "PodScheduled" && reason === "Unschedulable") === true
/** True if the pod's only scheduling constraints are its resource requests. */
export const isPlain = (pod: Pod): boolean => !hasInterPodConstraints(pod) && !hasClaims(pod)
  && pod.spec.affinity === undefined && pod.spec.nodeSelector === undefined

export const usedOn = ({ metadata: { name } }: Node, pods: ReadonlyArray<Pod>): Sums => {
  const used: Sums = new Map()
  for (const pod of pods) if (nodeOf(pod) === name && !isOver(pod)) add(used, requestsOf(pod.spec), 1)
  return used
}
/** The larger of the node's requested CPU and memory fractions. */
export const utilizationOf = (node: Node, pods: ReadonlyArray<Pod>): number => {
  const [room, used] = [allocatableOf(node), usedOn(node, pods)]
  return Math.max(...["cpu", "memory"].map((resource) => (used.get(resource) ?? 0) / room[resource]!))
}

/** Tracks each process's informer caches and the state of the cloud. */
class Sight {
  readonly account = new Account()
  readonly #history: History
  readonly #shown = new ByActor<number>()
  /** By group: since when it has been at its minimum size. */
  readonly #least = new Map<string, number>()
  #changed_ms = -Infinity
  #resumed_ms = -Infinity

  constructor(history: History) {
    this.#history = history
  }

  hear(line: Line): void {
    const { actor, at_ms, entity, event } = line
    this.account.hear(line)
    if (this.account.cloud === undefined) return
    if (event.type === "reflector.reported" || event.type === "reflector.listed") {
      this.#shown.set(actor, entity, event.resourceVersion)
    } else if (event.type === "process.resumed") this.#resumed_ms = at_ms
    else if (event.type.startsWith("instance")) {
      this.#changed_ms = at_ms
      for (const { name, size_min } of this.account.cloud?.groups ?? []) {
        if (this.account.sizeOf(name) > size_min) this.#least.delete(name)
        else if (!this.#least.has(name)) this.#least.set(name, at_ms)
      }
    }
  }

  budgets(actor: string): ReadonlyArray<PodDisruptionBudget> {
    const revision = this.#shown.get(actor, "poddisruptionbudgets") ?? 0
    return this.#history.at(revision).poddisruptionbudgets.all()
  }
  nodes(actor: string): ReadonlyArray<Node> {
    return this.#history.at(this.#shown.get(actor, "nodes") ?? 0).nodes.all()
  }
  pods(actor: string): ReadonlyArray<Pod> {
    return this.#history.at(this.#shown.get(actor, "pods") ?? 0).pods.all()
  }
  /** True if the autoscaler's cloud reads must still be current, even if its machine stalled briefly. */
  isSure(at_ms: number, changed_ms = this.#changed_ms): boolean {
    const { doClocksAgree, isUntouched } = this.#history.calm
    return doClocksAgree
      && at_ms - Math.max(changed_ms, this.#resumed_ms) >= (isUntouched ? readUntouched_ms : 2 * read_ms)
  }
  /** True if the machine's group is at its minimum size and the autoscaler must know that. */
  hasLeast(machine: string, at_ms: number): boolean {
    const { group } = [...this.account.machines.values()].find(({ name }) => name === machine) ?? {}
    return group !== undefined && this.isSure(at_ms, this.#least.get(group) ?? Infinity)
  }
}

interface Growth {
  readonly by: number
  readonly pods: number
}
/** The scale-up that `count` pods like this one need. */
const growthOf = (pod: Pod, count: number, group: Group, size: number): Growth => {
  const node = emptyOf(group)
  const used: Sums = new Map()
  let each = 0
  for (; each < count && fits(pod, node, used); each++) add(used, requestsOf(pod.spec), 1)
  const by = each === 0 ? 0 : Math.min(Math.ceil(count / each), group.size_max - size)
  return { by, pods: Math.min(count, by * each) }
}

/** These events close the previous scale-up. Its other machines may still fail after it was abandoned. */
const begins: ReadonlyArray<string> = ["nodeGroup.failed", "nodeGroup.accepted", "nodeGroup.reopened"]

/** Checked only where one answer is right: all pending pods are alike and fit nowhere, and no machine is pending. */
export const ordersWhatIsNeeded = (history: History) => {
  const sight = new Sight(history)
  const { account } = sight
  const backedOff = new ByActor<true>()
  /** By group: when a machine of the last scale-up failed to be created. */
  const failed = new Map<string, number>()
  const isWhole = (nodes: ReadonlyArray<Node>, { name }: Group): boolean => {
    const known = nodes.filter((node) => !isUninitialised(node)).map(({ metadata }) => metadata.name)
    return account.sizeOf(name) === [...account.machines.values()].filter((one) =>
      one.group === name && one.state === "running" && known.includes(one.name)).length
  }
  return (line: Line): string | number | undefined => {
    const { actor, at_ms, entity, event } = line
    if (event.type === "instance.failed") failed.set(account.machines.get(entity)!.group, at_ms)
    sight.hear(line)
    if (event.type === "nodeGroup.failed") {
      if (backedOff.get(actor, entity) === true) return `${actor} counts ${entity} as failed twice`
      backedOff.set(actor, entity, true)
    } else if (event.type === "nodeGroup.reopened") backedOff.take(actor, entity)
    else if (event.type === "process.crashed" || event.type === "process.stopped") backedOff.forget(event.process)
    if (begins.includes(event.type)) failed.delete(entity)
    if (event.type === "nodeGroup.completed" && history.calm.isUntouched && sight.isSure(at_ms)
      && [...account.machines.values()].some(({ group, state }) => group === entity && state === "coming")) {
      return `${actor} reported the scale-up of ${entity} as complete while a machine is pending`
    }
    if (event.type !== "nodeGroup.asked") return undefined
    if (history.calm.isUntouched && at_ms - (failed.get(entity) ?? Infinity) > 2 * limits.scanInterval_ms) {
      return `${actor} scaled up ${entity} again without backing off after a failed machine`
    }
    if (!sight.isSure(at_ms)) return undefined
    const had = account.sizeOf(entity)
    if (event.size !== had + event.by) {
      return `${actor} requested size ${event.size} for ${entity}, expected ${had} + ${event.by}`
    }
    const [nodes, pods] = [sight.nodes(actor), sight.pods(actor)]
    const waiting = pods.filter(isWaiting)
    const areNew = history.calm.isUntouched && waiting.every(({ metadata: { uid } }) =>
      at_ms - (history.now.pods.first(uid)?.at_ms ?? -Infinity) < limits.newPodAge_ms - stamp_ms)
    if (areNew) return `${actor} requested machines for pods that are too new`
    const [first] = waiting
    if (first === undefined) return `${actor} requested machines without an unschedulable pod`
    const { groups } = account.cloud!
    if (!groups.every((group) => isWhole(nodes, group)) || !pods.every(isPlain)
      || !waiting.every(({ spec }) => equal(requestsOf(spec), requestsOf(first.spec)))
      || nodes.some((node) => waiting.some((pod) => fits(pod, node, usedOn(node, pods))))) return undefined
    const growths = groups.filter(({ name }) => backedOff.get(actor, name) === undefined).map((group) =>
      ({ name: group.name, ...growthOf(first, waiting.length, group, account.sizeOf(group.name)) }))
    const most = Math.max(...growths.map((one) => one.pods))
    const fewest = Math.min(...growths.filter((one) => one.pods === most).map(({ by }) => by))
    const own = growths.find(({ name }) => name === entity)
    return own?.pods === most && own.by === fewest && event.by === fewest && event.pods === most ? kept
      : `${actor} requested ${event.by} more in ${entity} for ${event.pods} of ${waiting.length} pods; options: `
        + JSON.stringify(growths)
  }
}

export const isIdleAsSeen = (history: History) => {
  const sight = new Sight(history)
  const askedAt_ms = new ByActor<number>()
  return (line: Line): string | number | undefined => {
    const { actor, at_ms, clock_ms, entity, event } = line
    sight.hear(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") askedAt_ms.forget(event.process)
    if (event.type === "nodeGroup.asked") askedAt_ms.set(actor, "", clock_ms)
    if (event.type !== "idleNode.seen" && event.type !== "idleNode.drained") return undefined
    const wrong = (why: string): string => `${actor} considers ${entity} unneeded, but ${why}`
    if (sight.hasLeast(entity, at_ms)) return wrong("its group is at its minimum size")
    if (clock_ms - (askedAt_ms.get(actor, "") ?? -Infinity) < limits.delayAfterAdd_ms - slack_ms) {
      return wrong("a scale-up was just requested")
    }
    const [nodes, pods] = [sight.nodes(actor), sight.pods(actor)]
    const node = nodes.find(({ metadata }) => metadata.name === entity)
    if (node === undefined || !isReady(node)) return wrong("it is not ready")
    const own = pods.filter((pod) => nodeOf(pod) === entity && !isOver(pod))
    const alone = own.find((pod) => controllerOf(pod) === undefined)
    if (alone !== undefined) return wrong(`its pod ${alone.metadata.name} has no controller`)
    const budget = sight.budgets(actor).find(({ metadata, spec, status }) => status.disruptionsAllowed === 0
      && own.some((pod) => pod.metadata.namespace === metadata.namespace && matchesSelector(spec.selector, pod)))
    if (budget !== undefined) return wrong(`${budget.metadata.name} blocks the eviction of one of its pods`)
    const utilization = utilizationOf(node, pods)
    if (utilization >= limits.utilization_max) return wrong(`its utilization is ${utilization}`)
    const others = nodes.filter((other) => other !== node && isReady(other))
    const left = own.find((pod) => !others.some((other) => fits(pod, other, usedOn(other, pods))))
    return left === undefined ? kept : wrong(`${left.metadata.name} fits nowhere else`)
  }
}
