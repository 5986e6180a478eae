import { describe, expect, it } from "vitest"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

const cluster = () => new ExternalScheduler()
const web = { labelSelector: { matchLabels: { app: "web" } }, topologyKey: "zone" }
const required = (side) => ({ affinity: { [side]: { requiredDuringSchedulingIgnoredDuringExecution: [web] } } })
const spread = { topologySpreadConstraints: [{ ...web, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] }
const port = { ports: [{ hostPort: 80 }] }
const uses = (claimName) => ({ volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] })
const inZoneB = {
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: ["b"] }] }] }
}
const size = { storage: "1Gi" }

const volumeOf = (name, spec = {}, labels = undefined) => {
  const fields = { accessModes: ["ReadWriteOnce"], capacity: size, csi: { driver: "d" }, ...spec }
  return objectOf("PersistentVolume", name, { spec: fields }, { labels })
}
const claimOf = (name, spec = {}, annotations = {}) => {
  const fields = { accessModes: ["ReadWriteOnce"], resources: { requests: size }, ...spec }
  return objectOf("PersistentVolumeClaim", name, { spec: fields }, { annotations })
}
const withClaim = (trace, name, volume = volumeOf(name), spec = {}) =>
  trace
    .put("persistentvolumes", volume)
    .put(
      "persistentvolumeclaims",
      claimOf(name, { volumeName: name, ...spec }, { "pv.kubernetes.io/bind-completed": "yes" })
    )
const withLimit = (trace, name) =>
  trace.put("csinodes", objectOf("Node", name, { spec: { drivers: [{ name: "d", allocatable: { count: 1 } }] } }))

/** In each cluster, the pod p is allowed on node b and not on node a. */
const filters = [
  ["cordon-respected", "is unschedulable", () => cluster().node("a", { unschedulable: true }).pod("p")],
  [
    "taints-respected",
    "not tolerate",
    () =>
      cluster()
        .node("a", { taints: [{ key: "k", effect: "NoExecute" }] })
        .pod("p")
  ],
  ["node-affinity-respected", "nodeSelector", () => cluster().pod("p", { nodeSelector: { zone: "b" } })],
  ["no-overcommit", "5000 cpu of 4000", () => cluster().pod("q", { cpu: 4, nodeName: "a" }).pod("p")],
  [
    "no-overcommit",
    "4500 cpu of 4000",
    () =>
      cluster()
        .pod("q", { resources: { requests: { cpu: "3500m" } }, nodeName: "a" })
        .pod("p")
  ],
  ["bound-node-feasible", "5000 cpu of 4000", () => cluster().pod("q", { cpu: 4, nodeName: "a" }).pod("p")],
  [
    "host-ports-respected",
    "Pod default/q uses",
    () =>
      cluster()
        .pod("q", { ...port, nodeName: "a" })
        .pod("p", port)
  ],
  [
    "pod-affinity-respected",
    "affinity rules",
    () => cluster().pod("q", { nodeName: "b" }).pod("p", required("podAffinity"))
  ],
  [
    "pod-anti-affinity-respected",
    "pod anti-affinity",
    () => cluster().pod("q", { nodeName: "a" }).pod("p", required("podAntiAffinity"))
  ],
  [
    "pod-anti-affinity-respected",
    "existing pods",
    () =>
      cluster()
        .pod("q", { ...required("podAntiAffinity"), nodeName: "a" })
        .pod("p")
  ],
  ["topology-spread-respected", "topology spread", () => cluster().pod("q", { nodeName: "a" }).pod("p", spread)],
  [
    "volume-affinity-respected",
    "node affinity",
    () => withClaim(cluster(), "c", volumeOf("c", { nodeAffinity: inZoneB })).pod("p", uses("c"))
  ],
  [
    "volume-affinity-respected",
    "not in the zone",
    () => withClaim(cluster(), "c", volumeOf("c", {}, { "topology.kubernetes.io/zone": "b" })).pod("p", uses("c"))
  ],
  [
    "volume-limits-respected",
    "2 volumes of d",
    () =>
      withLimit(withLimit(withClaim(withClaim(cluster(), "c"), "d"), "a"), "b")
        .pod("q", { ...uses("d"), nodeName: "a" })
        .pod("p", uses("c"))
  ]
]

describe.each(filters)("scheduler.%s (%s)", (claim, message, given) => {
  it("holds for an allowed node", () => expect(given().wait().bind("p", "b").check(claim)).toBe("held"))
  it("fails for an excluded one", () => expect(given().wait().bind("p", "a").check(claim)).toContain(message))
  it("allows a view that lacks the latest changes", () => {
    const isOfPodAlone = ["node-affinity-respected", "volume-affinity-respected"].includes(claim)
    expect(given().bind("p", "a").check(claim) === "held").toBe(!isOfPodAlone)
  })
})

it("a node must have existed recently", () => {
  expect(cluster().pod("p").bind("p", "a").check("bound-node-exists")).toBe("held")
  expect(cluster().pod("p").bind("p", "c").check("bound-node-exists")).toContain("does not exist")
})

it("a scheduler must count its own bindings at once, unless it was restarted", () => {
  const first = () => cluster().pod("q", { cpu: 4 }).pod("p").bind("q", "a")
  expect(first().bind("p", "a").check("no-overcommit")).toContain("5000 cpu")
  expect(first().event("world", { type: "operator.started" }).bind("p", "a").check("no-overcommit")).toBe("held")
})

it("a scheduler that knows a pod knows the pods that were committed well before it", () => {
  const outcome = (wait_ms) =>
    cluster().pod("q", { cpu: 4, nodeName: "a" }).wait(wait_ms).pod("p").bind("p", "a").check("no-overcommit")
  expect(outcome(100)).toBe("held")
  expect(outcome(500)).toContain("5000 cpu")
})

it("a host port that a second holder has given up is a known defect", () => {
  const shared = () =>
    cluster()
      .pod("q", { ...port, nodeName: "a" })
      .pod("r", { ...port, nodeName: "a" })
  const outcome = (trace) => trace.pod("p", port).wait().bind("p", "a").check("host-ports-respected")
  expect(outcome(shared().remove("r"))).toBe("host-port-forgotten")
  expectNearMiss("host-port-forgotten", outcome(shared())).toContain("uses one of its host ports")
})

describe("concurrent bindings of spread pods", () => {
  const outcome = (nodes) => {
    const trace = cluster()
    for (const index of nodes.keys()) trace.pod(`p${index}`, spread)
    for (const [index, node] of nodes.entries()) trace.bind(`p${index}`, node)
    return trace.check("topology-spread-respected")
  }
  it.each(["abab", "aabb", "aab"])("may commit in the order %s", (nodes) => expect(outcome([...nodes])).toBe("held"))
  it.each(["aa", "aaab", "baaa"])("have no valid order for %s", (nodes) => {
    expect(outcome([...nodes])).toContain("topology spread")
  })
  it("are exempt only if a failed binding may have been counted", () => {
    const skewed = (trace) => trace.bind("p", "a").check("topology-spread-respected")
    const beside = (other) => cluster().pod("q", { nodeName: "a" }).pod("p", spread).pod("r", other).wait()
    expect(skewed(beside(spread).failToBind("r"))).toBe("pods-in-flight")
    expectNearMiss("pods-in-flight", skewed(beside(spread))).toContain("topology spread")
    expectNearMiss("pods-in-flight", skewed(beside({ app: "db" }).failToBind("r"))).toContain("topology spread")
  })
})

describe("a pod whose binding is slow", () => {
  const stall = { type: "request.fail", verb: "create", resource: "pods/binding", outcome: "stall" }
  const outcome = (cause, secondNode) => {
    const fault = { ...cause, id: 1, process: "external/scheduler", duration_ms: 5_000 }
    const trace = cluster().pod("p", { cpu: 3 }).event("world", { type: "fault.injected", fault })
    trace.bindSlowly("p", "a", () => trace.wait(2_000).pod("q", { cpu: 3 }).bind("q", secondNode).wait(2_000))
    return trace.check("no-overcommit")
  }
  it("keeps its place", () => {
    expect(outcome(stall, "a")).toContain("6000 cpu of 4000")
    expect(outcome(stall, "b")).toBe("held")
  })
  it("may lose it if the scheduler may have given up on the request", () => {
    expect(outcome({ type: "process.pause" }, "a")).toBe("held")
  })
})

it("a pod is bound after its claims", () => {
  const outcome = (trace) => trace.pod("p", uses("c")).wait().bind("p", "a").check("claims-bound-first")
  expect(outcome(withClaim(cluster(), "c"))).toBe("held")
  expect(outcome(cluster().put("persistentvolumeclaims", claimOf("c")))).toContain("is not bound")
})

it("a ReadWriteOncePod claim has one pod", () => {
  const exclusive = () => withClaim(cluster(), "c", volumeOf("c"), { accessModes: ["ReadWriteOncePod"] })
  const outcome = (trace) => trace.pod("p", uses("c")).wait().bind("p", "a").check("read-write-once-pod-respected")
  expect(outcome(exclusive())).toBe("held")
  expect(outcome(exclusive().pod("q", { ...uses("c"), nodeName: "b" }))).toContain("pod q uses")
})

describe("a claim that waits for a pod of zone a", () => {
  const waiting = (volume = volumeOf("v")) =>
    cluster()
      .put("storageclasses", objectOf("Node", "late"))
      .put("persistentvolumes", volume)
      .put("persistentvolumeclaims", claimOf("c", { storageClassName: "late" }))
      .pod("p", { ...uses("c"), nodeSelector: { zone: "a" } })
      .wait()
  it.each([
    ["a", "held"],
    ["b", "got the selected node b"]
  ])("gets the node %s: %s", (node, outcome) => {
    const claim = claimOf("c", { storageClassName: "late" }, { "volume.kubernetes.io/selected-node": node })
    expect(waiting().write("persistentvolumeclaims", claim).check("selected-node-usable")).toContain(outcome)
  })
  it.each([
    [{}, "held"],
    [{ capacity: { storage: "1Mi" } }, "does not match"],
    [{ nodeAffinity: inZoneB }, "reaches the volume"]
  ])("gets a volume with %j: %s", (fields, outcome) => {
    const spec = { storageClassName: "late", ...fields }
    const given = volumeOf("v", { ...spec, claimRef: { namespace: "default", name: "c" } })
    expect(waiting(volumeOf("v", spec)).write("persistentvolumes", given).check("chosen-volume-usable")).toContain(
      outcome
    )
  })
})

describe("a pod is reported as unschedulable", () => {
  const oneFree = () => cluster().pod("q", { cpu: 4, nodeName: "a" }).pod("p", { cpu: 3 }).pod("r", { cpu: 3 }).wait()
  const outcome = (trace) => trace.check("unschedulable-only-if-no-node-fits")
  it("wrongly if a node is free", () => expect(outcome(oneFree().reject("p"))).toContain("fits on b"))
  it("rightly if the node is taken, even by a binding that is sent later", () => {
    expect(outcome(oneFree().bind("r", "b").reject("p"))).toBe("held")
    expect(outcome(oneFree().reject("p").bind("r", "b"))).toBe("held")
  })
  it("wrongly if the scheduler must have known that the pod is terminating", () => {
    const terminating = () => cluster().pod("p", { cpu: 5 }).wait().preempt("p", { marks: false })
    expect(outcome(terminating().reject("p"))).toBe("held")
    expect(outcome(terminating().wait().reject("p"))).toContain("does not wait for this scheduler")
  })
  it("wrongly if the node is taken much later", () => {
    expect(outcome(oneFree().reject("p").wait().bind("r", "b"))).toContain("fits on b")
  })
})

it("the scores profile wants the emptier node", () => {
  const outcome = (node) =>
    cluster().pod("q", { cpu: 2, nodeName: "a" }).pod("p").wait().bind("p", node).check("best-node-chosen")
  expect(outcome("b")).toBe("held")
  expect(outcome("a")).toMatch(/was bound to a with the score \d+, but b has/)
})

describe("a namespaceSelector", () => {
  const beside = (trace, side, operator) => {
    const term = { ...web, namespaceSelector: { matchExpressions: [{ key: "team", operator, values: ["a"] }] } }
    const affinity = { [side]: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
    return trace.pod("q", { nodeName: "a" }).pod("p", { affinity, app: "db" }).wait()
  }
  const ofTeam = (team) => cluster().namespace({ team })
  const apart = (trace) => trace.bind("p", "a").check("pod-anti-affinity-respected")
  const near = (trace) => trace.bind("p", "a").check("pod-affinity-respected")

  it("selects by the labels in some view of the scheduler", () => {
    expect(apart(beside(ofTeam("a"), "podAntiAffinity", "In"))).toContain("anti-affinity rules")
    expect(apart(beside(ofTeam("b"), "podAntiAffinity", "In"))).toBe("held")
    expect(apart(beside(ofTeam("b"), "podAntiAffinity", "In").namespace({ team: "a" }))).toBe("held")
    expectNearMiss("namespace-selector", near(beside(ofTeam("b"), "podAffinity", "In"))).toContain("affinity rules")
  })

  it("is exempt only without the Namespace, or for the known defect", () => {
    expect(near(beside(cluster(), "podAffinity", "In"))).toBe("namespace-selector")
    expect(near(beside(ofTeam("a"), "podAffinity", "NotIn"))).toBe("excluded-namespace-selected")
    const far = beside(ofTeam("b"), "podAffinity", "NotIn").bind("p", "b")
    expectNearMiss("excluded-namespace-selected", far.check("pod-affinity-respected")).toContain("affinity rules")
  })
})

describe("storage capacity", () => {
  const ofCluster = (kind, name, fields) => objectOf(kind, name, fields, { namespace: undefined })
  const claim = (annotations) => claimOf("data", { storageClassName: "fast" }, annotations)
  const withPool = (capacity) =>
    cluster()
      .put("csidrivers", ofCluster("CSIDriver", "d", { spec: { storageCapacity: true } }))
      .put(
        "storageclasses",
        ofCluster("StorageClass", "fast", { provisioner: "d", volumeBindingMode: "WaitForFirstConsumer" })
      )
      .put(
        "csistoragecapacities",
        objectOf("CSIStorageCapacity", "pool", { storageClassName: "fast", nodeTopology: {}, capacity })
      )
      .put("persistentvolumeclaims", claim({}))
      .pod("p", uses("data"))
      .wait()

  it("must suffice on the selected node", () => {
    const selected = (trace) =>
      trace
        .write("persistentvolumeclaims", claim({ "volume.kubernetes.io/selected-node": "a" }))
        .check("selected-node-usable")
    expect(selected(withPool("1Gi"))).toBe("held")
    expect(selected(withPool("1023Mi"))).toContain("storage capacity")
  })

  it("lets a pod go unreported only while its volume may be provisioned", () => {
    const unreported = (trace, wait_ms) => trace.wait(wait_ms).node("c").checkAtRest("pending-pod-reported")
    const selected = () =>
      withPool("1Gi").write("persistentvolumeclaims", claim({ "volume.kubernetes.io/selected-node": "a" }))
    expect(unreported(selected(), 300_000)).toBeUndefined()
    expect(unreported(selected(), 700_000)).toContain("PodScheduled")
    expect(unreported(withPool("1Gi"), 300_000)).toContain("PodScheduled")
  })

  it("justifies a rejection only if it is too small", () => {
    const rejected = (trace) => trace.reject("p").check("unschedulable-only-if-no-node-fits")
    expect(rejected(withPool("1023Mi"))).toBe("held")
    expect(rejected(withPool("1Gi"))).toContain("fitsNowhere")
  })
})
