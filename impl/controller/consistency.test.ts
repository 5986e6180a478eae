import { expect, it } from "vitest"
import { Consistency } from "#impl/controller/consistency.ts"

it("an unobserved write postpones a key until the object that it was for is deleted", () => {
  const consistency = new Consistency(() => 3)
  consistency.wrote("default/web", "second", "pods", 5)
  consistency.clear("default/web", "first")
  expect(consistency.behind("default/web")).toEqual({ resource: "pods", wrote: 5, shown: 3 })
  consistency.clear("default/web", "second")
  expect(consistency.behind("default/web")).toBeUndefined()
})
