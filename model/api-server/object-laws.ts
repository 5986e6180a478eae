/**
 * The validation rules for changes to an object of any kind, used in the guards of the object charts.
 *
 * Source: apiserver registry/rest/{create,update,delete}.go, v1.36; invariants 14, 16, 18, 20, 21, 22, 23, 24.
 */
import { allHold, firstCause, type Rules } from "#model/api-server/rules.ts"
import type { EventOf, Judged } from "#model/events.ts"
import type { ApiObject, Generations } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"
import { collectorFinalizers } from "#model/objects/metadata-rules.ts"
import { equal } from "#model/objects/equality.ts"
import { millisOf } from "#model/objects/time.ts"
import { generationsOf } from "#model/observed.ts"

export type ObjectEvent = Judged<EventOf<"object">>
type Updated = Extract<ObjectEvent, { readonly type: "object.updated" }>

/** The fields of the last version, with which the next change is compared. */
export interface Remembered {
  readonly uid: string
  readonly key: string
  readonly revision: number
  /** Undefined for kinds without a generation. */
  readonly generation: number | undefined
  readonly creationTimestamp: string
  /** Undefined while the object is live. */
  readonly deletionTimestamp: string | undefined
  readonly grace_s: number | undefined
  readonly finalizers: ReadonlyArray<string>
}
export const nothingRemembered: Remembered = {
  uid: "", key: "", revision: 0, generation: undefined, creationTimestamp: "", deletionTimestamp: undefined,
  grace_s: undefined, finalizers: []
}

export const objectOf = (event: ObjectEvent): ApiObject => event.object as ApiObject
export const metaOf = (event: ObjectEvent): ObjectMeta => objectOf(event).metadata

export const remember = (event: ObjectEvent): Remembered => {
  const { creationTimestamp, deletionGracePeriodSeconds: grace_s, deletionTimestamp, finalizers = [], generation,
    resourceVersion, uid } = metaOf(event)
  // Not event.revision: an object that exists when the trace begins was written before it is observed.
  const revision = Number(resourceVersion)
  return { uid, key: event.key, revision, generation, creationTimestamp, deletionTimestamp, grace_s, finalizers }
}

const keyMatches = (event: ObjectEvent): boolean => {
  const { name, namespace } = metaOf(event)
  return event.key === `/registry/${event.resource}/${namespace === undefined ? "" : `${namespace}/`}${name}`
}
const isAt = (event: ObjectEvent): boolean => Number(metaOf(event).resourceVersion) === event.revision
const isHeld = (meta: ObjectMeta): boolean => (meta.finalizers?.length ?? 0) > 0

/** Pods have a generation only since Kubernetes 1.33 (KEP-5067), and recordings may be of an older cluster. */
const countingOf = (resource: string, generation: number | undefined): Generations | undefined =>
  resource === "pods" && generation === undefined ? undefined : generationsOf(resource)

/** Kinds that maintain a generation start at 1; others keep the client's value. Unknown kinds are not checked. */
const isInitialGeneration = (resource: string, generation: number | undefined): boolean => {
  const counted = countingOf(resource, generation)
  return counted === undefined ? true : counted === "given" ? (generation ?? 0) >= 0 : generation === 1
}
const isLaterGeneration = (resource: string, generation: number | undefined): boolean => {
  const counted = countingOf(resource, generation)
  return counted === undefined || counted === "given" ? (generation ?? 0) >= 0 : (generation ?? 0) >= 1
}
const identity: Rules<[ObjectEvent]> = [
  ["its UID differs from the UID that the event names", (event) =>
    metaOf(event).uid !== "" && metaOf(event).uid === event.entity],
  ["its storage key does not match its name", (event) => metaOf(event).name !== "" && keyMatches(event)],
  ["it has no creationTimestamp", (event) => metaOf(event).creationTimestamp !== ""]
]
const wrongVersion = "its resourceVersion is not the revision that wrote it"

const creation: Rules<[ObjectEvent]> = [
  ...identity,
  [wrongVersion, isAt],
  ["it is created with a deletionTimestamp", (event) => metaOf(event).deletionTimestamp === undefined],
  ["it is created with a generation that its kind cannot begin with", (event) =>
    isInitialGeneration(event.resource, metaOf(event).generation)]
]
/** A new object is live, is stored under its own key, and has generation 1 if its kind maintains one. */
export const isLawfulCreation: (event: ObjectEvent) => boolean = allHold(creation)

/**
 * The first DELETE of a namespace or a definition sets no grace period. A later one may set 0. Source: kubernetes
 * registry/core/namespace/storage Delete; apiserver registry store.go markAsDeleting, v1.36.
 */
const mayLackGrace = (resource: string): boolean => resource === "namespaces" || resource === definitions
const isMarked = (resource: string, deletionTimestamp: string | undefined, grace_s: number | undefined): boolean =>
  grace_s === undefined ? deletionTimestamp === undefined || mayLackGrace(resource)
  : deletionTimestamp !== undefined && (resource !== "namespaces" || grace_s === 0)

const observation: Rules<[ObjectEvent]> = [
  ...identity,
  ["its resourceVersion is newer than the revision at which it was observed", (event) =>
    Number(metaOf(event).resourceVersion) <= event.revision],
  ["its deletionTimestamp does not match its grace period", (event) =>
    isMarked(event.resource, metaOf(event).deletionTimestamp, metaOf(event).deletionGracePeriodSeconds)],
  ["it has a generation that its kind cannot have", (event) =>
    isLaterGeneration(event.resource, metaOf(event).generation)]
]
/** Validates the initial observation of an object that existed before the trace, at any point of its lifecycle. */
export const isLawfulSight: (event: ObjectEvent) => boolean = allHold(observation)

const succession: Rules<[before: Remembered, event: ObjectEvent]> = [
  ["its UID changed", (before, event) => metaOf(event).uid === before.uid],
  ["its key changed", (before, event) => event.key === before.key],
  ["its revision does not increase", (before, event) => event.revision > before.revision],
  [wrongVersion, (_before, event) => isAt(event)]
]

/**
 * A deletionTimestamp is never removed. A shorter grace period moves it back by the difference, but not into the past,
 * so it can even move forward. Source: apiserver registry/rest/delete.go BeforeDelete, v1.36.
 */
export const deletionIsLawful = (before: Remembered, meta: ObjectMeta, resource: string): boolean => {
  const { deletionGracePeriodSeconds: grace_s, deletionTimestamp } = meta
  if (before.deletionTimestamp === undefined) {
    return isMarked(resource, deletionTimestamp, grace_s) && (grace_s ?? 0) >= 0
  }
  if (mayLackGrace(resource)) return deletionTimestamp === before.deletionTimestamp && (grace_s ?? 0) === 0
  if (deletionTimestamp === undefined || grace_s === undefined || before.grace_s === undefined) return false
  if (grace_s === before.grace_s) return deletionTimestamp === before.deletionTimestamp
  const shrunk_ms = (before.grace_s - grace_s) * 1000
  return grace_s >= 0 && shrunk_ms > 0
    && millisOf(deletionTimestamp) >= millisOf(before.deletionTimestamp) - shrunk_ms
}

/** A later DELETE may still add the garbage collector's finalizers. */
const finalizersAreValid = (before: Remembered, meta: ObjectMeta): boolean => before.deletionTimestamp === undefined
  || (meta.finalizers ?? []).every((finalizer) => before.finalizers.includes(finalizer) ||
    collectorFinalizers.includes(finalizer))

/**
 * The generation increases by 1 for a change that the kind counts, and when the deletion begins. If `isCounted` is
 * undefined, it may increase or stay.
 */
const generationIsValid = (
  before: Remembered, { deletionTimestamp, generation }: ObjectMeta, isCounted: boolean | undefined
): boolean => {
  if (before.generation === undefined) return generation === undefined
  if (before.deletionTimestamp === undefined && deletionTimestamp !== undefined) {
    return generation === before.generation + 1
  }
  return generation === before.generation + (isCounted === true ? 1 : 0)
    || (isCounted === undefined && generation === before.generation + 1)
}

const withoutVersion = (object: ApiObject): object =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: "" } })

/** Which parts of the object an update changed. */
export interface Changes {
  readonly spec: boolean
  readonly status: boolean
}
const partOf = (object: ApiObject, part: "spec" | "status"): unknown =>
  (object as { readonly spec?: unknown; readonly status?: unknown })[part]
export const changesOf = (event: Updated): Changes => {
  const previous = event.previous as ApiObject
  const object = objectOf(event)
  return {
    spec: !equal(partOf(previous, "spec"), partOf(object, "spec")),
    status: !equal(partOf(previous, "status"), partOf(object, "status"))
  }
}

const contentOf = (object: ApiObject): object => ({ ...object, metadata: object.metadata.labels })
/**
 * Whether the change increases the generation. Undefined if only annotations changed, since they can be written through
 * the main resource or the status subresource.
 */
const isCountedBy = (generations: Generations, event: Updated, changes: Changes): boolean | undefined => {
  const previous = event.previous as ApiObject
  switch (generations) {
    case "spec": return changes.spec
    case "annotations": return changes.spec ? true : changes.status
      || equal(previous.metadata.annotations ?? {}, metaOf(event).annotations ?? {}) ? false : undefined
    case "content": return !equal(contentOf(previous), contentOf(objectOf(event)))
    // An autoscaler counts generations from Kubernetes 1.37 on, and an event does not show the release.
    default: return event.resource === "horizontalpodautoscalers" && changes.spec ? undefined : false
  }
}
const isCountedRightly = (before: Remembered, event: Updated, changes: Changes, known?: boolean): boolean => {
  const generations = generationsOf(event.resource)
  return generations === undefined
    || generationIsValid(before, metaOf(event), known ?? isCountedBy(generations, event, changes))
}

const wrongGeneration = "metadata.generation must increase by one exactly when the spec changes or the deletion begins"
const noChange = "the write changes nothing"
const isUnchanged = (event: Updated): boolean =>
  equal(withoutVersion(event.previous as ApiObject), withoutVersion(objectOf(event)))

/** `isCounted` says whether the generation increases, where the changed fields do not determine that. */
type Change = [before: Remembered, event: Updated, changes: Changes, isCounted?: boolean | undefined]
export const changeRules: Rules<Change> = [
  ...succession as unknown as Rules<Change>,
  ["its storage key does not match its name", (_before, event) => keyMatches(event)],
  ["its creationTimestamp changed", (before, event) => metaOf(event).creationTimestamp === before.creationTimestamp],
  ["the update is not based on the latest version", (before, event) => {
    const { resourceVersion, uid } = (event.previous as ApiObject).metadata
    return Number(resourceVersion) === before.revision && uid === before.uid
  }],
  ["its deletionTimestamp was removed", (before, event) =>
    before.deletionTimestamp === undefined || metaOf(event).deletionTimestamp !== undefined],
  ["its grace period grew while it was terminating", (before, event) =>
    before.grace_s === undefined || (metaOf(event).deletionGracePeriodSeconds ?? 0) <= before.grace_s],
  ["its deletionTimestamp does not match its grace period", (before, event) =>
    deletionIsLawful(before, metaOf(event), event.resource)],
  ["a finalizer was added while it was terminating", (before, event) => finalizersAreValid(before, metaOf(event))],
  [wrongGeneration, isCountedRightly],
  [noChange, (_before, event, changes) => changes.spec || changes.status || !isUnchanged(event)]
]
/** Validates an update of any kind: same identity, a later revision, and a permitted, non-empty change. */
export const isLawfulChange: (...change: Change) => boolean = allHold(changeRules)

const removal: Rules<[before: Remembered, event: ObjectEvent]> = [
  ...succession,
  ["its final state has a different generation", (before, event) => metaOf(event).generation === before.generation],
  ["its final state has a different deletionTimestamp", (before, event) =>
    metaOf(event).deletionTimestamp === before.deletionTimestamp]
]
/** A deletion event carries the object's final state, at the revision of the removal. */
export const isLawfulRemoval: (before: Remembered, event: ObjectEvent) => boolean = allHold(removal)

/** The rules for an object of any kind, by the type of the event. */
export const objectRules: Readonly<Record<string, Rules<never>>> = {
  "object.created": creation, "object.seen": observation, "object.updated": changeRules, "object.deleted": removal
}

/** The first rule for an object of any kind that the event breaks. Undefined if it breaks none. */
export const objectFault = (before: Remembered, event: ObjectEvent): string | undefined => {
  if (event.type === "object.created") return firstCause(creation, event)
  if (event.type === "object.seen") return firstCause(observation, event)
  if (event.type === "object.updated") return firstCause(changeRules, before, event, changesOf(event))
  return firstCause(removal, before, event)
}

/** A live object is removed at once only if it has no finalizers. */
export const isUnheld = (before: Remembered): boolean => before.finalizers.length === 0
/** A DELETE with the policy Background drops the garbage collector's finalizers without storing that change. */
export const isHeldOnlyByCollector = (before: Remembered): boolean =>
  before.finalizers.every((finalizer) => collectorFinalizers.includes(finalizer))
/**
 * A terminating object may be removed once its grace period is 0. The store never shows its finalizers empty: the
 * update that removes the last one deletes the object instead (see chart api-server.finalization).
 */
export const graceIsOver = ({ deletionTimestamp, grace_s }: Remembered): boolean =>
  deletionTimestamp !== undefined && (grace_s ?? 0) === 0
export const isStillHeld = (event: ObjectEvent): boolean => isHeld(metaOf(event))
