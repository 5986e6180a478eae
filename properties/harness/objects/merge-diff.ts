/** Computes a JSON merge patch (RFC 7386). */
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"

/** The smallest patch that turns `before` into `after`. */
export const mergeDiff = (before: unknown, after: unknown): unknown => {
  if (!isRecord(before) || !isRecord(after)) return after ?? null
  const changed = Object.keys({ ...before, ...after }).filter((name) => !equal(before[name], after[name]))
  return Object.fromEntries(changed.map((name) => [name, mergeDiff(before[name], after[name])]))
}
