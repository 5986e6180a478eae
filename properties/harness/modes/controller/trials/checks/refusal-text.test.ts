import { expect, it } from "vitest"
import { refusalText } from "#harness/modes/controller/trials/checks/refusal-text.ts"

const refusal = (field, message) => ({
  message: `invalid: ${field}: ${message}`,
  details: { causes: [{ field, message }] }
})

it("names the field that cannot change, instead of those that can", () => {
  const stored = { kind: "StatefulSet", spec: { serviceName: "a", replicas: 1, podManagementPolicy: "Parallel" } }
  const request = { verb: "update", object: { spec: { serviceName: "b", replicas: 2 } } }
  const status = refusal("spec", `Forbidden: updates to fields other than ${"'replicas', ".repeat(30)}are forbidden`)
  expect(refusalText(status, request, stored)).toBe("spec.serviceName cannot be changed")
})

it("leaves a printed struct out, and a short message as it is", () => {
  const long = refusal("spec.template", `Invalid value: {${'"Name":"a",'.repeat(70)}}: field is immutable`)
  expect(refusalText(long, { verb: "create" }, undefined)).toBe("spec.template: Invalid value: field is immutable")
  expect(refusalText(refusal("spec.a", "Required"), { verb: "create" }, undefined)).toBe("invalid: spec.a: Required")
})
