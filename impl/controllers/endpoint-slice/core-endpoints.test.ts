/** The endpoints controller in a cluster, with all properties checked. */
import { expect, it } from "vitest"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

it("Endpoints follow their Service and its pods, and are deleted with it", async () => {
  const { cluster, create, finish, send } = recordingCluster()
  const after = async (seconds, key = "default/web") => {
    await cluster.advance(seconds * 1_000)
    return cluster.committed("endpoints").get(key)
  }
  const remove = (resource, name) => send({ verb: "delete", resource, namespace: "default", name })
  const [labels, ports] = [{ app: "web" }, [{ port: 80, targetPort: "http" }]]
  const pod = (name, startup) => create("v1", "Pod",
    { name, labels, annotations: { "plimsoll/startup": startup, "plimsoll/shutdown": "20s" } }, { spec: { containers: [
      { name: "c", image: "nginx", ports: [{ name: "http", containerPort: 8080 }],
        readinessProbe: { tcpSocket: { port: 8080 } } }] } })
  const addressOf = (name) => {
    const { metadata: { uid }, spec: { nodeName }, status: { podIP: ip } } =
      cluster.committed("pods").get(`default/${name}`)
    return { ip, nodeName, targetRef: { kind: "Pod", namespace: "default", name, uid } }
  }
  await create("v1", "Service", { name: "web", labels }, { spec: { selector: labels, ports } })
  await create("v1", "Service", { name: "all" },
    { spec: { selector: labels, clusterIP: "None", publishNotReadyAddresses: true } })
  await create("v1", "Service", { name: "manual" }, { spec: { ports } })
  await create("v1", "Endpoints", { name: "alone" })
  expect((await after(1)).metadata.labels)
    .toEqual({ app: "web", "endpoints.kubernetes.io/managed-by": "endpoint-controller" })
  expect(await after(1, "default/manual")).toBeUndefined()
  await pod("fast", "1s")
  await pod("slow", "1h")
  const subsets = (await after(30)).subsets
  expect(subsets).toEqual([{ addresses: [addressOf("fast")], notReadyAddresses: [addressOf("slow")],
    ports: [{ port: 8080, protocol: "TCP" }] }])
  expect(await after(1, "default/all")).toMatchObject({ subsets: [{ addresses: [{}, {}] }],
    metadata: { labels: { "service.kubernetes.io/headless": "" } } })
  await remove("endpoints", "web")
  expect((await after(1)).subsets).toEqual(subsets)
  await remove("pods", "fast")
  expect((await after(1)).subsets[0]).not.toHaveProperty("addresses")
  await create("v1", "Endpoints", { name: "manual" })
  await remove("services", "web")
  await remove("services", "manual")
  await remove("pods", "slow")
  expect([await after(1), await after(1, "default/manual")]).toEqual([undefined, undefined])
  expect(await after(1, "default/alone")).toBeDefined()
  expect(await finish()).toEqual(["held"])
})

it("a namespace with Endpoints can be deleted", async () => {
  const { cluster, create, finish, send } = recordingCluster({ nodes: 1 })
  await create("v1", "Namespace", { name: "shop" })
  await create("v1", "Service", { name: "web", namespace: "shop" },
    { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } })
  await cluster.advance(1_000)
  expect(cluster.committed("endpoints").has("shop/web")).toBe(true)
  await send({ verb: "delete", resource: "namespaces", namespace: "", name: "shop" })
  await cluster.advance(30_000)
  expect([cluster.committed("namespaces").has("shop"), cluster.committed("endpoints").has("shop/web")])
    .toEqual([false, false])
  expect(await finish()).toEqual(["held"])
})
