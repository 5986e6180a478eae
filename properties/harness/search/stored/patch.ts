/** The patches from one version of a stored object to the next. format.ts defines them. */
import { epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import { timeOf } from "#model/objects/time.ts"
import type { Patch } from "#harness/search/stored/format.ts"

type Parts = Record<string, unknown>

const isTimestamp = (value: unknown): value is string =>
  typeof value === "string" && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value)

const isObject = (value: unknown): value is Parts => typeof value === "object" && value !== null

const hasTimestamp = (value: unknown): boolean =>
  isObject(value) ? Object.values(value).some(hasTimestamp) : isTimestamp(value)

/** `now_s` is the time of the change, in whole seconds from the start of the run. Without it, timestamps stay exact. */
export const patchOf = (before: unknown, after: unknown, now_s?: number): Patch => {
  if (after === undefined) return []
  if (now_s !== undefined && isTimestamp(after)) return Math.floor((Date.parse(after) - epoch_ms) / 1_000) - now_s
  const isAlike = isObject(before) && Array.isArray(before) === Array.isArray(after)
  if (!isObject(after) || !(isAlike || (now_s !== undefined && hasTimestamp(after)))) return [after]
  const old: Parts = isAlike ? before : {}
  const keys = Array.isArray(after) ? [...after.keys()] : Object.keys({ ...old, ...after })
  const changes = keys.flatMap((key) =>
    equal(old[key], after[key]) ? [] : [key, patchOf(old[key], after[key], now_s)]
  )
  if (Array.isArray(after)) return ["length", [after.length], ...changes]
  return changes.length === 0 ? [after] : changes
}

const timestamps = new Map<number, string>()
const timestampAt = (at_s: number): string => timeOf(epoch_ms + 1_000 * at_s)

/** The result shares its unchanged parts with `before`, and its new ones with the patch. */
export const patched = (before: unknown, patch: Patch, now_s = 0): unknown => {
  if (typeof patch === "number") return timestamps.getOrInsertComputed(now_s + patch, timestampAt)
  if (patch.length < 2) return patch[0]
  const isList = patch[0] === "length"
  const after = (isList ? ((before as Array<unknown> | undefined)?.slice() ?? []) : Object.assign({}, before)) as Parts
  for (let index = 0; index < patch.length; index += 2) {
    const key = patch[index] as string
    const value = patched(after[key], patch[index + 1] as Patch, now_s)
    if (value === undefined) delete after[key]
    else after[key] = value
  }
  return after
}
