/** A recording has only a hash of the last applied manifest, and so does not show which fields an apply removes. */
import { Predicate } from "effect"
import type { ApiObject } from "#model/kinds.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { lastApplied, storedIn } from "#harness/run/script/last-applied.ts"
import type { Found } from "#harness/manifests/snapshot/read.ts"

/** The path of a field or an item that only `live` has. */
const onlyIn = (live: unknown, next: unknown, path: string): string | undefined => {
  if (live !== undefined && next === undefined) return path
  if (!Predicate.isObjectKeyword(live)) return undefined
  return Object.entries(live)
    .filter(([key]) => key !== "annotations")
    .map(([key, part]) => onlyIn(part, Object(next)[key], `${path}.${key}`))
    .find(Boolean)
}

/** Controllers add fields to the specs of other kinds, such as the volume of a claim. */
const decidesPods = (object: ApiObject): boolean =>
  object.kind === "PodDisruptionBudget" || fieldOf(object, "spec.template") !== undefined

/** By subject: why the result of its manifest is unknown. `stored` adds the defaults to an object. */
export const unknownRemovals = (
  found: ReadonlyArray<Found>,
  manifests: ReadonlyArray<ApiObject>,
  stored: (one: Found) => ApiObject | undefined
): ReadonlyArray<readonly [string, string]> =>
  manifests.filter(decidesPods).flatMap((manifest) => {
    const live = found.find(({ object }) => nameOf(object) === nameOf(manifest))
    const metadata = live?.object.metadata
    if (metadata?.annotations?.[lastApplied] === undefined || storedIn(metadata) !== undefined) return []
    const [before, after] = [live!, { ...live!, object: manifest }].map((one) => fieldOf(stored(one), "spec"))
    const field = onlyIn(before, after, "spec")
    const why = `its manifest lacks ${field}, and only its last-applied annotation shows whether an apply removes that`
    return field === undefined
      ? []
      : [[nameOf(manifest), `${why}; record --keep-contents keeps the annotation`] as const]
  })
