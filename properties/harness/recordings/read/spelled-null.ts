/** Rancher's support-bundle-kit writes the string "null" for each null and for each empty string. This undoes that. */
import { Predicate } from "effect"

/** No API server writes the string "null" in these fields, so its presence there identifies that tool. */
const neverText = /^continue$|(?:Time|Timestamp)$/

/** In these maps an entry with an empty value differs from an absent one. */
const mapsOfStrings = /^(?:labels|annotations|matchLabels|selector|nodeSelector|data|binaryData)$/

/** True if the value comes from that tool. In any other input, "null" is the user's text. */
export const spellsNull = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return false
  return Object.entries(value).some(([key, child]) => (child === "null" ? neverText.test(key) : spellsNull(child)))
}

const restored = (value: unknown, parentKey = ""): unknown => {
  if (value === "null") return ""
  if (Array.isArray(value)) return value.map((item) => restored(item))
  if (!Predicate.isObject(value)) return value
  const kept = Object.entries(value).filter(([, child]) => child !== "null" || mapsOfStrings.test(parentKey))
  return Object.fromEntries(kept.map(([key, child]) => [key, restored(child, key)]))
}

export const withNullsRestored = <T>(value: T): T => restored(value) as T
