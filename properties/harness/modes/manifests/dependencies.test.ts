import { describe, expect, it } from "vitest"
import { replicaRange } from "#harness/manifests/application/replica-range.ts"
import { applicationOf, found, object, play, policy, service, workload } from "#properties/testing/applications.ts"

const text = (part) => expect.stringContaining(part)
const settle = { type: "settle" }
const db = [workload("db"), service("db")]
const needing = (name, need, options = {}) => workload(name, { settings: { "ready-needs": need }, ...options })
const migrating = (name, need) =>
  workload(name, {
    settings: { "start-needs.migrate": need },
    pod: { initContainers: [{ name: "migrate", image: "m" }] }
  })
const members = (name, need, podManagementPolicy = "Parallel") =>
  needing(name, need, { kind: "StatefulSet", spec: { replicas: 3, podManagementPolicy } })
const budget = (name, minAvailable) =>
  object("policy/v1", "PodDisruptionBudget", name, { minAvailable, selector: { matchLabels: { app: name } } })

describe("a container that needs a Service", () => {
  it("lacks it without DNS, egress, the port or an endpoint", () => {
    const toDb = { to: [{ podSelector: { matchLabels: { app: "db" } } }] }
    const toDns = { to: [{ namespaceSelector: {} }], ports: [{ port: 53, protocol: "UDP" }] }
    const limited = (name, ...egress) => [needing(name, "db"), policy(name, { egress })]
    const outcome = play([
      ...db,
      ...limited("good", toDb, toDns),
      ...limited("dns", toDb),
      ...limited("egress", toDns),
      migrating("port", "db:5432"),
      needing("cycle", "cycle"),
      service("cycle"),
      needing("unprobed", "db.other", { container: { readinessProbe: undefined } })
    ])
    expect(found(outcome, "app.needs-met")).toEqual({
      "Deployment dns": text("no egress to DNS"),
      "Deployment egress": text("no egress to port 8080"),
      "Deployment port": text("no such TCP port"),
      "Deployment cycle": text("no ready endpoint"),
      "Deployment unprobed": text("Service other/db does not exist")
    })
    expect(Object.keys(found(outcome, "app.pod-ready"))).toHaveLength(4)
  })

  it("waits for it, and is killed only by a liveness probe that checks readiness", () => {
    const probed = (name, path) =>
      needing(name, "db", { container: { livenessProbe: { httpGet: { port: 8080, path } } } })
    const restarted = new Set()
    const record = ({ event }) => event.type === "container.started" && event.attempt > 0 && restarted.add(event.name)
    const objects = [
      workload("db", { settings: { startup: "40s" } }),
      service("db"),
      migrating("web", "db"),
      probed("deep", "/"),
      probed("shallow", "/live")
    ]
    expect(play(objects, [], { checksCluster: true }, { record }).violations).toEqual([])
    expect([...restarted]).toEqual(["deep"])
  })

  it("is refused if the need is malformed", () => {
    expect(() => applicationOf([needing("web", "http://db")])).toThrow("plimsoll/ready-needs: expected SERVICE")
  })
})

describe("a quorum", () => {
  it("never forms with OrderedReady, or through a Service that hides unready pods", () => {
    const outcome = play([
      members("ordered", "quorum", "OrderedReady"),
      members("hidden", "quorum@hidden"),
      service("hidden", { clusterIP: "None" }),
      members("good", "quorum@good"),
      service("good", { clusterIP: "None", publishNotReadyAddresses: true })
    ])
    expect(found(outcome, "app.pod-ready")).toEqual({
      "StatefulSet ordered": text("1 of 3 members"),
      "StatefulSet hidden": text("publishNotReadyAddresses")
    })
  })

  it("is lost in a drain without a budget", () => {
    const fewest = (...objects) =>
      ["node-a1", "node-a2"]
        .map(
          (node) =>
            play([members("raft", "quorum"), ...objects], [{ type: "drain", node }, settle]).replicas[0][1].fewest
        )
        .sort()
    expect(fewest()).toEqual([0, 2])
    expect(fewest(budget("raft", 2))).toEqual([2, 2])
  })
})

const apart = { labelSelector: { matchLabels: { app: "web" } }, topologyKey: "kubernetes.io/hostname" }
const claim = object("v1", "PersistentVolumeClaim", "data", { accessModes: ["ReadWriteOnce"] })

it.each([
  ["nothing", {}, [], [1, Infinity]],
  ["a quorum", { settings: { "start-needs": "quorum" } }, [], [2, 2]],
  ["a budget", {}, [budget("web", 2)], [2, Infinity]],
  ["a host port", { container: { ports: [{ containerPort: 80, hostPort: 80 }] } }, [], [1, 2]],
  [
    "anti-affinity",
    { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } } } },
    [],
    [1, 2]
  ],
  ["a claim", { pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } }, [claim], [1, 2]],
  [
    "a quota",
    { container: { resources: { limits: { cpu: "100m" } } } },
    [object("v1", "ResourceQuota", "q", { hard: { cpu: "300m", pods: 9 } })],
    [1, 3]
  ]
])("generated scaling is limited by %s", (_, options, others, [least, most]) => {
  const web = workload("web", { ...options, spec: { replicas: 2 } })
  expect(replicaRange(web, applicationOf([web, ...others]))).toEqual({ least, most })
})
