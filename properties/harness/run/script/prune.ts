/** Chooses the objects that an upgrade deletes, as their tools do. */
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { releaseOf, settingsKey, settingsOf, withAnnotations } from "#harness/objects/marks.ts"
import { isHook, toolOf } from "#harness/objects/tools.ts"
import { comesFirst } from "#harness/run/script/waves.ts"

/** Deviates: An upgrade never prunes a Namespace or a CustomResourceDefinition. */
const isKept = (object: ScriptObject, releases: ReadonlySet<string | undefined>): boolean => {
  if (object.kind === "Namespace" || isDefinition(object) || isHook(object)) return true
  return toolOf(object).keeps(object, !releases.has(releaseOf(object)?.name))
}

/** An object stays the same one when its API version changes. */
const identityOf = ({ apiVersion, kind, metadata }: ScriptObject): string =>
  [apiVersion.replace(/[^/]*$/, ""), kind, metadata.namespace, metadata.name].join(" ")

export const prunedObjects = (
  applied: Iterable<ScriptObject>,
  next: ReadonlyArray<ScriptObject>
): ReadonlyArray<ScriptObject> => {
  const remaining = new Set(next.map(identityOf))
  const releases = new Set(next.map((object) => releaseOf(object)?.name))
  return [...applied].filter((object) => !remaining.has(identityOf(object)) && !isKept(object, releases))
}

/** The stale objects of the release whose new objects are `own`, with the settings of its new declaration. */
export const prunedWith = (
  own: ReadonlyArray<ScriptObject>,
  stale: ReadonlyArray<ScriptObject>
): ReadonlyArray<ScriptObject> => {
  const successor = own.find((object) => !comesFirst(object))
  if (successor === undefined) return []
  const ofRelease = stale.filter((object) => releaseOf(object)?.name === releaseOf(successor)?.name)
  const settings = settingsOf(successor)
  if (settings === undefined) return ofRelease
  return ofRelease.map((object) => withAnnotations(object, { [settingsKey]: JSON.stringify(settings) }))
}
