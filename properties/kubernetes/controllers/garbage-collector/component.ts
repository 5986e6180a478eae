/**
 * The garbage collector as the checks see it. Its subjects are of any resource, and the key of a sync is a uid. A
 * request of an external process does not tell the collector from other controllers, so only simulated syncs have their
 * writes checked here. `cluster.deletion-justified` and finalization.ts check those of any collector.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isDeletedWith, specification, type View, type Write } from "#model/controllers/garbage-collector/decision.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import { definitions, isCustom } from "#model/kinds/catalogue.ts"
import { queueBackoff_max_ms } from "#model/limits/client.ts"
import { discoveryPeriod_ms, initialSync_ms } from "#model/limits/controllers/garbage-collector.ts"
import { equal } from "#model/objects/equality.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import { missedByRelist } from "#properties/kubernetes/controller/missed.ts"
import { OwnerGraph, ownersOf } from "#properties/kubernetes/controllers/garbage-collector/graph.ts"
import { CollectorViews } from "#properties/kubernetes/controllers/garbage-collector/views.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { caughtUp_ms, slow } from "#properties/framework/history/bounds.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import { obstacleUnknown } from "#properties/framework/obstacles/coverage.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import { liveIn } from "#properties/framework/specification/cached.ts"
import type { Component, Decision, Observer, Postponement } from "#properties/framework/specification/component.ts"
import { afterFailedReads, awaitsResync } from "#properties/framework/specification/waits.ts"

const queues = ["garbage_collector_attempt_to_delete", "garbage_collector_attempt_to_orphan"] as const

const referenceEdited: Exemption = {
  name: "owner-reference-edited",
  reason:
    "The garbage collector compares a dependent's references by uid. It does not look again at a reference whose " +
    "name or kind is edited while the owner with that uid exists (referencesDiffs)."
}

const writeOf = (verb: string, subject: string, before: ApiObject, after: ApiObject | undefined): Write => {
  if (verb === "delete") {
    return { type: "object.deleted", isInForeground: after !== undefined && isDeletedWith(after, foregroundFinalizer) }
  }
  const left = after === undefined ? [] : ownersOf(after).map(({ uid }) => uid)
  const uids = ownersOf(before)
    .map(({ uid }) => uid)
    .filter((uid) => !left.includes(uid))
  if (before.metadata.uid !== subject) return { type: "dependent.orphaned", uids }
  const finalizers = (before.metadata.finalizers ?? []).filter((name) => !after?.metadata.finalizers?.includes(name))
  if (finalizers.length > 0) return { type: "finalizers.removed", finalizers }
  if (uids.includes(subject)) return { type: "dependent.orphaned", uids }
  return uids.length > 0 ? { type: "owners.removed", uids } : { type: "owners.unblocked" }
}

/** By kind: the resources of the dependents that its controller creates. Other kinds can have any dependents. */
const dependentResources: Readonly<Record<string, ReadonlyArray<string>>> = {
  CronJob: ["jobs"],
  DaemonSet: ["pods", "controllerrevisions"],
  Deployment: ["replicasets"],
  Job: ["pods"],
  Pod: [],
  ReplicaSet: ["pods"],
  ReplicationController: ["pods"],
  Service: ["endpointslices"],
  StatefulSet: ["pods", "controllerrevisions", "persistentvolumeclaims"]
}

/** True if a dependent that the input does not cover may block the owner's deletion. */
const mayHaveUnknownDependents = (owner: ApiObject, history: History): boolean => {
  if (history.coverage.isComplete || !isDeletedWith(owner, foregroundFinalizer)) return false
  const resources = Object.hasOwn(dependentResources, owner.kind) ? dependentResources[owner.kind] : undefined
  return resources?.every((resource) => history.covers(resource, owner.metadata.namespace)) !== true
}

class Collector implements Observer<View, Write> {
  readonly #history: History
  readonly #graph: OwnerGraph
  readonly #views: CollectorViews

  constructor(history: History) {
    this.#history = history
    this.#graph = history.part(OwnerGraph)
    this.#views = new CollectorViews(history)
  }

  readonly decisionAt = (line: Line): Decision<View, Write> | undefined => {
    const history = this.#history
    const { event } = line
    const request = history.requests.at(line)
    const sync = request?.sync
    if (sync === undefined || !isChange(event) || !queues.some((queue) => queue === sync.queue)) return undefined
    const before = objectsOf(history.now, event.resource as Resource).before(line)?.object
    const resource = this.#views.resourceOf(sync.key)
    if (before === undefined || resource === undefined) return undefined
    const after = event.type === "object.deleted" ? undefined : (event.object as ApiObject)
    // A deletion without a grace period marks a pod and then removes it.
    if (request!.event.verb === "delete" && after === undefined && hasDeletionTimestamp(before)) return undefined
    const write = writeOf(request!.event.verb, sync.key, before, after)
    const known = objectsOf(history.now, resource).known(sync.key)!
    const caches = history.views.cachesOf(sync)
    const read = liveIn(caches, { history, line, sync }, resource, keyOf(known))
    const subject = read?.metadata.uid === sync.key ? read : known
    const someView = (allows: (view: View) => boolean): boolean => {
      const view = this.#views.ofSync(caches, subject)
      if (write.type === "owners.unblocked")
        return allows({ ...view, dependents: this.#views.waitingDependents(caches, sync.key) })
      // A deletion with another policy may have replaced the finalizer since the object was queued.
      const orphaning = this.#views
        .versionsOf(sync.key)
        .find(({ object }) => object && isDeletedWith(object, orphanFinalizer))
      return allows(write.type === "dependent.orphaned" ? { ...view, object: orphaning?.object ?? subject } : view)
    }
    return { write, subject, isExact: true, someView }
  }

  /** A dependent can hold its waiting owners, and they can hold theirs. */
  #addWaitingOwners(object: ApiObject, uids: Set<string>): void {
    const { now } = this.#history
    for (const reference of ownersOf(object)) {
      const resource = this.#graph.resourceOf(now, reference)
      const owner = resource && objectsOf(now, resource).get(reference.uid)
      if (owner === undefined || !hasDeletionTimestamp(owner) || uids.has(reference.uid)) continue
      this.#addWaitingOwners(owner, uids.add(reference.uid))
    }
  }

  readonly subjectsAt = ({ entity, event }: Line): Iterable<string> => {
    const { now } = this.#history
    if (!isChange(event) || !this.#graph.isStored(event.resource)) return []
    const object = event.object as ApiObject
    if (object.metadata === undefined) return []
    if (event.resource === definitions)
      return this.subjectsIn(now)
        .map(({ metadata }) => metadata.uid)
        .concat(entity)
    const previous = event.type === "object.updated" ? (event.previous as ApiObject) : undefined
    const isEnding = event.type === "object.deleted" || hasDeletionTimestamp(object)
    const hasSameOwners = equal(previous && ownersOf(previous), ownersOf(object))
    if (!isEnding && (previous === undefined ? ownersOf(object).length === 0 : hasSameOwners)) return []
    const uids = new Set([entity])
    if (isEnding) for (const other of this.#graph.dependentsIn(now, entity)) uids.add(other.object.metadata.uid)
    for (const state of [object, previous ?? object]) this.#addWaitingOwners(state, uids)
    return uids
  }

  readonly subjectOf = (store: Stored, uid: string): ApiObject | undefined => {
    const resource = this.#views.resourceOf(uid)
    return resource && objectsOf(store, resource).get(uid)
  }

  readonly subjectsIn = (store: Stored): ReadonlyArray<ApiObject> =>
    resourcesIn(store)
      .flatMap((resource) => objectsOf(store, resource).all())
      .filter(
        (object) => object.metadata !== undefined && (ownersOf(object).length > 0 || hasDeletionTimestamp(object))
      )

  readonly viewOf = (store: Stored, subject: ApiObject): View => this.#views.ofCommitted(store, subject)

  readonly keysOf: Observer<View, Write>["keysOf"] = ({ event }) => [event.key]

  /** The object, and the dependents that its finalization waits for. */
  #membersOf(object: ApiObject, members = new Set<ApiObject>()): ReadonlySet<ApiObject> {
    if (members.has(object)) return members
    members.add(object)
    const dependents = hasDeletionTimestamp(object)
      ? this.#graph.dependentsIn(this.#history.now, object.metadata.uid)
      : []
    for (const other of dependents) this.#membersOf(other.object, members)
    return members
  }

  /** Every sync fails while an owner is of an unknown kind, and the end of that triggers none. */
  #lastUnresolved_ms({ metadata: { uid } }: ApiObject): number {
    const { at_ms, now } = this.#history
    const versions = this.#views.versionsOf(uid)
    const ends_ms = versions.flatMap(({ object, revision }, index) =>
      (object === undefined ? [] : ownersOf(object))
        .filter((owner) => this.#graph.stateOf(this.#history.at(revision), owner, object!) === "unknown")
        .map((owner) => {
          const defined = now[definitions].history(this.#graph.customResourceOf(owner) ?? "").next().value
          return Math.max(versions[index + 1]?.at_ms ?? 0, defined?.at_ms ?? 0) || at_ms
        })
    )
    return Math.max(...ends_ms)
  }

  /** True if an edit has made a reference dangling, and the owner that it named before still exists. */
  #hasEditedReference(subject: ApiObject): boolean {
    const isGone = (reference: OwnerReference): boolean =>
      this.#graph.stateOf(this.#history.now, reference, subject) === "gone"
    const states = this.#views.versionsOf(subject.metadata.uid).flatMap(({ object }) => object ?? [])
    return ownersOf(subject)
      .filter(isGone)
      .some(({ uid }) => {
        const references = states.map((state) => ownersOf(state).find((reference) => reference.uid === uid))
        const sinceAdded = references.slice(references.lastIndexOf(undefined) + 1)
        return sinceAdded.some((reference) => !isGone(reference!))
      })
  }

  readonly waits = (subject: ApiObject): ReadonlyArray<Postponement> => {
    const history = this.#history
    const { able, backoffs, now } = history
    const members = [...this.#membersOf(subject)]
    const uids = members.flatMap((member) => [member.metadata, ...ownersOf(member)].map(({ uid }) => uid))
    const versions = uids.flatMap((uid) => this.#views.versionsOf(uid).slice(-1))
    const changed_ms = Math.max(...versions.map(({ at_ms }) => at_ms))
    const longest_ms = Math.max(...uids.flatMap((uid) => queues.map((queue) => backoffs.of(queue, uid))))
    const unresolved_ms = Math.max(...members.map((member) => this.#lastUnresolved_ms(member)))
    const defined_ms = uids
      .flatMap((uid) => this.#views.resourceOf(uid) ?? [])
      .filter((resource) => isCustom(resource))
      .map((resource) => now[definitions].history(resource).next().value?.at_ms ?? 0)
    // A finalizer that returns looks unchanged to a collector that has missed the state in between.
    const states = this.#views.versionsOf(subject.metadata.uid).flatMap(({ object }) => object ?? [])
    const hasReturned = [orphanFinalizer, foregroundFinalizer].some((finalizer) =>
      /10+1/.test(states.map((state) => Number(isDeletedWith(state, finalizer))).join(""))
    )
    return [
      ...(mayHaveUnknownDependents(subject, history) ? [{ exemption: obstacleUnknown, until_ms: Infinity }] : []),
      ...(hasReturned && able.lastFault_ms("controller-manager") > -Infinity
        ? [{ exemption: missedByRelist, until_ms: Infinity }]
        : []),
      ...(this.#hasEditedReference(subject) ? [{ exemption: referenceEdited, until_ms: Infinity }] : []),
      afterFailedReads(history, caughtUp_ms + slow(longest_ms)),
      {
        exemption: retryBackoff,
        until_ms: Math.max(changed_ms + slow(longest_ms), unresolved_ms + queueBackoff_max_ms)
      },
      { exemption: awaitsResync, until_ms: Math.max(...defined_ms) + slow(discoveryPeriod_ms + initialSync_ms) }
    ]
  }
}

export const collector: Component<View, Write> = {
  name: "the garbage collector",
  part: "garbage-collector-controller",
  process: "controller-manager",
  queues,
  of: "pods",
  reads: ["pods"],
  liveReads: "any",
  optional: ["pods"],
  needs: ["objects"],
  events: ["leases"],
  outputs: ["object."],
  reaction_ms: 0,
  backoff_ms: (failures) => backoff_ms(queues[0], failures),
  specification,
  observer: (history) => new Collector(history)
}
