/**
 * Explains why a chart rejected an event: one cause, then the small fields in which the chart's context and the event
 * differ. Whole objects are left to the trace.
 */
import type { Explained } from "#model/api-server/rules.ts"
import { charts } from "#model/cluster.ts"
import { sentences } from "#model/guard-messages/sentences.ts"
import { ownValue } from "#model/objects/own.ts"
import { wordsOf } from "#harness/checks/guard-descriptions.ts"

type Fields = Readonly<Record<string, unknown>>

/** Returns undefined if `explain` throws, which it may when the chart rejected the event for being malformed. */
const attempt = <T>(explain: () => T): T | undefined => {
  try { return explain() } catch { return undefined }
}

/**
 * The cause for which none of these guards held: the answer of the first that can name a condition, or else what each
 * requires. The guards of a user's own chart have no descriptions.
 */
export const reasonOf = (chart: string, guards: ReadonlyArray<string>, context: unknown, event: Fields): string => {
  const implemented = charts[chart]?.implementations?.guards as Record<string, Partial<Explained<object>>> | undefined
  for (const guard of guards) {
    const cause = attempt(() => implemented?.[guard]?.why?.({ context, event }))
    if (cause !== undefined) return cause
  }
  const required = [...new Set(guards)].flatMap((guard) => ownValue(ownValue(sentences, chart), guard) ?? [])
  if (required.length > 0) return required.join("; ")
  if (guards.length === 0) return "no transition of this state accepts it"
  return guards.length === 1 ? `its guard "${wordsOf(guards[0]!)}" is false` : "each of its guards is false"
}

const stringLength_max = 60
const isSmall = (value: unknown): boolean => value === null || typeof value === "number" ||
  typeof value === "boolean" || (typeof value === "string" && value.length <= stringLength_max) ||
  (Array.isArray(value) && value.length <= 5 && value.every((one) => typeof one !== "object" && isSmall(one)))
const text = (value: unknown): string => typeof value === "string" && /^[\w./:-]+$/.test(value) ? value
  : JSON.stringify(value) ?? "nothing"

const childOf = (value: unknown, key: string): Fields =>
  typeof value === "object" && value !== null ? ((value as Fields)[key] ?? {}) as Fields : {}

/** The fields of a committed object that charts keep in their context, under the charts' names for them. */
const contextFieldsOf = (object: unknown): Fields => {
  const metadata = childOf(object, "metadata")
  const { creationTimestamp, deletionGracePeriodSeconds: grace_s, deletionTimestamp, finalizers, generation,
    resourceVersion, uid } = metadata
  return { uid, resourceVersion, generation, creationTimestamp, deletionTimestamp, grace_s, finalizers,
    nodeName: childOf(object, "spec")["nodeName"], phase: childOf(object, "status")["phase"] }
}

/** Where two objects differ: "spec.replicas 3 → 5". */
export const changesOf = (before: unknown, after: unknown, path = ""): ReadonlyArray<string> => {
  if (JSON.stringify(before) === JSON.stringify(after)) return []
  const isComposite = (value: unknown) => typeof value === "object" && value !== null
  if (!isComposite(before) || !isComposite(after) || Array.isArray(before) || Array.isArray(after)) {
    return [isSmall(before ?? null) && isSmall(after ?? null) ? `${path} ${text(before)} → ${text(after)}` : path]
  }
  const keys = [...new Set([...Object.keys(before as object), ...Object.keys(after as object)])]
  return keys.flatMap((key) =>
    changesOf((before as Fields)[key], (after as Fields)[key], path === "" ? key : `${path}.${key}`))
}

const differingFields = (fields: Fields, other: Fields): string => Object.entries(fields)
  .filter(([key, value]) => isSmall(value) && value !== "" && JSON.stringify(value) !== JSON.stringify(other[key]))
  .map(([key, value]) => `${key} ${text(value)}`).join(", ") || "no other field"

/** The fields in which the chart's context and the event differ. */
export const describeContextAndEvent = (context: unknown, event: Fields, clock_ms: number): string => {
  const { limits, ...memory } = (context ?? {}) as Fields
  const { object, previous, type: _, ...eventFields } = event
  const isTimed = Object.keys(memory).some((key) => key.endsWith("_ms"))
  const line = { ...eventFields, ...(object === undefined ? {} : contextFieldsOf(object)),
    ...(isTimed ? { clock_ms } : {}) }
  const remembered = { ...memory, ...(isTimed ? limits as Fields | undefined : undefined) }
  const changes = previous === undefined ? [] : changesOf(previous, object)
    .filter((one) => !one.startsWith("metadata.resourceVersion"))
  const more = changes.length > 6 ? `, and ${changes.length - 6} more` : ""
  return `; chart context: ${differingFields(remembered, line)}; event: ${differingFields(line, remembered)}` +
    (changes.length === 0 ? "" : `; changes: ${changes.slice(0, 6).join(", ")}${more}`)
}
