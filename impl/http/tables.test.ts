/**
 * Tables have the cells that Kubernetes prints. Each line of tables/recorded.ndjson is an object of a kube-apiserver
 * 1.36.3, with the cells that the server answered for it and the time of the answer. The other expectations follow
 * kubernetes pkg/printers/internalversion/printers.go, v1.36.
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { type ApiResource, builtInApiResource } from "#impl/http/api-resources.ts"
import { tableOf } from "#impl/http/tables.ts"
import { type Cell, type Column, humanDuration } from "#impl/http/tables/cells.ts"
import columns from "#impl/http/tables/columns.json" with { type: "json" }
import type { ApiObject } from "#model/kinds.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

interface Table {
  readonly columnDefinitions: ReadonlyArray<Column>
  readonly rows: ReadonlyArray<{ readonly cells: ReadonlyArray<Cell>; readonly conditions?: object; object: unknown }>
}
type Fields = Readonly<Record<string, unknown>> & { readonly metadata?: object }

const now_ms = millisOf("2026-01-01T01:00:00Z")
const ago = (age_s: number): string => timeOf(now_ms - age_s * 1_000)
const options = { now_ms, resourceVersion: "7", includeObject: "Metadata" } as const
const objectOf = (fields: Fields): ApiObject =>
  ({ ...fields, metadata: { name: "x", creationTimestamp: ago(60), ...fields.metadata } }) as ApiObject
const print = (resource: string | ApiResource, fields: Fields): Table =>
  tableOf(typeof resource === "string" ? builtInApiResource(resource) : resource, [objectOf(fields)], options) as Table
const cellsOf = (resource: string | ApiResource, fields: Fields): ReadonlyArray<Cell> =>
  print(resource, fields).rows[0]!.cells
const deleted = { deletionTimestamp: ago(1) }
const isTrue = (...types: Array<string>): Array<object> => types.map((type) => ({ type, status: "True" }))

describe("a Table", () => {
  const recorded = readFileSync(new URL("tables/recorded.ndjson", import.meta.url), "utf8").trim().split("\n")
    .map((line) => JSON.parse(line) as { resource: string; at: string; cells: Array<Cell>; object: ApiObject })

  it.each(recorded)("of $resource has the recorded cells", ({ at, cells, object, resource }) => {
    const table = tableOf(builtInApiResource(resource), [object], { ...options, now_ms: millisOf(at) }) as Table
    expect(table.rows[0]!.cells).toEqual(cells)
  })
  it.each(builtInResources)("of %s has a cell in each recorded column, for an object without fields", (resource) => {
    const { columnDefinitions, rows } = print(resource, {})
    expect(columnDefinitions.map(({ format, name, priority, type }) => [name, type, format, priority]))
      .toEqual(new Map(Object.entries(columns)).get(resource))
    expect(rows[0]!.cells).toHaveLength(columnDefinitions.length)
    expect(rows[0]!.cells.map(String).join()).not.toMatch(/undefined|NaN|null/)
  })
  it("includes as much of the object as was asked for", () => {
    const [leases, object] = [builtInApiResource("leases"), objectOf({ spec: {} })]
    const included = (["None", "Metadata", "Object"] as const)
      .map((includeObject) => (tableOf(leases, [object], { ...options, includeObject }) as Table).rows[0]!.object)
    expect(included).toEqual(
      [null, { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata: object.metadata }, object])
    expect(tableOf(leases, [], options))
      .toMatchObject({ kind: "Table", apiVersion: "meta.k8s.io/v1", metadata: { resourceVersion: "7" }, rows: [] })
  })
  it("of an unknown kind has Name and Age", () => {
    expect(cellsOf({ ...builtInApiResource("pods"), resource: "constructor" as "pods" }, {})).toEqual(["x", "60s"])
  })
})

it.each([
  [-2, "<invalid>"], [-1.9, "0s"], [119.9, "119s"], [120, "2m"], [599, "9m59s"], [659, "10m"], [10_799, "179m"],
  [10_860, "3h1m"], [28_860, "8h"], [172_799, "47h"], [176_400, "2d1h"], [694_800, "8d"], [731 * 86_400, "2y1d"],
  [2_921 * 86_400, "8y"]
])("writes %d s as %s", (duration_s, text) => {
  expect(humanDuration(duration_s * 1_000)).toBe(text)
})

describe("a pod", () => {
  const running = { ready: true, started: true, state: { running: {} } }
  const waiting = (reason: string): object => ({ state: { waiting: { reason } } })
  const exited = (exitCode: number, more: object = {}): object => ({ state: { terminated: { exitCode, ...more } } })
  const completed = exited(0, { reason: "Completed" })
  const restarted = (restartCount: number, age_s: number): object =>
    ({ restartCount, lastState: { terminated: { finishedAt: ago(age_s) } } })
  const inits = (init: object, sidecar: object): object =>
    ({ initContainerStatuses: [{ name: "init", ...init }, { name: "sidecar", ...sidecar }] })
  const spec = { containers: [{ name: "a" }, { name: "b" }],
    initContainers: [{ name: "init" }, { name: "sidecar", restartPolicy: "Always" }] }

  it.each<[string, object, object?]>([
    ["0/3 SchedulingGated 0", { conditions: [{ type: "PodScheduled", status: "False", reason: "SchedulingGated" }] }],
    ["0/3 Evicted 0", { phase: "Failed", reason: "Evicted" }],
    ["0/3 Init:0/2 0", { ...inits(running, {}), containerStatuses: [waiting("PodInitializing")] }],
    ["0/3 Init:1/2 0", inits(completed, waiting("PodInitializing"))],
    ["0/3 Init:Signal:9 0", inits(exited(137, { signal: 9 }), {})],
    ["0/3 Init:CrashLoopBackOff 2 (9s ago)", inits({ ...waiting("CrashLoopBackOff"), ...restarted(2, 9) }, {})],
    ["3/3 Running 3 (20s ago)", { ...inits({ ...completed, ...restarted(5, 1) }, { ...running, ...restarted(1, 20) }),
      containerStatuses: [running, { ...running, ...restarted(2, 30) }] }],
    ["2/3 Init:Error 0", { ...inits(completed, exited(1, { reason: "Error" })), conditions: isTrue("Initialized"),
      containerStatuses: [running, running] }],
    ["0/3 ErrImagePull 0", { containerStatuses: [waiting("ErrImagePull"), exited(1)] }],
    ["0/3 ExitCode:3 0", { containerStatuses: [completed, exited(3)] }],
    ["1/3 NotReady 0", { containerStatuses: [completed, running] }],
    ["1/3 Running 0", { containerStatuses: [completed, running], conditions: isTrue("Ready") }],
    ["1/3 Terminating 0", { containerStatuses: [running] }, deleted],
    ["0/3 Completed 0", { phase: "Succeeded", containerStatuses: [completed, completed] }, deleted],
    ["0/3 Unknown 0", { reason: "NodeLost" }, deleted]
  ])("shows %s", (text, status, metadata = {}) => {
    const cells = cellsOf("pods", { metadata, spec, status: { phase: "Running", ...status } })
    expect(cells.slice(1, 4).join(" ")).toBe(text)
  })
  it("has wide cells, and a row condition in a terminal phase", () => {
    const [row] = print("pods", { kind: "Pod",
      spec: { nodeName: "n", readinessGates: [{ conditionType: "a" }, { conditionType: "b" }] },
      status: { phase: "Failed", podIPs: [{ ip: "10.0.0.1" }], conditions: isTrue("b") } }).rows
    expect(row!.cells.slice(5)).toEqual(["10.0.0.1", "n", "<none>", "1/2"])
    expect(row!.conditions)
      .toEqual([{ type: "Completed", status: "True", reason: "Failed", message: "The pod failed." }])
  })
})

it.each<[string, string, Fields]>([
  ["nodes", "x|NotReady,SchedulingDisabled|a,b|60s", { spec: { unschedulable: true },
    metadata: { labels: { "node-role.kubernetes.io/b": "", "kubernetes.io/role": "a" } },
    status: { conditions: [{ type: "Ready", status: "Unknown" }] } }],
  ["jobs", "x|Complete|2/1 of 3|40s", { metadata: deleted, spec: { parallelism: 3 },
    status: { succeeded: 2, startTime: ago(50), completionTime: ago(10), conditions: isTrue("Complete") } }],
  ["controllerrevisions", "x|statefulset.apps/db|2", { revision: 2,
    metadata: { ownerReferences: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", controller: true }] } }],
  ["horizontalpodautoscalers", "cpu: 0%/80%, <unknown>/5 (avg) + 1 more...", {
    spec: { metrics: [{ type: "Resource", resource: { name: "cpu", target: { averageUtilization: 80 } } },
      { type: "External", external: { target: { averageValue: "5" } } }, { type: "Pods" }] },
    status: { currentMetrics: [{ resource: { current: { averageUtilization: 0 } } }] } }],
  ["services", "<pending>|80:30080/TCP", { spec: { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30_080 }] } }],
  ["endpoints", "[::1]:1,1.1.1.1:1,[::1]:2 + 1 more...",
    { subsets: [{ addresses: [{ ip: "::1" }, { ip: "1.1.1.1" }], ports: [{ port: 1 }, { port: 2 }] }] }],
  ["ingresses", "a,b,c + 1 more...||80, 443", { spec: { tls: [{}], rules: [..."abcd"].map((host) => ({ host })) } }],
  ["ipaddresses", "x|services/n/s", { spec: { parentRef: { resource: "services", namespace: "n", name: "s" } } }],
  ["persistentvolumeclaims", "Terminating|v|1Gi|RWO,RWX", { metadata: deleted, spec: { volumeName: "v" },
    status: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteMany", "ReadWriteOnce"] } }],
  ["resourcequotas", "cpu: 0/1, pods: 2/5|limits.cpu: 0/2",
    { status: { hard: { pods: "5", "limits.cpu": "2", cpu: "1" }, used: { pods: "2" } } }],
  ["events", "5s|||||kubelet, n||30s|4|x", { firstTimestamp: null, eventTime: ago(30), reportingComponent: "kubelet",
    reportingInstance: "n", series: { count: 4, lastObservedTime: ago(5) } }],
  ["certificatesigningrequests", "24h|Approved,Issued",
    { spec: { expirationSeconds: 86_400 }, status: { conditions: isTrue("Approved"), certificate: "AA==" } }]
])("prints %s with %s", (resource, text, fields) => {
  expect(cellsOf(resource, fields).join("|")).toContain(text)
})

describe("a custom resource", () => {
  const widgets = (additionalPrinterColumns?: ReadonlyArray<object>): ApiResource =>
    ({ resource: "widgets.example.com", custom: { version: { additionalPrinterColumns } } }) as unknown as ApiResource
  const widget = { metadata: { labels: { "example.com/tier": "gold" } },
    spec: { size: 2.5, on: false, list: ["a", "b", "c"], map: { b: 1, a: 2 }, "max-size": 3 },
    status: { conditions: [{ type: "Synced", status: "False" },
      { type: "Ready", status: "True", at: ago(5), by: { name: "a.b" } }] } }

  it("has Name and Age unless its version lists columns", () => {
    expect(cellsOf(widgets(), widget)).toEqual(["x", "60s"])
    expect(print(widgets([{ name: "A", type: "string", jsonPath: ".a", priority: 1 }]), widget).columnDefinitions)
      .toMatchObject([{ name: "Name", format: "name" }, { name: "A", type: "string", format: "", priority: 1 }])
  })
  it.each<[string, string, Cell]>([
    [`.status.conditions[?(@.type=="Ready")].status`, "string", "True"],
    [".status.conditions[?(@.type == 'Ready')].at", "date", "5s"],
    [`.status.conditions[?(@.by.name=="a.b")].type`, "string", "Ready"],
    [".status.conditions[*].type", "string", "Synced"],
    [".metadata.labels.example\\.com/tier", "string", "gold"],
    [".metadata.labels['example\\.com/tier']", "string", "gold"],
    [".spec.list[-1]", "string", "c"], [".spec.list[-2]", "string", "b"], [".spec.list[0]", "date", "<invalid>"],
    [".spec.list", "string", `["a","b","c"]`], [".spec.map", "string", `{"a":2,"b":1}`],
    [".spec.max-size", "number", 3],
    [".spec.size", "integer", 2], [".spec.size", "string", "2.5"], [".spec.size", "boolean", null],
    [".spec.on", "boolean", false], [".spec.absent.too", "string", null], [".spec.constructor", "string", null],
    [".spec.list[?(@.a ==== )]", "string", null],
    [".spec.list[?(process.pid)]", "string", null]
  ])("shows %s in a %s column as %j", (jsonPath, type, cell) => {
    expect(cellsOf(widgets([{ name: "A", type, jsonPath }]), widget)).toEqual(["x", cell])
  })
  it("drops a column whose path does not parse, and those after it", () => {
    const columns = [".spec.on", ".spec.list[?(@.a==", ".spec.size"]
      .map((jsonPath) => ({ name: "A", type: "string", jsonPath }))
    expect(cellsOf(widgets(columns), widget)).toEqual(["x", "false"])
  })
})
