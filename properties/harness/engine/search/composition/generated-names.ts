/**
 * Names an object that is created with a generateName. It gets the lowest number that gives a name which no object,
 * cache or memory mentions. Nothing can distinguish that name from a new one, and the states stay finite.
 */
import type { Request, Stored } from "#model/composition/requests.ts"
import { isAnonymous } from "#properties/harness/engine/search/composition/anonymity.ts"
import type { Pool } from "#properties/harness/engine/search/composition/pool.ts"
import { type Store, versionsIn } from "#properties/harness/engine/search/composition/tables.ts"

const needsName = ({ target, verb }: Request): boolean => verb === "create" && isAnonymous(target)

const texts = new WeakMap<object, string>()

const mentions = (value: object, name: string): boolean => {
  if (!texts.has(value)) texts.set(value, JSON.stringify(value))
  return texts.get(value)!.includes(name)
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
