/** Written runs without faults in which, taken together, every component with rules has work that is due. */
import { managedByController } from "#model/objects/volume-constants.ts"
import { decodeRunInput, type RunInput } from "#properties/harness/engine/generators/run-input.ts"

interface Plan {
  /** They begin after a minute, one every second, unless they have a time. */
  readonly operations: ReadonlyArray<object>
  readonly faults?: ReadonlyArray<object>
  readonly topology?: object
}

const web = { containers: [{ name: "main", image: "web:1" }] }
const once = { restartPolicy: "Never", containers: [{ name: "main", image: "job:1", args: ["--run-ms=2000"] }] }
const exitsSoon = { containers: [{ name: "main", image: "job:1", args: ["--run-ms=40000"] }] }
const readyLater = {
  ...web.containers[0],
  args: ["--ready-ms=2000"],
  readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, failureThreshold: 1 }
}
const create = (resource: string, name: string, fields: object): object => ({
  type: "any.create",
  resource,
  object: { metadata: { name, namespace: "default" }, ...fields }
})
const workers = ["worker-1", "worker-2"]
/** An external attach-detach controller ignores a Node without this annotation. */
const patch = { metadata: { annotations: { [managedByController]: "true" } } }
const capacity = { cpu: "4", memory: "8Gi", pods: "110" }
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
const selected = { selector: { matchLabels: { app: "web" } } }

const plans: Readonly<Record<string, Plan>> = {
  workloads: {
    topology: { resources: ["statefulsets", "daemonsets", "replicationcontrollers", "endpoints"] },
    operations: [
      { type: "replicaSet.create", name: "web", replicas: 1, template: web },
      { type: "service.create", name: "web", set: "web", kind: "ClusterIP" },
      { type: "deployment.create", name: "shop", replicas: 1, template: web },
      { type: "statefulSet.create", name: "db", image: "web:1", spec: { replicas: 1 } },
      { type: "daemonSet.create", name: "agent", image: "web:1", spec: {} },
      { type: "job.create", name: "batch", spec: { ttlSecondsAfterFinished: 1, template: { spec: once } } },
      { type: "budget.create", name: "web", spec: { maxUnavailable: 1, ...selected } },
      create("replicationcontrollers", "old", {
        spec: { replicas: 1, selector: { app: "old" }, template: { metadata: { labels: { app: "old" } }, spec: web } }
      }),
      create("services", "outside", { spec: { ports: [{ port: 80 }] } }),
      create("endpoints", "outside", { subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ port: 80 }] }] }),
      { type: "any.create", resource: "namespaces", object: { metadata: { name: "empty" } }, at_ms: 30_000 },
      { type: "any.create", resource: "namespaces", object: { metadata: { name: "brief" } }, at_ms: 5_000 },
      { type: "namespace.delete", name: "brief" },
      { type: "pod.create", name: "exits", spec: exitsSoon, at_ms: 5_000 }
    ]
  },
  deletions: {
    operations: [
      { type: "pod.create", name: "evicted", spec: { ...web, nodeName: "worker-1" } },
      { type: "pod.create", name: "orphan", spec: { ...web, nodeName: "nowhere" } },
      { type: "pod.create", name: "marked", spec: { ...web, nodeName: "worker-2" } },
      { type: "quota.create", name: "quota", spec: { hard: { pods: "50" } } },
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
  timers: {
    topology: { resources: ["cronjobs", "horizontalpodautoscalers"] },
    operations: [
      {
        type: "autoscaler.create",
        name: "shop",
        spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "shop" } },
        target: { replicas: 4, minReadySeconds: 0, cpu_m: 300 }
      },
      {
        type: "cronJob.create",
        name: "backup",
        spec: { schedule: "*/2 * * * *", jobTemplate: { spec: { template: { spec: once } } } }
      }
    ]
  },
  storage: {
    topology: { hasStorage: true },
    operations: [
      { type: "claim.create", name: "data", storageClass: "immediate", mode: "ReadWriteOnce" },
      { type: "writer.create", name: "writer", claim: "data" },
      { type: "claim.create", name: "brief", storageClass: "immediate", mode: "ReadWriteOnce" },
      {
        type: "pod.create",
        name: "scratch",
        spec: { ...web, volumes: [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] }
      },
      ...workers.map((name) => ({ type: "any.patch", resource: "nodes", namespace: "", name, patch, at_ms: 5_000 })),
      { type: "claim.delete", name: "brief", at_ms: 80_000 }
    ]
  },
  devices: {
    topology: { resources: ["resourceclaims"] },
    operations: [
      create("resourceclaimtemplates", "gpu", { spec: { spec: {} } }),
      {
        type: "pod.create",
        name: "once",
        spec: { ...once, resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "gpu" }] }
      }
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
    operations: operations.map((operation, id) => ({ id, at_ms: 60_000 + 1_000 * id, ...operation })),
    faults: faults.map((fault, id) => ({ id, ...fault }))
  })

export const runsWithDueWork = (): ReadonlyArray<RunInput> => Object.values(plans).map(inputOf)
