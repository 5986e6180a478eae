import { expect, it } from "vitest"
import { withoutLabels } from "#model/scheduler/namespaces.ts"
import { isFreedByBinding } from "#model/scheduler/wake-ups.ts"

const pod = (app, requests = {}, spec = {}) => ({
  metadata: { name: app, namespace: "default", labels: { app } },
  spec: { containers: [{ name: "c", resources: { requests } }], ...spec }
})
const term = { topologyKey: "zone", labelSelector: { matchLabels: { app: "web" } } }
const cluster = { namespaces: withoutLabels, node: () => ({ metadata: { labels: { zone: "a" } }, spec: {} }) }
const frees = (waiting, assumed, bound) => isFreedByBinding(waiting, assumed, bound, cluster)

it("a binding frees a pod only if the bound pod has shrunk in a resource that it requests", () => {
  const [large, small] = [pod("q", { cpu: "2" }), pod("q", { cpu: "1" })]
  expect(frees(pod("p", { cpu: "1" }), large, small)).toBe(true)
  expect(frees(pod("p", { cpu: "1" }), small, large)).toBe(false)
  expect(frees(pod("p", { memory: "1Gi" }), large, small)).toBe(false)
})

it("a shrunk pod frees only a pod that is allowed on its node", () => {
  const [large, small] = [pod("q", { cpu: "2" }), pod("q", { cpu: "1" })]
  const inZone = (zone) => pod("p", { cpu: "1" }, { nodeSelector: { zone } })
  expect([frees(inZone("a"), large, small), frees(inZone("b"), large, small)]).toEqual([true, false])
})

it("a binding frees a spread pod only if the bound pod no longer counts for it", () => {
  const topologySpreadConstraints = [{ ...term, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }]
  const spread = pod("web", {}, { topologySpreadConstraints })
  expect(frees(spread, pod("web"), pod("other"))).toBe(true)
  expect(frees(spread, pod("other"), pod("web"))).toBe(false)
})

it("the loss of a match for its affinity frees only a pod that matches itself", () => {
  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
  expect(frees(pod("web", {}, { affinity }), pod("web"), pod("other"))).toBe(true)
  expect(frees(pod("db", {}, { affinity }), pod("web"), pod("other"))).toBe(false)
})
