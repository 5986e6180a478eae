/**
 * Texts that are put together only to be looked up, again and again: the keys of objects, the kinds of messages.
 *
 * A Map has to flatten a new text, hash it and find it among all texts of the process before it can look for it, which
 * costs more than the look. The parts have been through that, so the whole is remembered under them.
 */
const remembered_max = 50_000 // ASSUMED: the objects of a large cluster, in some megabytes

/** `join`, which must depend on its arguments alone: for the same parts it answers the text that it has made before. */
export const joining = (join: (first: string, second: string) => string): (first: string, second: string) => string => {
  const byFirst = new Map<string, Map<string, string>>()
  let size = 0
  return (first, second) => {
    const known = byFirst.get(first)?.get(second)
    if (known !== undefined) return known
    if (++size > remembered_max) {
      byFirst.clear()
      size = 1
    }
    const whole = join(first, second)
    byFirst.set(first, (byFirst.get(first) ?? new Map<string, string>()).set(second, whole))
    return whole
  }
}

/** "first/second" */
export const slashed = joining((first, second) => `${first}/${second}`)
/** "first second" */
export const spaced = joining((first, second) => `${first} ${second}`)
