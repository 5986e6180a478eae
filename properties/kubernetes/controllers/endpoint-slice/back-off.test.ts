/** The back-off that the EndpointSlice controller gets for the syncs that its stale cache has failed. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { after, create, named } from "#harness/generate/sessions/steps.ts"
import { podOf, range, removeNow } from "#properties/cases/objects.ts"
import { runOf } from "#properties/testing/kubelet-run.ts"

const session = (at_ms, ...steps) => ({ at_ms, type: "api.session", topic: "test", steps })

const isLate = (lines) => {
  const monitors = new Monitors(properties.filter(({ id }) => id === "endpoint-slice.converges-promptly"))
  return lines.some((line) => monitors.onEvent([line]).length > 0)
}

it("each deletion of a selected pod doubles the back-off, and nothing else does", () => {
  const names = range(5).map((index) => `web-${index}`)
  const service = create("services", named("web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }))
  const given = session(10_000, service, ...names.map((name) => podOf("web", name)))
  const deletions = session(40_000, ...names.map((name) => after(100, removeNow("pods", name))))
  const hold = {
    id: 1,
    at_ms: 40_000,
    type: "watch.hold",
    process: "controller-manager/0",
    resource: "endpointslices",
    duration_ms: 2_000
  }
  const events = runOf({}, 700_000, [hold], [given, deletions], { store: "abstract", leaderElect: false })
  const repair = events("object.updated", "endpointslices").at(-1)
  expect(repair.at_ms).toBeGreaterThan(250_000)
  const withOnlyOnePod = events.lines.filter(({ event }) => !/pods\/default\/web-[1-4]/.test(event.key))
  expect(isLate(withOnlyOnePod)).toBe(true)
})
