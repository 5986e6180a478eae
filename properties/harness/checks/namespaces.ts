/** Finds the properties that an input of some namespaces can neither confirm nor refute. */
import type { Property } from "#properties/framework/property.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { Skip } from "#harness/checks/needs.ts"

/** The objects of these cluster-scoped resources refer to objects of any namespace. */
const referringResources: ReadonlyArray<string> = ["ipaddresses", "persistentvolumes", "volumeattachments"]

/** A property without times compares only the objects that are there. The others conclude from an absent one too. */
export const needsAllNamespaces = (property: Property): boolean => {
  const needs = [...needsOf(property), ...(property.optional ?? [])]
  const concludesFromAbsence = needs.includes("times") && needs.some((need) => referringResources.includes(need))
  return property.acrossNamespaces === true || concludesFromAbsence
}

export const lacksNamespaces: Skip = {
  reason: "the input does not cover all namespaces"
}
