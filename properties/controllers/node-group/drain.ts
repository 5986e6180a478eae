/**
 * Checks how an unneeded machine is drained. Its Node first gets a taint, in a write that changes nothing else. Its
 * pods are then evicted, with retries for a limited time while a PodDisruptionBudget blocks them.
 *
 * Source: cluster-autoscaler core/scaledown/actuation/{actuator,drain}.go, utils/taints/taints.go, 2026-08.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/by-actor.ts"
import { Account, type Machine } from "#properties/cloud-provider/account.ts"
import { isDaemon } from "#properties/controllers/node-group/pending-pods.ts"
import { backTo, type Version } from "#properties/history/versioned.ts"
import type { History } from "#properties/history.ts"
import { isOver } from "#model/pod/phase.ts"
import { always, type Context, satisfied, type Property, type MonitorResult } from "#properties/property.ts"
import { matchesSelector, nodeOf } from "#model/scheduler/fit.ts"
import { keyOf } from "#model/kinds.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { afterFault } from "#properties/exemptions.ts"
import { sync_ms } from "#properties/history/bounds.ts"

const clockTolerance_ms = 2 * clockGrain_ms

export const isToBeDeleted = ({ spec }: Node): boolean =>
  spec.taints?.some(({ key }) => key === limits.toBeDeletedTaint) === true

/** True if the leader has begun to drain the Node and has not finished. */
const isDraining = ({ history, last }: Context, name: string): boolean => {
  const leader = history.able.actor("cloud-controller-manager") ?? ""
  const [began = -1, ...ended] = drainEvents.map((type) => last(type, name, leader)?.seq ?? -1)
  return began > Math.max(...ended)
}
const drainEvents = ["idleNode.drained", "idleNode.kept", "idleNode.returned"] as const

/** The versions of a name, newest first, that have been current since that event. */
const versionsSince = <T>(versions: Iterable<Version<T>>, seq: number): ReadonlyArray<T | undefined> =>
  Array.from(backTo(versions, (version) => version.seq < seq), ({ object }) => object)

/** The latest eviction attempt for a pod. */
interface Try {
  readonly request: string
  readonly clock_ms: number
  isDone: boolean
}

/**
 * An eviction is by name, so it may hit a replacement pod on another Node. Meanwhile another leader may have removed
 * the taint, or a user may have recreated the Node.
 */
const pacesEvictions = ({ faultFree, now }: History) => {
  /** By Node: when its drain began. */
  const drains = new ByActor<Pick<Line, "at_ms" | "clock_ms" | "seq">>()
  const isFromTainted = (actor: string, key: string): boolean => [...drains.of(actor)].some(([name, { seq }]) =>
    versionsSince(now.nodes.history(name), seq).some((node) => node !== undefined && isToBeDeleted(node))
    && versionsSince(now.pods.history(key), seq).some((pod) => pod !== undefined && nodeOf(pod) === name))
  const tries = new ByActor<Try>()
  return ({ actor, at_ms, clock_ms, entity, event, seq }: Line): MonitorResult => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        drains.forget(event.process)
        tries.forget(event.process)
        return undefined
      case "idleNode.drained":
        tries.forget(actor)
        drains.set(actor, entity, { at_ms, clock_ms, seq })
        return undefined
      case "idleNode.kept":
      case "idleNode.returned":
        return void drains.take(actor, entity)
      case "request.answered":
        for (const [, one] of tries.of(actor)) if (one.request === entity && event.code < 300) one.isDone = true
        return undefined
      case "request.sent": {
        if (event.subresource !== "eviction" || !actor.startsWith("cloud-controller-manager/")) return undefined
        if (!isFromTainted(actor, event.key)) return `${event.key} was evicted from a Node not tainted for a drain`
        const pod = now.pods.named(event.key)
        const since = pod === undefined ? undefined : drains.get(actor, nodeOf(pod))
        const last = tries.get(actor, event.key)
        // The client resends the same request if the server did not accept it.
        if (pod === undefined || since === undefined || last?.request === entity) return undefined
        tries.set(actor, event.key, { request: entity, clock_ms, isDone: false })
        const unowned = now.pods.since(pod.metadata.uid, (a, b) => equal(controllerOf(a), controllerOf(b)))
        if (controllerOf(pod) === undefined && unowned!.at_ms <= since.at_ms + limits.taintSettles_ms / 2) {
          return `${event.key} was evicted, but has no controller to replace it`
        }
        const past_ms = clock_ms - since.clock_ms
        const isSettled = past_ms >= limits.taintSettles_ms - clockTolerance_ms
        const isLate = faultFree.isSinceStart && past_ms > limits.taintSettles_ms + limits.eviction_ms_max + sync_ms
        const isDue = last === undefined
          || (!last.isDone && !isLate && clock_ms - last.clock_ms >= limits.evictionRetry_ms - clockTolerance_ms)
        return isSettled && isDue ? satisfied
          : `${event.key} was evicted ${past_ms} ms after the drain of its Node began`
          + (last === undefined ? "" : `, and ${clock_ms - last.clock_ms} ms after the previous attempt`)
      }
      default: return undefined
    }
  }
}

interface Drain extends Pick<Line, "clock_ms" | "seq"> {
  /** The drain's writes to the Node, and its evictions. */
  readonly requests: Set<string>
  /** The reasons for which those requests were rejected. */
  readonly rejections: Set<string>
}

/** The minimum drain time before the reason can apply, and whether it is true. */
type Reason = readonly [least_ms: number, isReasonTrue: boolean]
/** The valid reasons for keeping an unneeded machine in a fault-free cluster. */
const reasonsFor = (
  { now }: History, name: string, { rejections, seq }: Drain
): Readonly<Record<string, Reason>> => {
  const pods = now.pods.by("node", name).filter((pod) => !isOver(pod) && !isDaemon(pod))
  const tried_ms = limits.taintSettles_ms + limits.eviction_ms_max - limits.evictionRetry_ms
  const hasTwoBudgets = (pod: Pod): boolean => now.poddisruptionbudgets.all().filter(({ metadata, spec }) =>
    metadata.namespace === pod.metadata.namespace && matchesSelector(spec.selector, pod)).length > 1
  return {
    // A PodDisruptionBudget blocked an eviction.
    TooManyRequests: [tried_ms, rejections.has("TooManyRequests")],
    // A pod that two PodDisruptionBudgets cover cannot be evicted.
    500: [tried_ms, rejections.has("500") && pods.some(hasTwoBudgets)],
    "a pod that nobody would replace": [limits.taintSettles_ms, pods.some((pod) => controllerOf(pod) === undefined)],
    "pods did not stop": [limits.taintSettles_ms + limits.grace_ms_max,
      pods.some(({ metadata }) => metadata.deletionTimestamp !== undefined)],
    // Other clients also write the Node.
    Conflict: [0, rejections.has("Conflict")],
    // A user may have recreated the Node since.
    NotFound: [0, versionsSince(now.nodes.history(name), seq).includes(undefined)]
  }
}

export const drain_ms = limits.taintSettles_ms + limits.eviction_ms_max + limits.grace_ms_max + sync_ms

const endsForAReason = (history: History) => {
  const account = history.part(Account)
  const drains = new ByActor<Drain>()
  const growths = new ByActor<number>()
  return (line: Line): MonitorResult => {
    const { actor, clock_ms, entity, event, seq } = line
    switch (event.type) {
      case "idleNode.drained":
        return void drains.set(actor, entity, { clock_ms, seq, requests: new Set(), rejections: new Set() })
      case "request.sent":
        for (const [name, { requests }] of drains.of(actor)) {
          const belongsToDrain = event.subresource === "eviction" || (event.resource === "nodes" && event.key === name)
          if (belongsToDrain) requests.add(entity)
        }
        return undefined
      case "request.answered":
        for (const [, { rejections, requests }] of drains.of(actor)) {
          if (requests.delete(entity) && event.code >= 400) rejections.add(event.reason ?? String(event.code))
        }
        return undefined
      case "nodeGroup.accepted": return void growths.set(actor, entity, clock_ms)
      case "nodeGroup.completed": return void growths.take(actor, entity)
      case "cloudManager.led": return void growths.forget(actor)
      case "nodeGroup.failed": {
        const past_ms = clock_ms - (growths.take(actor, entity) ?? clock_ms)
        const isTrue = event.reason !== "timeout" || past_ms >= limits.provision_ms_max - clockTolerance_ms
        return event.reason !== "" && isTrue ? satisfied
          : `${entity} failed for "${event.reason}" after only ${past_ms} ms`
      }
      case "idleNode.returned": {
        if (account.machines.some(({ name, state }) => name === entity && state === "running")) {
          return `${entity} was reported as removed, but its machine is still running`
        }
        const past_ms = clock_ms - drains.take(actor, entity)!.clock_ms
        return !history.faultFree.isSinceStart || past_ms <= drain_ms ? satisfied
          : `${entity} was drained for ${past_ms} ms, expected at most ${drain_ms} ms`
      }
      case "idleNode.kept": {
        const drain = drains.take(actor, entity)!
        // Failed reads and failed cloud calls emit no events. A conflict can always be checked: only a write gets one.
        if (!history.faultFree.isSinceStart && event.reason !== "Conflict") return afterFault
        const past_ms = clock_ms - drain.clock_ms
        const [least_ms, isReasonTrue] = reasonsFor(history, entity, drain)[event.reason] ?? [0, false]
        return isReasonTrue && past_ms >= least_ms - clockTolerance_ms ? satisfied
          : `${entity} was kept for "${event.reason}" after ${past_ms} ms, but that reason is false or premature`
      }
      default: return undefined
    }
  }
}

/** When the last Node of that name was deleted, ignoring any that may have lived only between two iterations. */
const lastSeen_ms = ({ nodes }: History["now"], name: string): number => {
  let went_ms = 0
  for (const { at_ms, object } of nodes.history(name)) {
    if (object === undefined) went_ms = at_ms
    else if (went_ms - at_ms > limits.scanInterval_ms + sync_ms) return went_ms
  }
  return 0
}

/** The event at which the Node last got the to-be-deleted taint. */
const taintedAt = ({ nodes }: History["now"], name: string): number | undefined => {
  let since: number | undefined
  for (const { object, seq } of nodes.history(name)) {
    if (object !== undefined && isToBeDeleted(object)) since = seq
    else if (since !== undefined) break
  }
  return since
}
const machineOf = ({ entity, history }: Context & { readonly entity: string }): Machine =>
  history.part(Account).machine(entity)!

export const drain: ReadonlyArray<Property> = [
  always({
    id: "node-group.drained-before-removal",
    says: "a tainted Node's machine is removed only after the pods that were bound before the taint have ended",
    each: "instance.stopping", needs: ["nodes", "pods"], uses: [Account],
    // A machine without a Node is not drained. The pod garbage collector removes its pods.
    while: (_, context) => context.now.nodes.named(machineOf(context).name) !== undefined
      && taintedAt(context.now, machineOf(context).name) !== undefined,
    // A scheduler that has not observed the taint may still bind pods. A DaemonSet's pods stay, even if orphaned.
    check: (_, context) => {
      const [{ now }, { name }] = [context, machineOf(context)]
      const leftover = now.pods.by("node", name).find((pod) => !isOver(pod) && now.pods.versions(pod.metadata.uid)
        .some(({ object, seq }) => seq < taintedAt(now, name)! && object?.spec.nodeName === name)
        && !now.pods.versions(pod.metadata.uid).some(({ object }) => object !== undefined && isDaemon(object)))
      return leftover && `removed ${name} with ${keyOf(leftover)} still on it`
    }
  }),
  always({
    id: "node-group.only-taint-changed",
    says: "the autoscaler changes only its own taint on a Node, and keeps the taint while the Node is being removed",
    trust: { taken: "that the drain has ended, after which it may remove the taint: its reason for keeping a Node "
      + "is compared with its client's events and the committed pods" },
    each: "nodes.updated", needs: ["cloud"], uses: [Account], recalls: drainEvents,
    while: (node, { previous }) => isToBeDeleted(node) !== isToBeDeleted(previous),
    check: (node, context) => {
      const [{ history, previous }, { name }] = [context, node.metadata]
      const isLeaving = !isToBeDeleted(node) && (isDraining(context, name)
        || history.part(Account).machines.some((one) => one.name === name && one.state !== "running"))
      const others = (previous.spec.taints ?? []).filter(({ key }) => key !== limits.toBeDeletedTaint)
      const taint = { key: limits.toBeDeletedTaint, effect: "NoSchedule" }
      const taints = (node.spec.taints ?? []).map((one) =>
        one.key === taint.key ? { key: one.key, effect: one.effect } : one)
      const expected = { ...previous.spec, taints: isToBeDeleted(node) ? [...others, taint] : others }
      if (!equal({ ...node.spec, taints }, expected) || !equal(node.metadata.labels, previous.metadata.labels)) {
        return `changed more than its to-be-deleted taint: spec ${JSON.stringify(previous.spec)} became `
          + JSON.stringify(node.spec)
      }
      return !isLeaving || (!history.faultFree.isSinceStart ? afterFault
        : "lost its to-be-deleted taint while it is being drained or its machine is stopping")
    }
  }),
  always("node-group.drain-tainted-and-paced",
    "the autoscaler evicts pods only from a Node that it has tainted, and paces its retries", [], pacesEvictions,
    [...drainEvents, "request.sent", "request.answered", "process.crashed", "process.stopped"], {
      trust: { taken: "when the drain began: it evicts no pod before reporting that, and the committed Node must "
        + "have the taint" }
    }),
  always("node-group.decisions-justified",
    "the autoscaler backs off a node group, and keeps or removes an unneeded machine, only for a true reason", [],
    endsForAReason, ["nodeGroup.", "idleNode.", "cloudManager.led", "request.sent", "request.answered"], {
      trust: { unchecked: "after a fault, any reason for keeping a machine except a conflict: reads and cloud calls "
        + "emit no events" }
    }),
  always<"instance.stopping">({
    id: "node-group.unregistered-machine-timeout",
    says: "a machine without a Node is removed only after the registration timeout",
    trust: { taken: "that it is draining that machine's Node: the Node must be unneeded according to its informer "
      + "caches" },
    each: "instance.stopping", needs: ["nodes"], uses: [Account], recalls: drainEvents,
    while: (_, context) => machineOf(context).hasRun && !isDraining(context, machineOf(context).name),
    unless: [afterFault],
    check: (_, context) => {
      const [{ at_ms, history, now }, { group, name, since_ms }] = [context, machineOf(context)]
      if (now.nodes.named(name) !== undefined) return `removed ${name} without draining its Node`
      const account = history.part(Account)
      const past_ms = at_ms - Math.max(since_ms, lastSeen_ms(now, name))
      const [size, { size_min }] = [account.sizeOf(group), account.configOf(group)]
      // The machine of a draining Node may have been removed since the iteration read the size.
      const draining = account.machines.filter((one) => isDraining(context, one.name)).length
      return (past_ms >= limits.provision_ms_max && size + draining > size_min)
        || `removed ${name} after ${past_ms} ms without a Node; ${group} has ${size} machines (minimum ${size_min})`
    }
  })
]
