/**
 * Finds the object that a text begins with. This is the only parser of a violation's message, and it serves only users'
 * monitors that return a string, and their obligations without `objects`.
 */
import type { Resource } from "#model/kinds.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import { type ObjectRef, refsOf } from "#properties/framework/object-ref.ts"
import type { Property } from "#properties/framework/property.ts"
import { needsOf } from "#properties/framework/required-events.ts"

interface Candidate {
  readonly resource: Resource
  readonly ref: ObjectRef
}

/** The objects that have the word as their uid, name, "namespace/name" or etcd key. */
const candidatesFor = (store: Stored, word: string): ReadonlyArray<Candidate> =>
  [...new Set(resourcesIn(store))].flatMap((resource) => {
    const objects = store[resource]
    const exact = objects.get(word) ?? objects.named(word.replace(`/registry/${resource}/`, ""))
    const found =
      exact !== undefined || word.includes("/")
        ? [exact]
        : objects.all().filter(({ metadata }) => metadata.name === word)
    return refsOf(found).map((ref) => ({ resource, ref }))
  })

/**
 * A text may begin with "web-1 …", "shop/web …" or "job shop/j: …". Among objects of one name the word before decides,
 * then the order of the property's needs. Undefined if that leaves none or several, and for a built-in property.
 */
export const subjectInText = (store: Stored, property: Property, text: string): ObjectRef | undefined => {
  if (isBuiltIn(property)) return undefined
  const [first = "", second = ""] = text.split(/[\s,]+/, 2).map((word) => word.replace(/:$/, ""))
  const ofKind = candidatesFor(store, second).filter(({ ref }) => ref.kind.toLowerCase().endsWith(first.toLowerCase()))
  const candidates = ofKind.length > 0 ? ofKind : candidatesFor(store, first)
  const needed = needsOf(property).find((need) => candidates.some(({ resource }) => resource === need))
  const [subject, other] = candidates.filter(({ resource }) => needed === undefined || resource === needed)
  return other === undefined ? subject?.ref : undefined
}
