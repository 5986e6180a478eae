import { expect, it } from "vitest"
import { decodeProtobuf } from "#impl/http/protobuf.ts"
import captured from "#impl/http/protobuf/captured.json" with { type: "json" }
import { encodeProtobuf } from "#impl/http/protobuf/encode.ts"
import { realRecords } from "#traces/fixtures/real.ts"

const again = (object) => decodeProtobuf(encodeProtobuf(object))

it.each(captured)("encodes the object of `$command` without loss", ({ json }) => {
  expect(again(json)).toStrictEqual(json)
})

it("encodes each object that a real API server returned without loss", () => {
  const objects = realRecords("answers.ndjson.gz").map(({ answer }) => answer)
    .filter((one) => one.kind !== undefined && one.kind !== "Table" && one.items?.length !== 0)
  expect(objects.length).toBeGreaterThan(3_000)
  // Only the envelope has a kind and an apiVersion.
  const withoutInnerTypes = (object) => JSON.parse(JSON.stringify(object, (key, value) =>
    key === "volumeClaimTemplates" ? value.map(({ apiVersion: _, kind: __, ...rest }) => rest) : value))
  for (const object of objects) expect(again(object)).toEqual(withoutInnerTypes(object))
})

it("encodes the unions of a custom schema", () => {
  const openAPIV3Schema = { additionalProperties: false, default: { a: null }, enum: [1, "b"], maximum: 1.5,
    items: [{ additionalProperties: { type: "string" }, items: { type: "integer" } }],
    dependencies: { a: ["b"], c: { type: "object" } } }
  const definition = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition",
    spec: { versions: [{ schema: { openAPIV3Schema } }] } }
  expect(again(definition).spec.versions[0].schema).toStrictEqual({ openAPIV3Schema })
})
