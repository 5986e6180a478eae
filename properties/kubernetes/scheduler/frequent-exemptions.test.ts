/** The scheduler's exemptions that campaigns apply most often, each beside the nearest history that it rejects. */
import { describe, expect, it } from "vitest"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { bindCompleted, boundByController } from "#model/objects/volume-constants.ts"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const scheduler = "scheduler/0"
const podWith = (spec = {}, meta = {}) =>
  objectOf("Pod", "web", { spec: { containers: [], ...spec }, status: { phase: "Pending" } }, meta)

it("a pod may be requeued without a cause only once it is gone", () => {
  const terminating = podWith({}, { deletionTimestamp: "2026-01-01T00:00:00Z" })
  const returned = { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["NodeResourcesFit"] }
  const deleted = () => new Outcomes().put(0, "pods", podWith(), terminating)
  const requeued = (outcomes) =>
    outcomes.event(2, scheduler, { ...returned, woken: true }, "web").check("scheduler.wake-up-justified")
  expect(requeued(deleted().drop(1, "pods", terminating))).toBe("pod-deleted")
  expectNearMiss("pod-deleted", requeued(deleted())).toContain("no event could help it")
})

it("a pod may be bound long after one of lower priority only if a failed write hides its own attempt", () => {
  const afterFailureOf = (name) =>
    new ExternalScheduler()
      .pod("low")
      .pod("high", { priority: 10 })
      .pod("other")
      .wait()
      .failToBind(name)
      .bind("low", "a")
      .wait()
      .bind("high", "a")
      .check("higher-priority-first")
  expect(afterFailureOf("high")).toBe("attempt-uncertain")
  expectNearMiss("attempt-uncertain", afterFailureOf("other")).toContain("ms after low")
})

it("a failed binding may be repeated at once only while a binding of a deleted namesake can be open", () => {
  const afterRemovalOf = (name, wait_ms) =>
    new ExternalScheduler()
      .pod(name)
      .remove(name)
      .pod("p")
      .wait(wait_ms)
      .failToBind("p")
      .bind("p", "a")
      .check("failed-binding-backs-off")
  expect(afterRemovalOf("p", 0)).toBe("recreated-pod")
  expectNearMiss("recreated-pod", afterRemovalOf("q", 0)).toContain("after it had failed")
  expectNearMiss("recreated-pod", afterRemovalOf("p", bindTimeout_ms)).toContain("after it had failed")
})

it("a pod may be bound outside the zone of its volume's label only if the volume was unbound", () => {
  const inZone = (zone) => ({ labels: { "topology.kubernetes.io/zone": zone } })
  const claim = objectOf("PersistentVolumeClaim", "data", { spec: { volumeName: "disk" } })
  const binding = { type: "request.sent", verb: "create", resource: "pods", subresource: "binding", key: "default/web" }
  const boundWith = (annotations) =>
    new Outcomes()
      .put(0, "nodes", objectOf("Node", "one", {}, inZone("a")))
      .put(0, "persistentvolumes", objectOf("PersistentVolume", "disk", {}, { ...inZone("b"), annotations }))
      .put(0, "persistentvolumeclaims", claim)
      .put(0, "pods", podWith({ volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }))
      .event(1, scheduler, { type: "podBinding.began", node: "one" }, "web")
      .event(1, scheduler, binding, "1.1")
      .check("scheduler.volume-topology-respected")
  expect(boundWith({ [boundByController]: "yes" })).toBe("zone-only-in-label")
  expectNearMiss("zone-only-in-label", boundWith({})).toContain("its volumes are in b")
})

describe("a cycle of the simulated scheduler", () => {
  const allocatable = { pods: 10, cpu: 4_000, memory: 2 ** 33 }
  const nodeWith = (name, images = []) =>
    objectOf("Node", name, { status: { allocatable: { pods: "10", cpu: "4", memory: "8Gi" }, images } })
  const cached = (outcomes, name, revision) => {
    const node = { revision, allocatable, unschedulable: false, taints: [], labels: {} }
    return outcomes.event(0, scheduler, { type: "schedulerNode.changed", ...node }, name)
  }
  const observed = (outcomes, resource, resourceVersion) =>
    outcomes.event(1, scheduler, { type: "reflector.listed", resource, resourceVersion }, resource)
  const placed = (outcomes, revision, nodes) =>
    outcomes
      .event(2, scheduler, { type: "scheduling.began", pod: "default/web", uid: "web", revision })
      .event(2, scheduler, { type: "scheduling.placed", uid: "web", node: "a", evaluated: nodes, feasible: nodes })

  it("may choose the node without the pod's image only until it has observed the other node's image", () => {
    const image = { names: ["web:1"], sizeBytes: 2 ** 30 }
    const withNodesAt = (revision) => {
      const outcomes = new Outcomes()
        .put(0, "nodes", nodeWith("a"), nodeWith("b"), nodeWith("b", [image]))
        .put(0, "pods", podWith({ containers: [{ name: "main", image: "web:1" }] }))
      observed(cached(cached(outcomes, "a", 3), "b", 4), "nodes", revision)
      return placed(outcomes, 6, 2).check("scheduler.highest-score-chosen")
    }
    expect(withNodesAt(4)).toBe("images-uncertain")
    expectNearMiss("images-uncertain", withNodesAt(5)).toContain("chose a with score")
  })

  it("may exceed a driver's limit of volumes unchecked only if another driver of the pod has a limit too", () => {
    const drivers = ["disks", "files"]
    const withLimits = (counts) => {
      const limits = Object.entries(counts).map(([name, count]) => ({ name, allocatable: { count } }))
      const outcomes = new Outcomes()
        .put(0, "nodes", nodeWith("a"))
        .put(0, "csinodes", objectOf("CSINode", "a", { spec: { drivers: limits } }, { namespace: undefined }))
      for (const name of drivers) {
        const annotations = { [bindCompleted]: "yes" }
        const bound = { spec: { volumeName: name, accessModes: [] }, status: { phase: "Bound" } }
        outcomes
          .put(0, "persistentvolumes", objectOf("PersistentVolume", name, { spec: { csi: { driver: name } } }))
          .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", name, bound, { annotations }))
      }
      const volumes = drivers.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }))
      cached(outcomes.put(0, "pods", podWith({ volumes })), "a", 3)
      for (const resource of ["csinodes", "persistentvolumes", "persistentvolumeclaims"])
        observed(outcomes, resource, 9)
      return placed(outcomes, 9, 1).check("scheduler.filter-results-correct")
    }
    const violation = "expected a filter to reject that node"
    expect(withLimits({ disks: 1 })).toBe("held")
    expect(withLimits({ disks: 0, files: 1 })).toBe("claims-uncertain")
    expectNearMiss("claims-uncertain", withLimits({ disks: 0 })).toContain(violation)
    expectNearMiss("claims-uncertain", withLimits({ disks: 0, unused: 1 })).toContain(violation)
  })
})
