/** Values for a key from the way in which the templates use it, and from the form of its default. */
import { isRecord } from "#model/objects/record.ts"
import { isEmpty, type KeyPath, type Setting } from "#harness/modes/manifests/values/setting.ts"
import { anyItem } from "#harness/modes/manifests/values/template-expressions.ts"
import type { Use } from "#harness/modes/manifests/values/template-uses.ts"
import type { Templates } from "#harness/modes/manifests/values/templates.ts"
import { typicalValues, wordFor } from "#harness/modes/manifests/values/typical-values.ts"

const itemDepth_max = 4
const variants_max = 6

const isText = ({ consumer, statement }: Use): boolean =>
  ["b64enc", "quote", "squote"].includes(consumer) || (statement.isInline && ["output", "tpl"].includes(consumer))

/** By the key's own name, or else by the field into which a template writes it. */
const byName = (path: KeyPath, held: unknown, templates: Templates): ReadonlyArray<Setting> => {
  const written = templates.usesOf(path).filter(({ consumer }) => consumer !== "if" && consumer !== "range")
  const fields = written.flatMap(({ statement }) => statement.field ?? [])
  const isCopied = templates.isCopied(path)
  const options = [path.at(-1)!, ...fields].map((name) => typicalValues({ path, name, held, isCopied }))
  return options.find(([first]) => first !== undefined && first.trust !== "guess") ?? options[0]!
}

const scalarByUse = (path: KeyPath, held: unknown, templates: Templates): boolean | string | undefined => {
  const uses = templates.usesOf(path)
  if (uses.length === 0 || templates.usesBelow(path).length > 0) return undefined
  if (uses.some(({ consumer }) => consumer === "range")) return undefined
  if (uses.every(({ consumer }) => consumer === "if")) return held === "" ? wordFor(path) : true
  return uses.some(isText) && !templates.isCopied(path) ? wordFor(path) : undefined
}

/** A value with the parts that the templates read. */
const partFor = (path: KeyPath, templates: Templates, depth: number): unknown => {
  const literal = templates.usesOf(path).find((use) => use.literal)?.literal
  if (literal !== undefined) return literal
  const below = templates.usesBelow(path).map((use) => use.path[path.length]!)
  // Inside a loop, `.Values` is a mistake of the template, which a field of that name would hide.
  const fields = [...new Set(below)].filter((field) => !/^[A-Z]/.test(field))
  if (fields.length === 0 || depth > itemDepth_max) {
    const typical = byName(path, undefined, templates).find(({ trust }) => trust !== "guess")
    return typical?.value ?? scalarByUse(path, undefined, templates)
  }
  const parts = fields.map((field) => [field, partFor([...path, field], templates, depth + 1)] as const)
  const known = parts.filter(([, part]) => part !== undefined)
  const item = known.find(([field]) => field === anyItem)
  // A loop over scalars may be one over a list or over a mapping.
  if (item !== undefined) return isRecord(item[1]) ? [item[1]] : undefined
  return known.length === 0 ? undefined : Object.fromEntries(known)
}

/** Two items, because a loop can be wrong in what it writes between them. */
const itemsByUse = (path: KeyPath, held: unknown, templates: Templates): unknown => {
  if (!templates.usesOf(path).some(({ consumer }) => consumer === "range")) return undefined
  const item = partFor([...path, anyItem], templates, 0)
  if (item === undefined) return undefined
  const renamed = JSON.stringify(item).replace(/varied-[\w-]+/g, "$&-2")
  const second: unknown = JSON.parse(renamed, (_, part) => (typeof part === "number" ? part + 1 : part))
  const items = JSON.stringify(second) === JSON.stringify(item) ? [item] : [item, second]
  if (Array.isArray(held)) return items
  if (isRecord(held)) return Object.fromEntries(items.map((one, index) => [`${wordFor(path)}-${index + 1}`, one]))
  return undefined
}

/** The same value with one boolean negated, or with one IPv4 address replaced by an IPv6 address. */
const variantsOf = (value: unknown): ReadonlyArray<unknown> => {
  if (typeof value === "boolean") return [!value]
  if (typeof value === "string") {
    return /^(?:0\.0\.0\.0|127\.0\.0\.1):\d+$/.test(value) ? [value.replace(/.*:/, "[::]:")] : []
  }
  if (Array.isArray(value)) return value.flatMap((item, index) => variantsOf(item).map((one) => value.with(index, one)))
  if (!isRecord(value)) return []
  return Object.entries(value).flatMap(([key, child]) => variantsOf(child).map((one) => ({ ...value, [key]: one })))
}

const guessFor = (path: KeyPath, held: unknown): unknown => {
  if (Array.isArray(held)) return [wordFor(path)]
  return isRecord(held) ? { [wordFor(path)]: "a" } : wordFor(path)
}

/** `held` is the key's default. There is always a value, so that the key's effect can be tested. */
export const derivedValues = (path: KeyPath, held: unknown, templates: Templates): ReadonlyArray<Setting> => {
  const literals = new Set(templates.usesOf(path).flatMap(({ literal }) => literal || []))
  if (literals.size > 0 && typeof (held ?? "") === "string") {
    return [...literals].map((value) => ({ path, value, trust: "choice" }))
  }
  const named = byName(path, held, templates)
  if (named.some(({ trust }) => trust !== "guess")) return named
  const variants = variantsOf(held).slice(0, variants_max)
  if (variants.length > 0) return variants.map((value) => ({ path, value, trust: "derived" }))
  const items = isEmpty(held) ? itemsByUse(path, held, templates) : undefined
  if (items !== undefined) return [{ path, value: items, trust: "derived" }]
  const scalar = (held ?? "") === "" ? scalarByUse(path, held, templates) : undefined
  if (scalar !== undefined) return [{ path, value: scalar, trust: "derived" }]
  return named.length > 0 ? named : [{ path, value: guessFor(path, held), trust: "guess" }]
}
