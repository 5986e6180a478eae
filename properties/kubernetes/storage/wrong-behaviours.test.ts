/** For each case that a check of volumes leaves out: that case, and the nearest wrong behaviour, which must fail. */
import { describe, expect, it } from "vitest"
import {
  bindCompleted,
  boundByController,
  driver,
  noProvisioner,
  provisionedBy,
  selectedNode
} from "#model/objects/volume-constants.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { manager, objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const hour_ms = 3_600_000
const accessModes = ["ReadWriteOnce"]
const claimOf = (spec = {}, metadata = {}, phase = "Pending") => {
  const request = { accessModes, storageClassName: "fast", resources: { requests: { storage: "2Gi" } } }
  return objectOf("PersistentVolumeClaim", "data", { spec: { ...request, ...spec }, status: { phase } }, metadata)
}
const volumeOf = (spec = {}, metadata = {}, phase = "Available") => {
  const offer = { accessModes, storageClassName: "fast", capacity: { storage: "2Gi" } }
  const csi = { driver, volumeHandle: "disk" }
  return objectOf("PersistentVolume", "disk", { spec: { ...offer, csi, ...spec }, status: { phase } }, metadata)
}
const classOf = (provisioner, volumeBindingMode) =>
  objectOf("StorageClass", "fast", { provisioner, volumeBindingMode }, { namespace: undefined })
const podOf = (spec = {}, phase = "Pending") => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
  const defaults = { containers: [{ name: "main", resources: {} }], schedulerName: "default-scheduler", volumes }
  return objectOf("Pod", "web", { spec: { ...defaults, ...spec }, status: { phase } })
}
const nodeOf = (labels = {}) => {
  const status = {
    conditions: [{ type: "Ready", status: "True" }],
    allocatable: { cpu: "4", memory: "4Gi", pods: "9" }
  }
  return objectOf("Node", "a", { status }, { labels })
}
const claimRef = { name: "data", namespace: "default", uid: "data" }

describe.each([
  ["persistent-volume.immediate-claim-bound", "Immediate", "expected Bound"],
  ["storage.pod-with-claims-runs", "WaitForFirstConsumer", "it is Pending"]
])("%s", (id, mode, message) => {
  const pending = (provisioner, spec = {}, isRecording = false) =>
    new Outcomes({ isRecording })
      .led()
      .put(0, "nodes", nodeOf())
      .put(0, "storageclasses", classOf(provisioner, mode))
      .put(0, "persistentvolumeclaims", claimOf(spec))
      .put(0, "pods", podOf())
      .check(id, hour_ms)
  const withAttributes = { volumeAttributesClassName: "gold" }

  it("expects a volume from the simulated driver, unless the claim's VolumeAttributesClass is missing", () => {
    expect(pending(driver)).toContain(message)
    expect(pending(driver, withAttributes)).toBe("untested")
  })

  it("expects a volume from another provisioner only in a recording", () => {
    expect(pending("example.com/other")).toBe("untested")
    expect(pending("example.com/other", {}, true)).toContain(message)
  })

  it("expects none from a class without a provisioner", () => {
    expect([pending(noProvisioner), pending(noProvisioner, {}, true)]).toEqual(["untested", "untested"])
  })
})

it("a pod whose class has no provisioner must still get a volume that is available", () => {
  const outcomes = new Outcomes()
    .put(0, "nodes", nodeOf())
    .put(0, "storageclasses", classOf(noProvisioner, "WaitForFirstConsumer"))
    .put(0, "persistentvolumes", volumeOf())
    .put(0, "persistentvolumeclaims", claimOf())
    .put(0, "pods", podOf())
  expect(outcomes.check("storage.pod-with-claims-runs", hour_ms)).toContain("it is Pending")
})

it.each([
  ["topology.kubernetes.io/region", "topology.kubernetes.io/region"],
  ["failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"]
])("a pod whose volume has the label %s must run only if a node has that value in %s", (ofVolume, ofNode) => {
  const onNodeIn = (place) =>
    new Outcomes()
      .put(0, "nodes", nodeOf({ [ofNode]: place }))
      .put(0, "persistentvolumes", volumeOf({ claimRef }, { labels: { [ofVolume]: "east" } }, "Bound"))
      .put(0, "persistentvolumeclaims", claimOf({ volumeName: "disk" }, {}, "Bound"))
      .put(0, "pods", podOf())
      .check("storage.pod-with-claims-runs", hour_ms)
  expect(onNodeIn("west")).toBe("untested")
  expect(onNodeIn("east")).toContain("it is Pending")
})

describe("a released volume", () => {
  const id = "storage.released-volume-deleted"
  const released = (spec = {}, metadata = {}) =>
    volumeOf({ claimRef, persistentVolumeReclaimPolicy: "Delete", ...spec }, metadata, "Released")

  it("may stay if it has another driver, unless the simulated one has provisioned it", () => {
    const stays = (volume) => new Outcomes().put(0, "persistentvolumes", volume).check(id, hour_ms)
    const csi = { driver: "example.com/other", volumeHandle: "disk" }
    expect(stays(released({ csi }))).toBe("untested")
    expect(stays(released({ csi }, { annotations: { [provisionedBy]: driver } }))).toContain("still Released")
    expect(stays(released())).toContain("still Released")
  })

  it("may stay only while the pod of its claim runs on its node", () => {
    const withPod = (pod) =>
      new Outcomes()
        .put(0, "persistentvolumeclaims", claimOf({ volumeName: "disk" }, {}, "Bound"))
        .put(0, "pods", pod)
        .event(0, "storage/array", { type: "volume.attached", node: "a" }, "disk")
        .drop(10_000, "persistentvolumeclaims", claimOf())
        .put(10_000, "persistentvolumes", released())
        .check(id, hour_ms)
    expect(withPod(podOf({ nodeName: "a" }, "Running"))).toBe("attached-for-pod")
    expect(withPod(podOf({ nodeName: "a" }, "Succeeded"))).toContain("still Released")
    expect(withPod(podOf({ nodeName: "b" }, "Running"))).toContain("still Released")
  })
})

it("a claim that is marked as bound may get a volume that is too small only if it names that volume", () => {
  const small = { capacity: { storage: "1Gi" } }
  const boundTo = (claim) =>
    new Outcomes()
      .put(0, "persistentvolumeclaims", claim)
      .put(0, "persistentvolumes", volumeOf(small))
      .put(1, "persistentvolumes", volumeOf({ ...small, claimRef }, { annotations: { [boundByController]: "yes" } }))
      .check("persistent-volume.chosen-volume-meets-request")
  const marked = { annotations: { [bindCompleted]: "yes" } }
  expect(boundTo(claimOf({ volumeName: "disk" }, marked))).toBe("untested")
  expect(boundTo(claimOf({ volumeName: "disk" }))).toContain("lacks the size")
  expect(boundTo(claimOf({ volumeName: "other" }, marked))).toContain("lacks the size")
})

describe("the selected node of a claim", () => {
  const selecting = (node) => claimOf({}, { annotations: { [selectedNode]: node } })
  const withClaim = () => new Outcomes().put(0, "nodes", nodeOf()).put(0, "persistentvolumeclaims", claimOf())

  it("may be one without a pod only if a user has set it", () => {
    const setBy = (writer) =>
      withClaim()
        .put(1, "persistentvolumeclaims", selecting("a"))
        .writtenBy(writer)
        .check("scheduler.delayed-binding-follows-pod")
    expect(setBy("kubectl")).toBe("untested")
    expect(setBy("kube-scheduler")).toContain("none of its pods was placed there")
  })

  it("ends the scheduler's wait only if it has been removed", () => {
    const givenUpAfter = (...claims) =>
      withClaim()
        .put(0, "pods", podOf())
        .event(60_000, "scheduler/0", { type: "podBinding.began", node: "a" }, "web")
        .put(61_000, "persistentvolumeclaims", ...claims)
        .event(62_000, "scheduler/0", { type: "podBinding.failed", node: "a", reason: "NotBound" }, "web")
        .check("scheduler.waits-for-volume-binding")
    expect(givenUpAfter(selecting("a"), claimOf())).toBe("volumes-changed")
    expectNearMiss("volumes-changed", givenUpAfter(selecting("a"))).toContain("stopped waiting")
    expect(givenUpAfter(selecting("b"), claimOf(), selecting("a"))).toContain("stopped waiting")
  })
})

it("a claim may stay Pending only if the volume that it names is missing, taken or too small", () => {
  const beside = (...volumes) =>
    new Outcomes()
      .led()
      .put(0, "storageclasses", classOf(driver, "Immediate"))
      .put(0, "persistentvolumes", ...volumes)
      .put(0, "persistentvolumeclaims", claimOf({ volumeName: "disk" }))
      .check("persistent-volume.immediate-claim-bound", hour_ms)
  const small = { capacity: { storage: "1Gi" } }
  expect(beside()).toBe("unusable-volume")
  expect(beside(volumeOf(small))).toBe("unusable-volume")
  expect(beside(volumeOf({ claimRef: { ...claimRef, uid: "earlier" } }))).toBe("unusable-volume")
  expectNearMiss("unusable-volume", beside(volumeOf())).toContain("expected Bound")
  // The binder does not compare a claim with a volume that is reserved for it.
  expectNearMiss("unusable-volume", beside(volumeOf({ ...small, claimRef }))).toContain("expected Bound")
})

it("a claim may be bound before its first pod only if the binder had not observed its class", () => {
  const resource = "storageclasses"
  const classRevision = 3
  const boundWithClassesAt = (resourceVersion) =>
    new Outcomes()
      .led()
      .put(0, resource, classOf(noProvisioner, "WaitForFirstConsumer"))
      .event(1, manager, { type: "reflector.listed", resource, resourceVersion }, resource)
      .put(2, "persistentvolumes", volumeOf())
      .put(2, "persistentvolumeclaims", claimOf())
      .write(3, "update", "persistentvolumes", volumeOf({ claimRef }))
      .check("persistent-volume.delayed-binding-waits-for-pod")
  expect(boundWithClassesAt(classRevision - 1)).toBe("class-not-observed")
  expectNearMiss("class-not-observed", boundWithClassesAt(classRevision)).toContain("before any pod used it")
})

it("a claim may lack its finalizer only in a cluster that has never started a driver", () => {
  const afterDriver = (...types) => {
    const outcomes = new Outcomes().led()
    for (const type of types) outcomes.event(0, "machine/cp-0", { type, process: "csi-driver/0" })
    return outcomes.put(1_000, "persistentvolumeclaims", claimOf()).check("volume-protection.claim-handled-promptly")
  }
  const violation = "lacks kubernetes.io/pvc-protection"
  expect(afterDriver()).toBe("no-storage")
  expectNearMiss("no-storage", afterDriver("process.started")).toContain(violation)
  expectNearMiss("no-storage", afterDriver("process.started", "process.stopped")).toContain(violation)
})

it("a pod may get no machine only if its claim would keep it from every node", () => {
  const capacity = { cpu: "4", memory: "4Gi", pods: "9" }
  const cloud = { groups: [{ name: "pool", zone: "a", capacity, size_min: 0, size_max: 1 }], quota: 1 }
  const pendingWith = (mode, ...claims) =>
    new Outcomes({ limits: { cloud } })
      .led()
      .put(0, "storageclasses", classOf(driver, mode))
      .put(0, "persistentvolumeclaims", ...claims)
      .put(0, "pods", podOf())
      .check("node-group.pending-pod-gets-machine", hour_ms)
  const terminating = claimOf({}, { deletionTimestamp: "2026-01-01T00:00:00Z" })
  const violation = "would fit on a machine of pool"
  expect(pendingWith("WaitForFirstConsumer")).toBe("claim-unusable")
  expect(pendingWith("WaitForFirstConsumer", terminating)).toBe("claim-unusable")
  expect(pendingWith("Immediate", claimOf())).toBe("claim-unusable")
  expectNearMiss("claim-unusable", pendingWith("WaitForFirstConsumer", claimOf())).toContain(violation)
  expectNearMiss("claim-unusable", pendingWith("Immediate", claimOf({}, {}, "Bound"))).toContain(violation)
})

it("a mounted volume may be detached from a healthy Node only if that is a new Node which has not reported it", () => {
  const node = (uid, volumesInUse) => objectOf("Node", "a", { status: { ...nodeOf().status, volumesInUse } }, { uid })
  const inUse = [`kubernetes.io/csi/${driver}^disk`]
  const detachedFrom = (current) =>
    new Outcomes()
      .put(0, "nodes", node("old", inUse))
      .event(0, "storage/array", { type: "volume.mounted", node: "a", podUid: "web", volume: "data" }, "disk")
      .put(1_000, "nodes", current)
      .event(2_000, "storage/array", { type: "volume.detached", node: "a" }, "disk")
      .check("storage.force-detach-justified")
  expect(detachedFrom(node("new", []))).toBe("recreated-object")
  expectNearMiss("recreated-object", detachedFrom(node("new", inUse))).toContain("from healthy node a")
  expectNearMiss("recreated-object", detachedFrom(node("old", []))).toContain("from healthy node a")
})
