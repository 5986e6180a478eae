/** controller/template-hash: the hash in the names of ReplicaSets and ControllerRevisions. */
import type { PodTemplate } from "#model/objects/pod.ts"

const alphabet = "bcdfghjklmnpqrstvwxz2456789" // SafeEncodeString; apimachinery util/rand, v0.36

/** Serializes a value canonically: key order does not affect the result. */
const canonical = (value: unknown): string => typeof value !== "object" || value === null ? JSON.stringify(value)
  : Array.isArray(value) ? `[${value.map(canonical).join(",")}]`
  : `{${Object.keys(value).sort().map((key) => `${key}:${canonical(Reflect.get(value, key))}`).join(",")}}`

/** 32-bit FNV-1a, encoded as Kubernetes encodes it. */
export const templateHash = (template: PodTemplate, collisionCount: number | undefined): string => {
  let hash = 0x811c9dc5
  for (const char of `${canonical(template)}${collisionCount ?? ""}`) {
    hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193) >>> 0
  }
  return [...`${hash}`].map((digit) => alphabet[digit.charCodeAt(0) % alphabet.length]).join("")
}
