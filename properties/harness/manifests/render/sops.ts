/** Gives the values that SOPS encrypted a stand-in. Nothing is decrypted. */
import { isRecord } from "#model/objects/record.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

export const sopsStandIn = "sops-stand-in"

const encrypted = /^ENC\[AES256_GCM,data:.*,type:(\w+)\]$/s

const standInFor = (type: string | undefined, key: string, parent: string, kind: string): unknown => {
  const text = key.startsWith(".docker") ? "{}" : sopsStandIn
  if (kind === "Secret" && parent === "data") return btoa(text)
  if (parent === "stringData" || parent === "data") return text
  if (type === "int" || type === "float") return 1
  return type === "bool" ? false : text
}

/** `kind` is that of the object, and `key` and `parent` the last two keys that lead to the value. */
export const withSopsStandIns = (value: unknown, kind = "", key = "", parent = ""): unknown => {
  if (Array.isArray(value)) return value.map((item) => withSopsStandIns(item, kind, key, parent))
  if (isRecord(value)) {
    const entries = Object.entries(value).filter(([name]) => key !== "" || name !== "sops")
    return Object.fromEntries(entries.map(([name, child]) => [name, withSopsStandIns(child, kind, name, key)]))
  }
  const match = typeof value === "string" ? encrypted.exec(value) : null
  return match === null ? value : standInFor(match[1], key, parent, kind)
}

export const withoutSops = (object: ManifestObject): ManifestObject =>
  isRecord(object["sops"]) ? (withSopsStandIns(object, object.kind) as ManifestObject) : object
