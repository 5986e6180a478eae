import { expect, it } from "vitest"
import { RandomValues } from "#harness/manifests/render/random-values.ts"

const object = (name, spec) => ({ apiVersion: "v1", kind: "Service", metadata: { name }, spec })
const replaced = (first, second, third = first) => {
  const random = new RandomValues()
  random.learn(first, second)
  return random.replaced(third)
}

it("another order of objects or items makes no word random", () => {
  const inner = object("web", { type: "ClusterIP", args: ["--a=1", "--b"] })
  const outer = object("web-streams", { type: "LoadBalancer" })
  const reordered = [outer, { ...inner, spec: { ...inner.spec, args: ["--b", "--a=1"] } }]
  expect(replaced([inner, outer], reordered)).toEqual([inner, outer])
})

it("a random word gets the same stand-in in every rendering, whatever the order", () => {
  const rendering = (word) => [object(`job-${word}`, { password: word }), object("web", { password: "fixed" })]
  const learned = [rendering("x7k2q"), rendering("m3p9z").toReversed()]
  expect(replaced(...learned)).toEqual(rendering("ffff1"))
  expect(replaced(...learned, rendering("b8d4w"))).toEqual(rendering("ffff1"))
})

it("a random text without a fixed form is replaced whole", () => {
  const rendering = (password) => [object("web", { password })]
  expect(replaced(rendering("a1!b2"), rendering("c3$d4%"), rendering("e5^f6&g7"))).toEqual(rendering("fffffff1"))
})
