import { expect, it } from "vitest"
import { due, type View } from "#model/controllers/replica-set/rules.ts"

it("owes a missing pod only if the template has labels", () => {
  const workWith = (labels: object): Array<string> => {
    const owner = { metadata: {}, spec: { replicas: 1, template: { metadata: { labels } } }, status: {} }
    const view = { cached: { owner, pods: [], unselected: [], orphans: [] } } as unknown as View
    return Array.from(due(view), ({ name }) => name)
  }
  expect(workWith({ app: "web" })).toContain("creation")
  expect(workWith({})).not.toContain("creation")
})
