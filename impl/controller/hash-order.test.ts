/** The order of ports in EndpointSlices and Endpoints. */
import { expect, it } from "vitest"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

const ports = [
  { name: "metrics", port: 9090 },
  { name: "http", port: 80 },
  { name: "https", port: 443 }
]
const names = (list: ReadonlyArray<{ name?: string }>) => list.map(({ name }) => name)

it("slices, mirrored slices and Endpoints list their ports by hash, not by the Service or by name", async () => {
  const { cluster, create, finish } = recordingCluster()
  const labels = { app: "web" }
  await create("v1", "Service", { name: "web" }, { spec: { selector: labels, ports } })
  await create("v1", "Pod", { name: "web", labels }, { spec: { containers: [{ name: "c", image: "nginx" }] } })
  await create("v1", "Service", { name: "manual" }, { spec: { ports } })
  await create("v1", "Endpoints", { name: "manual" }, { subsets: [{ addresses: [{ ip: "10.9.0.1" }], ports }] })
  await cluster.advance(20_000)

  const slices = [...cluster.committed("endpointslices").values()]
  for (const service of ["web", "manual"]) {
    const slice = slices.find(({ metadata }) => metadata.labels["kubernetes.io/service-name"] === service)
    expect(names(slice.ports)).toEqual(["https", "http", "metrics"])
  }
  const [subset] = cluster.committed("endpoints").get("default/web").subsets
  expect(names(subset.ports)).toEqual(["http", "https", "metrics"])
  expect(await finish()).toEqual(["held"])
})
