/**
 * The ownership graph, and the state of each referenced owner, from committed objects alone.
 *
 * Source: kubernetes.io, "Owners and Dependents": an owner is cluster-scoped or in the same namespace, and is
 * identified by kind, name and uid together.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { builtInResourceOf, definitions, isCustom, isNamespaced, isOpenResource } from "#model/kinds/catalogue.ts"
import { queueBackoff_max_ms } from "#model/limits/client.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { foregroundFinalizer } from "#model/objects/metadata-rules.ts"
import { createdAt_ms, millisOf } from "#model/objects/time.ts"
import { anyResourceOf, type KeptResource, keptResources } from "#model/observed.ts"
import { recentOutage } from "#properties/controller/staleness.ts"
import { type History, isChange } from "#properties/history.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { resourcesIn } from "#properties/history/store.ts"
import type { Version } from "#properties/history/versioned.ts"

/** The fields of an object that ownership depends on. */
export interface AnyObject {
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly uid: string
    readonly creationTimestamp: string
    readonly deletionTimestamp?: string
    readonly deletionGracePeriodSeconds?: number
    readonly finalizers?: ReadonlyArray<string>
    readonly ownerReferences?: ReadonlyArray<OwnerReference>
  }
}
/**
 * The state of an owner for its dependent.
 * staying: it exists. waiting: it is in foreground deletion. gone: it does not exist, or does not match the reference.
 * unknown: its kind is unknown, or the trace never mentions it.
 */
export type OwnerState = "staying" | "waiting" | "gone" | "unknown"

export const hasFinalizer = ({ metadata }: AnyObject, finalizer: string): boolean =>
  metadata.finalizers?.includes(finalizer) === true
export const ownersOf = ({ metadata }: AnyObject): ReadonlyArray<OwnerReference> => metadata.ownerReferences ?? none
/** True if the dependent was created after the owner's deletion began, to the second. */
const isCreatedAfterDeletion = (dependent: AnyObject, { metadata }: AnyObject): boolean =>
  metadata.deletionTimestamp !== undefined && createdAt_ms(dependent.metadata)
    >= millisOf(metadata.deletionTimestamp) - (metadata.deletionGracePeriodSeconds ?? 0) * 1000
/** The collector may observe a dependent after the owner's deletion if it was created this shortly before. */
const skew_ms = request_ms
const none: ReadonlyArray<never> = []
const isSame = (a: ReadonlyArray<OwnerReference>, b: ReadonlyArray<OwnerReference>): boolean =>
  a.length === b.length && a.every(({ uid }, place) => uid === b[place]!.uid)
const kept: ReadonlySet<string> = new Set(keptResources)
const isStored = (resource: string | undefined): resource is KeptResource => resource !== undefined
  && (kept.has(resource) || (resource !== "events" && isOpenResource(resource)))

/** A kind that an established CustomResourceDefinition has, or had. */
interface CustomKind {
  readonly resource: string
  readonly namespaced: boolean
  readonly isServed: boolean
  readonly since_ms: number
}

export interface Dependent {
  readonly resource: KeptResource
  readonly object: AnyObject
}

export class OwnerGraph {
  readonly #history: History
  readonly #dependents = new Map<string, Dependent>()
  readonly #byOwner = new Map<string, Set<string>>()
  /** By uid: the last change to the object or to one of its dependents. */
  readonly #changed = new Map<string, Line>()
  /** True if the trace starts with an empty cluster, so that an owner that never appeared does not exist. */
  #isComplete = false
  /** By "group/version/kind". */
  readonly #custom = new Map<string, CustomKind>()

  constructor(history: History) {
    this.#history = history
  }

  /** The history keeps Endpoints only in simulated runs. */
  #isUnrecorded(resource: string): boolean {
    return resource === "endpoints" && !this.#isComplete
  }

  onEvent(line: Line): void {
    const { entity: uid, event } = line
    if (event.type === "run.started") this.#isComplete = true
    if (!isChange(event) || !isStored(event.resource) || this.#isUnrecorded(event.resource)) return
    if (event.resource === definitions) this.#define(event.object as object, line)
    const before = this.#dependents.get(uid)
    const object = event.object as unknown as AnyObject
    const owners = event.type === "object.deleted" ? none : ownersOf(object)
    // Nearly all changes are to objects that neither have owners nor are terminating.
    if (before === undefined && owners.length === 0 && event.type === "object.updated"
      && !hasDeletionTimestamp(object)) return
    this.#changed.set(uid, line)
    if (before !== undefined && isSame(ownersOf(before.object), owners)) {
      for (const owner of owners) this.#changed.set(owner.uid, line)
      return void this.#dependents.set(uid, { resource: before.resource, object })
    }
    for (const owner of before === undefined ? none : ownersOf(before.object)) {
      this.#changed.set(owner.uid, line)
      this.#byOwner.get(owner.uid)?.delete(uid)
      if (this.#byOwner.get(owner.uid)?.size === 0) this.#forget(owner.uid)
    }
    if (event.type === "object.deleted" && !this.#byOwner.has(uid)) this.#changed.delete(uid)
    if (owners.length === 0) return void this.#dependents.delete(uid)
    this.#dependents.set(uid, { resource: event.resource as KeptResource, object })
    for (const owner of owners) {
      this.#changed.set(owner.uid, line)
      const all = this.#byOwner.get(owner.uid)
      if (all === undefined) this.#byOwner.set(owner.uid, new Set([uid]))
      else all.add(uid)
    }
  }

  #define(object: object, { at_ms, event }: Line): void {
    const { metadata, spec: { group, names, scope, versions } } = asDefinition(object)
    for (const { name } of isEstablished(asDefinition(object)) ? versions : none) {
      const key = `${group}/${name}/${names.kind}`
      const before = this.#custom.get(key)
      this.#custom.set(key, { resource: metadata.name, namespaced: scope === "Namespaced",
        isServed: event.type !== "object.deleted", since_ms: before?.isServed === true ? before.since_ms : at_ms })
    }
  }
  #customKindOf({ apiVersion, kind }: OwnerReference): CustomKind | undefined {
    return this.#custom.size === 0 ? undefined : this.#custom.get(`${apiVersion}/${kind}`)
  }
  #resourceOf(owner: OwnerReference): string | undefined {
    const custom = this.#customKindOf(owner)
    return custom?.isServed === true ? custom.resource
      : anyResourceOf(owner.apiVersion, owner.kind) ?? builtInResourceOf(owner.apiVersion, owner.kind)
  }
  /** True if the definition of the owner's kind was deleted. A collector that still knows the kind finds no owner. */
  wasDefined(owner: OwnerReference): boolean {
    return this.#customKindOf(owner)?.isServed === false
  }

  /** Drops an owner that has no dependent left, so that memory does not grow with a long recording. */
  #forget(uid: string): void {
    this.#byOwner.delete(uid)
    const { now } = this.#history
    if (resourcesIn(now).every((resource) => now[resource].get(uid) === undefined)) this.#changed.delete(uid)
  }

  all(): Iterable<Dependent> {
    return this.#dependents.values()
  }
  of(owner: string): ReadonlyArray<Dependent> {
    return [...this.#byOwner.get(owner) ?? none].map((uid) => this.#dependents.get(uid)!)
  }
  changed(uid: string): Line | undefined {
    return this.#changed.get(uid)
  }

  /**
   * True if the dependent was created after its owner entered foreground deletion, or was observed after that because
   * of a watch outage. The collector processes it only at the owner's next sync, when another blocking dependent is
   * removed. Source: garbagecollector/graph_builder.go processGraphChanges, v1.36.
   */
  isOverlooked(reference: OwnerReference, object: AnyObject): boolean {
    const { uid } = reference
    const resource = this.#resourceOf(reference)
    const owner = isStored(resource) ? this.#history.now[resource].get(uid) as AnyObject | undefined : undefined
    if (!isStored(resource) || owner === undefined) return false
    const waits = (this.#history.now[resource].versions(uid) as ReadonlyArray<Version<AnyObject>>)
      .find((version) => version.object !== undefined && hasDeletionTimestamp(version.object)
        && hasFinalizer(version.object, foregroundFinalizer))
    const wasObservedLate = waits !== undefined && recentOutage(this.#history, waits.at_ms) !== undefined
    if (!wasObservedLate && !this.#cameAfter(object, resource, owner)) return false
    return this.of(uid).some(({ object: other }) => other !== object && !this.#cameAfter(other, resource, owner)
      && ownersOf(other).some((one) => one.uid === uid && one.blockOwnerDeletion === true))
  }

  /**
   * Until when the object may still be in backoff. Every sync failed while it had an owner of an unknown
   * kind, and removing that reference triggers no sync. The backoff began before the removal. Source:
   * garbagecollector.go attemptToDeleteWorker, v1.36.
   */
  backOffUntil_ms({ object, resource }: Dependent, since_ms: number): number {
    const versions = this.#history.now[resource].versions(object.metadata.uid) as ReadonlyArray<Version<AnyObject>>
    const last = versions.findLastIndex(({ object: was }) =>
      was !== undefined && ownersOf(was).some((owner) => this.stateOf(owner, was) === "unknown"))
    // A custom kind that was defined after the object had been created was unknown until then.
    const defined_ms = versions.flatMap(({ at_ms, object: was }) => (was === undefined ? none : ownersOf(was))
      .map((owner) => this.#customKindOf(owner)?.since_ms ?? -Infinity).filter((one) => one > at_ms))
    return Math.max(last < 0 ? -Infinity : versions[last + 1]?.at_ms ?? since_ms, ...defined_ms) + queueBackoff_max_ms
  }

  /** Timestamps may come from servers with different clocks, so use event times if the trace is complete. */
  #cameAfter(object: AnyObject, resource: KeptResource, owner: AnyObject): boolean {
    const { now } = this.#history
    const created = now[this.#dependents.get(object.metadata.uid)?.resource ?? resource].first(object.metadata.uid)
    const deleted = (now[resource].versions(owner.metadata.uid) as ReadonlyArray<Version<AnyObject>>)
      .find((version) => version.object !== undefined && hasDeletionTimestamp(version.object))
    return !this.#isComplete || created === undefined || deleted === undefined ? isCreatedAfterDeletion(object, owner)
      : created.at_ms >= deleted.at_ms - skew_ms
  }

  stateOf(reference: OwnerReference, { metadata }: AnyObject): OwnerState {
    const { name, uid } = reference
    const resource = this.#resourceOf(reference)
    if (!isStored(resource) || this.#isUnrecorded(resource)) return "unknown"
    const namespaced = isCustom(resource) ? this.#customKindOf(reference)!.namespaced : isNamespaced(resource)
    // The reference has no namespace, so the owner can never be resolved.
    if (namespaced && metadata.namespace === undefined) return "unknown"
    const view = this.#history.now[resource]
    const owner = view.get(uid) as AnyObject | undefined
    if (owner === undefined) return this.#isComplete || view.known(uid) !== undefined ? "gone" : "unknown"
    const isMeant = owner.metadata.name === name
      && (!namespaced || owner.metadata.namespace === metadata.namespace)
    return !isMeant ? "gone" : hasDeletionTimestamp(owner) && hasFinalizer(owner, foregroundFinalizer) ? "waiting"
      : "staying"
  }
}
