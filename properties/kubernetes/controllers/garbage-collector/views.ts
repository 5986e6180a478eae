/** The garbage collector's views: of the committed state, and of a simulated sync. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Dependent, isDeletedWith, type Owner, type View } from "#model/controllers/garbage-collector/decision.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import {
  blocks,
  type Member,
  OwnerGraph,
  ownersOf
} from "#properties/kubernetes/controllers/garbage-collector/graph.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import type { Version } from "#properties/framework/history/versioned.ts"

const isWaiting = (object: ApiObject): boolean => isDeletedWith(object, foregroundFinalizer)

export class CollectorViews {
  readonly #history: History
  readonly #graph: OwnerGraph

  constructor(history: History) {
    this.#history = history
    this.#graph = history.part(OwnerGraph)
  }

  resourceOf(uid: string): Resource | undefined {
    const { now } = this.#history
    return resourcesIn(now).find((resource) => now[resource].first(uid) !== undefined)
  }

  versionsOf(uid: string, store = this.#history.now): ReadonlyArray<Version<ApiObject>> {
    const resource = this.resourceOf(uid)
    return resource === undefined ? [] : objectsOf(store, resource).versions(uid)
  }

  /** In a cycle of owners all members wait for the collector, so none holds another. */
  #isHeld(store: Stored, object: ApiObject, visited: Set<string>): boolean {
    const { deletionGracePeriodSeconds = 0, finalizers = [], uid } = object.metadata
    if (visited.has(uid)) return false
    visited.add(uid)
    if (ownersOf(object).some((owner) => this.#graph.stateOf(store, owner, object) === "unknown")) return true
    if (!hasDeletionTimestamp(object)) return false
    const isOwn = (finalizer: string): boolean => finalizer === orphanFinalizer || finalizer === foregroundFinalizer
    if (deletionGracePeriodSeconds > 0 || finalizers.length === 0 || !finalizers.every(isOwn)) return true
    const dependents = isWaiting(object) ? this.#graph.dependentsIn(store, uid) : []
    return dependents.some((other) => blocks(other.object, uid) && this.#isHeld(store, other.object, visited))
  }

  /** A reference that the collector observes later is handled only at the owner's next sync. */
  #wasObservedFirst(store: Stored, reference: OwnerReference, { metadata: { uid } }: ApiObject): boolean {
    const waits = this.versionsOf(reference.uid, store).find(({ object }) => object !== undefined && isWaiting(object))
    const hasSameOwners = (a: ApiObject, b: ApiObject): boolean => equal(ownersOf(a), ownersOf(b))
    const referred = objectsOf(store, this.resourceOf(uid)!).since(uid, hasSameOwners)
    const isUndisturbed = this.#history.able.lastFault_ms("controller-manager") === -Infinity
    return isUndisturbed && referred !== undefined && referred.at_ms + viewLag_ms < (waits?.at_ms ?? 0)
  }

  ofCommitted(store: Stored, object: ApiObject): View {
    const { uid } = object.metadata
    const owners = ownersOf(object).map((reference): Owner => {
      const state = this.#graph.stateOf(store, reference, object)
      const isBlocked = state === "waiting" && reference.blockOwnerDeletion === true
      const awaitsObject = isBlocked && this.#wasObservedFirst(store, reference, object)
      return { uid: reference.uid, name: reference.name, state, awaitsObject }
    })
    const members = hasDeletionTimestamp(object) ? this.#graph.dependentsIn(store, uid) : []
    const dependents = members.map(({ object: other }) => ({
      name: other.metadata.name,
      isBlocking: blocks(other, uid),
      isWaiting: isWaiting(other),
      isHeld: this.#isHeld(store, other, new Set([uid]))
    }))
    return { object, owners, dependents }
  }

  /** The collector's graph changes during a sync, so only a reference that lasts until the write counts. */
  #lasting({ object, resource }: Member, owner: string): Dependent | undefined {
    const { name, resourceVersion, uid } = object.metadata
    const versions = objectsOf(this.#history.now, resource).versions(uid)
    const states = versions
      .filter(({ revision }) => revision >= Number(resourceVersion))
      .map((version) => version.object)
    if (!states.every((state) => state && ownersOf(state).some((other) => other.uid === owner))) return undefined
    return { name, isBlocking: states.every((state) => blocks(state!, owner)), isWaiting: false, isHeld: false }
  }

  /**
   * An owner that is gone stays gone, so the committed state stands for the collector's reads. A collector that still
   * knows a deleted kind finds no owner, and one may have read an owner while it was waiting.
   */
  ofSync(caches: Stored, object: ApiObject): View {
    const { now } = this.#history
    const { uid } = object.metadata
    const owners = ownersOf(object).map((reference): Owner => {
      const owner = { uid: reference.uid, name: reference.name, awaitsObject: false }
      const state = this.#graph.stateOf(now, reference, object)
      if (state === "unknown") return { ...owner, state: this.#graph.customResourceOf(reference) ? "gone" : state }
      const hasWaited =
        state === "staying" && this.versionsOf(reference.uid).some((other) => other.object && isWaiting(other.object))
      return { ...owner, state: hasWaited ? "waiting" : state }
    })
    const dependents = this.#graph.dependentsIn(caches, uid).flatMap((member) => this.#lasting(member, uid) ?? [])
    return { object, owners, dependents }
  }

  /** The dependents that have been waiting at some time. The collector's graph does not forget that. */
  waitingDependents(caches: Stored, owner: string): ReadonlyArray<Dependent> {
    return [caches, this.#history.now]
      .flatMap((store) => this.#graph.dependentsIn(store, owner))
      .filter(({ object }) =>
        this.versionsOf(object.metadata.uid).some((other) => other.object && isWaiting(other.object))
      )
      .map(({ object }) => ({
        name: object.metadata.name,
        isBlocking: blocks(object, owner),
        isWaiting: true,
        isHeld: false
      }))
  }
}
