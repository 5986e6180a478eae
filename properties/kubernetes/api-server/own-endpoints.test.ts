import { expect, it } from "vitest"
import { ownEndpointsPublished } from "#properties/kubernetes/api-server/own-endpoints.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { Commits, lined } from "#properties/testing/history.ts"

const ports = [{ name: "https", port: 6443, protocol: "TCP" }]
const metadata = (uid) => ({ namespace: "default", name: "kubernetes", uid })

it.each([
  ["10.0.0.1", undefined],
  ["10.0.0.2", ownEndpointsPublished.id]
])("a slice with %s violates %s", (address, id) => {
  const commits = new Commits()
  const monitors = new Monitors([ownEndpointsPublished])
  monitors.onEvent(
    lined([
      [0, "world", { type: "run.started" }],
      commits.put(0, "endpoints", {
        kind: "Endpoints",
        metadata: metadata("e"),
        subsets: [{ addresses: [{ ip: "10.0.0.1" }], ports }]
      }),
      commits.put(0, "endpointslices", {
        kind: "EndpointSlice",
        metadata: metadata("s"),
        addressType: "IPv4",
        ports,
        endpoints: [{ addresses: [address], conditions: { ready: true } }]
      })
    ])
  )
  expect(monitors.overdue(3_600_000, 0, "healed")?.id).toBe(id)
})
