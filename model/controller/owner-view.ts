/** What the controller of a workload knows when it writes, and the writes that it can make. */
import type { Cache } from "#model/caches.ts"
import { ownerSelects } from "#model/controller/owner-selector.ts"
import type { Words } from "#model/decision-chart.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import { perObjectCacheBy } from "#model/objects/per-object-cache.ts"

/** What the informer caches held when the sync began. It is the same object for all writes of one sync. */
export interface Cached<Owner> {
  readonly owner: Owner
  /** The pods that the owner controls and selects, and those that this sync has adopted. */
  readonly pods: ReadonlyArray<Pod>
  /** The pods that the owner controls and does not select. */
  readonly unselected: ReadonlyArray<Pod>
  /** The pods without a controller that the owner selects. */
  readonly orphans: ReadonlyArray<Pod>
}

/** A creation or deletion by the controller's process that has been committed, and that its caches lack. */
export interface UnobservedWrite {
  readonly type: "pod.created" | "pod.deleted"
  readonly pod: Pod
  /** True if an earlier sync is known to have made it. */
  readonly isOfEarlierSync: boolean
  /** The most that the controller's clock can have advanced since that sync began. */
  readonly age_ms: number
}

/** Both bounds are equal in a simulated run. The requests of an external process do not name their sync. */
export interface Bounds<T> {
  readonly surely: T
  readonly possibly: T
}

/** What the current sync has done before this write, according to the responses that it got. */
export interface SyncSoFar<Owner> {
  readonly created: Bounds<number>
  /** The uids of the pods that it has deleted, or found to be gone. */
  readonly deleted: Bounds<ReadonlySet<string>>
  /** The uids of the pods that it may have patched, or found to be gone. An adoption does not count. */
  readonly patched: ReadonlySet<string>
  /** Whether a creation or a deletion has failed. */
  readonly hasFailed: Bounds<boolean>
  /** The owner as this sync last wrote it. */
  readonly written: Owner | undefined
  /** Whether a read from the API server has shown the owner with the same uid, and not terminating. */
  readonly hasConfirmedOwner: boolean
}

export interface OwnerView<Owner> {
  readonly cached: Cached<Owner>
  /** The Unix time on the controller's clock. */
  readonly now_ms: number
  readonly unobserved: ReadonlyArray<UnobservedWrite>
  /** False if the controller has surely observed each pod that earlier syncs created or deleted. */
  readonly mayAwaitWrites: boolean
  /** True if the caches are known to lack a write of an earlier sync whose response had a revision. */
  readonly isBehindOwnWrites: boolean
  readonly sync: SyncSoFar<Owner>
}

export interface PodCreation {
  readonly type: "pod.created"
  readonly pod: Pod
}
/** `pod` is the committed pod after the write, or its last state. */
export interface PodChange<Type extends string> {
  readonly type: Type
  readonly pod: Pod
  readonly previous: Pod
}
export interface StatusWrite<Owner> {
  readonly type: "status.written"
  readonly owner: Owner
  readonly previous: Owner
}
/** No chart allows it. */
export interface OtherWrite {
  readonly type: "other.written"
  readonly object: ApiObject
}

export type OwnerWrite<Owner> =
  | PodCreation
  | PodChange<"pod.deleted">
  | PodChange<"pod.adopted">
  | PodChange<"pod.released">
  | PodChange<"finalizer.removed">
  | StatusWrite<Owner>
  | OtherWrite

export const ownerView: Words<OwnerView<unknown>>["view"] = {
  cached: `What the informer caches held when the sync began: the owner; pods, which it controls and selects, or which
    this sync has adopted; unselected, which it controls and does not select; and orphans, which it selects and which
    have no controller.`,
  now_ms: "The Unix time on the controller's clock.",
  unobserved: `The creations and deletions of this process that have been committed, and that its caches lack. Each has
    its type and pod, isOfEarlierSync, and its age_ms since the sync that made it began. A write whose request failed
    is not among them, even if it was committed.`,
  mayAwaitWrites: "False if the controller has observed each pod that earlier syncs created or deleted.",
  isBehindOwnWrites: `True if the cache of owners or of pods is older than the revision that an earlier sync's status
    write, creation or adoption for this owner returned. A controller that postpones a sync until its caches have all
    its writes needs no expectations.`,
  sync: `What this sync has done so far. created is the number of its creations. deleted and patched have the uids of
    those pods, or of pods that it found to be gone. hasFailed is true after a failed creation or deletion. written is
    the owner as it has last written it. hasConfirmedOwner is true after it has read the owner from the API server.
    created, deleted and hasFailed each have the bounds surely and possibly, which differ only for an observer.
    An adoption does not add its pod to patched.`
}

export const ownerWrites: Words<unknown, OwnerWrite<unknown>>["writes"] = {
  "pod.created": "Creates event.pod.",
  "pod.deleted": `Deletes a pod. event.previous is the pod before, and event.pod the pod after the write. Kubernetes
    names a pod only by its name; a precondition on its uid is allowed too.`,
  "pod.adopted": "Patches a controller reference into a pod: event.previous becomes event.pod.",
  "pod.released": "Patches the controller reference out of a pod: event.previous becomes event.pod.",
  "finalizer.removed": "Patches the controller's finalizer out of a pod: event.previous becomes event.pod.",
  "status.written": `Writes the status subresource of the owner, with the resourceVersion of event.previous, which
    becomes event.owner. The status must also meet the rules of the owner's event chart.`,
  "other.written": "Any other write of event.object. No state allows it."
}

export const ownerTerms = {
  "the owner": "context.cached.owner.",
  "its pods": "context.cached.pods.",
  active: "The pod has no deletionTimestamp, and has neither Succeeded nor Failed.",
  terminating: "The pod has a deletionTimestamp, and has neither Succeeded nor Failed.",
  ready: "The pod is active, and its condition Ready is True.",
  "the pod": "The one of its pods that has the name of event.pod. Without one, the pod is neither active nor done.",
  expected: `A creation or deletion in context.unobserved that is younger than expectationsTimeout_ms. The controller
    counts it, although its cache lacks it.`,
  "named after": `The pod's name begins with the first 58 characters of NAME-, for the owner's NAME. The generateName
    NAME- gives such a name.`,
  "has everything": `The pod has each label, annotation and finalizer of the template, and each field and list item of
    its spec. Admission may add more.`
}

const noUids: ReadonlySet<string> = new Set()

/** The view of a controller that has observed everything, and has written nothing yet. */
export const idleView = <Owner>(cached: Cached<Owner>, now_ms: number): OwnerView<Owner> => ({
  cached,
  now_ms,
  unobserved: [],
  mayAwaitWrites: false,
  isBehindOwnWrites: false,
  sync: {
    created: { surely: 0, possibly: 0 },
    deleted: { surely: noUids, possibly: noUids },
    patched: noUids,
    hasFailed: { surely: false, possibly: false },
    written: undefined,
    hasConfirmedOwner: false
  }
})

/** A patch or a deletion names its pod, and may hit a newer pod of that name. */
export const cachedPod = (pods: ReadonlyArray<Pod>, { metadata }: Pod): Pod | undefined =>
  pods.find((pod) => pod.metadata.name === metadata.name)

/** Returns a function that computes its result once for the caches of one sync. */
export const oncePerSync = <Owner, Result>(
  compute: (cached: Cached<Owner>) => Result
): ((view: Pick<OwnerView<Owner>, "cached">) => Result) => {
  const results = new WeakMap<Cached<Owner>, Result>()
  return ({ cached }) => {
    if (!results.has(cached)) results.set(cached, compute(cached))
    return results.get(cached)!
  }
}

type Selecting = ApiObject & { readonly spec: { readonly selector?: LabelSelector } }

const standingWith = perObjectCacheBy(({ selector }: Selecting["spec"], pod: Pod) => ({
  pod,
  namespace: pod.metadata.namespace,
  matches: ownerSelects(selector, pod)
}))

const listsOfCaches = new WeakSet<ReadonlyArray<Pod>>()

/** True for the pods that `cachedIn` has listed. A caller that builds its own view may change its pods in place. */
export const areImmutable = (pods: ReadonlyArray<Pod>): boolean => listsOfCaches.has(pods)

/** The cache's objects and lists must never change in place. */
export const cachedIn = <Owner extends Selecting>(pods: Cache<Pod>, owner: Owner): Cached<Owner> => {
  const { namespace = "", uid } = owner.metadata
  const selects = (pod: Pod): boolean => ownerSelects(owner.spec.selector, pod)
  const standings = standingWith(owner.spec).of(pods.by("owner", uid))
  const controlled = standings.filter((standing) => standing.namespace === namespace)
  const selected = controlled.filter(({ matches }) => matches).map(({ pod }) => pod)
  listsOfCaches.add(selected)
  return {
    owner,
    pods: selected,
    unselected: controlled.filter(({ matches }) => !matches).map(({ pod }) => pod),
    orphans: pods.by("orphan", namespace).filter(selects)
  }
}
