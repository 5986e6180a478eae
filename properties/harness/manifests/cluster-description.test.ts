import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { build } from "#impl/cluster.ts"
import { clusterFor, readClusterDescription } from "#harness/manifests/cluster-description.ts"

const deployment = (name: string, replicas: number, spec: object) => ({
  apiVersion: "apps/v1", kind: "Deployment", metadata: { name },
  spec: { replicas, template: { spec: { containers: [{}], ...spec } } }
})
const described = (text: string) => {
  const dir = mkdtempSync(join(tmpdir(), "cluster-"))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  writeFileSync(join(dir, "c.yaml"), text)
  return clusterFor([], readClusterDescription(join(dir, "c.yaml"))).topology
}

it("gives three zones of two nodes, of which three hold all pods", () => {
  const limits = { cpu: 2, "example.com/gpu": 1 }
  const { objects, topology } = clusterFor([deployment("a", 12, { containers: [{ resources: { limits } }] }),
    deployment("malformed", 1, { containers: 1 })])
  expect(topology.workers.map(({ name }) => name).join(" ")).toBe("node-a1 node-a2 node-b1 node-b2 node-c1 node-c2")
  expect(topology.workers[0]!.capacity).toEqual({ cpu: "16", memory: "16Gi", pods: "110", "example.com/gpu": "8" })
  expect(objects.map(({ metadata }) => metadata.name)).toEqual(["standard"])
})
it("adds the labels and StorageClasses that the manifests ask for, and says so", () => {
  const { notes, topology } = clusterFor([
    deployment("a", 1, { nodeSelector: { pool: "a" } }), deployment("b", 1, { nodeSelector: { pool: "b" } }),
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "c" }, spec: { storageClassName: "fast" } }])
  expect(topology.workers.map(({ labels }) => labels?.["pool"]).join("")).toBe("ababab")
  expect(notes).toEqual(["Kubernetes 1.36", "pool=a", "pool=b", "StorageClass fast"]
    .map((text) => expect.stringContaining(text)))
})
it("registers the nodes of a description with their labels and taints", () => {
  const topology = described(`nodes:\n- { name: gpu, count: 1, maxCount: 3, cpu: 8,
    labels: { node.kubernetes.io/instance-type: big }, taints: [{ key: gpu, effect: NoSchedule }] }`)
  expect(topology.cloud.groups).toMatchObject([{ size_min: 1, size_max: 3 }])
  let node: unknown
  const { world } = build({ seed: 1, topology, listen: ({ event }) => {
    if (event.type === "object.updated" && event.resource === "nodes") node = event.object
  } })
  world.start()
  world.run(15_000)
  expect(node).toMatchObject({ metadata: { name: "gpu", labels: { "node.kubernetes.io/instance-type": "big" } },
    spec: { taints: [{ key: "gpu" }] }, status: { allocatable: { cpu: "8" } } })
})
it("reads the output of kubectl get nodes", () => {
  const taints = [{ key: "a", effect: "NoSchedule" }, { key: "node.kubernetes.io/not-ready", effect: "NoExecute" }]
  const node = { apiVersion: "v1", kind: "Node", spec: { taints }, status: { allocatable: { cpu: "2", memory: "1Gi" } },
    metadata: { name: "n.internal", labels: { "topology.kubernetes.io/zone": "z" } } }
  expect(described(JSON.stringify({ kind: "List", items: [node] })).workers)
    .toMatchObject([{ name: "n.internal", zone: "z", capacity: { cpu: "2", memory: "1Gi" }, taints: [{ key: "a" }] }])
})
it.each([
  ["zones: 2\nnode: 3", "c.yaml:2: node is unknown; the fields are zones, nodes"],
  ["nodes:\n- count: 1\n  memory: 4GB", 'c.yaml:3: nodes[0].memory: expected a quantity such as 4, 500m or 16Gi'],
  ["", "has no cluster description"]
])("refuses %j", (text, message) => expect(() => described(text)).toThrow(message))

it("gives a node the host name that a local volume asks for", () => {
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["attic"] }]
  const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "a" },
    spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } } }
  expect(clusterFor([volume]).topology.workers.map(({ name }) => name)).toContain("attic")
})

const gpu = { containers: [{ resources: { limits: { "example.com/gpu": 1 } } }] }
const inEast = { nodeSelector: { "topology.kubernetes.io/zone": "east" } }
const onFast = { volumes: [{ ephemeral: { volumeClaimTemplate: { spec: { storageClassName: "fast" } } } }] }
it.each([
  ["example.com/gpu", gpu, { nodes: [{ resources: { "example.com/gpu": 1 } }] }],
  ["pool=a", { nodeSelector: { pool: "a" } }, { nodes: [{ labels: { pool: "a" } }] }],
  ["zone=east", inEast, { zones: ["east"] }],
  ["StorageClass/fast", onFast, { provides: ["StorageClass/fast"] }]
])("warns that it supplies %s, unless the description has it", (text, spec, description) => {
  const objects = [deployment("a", 1, spec), deployment("b", 1, { nodeSelector: { "kubernetes.io/os": "linux" } })]
  expect(clusterFor(objects).warnings)
    .toMatchObject([{ subject: "Deployment a", message: expect.stringContaining(text) }])
  expect(clusterFor(objects, description).warnings).toEqual([])
})
