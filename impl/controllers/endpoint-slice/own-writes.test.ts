import { expect, it } from "vitest"
import { OwnWrites } from "#impl/controllers/endpoint-slice/own-writes.ts"

it("a written slice is lost once, if a cache that has passed the write lacks it", () => {
  const labels = { "kubernetes.io/service-name": "web" }
  const slice = { metadata: { namespace: "default", uid: "one", labels, generation: 1, resourceVersion: "7" } }
  const own = new OwnWrites()
  own.wrote(slice)
  expect(own.takeLost(() => [], 6)).toEqual([])
  expect(own.takeLost(() => [slice], 7)).toEqual([])
  expect(own.takeLost(() => [], 7)).toEqual(["default/web"])
  expect(own.takeLost(() => [], 7)).toEqual([])
})
