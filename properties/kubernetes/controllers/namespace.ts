/**
 * Properties of the namespace controller: it deletes a namespace's content, pods first, and finalizes the namespace
 * only when it is empty. An object created while API servers disagree about the namespace's phase may outlive it.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { type Content, specification, type View, type Write } from "#model/controllers/namespace/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { slowestRetry_ms } from "#model/limits/client.ts"
import { syncDelay_ms } from "#model/limits/controllers/namespace.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import { beginsDeletion, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import { type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"
import { cachedComponent, type Commit, liveIn, type Origin } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import type { Postponement } from "#properties/framework/specification/component.ts"
import { afterFailedReads, awaitsResync } from "#properties/framework/specification/waits.ts"

const deletionOf = ({ namespaces }: Stored, { metadata }: ApiObject): Version<Namespace> | undefined =>
  namespaces.versions(metadata.uid).find(({ object }) => object !== undefined && hasDeletionTimestamp(object))

/** The objects in the namespace whose first version `isListed` accepts. */
const contentOf = (
  store: Stored,
  { metadata }: Namespace,
  isListed: (first: Version<unknown>) => boolean
): ReadonlyArray<Content> =>
  resourcesIn(store).flatMap((resource) => {
    const objects = objectsOf(store, resource)
    return objects
      .by("namespace", metadata.name)
      .filter((object) => isListed(objects.first(object.metadata.uid)!))
      .map((object) => ({ resource, name: object.metadata.name, isTerminating: hasDeletionTimestamp(object) }))
  })

/** Source: pkg/controller/namespace/deletion/status_condition_utils.go, v1.36. */
const conditionsOfContent = [
  "NamespaceContentRemaining",
  "NamespaceFinalizersRemaining",
  "NamespaceDeletionContentFailure",
  "NamespaceDeletionDiscoveryFailure",
  "NamespaceDeletionGroupVersionParsingFailure"
]

/** Only a simulated run covers every resource. For another input, the conditions say whether any content is left. */
const uncoveredContent = ({ status }: Namespace, { coverage }: History): ReadonlyArray<Content> => {
  if (coverage.isComplete || !conditionsOfContent.some((type) => isTrue(status.conditions, type))) return []
  return [{ resource: "unknown", name: "unknown", isTerminating: true }]
}

/** No event shows a list's items. It has every existing object that is older than the deletion or than the sync. */
const viewOf = (caches: Stored, cached: Namespace, origin: Origin<Write>): View => {
  const { history, line, sync } = origin
  if (line === undefined) {
    const content = hasDeletionTimestamp(cached)
      ? [...contentOf(caches, cached, () => true), ...uncoveredContent(cached, history)]
      : []
    return { namespace: cached, content, hasFailedRequest: false }
  }
  const namespace = liveIn(caches, origin, "namespaces", cached.metadata.name) ?? cached
  const views = history.views.of(line, { decidedSince_ms: sync?.at_ms ?? line.at_ms - sync_ms })
  const synced_ms = sync?.at_ms ?? views.observedUntil_ms("namespaces")
  const deleted = deletionOf(history.now, namespace)?.seq ?? -1
  const content = contentOf(history.now, namespace, ({ at_ms, seq }) => seq < deleted || at_ms < synced_ms)
  return { namespace, content, hasFailedRequest: views.wasDelayed(line.at_ms) }
}

const writeOf = ({ change, line, object, resource }: Commit, history: History): Write | undefined => {
  const known = history.requests.at(line)
  const requests = (known === undefined ? history.requests.of(line) : [known]).map(({ event }) => event)
  if (requests.length === 0) return undefined
  if (resource !== "namespaces") {
    const isCollective = requests.every(({ verb }) => verb === "deletecollection")
    return isCollective && beginsDeletion(history, line) ? { type: "content.deleted", resource } : undefined
  }
  if (!requests.every(isFinalize)) return known?.sync && { type: "status.written" }
  return {
    type: "namespace.finalized",
    finalizers: change === "deleted" ? [] : ((object as Namespace).spec.finalizers ?? [])
  }
}

const isFinalize = ({ subresource }: { readonly subresource?: string }): boolean => subresource === "finalize"

/** Once it has deleted some content, the controller syncs again after half a grace period, or after its back-off. */
const waitsOf = (history: History, namespace: ApiObject): ReadonlyArray<Postponement> => {
  const { now } = history
  const { name } = namespace.metadata
  const deleted_ms = deletionOf(now, namespace)?.at_ms ?? 0
  const changes_ms = resourcesIn(now).flatMap((resource) =>
    Array.from(
      now[resource].changedBy("namespace", name, deleted_ms),
      (uid) => now[resource].versions(uid).at(-1)?.at_ms ?? 0
    )
  )
  const graces_ms = Array.from(
    now.pods.changedBy("namespace", name, 0),
    (uid) => 1_000 * (now.pods.known(uid)?.spec.terminationGracePeriodSeconds ?? 0)
  )
  const wait_ms = slow(Math.max(slowestRetry_ms["namespace"]!, Math.max(0, ...graces_ms) / 2))
  return [afterFailedReads(history, wait_ms), { exemption: awaitsResync, until_ms: Math.max(...changes_ms) + wait_ms }]
}

const terminatingAround = ({ metadata }: ApiObject, { namespaces }: Stored): ReadonlyArray<string> => {
  const namespace = namespaces.named(metadata?.namespace ?? "")
  return namespace !== undefined && hasDeletionTimestamp(namespace) ? [namespace.metadata.name] : []
}

const namespaceController = cachedComponent<View, Write>({
  name: "the namespace controller",
  part: "namespace-controller",
  queues: ["namespace"],
  of: "namespaces",
  reads: ["namespaces", "pods"],
  reaction_ms: syncDelay_ms,
  specification,
  viewOf,
  writeOf,
  subjectsOf: { pods: terminatingAround },
  subjectsOfOthers: terminatingAround,
  madeFor: (_, { object: { metadata } }) => metadata.namespace ?? metadata.name,
  readsFor: () => ({ pods: { only: () => false } }),
  waits: (history) => (namespace) => waitsOf(history, namespace)
})

const traits: Traits = { releasedBy: ["namespaces/status", "namespaces/finalizers"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  allowed(namespaceController, {
    id: "namespace.content-deleted-in-order",
    says: "only a terminating namespace is emptied, its pods first, and it is finalized only after its content is gone",
    invariants: [97],
    needs: ["objects", writersAndFaults],
    conditions: { "content.deleted": "all", "status.written": "all", "namespace.finalized": "all" }
  }),
  prompt(namespaceController, {
    id: "namespace.deletion-completes",
    says: "a terminating namespace is emptied and finalized by the controller's next sync, unless its content is held",
    invariants: [97],
    work: { deletion: "content.deleted", finalization: "namespace.finalized" }
  }),
  settled(namespaceController, {
    id: "namespace.converges",
    says: "at quiescence a terminating namespace waits only for terminating content",
    invariants: [97]
  }),
  sometimes({
    id: "namespace.waited-for-finalizers",
    says: "a terminating namespace waits for finalizers on its content",
    each: "namespaces.updated",
    while: ({ status }) => isTrue(status.conditions, "NamespaceFinalizersRemaining")
  }),
  sometimes({
    id: "namespace.content-deletion-failed",
    says: "deleting the content of a namespace fails",
    each: "namespaces.updated",
    while: ({ status }) => isTrue(status.conditions, "NamespaceDeletionContentFailure")
  }),
  sometimes({
    id: "namespace.finalized-with-content",
    says: "the namespace controller finalizes a namespace",
    each: "sync.wrote",
    while: isFinalize
  }),
  sometimes({
    id: "namespace.create-rejected-while-terminating",
    says: "a create in a terminating namespace is rejected",
    each: "sync.failed",
    while: ({ reason }) => reason === "NamespaceTerminating"
  })
])
