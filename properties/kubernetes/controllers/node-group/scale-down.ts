/** Connects the specification of the autoscaler's scale-downs to the facts of a run. */
import {
  type Drain,
  isToBeDeleted,
  specification,
  type View,
  type Write
} from "#model/controllers/node-group/scale-down/decision.ts"
import type { Line } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { scanInterval_ms } from "#model/limits/controllers/node-group.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { CloudCalls, Lists } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import {
  cloudComponent,
  cloudManager,
  type CloudObserver,
  decided,
  syncIn
} from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { Account } from "#properties/kubernetes/cloud-provider/account.ts"
import {
  accountEvents,
  autoscalerQueues,
  autoscalerReaction_ms
} from "#properties/kubernetes/controllers/node-group/scale-up.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { backTo, latestOf } from "#properties/framework/history/versioned.ts"
import type { Decision } from "#properties/framework/specification/component.ts"

const queue = "node-drain"
const reads = ["nodes", "pods", "poddisruptionbudgets"] as const

/** A drain, from the autoscaler's report that it has begun and from the requests that follow. */
interface Begun {
  readonly line: Line
  sync?: Sync<Request>
  /** By the entity of each eviction: its time on the autoscaler's clock. */
  readonly evicted_ms: Map<string, number>
}

const instanceIn = ({ groups, instances }: Lists, name: string): View["instance"] => {
  const instance = instances.find((candidate) => candidate.name === name && candidate.state === "running")
  const group = groups.find((candidate) => candidate.name === instance?.group)
  return instance && group && { id: instance.id, group }
}

const isSuccess = ({ response }: Request): boolean => response !== undefined && response.code < 300

class ScaleDownObserver implements CloudObserver<View, Write> {
  readonly #history: History
  readonly #calls: CloudCalls
  readonly #account: Account
  /** By process. */
  readonly #drains = new Map<string, Begun>()
  readonly #scaleUps = new Map<string, Line>()
  readonly #drainOfSync = new WeakMap<Sync<Request>, Begun>()

  constructor(history: History, calls: CloudCalls) {
    this.#history = history
    this.#calls = calls
    this.#account = history.part(Account)
  }

  /** The drain as of that event. Its times are on the autoscaler's monotonic clock. */
  #drainAt({ entity, seq }: Line, { evicted_ms, line, sync }: Begun): Drain {
    const { epoch_ms } = this.#history
    const requests = (sync?.requests ?? []).filter((request) => request.entity !== entity)
    const patch = requests.findLast(({ event }) => event.resource === "nodes")
    const versions = [...backTo(this.#history.now.nodes.history(line.entity), (version) => version.seq < line.seq)]
    const hasHadTaint = versions.some(({ object }) => object !== undefined && isToBeDeleted(object))
    const isTainted = patch !== undefined && isSuccess(patch) && hasHadTaint
    const evictions = requests
      .filter(({ event }) => event.subresource === "eviction")
      .map((request) => ({
        pod: request.event.key,
        at_ms: epoch_ms + evicted_ms.get(request.entity)!,
        isAccepted: isSuccess(request)
      }))
    const isRefused = sync !== undefined && this.#calls.responseTo(sync, "deleteInstance")?.type === "failed"
    const hasFailed = !isTainted || isRefused || (sync?.reads ?? []).some(({ failed = Infinity }) => failed < seq)
    return { node: line.entity, began_ms: epoch_ms + line.clock_ms, isTainted, hasFailed, evictions }
  }

  /** Every version that a list of the Node's pods can have had during the drain. */
  #podsSince({ at_ms, entity, seq }: Line): ReadonlyArray<Pod> {
    const { pods } = this.#history.now
    const uids = new Set([
      ...pods.by("node", entity).map(({ metadata }) => metadata.uid),
      ...pods.changedBy("node", entity, at_ms)
    ])
    const versions = [...uids].flatMap((uid) => [
      ...backTo(pods.versions(uid).toReversed(), (version) => version.seq < seq)
    ])
    return versions.flatMap(({ object }) => object ?? [])
  }

  #writeAt(line: Line, sync: Sync<Request>, begun: Begun | undefined): Write | undefined {
    const { entity, event } = line
    const change = committed(line, "nodes")
    if (change !== undefined) return { type: "taints.written", taints: change.object.spec.taints ?? [] }
    if (event.type === "cloudCall.sent" && event.call.verb === "deleteInstance") {
      return { type: "instance.deleted", id: event.call.id }
    }
    // The client sends a request again under its name if the server has postponed it.
    if (event.type !== "request.sent" || event.subresource !== "eviction" || sync.requests.at(-1)?.seq !== line.seq) {
      return undefined
    }
    begun?.evicted_ms.set(entity, line.clock_ms)
    return { type: "pod.evicted", pod: event.key }
  }

  readonly decisionAt = (line: Line): Decision<View, Write> | undefined => {
    const history = this.#history
    const { actor, entity, event } = line
    const now_ms = history.epoch_ms + line.clock_ms + 2 * clockGrain_ms
    const begun = this.#drains.get(actor)
    if (event.type === "idleNode.seen" || event.type === "idleNode.drained") {
      if (!this.#calls.areRecorded) return undefined
      const nodes = history.view(actor, "nodes")
      const node = nodes.named(entity)
      const scaleUp = this.#scaleUps.get(actor)
      const view = node && {
        node,
        instance: instanceIn(this.#calls.listsOf(actor), entity),
        nodes: nodes.all(),
        pods: history.view(actor, "pods").all(),
        budgets: history.view(actor, "poddisruptionbudgets").all(),
        scaledUp_ms: scaleUp && history.epoch_ms + scaleUp.clock_ms,
        drain: begun && this.#drainAt(line, begun),
        now_ms
      }
      return decided<View, Write>({ type: "node.foundUnneeded" }, latestOf(history.now.nodes.history(entity))!, view)
    }
    if (event.type === "idleNode.kept" && this.#calls.areRecorded) {
      return this.#duringDrain(line, { type: "drain.abandoned" }, entity, begun, this.#calls.listsOf(actor), now_ms)
    }
    const sync = syncIn(history, line, queue)
    if (sync === undefined) return undefined
    if (begun?.line.entity === sync.key) {
      begun.sync ??= sync
      this.#drainOfSync.set(sync, begun)
    }
    const own = this.#drainOfSync.get(sync)
    const write = this.#writeAt(line, sync, own)
    return write && this.#duringDrain(line, write, sync.key, own, this.#calls.of(sync).lists, now_ms)
  }

  #duringDrain(line: Line, write: Write, name: string, begun: Begun | undefined, lists: Lists, now_ms: number) {
    const change = committed(line, "nodes")
    const node = change?.type === "object.updated" ? change.previous : latestOf(this.#history.now.nodes.history(name))!
    const pods = begun === undefined ? [] : this.#podsSince(begun.line)
    const drain = begun && this.#drainAt(line, begun)
    const view = { node, instance: instanceIn(lists, name), nodes: [node], pods, budgets: [], drain, now_ms }
    return decided<View, Write>(write, node, view)
  }

  readonly subjectsAt = (line: Line): ReadonlyArray<string> | "all" => {
    const { actor, event } = line
    if ("object" in event) return (reads as ReadonlyArray<string>).includes(event.resource) ? "all" : []
    if (event.type === "request.sent" || event.type === "liveRead.began" || event.type === "idleNode.seen") return []
    if (event.type === "cloudCall.sent") {
      if (event.call.verb !== "resizeGroup") return []
      this.#scaleUps.set(actor, line)
    }
    if (event.type === "cloudManager.led") this.#scaleUps.delete(actor)
    if (event.type === "idleNode.drained") this.#drains.set(actor, { line, evicted_ms: new Map() })
    if (["idleNode.kept", "idleNode.returned", "cloudManager.led"].includes(event.type)) this.#drains.delete(actor)
    return this.#history.now.nodes.all().map(({ metadata }) => metadata.uid)
  }

  readonly isWaiting = (): boolean => true

  #instanceOf(name: string): View["instance"] {
    const machine = this.#account.machines.find((one) => one.name === name && one.state === "running")
    if (machine === undefined) return undefined
    return { id: name, group: { ...this.#account.configOf(machine.group), size: this.#account.sizeOf(machine.group) } }
  }

  /** A Node of a group at its minimum size has no work, unless it has the autoscaler's taint. */
  readonly subjectOf = ({ nodes }: Stored, uid: string): Node | undefined => {
    const node = nodes.get(uid)
    const group = node && this.#instanceOf(node.metadata.name)?.group
    return node && (isToBeDeleted(node) || (group !== undefined && group.size > group.size_min)) ? node : undefined
  }

  readonly viewOf = (store: Stored, subject: { readonly metadata: { readonly name: string } }): View => {
    const { able, at_ms, epoch_ms } = this.#history
    const leader = able.actor(cloudManager) ?? ""
    const began = this.#drains.get(leader)?.line
    const scaleUp = this.#scaleUps.get(leader)
    return {
      node: subject as Node,
      instance: this.#instanceOf(subject.metadata.name),
      nodes: store.nodes.all(),
      pods: store.pods.all(),
      budgets: store.poddisruptionbudgets.all(),
      scaledUp_ms: scaleUp && epoch_ms + scaleUp.at_ms,
      drain: began && {
        node: began.entity,
        began_ms: epoch_ms + began.at_ms,
        isTainted: true,
        hasFailed: false,
        evictions: []
      },
      now_ms: epoch_ms + at_ms
    }
  }
}

export const scaleDown = cloudComponent<View, Write>({
  name: "the cluster autoscaler",
  decides: "scale-down",
  queues: autoscalerQueues,
  of: "nodes",
  reads,
  events: [
    ...accountEvents,
    "cloudManager.led",
    "cloudCall.sent",
    "request.sent",
    "liveRead.began",
    "idleNode.seen",
    "idleNode.drained",
    "idleNode.kept",
    "idleNode.returned"
  ],
  outputs: ["nodes.updated", "cloudCall.sent", "request.sent", "idleNode."],
  specification,
  // One pass starts the Node's time of being unneeded, and another one finds that it is over.
  reaction_ms: scanInterval_ms + autoscalerReaction_ms,
  backoff_ms: () => scanInterval_ms,
  observer: (history, calls) => new ScaleDownObserver(history, calls)
})
