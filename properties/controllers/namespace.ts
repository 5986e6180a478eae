/**
 * Properties of the namespace controller: it deletes a namespace's content, pods first, and finalizes the namespace
 * only when it is empty. An object created while API servers disagree about the namespace's phase may outlive it.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import { slowestRetry_ms } from "#model/limits/client.ts"
import { syncDelay_ms } from "#model/limits/controllers/namespace.ts"
import { contentFinalizer } from "#model/objects/namespace.ts"
import { keyIn } from "#properties/controller/description.ts"
import { recentFault } from "#properties/exemptions.ts"
import { caughtUp_ms, slow } from "#properties/history/bounds.ts"
import { resourcesIn } from "#properties/history/store.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import {
  always, leadsTo, type LeadsTo, needing, type Property, sharing, sometimes, type Traits
} from "#properties/property.ts"

/** The objects in the namespace that were created before the event `seq`. */
const contentOf = ({ now }: History, namespace: string, seq = Infinity): ReadonlyArray<ApiObject> =>
  resourcesIn(now).flatMap((resource) => (now[resource].by("namespace", namespace) as ReadonlyArray<ApiObject>)
    .filter(({ metadata }) => now[resource].first(metadata.uid)!.seq < seq))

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

const isFinalize = ({ subresource }: { readonly subresource?: string }): boolean => subresource === "finalize"

const traits: Traits = { releasedBy: ["namespaces/status", "namespaces/finalizers"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  needing(["namespaces", "pods", "times"], leadsTo("namespace.deletion-completes",
    "a terminating namespace is eventually finalized, unless it waits for terminating content", [97], deletionCompletes,
    ["object."], { renewals: "ticks" })),
  always({
    id: "namespace.content-deleted-in-order",
    says: "a namespace's content is removed before the namespace, and its pods before its other content",
    trust: { taken: "that it synced and wrote: its chart requires the sync; verb, resource and subresource must "
      + "match its client's" },
    invariants: [97], each: "sync.wrote", recalls: ["sync.began"],
    while: (write, { entity }) => keyIn("namespace", entity) !== undefined
      && (isFinalize(write) || (write.verb === "deletecollection" && write.resource !== "pods")),
    check: (write, context) => {
      const namespace = keyIn("namespace", context.entity)!
      const leftover = contentOf(context.history, namespace, context.last("sync.began")?.seq ?? -1)
        .find((one) => isFinalize(write) || isKind(one, "Pod"))
      if (leftover === undefined) return true
      // If listing or deleting pods fails, the controller continues with the other content (deleteAllContent).
      if (!isFinalize(write) && recentFault.when(write, context)) return recentFault
      return `${isFinalize(write) ? `finalized ${namespace}` : `deleted ${write.resource} in ${namespace}`}, although `
        + `${leftover.kind} ${keyOf(leftover)} existed throughout the sync`
    }
  }),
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
