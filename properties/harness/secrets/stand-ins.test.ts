/** Stand-ins keep equality and validity, and do not depend on the values. */
import { expect, it } from "vitest"
import { defaultSecret, validateSecret } from "#model/objects/secret.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"

const secret = (fields) => ({ apiVersion: "v1", kind: "Secret", metadata: { name: "a", namespace: "b" }, ...fields })
const replaced = (fields) => new StandIns().applyTo(secret(fields))

it("are equal for equal values, in data, stringData and patches", () => {
  const standIns = new StandIns()
  const given = secret({ data: { a: btoa("x"), b: btoa("y"), empty: "" }, stringData: { c: "x" } })
  const { data } = defaultSecret(standIns.applyTo(given))
  expect(data).toEqual({ a: btoa("stand-in-1"), b: btoa("stand-in-2"), c: data.a, empty: "" })
  const test = { op: "test", path: "/data/b" }
  expect(standIns.applyTo([{ ...test, value: btoa("y") }])).toEqual([{ ...test, value: data.b }])
  const removal = { data: { $patch: "replace", a: null } }
  expect(standIns.applyTo(removal)).toEqual(removal)
})

it("are the same for any password", () => {
  expect(replaced({ stringData: { a: "short" } })).toEqual(replaced({ stringData: { a: "a much longer password" } }))
})

it.each([
  [2 ** 20, 0],
  [2 ** 20 + 1, 1]
])("keep the size of a value of %i bytes", (size, causes) => {
  expect(validateSecret(defaultSecret(replaced({ stringData: { a: "x".repeat(size) } })))).toHaveLength(causes)
})

it("are JSON, base64 and strings only where the values are", () => {
  const { data, stringData } = replaced({
    data: { notBase64: "pass-word", number: 1234 },
    stringData: { ".dockerconfigjson": '{"auths":{}}', notJson: "{" }
  })
  expect(data).toEqual({ notBase64: "AAAA!AAAA", number: 0 })
  expect(JSON.parse(stringData[".dockerconfigjson"])).toBeTypeOf("object")
  expect(() => JSON.parse(stringData.notJson)).toThrow()
})

it("replace the annotations that copy a value, and misspelt fields", () => {
  const annotations = { applied: '{"data":{"a":"older canary"}}', copy: "is canary", owner: "team" }
  const result = replaced({ metadata: { annotations }, stringdata: { a: "canary" } })
  expect(JSON.stringify(result)).not.toContain("canary")
  expect(result.metadata.annotations.owner).toBe("team")
})
