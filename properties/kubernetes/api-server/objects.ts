/** Properties of every stored object. Invariants 14 to 24, 47 and 81 of model/invariants.ts. */
import { type ApiObject, isKind } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { collectorFinalizers } from "#model/objects/metadata-rules.ts"
import { equal } from "#model/objects/equality.ts"
import { generationsOf } from "#model/observed.ts"
import { at, isObject, ofUpdates, versionOf } from "#properties/kubernetes/api-server/history.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { mayBePredecessorsStatus, type Reported, retriedByName } from
  "#properties/kubernetes/controller/reused-names.ts"
import { always, satisfied, needing, type Property } from "#properties/framework/property.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Line } from "#model/events.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { Latest } from "#traces/latest.ts"
import { slack_ms, slow } from "#properties/framework/history/bounds.ts"

const specOf = (object: ApiObject): unknown => ("spec" in object ? object.spec : undefined)
const statusOf = (object: ApiObject): unknown => ("status" in object ? object.status : undefined)
const withoutVersion = (object: ApiObject): object =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: "" } })
/** Compares the spec and status first, since they usually differ, before it copies anything. */
const isUnchanged = (object: ApiObject, before: ApiObject): boolean =>
  equal(specOf(object), specOf(before)) && equal(statusOf(object), statusOf(before)) &&
  equal(withoutVersion(object), withoutVersion(before))
const finalizersOf = (object: ApiObject): ReadonlyArray<string> => object.metadata.finalizers ?? []

/** The status without what a binding changes: nominatedNodeName and the PodScheduled condition. */
const withoutScheduled = (object: ApiObject): unknown => {
  if (!isKind(object, "Pod")) return statusOf(object)
  const { nominatedNodeName: _nominated, conditions = [], ...status } = object.status
  return { ...status, conditions: conditions.filter(({ type }) => type !== "PodScheduled") }
}
const isBinding = (object: ApiObject, before: ApiObject): boolean => isKind(object, "Pod") && isKind(before, "Pod")
  && (before.spec.nodeName ?? "") === "" && (object.spec.nodeName ?? "") !== ""

const writeEnds = ["write.done", "write.refused", "write.outcomeUnknown"] as const

const lostUpdates = always({ id: "api-server.no-lost-update", invariants: [15],
  says: "a write that carries a resourceVersion is committed only on top of that version",
  trust: { witnessed: "which version the write carried: a client's event has no body",
    by: ["cluster.user-fields-preserved"] },
  each: "write.done", recalls: ["write.requested"], forgetsAt: writeEnds, needs: ["objects", "versions"],
  while: ({ revision }, { history, last }) => {
    const write = last("write.requested")?.event
    const change = history.changes.at(revision)
    // An update that removes the last finalizer then deletes without that precondition (Store.deleteDuringUpdate).
    if (change?.isDeletion === true && change.key === write?.key) return false
    return write !== undefined && write.verb !== "delete" && write.expected > 0 && revision !== write.expected
      && history.changes.includes(write.resource)
  },
  check: ({ revision }, { history, last }) => {
    const [{ expected, key }, change] = [last("write.requested")!.event, history.changes.at(revision)]
    return (change?.key === key && change.before === expected)
      || `wrote ${key} with the precondition resourceVersion ${expected}; revision ${revision} wrote `
        + (change === undefined ? "nothing" : `${change.key} on ${change.before}`)
  } })

const defaultPhaseStored: Exemption = {
  name: "default-phase-stored",
  reason: "Kubernetes stores a new PersistentVolumeClaim without a status, and adds the phase Pending on each read. "
    + "The first update stores that phase, so it is committed even if a client sees no change."
}

/** Source of the exemption: PrepareForCreate in pkg/registry/core/persistentvolumeclaim/strategy.go. */
const noOpWrites: Property = always("api-server.no-op-write-not-committed",
  "a write that changes nothing is not committed", [16], () => {
    const updatedClaims = new Set<string>()
    return ({ event }) => {
      if (event.type === "object.deleted") updatedClaims.delete((event.object as ApiObject).metadata.uid)
      if (event.type !== "object.updated") return undefined
      const object = event.object as ApiObject
      const isFirstOfPendingClaim = isKind(object, "PersistentVolumeClaim") && object.status.phase === "Pending"
        && !updatedClaims.has(object.metadata.uid)
      if (isFirstOfPendingClaim) updatedClaims.add(object.metadata.uid)
      if (!isUnchanged(object, event.previous as ApiObject)) return satisfied
      return isFirstOfPendingClaim ? defaultPhaseStored : `${at(event)} was committed without a change`
    }
  }, ["object.updated", "object.deleted"], { renewals: "none" })

const preconditions = always({ id: "api-server.delete-honors-uid-precondition", invariants: [19],
  says: "a delete with a UID precondition affects only the object with that UID",
  trust: { unchecked: "that the request named a uid: a client's event has no preconditions; only a preemption must "
    + "have one" },
  each: "write.done", recalls: ["write.requested"], forgetsAt: writeEnds,
  while: (_, { history, last }) => {
    const write = last("write.requested")?.event
    return write?.verb === "delete" && write.uid !== "" && history.changes.includes(write.resource)
  },
  check: (done, { history, last }) => {
    const [{ key, uid }, change] = [last("write.requested")!.event, history.changes.at(done.revision)]
    return (done.uid === uid && change?.uid === uid)
      || `deleted ${key} with the precondition uid ${uid}; revision ${done.revision} changed ${change?.uid ?? done.uid}`
  } })

const versions = always("api-server.resource-version-increases",
  "an object's resourceVersion increases with every change, including its deletion", [14], () => {
    const last = new Map<string, number>()
    return ({ entity, event }: Line) => {
      if (!isObject(event)) return undefined
      const before = last.get(entity) ?? 0
      const current = versionOf(event.object as ApiObject)
      if (event.type === "object.deleted") last.delete(entity)
      else last.set(entity, current)
      if (current !== event.revision || current <= before) return `${at(event)}: version ${current} follows ${before}`
      return before === 0 ? undefined : satisfied
    }
  }, ["object."])

const names = always("api-server.name-unique", "at most one object of a resource has a given namespace and name",
  [17], () => {
    const taken = new Map<string, string>()
    return ({ entity, event }: Line) => {
      // An audit log does not show that an Event expired, and its name may then be used again.
      if (!("object" in event) || event.resource === "events") return undefined
      const holder = taken.get(event.key)
      if (event.type === "object.deleted") taken.delete(event.key)
      else taken.set(event.key, entity)
      return event.type === "object.deleted" ? undefined
        : holder === undefined || (event.type === "object.seen" && holder === entity) ? satisfied
          : `${at(event)} has the name of the existing object ${holder}`
    }
  }, ["object.seen", "object.created", "object.deleted"])

const uids = always("api-server.uid-unique", "a UID is assigned only once, and an object keeps its UID", [18], () => {
  // The latest 50,000 at least: a recording may have any number.
  const assignedUids = new Latest<string, true>(50_000)
  return ({ event }: Line) => {
    if (!isObject(event)) return undefined
    const { uid } = (event.object as ApiObject).metadata
    if (event.type === "object.updated") {
      const before = (event.previous as ApiObject).metadata.uid
      return before === uid ? satisfied : `${at(event)}: uid ${before} became ${uid}`
    }
    if (event.type === "object.deleted") return undefined
    if (assignedUids.get(uid) === true || uid === "") return `${at(event)} got the uid "${uid}", which is not new`
    assignedUids.set(uid, true)
    return satisfied
  }
}, ["object."], { renewals: "none" })

/** A request gets a response, or its server abandons it, within this time. */
const abandoned_ms = slow(requestTimeout_ms) + slack_ms

const finalizers = needing(["objects", "requests", "servers"], always("api-server.finalizers-block-removal",
  "an object that has finalizers is not removed", [21], () => {
    /** By uid: the versions from which a server was about to remove the last finalizer. */
    const emptied = new Map<string, Set<number>>()
    const last = new Map<string, number>()
    const deleteRequested_ms = new Map<string, number>()
    const deletions = new ByActor<string>()
    /** The keys whose deletion a server abandoned or exited during. A paused etcd member may still commit it. */
    const doubtful = new Set<string>()
    return ({ actor, at_ms, entity, event }: Line) => {
      if (event.type === "write.requested") {
        if (event.verb === "delete") {
          deleteRequested_ms.set(event.key, at_ms)
          deletions.set(actor, entity, event.key)
        }
        return undefined
      }
      if (event.type === "write.done" || event.type === "write.refused") return void deletions.take(actor, entity)
      if (event.type === "write.outcomeUnknown") {
        const key = deletions.take(actor, entity)
        if (key !== undefined) doubtful.add(key)
        return undefined
      }
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        for (const [, key] of deletions.of(event.process)) doubtful.add(key)
        deletions.forget(event.process)
        return undefined
      }
      if (event.type === "finalizers.emptied") {
        const versionsOfUid = emptied.get(entity) ?? new Set()
        emptied.set(entity, versionsOfUid.add(event.revision))
        return undefined
      }
      if (!isObject(event)) return undefined
      const held = finalizersOf(event.object as ApiObject)
      if (event.type !== "object.deleted") {
        if (held.length > 0) last.set(entity, event.revision)
        return undefined
      }
      const isEmptied = emptied.get(entity)?.has(last.get(entity) ?? 0) === true
      emptied.delete(entity)
      last.delete(entity)
      const isDoubtful = doubtful.delete(event.key)
      const isGivenUp = held.every((one) => collectorFinalizers.includes(one))
        && (isDoubtful || at_ms - (deleteRequested_ms.get(event.key) ?? -Infinity) <= abandoned_ms)
      return held.length === 0 || isEmptied || isGivenUp ? satisfied
        : `${at(event)} was removed with the finalizers ${held.join(", ")}`
    }
  }, ["object.", "finalizers.", "write.", "process.crashed", "process.stopped"], {
    renewals: "none",
    trust: { witnessed: "that an update removed the last finalizer, or that a deletion's outcome is unknown: traces "
      + "have no request bodies",
      by: ["cluster.finalizer-removal-requested"] }
  }))

/** Changing a Service's type clears its load balancer status (dropTypeDependentFields). */
const losesItsBalancer = (object: ApiObject, before: ApiObject): boolean =>
  isKind(object, "Service") && isKind(before, "Service") && before.spec.type === "LoadBalancer"
  && object.spec.type !== "LoadBalancer" && equal(object.status, { ...before.status, loadBalancer: {} })

const controllersOf = ({ object }: { readonly object: unknown }): ReadonlyArray<string> =>
  ((object as ApiObject).metadata.ownerReferences ?? []).flatMap(({ controller, uid }) =>
    controller === true ? uid : [])

export const objectProperties: ReadonlyArray<Property> = [
  versions,
  lostUpdates,
  noOpWrites,
  names,
  uids,
  preconditions,
  ofUpdates("api-server.deletion-irreversible",
    "a deletionTimestamp is never removed, and the grace period only shrinks", [20, 47],
    ({ metadata: current }, { metadata: before }, event) => {
      if (before.deletionTimestamp === undefined) return undefined
      const [graceNow = Infinity, graceBefore = Infinity] =
        [current.deletionGracePeriodSeconds, before.deletionGracePeriodSeconds]
      // A shorter grace period that would already have ended ends now, which may be after the old timestamp.
      const isKept = current.deletionTimestamp !== undefined && (graceNow < graceBefore ||
        (graceNow === graceBefore && current.deletionTimestamp === before.deletionTimestamp))
      return isKept ? satisfied : `${at(event)}: deletion ${before.deletionTimestamp} (grace `
        + `${before.deletionGracePeriodSeconds}) became ${current.deletionTimestamp} `
        + `(${current.deletionGracePeriodSeconds})`
    }),
  finalizers,
  ofUpdates("api-server.no-finalizer-added-while-terminating",
    "no finalizer other than the garbage collector's is added to a terminating object",
    [22], (object, before, event) => {
      if (before.metadata.deletionTimestamp === undefined) return undefined
      const added = finalizersOf(object)
        .filter((finalizer) => !finalizersOf(before).includes(finalizer) && !collectorFinalizers.includes(finalizer))
      return added.length === 0 ? satisfied : `${at(event)} gained the finalizers ${added.join(", ")} while terminating`
    }),
  ofUpdates("api-server.generation-tracks-spec",
    "metadata.generation increases exactly when the spec changes or deletion begins", [23], (object, before, event) => {
      const generation = before.metadata.generation
      // These kinds also count changes outside the spec.
      const counted = generationsOf(event.resource)
      if (counted === "content" || counted === "annotations" || counted === undefined) return undefined
      // An autoscaler counts the changes of its spec from Kubernetes 1.37 on.
      if (event.resource === "horizontalpodautoscalers" && object.metadata.generation === (generation ?? 0) + 1
        && !equal(specOf(object), specOf(before))) return satisfied
      const isFirstDelete = before.metadata.deletionTimestamp === undefined
        && object.metadata.deletionTimestamp !== undefined
      if (generation === undefined) {
        return object.metadata.generation === undefined ? satisfied : `${at(event)}: has a generation, expected none`
      }
      // A binding bypasses the update strategy that increments the generation.
      const isCounted = isFirstDelete || (counted === "spec" && !equal(specOf(object), specOf(before))
        && !isBinding(object, before))
      return object.metadata.generation === generation + (isCounted ? 1 : 0) ? satisfied
        : `${at(event)}: generation ${generation} became ${object.metadata.generation}, ` +
          `expected ${generation + (isCounted ? 1 : 0)}`
    }),
  always("api-server.observed-generation-not-ahead",
    "status.observedGeneration is never ahead of metadata.generation", [23], (history) => (line) => {
      const { event } = line
      if (event.type !== "object.updated" || !retriedByName.some((one) => one === event.resource)) return undefined
      const { metadata: { generation }, status: { observedGeneration = 0 } } = event.object as unknown as Reported
      if (observedGeneration <= generation) return satisfied
      const isCarriedOver = (event.previous as unknown as Reported).status.observedGeneration === observedGeneration
      return isCarriedOver || mayBePredecessorsStatus(history, line) ? { name: "name-reused" }
        : `${at(event)}: observedGeneration is ${observedGeneration}, but generation is only ${generation}`
    }, ["object.updated"], { renewals: "none" }),
  // A binding writes spec.nodeName and the PodScheduled condition in one step.
  ofUpdates("api-server.spec-and-status-separate", "a write changes the spec or the status, never both",
    [24], (object, before, event) => {
      // A definition's storedVersions follow its spec. custom-resources.ts checks custom objects.
      if (event.resource === definitions || /[.@]/.test(event.resource)) return undefined
      if (equal(specOf(object), specOf(before)) || losesItsBalancer(object, before)) return undefined
      const isSame = isBinding(object, before) ? equal(withoutScheduled(object), withoutScheduled(before))
        : equal(statusOf(object), statusOf(before))
      return isSame ? satisfied : `${at(event)} changed both its spec and its status`
    }),
  always({ id: "api-server.single-controller-reference", invariants: [81], aliases: ["replica-set.single-controller"],
    says: "an object has at most one controller reference",
    renewals: "none",
    each: ["object.seen", "object.created", "object.updated"], while: (event) => controllersOf(event).length > 0,
    check: (event) =>
      controllersOf(event).length === 1 || `has the controllers ${controllersOf(event).join(" and ")}` })
]
