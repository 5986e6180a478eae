/** Recognises the scopes among a module's exports, and refuses the mistakes with which a search would check less. */
import type { Scope } from "#model/cluster/scope.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { nameDistance, nearestName } from "#properties/framework/nearest-name.ts"
import { processes } from "#model/composition/mover.ts"
import type { RuleProperty, RuleScope } from "#model/composition/scope.ts"
import { isResource } from "#model/kinds.ts"

const scopeKeys = "name says components channels ticks_ms faults labels always sometimes leadsTo".split(" ")
const componentKeys = "chart limits actor entity begins does instants horizon_ms canonical within urgent".split(" ")
const channelKeys = "from to kind sends capacity full lossy refused".split(" ")
const faultKeys = ["losses", "duplicates", "crashes"]
const crashKeys = ["of", "times", "then"]

const isObject = (value: unknown): value is object => value !== null && typeof value === "object"

export const isScope = (value: unknown): value is Scope => {
  if (!isObject(value)) return false
  const { channels, components, name, says } = value as Partial<Scope>
  return typeof name === "string" && typeof says === "string" && isObject(channels) && isObject(components)
}

/** A user's object may have keys of its own, so only one that is nearly a known key counts as a mistake. */
const misspellingsIn = (object: object, known: ReadonlyArray<string>, path: string): ReadonlyArray<string> =>
  Object.keys(object).flatMap((key) => {
    const nearest = nearestName(key, known)!
    const isMistake = !known.includes(key) && (known === faultKeys || nameDistance(key, nearest) <= key.length / 3)
    return isMistake ? `${path}${key} is no field of a scope; the nearest field is "${nearest}"` : []
  })

const problemsOf = (scope: Scope): ReadonlyArray<string> => {
  const { always, channels, components, faults = {}, leadsTo, sometimes } = scope
  const inEach = (table: object, known: ReadonlyArray<string>, path: string): ReadonlyArray<string> =>
    Object.entries(table).flatMap(([name, part]) => misspellingsIn(Object(part), known, `${path}.${name}.`))
  const problems = [
    ...misspellingsIn(scope, scopeKeys, ""),
    ...misspellingsIn(faults, faultKeys, "faults."),
    ...inEach(components, componentKeys, "components"),
    ...inEach(channels, channelKeys, "channels"),
    ...inEach(faults.crashes ?? {}, crashKeys, "faults.crashes")
  ]
  const isLossy = Object.values(channels).some((channel) => channel?.lossy === true && channel.kind !== "joint")
  for (const budget of ["losses", "duplicates"] as const) {
    if ((faults[budget] ?? 0) === 0 || isLossy) continue
    problems.push(`faults.${budget} has no effect, because no datagram or stream channel has lossy: true`)
  }
  if ((always ?? leadsTo ?? sometimes) === undefined) problems.push("it has no always, sometimes or leadsTo")
  return problems
}

const ruleScopeKeys = "name says objects movers sequences properties lag crashes hasStaleRelist without".split(" ")
const propertyKeys = "id says kind applies problem isWarning".split(" ")
const propertyKinds = "always stays eventually update decision".split(" ")

function* problemsOfProperty(property: RuleProperty, path: string): Generator<string> {
  yield* misspellingsIn(property, propertyKeys, `${path}.`)
  if (typeof property.id !== "string") yield `${path} has no id`
  if (!propertyKinds.includes(property.kind)) {
    yield `${path}.kind is ${JSON.stringify(property.kind)}; expected one of ${propertyKinds.join(", ")}`
  }
  if (property.kind !== "decision" && typeof property.problem !== "function") yield `${path}.problem is no function`
}

function* problemsOfRules(scope: RuleScope): Generator<string> {
  yield* misspellingsIn(scope, ruleScopeKeys, "")
  const ids = scope.properties.map((property) => property?.id)
  for (const [index, property] of scope.properties.entries()) {
    yield* problemsOfProperty(Object(property), `properties[${index}]`)
    if (ids.indexOf(ids[index]!) < index) yield `the id "${ids[index]}" occurs twice among its properties`
  }
  const named = [...Object.keys(scope.lag ?? {}), ...scope.movers.flatMap((mover) => mover?.process ?? [])]
  for (const name of new Set(named)) {
    if (!processes.includes(name as never)) yield `there is no process "${name}"; expected ${processes.join(" or ")}`
  }
  for (const [index, mover] of scope.movers.entries()) {
    const resource: string = mover?.of
    if (resource === "machines" || isResource(resource)) continue
    yield `movers[${index}].of is ${JSON.stringify(resource)}; expected a built-in resource, such as "pods"`
  }
}

const refuse = (problems: Iterable<string>, name: string, file: string): void => {
  const lines = Array.from(problems, (problem) => `the scope ${name} of ${file}: ${problem}`)
  if (lines.length > 0) throw new BadInput({ message: lines.join("\n") })
}

/** Throws BadInput. */
export const checkedScope = (scope: Scope, file: string): Scope => {
  refuse(problemsOf(scope), scope.name, file)
  return { ...scope, always: scope.always ?? {} }
}

/** Throws BadInput. */
export const checkedRuleScope = (scope: RuleScope, file: string): RuleScope => {
  refuse(problemsOfRules(scope), scope.name, file)
  return scope
}
