/** The claims of a StatefulSet in a cluster, with all properties checked. */
import { expect, it } from "vitest"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

const labels = { app: "db" }
const specWith = (whenDeleted: string) => ({
  persistentVolumeClaimRetentionPolicy: { whenDeleted },
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "db:1" }] } },
  volumeClaimTemplates: [
    {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
    }
  ]
})

it("the claim of a pod that a quota rejects follows the retention policy", async () => {
  const { cluster, create, finish, send } = recordingCluster()
  const claims = () => [...cluster.committed("persistentvolumeclaims").keys()].toSorted()
  await create("v1", "ResourceQuota", { name: "none" }, { spec: { hard: { pods: "0" } } })
  await cluster.advance(1_000)
  await create("apps/v1", "StatefulSet", { name: "deleted" }, { spec: specWith("Delete") })
  await create("apps/v1", "StatefulSet", { name: "retained" }, { spec: specWith("Retain") })
  await cluster.advance(10_000)
  expect(claims()).toEqual(["default/data-deleted-0", "default/data-retained-0"])

  for (const name of ["deleted", "retained"]) {
    await send({ verb: "delete", resource: "statefulsets", namespace: "default", name })
  }
  await cluster.advance(10_000)
  expect(claims()).toEqual(["default/data-retained-0"])
  expect(await finish()).toEqual(["held"])
})
