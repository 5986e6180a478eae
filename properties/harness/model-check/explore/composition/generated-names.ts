/**
 * Names an object that is created with a generateName, and gives a namesake its uid. Each gets the lowest number that
 * no object, cache or memory mentions. Nothing can distinguish the result from a new one, and the states stay finite.
 */
import { patched, type Request, type Stored } from "#model/composition/requests.ts"
import { keyOf } from "#model/kinds.ts"
import { isAnonymous } from "#harness/model-check/explore/composition/anonymity.ts"
import type { Pool } from "#harness/model-check/explore/composition/pool.ts"
import { type Store, versionsIn } from "#harness/model-check/explore/composition/tables.ts"

const needsName = ({ target, verb }: Request): boolean => verb === "create" && isAnonymous(target)

const texts = new WeakMap<object, string>()

const mentions = (value: object, name: string): boolean => {
  if (!texts.has(value)) texts.set(value, JSON.stringify(value))
  return texts.get(value)!.includes(name)
}

/** The explicit names that objects have had so far, with their kinds. */
export type UsedNames = Readonly<Record<string, true>>

const slotOf = (object: Stored): string => `${object.kind} ${keyOf(object)}`

const createsNamed = ({ target, verb }: Request): boolean =>
  verb === "create" && !isAnonymous(target) && target.kind !== "Machine"

export const usedAfter = (pool: Pool, used: UsedNames, requests: ReadonlyArray<Request>): UsedNames => {
  const slots = requests.filter(createsNamed).map(({ target }) => [slotOf(target), true] as const)
  return slots.length === 0 ? used : pool.shared({ ...used, ...Object.fromEntries(slots) })
}

/** The first object of a name keeps its uid, and a later one gets "NAME~2" or the like. */
export const withNewUids = (
  pool: Pool,
  { memories, store, used }: { readonly memories: object; readonly store: Store; readonly used: UsedNames },
  requests: ReadonlyArray<Request>
): ReadonlyArray<Request> => {
  const isNamesake = (request: Request): boolean => createsNamed(request) && slotOf(request.target) in used
  if (!requests.some(isNamesake)) return requests
  const known = [memories, ...versionsIn(pool, store)]
  const renewed = requests.map((request): Request => {
    if (!isNamesake(request)) return request
    const { name } = request.target.metadata
    let number = 2
    while (known.some((value) => mentions(value, `${name}~${number}`))) number++
    return { verb: "create", target: patched(request.target, { metadata: { uid: `${name}~${number}` } }) }
  })
  return pool.shared(renewed)
}

export const withGeneratedNames = (
  pool: Pool,
  { memories, store }: { readonly memories: object; readonly store: Store },
  requests: ReadonlyArray<Request>
): ReadonlyArray<Request> => {
  if (!requests.some(needsName)) return requests
  const known = [memories, ...versionsIn(pool, store)]
  const named = requests.map((request): Request => {
    if (!needsName(request)) return request
    const { generateName, ...metadata } = request.target.metadata as { readonly generateName?: string }
    let number = 1
    while (known.some((value) => mentions(value, `${generateName}${number}`))) number++
    const name = `${generateName}${number}`
    const target = { ...request.target, metadata: { ...metadata, name, uid: name } } as Stored
    known.push(target)
    return { verb: "create", target }
  })
  return pool.shared(named)
}
