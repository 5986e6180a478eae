/** Gives a user's scope the properties of `always`, `sometimes`, `leadsTo` and `eventually`. */
import type { Caches } from "#model/caches.ts"
import { isCustomKind } from "#model/composition/requests.ts"
import type { RuleProperty, RuleScope } from "#model/composition/scope.ts"
import { isResource } from "#model/kinds.ts"
import type { Property } from "#properties/framework/property.ts"
import { listOf } from "#properties/framework/property/declaration.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { resourceIn, searchedProperty, withoutPath } from "#harness/model-check/declared/properties.ts"
import type { Reader } from "#harness/model-check/declared/reads.ts"
import { apiResourceOf } from "#harness/modes/model-check/simulation/objects.ts"

export const isDeclared = (property: object): property is Property => "make" in property

/** A scope names a custom resource by its kind, and a property by its plural. */
const customKindsIn = ({ movers, objects }: RuleScope<unknown>): ReadonlyMap<string, string> => {
  const names = [...objects.map((object) => object?.kind), ...movers.map((mover) => mover?.of)].map(String)
  return new Map(names.filter(isCustomKind).map((kind) => [apiResourceOf(kind), kind]))
}

export function* problemsOfDeclared(property: Property, scope: RuleScope<unknown>): Generator<string> {
  const { id } = property
  if (property.assume !== undefined) yield `${id} has "assume", but the scope decides which faults and changes happen`
  const { each = "events" } = callbacksOf(property) ?? {}
  for (const name of listOf(each).map(resourceIn)) {
    if (isResource(name) || customKindsIn(scope).has(name)) continue
    yield `${id} is about ${name}, which is neither a built-in resource nor that of one of its objects or controllers`
  }
}

const readerFor = ({ id }: Property, kinds: ReadonlyMap<string, string>): Reader => {
  const resourceFor = (name: string): string => kinds.get(name) ?? name
  return {
    resourceFor,
    caches: (objects) => new Proxy({}, { get: (_, name) => Reflect.get(objects, resourceFor(String(name))) }) as Caches,
    object: (object) => object,
    call: (callback) => callback(),
    refuse: (what) => {
      if (what === "previous") throw new Error(`${id} reads previous, so "each" must name a change, as "pods.updated"`)
      throw new Error(`${id} reads ${what}, but a scope has only the present objects`)
    }
  }
}

/** The declared properties must have no problems. */
export const withSearchedProperties = (scope: RuleScope<Property | RuleProperty>): RuleScope => {
  if (!scope.properties.some(isDeclared)) return scope as RuleScope
  const kinds = customKindsIn(scope)
  const properties = scope.properties.map((property) => {
    if (!isDeclared(property)) return property
    const searched = searchedProperty(property, readerFor(property, kinds))
    return property.kind === "sometimes" ? withoutPath(searched) : searched
  })
  return { ...scope, properties }
}
