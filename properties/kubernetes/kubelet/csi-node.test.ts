import { expect, it } from "vitest"
import { driver } from "#model/objects/volume-constants.ts"
import { volumesPerNode_max } from "#model/limits/storage.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const drivers = [{ name: driver, nodeID: "one", allocatable: { count: volumesPerNode_max } }]
const csiNode = objectOf("CSINode", "one", { spec: { drivers } }, { namespace: undefined })
const started = { type: "process.started", process: "kubelet/one" }

const afterDeletion = () =>
  new Outcomes()
    .event(0, "machine/one", started)
    .event(0, "csi-driver/0", { type: "volume.created" })
    .put(0, "nodes", objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status: "True" }] } }))
    .put(0, "csinodes", csiNode)
    .drop(1_000, "csinodes", csiNode)

it("a kubelet must publish a deleted CSINode again only when it restarts", () => {
  const id = "kubelet.csi-node-limit-published"
  expect(afterDeletion().check(id)).toBe("csi-node-deleted")
  const afterRestart = afterDeletion().event(2_000, "machine/one", started)
  expectNearMiss("csi-node-deleted", afterRestart.check(id)).toContain("limit of undefined")
})
