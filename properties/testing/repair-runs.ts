/** Written runs in which the components have work with a deadline, and do it in time. */
import type { Line } from "#model/events.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

interface Plan {
  /** They begin after 20 s, one every 3 s, unless they have a time. */
  readonly operations?: ReadonlyArray<object>
  readonly faults?: ReadonlyArray<object>
  readonly topology?: object
  readonly safety_ms: number
}

const container = (image: string, ...args: ReadonlyArray<string>): object => ({ name: "main", image, args })
const web = { containers: [container("web:1")] }
const pod = (name: string, spec: object): object => ({
  type: "pod.create",
  name,
  spec: { ...web, nodeName: "worker-1", ...spec }
})

const plans = {
  workloads: {
    safety_ms: 100_000,
    topology: { hasStorage: true },
    operations: [
      { type: "replicaSet.create", name: "web-0", replicas: 2, template: web, minReadySeconds: 3 },
      { type: "service.create", name: "front", set: "web-0", kind: "ClusterIP" },
      { type: "namespace.fill", name: "team", pods: 1, spec: web },
      { type: "deployment.create", name: "shop", replicas: 1, template: web },
      { type: "manifest.write", name: "static", node: "worker-1", spec: web },
      pod("sidecar", { initContainers: [{ name: "side", image: "web:1", restartPolicy: "Always" }] }),
      { type: "claim.create", name: "data", storageClass: "immediate", mode: "ReadWriteOnce" },
      { type: "writer.create", name: "writer", claim: "data" },
      { type: "pod.delete", name: "sidecar" },
      pod("slow", { containers: [container("web:1", "--stop-ms=8000")] }),
      { type: "pod.delete", name: "slow" },
      pod("leaking", { restartPolicy: "Never", containers: [container("web:1", "--memory-mib=9000")] })
    ]
  },
  pressure: {
    safety_ms: 480_000,
    operations: [
      pod("brief", {}),
      pod("unplaced", { nodeName: "", nodeSelector: { disk: "none" } }),
      { type: "pod.delete", name: "brief", at_ms: 40_000 }
    ],
    faults: [{ type: "machine.pressure", machine: "worker-1", resource: "disk", at_ms: 450_000 }]
  },
  nodes: {
    safety_ms: 190_000,
    operations: [
      pod("stays", {}),
      pod("leaves", { nodeName: "worker-2" }),
      { type: "node.taint", node: "worker-2", key: "maintenance", present: true },
      pod("scheduled", { nodeName: "" })
    ],
    faults: [
      {
        type: "request.fail",
        process: "scheduler",
        verb: "create",
        nth: 1,
        outcome: "error",
        at_ms: 0,
        duration_ms: 1
      },
      { type: "process.pause", process: "kubelet/worker-1", at_ms: 40_000, duration_ms: 80_000 },
      { type: "machine.switchOff", machine: "worker-1", heeds: true, at_ms: 150_000 }
    ]
  },
  etcd: {
    safety_ms: 70_000,
    topology: { etcds: 3, leaderElect: true },
    operations: [
      { type: "nodes.delete", zone: "none" },
      { type: "etcd.session", member: 1, steps: [{ action: "get", name: "a", after_ms: 0 }] }
    ],
    faults: [1, 2].map((member) => ({
      type: "process.crash",
      process: `etcd/${member}`,
      at_ms: 30_000,
      restart_ms: 25_000
    }))
  }
} satisfies Readonly<Record<string, Plan>>
export type RepairRun = keyof typeof plans

const recorded = new Map<RepairRun, ReadonlyArray<Line>>()

export const eventsOf = (name: RepairRun): ReadonlyArray<Line> => {
  const known = recorded.get(name)
  if (known !== undefined) return known
  const { faults = [], operations = [], safety_ms, topology }: Plan = plans[name]
  const workers = ["worker-1", "worker-2"].map((worker) => ({
    name: worker,
    zone: "a",
    capacity: { cpu: "4", memory: "8Gi", pods: "110" }
  }))
  const input = decodeRunInput({
    seed: 1,
    swarm: [],
    choices: [],
    safety_ms,
    core_ms: 0,
    healed_ms: 0,
    topology: {
      etcds: 1,
      apiServers: 1,
      schedulers: 1,
      controllerManagers: 1,
      leaderElect: false,
      workers,
      ...(name === "etcd" ? {} : { store: "abstract" }),
      ...topology
    },
    operations: operations.map((operation, id) => ({ id, at_ms: 20_000 + 3_000 * id, ...operation })),
    faults: faults.map((fault, id) => ({ id, ...fault }))
  })
  const lines: Array<Line> = []
  run(input, { properties: [], record: (line) => lines.push(line) })
  recorded.set(name, lines)
  return lines
}
