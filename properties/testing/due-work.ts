/**
 * Runs in which components have work that is due. A controller needs no written run if a case of its suite gives it
 * work that nothing postpones.
 */
import { managedByController } from "#model/objects/volume-constants.ts"
import type { Case } from "#properties/cases/case.ts"
import { start_ms } from "#properties/cases/setting.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { inputOf as inputOfCases, withoutOutcomes } from "#harness/suite/input.ts"

interface Plan {
  /** They begin after a minute, one every second, unless they have a time. */
  readonly operations: ReadonlyArray<object>
  readonly faults?: ReadonlyArray<object>
  readonly topology?: object
}

/** The first elections are over by then. */
const begin_ms = 60_000

const web = { containers: [{ name: "main", image: "web:1" }] }
const exitsSoon = { containers: [{ name: "main", image: "job:1", args: ["--run-ms=40000"] }] }
const readyLater = {
  ...web.containers[0],
  args: ["--ready-ms=2000"],
  readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, failureThreshold: 1 }
}
const workers = ["worker-1", "worker-2"]
/** An external attach-detach controller ignores a Node without this annotation. */
const patch = { metadata: { annotations: { [managedByController]: "true" } } }
const capacity = { cpu: "4", memory: "8Gi", pods: "110" }

const plans: Readonly<Record<string, Plan>> = {
  workloads: {
    operations: [
      { type: "replicaSet.create", name: "web", replicas: 1, template: web },
      { type: "service.create", name: "web", set: "web", kind: "ClusterIP" },
      { type: "pod.create", name: "exits", spec: exitsSoon, at_ms: 5_000 }
    ]
  },
  deletions: {
    operations: [
      { type: "pod.create", name: "evicted", spec: { ...web, nodeName: "worker-1" } },
      { type: "pod.create", name: "orphan", spec: { ...web, nodeName: "nowhere" } },
      { type: "pod.create", name: "marked", spec: { ...web, nodeName: "worker-2" } },
      { type: "node.taint", node: "worker-1", key: "maintenance", present: true },
      {
        type: "api.session",
        topic: "api.status",
        steps: [
          {
            request: {
              verb: "patch",
              resource: "pods",
              subresource: "status",
              namespace: "default",
              name: "marked",
              type: "strategic",
              patch: { status: { conditions: [{ type: "DisruptionTarget", status: "True" }] } }
            }
          }
        ]
      }
    ]
  },
  kubelet: {
    operations: [
      { type: "pod.create", name: "ready-later", spec: { containers: [readyLater] } },
      { type: "reader.create", name: "full", settings: "settings", limit: "4Mi" }
    ]
  },
  storage: {
    topology: { hasStorage: true },
    operations: [
      { type: "claim.create", name: "data", storageClass: "immediate", mode: "ReadWriteOnce" },
      { type: "writer.create", name: "writer", claim: "data" },
      { type: "claim.create", name: "brief", storageClass: "immediate", mode: "ReadWriteOnce" },
      ...workers.map((name) => ({ type: "any.patch", resource: "nodes", namespace: "", name, patch, at_ms: 5_000 })),
      { type: "claim.delete", name: "brief", at_ms: 80_000 }
    ]
  },
  cloud: {
    topology: { cloud: { groups: [{ name: "pool", zone: "a", capacity, size_min: 2, size_max: 3 }], quota: 5 } },
    operations: [
      { type: "service.create", name: "web", set: "web", kind: "LoadBalancer" },
      {
        type: "replicaSet.create",
        name: "web",
        replicas: 3,
        template: { containers: [{ ...web.containers[0], resources: { requests: { cpu: "3" } } }] }
      }
    ]
  },
  idleCloud: {
    topology: { cloud: { groups: [{ name: "pool", zone: "a", capacity, size_min: 1, size_max: 3 }], quota: 5 } },
    operations: []
  },
  lostMachine: {
    topology: { cloud: { groups: [{ name: "pool", zone: "a", capacity, size_min: 2, size_max: 2 }], quota: 5 } },
    operations: [],
    faults: [{ type: "machine.lose", machine: "worker-2", at_ms: 30_000 }]
  }
}

const inputOf = ({ faults = [], operations, topology }: Plan): RunInput =>
  decodeRunInput({
    seed: 1,
    swarm: [],
    choices: [],
    safety_ms: 260_000,
    core_ms: 0,
    healed_ms: 0,
    topology: {
      etcds: 1,
      apiServers: 1,
      schedulers: 1,
      controllerManagers: 1,
      store: "abstract",
      workers: workers.map((name) => ({ name, zone: "a", capacity })),
      ...topology
    },
    operations: operations.map((operation, id) => ({ id, at_ms: begin_ms + 1_000 * id, ...operation })),
    faults: faults.map((fault, id) => ({ id, ...fault }))
  })

export const runsWithDueWork = (): ReadonlyArray<RunInput> => Object.values(plans).map(inputOf)

/** The case in a cluster with leader election, and the time of its change. */
export const runOfCase = (one: Case): { readonly input: RunInput; readonly change_ms: number } => {
  const input = withoutOutcomes(inputOfCases([one], 1, begin_ms - start_ms))
  return {
    input: { ...input, topology: { ...input.topology, leaderElect: true }, healed_ms: 0 },
    change_ms: begin_ms + one.change_ms
  }
}
