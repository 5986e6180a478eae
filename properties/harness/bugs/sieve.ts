/**
 * One defect of each of Sieve's classes (Sun et al., OSDI 2022) for each controller:
 * - intermediate: the controller treats work that a crash interrupted as done;
 * - stale: it treats its informer cache as current;
 * - unobserved: it depends on observing every change.
 * They are synthetic, unlike the catalogue's bugs. A new controller adds its three here.
 */
import { Effect } from "effect"
import type { Parts } from "#impl/cluster/options.ts"
import * as informer from "#impl/informer.ts"
import { consistentList } from "#impl/informer/initial-list.ts"
import type { Informers } from "#impl/informer.ts"
import type * as framework from "#impl/controller.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { millisOf } from "#model/objects/time.ts"
import { about, type FocusArea, focusAreaNames } from "#harness/generate/focus-areas.ts"
import type { Weights } from "#harness/generate/swarm.ts"
import { partsOf } from "#harness/bugs/catalogue.ts"

const classes = ["intermediate", "stale", "unobserved"] as const
export interface Defect {
  readonly controller: string
  readonly class: typeof classes[number]
  /** The defect, in one line. */
  readonly mechanism: string
  readonly parts: Parts
}

/** State that lasts for one incarnation of a process, keyed by its informers. */
const remembered = <A>(make: (view: Informers["Service"]) => A): ((view: Informers["Service"]) => A) => {
  const all = new WeakMap<object, A>()
  return (view) => {
    let own = all.get(view)
    if (own === undefined) all.set(view, own = make(view))
    return own
  }
}

/** Skips an object on which a previous leader had begun to work. */
export const skipsBegunWork = (isBegun: (object: ApiObject, owned: ReadonlyArray<ApiObject>) => boolean) => {
  const known = remembered(() => new Map<string, boolean>())
  return (object: ApiObject, owned: ReadonlyArray<ApiObject>, view: Informers["Service"]): boolean => {
    const { uid } = object.metadata
    const own = known(view)
    if (!own.has(uid)) own.set(uid, !isBegun(object, owned))
    return own.get(uid)!
  }
}

/** At start-up, if the work is done for any object, skips all objects that exist then. */
const trustsItsPredecessor = <R extends Resource>(
  resource: R, isDone: (object: Objects[R], view: Informers["Service"]) => boolean
): Partial<framework.Parts> => {
  const served = remembered((view) => {
    const found = [...view.of(resource).values()]
    return new Set(found.some((object) => isDone(object, view)) ? found.map(({ metadata }) => metadata.uid) : [])
  })
  return { reconciles: ({ metadata }, _, view) => !served(view).has(metadata.uid) }
}

/** The initial lists of these resources accept an API server's cache of any age. */
const listsFromAnyCache = (...resources: ReadonlyArray<Resource>): Parts => ({
  controllerManager: { informers: informer.make({
    initialList: (client, resource, selectors, atLeast, timeoutSeconds) => resources.includes(resource)
      ? client.list(resource, { ...selectors, resourceVersion: atLeast === "" ? "0" : atLeast })
      : consistentList(client, resource, selectors, atLeast, timeoutSeconds)
  }) }
})

/** The focus area in which to search for each controller's defects, unless pods and ReplicaSets suffice. */
const focusAreas: Readonly<Record<string, FocusArea>> = {
  namespace: "namespaces", "service-account": "namespaces", job: "jobs", "ttl-after-finished": "jobs",
  deployment: "deployments", "endpoint-slice": "services", disruption: "budgets", "garbage-collector": "owners",
  "pod-gc": "nodes", "node-ipam": "nodes", "resource-quota": "quotas", "stateful-set": "statefulsets",
  "daemon-set": "daemonsets"
}
const often = 0.95 // ASSUMED
/** The swarm weights of that search. They also make crashes in the middle of a sync likely. */
export const weightsFor = (controller: string): Weights => new Map([
  ["run:halfDone", often], ["run:cutOff", often],
  ...focusAreaNames.map((subject) => [about(subject), subject === focusAreas[controller] ? 1 : 0] as const)
])

const marks = "DeletionByPodGC"
const isCounted = (quota: ApiObject): boolean => (quota as ResourceQuota).status.used !== undefined
const lateRenewal_ms = 15_000 // Kubelets renew every 10 s.
const overdue_ms = 2_000 // ASSUMED: longer than a sync.
const isOverdue = ({ spec, status }: Job, wall_ms: number): boolean => (status.conditions ?? []).some((condition) =>
  millisOf(condition.lastTransitionTime!) + 1_000 * spec.ttlSecondsAfterFinished! + overdue_ms < wall_ms)
/** Ignores an object whose uid differs from the first that was observed under its name. */
const isKnownByName = (): framework.Parts["reconciles"] => {
  const known = remembered(() => new Map<string, string>())
  return (object, _, view) => {
    const { uid } = object.metadata
    const first = known(view).get(keyOf(object)) ?? uid
    known(view).set(keyOf(object), first)
    return first === uid
  }
}

export const defects: ReadonlyArray<Defect> = [{
  controller: "replica-set", class: "intermediate",
  mechanism: "a new leader that finds pods of a ReplicaSet treats the ReplicaSet as complete",
  parts: { replicaSet: { reconciles: skipsBegunWork((_, owned) => owned.length > 0) } }
}, {
  controller: "replica-set", class: "stale",
  mechanism: "the controller counts pods before its own creations are in its cache (CTL-19)",
  parts: partsOf("CTL-19")!
}, {
  controller: "replica-set", class: "unobserved",
  mechanism: "the controller ignores a ReplicaSet that was changed before it was first observed",
  parts: { replicaSet: { handlesAdd: ({ metadata }) => metadata.generation === 1 } }
}, {
  controller: "namespace", class: "intermediate",
  mechanism: "a new leader skips a namespace that already has conditions about its content",
  parts: { namespace: { reconciles: skipsBegunWork((object) =>
    ((object as Namespace).status.conditions ?? []).length > 0) } }
}, {
  controller: "namespace", class: "stale",
  mechanism: "a restarted controller trusts a stale API server and empties a namespace that the server shows as "
    + "terminating",
  parts: { ...listsFromAnyCache("namespaces"), namespace: { live: (_, shown) => Effect.succeed(shown) } }
}, {
  controller: "namespace", class: "unobserved",
  mechanism: "the controller ignores a namespace that was deleted before it was first observed",
  parts: { namespace: { handlesAdd: ({ metadata }) => metadata.deletionTimestamp === undefined } }
}, {
  controller: "node-lifecycle", class: "intermediate",
  mechanism: "a new leader that finds a node Unknown assumes that its pods are already marked (NOD-02)",
  parts: partsOf("NOD-02")!
}, {
  controller: "node-lifecycle", class: "stale",
  mechanism: "a restarted controller trusts the Nodes and Leases of a stale API server",
  parts: listsFromAnyCache("nodes", "leases")
}, {
  controller: "node-lifecycle", class: "unobserved",
  mechanism: "the controller counts a Lease renewal only if it observed the previous one",
  parts: { nodeLifecycle: { isRenewed: (before, after) => after.spec.renewTime !== before.spec.renewTime
    && millisOf(after.spec.renewTime!) - millisOf(before.spec.renewTime!) < lateRenewal_ms } }
}, {
  controller: "pod-gc", class: "intermediate",
  mechanism: "the collector treats a pod that it has already marked as deleted",
  parts: { podGc: { mustCollect: ({ status }) =>
    status.conditions?.some(({ reason }) => reason === marks) !== true } }
}, {
  controller: "pod-gc", class: "stale",
  mechanism: "a restarted collector trusts a stale API server and treats a Node that the server lacks as deleted",
  parts: { ...listsFromAnyCache("nodes"), podGc: { readsLiveNode: false } }
}, {
  controller: "pod-gc", class: "unobserved",
  mechanism: "the collector ignores a pod that was deleted before it was first observed",
  parts: { podGc: { handlesAdd: ({ metadata }) => metadata.deletionTimestamp === undefined } }
}, {
  controller: "job", class: "intermediate",
  mechanism: "a new leader skips a Job that already has pods",
  parts: { job: { reconciles: skipsBegunWork((_, owned) => owned.length > 0) } }
}, {
  controller: "job", class: "stale",
  mechanism: "the controller counts pods before its own creations are in its cache",
  parts: { job: { mayAct: () => true, postpones: () => false } }
}, {
  controller: "job", class: "unobserved",
  mechanism: "the controller ignores a Job that had started before it was first observed",
  parts: { job: { handlesAdd: (job) => (job as Job).status.startTime === undefined } }
}, {
  controller: "deployment", class: "intermediate",
  mechanism: "a new leader that finds ReplicaSets of two templates treats the rollout as finished",
  parts: { deployment: { reconciles: skipsBegunWork((_, owned) => owned.length > 1) } }
}, {
  controller: "deployment", class: "stale",
  mechanism: "a restarted controller trusts the ReplicaSets of a stale API server",
  parts: listsFromAnyCache("replicasets")
}, {
  controller: "deployment", class: "unobserved",
  mechanism: "the controller ignores a Deployment that was changed before it was first observed",
  parts: { deployment: { handlesAdd: ({ metadata }) => metadata.generation === 1 } }
}, {
  controller: "stateful-set", class: "intermediate",
  mechanism: "a new leader skips a StatefulSet that already has pods",
  parts: { statefulSet: { reconciles: skipsBegunWork((_, owned) => owned.length > 0) } }
}, {
  controller: "stateful-set", class: "stale",
  mechanism: "the controller syncs a StatefulSet before its own writes are in its cache",
  parts: { statefulSet: { postpones: () => false } }
}, {
  controller: "stateful-set", class: "unobserved",
  mechanism: "the controller mistakes a recreated StatefulSet for the earlier one, which had its pods",
  parts: { statefulSet: { reconciles: isKnownByName() } }
}, {
  controller: "daemon-set", class: "intermediate",
  mechanism: "a new leader that finds a pod of a DaemonSet assumes that every node has one",
  parts: { daemonSet: { reconciles: skipsBegunWork((_, owned) => owned.length > 0) } }
}, {
  controller: "daemon-set", class: "stale",
  mechanism: "the controller looks for a node's pod before its own creations are in its cache",
  parts: { daemonSet: { mayAct: () => true, postpones: () => false } }
}, {
  controller: "daemon-set", class: "unobserved",
  mechanism: "the controller mistakes a recreated DaemonSet for the earlier one, which had its pods",
  parts: { daemonSet: { reconciles: isKnownByName() } }
}, {
  controller: "ttl-after-finished", class: "intermediate",
  mechanism: "a new leader treats a Job whose TTL has already expired as deleted",
  parts: { ttlAfterFinished: { live: (on, job) => Effect.succeed(isOverdue(job, on.process.wall_ms()) ? undefined : job)
  } }
}, {
  controller: "ttl-after-finished", class: "stale",
  mechanism: "a restarted controller trusts the Jobs of a stale API server",
  parts: { ...listsFromAnyCache("jobs"), ttlAfterFinished: { live: (_, shown) => Effect.succeed(shown) } }
}, {
  controller: "ttl-after-finished", class: "unobserved",
  mechanism: "the controller ignores a Job that had finished before it was first observed",
  parts: { ttlAfterFinished: { handlesAdd: (job) => ((job as Job).status.conditions ?? []).length === 0 } }
}, {
  controller: "service-account", class: "intermediate",
  mechanism: "a new leader that finds a ServiceAccount in one namespace assumes that all existing namespaces have one",
  parts: { serviceAccount: trustsItsPredecessor("namespaces", ({ metadata: { name } }, view) =>
    view.of("serviceaccounts").get(`${name}/default`) !== undefined) }
}, {
  controller: "service-account", class: "stale",
  mechanism: "a restarted controller trusts the ServiceAccounts of a stale API server",
  parts: listsFromAnyCache("serviceaccounts")
}, {
  controller: "service-account", class: "unobserved",
  mechanism: "the controller mistakes a recreated namespace for the earlier one, which had its ServiceAccount",
  parts: { serviceAccount: { reconciles: isKnownByName() } }
}, {
  controller: "node-ipam", class: "intermediate",
  mechanism: "a new leader that finds one Node with a podCIDR assumes that all existing Nodes have one",
  parts: { nodeIpam: trustsItsPredecessor("nodes", ({ spec }) => spec.podCIDR !== undefined) }
}, {
  controller: "node-ipam", class: "stale",
  mechanism: "a restarted controller trusts the podCIDRs of a stale API server",
  parts: { ...listsFromAnyCache("nodes"), nodeIpam: { listAllocated: () => Effect.succeed([]) } }
}, {
  controller: "node-ipam", class: "unobserved",
  mechanism: "the controller mistakes a recreated Node for the earlier one, which had its podCIDR",
  parts: { nodeIpam: { reconciles: isKnownByName() } }
}, {
  controller: "endpoint-slice", class: "intermediate",
  mechanism: "a new leader assumes that an existing Service already has its EndpointSlices",
  parts: { endpointSlice: { reconciles: skipsBegunWork((service) => service.metadata.generation !== 1) } }
}, {
  controller: "endpoint-slice", class: "stale",
  mechanism: "the controller syncs a Service before its own EndpointSlice writes are in its cache",
  parts: { endpointSlice: { isBehind: () => false } }
}, {
  controller: "endpoint-slice", class: "unobserved",
  mechanism: "the controller misses a Service's deletion and uses its EndpointSlices for the recreated Service",
  parts: { endpointSlice: { isOwn: () => true } }
}, {
  controller: "disruption", class: "intermediate",
  mechanism: "a new leader skips a PodDisruptionBudget that has disruptedPods entries",
  parts: { disruption: { reconciles: skipsBegunWork((budget) =>
    Object.keys((budget as PodDisruptionBudget).status.disruptedPods ?? {}).length > 0) } }
}, {
  controller: "disruption", class: "stale",
  mechanism: "the controller overwrites concurrent evictions with its old counts (API-16)",
  parts: partsOf("API-16")!
}, {
  controller: "disruption", class: "unobserved",
  mechanism: "the controller ignores a PodDisruptionBudget that had a status before it was first observed",
  parts: { disruption: { handlesAdd: (budget) =>
    (budget as PodDisruptionBudget).status.observedGeneration === undefined } }
}, {
  controller: "resource-quota", class: "intermediate",
  mechanism: "a new leader skips a ResourceQuota whose usage is already set",
  parts: { resourceQuota: { reconciles: skipsBegunWork(isCounted) } }
}, {
  controller: "resource-quota", class: "stale",
  mechanism: "after a conflict the controller overwrites concurrent charges with its old count",
  parts: { resourceQuota: { report: (sync, status, client) => Effect.catchTag(sync.put(status), "Conflict", () => {
    const { name, namespace } = sync.object.metadata
    return Effect.flatMap(client.get("resourcequotas", namespace, name), (live) => sync.put(status, live))
  }) } }
}, {
  controller: "resource-quota", class: "unobserved",
  mechanism: "the controller ignores a ResourceQuota that had been counted before it was first observed",
  parts: { resourceQuota: { handlesAdd: (quota) => !isCounted(quota) } }
}, {
  controller: "garbage-collector", class: "intermediate",
  mechanism: "the collector ignores an owner that is already terminating when it starts (GC-CRASH)",
  parts: partsOf("GC-CRASH")!
}, {
  controller: "garbage-collector", class: "stale",
  mechanism: "the collector looks for an owner only in its cache, which may not contain it yet (GC-STALE)",
  parts: partsOf("GC-STALE")!
}, {
  controller: "garbage-collector", class: "unobserved",
  mechanism: "the collector mistakes an owner that was deleted and recreated between two lists for the original "
    + "(GC-UNSEEN)",
  parts: partsOf("GC-UNSEEN")!
}]
