import { expect, it } from "vitest"
import { managedByController } from "#model/objects/volume-constants.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const fault = { id: 1, type: "process.crash", process: "controller-manager/0", restart_ms: 1_000 }
const attachment = { spec: { nodeName: "one", source: { persistentVolumeName: "data" } }, status: { attached: true } }
const csi = { driver: "d", volumeHandle: "h" }

const restarted = () => new Outcomes().event(0, "world", { type: "fault.injected", fault })
const withUnlistedVolume = (outcomes, phase) =>
  outcomes
    .put(1, "nodes", objectOf("Node", "one", {}, { annotations: { [managedByController]: "true" } }))
    .put(1, "persistentvolumes", objectOf("PersistentVolume", "data", { spec: { csi }, status: { phase } }))
    .put(1, "volumeattachments", objectOf("VolumeAttachment", "data", attachment))
    .check("attach-detach.volumes-attached-converges")

it("a Node may lack an attached volume only after a fault, and if the volume's claim is gone", () => {
  expect(withUnlistedVolume(restarted(), "Released")).toBe("uncertain-attachment")
  expectNearMiss("uncertain-attachment", withUnlistedVolume(restarted(), "Bound")).toContain("lists 0 volumes")
  expect(withUnlistedVolume(new Outcomes(), "Released")).toContain("lists 0 volumes")
})

it("a Node may list a volume that is not attached only if a user has written that", () => {
  const node = objectOf("Node", "one", {}, { annotations: { [managedByController]: "true" } })
  const volumesAttached = [{ name: "kubernetes.io/csi/d^h", devicePath: "" }]
  const listedBy = (writer) =>
    new Outcomes()
      .put(1, "nodes", node)
      .writtenBy("external/kubectl")
      .put(2, "nodes", { ...node, status: { volumesAttached } })
      .writtenBy(writer)
      .check("attach-detach.volumes-attached-converges")
  expect(listedBy("external/kubectl")).toBe("foreign-write")
  expect(listedBy("kube-controller-manager")).toContain("lists 1 volumes")
})

it.each(["volumes-attached-converges", "converges-promptly", "converges"])(
  "a user's write releases a Node from %s only if it changes that Node's volumesAttached",
  (claim) => {
    const node = (name, status) =>
      objectOf("Node", name, { status }, { annotations: { [managedByController]: "true" } })
    const volumesAttached = [{ name: "kubernetes.io/csi/other^h", devicePath: "" }]
    const claimRef = { namespace: "default", name: "data", uid: "data" }
    const volume = objectOf("PersistentVolume", "data", { spec: { claimRef, csi, accessModes: ["ReadWriteOnce"] } })
    const bound = objectOf("PersistentVolumeClaim", "data", {
      spec: { volumeName: "data" },
      status: { phase: "Bound" }
    })
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
    const unlistedAfter = (written) =>
      new Outcomes()
        .led()
        .put(1, "nodes", node("one", {}), node("two", {}))
        .put(1, "persistentvolumes", volume)
        .put(1, "persistentvolumeclaims", bound)
        .put(1, "pods", objectOf("Pod", "web", { spec: { nodeName: "one", volumes } }))
        .put(1, "volumeattachments", objectOf("VolumeAttachment", "data", attachment))
        .put(2, "nodes", written)
        .writtenBy("external/kubectl")
        .check(`attach-detach.${claim}`, 900_000)
    expect(unlistedAfter(node("one", { volumesAttached }))).toBe("foreign-write")
    expect(unlistedAfter(node("two", { volumesAttached }))).toContain("volumesAttached")
    expect(unlistedAfter(node("one", { images: [{ names: ["web:1"] }] }))).toContain("volumesAttached")
  }
)
