/**
 * Reports the keys that a request's body repeats, according to its fieldValidation. The last value counts.
 * Source: apimachinery runtime/serializer/json; apiserver endpoints/handlers/patch.go, v1.36.
 */
import { isScalar, LineCounter, parseDocument, visit } from "yaml"
import { standardYamlOf } from "#impl/http/bodies.ts"
import { invalidRequest } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { ownValue } from "#model/objects/own.ts"
import { resolved, type Schema } from "#model/objects/zero-values.ts"

/** An open object with its keys, or an open array. */
interface Level {
  readonly keys: Set<string> | undefined
  key: string
  index: number
}

/** Go reports no more errors than this. */
const duplicates_max = 100

const pathOf = (levels: ReadonlyArray<Level>): string =>
  levels
    .map(({ index, key, keys }) => (keys === undefined ? `[${index}]` : `.${key}`))
    .join("")
    .replace(/^\./, "")

const duplicatesInJson = (text: string): ReadonlyArray<string> => {
  const levels: Array<Level> = []
  const messages = new Set<string>()
  for (const [token, key = "", colon] of text.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"(\s*:)?|[{}[\],]/g)) {
    const level = levels.at(-1)!
    if (token === "{" || token === "[") levels.push({ keys: token === "{" ? new Set() : undefined, key: "", index: 0 })
    if (token === "}" || token === "]") levels.pop()
    if (token === ",") level.index += 1
    if (colon === undefined) continue
    level.key = key
    if (level.keys!.has(key)) messages.add(`duplicate field "${pathOf(levels)}"`)
    if (messages.size === duplicates_max) break
    level.keys!.add(key)
  }
  return [...messages]
}

const duplicatesInYaml = (body: Buffer): ReadonlyArray<string> => {
  const lineCounter = new LineCounter()
  const messages: Array<string> = []
  visit(parseDocument(standardYamlOf(body), { lineCounter, uniqueKeys: false }), {
    Map: (_place, { items }) => {
      const seen = new Set<unknown>()
      for (const { range, value } of items.map(({ key }) => key).filter(isScalar)) {
        const { line } = lineCounter.linePos(range![0])
        if (seen.has(value)) messages.push(`line ${line}: key ${JSON.stringify(value)} already set in map`)
        if (value !== "<<") seen.add(value)
      }
    }
  })
  return messages.slice(0, duplicates_max)
}

const isJson = (text: string): boolean => {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

const unknownIn = (value: unknown, schema: Schema, path: string): ReadonlyArray<string> => {
  const { items = {}, properties } = resolved(schema)
  if (Array.isArray(value)) return value.flatMap((item, i) => unknownIn(item, items, `${path}[${i}]`))
  if (properties === undefined || typeof value !== "object" || value === null) return []
  return Object.entries(value).flatMap(([key, child]) => {
    const field = ownValue(properties, key)
    const at = path === "" ? key : `${path}.${key}`
    return field === undefined ? [`unknown field "${at}"`] : unknownIn(child, field, at)
  })
}

/** A strict error names the unknown fields too. */
const unknownFields = (request: Request): ReadonlyArray<string> => {
  const schema = builtInKind(request.resource)?.schema
  if (schema === undefined || !("object" in request) || ("subresource" in request && request.subresource)) return []
  return unknownIn(request.object, { $ref: schema }, "")
}

/** Returns the warnings about the body from which the request was decoded. Throws Refusal if the request is strict. */
export const checkDuplicateFields = (request: Request, body: Buffer, mediaType: string): ReadonlyArray<string> => {
  if (!("fieldValidation" in request) || request.fieldValidation === "Ignore" || mediaType.endsWith("protobuf"))
    return []
  const text = body.toString()
  const isYaml = mediaType.endsWith("yaml") && !isJson(text)
  const messages = isYaml ? duplicatesInYaml(body) : duplicatesInJson(text)
  if (messages.length === 0 || request.fieldValidation !== "Strict") return messages
  if (!isYaml) throw invalidRequest(`strict decoding error: ${[...unknownFields(request), ...messages].join(", ")}`)
  const prefix =
    request.verb === "patch" ? "error strict decoding YAML: error converting YAML to JSON" : "strict decoding error"
  throw invalidRequest(`${prefix}: yaml: unmarshal errors:\n  ${messages.join("\n  ")}`)
}
