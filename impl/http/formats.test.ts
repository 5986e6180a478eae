import { describe, expect, it } from "vitest"
import { decodeBody as decodeBySchema } from "#impl/api-server/decode.ts"
import { decodeBody } from "#impl/http/bodies.ts"
import { checkDuplicateFields } from "#impl/http/duplicate-fields.ts"
import { encodeProtobuf } from "#impl/http/protobuf/encode.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import { validateKeywords } from "#model/objects/custom-schema.ts"
import { exactJson, parseExactJson } from "#model/objects/large-integers.ts"

describe("an int64", () => {
  const largest = parseExactJson("9223372036854775807")
  it.each(["application/json", "application/yaml"])("survives %s and a trace", (type) => {
    const text =
      '{"a":[9223372036854775807,-9223372036854775808,9007199254740993,0.12345678901234568],"b":"9007199254740993"}'
    expect(exactJson(JSON.parse(JSON.stringify(decodeBody(Buffer.from(text), type))))).toBe(text)
  })
  it("does not arise from a client's string", () => {
    expect(exactJson(parseExactJson('["\\ud8001"]'))).toBe('["\ufffd1"]')
  })
  it("is an integer for schemas and CEL", () => {
    expect(validateKeywords({ type: "integer" }, largest, "a")).toEqual([])
    expect(validateKeywords({ type: "integer", maximum: 5 }, largest, "a")).toHaveLength(1)
    expect(validateKeywords({ type: "string" }, largest, "a")).toHaveLength(1)
    expect(fromJson(largest)).toBe(2n ** 63n - 1n)
  })
  it("is exact as the number of a ControllerRevision, also in protobuf", () => {
    const given = { apiVersion: "apps/v1", kind: "ControllerRevision", metadata: { name: "a" }, revision: largest }
    const { object } = decodeBySchema("io.k8s.api.apps.v1.ControllerRevision", given)
    expect(decodeBody(encodeProtobuf(object), "application/vnd.kubernetes.protobuf")).toMatchObject(given)
  })
  it("stays within int64 in a built-in kind, and is no string there", () => {
    const decode = (body: object) => decodeBySchema("io.k8s.api.core.v1.Toleration", body)
    expect(exactJson(decode({ tolerationSeconds: largest }).object)).toBe('{"tolerationSeconds":9223372036854775000}')
    expect(decode({ key: largest }).wrong).toContain("cannot unmarshal number")
  })
})

describe("a duplicate field", () => {
  const check = (text: string, type: string, fieldValidation?: string) => {
    const body = Buffer.from(text)
    const request = { verb: "create", resource: "pods", object: decodeBody(body, type), fieldValidation }
    return checkDuplicateFields(request as never, body, type)
  }
  const json = '{"x":"\\"x\\":","spec":{"containers":[{"name":"a"},{"name":"b","name":"c"}]}}'
  it("gets a warning, unless it is ignored", () => {
    expect(check(json, "application/json")).toEqual(['duplicate field "spec.containers[1].name"'])
    expect(check(json, "application/json", "Ignore")).toEqual([])
    expect(check("a: {a: 1}\nb: 1\nb: 2", "application/yaml")).toEqual(['line 3: key "b" already set in map'])
  })
  it("fails a strict request", () => {
    expect(() => check(json, "application/json", "Strict")).toThrow('unknown field "x", duplicate field')
  })
})
