/**
 * Properties of the namespace controller: it deletes a namespace's content, pods first, and finalizes the namespace
 * only when it is empty. An object created while API servers disagree about the namespace's phase may outlive it.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { slowestRetry_ms } from "#model/limits/client.ts"
import { syncDelay_ms } from "#model/limits/controllers/namespace.ts"
import { contentFinalizer } from "#model/objects/namespace.ts"
import { beginsDeletion, isManagersWrite, writersAndFaults } from "#properties/controller/decisions.ts"
import { recentFault } from "#properties/exemptions.ts"
import { caughtUp_ms, slow, sync_ms } from "#properties/history/bounds.ts"
import { resourcesIn } from "#properties/history/store.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import type { Version } from "#properties/history/versioned.ts"
import {
  always, leadsTo, type LeadsTo, type MonitorResult, needing, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/property.ts"
import { nameOf } from "#properties/property/declaration.ts"

/** The objects in the namespace whose first version `isCounted` accepts. */
const contentOf = (
  { now }: History, namespace: string, isCounted: (first: Version<unknown>) => boolean = () => true
): ReadonlyArray<ApiObject> =>
  resourcesIn(now).flatMap((resource) => (now[resource].by("namespace", namespace) as ReadonlyArray<ApiObject>)
    .filter(({ metadata }) => isCounted(now[resource].first(metadata.uid)!)))

/** The controller syncs again after half of the pods' longest grace period, or after its backoff. */
const nextSync_ms = ({ now: { pods } }: History, namespace: string): number => syncDelay_ms + Math.max(
  slowestRetry_ms["namespace"]!, ...[...pods.changedBy("namespace", namespace, 0)]
    .map((uid) => 500 * (pods.known(uid)?.spec.terminationGracePeriodSeconds ?? 0)))

/**
 * The controller waits only for terminating objects that a finalizer or a kubelet still holds. Any change in the
 * namespace is progress, and starts the deadline again.
 */
const deletionCompletes: LeadsTo["make"] = (history) => {
  const changed = new Map<string, Line>()
  return {
    line: (line) => {
      if (!isChange(line.event)) return 0
      const { name, namespace } = (line.event.object as ApiObject).metadata
      const change = committed(line, "namespaces")
      changed.set(change === undefined ? namespace ?? "" : name, line)
      return change?.type === "object.updated" && hasDeletionTimestamp(change.object)
        && !hasDeletionTimestamp(change.previous) ? 1 : 0
    },
    open: () => history.now.namespaces.all().flatMap((namespace) => {
      if (!hasDeletionTimestamp(namespace) || namespace.spec.finalizers?.includes(contentFinalizer) !== true) return []
      const { name } = namespace.metadata
      const content = contentOf(history, name)
      const pods = content.filter((one) => isKind(one, "Pod"))
      if (content.length > 0 && (pods.length > 0 ? pods : content).every(hasDeletionTimestamp)) return []
      const { at_ms: since_ms, seq } = changed.get(name)!
      return { objects: [namespace],
        entity: `Namespace ${name}`, since_ms, seq, by: "controller-manager", reads: ["namespaces"],
        within_ms: slow(nextSync_ms(history, name)) + caughtUp_ms,
        detail: `it has ${content.length} objects, and waits for no finalizer or grace period` }
    })
  }
}

/** The content that the controller's lists have shown: it is older than the deletion, or than the sync. */
const knownContentOf = (history: History, namespace: ApiObject, line: Line): ReadonlyArray<ApiObject> => {
  const { now, views } = history
  const { name, uid } = namespace.metadata
  const deleted = now.namespaces.versions(uid)
    .find(({ object }) => object !== undefined && hasDeletionTimestamp(object))
  const synced_ms = views.of(line, { decidedSince_ms: line.at_ms - sync_ms }).observedUntil_ms("namespaces")
  return contentOf(history, name, ({ at_ms, seq }) => seq < (deleted?.seq ?? -1) || at_ms < synced_ms)
}

const deletesInOrder = (history: History) => (line: Line): MonitorResult => {
  const { event } = line
  if (!isChange(event) || !isManagersWrite(history, line)) return undefined
  const requests = history.requests.of(line).map((request) => request.event)
  if (requests.length === 0) return undefined
  if (event.resource === "namespaces" && requests.every(isFinalize)) {
    const [leftover] = knownContentOf(history, event.object, line)
    return leftover === undefined ? satisfied
      : `${nameOf(event.object)} was finalized, although ${nameOf(leftover)} still exists`
  }
  if (event.resource === "pods" || !beginsDeletion(history, line)) return undefined
  const namespace = history.now.namespaces.named(event.object.metadata.namespace ?? "")
  if (namespace === undefined || !requests.every(({ verb }) => verb === "deletecollection")) return undefined
  const pod = knownContentOf(history, namespace, line).find((object) => isKind(object, "Pod"))
  if (pod === undefined) return satisfied
  // If listing or deleting pods fails, the controller continues with the other content (deleteAllContent).
  return history.views.of(line).wasDelayed(line.at_ms) ? recentFault
    : `${nameOf(event.object)} was deleted with its namespace, although ${nameOf(pod)} still exists`
}

const isFinalize = ({ subresource }: { readonly subresource?: string }): boolean => subresource === "finalize"

const traits: Traits = { releasedBy: ["namespaces/status", "namespaces/finalizers"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  needing(["namespaces", "pods", "times"], leadsTo("namespace.deletion-completes",
    "a terminating namespace is eventually finalized, unless it waits for terminating content", [97], deletionCompletes,
    ["object."], { renewals: "ticks" })),
  needing(["objects", writersAndFaults], always("namespace.content-deleted-in-order",
    "a namespace's content is removed before the namespace, and its pods before its other content", [97],
    deletesInOrder, ["object.updated", "object.deleted"], { renewals: "none" })),
  sometimes({
    id: "namespace.waited-for-finalizers", says: "a terminating namespace waits for finalizers on its content",
    each: "namespaces.updated", while: ({ status }) => isTrue(status.conditions, "NamespaceFinalizersRemaining")
  }),
  sometimes({
    id: "namespace.content-deletion-failed", says: "deleting the content of a namespace fails",
    each: "namespaces.updated", while: ({ status }) => isTrue(status.conditions, "NamespaceDeletionContentFailure")
  }),
  sometimes({
    id: "namespace.finalized-with-content", says: "the namespace controller finalizes a namespace",
    each: "sync.wrote", while: isFinalize
  }),
  sometimes({
    id: "namespace.create-rejected-while-terminating", says: "a create in a terminating namespace is rejected",
    each: "sync.failed", while: ({ reason }) => reason === "NamespaceTerminating"
  })
])
