/**
 * The metadata that the server sets itself. Spec: model/api-server.ts, chart api-server.object.
 *
 * Source: apiserver registry/rest/{meta,create,update}.go.
 */
import type { Types } from "effect"
import type { Draws } from "#impl/ports.ts"
import type { ApiObject, Generations, Kind } from "#model/kinds.ts"
import type { GivenMeta, ObjectMeta } from "#model/objects/metadata.ts"
import { equal } from "#model/objects/equality.ts"
import { generateName_max } from "#model/limits/api-server.ts"

/** Without vowels and look-alikes. Source: apimachinery util/rand. */
export const suffixAlphabet = "bcdfghjklmnpqrstvwxz2456789"
export const suffixLength = 5

export const generatedName = (draws: Draws["Service"], identity: string, generateName: string): string => {
  let name = generateName.slice(0, generateName_max)
  for (let index = 0; index < suffixLength; index += 1) {
    name += suffixAlphabet[draws.below("api-server/generateName", identity, suffixAlphabet.length)]!
  }
  return name
}

export const specOf = (object: object): unknown => (object as { readonly spec?: unknown }).spec
export const statusOf = (object: object): unknown => (object as { readonly status?: unknown }).status

/** Returns the old value if the new one is equal, so that later comparisons succeed by identity. */
export const reuseIfEqual = <A>(before: A, after: A): A => (equal(before, after) ? before : after)

type Owned = Pick<GivenMeta, "namespace" | "generation"> & Pick<ObjectMeta, "name" | "uid" | "creationTimestamp">

/** The metadata of a new object. */
export const metaForCreate = (given: GivenMeta, owned: Owned): ObjectMeta => {
  const { deletionGracePeriodSeconds: _grace, deletionTimestamp: _deletion, selfLink: _self, ...rest } = given
  return { ...rest, ...owned, resourceVersion: "" }
}

/** The metadata of an update. The server's fields keep their values, also if the client omits them. */
export const metaForUpdate = (existing: ObjectMeta, given: GivenMeta): ObjectMeta => {
  if (given === existing) return existing
  const { deletionGracePeriodSeconds = existing.deletionGracePeriodSeconds, deletionTimestamp, generation: _generation,
    namespace: _namespace, selfLink: _self, uid = existing.uid, ...rest } = given
  const { creationTimestamp, generation, name, resourceVersion } = existing
  const end = existing.deletionTimestamp ?? deletionTimestamp
  // `rest` is already a copy, and this is on the path of every write.
  const next: Types.Mutable<ObjectMeta> = Object.assign(rest, { name, creationTimestamp, uid, resourceVersion })
  if (existing.namespace !== undefined) next.namespace = existing.namespace
  if (generation !== undefined) next.generation = generation
  if (end !== undefined) next.deletionTimestamp = end
  if (deletionGracePeriodSeconds !== undefined) next.deletionGracePeriodSeconds = deletionGracePeriodSeconds
  return reuseIfEqual(existing, next)
}

/** The object without its metadata, except for the labels. */
const contentOf = (object: ApiObject): object => ({ ...object, metadata: object.metadata.labels ?? {} })
const changesGeneration: Readonly<Record<Generations, (existing: ApiObject, next: ApiObject) => boolean>> = {
  given: () => false,
  fixed: () => false,
  spec: (existing, next) => !equal(specOf(existing), specOf(next)),
  annotations: (existing, next) => !equal(specOf(existing), specOf(next))
    || !equal(existing.metadata.annotations ?? {}, next.metadata.annotations ?? {}),
  content: (existing, next) => !equal(contentOf(existing), contentOf(next))
}

/** Increments the generation if an update of the main resource changes what the kind counts. */
export const withGeneration = <O extends ApiObject>({ generations }: Kind, existing: O, next: O): O =>
  changesGeneration[generations](existing, next)
    ? { ...next, metadata: { ...next.metadata, generation: (existing.metadata.generation ?? 0) + 1 } } : next
