/** A pod that bypasses the scheduler exempts the pods that were unschedulable at that time. */
import { expect, it } from "vitest"
import { bindCompleted } from "#model/objects/volume-constants.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties, "scheduler.wakes-when-claims-available")
const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
const attempt: ReadonlyArray<Given> = [[1, "scheduler/0", { type: "scheduling.began", uid: "u", revision: 7 }],
  [1, "scheduler/0", { type: "schedulingQueue.returned" }, "u", "unschedulable"]]
const passesBy: ReadonlyArray<Given> = [
  [1, "users", { type: "operation.invoked", operation: { type: "pods.bind" } }],
  [1, "scheduler/0", { type: "schedulerCache.confirmed", node: "n", requests: { pods: 1 } }, "other"]]

const sleepsWith = (more: (commits: Commits) => ReadonlyArray<Given>, lines: ReadonlyArray<Given>) => {
  const commits = new Commits()
  return broken(property, [
    commits.put(0, "nodes", nodeOf("n", "True", {}, { allocatable: { pods: "9", cpu: "0", memory: "0" } })),
    [0, "scheduler/0", { type: "schedulerNode.changed", revision: commits.revision,
      allocatable: { pods: 9, cpu: 0, memory: 0 }, unschedulable: false, taints: [], labels: {} }, "n"],
    commits.put(0, "storageclasses", { ...nodeOf("class"), kind: "StorageClass" }),
    commits.put(0, "persistentvolumes", { ...nodeOf("v"), kind: "PersistentVolume" }),
    commits.put(0, "persistentvolumeclaims", { kind: "PersistentVolumeClaim", status: { phase: "Bound" },
      metadata: { name: "data", namespace: "default", uid: "c", annotations: { [bindCompleted]: "yes" } },
      spec: { volumeName: "v", accessModes: ["ReadWriteMany"] } }),
    commits.put(0, "pods", podOf("p", "u", spec)),
    commits.put(0, "pods", podOf("other", "other", { ...spec, nodeName: "n" })),
    ...more(commits),
    ...["persistentvolumeclaims", "persistentvolumes", "csinodes"].map((resource): Given =>
      [0, "scheduler/0", { type: "reflector.listed", resourceVersion: commits.revision }, resource]),
    ...lines, [10_000, "harness", { type: "phase.began", phase: "core" }]])
}
const sleepsOn = (...lines: ReadonlyArray<Given>): string | undefined => sleepsWith(() => [], lines)

it("a pod may stay unschedulable if the CSINode of the feasible node was deleted, but not of another", () => {
  const afterDeletionOf = (name: string) => {
    const csiNode = { ...nodeOf(name), metadata: { name, uid: "csi" }, kind: "CSINode", spec: { drivers: [] } }
    return sleepsWith((commits) => [commits.put(0, "csinodes", csiNode), commits.drop(0, "csinodes", csiNode)], attempt)
  }
  expect(afterDeletionOf("n")).toBeUndefined()
  expect(afterDeletionOf("other")).toContain("its claims are usable on n")
})

it("a pod may stay unschedulable if another bypassed the scheduler after its attempt, but not before", () => {
  expect(sleepsOn(...attempt, ...passesBy)).toBeUndefined()
  expect(sleepsOn(...passesBy, ...attempt)).toContain("its claims are usable on n")
})

it("only a scheduler's own preemption lets it leave a pod unschedulable", () => {
  const preempts = (actor: string): Given => [1, actor, { type: "preemption.began" }, "u"]
  expect(sleepsOn(preempts("scheduler/0"), ...attempt)).toBeUndefined()
  expect(sleepsOn(preempts("scheduler/1"), ...attempt)).toContain("its claims are usable on n")
})
