/**
 * resource-quota: computes the usage of each ResourceQuota. Spec: model/controllers/resource-quota.ts.
 *
 * Quota admission in the API server adds to the same status, and both writers use a resourceVersion precondition.
 * However, an admitted object may not be stored or observed yet. A recount then drops its charge, and usage can exceed
 * `hard` for a while. Kubernetes has the same race: the object is counted only at the next deletion or periodic resync.
 * Source: pkg/controller/resourcequota/{resource_quota_controller,resource_quota_monitor}.go; quota/v1/install
 * update_filter.go, v1.36.
 * Deviates: All quotas share one queue; Kubernetes has a priority queue for those whose usage is not computed yet. Each
 * quota has its own resync timer; Kubernetes enqueues all at once. (row quota-sync-times)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type ObjectChange, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { type DiscoveryParts, watchDefinitions } from "#impl/controller/discovery.ts"
import type { Sync } from "#impl/controller/sync.ts"
import type { Informers } from "#impl/informer.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type ApiObject, keyOf, type Resource, resources, isKind } from "#model/kinds.ts"
import { definitions, isCustom, isNamespaced } from "#model/kinds/catalogue.ts"
import * as limits from "#model/limits/controllers/resource-quota.ts"
import { equal } from "#model/objects/equality.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { mayBeResized } from "#model/objects/pod/resize.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import {
  isCharged, isInScope, isSame, isTerminating, only, sum, takenFrom, usageOf
} from "#model/objects/resource-quota/usage.ts"
import { attributesClassesOf } from "#model/objects/resource-quota/claims.ts"

type View = Informers["Service"]
type Status = ResourceQuota["status"]

export interface Parts extends framework.Parts, DiscoveryParts {
  /** Writes the computed status. */
  readonly report: (sync: Sync<"resourcequotas">, status: Status, client: Services["client"]) =>
    Effect.Effect<unknown, ApiError>
}

type Counted = ReadonlyArray<Resource>

/** The total usage of the objects in the informer caches. */
const usedOf = (quota: ResourceQuota, view: View, now_ms: number, counted: Counted): Quantities => {
  const { metadata: { namespace }, spec: { hard = {} } } = quota
  let used: Quantities = {}
  for (const resource of counted) {
    const names = takenFrom(resource, Object.keys(hard))
    if (names.length === 0 || (isCustom(resource) && !view.of(resource).hasSynced())) continue
    used = { ...used, ...Object.fromEntries(names.map((name) => [name, "0"])) }
    for (const object of view.of(resource).values()) {
      if (object.metadata.namespace !== namespace || !isInScope(quota, object)) continue
      used = sum(used, only(usageOf(resource, object, now_ms), names))
    }
  }
  return used
}

/** Whether status.hard differs from spec.hard, or status.used lacks a countable resource. */
const isUncounted = ({ spec, status: { hard, used = {} } }: ResourceQuota, counted: Counted): boolean => {
  if (hard === undefined || !isSame(spec.hard ?? {}, hard)) return true
  const missing = Object.keys(hard).filter((name) => used[name] === undefined)
  return missing.length > 0 && counted.some((resource) => takenFrom(resource, missing).length > 0)
}

const statusesOf = ({ status }: Pod): ReadonlyArray<ContainerStatus> =>
  [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? []]

/**
 * True if a resize has changed the actual resources of a container. Source: hasResourcesChanged in quota/v1/install.
 * Deviates: The first resources in the status of a pod that was never resized cause no sync. (row quota-sync-times)
 */
const hasOtherResources = (before: Pod, after: Pod): boolean =>
  mayBeResized(after) && statusesOf(before).some(({ name, resources }) =>
    statusesOf(after).some((status) => status.name === name && !equal(status.resources, resources)))

/** Whether the event may release quota. Additions are charged by admission in the API server. */
const releasesQuota = (object: ApiObject, change: ObjectChange, before?: ApiObject): boolean => {
  if (change !== "updated") return change === "deleted"
  if (before!.metadata.uid !== object.metadata.uid) return true
  if (isKind(object, "Service")) return object.spec.type !== (before as typeof object).spec.type
  if (isKind(object, "PersistentVolumeClaim")) {
    const oldClaim = before as typeof object
    return attributesClassesOf(object).join() !== attributesClassesOf(oldClaim).join()
      || object.status.allocatedResources?.["storage"] !== oldClaim.status.allocatedResources?.["storage"]
  }
  if (!isKind(object, "Pod")) return false
  const oldPod = before as typeof object
  if (hasOtherResources(oldPod, object)) return true
  return isTerminating(oldPod) !== isTerminating(object) || (isCharged(oldPod, 0) && !isCharged(object, 0))
}
const quotasOf = (resource: Resource) => (
  object: ApiObject, view: View, change: ObjectChange, before?: ApiObject
): ReadonlyArray<string> => {
  const keys: Array<string> = []
  for (const quota of view.of("resourcequotas").values()) {
    if (quota.metadata.namespace === object.metadata.namespace && releasesQuota(object, change, before)
      && takenFrom(resource, Object.keys(quota.status.hard ?? {})).length > 0) keys.push(keyOf(quota))
  }
  return keys
}

type SyncInput = Seen<"resourcequotas", never, Pick<Parts, "report">>
const act = (counted: Counted) => (
  sync: Sync<"resourcequotas">, { object: quota, parts, view, wall_ms }: SyncInput, { client }: Services
): Effect.Effect<number, ApiError> => Effect.suspend(() => {
  const { spec: { hard = {} }, status } = quota
  const used = only({ ...status.used, ...usedOf(quota, view, wall_ms, counted) }, Object.keys(hard))
  if (!isUncounted(quota, counted) && isSame(used, status.used ?? {})) return Effect.succeed(limits.syncPeriod_ms)
  sync.plan([], true, true)
  return Effect.as(parts.report(sync, { hard, used }, client), limits.syncPeriod_ms)
})

export const controller = (parts: Partial<Parts> = {}, served: ReadonlyArray<string> = resources): Controller => {
  const builtIn = served.filter(isNamespaced) as Counted
  const build = (counted: Array<Resource>): Controller =>
    make<"resourcequotas", never, Pick<Parts, "report">>("resourcequota-controller", {
      queue: "resourcequota_primary", of: "resourcequotas", workers: limits.workers,
      // A status update by admission does not trigger a recount.
      wakes: (quota, isNew) => isNew || isUncounted(quota, counted),
      also: Object.fromEntries(builtIn.map((resource) => [resource, quotasOf(resource)])),
      discovers: (on, watch, enqueue) => {
        const { informers, process } = on
        if (!served.includes(definitions)) return
        watchDefinitions(on, parts, ({ namespaced, resource }) => {
          if (!namespaced || counted.includes(resource)) return
          watch(resource, quotasOf(resource))
          counted.push(resource)
          process.fork(Effect.map(informers.of(resource).synced, () => {
            for (const quota of informers.of("resourcequotas").values()) enqueue(keyOf(quota))
          }))
        })
      },
      parts: { report: (sync, status) => sync.put(status) }, act: act(counted)
    })(parts)
  // Each start of the controller discovers the custom resources again.
  return { name: "resourcequota-controller", run: Effect.suspend(() => build([...builtIn]).run) }
}
