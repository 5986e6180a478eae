/** Reads and decodes the body of a request: JSON, YAML or protobuf. */
import type { Readable } from "node:stream"
import { parse } from "yaml"
import { decodeProtobuf } from "#impl/http/protobuf.ts"
import { invalidRequest, tooLarge, unsupportedMediaType } from "#impl/http/refusals.ts"
import { toStandardYaml } from "#impl/http/yaml-dialect.ts"
import { integerValue, parseExactJson } from "#model/objects/large-integers.ts"

/** kube-apiserver's MaxRequestBodyBytes. */
const body_max_bytes = 3 * 1024 * 1024
/**
 * Deviates: A request body may be nested 100 levels deep; kube-apiserver allows 10,000. The simulator's functions
 * recurse, and traces have a limit too. (row client-requests)
 */
const nesting_max = 100

/** Reads all of a body that is too large as well, because some clients read the response only after that. */
export const readBody = async (stream: Readable): Promise<Buffer> => {
  const chunks: Array<Buffer> = []
  let size = 0
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    if ((size += chunk.length) <= body_max_bytes) chunks.push(chunk)
  }
  if (size > body_max_bytes) throw tooLarge(body_max_bytes)
  return Buffer.concat(chunks)
}

const fromJson = (body: Buffer): unknown => parseExactJson(body.toString())

export const standardYamlOf = (body: Buffer): string => toStandardYaml(body.toString().replace(/\r\n?/g, "\n"))

/** As in Go's decoder, 0644 is octal, yes is true and the last of equal keys counts. Times stay text. */
const fromYaml = (body: Buffer): unknown =>
  parse(standardYamlOf(body), (_key, value) => typeof value === "bigint" ? integerValue(value) : value, {
    version: "1.1", logLevel: "error", intAsBigInt: true, uniqueKeys: false,
    customTags: (tags) => tags.filter((tag) =>
      typeof tag === "string" || !(tag.format === "TIME" || /:(timestamp|binary)$/.test(tag.tag)))
  })

const decoders = new Map<string, (body: Buffer) => unknown>([
  ["application/json", fromJson],
  ["application/yaml", fromYaml],
  ["application/vnd.kubernetes.protobuf", decodeProtobuf]
])

const isTooDeep = (value: unknown, left = nesting_max): boolean => typeof value === "object" && value !== null
  && (left === 0 || Object.values(value).some((one) => isTooDeep(one, left - 1)))

/** "application/json; charset=utf-8" is "application/json". */
export const mediaTypeOf = (header: string | undefined): string =>
  header?.split(";")[0]!.trim().toLowerCase() || "application/json"

/** Returns an object or an array. Throws Refusal. */
export const decodeBody = (body: Buffer, mediaType: string): object => {
  const decode = decoders.get(mediaType)
  if (decode === undefined) throw unsupportedMediaType(decoders.keys())
  let value: unknown
  try {
    value = decode(body)
  } catch (error) {
    throw invalidRequest(`the body is not valid ${mediaType}: ${(error as Error).message.split("\n")[0]}`)
  }
  if (typeof value !== "object" || value === null) throw invalidRequest("the body is not an object")
  if (isTooDeep(value)) throw invalidRequest(`the body is nested more than ${nesting_max} levels deep`)
  return value
}
