/**
 * controllers/deployment/scaled-by: whether nobody but the controllers has set how many pods a Deployment's set is to
 * have. managedFields tell it, where there are any; our own cluster writes none, and there each write is heard. Where
 * neither is known it is not said of any set.
 */
import type { Line } from "#model/events.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { noteOf } from "#properties/controllers/deployment/sets.ts"
import type { Moment } from "#properties/history/kept.ts"
import type { Part } from "#properties/history.ts"

const controllers = "kube-controller-manager"

export class ScaledBy implements Part {
  readonly hears = ["write.requested", "object.created"] as const
  readonly #moment: Moment
  #heardSince = Infinity
  /** By key: the lines at which somebody else asked to write it. A name comes again with its template. */
  readonly #others = new Map<string, Array<number>>()
  /** By uid: the line at which it was made. */
  readonly #made = new Map<string, number>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  hear({ entity, event, seq }: Line): void {
    if (event.type === "object.created") return void (event.resource === "replicasets" && this.#made.set(entity, seq))
    this.#heardSince = Math.min(this.#heardSince, seq)
    if (event.type !== "write.requested" || event.resource !== "replicasets" || event.agent === controllers) return
    this.#others.set(event.key, [...this.#others.get(event.key) ?? [], seq])
  }

  controllers(set: ReplicaSet): boolean {
    const { deletionTimestamp, managedFields, name, namespace, uid } = set.metadata
    if (managedFields !== undefined) {
      const owners = managedFields.filter(({ fieldsV1 }) =>
        (fieldsV1 as Readonly<Record<string, object>> | undefined)?.["f:spec"]?.hasOwnProperty("f:replicas") === true)
      return owners.length > 0 && owners.every(({ manager }) => manager === controllers)
    }
    const { seq } = this.#moment
    // A write names its version; but a deletion that was asked for before it was made may have met it.
    const since = deletionTimestamp === undefined ? this.#made.get(uid) ?? -1 : -1
    const others = this.#others.get(`/registry/replicasets/${namespace}/${name}`) ?? []
    // Who adopts a set says its own size on it when it scales it.
    return this.#heardSince <= seq && noteOf(set, "desired-replicas") !== undefined
      && !others.some((one) => since < one && one <= seq)
  }
}
