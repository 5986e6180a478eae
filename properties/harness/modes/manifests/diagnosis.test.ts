/** A remedy must be true: each kind of patch is applied to the manifests, and the finding must disappear. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { JsonPatch } from "effect"
import { describe, expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { inDirectory } from "#properties/testing/cases.ts"
import * as exported from "#harness/dev/exported-clusters.ts"

const labels = { app: "web" }
const labelSelector = { matchLabels: labels }
const hostKey = "kubernetes.io/hostname"
const required = (...terms) => ({ requiredDuringSchedulingIgnoredDuringExecution: terms })
const container = (name, requests = { cpu: "10m" }, more = {}) => ({
  name,
  image: "app:1",
  resources: { requests },
  ...more
})
const web = (spec, replicas = 1) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas,
    selector: labelSelector,
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    template: { metadata: { labels }, spec: { containers: [container("main")], ...spec } }
  }
})
const named = (apiVersion, kind, spec) => ({ apiVersion, kind, metadata: { name: "web" }, spec })
const budget = (spec) => named("policy/v1", "PodDisruptionBudget", { selector: labelSelector, ...spec })
const antiAffinity = { affinity: { podAntiAffinity: required({ labelSelector, topologyKey: hostKey }) } }
const spread = (more) => ({
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: hostKey, whenUnsatisfiable: "DoNotSchedule", labelSelector, ...more }
  ]
})
const restart = [{ restart: "deployment/web" }, "settle"]
const drain = [{ drain: { nodeOf: "deployment/web", background: true } }, "settle"]
const inTemplate = (field) => `spec.template.spec.${field}`

const cluster = {
  zones: ["a"],
  nodes: [
    { name: "small", count: 2, cpu: 2, memory: "4Gi" },
    {
      name: "gpu",
      count: 1,
      cpu: 2,
      memory: "4Gi",
      labels: { pool: "gpu" },
      taints: [{ key: "gpu", effect: "NoSchedule" }]
    }
  ]
}

const written = (objects, steps) => {
  const directory = newDirectory()
  const write = (name, value) => writeFileSync(join(directory, name), JSON.stringify(value))
  write("app.json", { apiVersion: "v1", kind: "List", items: objects })
  write("cluster.json", cluster)
  write("s.json", { manifests: "app.json", cluster: "cluster.json", steps })
  return directory
}

const play = async (objects, steps) => {
  const directory = written(objects, steps)
  const { stderr, stdout } = await inProcess("run", join(directory, "s.json"), "--json", "--out", directory)
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout).report
}

const patchedBy = (objects, { object: { kind, name }, remedy }) =>
  JSON.parse(JSON.stringify(objects)).map((object) =>
    object.kind === kind && object.metadata.name === name ? JsonPatch.apply(remedy.patch, object) : object
  )

it.each([
  {
    name: "the second container is too large",
    kind: "resources",
    field: inTemplate("containers[1].resources"),
    objects: [web({ containers: [container("proxy"), container("app", { cpu: "8" })] }, 3)]
  },
  {
    name: "an init container needs too much memory, on a label that no node has",
    kind: "node-selector",
    field: inTemplate("nodeSelector"),
    objects: [web({ nodeSelector: { disk: "ssd" }, initContainers: [container("init", { memory: "9Gi" })] })]
  },
  {
    name: "no node matches the affinity",
    kind: "node-affinity",
    field: inTemplate("affinity.nodeAffinity"),
    objects: [
      web({
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchExpressions: [{ key: "disk", operator: "Exists" }] }]
            }
          }
        }
      })
    ]
  },
  {
    name: "the selected node has a taint",
    kind: "taint",
    field: inTemplate("tolerations"),
    objects: [web({ nodeSelector: { pool: "gpu" } })]
  },
  {
    name: "the second container has a host port",
    kind: "host-port",
    field: inTemplate("containers[1].ports"),
    objects: [
      web({ containers: [container("a"), container("b", {}, { ports: [{ containerPort: 80, hostPort: 80 }] })] }, 3)
    ]
  },
  {
    name: "no pod matches the affinity",
    kind: "pod-affinity",
    field: inTemplate("affinity.podAffinity"),
    objects: [
      web({
        affinity: { podAffinity: required({ labelSelector: { matchLabels: { app: "db" } }, topologyKey: hostKey }) }
      })
    ]
  },
  {
    name: "there are more replicas than nodes",
    kind: "pod-anti-affinity",
    field: inTemplate("affinity.podAntiAffinity"),
    objects: [web(antiAffinity, 3)]
  },
  {
    name: "a rollout needs the node of an old pod",
    kind: "pod-anti-affinity",
    remedy: "maxUnavailable: 1",
    objects: [web(antiAffinity, 2)],
    steps: restart
  },
  {
    name: "a tainted node counts as a domain",
    kind: "topology-spread",
    remedy: "nodeTaintsPolicy: Honor",
    objects: [web(spread({}), 3)]
  },
  {
    name: "there are too few domains",
    kind: "topology-spread",
    remedy: "ScheduleAnyway",
    objects: [web(spread({ minDomains: 5 }), 3)]
  },
  {
    name: "a quota has no room for all pods",
    kind: "quota",
    field: "spec.hard",
    objects: [named("v1", "ResourceQuota", { hard: { "requests.cpu": "15m", pods: "2" } }), web({}, 3)]
  },
  {
    name: "a budget needs all replicas",
    kind: "budget-allows-none",
    field: "spec.minAvailable",
    objects: [web({}, 2), budget({ minAvailable: 2 })],
    steps: drain
  },
  {
    name: "a budget needs the only replica",
    kind: "budget-allows-none",
    remedy: "the only replica",
    objects: [web({}), budget({ minAvailable: 1 })],
    steps: drain
  }
])("$name", async ({ field, kind, objects, remedy = "", steps = ["settle"] }) => {
  const [{ diagnosis, trace }] = (await play(objects, steps)).findings
  expect(diagnosis).toMatchObject({
    cause: { kind },
    remedy: { says: expect.stringContaining(remedy), isVerified: true }
  })
  if (field !== undefined) expect(diagnosis.field).toBe(field)
  const { chain } = JSON.parse((await inProcess("show", trace, "--why", "--json")).stdout)
  const inChain = chain.find((link) => link.diagnosis !== undefined).diagnosis
  expect([inChain.cause, inChain.remedy]).toEqual([diagnosis.cause, { ...diagnosis.remedy, isVerified: undefined }])
  expect(await play(patchedBy(objects, diagnosis), steps)).toMatchObject({ verdict: "held", findings: [] })
})

it("a rollout needs a volume that the old pod has on another node", async () => {
  const claim = named("v1", "PersistentVolumeClaim", {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } }
  })
  const containers = [container("main", { cpu: "1500m" }, { volumeMounts: [{ name: "data", mountPath: "/data" }] })]
  const objects = [claim, web({ containers, volumes: [{ name: "data", persistentVolumeClaim: { claimName: "web" } }] })]
  const [{ diagnosis }] = (await play(objects, restart)).findings
  expect(diagnosis).toMatchObject({ cause: { kind: "volume-attached-elsewhere" }, field: inTemplate("volumes") })
  expect(await play(patchedBy(objects, diagnosis), restart)).toMatchObject({ verdict: "held" })
})

describe("the text", () => {
  const printed = async (objects, steps) => (await inDirectory(written(objects, steps), "run", "s.json")).stdout

  it("of check -f has a remedy with the field that it changes, and that of show --why has none", async () => {
    const { strategy: _, ...spec } = web(antiAffinity, 2).spec
    const directory = written([{ ...web(), spec }], [])
    const flags = ["--cluster", "cluster.json", "--runs", "0", "--faults", "none", "--jobs", "1", "--fail-fast"]
    const { stdout } = await inDirectory(directory, "check", "-f", "app.json", ...flags)
    expect(stdout).toMatch(/Remedy +Set maxUnavailable: 1.*\n +Change +.*spec\.strategy\.rollingUpdate\.maxUnavailable/)
    const why = await inDirectory(directory, "show", "plimsoll-out/app.rollout-finishes.ndjson", "--why")
    expect(why.stdout).toContain(inTemplate("affinity.podAntiAffinity"))
    expect(why.stdout).not.toContain("Remedy")
  })

  it("has a remedy beside the violation of another workload", async () => {
    const template = { metadata: { labels: { app: "x" } }, spec: { containers: [container("main", { cpu: "8" })] } }
    const other = { ...web(), metadata: { name: "x" }, spec: { selector: { matchLabels: { app: "x" } }, template } }
    expect(await printed([web({ nodeSelector: { disk: "ssd" } }), other], ["settle"])).toContain("Remedy")
  })

  it("of a scenario from a snapshot has a remedy for a restored object", async () => {
    const workload = [...exported.deployment("web", ["n1", "n2"]), exported.budget("web", { minAvailable: 2 })]
    const directory = newDirectory()
    exported.writtenList([exported.node("n1"), exported.node("n2"), ...workload], directory)
    const steps = [{ drain: { node: "n1", background: true } }, "settle"]
    const scenario = { manifests: "cluster.json", covers: ["all-namespaces"], steps }
    writeFileSync(join(directory, "s.json"), JSON.stringify(scenario))
    expect((await inDirectory(directory, "run", "s.json")).stdout).toMatch(/Remedy +Set maxUnavailable: 1/)
  })

  it.each([
    [
      "does not work, because no other node takes the evicted pod",
      [
        web({ nodeSelector: { pool: "gpu" }, tolerations: [{ key: "gpu", operator: "Exists" }] }, 2),
        budget({ minAvailable: 2 })
      ],
      drain
    ],
    ["cannot be played", [web({ serviceAccountName: "web", priorityClassName: "absent" })], ["settle"]]
  ])("has only the cause if the remedy %s", async (_, objects, steps) => {
    const text = await printed(objects, steps)
    expect(text).toMatch(/^ +Cause /m)
    expect(text).not.toContain("Remedy")
  })
})

it("a budget protects a pod that is not ready", async () => {
  const [owner, set, pod] = exported.deployment("web", ["n1"])
  const crashing = { ...pod, status: { ...pod.status, ...exported.crashing } }
  const objects = [exported.node("n1"), owner, set, crashing, exported.budget("web", { minAvailable: 1 })]
  const findingsIn = async (items) => {
    const flags = ["--covers", "all-namespaces", "--runs", "0", "--json", "--out", newDirectory()]
    return JSON.parse((await inProcess("check", "-f", exported.writtenList(items), ...flags)).stdout).report.findings
  }
  const [{ diagnosis }] = await findingsIn(objects)
  expect(diagnosis.field).toBe("spec.unhealthyPodEvictionPolicy")
  expect(await findingsIn(patchedBy(objects, diagnosis))).toEqual([])
})

const stuckIn = async (items) =>
  JSON.parse((await inProcess("show", exported.writtenList(items), "--why", "--json")).stdout)

it("a node is cordoned", async () => {
  const objects = [{ ...exported.node("n1"), spec: { unschedulable: true } }]
  const [{ diagnosis }] = (await stuckIn(objects)).stuck
  expect((await stuckIn(patchedBy(objects, diagnosis))).stuck).toEqual([])
})

it.each([
  [1, 0],
  [0, 1]
])("a StatefulSet with one of two pods updated and the partition %i has %i causes", async (partition, causes) => {
  const [set, ...pods] = exported.revised("StatefulSet", "db", ["n1", "n1"])
  const spec = { ...set.spec, updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition } } }
  const status = { replicas: 2, availableReplicas: 2, updatedReplicas: 1 }
  const { stuck, waitingAsTold } = await stuckIn([exported.node("n1"), { ...set, spec, status }, ...pods])
  expect([stuck.length, waitingAsTold.length]).toEqual([causes, 1 - causes])
})
