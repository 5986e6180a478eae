/** Properties of the garbage collector. Its rules are in model/controllers/garbage-collector/decision.ts. */
import { isDeletedWith } from "#model/controllers/garbage-collector/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import { collector } from "#properties/kubernetes/controllers/garbage-collector/component.ts"
import { finalization } from "#properties/kubernetes/controllers/garbage-collector/finalization.ts"
import { type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const beginsDeletionWith =
  (finalizer: string) =>
  (set: ApiObject, { previous }: { readonly previous: ApiObject }): boolean =>
    isDeletedWith(set, finalizer) && previous.metadata.deletionTimestamp === undefined

const checks: ReadonlyArray<Property> = sharing({ renewals: "none" }, [
  allowed(collector, {
    id: "garbage-collector.live-owner-respected",
    aliases: ["garbage-collector.foreground-waits-for-dependents", "garbage-collector.orphans-before-finalizing"],
    says: "the garbage collector respects every live owner, and finalizes an owner only after its observed dependents",
    invariants: [94, 95, 96],
    needs: ["informers"],
    conditions: {
      "object.deleted": "all",
      "owners.removed": "all",
      "owners.unblocked": "all",
      "dependent.orphaned": "all",
      "finalizers.removed": "all"
    }
  }),
  prompt(collector, {
    id: "garbage-collector.ownerless-object-collected",
    aliases: ["garbage-collector.dangling-reference-removed"],
    says: "within seconds an object without a live owner is deleted, and any other loses its dangling references",
    invariants: [94],
    work: { deletion: "object.deleted", detachment: "owners.removed" }
  }),
  prompt(collector, {
    id: "garbage-collector.owner-finalized",
    acrossNamespaces: true,
    aliases: ["garbage-collector.finalizer-removal-retried", "garbage-collector.finalizer-removal-reported"],
    says: "the garbage collector removes its finalizer within seconds, unless a terminating dependent blocks the owner",
    invariants: [95, 96],
    work: { finalization: "finalizers.removed" }
  }),
  settled(collector, {
    id: "garbage-collector.converges",
    acrossNamespaces: true,
    says: "at quiescence no object refers to a deleted owner, or waits only for the garbage collector",
    invariants: [94]
  })
])

export const properties: ReadonlyArray<Property> = [
  ...checks,
  finalization,
  sometimes({
    id: "garbage-collector.foreground-deletion",
    says: "a ReplicaSet is deleted in the foreground",
    each: "replicasets.updated",
    while: beginsDeletionWith(foregroundFinalizer)
  }),
  sometimes({
    id: "garbage-collector.orphan-deletion",
    says: "a ReplicaSet is deleted with the Orphan policy",
    each: "replicasets.updated",
    while: beginsDeletionWith(orphanFinalizer)
  }),
  sometimes({
    id: "garbage-collector.one-of-several-owners-removed",
    says: "the garbage collector finds an object with both a live owner and a deleted or terminating one",
    each: "garbage.judged",
    while: ({ dangling, solid, waiting }) => solid > 0 && dangling + waiting > 0
  }),
  sometimes({
    id: "garbage-collector.dependent-collected",
    says: "the garbage collector finds an object whose owners were all deleted",
    each: "garbage.judged",
    while: ({ dangling, solid, waiting }) => solid + waiting === 0 && dangling > 0
  }),
  sometimes({
    id: "garbage-collector.blocking-dependent-collected",
    says: "the garbage collector finds an object with an owner in foreground deletion and no live owner",
    each: "garbage.judged",
    while: ({ solid, waiting }) => solid === 0 && waiting > 0
  })
]
