/** The order in which a DaemonSet updates its nodes, in a cluster with all properties checked. */
import { expect, it } from "vitest"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

it("two rollouts of healthy pods take the nodes in different orders", async () => {
  const { cluster, create, finish, send } = recordingCluster({ nodes: 5 })
  const labels = { app: "agent" }
  const templateWith = (image: string) => ({ metadata: { labels }, spec: { containers: [{ name: "c", image }] } })
  const spec = { selector: { matchLabels: labels }, template: templateWith("agent:1"), minReadySeconds: 2 }
  await create("apps/v1", "DaemonSet", { name: "agent" }, { spec })
  await cluster.advance(30_000)

  const nodesOfRollout = async (image: string) => {
    const object = cluster.committed("daemonsets").get("default/agent")
    const updated = { ...object, spec: { ...object.spec, template: templateWith(image) } }
    await send({ verb: "update", resource: "daemonsets", namespace: "default", name: "agent", object: updated })
    await cluster.advance(90_000)
    return [...cluster.committed("pods").values()]
      .filter((pod) => pod.spec.containers[0].image === image)
      .toSorted((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp))
      .map((pod) => pod.spec.nodeName)
  }
  const first = await nodesOfRollout("agent:2")
  const second = await nodesOfRollout("agent:3")
  expect(first).toHaveLength(5)
  expect(second.toSorted()).toEqual(first.toSorted())
  expect(second).not.toEqual(first)
  expect(await finish()).toEqual(["held"])
})
