/**
 * Determines whether only the controller manager has set a ReplicaSet's spec.replicas. It uses managedFields if they
 * exist. The simulated cluster has none, but emits an event for each write. With neither, the answer is false.
 */
import type { Line } from "#model/events.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { annotationOf } from "#properties/controllers/deployment/sets.ts"
import type { Moment } from "#properties/history/versioned.ts"
import type { Part } from "#properties/history.ts"
import type { Exemption } from "#properties/property.ts"

const controllers = "kube-controller-manager"

export const scaledByAnother: Exemption = { name: "scaled-by-another-client" }

export class ScaledBy implements Part {
  readonly hears = ["write.requested", "object.created"] as const
  readonly #moment: Moment
  #heardSince = Infinity
  /** By key: the events at which another client requested a write. A name recurs when its template does. */
  readonly #others = new Map<string, Array<number>>()
  /** By uid: the event that created it. */
  readonly #created = new Map<string, number>()

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ entity, event, seq }: Line): void {
    if (event.type === "object.created") {
      return void (event.resource === "replicasets" && this.#created.set(entity, seq))
    }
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
    // An update names a resourceVersion, but a deletion requested before the creation may have hit this object.
    const since = deletionTimestamp === undefined ? this.#created.get(uid) ?? -1 : -1
    const others = this.#others.get(`/registry/replicasets/${namespace}/${name}`) ?? []
    // The controller annotates an adopted ReplicaSet only when it scales it.
    return this.#heardSince <= seq && annotationOf(set, "desired-replicas") !== undefined
      && !others.some((one) => since < one && one <= seq)
  }
}
