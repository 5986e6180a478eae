/**
 * Interns strings that are concatenated repeatedly only to be looked up, such as object keys and message kinds.
 *
 * Before a Map lookup V8 must flatten, hash and internalize a new string, which costs more than the lookup. The parts
 * are already internalized, so the whole is cached under them.
 */
const remembered_max = 50_000 // ASSUMED: the objects of a large cluster, in some megabytes

type Join = (first: string, second: string) => string

/** Memoizes `join`, which must be pure, so that the same parts give the same string instance. */
export const interned = (join: Join): Join => {
  const byFirst = new Map<string, Map<string, string>>()
  let size = 0
  return (first, second) => {
    const cached = byFirst.get(first)?.get(second)
    if (cached !== undefined) return cached
    if (++size > remembered_max) {
      byFirst.clear()
      size = 1
    }
    const joined = join(first, second)
    byFirst.set(first, (byFirst.get(first) ?? new Map<string, string>()).set(second, joined))
    return joined
  }
}

/** "first/second" */
export const slashed = interned((first, second) => `${first}/${second}`)
/** "first second" */
export const spaced = interned((first, second) => `${first} ${second}`)
