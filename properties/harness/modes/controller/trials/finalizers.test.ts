import { expect, it } from "vitest"
import { missesOtherObject } from "#harness/modes/controller/trials/finalizers.ts"

it.each([
  ['ERROR {"Role": "admin", "error": "Server.example.com \\"main\\" not found"}', true],
  ['ERROR {"Role": "admin", "error": "the spec is invalid"}', false],
  ['ERROR {"Role": "admin", "error": "Role.example.com \\"admin\\" not found"}', false],
  ['ERROR {"User": "admin", "error": "Server.example.com \\"main\\" not found"}', false]
])("with the error %s, that the Role misses another object is %s", (line, expected) => {
  expect(missesOtherObject([line], { kind: "Role", name: "admin" })).toBe(expected)
})
