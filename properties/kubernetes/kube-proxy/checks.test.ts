/** kube-proxy's checks on a run with a Service, with and without a planted bug. */
import { expect, it } from "vitest"
import { rulesOf } from "#impl/kube-proxy/rules.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { run } from "#harness/run.ts"
import { properties } from "#properties/kubernetes/kube-proxy.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const small = smallRun([{ id: 1, at_ms: 15_000, type: "nic.fail", machine: "worker-2", state: "down" }])
const input = {
  ...small,
  topology: {
    ...small.topology,
    workers: [...small.topology.workers, { ...small.topology.workers[0], name: "worker-2" }]
  },
  operations: [
    ...small.operations,
    { id: 2, at_ms: 20_000, type: "service.create", name: "svc", set: "web-0", kind: "ClusterIP" }
  ]
}
const only = (id) => properties.filter((property) => property.id === `kube-proxy.${id}`)
const brokenWith = (id, kubeProxy) => run(input, { properties: only(id), parts: { kubeProxy } }).broken?.message
const lines = []
const { verdict } = run(input, { properties, record: (line) => lines.push(line) })

it("holds, although one node is cut off for a minute", () => expect(verdict).toBe("held"))

it("allows no rule that rejects connections while an endpoint is ready", () => {
  const rejecting = (...given) => rulesOf(...given).map((rule) => ({ ...rule, internal: { type: "reject" } }))
  expect(brokenWith("rules-match-cache", { rulesOf: rejecting })).toContain("each rule's internal is the verdict")
})

it("allows no rules before both lists, and no two syncs within a second", () => {
  const allowedIn = (events) => new Monitors(only("rules-match-cache")).onEvent(events)[0]?.message
  const unlisted = lines.filter(
    ({ actor, event }) => !(actor.startsWith("kube-proxy/") && event.resource === "endpointslices")
  )
  expect(allowedIn(unlisted)).toContain(`"starting"`)
  expect(allowedIn(lines.map((line) => ({ ...line, clock_ms: 0 })))).toContain("sinceLastSync_ms")
})

it("reports a change of endpoints that is never written", () => {
  expect(brokenWith("rules-converge", { sliceChanged: () => {} })).toContain(
    "rejects although a usable endpoint exists"
  )
})
