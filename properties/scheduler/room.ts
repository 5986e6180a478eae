/**
 * 53 at the moment of binding, on ground truth: what is bound to a node and not terminal fits its allocatable.
 *
 * A single scheduler that knows all keeps this. Legal exceptions, of what was decided until `settled_ms` later: two
 * schedulers lead or the leader is new (its informer may be behind, and the old one's bindings may still arrive); a
 * binding whose outcome was unknown was forgotten; the node's allocatable or its object changed. And, however long
 * that takes, what its informers had not shown it when it decided. A pod that was created with its node, or that a user
 * bound, is none of its decisions, and has to be heeded once it was shown. The kubelet's admission is the last guard:
 * it must refuse what does not fit.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { committed, type Committed, type History } from "#properties/history.ts"
import { settled_ms } from "#properties/history/bounds.ts"
import { add, allocatableOf, nodeOf, type Sums } from "#properties/scheduler/fit.ts"

/** What the pod makes too much of on its node. */
const overfull = (pod: Pod, node: Node, used: Sums): string | undefined => {
  const allocatable = allocatableOf(node)
  const requests = requestsOf(pod.spec)
  for (const resource in requests) {
    const sum = used.get(resource) ?? 0
    if (requests[resource]! > 0 && sum > (allocatable[resource] ?? 0)) {
      return `${pod.metadata.name} bound to ${nodeOf(pod)} makes ${sum} ${resource} of ${allocatable[resource] ?? 0}`
    }
  }
  return undefined
}

interface Decision {
  /** When the cycle began: who was paused since, or waited for volumes, or for its server, binds long after. */
  readonly at_ms: number
  /** How many had come to lead before. */
  readonly reign: number
  /** Up to which revision it had been shown pods, and the node. */
  readonly pods: number
  readonly node: number
  /** Its scheduler has counted the pod no more. */
  isForgotten: boolean
}

/** By pod and node: the oldest decision that may still take effect. */
class Decisions {
  readonly #began = new Map<string, { readonly at_ms: number; readonly revision: number }>()
  /** By scheduler and node: the version that it read last. */
  readonly #nodes = new ByActor<number>()
  readonly #reigns = new Map<string, number>()
  readonly #open = new Map<string, Decision>()
  readonly #now: History["now"]
  leaders = 0

  constructor(now: History["now"]) {
    this.#now = now
  }

  hear({ actor, at_ms, entity, event }: Line): void {
    if (event.type === "schedulerProcess.led") this.#reigns.set(actor, ++this.leaders)
    else if (event.type === "scheduling.began") this.#began.set(actor, { at_ms, revision: event.revision })
    else if (event.type === "schedulerNode.changed") this.#nodes.set(actor, entity, event.revision)
    else if (event.type === "podBinding.began") {
      const key = `${entity} ${event.node}`
      if (this.#open.has(key)) return
      const began = this.#began.get(actor)
      this.#open.set(key, { at_ms: began?.at_ms ?? at_ms, reign: this.#reigns.get(actor) ?? 0, isForgotten: false,
        pods: began?.revision ?? 0, node: this.#nodes.get(actor, event.node) ?? 0 })
    } else if (event.type === "podBinding.failed") {
      const decision = this.#open.get(`${entity} ${event.node}`)
      if (decision !== undefined) decision.isForgotten = true
      if (event.reason !== "unknown") this.#open.delete(`${entity} ${event.node}`)
    }
  }

  of({ metadata: { uid }, spec: { nodeName } }: Pod): Decision | undefined {
    return this.#open.get(`${uid} ${nodeName}`)
  }

  /** All that is on the node now had been shown to the pod's scheduler when it decided. */
  wasShown(pod: Pod, node: Node): boolean {
    const decision = this.of(pod)
    return decision === undefined || !this.#wasOther(node, decision.node) && this.#now.pods
      .by("node", node.metadata.name).every((other) => other === pod || this.#isKnown(other, decision))
  }
  /** It could take something else in the version that was shown, or since. */
  #wasOther(node: Node, shown: number): boolean {
    for (const { object, revision } of this.#now.nodes.history(node.metadata.name)) {
      if (object !== undefined && !sameAmounts(object, node)) return true
      if (revision <= shown) return false
    }
    return false
  }
  #isKnown(other: Pod, { pods, reign }: Decision): boolean {
    const own = this.of(other)
    if (own?.reign === reign && !own.isForgotten) return true
    const bound = this.#now.pods.versions(other.metadata.uid)
      .find(({ object }) => object !== undefined && nodeOf(object) !== "")
    return bound === undefined || bound.revision <= pods
  }
}

export const boundPodsFit = ({ now }: History): (line: Line) => string | undefined => {
  const excusedUntil_ms = new Map<string, number>()
  const decisions = new Decisions(now)
  let allExcusedUntil_ms = 0
  /** The uids of those that came to their node past the scheduler, or may. */
  const byUser = new Set<string>()
  const usedOn = (name: string): Sums => {
    const used: Sums = new Map()
    for (const pod of now.pods.by("node", name)) if (!isOver(pod)) add(used, requestsOf(pod.spec), 1)
    return used
  }
  /** The last two versions of a Node of that name, the newest first; who is gone had what it had. */
  const lastOf = (name: string): ReadonlyArray<Node> => {
    const last: Array<Node> = []
    for (const { object } of now.nodes.history(name)) if (object !== undefined && last.push(object) === 2) break
    return last
  }
  const podChanged = (change: Committed<"pods">, at_ms: number): string | undefined => {
    const pod = change.object
    const name = nodeOf(pod)
    if (change.type === "object.deleted" || name === "" || isOver(pod)) return undefined
    if (change.type === "object.created") byUser.add(pod.metadata.uid)
    else if (change.type === "object.seen") return undefined
    else if (nodeOf(change.previous) !== "" && !isOver(change.previous)) return undefined
    const [node] = lastOf(name)
    const decision = decisions.of(pod)
    const decided_ms = decision?.at_ms ?? at_ms
    // Who stood still while another took over goes on for a moment, on what it knew, however long ago that was.
    const isOfThePast = decision !== undefined && decision.reign < decisions.leaders
    const isExcused = isOfThePast || decided_ms < allExcusedUntil_ms || decided_ms < (excusedUntil_ms.get(name) ?? 0)
    // Whoever leads now has to be shown that it came.
    if (isOfThePast || decision?.isForgotten === true) {
      excusedUntil_ms.set(name, Math.max(at_ms + settled_ms, excusedUntil_ms.get(name) ?? 0))
    }
    if (node === undefined || isExcused || byUser.has(pod.metadata.uid)) return undefined
    const why = overfull(pod, node, usedOn(name))
    return why === undefined || !decisions.wasShown(pod, node) ? undefined : why
  }
  const nodeChanged = ({ object, type }: Committed<"nodes">, at_ms: number): void => {
    const { name } = object.metadata
    const [, before] = lastOf(name)
    const isSame = type !== "object.deleted" && (before === undefined || sameAmounts(before, object))
    if (!isSame) excusedUntil_ms.set(name, at_ms + settled_ms)
  }
  return (line) => {
    const { actor, at_ms, event } = line
    decisions.hear(line)
    switch (event.type) {
      case "scheduling.began":
      case "schedulerNode.changed":
      case "podBinding.began":
        return undefined
      case "schedulerProcess.led":
        // The first of all has no predecessor, and nothing was bound before it.
        if (decisions.leaders > 1) allExcusedUntil_ms = at_ms + settled_ms
        return undefined
      case "podBinding.failed":
        if (event.reason === "unknown") allExcusedUntil_ms = at_ms + settled_ms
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
  const left = allocatableOf(a)
  const right = allocatableOf(b)
  if (left === right) return true
  return Object.keys({ ...left, ...right }).every((resource) => left[resource] === right[resource])
}
