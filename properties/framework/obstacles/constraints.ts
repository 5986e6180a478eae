/** Which constraints are present in a cluster, so that a binding is checked without a scan of all nodes or pods. */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { priorityOf } from "#model/scheduler/fit.ts"
import { selectsNamespaces } from "#model/scheduler/namespaces.ts"
import { hasAntiAffinity, isWaiting, nominationOf } from "#model/scheduler/view.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Exemption } from "#properties/framework/property.ts"

/** The uids of the nodes that have a feature, and whether there was one at each event. */
class NodesWith {
  readonly hasAny = new ValueHistory(false)
  readonly #uids = new Set<string>()

  set(uid: string, hasFeature: boolean, seq: number): void {
    if (hasFeature) this.#uids.add(uid)
    else this.#uids.delete(uid)
    if (this.hasAny.newest !== this.#uids.size > 0) this.hasAny.set(seq, this.#uids.size > 0)
  }
}

const isTainted = ({ spec }: Node): boolean => spec.taints?.some(({ effect }) => effect !== "PreferNoSchedule") === true

/** True for a pod that waits for its victims. A pod with claims is also nominated while they are being bound. */
export const isNominee = (pod: Pod): boolean => nominationOf(pod) !== "" && isWaiting(pod) && !hasAnyClaims(pod)

export class Constraints {
  readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted"] as const
  /** The uids of all pods with required anti-affinity, including deleted and later ones. */
  readonly antiAffine = new Set<string>()
  /** By node: the uids of all pods that were ever nominated to it, or will be. */
  readonly nominees = new Map<string, Set<string>>()
  /** True from the first pod on whose terms read the labels of namespaces. */
  hasNamespaceSelectors = false
  readonly #moment: Moment
  /** By uid: the priority of each pod that is nominated now. */
  readonly #nominated = new Map<string, number>()
  readonly #highestNominee = new ValueHistory(-Infinity)
  readonly #cordoned = new NodesWith()
  readonly #tainted = new NodesWith()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const { entity, event, seq } = line
    const exists = event.type !== "object.deleted"
    const pod = committed(line, "pods")?.object
    if (pod !== undefined) return this.#notePod(line, pod, exists)
    const node = committed(line, "nodes")?.object
    if (node === undefined) return
    this.#cordoned.set(entity, exists && node.spec.unschedulable === true, seq)
    this.#tainted.set(entity, exists && isTainted(node), seq)
  }

  #notePod({ entity, seq }: Line, pod: Pod, exists: boolean): void {
    this.hasNamespaceSelectors ||= selectsNamespaces(pod)
    if (hasAntiAffinity(pod)) this.antiAffine.add(entity)
    if (exists && isNominee(pod)) {
      this.nominees.set(nominationOf(pod), (this.nominees.get(nominationOf(pod)) ?? new Set<string>()).add(entity))
      this.#nominated.set(entity, priorityOf(pod))
    } else if (!this.#nominated.delete(entity)) return
    this.#highestNominee.set(seq, Math.max(...this.#nominated.values()))
  }

  /** The highest priority of a nominated pod; -Infinity if there is none. */
  get highestNominee(): number {
    return this.#highestNominee.at(this.#moment)
  }

  /** The pods with required anti-affinity in this cache. */
  antiAffineIn(pods: Stored["pods"]): ReadonlyArray<Pod> {
    return [...this.antiAffine].flatMap((uid) => pods.get(uid) ?? [])
  }

  get hasCordonedNode(): boolean {
    return this.#cordoned.hasAny.at(this.#moment)
  }

  get hasTaintedNode(): boolean {
    return this.#tainted.hasAny.at(this.#moment)
  }
}

export const unknownNamespace: Exemption = {
  name: "namespace-selector",
  reason: "A namespaceSelector may decide on the pod, and the input lacks the Namespace of a pod."
}

export const dependsOnUnknownNamespace = (history: History, pod: Pod): boolean => {
  const constraints = history.part(Constraints)
  if (!constraints.hasNamespaceSelectors) return false
  const { namespaces, pods } = history.now
  if (![pod, ...constraints.antiAffineIn(pods)].some(selectsNamespaces)) return false
  return pods.all().some(({ metadata }) => [...namespaces.history(metadata.namespace)].length === 0)
}
