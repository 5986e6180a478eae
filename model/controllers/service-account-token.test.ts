import { expect, it } from "vitest"
import { specification } from "#model/controllers/service-account-token.ts"

const dueFor = (fields, accountUid) =>
  specification.due({ secret: { metadata: { name: "token" }, ...fields }, accountUid }).map(({ name }) => name)

it("a token is due unless the Secret is immutable", () => {
  expect(dueFor({ immutable: true }, "account")).toEqual([])
  expect(dueFor({ immutable: false }, "account")).toEqual(["token"])
  expect(dueFor({}, "account")).toEqual(["token"])
})

it("an immutable Secret must still be deleted with its ServiceAccount", () => {
  expect(dueFor({ immutable: true }, undefined)).toEqual(["deletion"])
})
