import { expect, it } from "vitest"
import { searchTogether } from "#harness/dev/strength/bug-search.ts"
import { bugs } from "#harness/bugs/catalogue.ts"
import { judging } from "#harness/options/checks.ts"

it("several bugs are searched for in one cluster, and each is found by itself", () => {
  const wanted = ["SCH-14", "SCH-16"] // They are found in every second run or so.
  const found = new Map<string, boolean>()
  const { left } = searchTogether(
    bugs.filter(({ id }) => wanted.includes(id)),
    5,
    judging().options,
    40,
    ({ id }, one) => found.set(id, one.found?.isNamed === true)
  )
  expect(left).toEqual([])
  expect([...found].toSorted()).toEqual(wanted.map((id) => [id, true]))
})
