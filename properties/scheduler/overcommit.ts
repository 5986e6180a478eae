/**
 * Invariant 53 at the time of a binding, on committed objects: a node's non-terminal pods fit its allocatable
 * resources.
 *
 * This holds for a single scheduler with a current cache. Decisions are exempt for `settled_ms` after: two schedulers
 * lead or the leader is new (its informer may lag, and the old leader's bindings may still arrive); a binding with an
 * unknown outcome was forgotten; the node's allocatable resources or its object changed. Whatever the informers had not
 * observed at the decision is exempt without a time limit. A pod that was created with a nodeName or bound by a user is
 * not the scheduler's decision, but must be counted once observed. Kubelet admission is the last check: it must reject
 * pods that do not fit.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type Committed, type History } from "#properties/history.ts"
import { settled_ms } from "#properties/history/bounds.ts"
import { satisfied, type MonitorResult } from "#properties/property.ts"
import { Attempts } from "#properties/scheduler/attempts.ts"
import { add, allocatableOf, nodeOf, type Sums } from "#properties/scheduler/fit.ts"

/** Describes the resource that the pod overcommits on its node, if any. */
const checkOvercommit = (pod: Pod, node: Node, used: Sums): string | undefined => {
  const allocatable = allocatableOf(node)
  const requests = requestsOf(pod.spec)
  for (const resource in requests) {
    const sum = used.get(resource) ?? 0
    if (requests[resource]! > 0 && sum > (allocatable[resource] ?? 0)) {
      return `binding pod ${pod.metadata.name} to ${nodeOf(pod)} raises its requests to ${sum} ${resource} of ` +
        `${allocatable[resource] ?? 0} allocatable`
    }
  }
  return undefined
}

interface Decision {
  /** When the cycle began. A pause, or a wait for volumes or the API server, can delay the binding for long. */
  readonly at_ms: number
  /** The number of leader elections up to and including this scheduler's. */
  readonly epoch: number
  /** The revisions of pods and of the node that the scheduler had observed. */
  readonly pods: number
  readonly node: number
  /** The scheduler has stopped counting the pod. */
  isForgotten: boolean
}

/** By pod and node: the oldest decision that may still take effect. */
class Decisions {
  readonly #attempts: Attempts
  readonly #epochs = new Map<string, number>()
  readonly #open = new Map<string, Decision>()
  readonly #now: History["now"]
  leaders = 0

  constructor(history: History) {
    this.#now = history.now
    this.#attempts = history.part(Attempts)
  }

  onEvent(line: Line): void {
    const { actor, at_ms, entity, event } = line
    if (event.type === "schedulerProcess.led") this.#epochs.set(actor, ++this.leaders)
    else if (event.type === "podBinding.began") {
      const key = `${entity} ${event.node}`
      if (this.#open.has(key)) return
      const { began, chosen } = this.#attempts.at(line) ?? {}
      this.#open.set(key, { at_ms: began?.at_ms ?? at_ms, epoch: this.#epochs.get(actor) ?? 0, isForgotten: false,
        pods: began?.event.revision ?? 0, node: chosen?.revision ?? 0 })
    } else if (event.type === "podBinding.failed") {
      const decision = this.#open.get(`${entity} ${event.node}`)
      if (decision !== undefined) decision.isForgotten = true
      if (event.reason !== "unknown") this.#open.delete(`${entity} ${event.node}`)
    }
  }

  of({ metadata: { uid }, spec: { nodeName } }: Pod): Decision | undefined {
    return this.#open.get(`${uid} ${nodeName}`)
  }

  /** True if the pod's scheduler had observed everything that is on the node now when it decided. */
  wasObserved(pod: Pod, node: Node): boolean {
    const decision = this.of(pod)
    return decision === undefined || !this.#wasOther(node, decision.node) && this.#now.pods
      .by("node", node.metadata.name).every((other) => other === pod || this.#isKnown(other, decision))
  }
  /** True if the node had different allocatable resources in the observed version or a later one. */
  #wasOther(node: Node, observedRevision: number): boolean {
    for (const { object, revision } of this.#now.nodes.history(node.metadata.name)) {
      if (object !== undefined && !sameAmounts(object, node)) return true
      if (revision <= observedRevision) return false
    }
    return false
  }
  #isKnown(other: Pod, { pods, epoch }: Decision): boolean {
    const own = this.of(other)
    if (own?.epoch === epoch && !own.isForgotten) return true
    const bound = this.#now.pods.versions(other.metadata.uid)
      .find(({ object }) => object !== undefined && nodeOf(object) !== "")
    return bound === undefined || bound.revision <= pods
  }
}

export const boundPodsFit = (history: History): (line: Line) => MonitorResult => {
  const { now } = history
  const exemptUntil_ms = new Map<string, number>()
  const decisions = new Decisions(history)
  let allExemptUntil_ms = 0
  /** The uids of pods that bypassed the scheduler, or may do so. */
  const byUser = new Set<string>()
  const usedOn = (name: string): Sums => {
    const used: Sums = new Map()
    for (const pod of now.pods.by("node", name)) if (!isOver(pod)) add(used, requestsOf(pod.spec), 1)
    return used
  }
  /** The last two versions of the Node with that name, newest first. A deleted Node keeps its last version. */
  const lastOf = (name: string): ReadonlyArray<Node> => {
    const last: Array<Node> = []
    for (const { object } of now.nodes.history(name)) if (object !== undefined && last.push(object) === 2) break
    return last
  }
  const podChanged = (change: Committed<"pods">, at_ms: number): MonitorResult => {
    const pod = change.object
    const name = nodeOf(pod)
    if (change.type === "object.deleted" || name === "" || isOver(pod)) return undefined
    if (change.type === "object.created") byUser.add(pod.metadata.uid)
    else if (change.type === "object.seen") return undefined
    else if (nodeOf(change.previous) !== "" && !isOver(change.previous)) return undefined
    const [node] = lastOf(name)
    const decision = decisions.of(pod)
    const decided_ms = decision?.at_ms ?? at_ms
    // A leader that was paused during a takeover briefly continues with its old cache, however stale.
    const isFromOldLeader = decision !== undefined && decision.epoch < decisions.leaders
    const isExempt = isFromOldLeader || decided_ms < allExemptUntil_ms || decided_ms < (exemptUntil_ms.get(name) ?? 0)
    // The current leader must first observe this binding.
    if (isFromOldLeader || decision?.isForgotten === true) {
      exemptUntil_ms.set(name, Math.max(at_ms + settled_ms, exemptUntil_ms.get(name) ?? 0))
    }
    if (node === undefined || byUser.has(pod.metadata.uid)) return undefined
    const reason = checkOvercommit(pod, node, usedOn(name))
    if (reason === undefined) return satisfied
    return isExempt ? { name: "unsettled", atMost_ms: settled_ms }
      : decisions.wasObserved(pod, node) ? reason : { name: "stale-cache" }
  }
  const nodeChanged = ({ object, type }: Committed<"nodes">, at_ms: number): void => {
    const { name } = object.metadata
    const [, before] = lastOf(name)
    const isSame = type !== "object.deleted" && (before === undefined || sameAmounts(before, object))
    if (!isSame) exemptUntil_ms.set(name, at_ms + settled_ms)
  }
  return (line) => {
    const { actor, at_ms, event } = line
    decisions.onEvent(line)
    switch (event.type) {
      case "schedulerProcess.led":
        // The first leader has no predecessor, and nothing was bound before it.
        if (decisions.leaders > 1) allExemptUntil_ms = at_ms + settled_ms
        return undefined
      case "podBinding.failed":
        if (event.reason === "unknown") allExemptUntil_ms = at_ms + settled_ms
        return undefined
      case "request.sent": {
        if (event.subresource !== "binding" || actor.startsWith("scheduler/")) return undefined
        const meant = now.pods.named(event.key)
        if (meant !== undefined) byUser.add(meant.metadata.uid)
        return undefined
      }
      default: {
        const node = committed(line, "nodes")
        if (node !== undefined) nodeChanged(node, at_ms)
        const pod = committed(line, "pods")
        return pod === undefined ? undefined : podChanged(pod, at_ms)
      }
    }
  }
}

const sameAmounts = (a: Node, b: Node): boolean => {
  const first = allocatableOf(a)
  const second = allocatableOf(b)
  if (first === second) return true
  return Object.keys({ ...first, ...second }).every((resource) => first[resource] === second[resource])
}
