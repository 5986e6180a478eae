/** For cases that the checks of the cluster allow: that case, and the nearest wrong behaviour, which must fail. */
import { describe, expect, it } from "vitest"
import { manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

describe("the revision label of a pod", () => {
  const revision = "controller-revision-hash"
  const podOf = (owner, labels) =>
    objectOf("Pod", "agent", {}, { ...ownedBy(owner, "agent"), labels: { app: "a", [revision]: "1", ...labels } })
  const patched = (id, owner, labels, actor = manager) => {
    const request = { type: "request.sent", verb: "patch", resource: "pods", key: "default/agent" }
    return new Outcomes()
      .put(0, "pods", podOf(owner))
      .event(0, "api-server/0", { type: "write.requested", resource: "leases" }, "1/1")
      .event(1, actor, request, "1.1")
      .put(1, "pods", podOf(owner, labels))
      .event(2, actor, { type: "request.answered", code: 200, uid: "agent", revision: 4 }, "1.1")
      .check(id)
  }

  it("is the only label that the controller manager may change, and only for a DaemonSet", () => {
    const id = "cluster.user-fields-preserved"
    expect(patched(id, "DaemonSet", { [revision]: "2" })).toBe("held")
    expect(patched(id, "DaemonSet", { [revision]: "2", app: "b" })).toContain("changed the label app")
    expect(patched(id, "StatefulSet", { [revision]: "2" })).toContain(`changed the label ${revision}`)
    expect(patched(id, "DaemonSet", { [revision]: "2" }, "kubelet/a")).toContain(`changed the label ${revision}`)
  })

  it("is the only label that may be patched without a precondition", () => {
    const id = "cluster.writes-use-observed-version"
    expect(patched(id, "DaemonSet", { [revision]: "2" })).toMatch(/^unconditional/)
    expect(patched(id, "DaemonSet", { [revision]: "2", app: "b" })).toContain("without a precondition")
    expect(patched(id, "StatefulSet", { [revision]: "2" })).toContain("without a precondition")
  })
})

it("a server may lower a quota's usage for a client's patch of that quota, but not while it admits a pod", () => {
  const quota = (pods) => objectOf("ResourceQuota", "limit", { status: { hard: { pods: "5" }, used: { pods } } })
  const loweredFor = (resource) => {
    const key = "/registry/resourcequotas/default/limit"
    const id = "api-server/0#1.1"
    const outcomes = new Outcomes()
      .put(0, "resourcequotas", quota("3"))
      .event(1, "user/0", { type: "request.sent", verb: "patch", resource, key: "default/limit" }, "1.1")
      .event(1, "api-server/0", { type: "kv.invoked", kind: "put", id, key, expected: 3 })
      .put(1, "resourcequotas", quota("1"))
      .writtenFor("user/0 1.1")
      .event(2, "api-server/0", { type: "kv.returned", id, outcome: "ok", revision: 4 })
    return outcomes.check("resource-quota.admission-charges-quota")
  }
  expect(loweredFor("resourcequotas")).toBe("untested")
  expect(loweredFor("pods")).toContain("pods falls from 3 to 1")
})

it("a ReplicaSet may lack its pods only in a cluster without the ReplicaSet controller", () => {
  const set = objectOf("ReplicaSet", "web", { spec: { replicas: 1, template: { spec: {} } }, status: { replicas: 1 } })
  const without = (controller) =>
    new Outcomes({ limits: { disabled: [controller] } }).put(0, "replicasets", set).check("cluster.workloads-converge")
  expect(without("replicaset-controller")).toBe("left out")
  expect(without("deployment-controller")).toContain("expected 0")
})
