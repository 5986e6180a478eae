import { expect, it } from "vitest"
import { asPrefix, dnsSubdomain } from "#model/objects/names.ts"

it("a prefix that ends with a dash may be one character longer than a name", () => {
  const validate = asPrefix(dnsSubdomain)
  expect(validate(`${"a".repeat(253)}-`)).toEqual([])
  expect(validate(`${"a".repeat(254)}-`)).toEqual(["must be no more than 253 characters"])
  expect(validate("a".repeat(254))).toEqual(["must be no more than 253 characters"])
  expect(validate("-")).toHaveLength(1)
})
