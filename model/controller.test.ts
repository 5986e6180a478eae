import { expect, it } from "vitest"
import { isNamedAfter } from "#model/controller.ts"

it("a generated name begins with the first 58 characters of its owner's name and a hyphen", () => {
  const accepts = (owner: string, name: string) => isNamedAfter({ metadata: { name: owner } }, { metadata: { name } })
  expect(accepts("web", "web-x7k2p")).toBe(true)
  expect(accepts("web", "webx7k2p")).toBe(false)
  expect(accepts("a".repeat(70), `${"a".repeat(58)}x7k2p`)).toBe(true)
})
