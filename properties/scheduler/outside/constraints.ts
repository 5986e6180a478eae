/** Which constraints are present in a cluster, so that a binding is checked without a scan of all nodes or pods. */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import { committed } from "#properties/history.ts"
import { ValueHistory } from "#properties/history/value-history.ts"
import type { Moment } from "#properties/history/versioned.ts"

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

export class Constraints {
  readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted"] as const
  /** The uids of all pods with required anti-affinity, including deleted and later ones. */
  readonly antiAffine = new Set<string>()
  readonly #moment: Moment
  readonly #cordoned = new NodesWith()
  readonly #tainted = new NodesWith()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const { entity, event, seq } = line
    const terms = committed(line, "pods")?.object.spec.affinity?.podAntiAffinity
    if (terms?.requiredDuringSchedulingIgnoredDuringExecution !== undefined) this.antiAffine.add(entity)
    const node = committed(line, "nodes")?.object
    if (node === undefined) return
    const exists = event.type !== "object.deleted"
    this.#cordoned.set(entity, exists && node.spec.unschedulable === true, seq)
    this.#tainted.set(entity, exists && isTainted(node), seq)
  }

  get hasCordonedNode(): boolean {
    return this.#cordoned.hasAny.at(this.#moment)
  }

  get hasTaintedNode(): boolean {
    return this.#tainted.hasAny.at(this.#moment)
  }
}
