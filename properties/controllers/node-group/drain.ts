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
import { Account, heardByAccount } from "#properties/cloud-provider/account.ts"
import { backTo, type Version } from "#properties/history/kept.ts"
import { committed, type History } from "#properties/history.ts"
import { isOver } from "#model/pod/phase.ts"
import { kept } from "#properties/property.ts"
import { matchesSelector, nodeOf } from "#properties/scheduler/fit.ts"

const slack_ms = 2 // Allows for two clock readings rounded to whole ms.
const calls_ms = 10_000 // ASSUMED: its API requests meanwhile, in a fault-free cluster.

export const isClosed = ({ spec }: Node): boolean =>
  spec.taints?.some(({ key }) => key === limits.toBeDeletedTaint) === true

/** The taint is added and removed alone. It is removed only if the drain has ended and the machine keeps running. */
export const closesNodesOnly = ({ calm }: History) => {
  const account = new Account()
  const emptied = new Set<string>()
  return (line: Line): string | number | undefined => {
    account.hear(line)
    if (line.event.type === "idleNode.drained") emptied.add(line.entity)
    else if (line.event.type === "idleNode.kept" || line.event.type === "idleNode.returned") emptied.delete(line.entity)
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated" || isClosed(change.object) === isClosed(change.previous)) return undefined
    const { object, previous } = change
    const { name } = object.metadata
    if (calm.isUntouched && !isClosed(object) && (emptied.has(name)
      || [...account.machines.values()].some((one) => one.name === name && one.state !== "running"))) {
      return `${name} lost its to-be-deleted taint while it is being drained or its machine is stopping`
    }
    const others = (previous.spec.taints ?? []).filter(({ key }) => key !== limits.toBeDeletedTaint)
    const taint = { key: limits.toBeDeletedTaint, effect: "NoSchedule" }
    const taints = (object.spec.taints ?? []).map((one) =>
      one.key === taint.key ? { key: one.key, effect: one.effect } : one)
    const expected = { ...previous.spec, taints: isClosed(object) ? [...others, taint] : others }
    return equal({ ...object.spec, taints }, expected) && equal(object.metadata.labels, previous.metadata.labels) ? kept
      : `${name} changed more than its to-be-deleted taint: spec ${JSON.stringify(previous.spec)} became `
        + JSON.stringify(object.spec)
  }
}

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
export const evictsPatiently = ({ calm, now }: History) => {
  /** By Node: when its drain began. */
  const drains = new ByActor<Pick<Line, "at_ms" | "clock_ms" | "seq">>()
  const isFromClosed = (actor: string, key: string): boolean => [...drains.of(actor)].some(([name, { seq }]) =>
    versionsSince(now.nodes.history(name), seq).some((node) => node !== undefined && isClosed(node))
    && versionsSince(now.pods.history(key), seq).some((pod) => pod !== undefined && nodeOf(pod) === name))
  const tries = new ByActor<Try>()
  return ({ actor, at_ms, clock_ms, entity, event, seq }: Line): string | number | undefined => {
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
        if (!isFromClosed(actor, event.key)) return `${event.key} was evicted from a Node not tainted for a drain`
        const pod = now.pods.named(event.key)
        const since = pod === undefined ? undefined : drains.get(actor, nodeOf(pod))
        const last = tries.get(actor, event.key)
        // The client resends the same request if the server did not accept it.
        if (pod === undefined || since === undefined || last?.request === entity) return undefined
        tries.set(actor, event.key, { request: entity, clock_ms, isDone: false })
        const alone = now.pods.since(pod.metadata.uid, (a, b) => equal(controllerOf(a), controllerOf(b)))
        if (controllerOf(pod) === undefined && alone!.at_ms <= since.at_ms + limits.taintSettles_ms / 2) {
          return `${event.key} was evicted, but has no controller to replace it`
        }
        const past_ms = clock_ms - since.clock_ms
        const isSettled = past_ms >= limits.taintSettles_ms - slack_ms
        const isLate = calm.isUntouched && past_ms > limits.taintSettles_ms + limits.eviction_ms_max + calls_ms
        const isDue = last === undefined
          || (!last.isDone && !isLate && clock_ms - last.clock_ms >= limits.evictionRetry_ms - slack_ms)
        return isSettled && isDue ? kept : `${event.key} was evicted ${past_ms} ms after the drain of its Node began`
          + (last === undefined ? "" : `, and ${clock_ms - last.clock_ms} ms after the previous attempt`)
      }
      default: return undefined
    }
  }
}
export const heardByEvictions = ["idleNode.drained", "idleNode.kept", "idleNode.returned", "request.sent",
  "request.answered", "process.crashed", "process.stopped"]

interface Drain extends Pick<Line, "clock_ms" | "seq"> {
  /** The drain's writes to the Node, and its evictions. */
  readonly requests: Set<string>
  /** The reasons for which those requests were rejected. */
  readonly refusals: Set<string>
}

/** The minimum drain time before the reason can apply, and whether it is true. */
type Reason = readonly [least_ms: number, isThere: boolean]
/** The valid reasons for keeping an unneeded machine in a fault-free cluster. */
const reasonsFor = (
  { now }: History, name: string, { refusals, seq }: Drain
): Readonly<Record<string, Reason>> => {
  const pods = now.pods.by("node", name).filter((pod) => !isOver(pod))
  const tried_ms = limits.taintSettles_ms + limits.eviction_ms_max - limits.evictionRetry_ms
  const hasTwoBudgets = (pod: Pod): boolean => now.poddisruptionbudgets.all().filter(({ metadata, spec }) =>
    metadata.namespace === pod.metadata.namespace && matchesSelector(spec.selector, pod)).length > 1
  return {
    // A PodDisruptionBudget blocked an eviction.
    TooManyRequests: [tried_ms, refusals.has("TooManyRequests")],
    // A pod that two PodDisruptionBudgets cover cannot be evicted.
    500: [tried_ms, refusals.has("500") && pods.some(hasTwoBudgets)],
    "a pod that nobody would replace": [limits.taintSettles_ms, pods.some((pod) => controllerOf(pod) === undefined)],
    "pods did not stop": [limits.taintSettles_ms + limits.grace_ms_max,
      pods.some(({ metadata }) => metadata.deletionTimestamp !== undefined)],
    // Other clients also write the Node.
    Conflict: [0, refusals.has("Conflict")],
    // A user may have recreated the Node since.
    NotFound: [0, versionsSince(now.nodes.history(name), seq).includes(undefined)]
  }
}

export const longest_ms = limits.taintSettles_ms + limits.eviction_ms_max + limits.grace_ms_max + calls_ms

export const endsForAReason = (history: History) => {
  const account = new Account()
  const drains = new ByActor<Drain>()
  const growths = new ByActor<number>()
  return (line: Line): string | number | undefined => {
    account.hear(line)
    const { actor, clock_ms, entity, event, seq } = line
    switch (event.type) {
      case "idleNode.drained":
        return void drains.set(actor, entity, { clock_ms, seq, requests: new Set(), refusals: new Set() })
      case "request.sent":
        for (const [name, { requests }] of drains.of(actor)) {
          const isOfIt = event.subresource === "eviction" || (event.resource === "nodes" && event.key === name)
          if (isOfIt) requests.add(entity)
        }
        return undefined
      case "request.answered":
        for (const [, { refusals, requests }] of drains.of(actor)) {
          if (requests.delete(entity) && event.code >= 400) refusals.add(event.reason ?? String(event.code))
        }
        return undefined
      case "nodeGroup.accepted": return void growths.set(actor, entity, clock_ms)
      case "nodeGroup.completed": return void growths.take(actor, entity)
      case "cloudManager.led": return void growths.forget(actor)
      case "nodeGroup.failed": {
        const past_ms = clock_ms - (growths.take(actor, entity) ?? clock_ms)
        const isTrue = event.reason !== "timeout" || past_ms >= limits.provision_ms_max - slack_ms
        return event.reason !== "" && isTrue ? kept : `${entity} failed for "${event.reason}" after only ${past_ms} ms`
      }
      case "idleNode.returned": {
        if ([...account.machines.values()].some(({ name, state }) => name === entity && state === "running")) {
          return `${entity} was reported as removed, but its machine is still running`
        }
        const past_ms = clock_ms - drains.take(actor, entity)!.clock_ms
        return !history.calm.isUntouched || past_ms <= longest_ms ? kept
          : `${entity} was drained for ${past_ms} ms, expected at most ${longest_ms} ms`
      }
      case "idleNode.kept": {
        const drain = drains.take(actor, entity)!
        // Failed reads and failed cloud calls emit no events. A conflict can always be checked: only a write gets one.
        if (!history.calm.isUntouched && event.reason !== "Conflict") return undefined
        const past_ms = clock_ms - drain.clock_ms
        const [least_ms, isThere] = reasonsFor(history, entity, drain)[event.reason] ?? [0, false]
        return isThere && past_ms >= least_ms - slack_ms ? kept
          : `${entity} was kept for "${event.reason}" after ${past_ms} ms, but that reason is false or premature`
      }
      default: return undefined
    }
  }
}
export const heardByEnds = [...heardByAccount, "nodeGroup.", "idleNode.", "cloudManager.led", "request.sent",
  "request.answered"]

/** When the last Node of that name was deleted, ignoring any that may have lived only between two iterations. */
const lastSeen_ms = ({ nodes }: History["now"], name: string): number => {
  let went_ms = 0
  for (const { at_ms, object } of nodes.history(name)) {
    if (object === undefined) went_ms = at_ms
    else if (went_ms - at_ms > limits.scanInterval_ms + calls_ms) return went_ms
  }
  return 0
}

/** A machine without a Node is removed only after the timeout, and only if its group stays at its minimum size. */
export const waitsForNodes = ({ calm, now }: History) => {
  const account = new Account()
  const emptied = new Set<string>()
  return (line: Line): string | number | undefined => {
    const { at_ms, entity, event } = line
    if (event.type === "idleNode.drained") emptied.add(entity)
    else if (event.type === "idleNode.returned" || event.type === "idleNode.kept") emptied.delete(entity)
    const { group = "", name = "", since_ms = 0, state } = account.machines.get(entity) ?? {}
    const size = account.sizeOf(group)
    account.hear(line)
    if (event.type !== "instance.stopping" || state !== "running" || emptied.has(name) || !calm.isUntouched) {
      return undefined
    }
    if (now.nodes.named(name) !== undefined) return `${name} was removed without draining its Node`
    const past_ms = at_ms - Math.max(since_ms, lastSeen_ms(now, name))
    const least = account.cloud!.groups.find((one) => one.name === group)!.size_min
    // The machine of a draining Node may have been removed since the iteration read the size.
    return past_ms >= limits.provision_ms_max && size + emptied.size > least ? kept
      : `${name} was removed after ${past_ms} ms without a Node; ${group} has ${size} machines (minimum ${least})`
  }
}
