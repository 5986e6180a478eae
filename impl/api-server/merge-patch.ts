/**
 * JSON merge patch (RFC 7386) on immutable values. Spec: model/api-server.ts.
 *
 * The available library mutates its target, and does not know the merge keys that a strategic merge patch needs.
 */
import { ownValue, setOwn } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"

/** The target with the patch applied. Shares what the patch does not touch; neither argument is changed. */
export const mergePatch = (target: unknown, patch: unknown): unknown => {
  if (!isRecord(patch)) return patch
  const result: Record<string, unknown> = isRecord(target) ? { ...target } : {}
  for (const key of Object.keys(patch)) {
    const value = patch[key]
    if (value === null) delete result[key]
    else setOwn(result, key, mergePatch(ownValue(result, key), value))
  }
  return result
}
