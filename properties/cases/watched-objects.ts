/** Produces the regular changes of an object that a component watches, from one row that describes the object. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  list,
  named,
  patch,
  released,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { later, own, renamed } from "#properties/cases/objects.ts"

export interface WatchedObject extends Pick<Situation, "checks" | "cluster" | "isAlone" | "lasts_ms" | "workers"> {
  /** "The Lease of a silent Node". */
  readonly says: string
  /** The situation in which the object matters. */
  readonly given: Steps
  readonly creation: SessionStep
  /** Finds the object, if the cluster creates it. `creation` then makes a copy. */
  readonly search?: SessionStep
  /** True if the object has a finalizer, which the user then removes. */
  readonly hasFinalizer?: boolean
  /** The steps that make the component use the object, if the change alone asks for no work. */
  readonly afterwards?: Steps
}

/** ASSUMED: the component has observed a change by then, even through a new list. */
const observed_ms = 8_000

const found = (path: string): string => `{{found.items.0.${path}}}`
const foundFields = (names: ReadonlyArray<string>, prefix = ""): Fields =>
  Object.fromEntries(names.map((name) => [name, found(prefix + name)]))

/** Describes the first object of the resource that the cluster has created. A copy has these of its fields. */
export const firstOf = (
  resource: string,
  fields: ReadonlyArray<string> = ["spec"],
  metadata: ReadonlyArray<string> = ["labels", "ownerReferences"]
): Pick<WatchedObject, "creation" | "search"> => ({
  search: kept("found", list(resource)),
  creation: create(resource, named(found("metadata.name"), foundFields(fields), foundFields(metadata, "metadata.")))
})

interface Creation {
  readonly verb: string
  readonly resource: string
  readonly namespace: string
  readonly object: { readonly metadata: { readonly name: string } }
}

const patchOf = ({ creation }: WatchedObject, changes: Fields): SessionStep => {
  const { namespace, object, resource } = creation.request as Creation
  return patch(resource, object.metadata.name, changes, { namespace })
}

const deletionOf = (watched: WatchedObject): Steps => {
  const { namespace, object, resource } = watched.creation.request as Creation
  const options = { namespace, gracePeriodSeconds: 0, propagationPolicy: "Background" }
  const deletion = remove(resource, object.metadata.name, options)
  return watched.hasFinalizer === true ? [deletion, { ...patchOf(watched, released), mayFail: true }] : [deletion]
}

const situationOf = (watched: WatchedObject, does: string, steps: Steps): Situation => {
  const { afterwards = [], creation, given, hasFinalizer: _, says, search, ...rest } = watched
  const name = `${says} ${does}`
  const when = [...steps, ...later(observed_ms, afterwards)]
  if (search === undefined) return { ...rest, name, given: [...given, creation], when }
  return { ...rest, name, given, when: [search, ...when] }
}

export const added = (watched: WatchedObject): Situation => {
  const { creation, given, search } = watched
  if (search !== undefined) return situationOf(watched, "is copied by a user", [renamed(own("copy"), creation)])
  return { ...situationOf(watched, "is added", [creation]), given }
}

/** `does` completes the case's name. The merge patches follow each other. */
export const patched = (watched: WatchedObject, does: string, ...patches: ReadonlyArray<Fields>): Situation => {
  const [first, ...others] = patches.map((changes) => patchOf(watched, changes))
  return situationOf(watched, does, [first!, ...others.map((step) => after(observed_ms, step))])
}

export const deleted = (watched: WatchedObject): Situation => situationOf(watched, "is deleted", deletionOf(watched))

/** If the cluster has created the object, it may create the namesake before the user does. */
export const replaced = (watched: WatchedObject): Situation => {
  const namesake = { ...watched.creation, mayFail: watched.search !== undefined }
  return situationOf(watched, "is replaced by a namesake", [...deletionOf(watched), namesake])
}

export const addedAndReplaced = (watched: WatchedObject): ReadonlyArray<Situation> => [
  added(watched),
  replaced(watched)
]

export const allChangesOf = (
  watched: WatchedObject,
  does: string,
  ...patches: ReadonlyArray<Fields>
): ReadonlyArray<Situation> => [...addedAndReplaced(watched), patched(watched, does, ...patches), deleted(watched)]
