/**
 * Each wait of a kubelet against each event that can happen during it. A wait is in progress by 45 s and lasts for
 * about 100 s, which is longer than the kubelet's deadlines. The event comes at 55 s.
 */
import type { Awaited } from "#impl/kubelet/parts.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { type Fields, patch, strategic } from "#harness/generate/sessions/steps.ts"
import { withoutIdleComponents } from "#harness/generate/trimmed.ts"

interface Row {
  readonly awaited: Awaited
  readonly isStatic?: true
  /** Fields of the pod's main container, and of its spec. */
  readonly main?: Fields
  readonly spec?: Fields
  readonly operations?: ReadonlyArray<Fields>
}

interface Column {
  /** True if the event is a change of the pod in the API, which a static pod cannot get. */
  readonly needsApiPod?: true
  /** A container that starts before the main one. */
  readonly sibling?: Fields
  readonly spec?: Fields
  readonly operation?: Fields
  readonly fault?: Fields
}

const node = "worker-1"
const begin_ms = 40_000
const event_ms = 55_000

const cpu = (amount: string): Fields => ({ resources: { requests: { cpu: amount } } })
const specOf = (main: Fields, siblings: ReadonlyArray<Fields> = []): Fields => ({
  terminationGracePeriodSeconds: 120,
  containers: [...siblings, { name: "main", image: "web:1", ...main }]
})
const withSidecar = (fields: Fields = {}): Fields => ({
  initContainers: [{ name: "sidecar", image: "web:1", args: ["--port=9000"], restartPolicy: "Always", ...fields }]
})

const creation = (at_ms: number, name: string, spec: Fields): Fields => ({
  type: "pod.create",
  at_ms,
  name,
  spec: { ...spec, nodeName: node }
})
const manifest = (at_ms: number, name: string, spec: Fields): Fields => ({
  type: "manifest.write",
  at_ms,
  name,
  node,
  spec: { ...spec, priority: 2_000_001_000 }
})
const deletion = (at_ms: number, options: Fields = {}): Fields => ({ type: "pod.delete", at_ms, name: "p", ...options })
const newImage = (at_ms: number, image: string): Fields => ({
  type: "api.session",
  at_ms,
  topic: "pod.image",
  steps: [patch("pods", "p", { spec: { containers: [{ name: "main", image }] } }, strategic)]
})

const command = { exec: { command: ["sleep", "100"] } }
const stopsSlowly = { args: ["--stop-ms=100000"] }
const hangs = "--hang-after-ms=15000"
const livenessProbe = { httpGet: { path: "/livez", port: 8080 }, periodSeconds: 5, failureThreshold: 1 }
const queuedPulls = Array.from({ length: 26 }, (_, index) =>
  creation(4_000, `ahead-${index}`, specOf({ image: `web:ahead-${index}` }))
)
const lateClaim = {
  type: "claim.create",
  at_ms: 100_000,
  name: "data",
  storageClass: "immediate",
  mode: "ReadWriteOnce"
}

export const rows: Readonly<Record<string, Row>> = {
  "post-start": { awaited: "postStart", main: { lifecycle: { postStart: command } } },
  "sidecar-post-start": {
    awaited: "postStart",
    spec: withSidecar({ lifecycle: { postStart: { sleep: { seconds: 100 } } } })
  },
  "static-post-start": { awaited: "postStart", isStatic: true, main: { lifecycle: { postStart: command } } },
  "pre-stop": {
    awaited: "preStop",
    main: { lifecycle: { preStop: command } },
    spec: withSidecar(),
    operations: [deletion(begin_ms)]
  },
  "pre-stop-for-probe": { awaited: "preStop", main: { args: [hangs], livenessProbe, lifecycle: { preStop: command } } },
  stop: { awaited: "stop", main: stopsSlowly, operations: [deletion(begin_ms)] },
  "stop-for-probe": { awaited: "stop", main: { args: [...stopsSlowly.args, hangs], livenessProbe } },
  "stop-for-image": { awaited: "stop", main: stopsSlowly, operations: [newImage(begin_ms, "web:2")] },
  pull: { awaited: "pull", operations: queuedPulls },
  mount: {
    awaited: "mount",
    main: { volumeMounts: [{ name: "data", mountPath: "/data" }] },
    spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
    operations: [lateClaim]
  },
  preemption: { awaited: "preemption", main: stopsSlowly, operations: [manifest(begin_ms, "agent", specOf(cpu("3")))] },
  predecessor: {
    awaited: "stop",
    isStatic: true,
    main: stopsSlowly,
    operations: [manifest(begin_ms, "agent", specOf(cpu("2")))]
  }
}

const columns: Readonly<Record<string, Column>> = {
  nothing: {},
  deletion: { needsApiPod: true, operation: deletion(event_ms, { gracePeriodSeconds: 5 }) },
  "forced-deletion": { needsApiPod: true, operation: deletion(event_ms, { gracePeriodSeconds: 0 }) },
  "new-image": { needsApiPod: true, operation: newImage(event_ms, "web:3") },
  "ephemeral-container": {
    needsApiPod: true,
    operation: { type: "pod.debug", at_ms: event_ms, name: "p", container: "debugger-a", run_ms: 1_000 }
  },
  "active-deadline": { needsApiPod: true, spec: { activeDeadlineSeconds: 40 } },
  "sibling-exits": { sibling: { name: "side", image: "crasher:1", args: ["--run-ms=40000"] } },
  "sibling-unready": {
    sibling: {
      name: "side",
      image: "web:1",
      args: ["--port=8081", "--sick-after-ms=40000"],
      readinessProbe: { httpGet: { path: "/", port: 8081 }, periodSeconds: 5 }
    }
  },
  "new-pod": { operation: creation(event_ms, "q", specOf(cpu("100m"))) },
  "critical-pod": { operation: manifest(event_ms, "logger", specOf(cpu("3"))) },
  "new-manifest": { operation: manifest(event_ms, "agent", specOf({ ...cpu("100m"), image: "web:2" })) },
  pressure: { fault: { type: "machine.pressure", machine: node, resource: "memory", duration_ms: 40_000 } },
  reboot: { fault: { type: "machine.reboot", machine: node } },
  "containers-killed": { fault: { type: "containers.kill", machine: node } },
  "kubelet-crash": { fault: { type: "process.crash", process: `kubelet/${node}`, restart_ms: 100 } },
  "runtime-crash": { fault: { type: "process.crash", process: `container-runtime/${node}`, restart_ms: 100 } }
}

/** The run of a wait with an event, by default without any. */
export const inputOf = (row: Row, { fault, operation, sibling, spec: more }: Column = {}): RunInput => {
  const spec = { ...specOf({ ...cpu("2"), ...row.main }, sibling && [sibling]), ...row.spec, ...more }
  const first = row.isStatic ? manifest(14_000, "agent", spec) : creation(14_000, "p", spec)
  const operations = [first, ...(row.operations ?? []), ...(operation ? [operation] : [])]
  const input = decodeRunInput({
    seed: 1,
    swarm: [],
    choices: [],
    safety_ms: 170_000,
    core_ms: 0,
    healed_ms: 1_500_000,
    operations: operations.map((fields, id) => ({ id, ...fields })),
    faults: fault ? [{ id: 0, at_ms: event_ms, ...fault }] : [],
    topology: {
      etcds: 1,
      apiServers: 1,
      schedulers: 1,
      controllerManagers: 1,
      store: "abstract",
      leaderElect: false,
      hasStorage: row.awaited === "mount",
      workers: [{ name: node, zone: "zone-a", capacity: { cpu: "4", memory: "16Gi", pods: "110" } }]
    }
  })
  return withoutIdleComponents(input)
}

export interface Cell {
  readonly wait: string
  readonly event: string
  readonly input: RunInput
}

export const cells: ReadonlyArray<Cell> = Object.entries(rows).flatMap(([wait, row]) =>
  Object.entries(columns)
    .filter(([, column]) => !(row.isStatic && column.needsApiPod))
    .map(([event, column]) => ({ wait, event, input: inputOf(row, column) }))
)
