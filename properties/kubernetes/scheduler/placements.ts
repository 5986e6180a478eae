/**
 * The pods that a simulated scheduler has assumed, computed from its binding requests, their commits and their
 * responses. A scheduler counts a pod on its node from the cycle that placed it until its cache shows the binding, or
 * the binding fails. Source: assumeAndReserve and handleBindingCycleError in schedule_one.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import { onNode, type Unconfirmed } from "#model/scheduler/view.ts"
import { committed, type History, isChange, type Part } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { type Nominated, Nominees, remembered_ms } from "#properties/kubernetes/scheduler/nominees.ts"

export const schedulingQueue = "scheduler"

interface Placement {
  /** The pod as its cycle saw it. */
  readonly pod: Pod
  readonly sync: Sync<Request>
  readonly at_ms: number
  /** No request names its node, so that is known only from the commit. It may come after the current event. */
  commit?: { readonly seq: number; readonly revision: number; readonly node: string }
  /** `revision` is the store's at that moment. */
  failure?: { readonly seq: number; readonly revision: number }
}

/** A scheduling cycle that the facts name. */
export interface KnownCycle {
  readonly sync: Sync<Request>
  readonly caches: Stored
  /** Present if the scheduler records its nominations. */
  readonly nominated: Nominated | undefined
  /** True if the binding of an earlier cycle is still in flight, so that its node is not known yet. */
  readonly isProvisional: boolean
  /** The pods of earlier cycles that this cycle surely counted, and those that it may have, as of the current event. */
  readonly assumed: () => { readonly sure: ReadonlyArray<Pod>; readonly unconfirmed: ReadonlyArray<Unconfirmed> }
}

interface Process {
  /** In the order of their commits. */
  readonly bound: Array<Placement>
  readonly uncommitted: Set<Placement>
}

export class Placements implements Part {
  readonly hears = [
    "request.sent",
    "request.answered",
    "request.outcomeUnknown",
    "request.unreached",
    "object.created",
    "object.updated",
    "object.deleted"
  ] as const
  readonly #moment: Moment
  readonly #history: History
  readonly #nominees: Nominees
  readonly #processes = new Map<string, Process>()
  readonly #byRequest = new WeakMap<Request, Placement>()
  #revision = 0

  constructor(moment: Moment, history: History) {
    this.#moment = moment
    this.#history = history
    this.#nominees = history.part(Nominees)
  }

  onEvent(line: Line): void {
    const { event, seq } = line
    if (event.type === "request.sent") return event.subresource === "binding" ? this.#noteRequest(line) : undefined
    if (isChange(event)) this.#revision = event.revision
    const request = this.#history.requests.at(line)
    const placement = request && this.#byRequest.get(request)
    if (placement === undefined) return
    const pod = committed(line, "pods")?.object
    if (pod !== undefined) {
      placement.commit = { seq, revision: this.#revision, node: nodeOf(pod) }
      const { bound, uncommitted } = this.#processOf(placement.sync)
      uncommitted.delete(placement)
      bound.push(placement)
    } else if (event.type !== "request.answered" || event.code >= 300) {
      placement.failure ??= { seq, revision: this.#revision }
    }
  }

  #noteRequest(line: Line): void {
    const { at_ms } = line
    const sync = this.#history.requests.syncAt(line)
    const request = sync?.requests.at(-1)
    if (sync?.queue !== schedulingQueue || request?.seq !== line.seq) return
    const pod = this.#history.views.cachesOf(sync).pods.named(sync.key)
    if (pod === undefined) return
    const placement: Placement = { pod, sync, at_ms }
    this.#byRequest.set(request, placement)
    const { bound, uncommitted } = this.#processOf(sync)
    uncommitted.add(placement)
    for (const old of uncommitted) {
      if (at_ms - old.at_ms < remembered_ms) break
      uncommitted.delete(old)
    }
    if (bound.length > 0 && at_ms - bound[0]!.at_ms > 2 * remembered_ms) {
      bound.splice(0, bound.findLastIndex((old) => at_ms - old.at_ms > remembered_ms) + 1)
    }
  }

  #processOf({ process }: Sync<Request>): Process {
    if (!this.#processes.has(process)) this.#processes.set(process, { bound: [], uncommitted: new Set() })
    return this.#processes.get(process)!
  }

  /** The cycle that made this commit, which must be the latest event. Undefined if the input does not name it. */
  cycleAt(line: Line): KnownCycle | undefined {
    const sync = this.#history.requests.at(line)?.sync
    if (sync?.queue !== schedulingQueue) return undefined
    const caches = this.#history.views.cachesOf(sync)
    const { bound, uncommitted } = this.#processOf(sync)
    const unobserved = bound.slice(bound.findLastIndex(({ commit }) => commit!.revision <= sync.caches["pods"]!) + 1)
    // A cache that has a commit from after a failure shows that the cycle began after that failure.
    const newest = Math.max(...Object.values(sync.caches))
    const earlier = [...unobserved, ...uncommitted].filter(
      (placement) => placement.sync.id < sync.id && (placement.failure?.revision ?? Infinity) >= newest
    )
    const isProvisional = earlier.some(({ commit, failure }) => commit === undefined && failure === undefined)
    const nominated = this.#nominees.inCycle(sync)
    return { sync, caches, nominated, isProvisional, assumed: () => this.#assumed(sync, caches, earlier) }
  }

  #assumed(sync: Sync<Request>, caches: Stored, earlier: ReadonlyArray<Placement>): ReturnType<KnownCycle["assumed"]> {
    const sure: Array<Pod> = []
    const unconfirmed: Array<Unconfirmed> = []
    for (const { commit, failure, pod } of earlier) {
      // Another client's binding replaces the assumption. But a pod that was bound and has ended during its cycle had
      // left the scheduler's cache when the cycle assumed it.
      const cached = caches.pods.get(pod.metadata.uid) ?? pod
      if (nodeOf(cached) !== "" && !isOver(cached)) continue
      const node = commit !== undefined && commit.seq <= this.#moment.seq ? commit.node : undefined
      if (node !== undefined && (failure?.seq ?? Infinity) > sync.seq) sure.push(onNode(pod, node))
      else unconfirmed.push({ pod, node })
    }
    return { sure, unconfirmed }
  }
}
