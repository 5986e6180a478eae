/** Generators of small dumps and snapshots, each with the plain facts that it was made from. */
import * as fc from "fast-check"
import type { Files } from "#properties/testing/laws/scratch.ts"

const timeAt = (minute: number): string => new Date(Date.UTC(2026, 2, 1, 0, minute)).toISOString().replace(".000", "")

const stored = (apiVersion: string, kind: string, name: string, minute: number, more: object = {}) => ({
  apiVersion,
  kind,
  metadata: {
    name,
    ...(kind !== "Node" && { namespace: "default" }),
    uid: `${kind}-${name}`,
    resourceVersion: "1",
    creationTimestamp: timeAt(minute),
    ...more
  }
})

const listOf = (items: ReadonlyArray<object>): string => JSON.stringify({ apiVersion: "v1", kind: "List", items })

const workloadSpecOf = (name: string, podSpec: object = {}, image: string = "web:1") => ({
  replicas: 1,
  selector: { matchLabels: { app: name } },
  template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: "main", image }], ...podSpec } }
})

/** The times are minutes after the first one. */
export interface Dump {
  readonly deployments: ReadonlyArray<{ readonly created: number; readonly changed: number; readonly isUp: boolean }>
  /** When the dump was taken. Only a Lease shows that. */
  readonly taken: number
  readonly hasLease: boolean
}

const delays = fc.constantFrom(0, 0, 1, 3, 7, 100_000)

export const dumps: fc.Arbitrary<Dump> = fc
  .tuple(fc.array(fc.tuple(delays, delays, fc.boolean()), { minLength: 1, maxLength: 4 }), delays, fc.boolean())
  .map(([rows, later, hasLease]) => {
    const deployments = rows.map(([created, after, isUp]) => ({ created, changed: created + after, isUp }))
    return { deployments, taken: Math.max(...deployments.map(({ changed }) => changed)) + later, hasLease }
  })

/** The Deployments are named web-0, web-1 and so on. */
export const dumpText = ({ deployments, hasLease, taken }: Dump): string => {
  const items = deployments.map(({ changed, created, isUp }, index) => ({
    ...stored("apps/v1", "Deployment", `web-${index}`, created, { generation: 1 }),
    spec: workloadSpecOf(`web-${index}`),
    status: {
      observedGeneration: 1,
      replicas: 1,
      updatedReplicas: 1,
      ...(isUp ? { readyReplicas: 1, availableReplicas: 1 } : { unavailableReplicas: 1 }),
      conditions: [{ type: "Available", status: isUp ? "True" : "False", lastTransitionTime: timeAt(changed) }]
    }
  }))
  const renewTime = timeAt(taken).replace("Z", ".000000Z")
  const lease = { ...stored("coordination.k8s.io/v1", "Lease", "worker", 0), spec: { renewTime } }
  return listOf(hasLease ? [...items, lease] : items)
}

/** A snapshot with one Deployment on two nodes, and a manifest beside it. */
export interface Remedy {
  /** What has tied the Deployment's pod to its node. An apply removes only what an apply has set. */
  readonly pinnedBy: "nothing" | "apply" | "patch"
  /** A StatefulSet is a further workload. */
  readonly kind: "Deployment" | "StatefulSet"
  readonly pods: "plain" | "pinned" | "too-large" | "missing"
}

export const remedies: fc.Arbitrary<Remedy> = fc.record({
  pinnedBy: fc.constantFrom("nothing", "apply", "apply", "patch"),
  kind: fc.constantFrom("Deployment", "Deployment", "StatefulSet"),
  pods: fc.constantFrom("plain", "plain", "pinned", "too-large", "missing")
})

/** True if every pod runs in the end, after both nodes have been replaced. */
export const survivesUpgrade = ({ kind, pinnedBy, pods }: Remedy): boolean =>
  pods === "plain" && (pinnedBy === "nothing" || (pinnedBy === "apply" && kind === "Deployment"))

const pin = { nodeSelector: { "kubernetes.io/hostname": "node-1" } }

const nodeOf = (name: string): object => ({
  ...stored("v1", "Node", name, 0, { labels: { "kubernetes.io/hostname": name } }),
  status: {
    allocatable: { cpu: "4", memory: "16Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: timeAt(1_000) }]
  }
})

const ownedBy = (kind: string, name: string): object => ({
  labels: { app: "web" },
  ownerReferences: [{ apiVersion: "apps/v1", kind, name, uid: `${kind}-${name}`, controller: true }]
})

const manifestOf = (kind: string, spec: object): object => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name: kind === "Deployment" ? "web" : "db" },
  spec
})

/** `isHashed`: the last-applied annotation is as `plimsoll record` writes it. */
export const remedyFiles = ({ kind, pinnedBy, pods }: Remedy, isHashed: boolean = false): Files => {
  const spec = workloadSpecOf("web", pinnedBy === "nothing" ? {} : pin)
  const applied = JSON.stringify(manifestOf("Deployment", pinnedBy === "apply" ? spec : workloadSpecOf("web")))
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": isHashed ? "hmac-sha256:00" : applied }
  const pod = {
    ...stored("v1", "Pod", "web-1-0", 0, ownedBy("ReplicaSet", "web-1")),
    spec: { ...spec.template.spec, nodeName: "node-1" },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  }
  const large = { containers: [{ name: "main", image: "web:2", resources: { requests: { cpu: "64" } } }] }
  const podSpec = { plain: {}, pinned: pin, "too-large": large, missing: {} }[pods]
  const next = workloadSpecOf(
    kind === "Deployment" ? "web" : "db",
    podSpec,
    pods === "missing" ? "missing/web" : "web:2"
  )
  return {
    "cluster.json": listOf([
      nodeOf("node-1"),
      nodeOf("node-2"),
      { ...stored("apps/v1", "Deployment", "web", 0, { annotations }), spec },
      { ...stored("apps/v1", "ReplicaSet", "web-1", 0, ownedBy("Deployment", "web")), spec },
      pod
    ]),
    "remedy.json": JSON.stringify(manifestOf(kind, next))
  }
}

export const remedyArguments: ReadonlyArray<string> = (
  "check -f cluster.json -f remedy.json --covers pdb,all-namespaces --platform none --surge 1 " +
  "--runs 0 --jobs 1 --fail-fast --shrink-seconds 0"
).split(" ")
