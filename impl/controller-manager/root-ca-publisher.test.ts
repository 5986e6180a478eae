/** The root CA publisher in a cluster, with all properties checked. */
import { expect, it } from "vitest"
import { recordingCluster, rootCertificate } from "#properties/testing/recording-cluster.ts"

it("each namespace has the certificate, which is restored after a change or a deletion", async () => {
  const { cluster, create, finish, send } = recordingCluster({ nodes: 1 })
  const target = { resource: "configmaps", namespace: "shop", name: "kube-root-ca.crt" }
  const expectPublished = async () => {
    await cluster.advance(1_000)
    for (const namespace of cluster.committed("namespaces").keys()) {
      const { data, metadata } = cluster.committed("configmaps").get(`${namespace}/${target.name}`)
      expect(data).toEqual({ "ca.crt": rootCertificate })
      expect(metadata.annotations["kubernetes.io/description"]).toMatch(/^Contains a CA bundle/)
    }
  }
  await create("v1", "Namespace", { name: "shop" })
  await expectPublished()
  for (const patch of [{ data: { "ca.crt": "other", more: "1" } }, { metadata: { annotations: null } }]) {
    await send({ verb: "patch", ...target, patch })
    await expectPublished()
  }
  await send({ verb: "delete", ...target })
  await expectPublished()
  // The publisher can never repair this one, and must back off.
  await send({ verb: "patch", ...target, namespace: "default",
    patch: { data: { "ca.crt": "other" }, immutable: true } })
  await send({ verb: "delete", resource: "namespaces", namespace: "", name: "shop" })
  await cluster.advance(30_000)
  expect(cluster.committed("namespaces").has("shop")).toBe(false)
  expect(await finish()).toEqual(["held"])
})
