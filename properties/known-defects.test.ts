/** Each known defect is counted when it has its cause, and its symptom with another cause is a violation. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { knownDefectsIn } from "#harness/report/known-defects.ts"
import { container, create, podSpecWith, workload } from "#harness/generate/sessions/steps.ts"
import { judging } from "#harness/options/checks.ts"
import { Run } from "#harness/run.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { eventually } from "#properties/framework/property.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { smallRun } from "#properties/testing/small-run.ts"
import { checkRun, manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const templateOf = (image: string) => ({ metadata: { labels: {} }, spec: { containers: [{ name: "main", image }] } })
const selector = { matchLabels: { app: "web" } }
const rolling = { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }
const deployment = (replicas: number, image: string, strategy: object = rolling, paused = false) =>
  objectOf("Deployment", "web", { spec: { replicas, strategy, paused, selector, template: templateOf(image) } })
const set = (image: string, replicas: number, desired?: number, availableReplicas = replicas) =>
  objectOf("ReplicaSet", image, { spec: { replicas, template: templateOf(image) }, status: { availableReplicas } },
    { ...ownedBy("Deployment", "web"), creationTimestamp: image, labels: selector.matchLabels,
      annotations: desired === undefined ? {} : {
      "deployment.kubernetes.io/desired-replicas": `${desired}`,
      "deployment.kubernetes.io/max-replicas": `${desired}` } })

it("a defect that leaves work undone also breaks its component's check at quiescence", () => {
  const unlisted = knownDefects.flatMap(({ breaks, name }) => {
    const late = properties.filter(({ id, work }) => work !== undefined && breaks.includes(id))
    return properties
      .filter(({ id, kind, specified }) => kind === "eventually" && !breaks.includes(id)
        && late.some((other) => other.specified === specified))
      .map(({ id }) => `${name} ${id}`)
  })
  expect(unlisted).toEqual([])
})

it("a defect names its components if the simulator lacks it, a release has fixed it, or only a case shows it", () => {
  const isWrong = ({ breaks, components = [], fixedIn, isSimulated }) =>
    (isSimulated && fixedIn === undefined && !breaks.every((id) => id.startsWith("case."))) === components.length > 0
  expect(knownDefects.filter(isWrong)).toEqual([])
})

describe("a Deployment that is stuck in scaling", () => {
  const id = "deployment.rollout-advances"
  const after = (strategy: object, ...sets: ReadonlyArray<ReturnType<typeof set>>) =>
    new Outcomes().put(0, "deployments", deployment(2, "b", strategy)).put(0, "replicasets", ...sets).check(id)
  it("is known only if scaling has nothing to change", () => {
    expect(after(rolling, set("b", 0, 3), set("a", 2, 3))).toBe("stuck-in-scaling")
    expect(after({ type: "Recreate" }, set("b", 1, 3), set("a", 2, 3))).toBe("stuck-in-scaling")
    expect(after(rolling, set("b", 0, 3), set("a", 3, 3))).toContain("has not scaled a")
    expect(after(rolling, set("b", 0, 2), set("a", 2, 2))).toContain("has not scaled a")
  })
  it("occurs in the simulator, after an adoption", () => {
    const create = (replicas: number, image: string) => ({ type: "deployment.create", name: "shop", replicas,
      template: templateOf(image).spec, strategy: { type: "Recreate" } })
    expect(checkRun(id, [create(1, "missing/web:1"),
      { type: "deployment.pause", name: "shop", paused: true },
      { type: "deployment.imitate", name: "shop", replicas: 3 },
      { type: "deployment.delete", name: "shop", policy: "Orphan" }, create(4, "web:2")])).toBe("stuck-in-scaling")
  })
})

it("exceeding maxUnavailable is known only if an old ReplicaSet counted more pods than it requests", () => {
  const withAvailable = (available: number) => new Outcomes().put(0, "deployments", deployment(4, "c"))
    .put(0, "replicasets", set("a", 1, 4, 0), set("b", 3, 4, available), set("c", 0, 4))
    .write(20_000, "update", "replicasets", set("b", 2, 4, available))
    .check("deployment.max-unavailable-respected")
  expect(withAvailable(4)).toBe("stale-available-count")
  expectNearMiss("stale-available-count", withAvailable(3)).toContain("expected at least 3")
})

it("exceeding maxSurge is known for the guessed share of a ReplicaSet without size annotations", () => {
  const web = { ...deployment(3, "b", rolling, true), status: { replicas: 1 } }
  const scaledTo = (size: number, desired?: number) => new Outcomes().put(0, "deployments", web)
    .put(0, "replicasets", set("a", 2, desired), set("b", 3, 3))
    .write(20_000, "update", "replicasets", set("a", size, 3)).check("deployment.max-surge-respected")
  expect(scaledTo(6)).toBe("guessed-share")
  for (const other of [scaledTo(5), scaledTo(6, 3)]) expect(other).toContain("expected at most 3")
})

it("exceeding maxSurge is known for the proportional size of shares that exceed the whole, and for no other", () => {
  const scaledTo = (size: number) => new Outcomes().put(0, "deployments", deployment(3, "b", rolling, true))
    .put(0, "replicasets", set("a", 2, 3), set("b", 2, 3), set("c", 1, 1))
    .write(20_000, "update", "replicasets", set("c", size, 3)).check("deployment.max-surge-respected")
  expect(scaledTo(3)).toBe("guessed-share")
  for (const size of [2, 4]) expect(scaledTo(size)).toContain("expected at most 3")
})

describe("a Job with an interim condition that does not finish", () => {
  const stuck = (outcomes: Outcomes, spec: object, status: object, code?: number) => {
    outcomes.put(1_000, "jobs", objectOf("Job", "batch", { spec: { completions: 1, ...spec }, status }))
    if (code !== undefined) {
      outcomes.event(2_000, manager,
        { type: "request.sent", verb: "update", resource: "jobs", subresource: "status", key: "default/batch" })
        .event(2_000, manager, { type: "request.answered", code })
    }
    return outcomes.check("job.converges")
  }
  it("is known if it is suspended only when the API server rejects its status", () => {
    const status = { conditions: [{ type: "FailureTarget", status: "True" }] }
    const after = (code?: number) => stuck(new Outcomes(), { suspend: true }, status, code)
    expect(after(422)).toBe("suspended-job-cannot-finish")
    for (const code of [undefined, 409]) {
      expectNearMiss("suspended-job-cannot-finish", after(code)).toContain("neither Complete nor Failed")
    }
  })
  it("is known after a clock jump only when the API server rejects its status", () => {
    const status = { startTime: "2030-01-01T00:00:00Z", conditions: [{ type: "SuccessCriteriaMet", status: "True" }] }
    const jumped = () => new Outcomes().event(0, "machine/cp-0", { type: "machine.clockJumped" })
    expect(stuck(jumped(), {}, status, 422)).toBe("completion-before-start")
    expectNearMiss("completion-before-start", stuck(jumped(), {}, status)).toContain("neither Complete nor Failed")
    expect(stuck(new Outcomes(), {}, status, 422)).toContain("neither Complete nor Failed")
  })
})

it("a Job that reports no active pods is known only in a recording, soon after a pod has failed", () => {
  const startTime = "2026-01-01T00:00:00Z"
  const labels = { job: "batch" }
  const spec = { parallelism: 2, backoffLimit: 6, selector: { matchLabels: labels }, template: { spec: {} } }
  const job = (active: number) => objectOf("Job", "batch", { spec, status: { active, failed: 1, startTime } })
  const pod = (phase: string) => objectOf("Pod", phase, { status: { phase } }, { labels, ...ownedBy("Job", "batch") })
  const reported = (at_ms: number, isRecording: boolean) => new Outcomes({ isRecording }).put(0, "jobs", job(1))
    .put(0, "pods", pod("Running"), pod("Failed")).put(at_ms, "jobs", job(0)).check("job.status-matches-recent-pods")
  expect(reported(20_000, true)).toBe("no-active-pods-in-backoff")
  expect(reported(2_000_000, true)).toContain("active, ready and terminating")
  expect(reported(20_000, false)).toContain("active, ready and terminating")
})

it("a near miss of no-active-pods-in-backoff: the Job has an outcome, or its status is only late", () => {
  const labels = { job: "batch" }
  const spec = { parallelism: 3, backoffLimit: 6, selector: { matchLabels: labels }, template: { spec: {} } }
  const job = (status) =>
    objectOf("Job", "batch", { spec, status: { failed: 1, startTime: "2026-01-01T00:00:00Z", ...status } })
  const pod = (phase) => objectOf("Pod", phase, { status: { phase } }, { labels, ...ownedBy("Job", "batch") })
  const inBackOff = (status) => new Outcomes({ isRecording: true }).put(0, "jobs", job(status))
    .put(0, "pods", pod("Running"), pod("Failed"))
  const reported = (conditions) =>
    inBackOff({ active: 1 }).put(20_000, "jobs", job({ conditions })).check("job.status-matches-recent-pods")
  expect(reported([])).toBe("no-active-pods-in-backoff")
  const failing = [{ type: "FailureTarget", status: "True" }]
  expectNearMiss("no-active-pods-in-backoff", reported(failing)).toContain("active, ready and terminating")
  const late = (active) => inBackOff({ active }).checkUntilEnd("job.status-updated-promptly", 300_000)
  expect(late(0)).toBe("no-active-pods-in-backoff")
  expectNearMiss("no-active-pods-in-backoff", late(2)).toContain("status.active")
})

it("a near miss of taint-not-synced: the DaemonSet has changed since the taint", () => {
  const status = { observedGeneration: 1, desiredNumberScheduled: 1, currentNumberScheduled: 1 }
  const tainted = (at_ms: number, isRecording: boolean) => {
    const outcomes = new Outcomes({ isRecording }).put(0, "nodes", objectOf("Node", "one"))
      .put(0, "pods", objectOf("Pod", "agent-1", { spec: { nodeName: "one" } }, ownedBy("DaemonSet", "agent")))
      .put(1_000, "nodes", objectOf("Node", "one", { spec: { taints: [{ key: "busy", effect: "NoSchedule" }] } }))
    const agent = objectOf("DaemonSet", "agent", { spec: { template: { spec: {} } }, status })
    return outcomes.put(at_ms, "daemonsets", agent).check("daemon-set.converges")
  }
  expect(tainted(1_000, true)).toBe("taint-not-synced")
  expectNearMiss("taint-not-synced", tainted(60_000, true)).toContain("desiredNumberScheduled 1, expected 0")
  expect(tainted(60_000, false)).toContain("desiredNumberScheduled 1, expected 0")
})

it("a condition without a status is known only in a recording, if an unschedulable pod had the name before", () => {
  const pod = (uid: string, ...conditions: ReadonlyArray<object>) =>
    objectOf("Pod", "web", { status: { conditions } }, { uid })
  const after = (old: object, isRecording: boolean) => new Outcomes({ isRecording }).put(0, "pods", old)
    .drop(1_000, "pods", old).put(1_000, "pods", pod("new"))
    .put(2_000, "pods", pod("new", { type: "PodScheduled", status: "" }))
    .check("node-lifecycle.pod-condition-status-valid")
  const unschedulable = pod("old", { type: "PodScheduled", status: "False" })
  expect(after(unschedulable, true)).toBe("patch-hits-namesake")
  expectNearMiss("patch-hits-namesake", after(pod("old"), true)).toContain("expected True, False or Unknown")
  expect(after(unschedulable, false)).toContain("expected True, False or Unknown")
})

it("a stuck rollback is known only if the pod got its revision before the correction", () => {
  const db = (updateRevision: string) => objectOf("StatefulSet", "db", { status: { updateRevision,
    observedGeneration: 1 }, spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } })
  const pod = objectOf("Pod", "db-0", { status: { phase: "Pending" } },
    { ...ownedBy("StatefulSet", "db"), labels: { "controller-revision-hash": "bad" } })
  const [id, start] = ["stateful-set.outdated-pod-replaced", () => new Outcomes().put(0, "statefulsets", db("bad"))]
  expect(start().put(0, "pods", pod).put(20_000, "statefulsets", db("good")).check(id)).toBe("stuck-rollback")
  expectNearMiss("stuck-rollback", start().put(20_000, "statefulsets", db("good")).put(60_000, "pods", pod).check(id))
    .toContain("instead of replacing it with revision good")
})

it("a running pod that stays Pending is known only while its container's postStart hook has not returned", () => {
  const lifecycle = { postStart: { exec: { command: ["get", "/"] } } }
  const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
  const pending = (containerID?: string) => new Outcomes().put(0, "pods", objectOf("Pod", "web", {
    spec: { nodeName: "one", containers: [{ name: "main", lifecycle }] },
    status: { phase: "Pending", containerStatuses: [{ name: "main", containerID }] } }))
    .event(0, "container-runtime/one",
      { type: "container.created", ...identity, program: { kind: "server", hangAfter_ms: 0 } }, "c1")
    .event(0, "container-runtime/one", { type: "container.started", ...identity }, "c1")
    .check("kubelet.running-status-converges")
  expect(pending()).toBe("blocked-by-post-start-hook")
  expectNearMiss("blocked-by-post-start-hook", pending("c1")).toContain("has phase Pending")
})

it("a removed pod's container is known to run only while its postStart hook may not return", () => {
  const lifecycle = { postStart: { exec: { command: ["get", "/"] } } }
  const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
  const spec = { nodeName: "one", containers: [{ name: "main", lifecycle }] }
  const pod = objectOf("Pod", "web", { spec, status: {} })
  const removed = (program) => new Outcomes().put(0, "pods", pod)
    .event(0, "container-runtime/one", { type: "container.created", ...identity, program }, "c1")
    .event(0, "container-runtime/one", { type: "container.started", ...identity }, "c1")
    .drop(1_000, "pods", pod).check("kubelet.no-orphaned-containers")
  expect(removed({ kind: "server", hangAfter_ms: 0 })).toBe("blocked-by-post-start-hook")
  expect(removed({ kind: "server" })).toContain("does not exist in the API")
})

it("another container blocks a postStart hook only if it has the hook's port and hangs", () => {
  const lifecycle = { postStart: { httpGet: { path: "/", port: 8080 } } }
  const pendingBeside = (other, main = { ports: [8080] }) => {
    const outcomes = new Outcomes().put(0, "pods", objectOf("Pod", "web", {
      spec: { nodeName: "one", containers: [{ name: "other" }, { name: "main", lifecycle }] },
      status: { phase: "Pending" } }))
    for (const [name, program] of [["other", other], ["main", main]]) {
      const identity = { podUid: "web", namespace: "default", pod: "web", name }
      const created = { type: "container.created", ...identity, program: { kind: "server", ...program } }
      outcomes.event(0, "container-runtime/one", created, name)
      outcomes.event(0, "container-runtime/one", { type: "container.started", ...identity }, name)
    }
    return outcomes.check("kubelet.running-status-converges")
  }
  expect(pendingBeside({ ports: [8080], hangAfter_ms: 0 })).toBe("blocked-by-post-start-hook")
  expect(pendingBeside({ ports: [8080] })).toContain("has phase Pending")
  expect(pendingBeside({ ports: [8080] }, { ports: [81] })).toContain("has phase Pending")
  expect(pendingBeside({ ports: [8080] }, { ports: [81], hangAfter_ms: 0 })).toContain("has phase Pending")
  expect(pendingBeside({ ports: [81], hangAfter_ms: 0 })).toContain("has phase Pending")
})

it("a headless label is known only if the Service has been headless", () => {
  const service = (clusterIP: string) => objectOf("Service", "web", { spec: { clusterIP, selector: {} } })
  const labels = { "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
    "service.kubernetes.io/headless": "" }
  const from = (clusterIP: string) => new Outcomes().put(0, "services", service(clusterIP), service("10.0.0.1"))
    .put(0, "endpointslices", objectOf("EndpointSlice", "web-1", {}, { ...ownedBy("Service", "web"), labels }))
    .check("endpoint-slice.visible-to-proxies")
  expect(from("None")).toBe("stale-headless-label")
  expectNearMiss("stale-headless-label", from("10.0.0.1")).toContain("is not headless")
})

it("a Service without an EndpointSlice is known only in a recording, if its slice was relabelled", () => {
  const slice = (name: string) => objectOf("EndpointSlice", "web-1", {}, { ...ownedBy("Service", "web"), labels: {
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io", "kubernetes.io/service-name": name } })
  const after = (first: string, isRecording: boolean) => new Outcomes({ isRecording })
    .put(0, "services", objectOf("Service", "web", { spec: { clusterIP: "10.0.0.1", selector: {} } }))
    .put(0, "endpointslices", slice(first)).put(1_000, "endpointslices", slice("other"))
    .check("endpoint-slice.converges")
  expect(after("web", true)).toBe("relabelled-slice")
  expectNearMiss("relabelled-slice", after("wrong", true)).toContain("has no EndpointSlice")
  expect(after("web", false)).toContain("has no EndpointSlice")
})

it("a deleted EndpointSlice that is not replaced is known only if the controller did not track it", () => {
  const service = (uid: string) =>
    objectOf("Service", "web", { spec: { clusterIP: "10.0.0.1", selector: {} } }, { uid })
  const slice = objectOf("EndpointSlice", "web-1", {}, { ...ownedBy("Service", "web"), labels: {
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
    "kubernetes.io/service-name": "web" } })
  const start = () => new Outcomes({ isRecording: true }).put(0, "services", service("web"))
    .put(0, "endpointslices", slice)
  const deletedAt = (at_ms) => start().drop(at_ms, "endpointslices", slice).check("endpoint-slice.converges")
  expect([deletedAt(5), deletedAt(50)]).toEqual(["slice-deletion-ignored", expect.stringContaining("no EndpointSlice")])
  const outcome = { change_ms: 0, ends: [{ resource: "endpointslices", count: 1 }], timeline: [] }
  const operation = { type: "api.session", topic: "default", steps: [], outcome }
  const endOfCase = (at_ms) => start().event(0, "user/0", { type: "operation.invoked", operation })
    .drop(at_ms, "endpointslices", slice).check("case.end-state-reached")
  expect([endOfCase(5), endOfCase(50)]).toEqual(["slice-deletion-ignored", expect.stringContaining("ends with 0")])
  const afterDeletion = (outcomes: Outcomes) =>
    outcomes.drop(2_000, "endpointslices", slice).check("endpoint-slice.converges")
  expect(afterDeletion(start().drop(1_000, "services", service("web")).put(1_000, "services", service("new"))))
    .toBe("slice-deletion-ignored")
  expect(afterDeletion(start())).toContain("has no EndpointSlice")
})

describe("rejected pods that accumulate", () => {
  const id = "cluster.rejected-pods-bounded"
  const overcommit = { type: "daemonSet.overcommit", name: "pinned", node: "worker-1" }
  it("are a violation for a DaemonSet without maxSurge", () => {
    const outcomes = new Outcomes().put(0, "daemonsets", objectOf("DaemonSet", "agent"))
    for (let i = 0; i < 6; i++) {
      outcomes.put(i, "pods", ...[{ phase: "Pending" }, { phase: "Failed", reason: "OutOfcpu" }].map((status) =>
        objectOf("Pod", `agent-${i}`, { spec: { nodeName: "node" }, status }, ownedBy("DaemonSet", "agent"))))
    }
    expectNearMiss("rejected-pods-pile-up", outcomes.check(id)).toContain("has 6 rejected pods")
    expect(checkRun(id, [overcommit])).toBe("held")
  })
  it.each([
    ["daemonsets", { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }], ["replicasets", {}]
  ])("are known for %s with %j, and a user deletes the workload", (resource, spec) => {
    const pod = podSpecWith({ nodeName: "worker-1" }, container({ resources: { requests: { cpu: "64" } } }))
    const steps = [create(resource, workload("large", spec, pod))]
    const session = { type: "api.session", id: 1, at_ms: 10_000, topic: "pod.rejected", steps } as const
    const input = { ...smallRun([]), operations: [session] }
    const run = new Run({ ...input, topology: { ...input.topology, resources: ["daemonsets"] } }, judging().options)
    while (run.step()) continue
    expect(run.result()).toMatchObject({ verdict: "held", rested: true })
    expect(Object.keys(run.cases()[id]!.exempted)).toEqual(["rejected-pods-pile-up"])
  })
  it("do not hide a liveness violation", () => {
    const pod = podSpecWith({ nodeName: "worker-1" }, container({ resources: { requests: { cpu: "64" } } }))
    const steps = [create("deployments", workload("large", {}, pod))]
    const session = { type: "api.session", id: 1, at_ms: 10_000, topic: "deployment.rejected", steps } as const
    const never = eventually("test.never", "is never true", [], () => ({ holds: () => "it is false" }))
    const run = new Run({ ...smallRun([]), operations: [session] }, { properties: [never] })
    while (run.step()) continue
    expect(run.result()).toMatchObject({ verdict: "liveness", broken: { id: "test.never" } })
    expect(run.result().counts.operations).toMatchObject({ ok: 3 })
  })
})

it("a cycle of foreground deletions is known only if the garbage collector did not complete it", () => {
  const member = (name: string, owner: string, meta: object = {}) => objectOf("ReplicaSet", name, {}, { ...meta,
    ownerReferences: [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: owner, uid: owner, blockOwnerDeletion: true }]
  })
  const waiting = { deletionTimestamp: "2026-01-01T00:00:01Z", finalizers: ["foregroundDeletion"] }
  const completedBy = (writer: string) => new Outcomes().put(0, "replicasets", member("a", "b"), member("b", "a"))
    .put(1_000, "replicasets", member("a", "b", waiting), member("b", "a", waiting)).writtenBy(writer)
    .check("garbage-collector.converges")
  expect(completedBy("kubectl")).toBe("foreground-cycle")
  expectNearMiss("foreground-cycle", completedBy("kube-controller-manager")).toContain("it has the finalizers")
})

it("a report lists the known defects among the exemptions, summed over the properties", () => {
  const counted = { premises: 9, exempted: { "stuck-in-scaling": 2, "clock-skew": 1 } }
  expect(knownDefectsIn({ one: counted, other: counted }).map(({ count, source }) => [source, count]))
    .toEqual([["kubernetes/kubernetes#138036", 4]])
})
