/** The objects of `steer` steps: their labels, their committed state, and the requests that concern them. */
import type { Request } from "#impl/ports/api.ts"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import type { Target, Turn } from "#model/events/steps.ts"
import { type ApiObject, kinds } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isReady, isTerminal } from "#model/pod/phase.ts"
import { ObjectLabels, ownerLabelOf } from "#harness/run/script/object-labels.ts"

/** A request as the turn that it would take. */
export interface Attempt {
  readonly turn: Turn
  /** Two requests of one sender may wait for each other: the label of a sync's object, or a node or a pod. */
  readonly sender: string
}

/** Gives a new object a label, so that it is steered like a target. */
export type LabelOfNew = (object: ApiObject) => string | undefined

type Counts = Readonly<Record<string, unknown>>

const hasCounts = (found: Counts | undefined, wanted: Counts = {}): boolean =>
  Object.entries(wanted).every(([field, count]) => (found?.[field] ?? 0) === count)

const slotOf = (kind: string, namespace: string | undefined, name: string): string => `${kind} ${namespace}/${name}`

export class SteeredObjects {
  readonly #labels = new ObjectLabels()
  readonly #targets: ReadonlySet<string>
  readonly #byUid = new Map<string, string>()
  /** The label of the latest object with a kind and a name. */
  readonly #bySlot = new Map<string, string>()
  /** By label. Null stands for an object that has been deleted. */
  readonly #stored = new Map<string, ApiObject | null>()
  readonly #labelOfNew: LabelOfNew

  constructor(targets: ReadonlyArray<Target>, labelOfNew: LabelOfNew = () => undefined) {
    this.#labelOfNew = labelOfNew
    this.#targets = new Set(targets.map(({ kind, name, namespace }) => slotOf(kind, namespace, name)))
  }

  /** Undefined for an object that is not steered. */
  labelOf({ metadata }: { readonly metadata: { readonly uid: string } }): string | undefined {
    return this.#byUid.get(metadata.uid)
  }

  onChange(object: ApiObject, type: string): void {
    const { name, namespace, uid } = object.metadata
    const slot = slotOf(object.kind, namespace, name)
    if (type === "object.created") {
      const owner = object.kind === "Pod" || object.kind === "ReplicaSet" ? this.#ownerOf(object) : undefined
      const own = this.#targets.has(slot) ? name : this.#labelOfNew(object)
      if (own !== undefined) this.#byUid.set(uid, own)
      else if (owner !== undefined) this.#byUid.set(uid, this.#labels.add(owner, object))
    }
    const label = this.#byUid.get(uid)
    if (label === undefined) return
    this.#bySlot.set(slot, label)
    this.#stored.set(label, type === "object.deleted" ? null : object)
  }

  /** True if the committed objects show the turn's effect. */
  shows(turn: Turn): boolean {
    const object = this.#stored.get(turn.object)
    if (object === undefined) return false
    if (object === null) return turn.do === "remove" || turn.do === "delete" || turn.do === "evict"
    switch (turn.do) {
      case "create":
        return true
      case "scale":
        return (object as ReplicaSet).spec.replicas === turn.replicas
      case "report":
        return hasCounts((object as ReplicaSet).status, turn.status)
      case "bind":
        return (object as Pod).spec.nodeName === turn.node
      case "ready":
        return isReady(object as Pod)
      case "delete":
      case "evict":
        return hasDeletionTimestamp(object)
      case "remove":
      case "crash":
        return false
    }
  }

  takes({ turn: tried }: Attempt, turn: Turn): boolean {
    // The taint eviction controller evicts with a deletion.
    const isSame =
      (tried.do === turn.do || (tried.do === "delete" && turn.do === "evict")) && tried.object === turn.object
    return (
      isSame && tried.node === turn.node && tried.replicas === turn.replicas && hasCounts(tried.status, turn.status)
    )
  }

  /** Undefined for a turn that a controller takes. */
  senderOf(turn: Turn): string | undefined {
    if (turn.do === "bind") return `binding of ${turn.object}`
    const pod = this.#stored.get(turn.object) as Pod | null | undefined
    return turn.do === "ready" || turn.do === "remove" ? `kubelet/${pod?.spec.nodeName}` : undefined
  }

  /** Undefined for a request that no turn is about, and that changes nothing that a steered component reads. */
  attemptOf(request: Request, process: string): Attempt | undefined {
    if (request.resource !== "pods" && request.resource !== "replicasets") return undefined
    if (!("name" in request)) return request.verb === "create" ? this.#creation(request.object as ApiObject) : undefined
    const label = this.#bySlot.get(slotOf(kinds[request.resource].kind, request.namespace, request.name))
    const stored = this.#stored.get(label ?? "")
    if (label === undefined || !stored || request.verb === "get") return undefined
    if (stored.kind === "ReplicaSet") {
      return request.verb === "update" ? this.#setUpdate(label, stored, request.object as ReplicaSet) : undefined
    }
    if (process.startsWith("kubelet/")) return this.#kubeletRequest(label, stored as Pod, request, process)
    if (request.verb === "delete") return { turn: { do: "delete", object: label }, sender: ownerLabelOf(label) }
    if (request.verb === "create" && request.subresource === "eviction") {
      return { turn: { do: "evict", object: label }, sender: `eviction of ${label}` }
    }
    if (request.verb !== "create" || request.subresource !== "binding") return undefined
    const turn = { do: "bind", object: label, node: request.object.target.name! } as const
    return { turn, sender: this.senderOf(turn)! }
  }

  #ownerOf(object: ApiObject): string | undefined {
    return this.#byUid.get(controllerOf(object)?.uid ?? "")
  }

  #creation(object: ApiObject): Attempt | undefined {
    const owner = this.#ownerOf(object)
    if (owner === undefined) return undefined
    const { replicas } = (object as ReplicaSet).spec
    const node = controllerOf(object)!.kind === "DaemonSet" ? targetOf(object as Pod) : undefined
    const details = { ...(replicas !== undefined && { replicas }), ...(node !== undefined && { node }) }
    return { turn: { do: "create", object: this.#labels.next(owner, object), ...details }, sender: owner }
  }

  #setUpdate(label: string, stored: ReplicaSet, { metadata, spec, status }: ReplicaSet): Attempt | undefined {
    // The API server refuses an update of another version.
    if (metadata.resourceVersion !== stored.metadata.resourceVersion) return undefined
    if (spec.replicas !== stored.spec.replicas) {
      return { turn: { do: "scale", object: label, replicas: spec.replicas }, sender: ownerLabelOf(label) }
    }
    const { availableReplicas = 0, readyReplicas = 0, replicas, terminatingReplicas = 0 } = status
    if (availableReplicas === (stored.status.availableReplicas ?? 0)) return undefined
    return {
      turn: {
        do: "report",
        object: label,
        status: { availableReplicas, readyReplicas, replicas, terminatingReplicas }
      },
      sender: label
    }
  }

  /** The scheduler and the controllers count a finished pod no more than one that is gone. */
  #kubeletRequest(label: string, pod: Pod, request: Request, sender: string): Attempt | undefined {
    const { status } = request.verb === "patch" ? (request.patch as Pod) : { status: undefined }
    if (hasDeletionTimestamp(pod)) {
      const isEnd = status === undefined || isTerminal(status.phase)
      return isEnd ? { turn: { do: "remove", object: label }, sender } : undefined
    }
    const isStart =
      status !== undefined && !isReady(pod) && (status.phase === "Running" || hasCondition(status, "Ready"))
    return isStart ? { turn: { do: "ready", object: label }, sender } : undefined
  }
}
