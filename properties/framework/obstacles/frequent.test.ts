/** The obstacles that campaigns meet most often, each beside the nearest history that it does not cover. */
import { describe, expect, it } from "vitest"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const main = { name: "main", image: "web:1" }
const ready = { conditions: [{ type: "Ready", status: "True" }] }
const onReadyNode = () =>
  new Outcomes()
    .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
    .put(0, "nodes", objectOf("Node", "one", { status: ready }))
const podWith = (spec = {}, status = {}, meta = {}) =>
  objectOf("Pod", "web", { spec: { nodeName: "one", containers: [main], ...spec }, status }, meta)

describe("a bound pod may stay Pending", () => {
  const violation = "Pod default/web"
  const pending = (spec, status = {}, start = onReadyNode()) =>
    start
      .put(0, "pods", podWith(spec, { phase: "Pending", ...status }))
      .check("scheduler.scheduled-pod-runs", 3_600_000)
  const afterInit = (fields, status) =>
    pending(
      { initContainers: [{ name: "init", image: "job:1", ...fields }] },
      { initContainerStatuses: [{ name: "init", lastState: {}, ...status }] }
    )

  it("only until its init container has succeeded", () => {
    const exitedWith = (exitCode) => afterInit({}, { state: { terminated: { exitCode } } })
    expect(exitedWith(1)).toBe("held-up-by-container")
    expectNearMiss("held-up-by-container", exitedWith(0)).toContain(violation)
  })
  it("only until its sidecar has started", () => {
    const withSidecar = (started) => afterInit({ restartPolicy: "Always" }, { started, state: { running: {} } })
    expect(withSidecar(false)).toBe("held-up-by-container")
    expectNearMiss("held-up-by-container", withSidecar(true)).toContain(violation)
  })
  it("only if the missing ConfigMap is required", () => {
    const reading = (optional) =>
      pending({ containers: [{ ...main, envFrom: [{ configMapRef: { name: "absent", optional } }] }] })
    expect(reading(false)).toBe("missing-reference")
    expectNearMiss("missing-reference", reading(true)).toContain(violation)
  })
  it("only while its own machine stays faulty", () => {
    const afterPhases = (...frozenByPhase) => {
      const outcomes = onReadyNode()
      for (const frozen of frozenByPhase) outcomes.event(0, "world", { type: "phase.began", phase: "core", frozen })
      return pending({}, {}, outcomes)
    }
    expect(afterPhases(["one"])).toBe("node-stays-faulty")
    expectNearMiss("node-stays-faulty", afterPhases(["other"])).toContain(violation)
    expectNearMiss("node-stays-faulty", afterPhases(["one"], [])).toContain(violation)
  })
})

it("a terminating pod may stay only until its last finalizer is removed", () => {
  const terminating = (...finalizers) =>
    podWith({}, {}, { deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 30, finalizers })
  const keeping = (...finalizers) =>
    onReadyNode()
      .put(0, "pods", terminating("example.com/a", "example.com/b"))
      .put(60_000, "pods", terminating(...finalizers))
      .check("kubelet.terminating-pod-removed", 3_600_000)
  expect(keeping("example.com/b")).toBe("finalizer")
  expectNearMiss("finalizer", keeping()).toContain("expected it to be removed")
})

it("a pod may stay without a node only until its last scheduling gate is removed", () => {
  const keeping = (...schedulingGates) =>
    new ExternalScheduler()
      .pod("p", { schedulingGates: [{ name: "a" }, { name: "b" }] })
      .wait()
      .pod("p", { schedulingGates })
      .check("feasible-pod-scheduled")
  expect(keeping({ name: "b" })).toBe("scheduling-gate")
  expectNearMiss("scheduling-gate", keeping()).toContain("has no node")
})

describe("a ReplicaSet may lack its pod", () => {
  const violation = "ReplicaSet default/web"
  const labels = { app: "web" }
  const beside = (resource, object, podSpec = {}) => {
    const template = { metadata: { labels }, spec: { containers: [main], ...podSpec } }
    const spec = { replicas: 1, selector: { matchLabels: labels }, template }
    return new Outcomes({ resources: [resource] })
      .led()
      .put(0, resource, object)
      .put(0, "replicasets", objectOf("ReplicaSet", "web", { spec }))
      .check("replica-set.desired-count-reached", 3_600_000)
  }
  const underQuota = (hard, used, meta) =>
    beside("resourcequotas", objectOf("ResourceQuota", "all", { spec: { hard }, status: { hard, used } }, meta))

  it("only if the quota of pods in its own namespace is used up", () => {
    expect(underQuota({ pods: "2" }, { pods: "2" })).toBe("resource-quota")
    expectNearMiss("resource-quota", underQuota({ pods: "2" }, { pods: "1" })).toContain(violation)
    expectNearMiss("resource-quota", underQuota({ pods: "2" }, { pods: "2" }, { namespace: "b" })).toContain(violation)
  })
  it.each(["configmaps", "count/configmaps", "replicationcontrollers", "resourcequotas", "secrets", "services"])(
    "under a quota of CPU, but not of %s",
    (name) => {
      expect(underQuota({ cpu: "2" }, { cpu: "2" })).toBe("resource-quota")
      expectNearMiss("resource-quota", underQuota({ [name]: "2" }, { [name]: "2" })).toContain(violation)
    }
  )
  it("only under a LimitRange that can forbid a pod", () => {
    const limitedBy = (bound) =>
      beside("limitranges", objectOf("LimitRange", "all", { spec: { limits: [{ [bound]: { cpu: "1" } }] } }))
    expect(limitedBy("max")).toBe("limit-range")
    expectNearMiss("limit-range", limitedBy("defaultRequest")).toContain(violation)
  })
  it("only if its own PriorityClass is missing", () => {
    const high = objectOf("PriorityClass", "high", { value: 1 }, { namespace: undefined })
    const naming = (priorityClassName) => beside("priorityclasses", high, { priorityClassName })
    expect(naming("higher")).toBe("missing-priority-class")
    expectNearMiss("missing-priority-class", naming("high")).toContain(violation)
  })
  it("only if Pod Security enforces a level in its own namespace", () => {
    const labelled = (name, mode, level) => {
      const security = { [`pod-security.kubernetes.io/${mode}`]: level }
      return beside("namespaces", objectOf("Namespace", name, {}, { labels: security }))
    }
    expect(labelled("default", "enforce", "restricted")).toBe("admission")
    expectNearMiss("admission", labelled("default", "enforce", "privileged")).toContain(violation)
    expectNearMiss("admission", labelled("default", "warn", "restricted")).toContain(violation)
    expectNearMiss("admission", labelled("other", "enforce", "restricted")).toContain(violation)
  })
  it("only if a webhook can get the requests of its controller", () => {
    const withWebhookFor = (group, resource = "*") => {
      const webhooks = [{ name: "policy", rules: [{ apiGroups: [group], operations: ["*"], resources: [resource] }] }]
      const configuration = objectOf("ValidatingWebhookConfiguration", "all", { webhooks }, { namespace: undefined })
      return beside("validatingwebhookconfigurations", configuration)
    }
    expect(withWebhookFor("")).toBe("admission")
    expect(withWebhookFor("*")).toBe("admission")
    expectNearMiss("admission", withWebhookFor("cert-manager.io")).toContain(violation)
    expect(withWebhookFor("", "pods")).toBe("admission")
    expect(withWebhookFor("apps", "replicasets/status")).toBe("admission")
    expectNearMiss("admission", withWebhookFor("", "services")).toContain(violation)
    expectNearMiss("admission", withWebhookFor("*", "ingresses")).toContain(violation)
  })
  it("only if an admission policy is bound", () => {
    const policy = objectOf("ValidatingAdmissionPolicy", "all", {}, { namespace: undefined })
    const binding = { ...policy, kind: "ValidatingAdmissionPolicyBinding", spec: { policyName: "all" } }
    expect(beside("validatingadmissionpolicybindings", binding)).toBe("admission")
    expectNearMiss("admission", beside("validatingadmissionpolicies", policy)).toContain(violation)
  })
  it("only if the API server would add a key to a selector that has it already", () => {
    const spreading = (matchLabels, ...matchLabelKeys) => {
      const topologySpreadConstraints = [{ topologyKey: "zone", labelSelector: { matchLabels }, matchLabelKeys }]
      return beside("nodes", objectOf("Node", "one"), { topologySpreadConstraints })
    }
    expect(spreading({ app: "web" }, "app")).toBe("invalid-template")
    expectNearMiss("invalid-template", spreading({ tier: "front" }, "app")).toContain(violation)
    // The pod has no label with this key, so the API server adds nothing.
    expectNearMiss("invalid-template", spreading({ tier: "front" }, "tier")).toContain(violation)
  })
})
