/** The committed nodes and pods as the view of a scheduler that has observed them, and the commits that change it. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import {
  Cluster,
  hasAntiAffinity,
  isPlaced,
  isWaiting,
  nominationOf,
  type Storage,
  type View
} from "#model/scheduler/view.ts"
import type { ClusterChange } from "#model/scheduler/wake-ups.ts"
import { type Committed, committed, type History, isChange, type Part } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { Constraints } from "#properties/framework/obstacles/constraints.ts"
import { inventoryOf } from "#properties/framework/obstacles/devices.ts"
import { namespaceChanges, nodeChanges, placedChanges } from "#properties/framework/obstacles/placement-changes.ts"
import { capacityOf } from "#properties/framework/obstacles/storage-capacity.ts"
import type { Change } from "#properties/framework/specification/component.ts"

export interface LoggedChange {
  readonly at_ms: number
  readonly revision: number
  readonly change: ClusterChange
}

/** Longer than any wait that a logged change can explain. */
const logged_ms = 3_600_000

const filtered: ReadonlySet<string> = new Set(["namespaces", "nodes", "pods"])

const statesOf = <R extends "namespaces" | "nodes" | "pods">(
  change: Committed<R>
): { readonly before: Committed<R>["object"] | undefined; readonly after: Committed<R>["object"] | undefined } => {
  if (change.type === "object.deleted") return { before: change.object, after: undefined }
  return { before: change.type === "object.updated" ? change.previous : undefined, after: change.object }
}

/** Undefined unless the commit changes what the filters read of a node, of a pod on one, or of a namespace. */
const clusterChangeAt = (line: Line): ClusterChange | undefined => {
  const node = committed(line, "nodes")
  if (node !== undefined) {
    const { after, before } = statesOf(node)
    return before && after && !nodeChanges.differs!(before, after) ? undefined : { kind: "Node", before, after }
  }
  const namespace = committed(line, "namespaces")
  if (namespace !== undefined) {
    const { after, before } = statesOf(namespace)
    return before && after && !namespaceChanges.differs!(before, after)
      ? undefined
      : { kind: "Namespace", before, after }
  }
  const pod = committed(line, "pods")
  if (pod === undefined) return undefined
  const states = statesOf(pod)
  const before = states.before && isPlaced(states.before) ? states.before : undefined
  const after = states.after && isPlaced(states.after) ? states.after : undefined
  const isSame = before && after ? !placedChanges.differs!(before, after) : before === after
  return isSame ? undefined : { kind: "Pod", before, after }
}

export class CommittedCluster implements Part {
  readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted"] as const
  /**
   * Oldest first. It may extend past the current event. It omits the pods that arrive on a node, unless a pod has had a
   * namespaceSelector.
   */
  readonly log: Array<LoggedChange> = []
  readonly #moment: Moment
  readonly #history: History
  readonly #constraints: Constraints
  readonly #waiting = new Set<string>()
  readonly #waitingCount = new ValueHistory(0)
  readonly #freed = new WeakMap<ReadonlyArray<Change>, ReadonlySet<string> | undefined>()
  #lowestPriority = Infinity
  /** The last commit that a filter can read, and whether it concerns every waiting pod. */
  #last = { seq: -1, concernsAll: false }
  #seqBeforeLast = -1
  #cached: { readonly seq: number; readonly cluster: Cluster } | undefined

  constructor(moment: Moment, history: History) {
    this.#moment = moment
    this.#history = history
    this.#constraints = history.part(Constraints)
  }

  onEvent(line: Line): void {
    const { at_ms, entity, event, seq } = line
    if (!isChange(event) || !filtered.has(event.resource)) return
    const pod = committed(line, "pods")
    if (pod !== undefined) {
      this.#lowestPriority = Math.min(this.#lowestPriority, priorityOf(pod.object))
      if (pod.type !== "object.deleted" && isWaiting(pod.object)) this.#waiting.add(entity)
      else this.#waiting.delete(entity)
      if (this.#waitingCount.newest !== this.#waiting.size) this.#waitingCount.set(seq, this.#waiting.size)
    }
    const change = clusterChangeAt(line)
    this.#seqBeforeLast = this.#last.seq
    const { hasNamespaceSelectors } = this.#constraints
    const matters = change !== undefined && (change.kind !== "Namespace" || hasNamespaceSelectors)
    this.#last = { seq, concernsAll: matters || this.#mayChangeHeldPlaces(line) }
    if (change === undefined || (change.kind === "Pod" && change.before === undefined && !hasNamespaceSelectors)) return
    this.log.push({ at_ms, revision: event.revision, change })
    if (at_ms - this.log[0]!.at_ms > 2 * logged_ms) {
      this.log.splice(0, this.log.findLastIndex((logged) => at_ms - logged.at_ms > logged_ms) + 1)
    }
  }

  /** True if the commit, which must be the latest event, can change whether other pods fit. */
  concernsAll({ seq }: Line): boolean {
    return this.#last.seq === seq && this.#last.concernsAll
  }

  /** The number of pods that waited for the scheduler at that event. */
  waitingAt({ seq }: Line): number {
    return this.#waitingCount.at({ seq, revision: Infinity })
  }

  /** See `heldPlaces` in model/scheduler/due.ts. */
  #mayChangeHeldPlaces(line: Line): boolean {
    const change = committed(line, "pods")
    if (change === undefined) return false
    const mayHold = (pod: Pod | undefined): boolean =>
      pod !== undefined &&
      nodeOf(pod) === "" &&
      !isOver(pod) &&
      (hasClaims(pod) || nominationOf(pod) !== "" || priorityOf(pod) > this.#lowestPriority)
    const { after, before } = statesOf(change)
    return mayHold(before) || mayHold(after)
  }

  /** The cluster of `history.now` is shared by all pods until the next commit. */
  clusterOf(store: Stored): Cluster {
    const make = (): Cluster => new Cluster(store, { antiAffine: () => this.#constraints.antiAffineIn(store.pods) })
    const { seq: now, unlisted } = this.#moment
    if (store !== this.#history.now || now < this.#seqBeforeLast || unlisted !== undefined) return make()
    const seq = now < this.#last.seq ? this.#seqBeforeLast : this.#last.seq
    if (this.#cached?.seq !== seq) this.#cached = { seq, cluster: make() }
    return this.#cached.cluster
  }

  /** `changes` lead to this state from one in which the pod did not fit. */
  viewOf(store: Stored, pod: Pod, changes?: ReadonlyArray<Change>): View {
    const cluster = this.clusterOf(store)
    const storage: Storage = {
      versions: (resource, key) => [store[resource].named(key) as never],
      attachmentsOn: () => 0,
      capacityOf: (storageClass) => capacityOf(store, storageClass)
    }
    const devices = hasDeviceClaims(pod) ? inventoryOf(store) : undefined
    const dependsOnOtherNodes = (): boolean =>
      devices !== undefined || hasInterPodConstraints(pod) || cluster.avoiding.length > 0
    const changedNodes = changes === undefined || dependsOnOtherNodes() ? undefined : this.#freedBy(changes)
    const lowestPriority = this.#lowestPriority
    return {
      pod,
      cluster,
      storage,
      ...(devices && { devices }),
      changedNodes,
      lowestPriority,
      unconfirmed: [],
      nominatedTo: () => [],
      budgets: () => []
    }
  }

  /** The nodes that the commits may have opened to a pod without inter-pod constraints. Undefined for all. */
  #freedBy(changes: ReadonlyArray<Change>): ReadonlySet<string> | undefined {
    if (!this.#freed.has(changes)) {
      const names = changes.map(({ line }) => this.#freedAt(line))
      this.#freed.set(changes, names.includes(undefined) ? undefined : new Set(names.flatMap((some) => some!)))
    }
    return this.#freed.get(changes)
  }

  /** A pod with anti-affinity frees a whole domain when it or its node is removed. */
  #freedAt(line: Line): ReadonlyArray<string> | undefined {
    if (this.#mayChangeHeldPlaces(line)) return undefined
    const change = clusterChangeAt(line)
    if (change?.kind === "Namespace") return undefined
    if (change?.kind === "Node") return change.after && [change.after.metadata.name]
    if (change?.before === undefined) return []
    return hasAntiAffinity(change.before) ? undefined : [nodeOf(change.before)]
  }
}
