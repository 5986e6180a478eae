import { expect, it } from "vitest"
import { bodyOf } from "#impl/api-server/body.ts"
import { aggregated } from "#impl/api-server/rbac/aggregation.ts"
import { bootstrapObjects } from "#impl/api-server/rbac/bootstrap.ts"
import { builtIn, defaulted, prepareForCreate } from "#impl/api-server/registry.ts"

it("has only objects that the server would store unchanged", () => {
  const objects: ReadonlyArray<any> = bootstrapObjects()
  expect(objects).toHaveLength(133)
  for (const object of objects) {
    const served = builtIn(`${object.kind.toLowerCase()}s` as never)
    expect(bodyOf(served.kind, object, "Strict")).toEqual({ type: "body", object, warnings: [] })
    expect(prepareForCreate(served, defaulted(served, object), 0)).toEqual({ type: "ready", object })
  }
})

it("aggregates through a cycle, without duplicates", () => {
  const rules = [{ verbs: ["get"], nonResourceURLs: ["/a"] }]
  const role = (name: string, fields: object): any => ({ metadata: { name, labels: { a: "b" } }, ...fields })
  const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { a: "b" } }] }
  const all = [role("a", { aggregationRule }), role("b", { aggregationRule }), role("c", { rules }),
    role("d", { rules })]
  const result = aggregated(all[0], all)
  expect(result.rules).toEqual(rules)
  expect(aggregated(result, all)).toBe(result)
})
