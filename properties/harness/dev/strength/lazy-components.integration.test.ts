/**
 * Components that do the right thing too late, or skip one check. No planted bug is that close to correct, so these
 * tests show what a longer deadline or a new exemption costs. Each run must hold without its defect.
 */
import { Effect } from "effect"
import { expect, it } from "vitest"
import type { Parts } from "#impl/cluster/options.ts"
import * as informer from "#impl/informer.ts"
import { Process } from "#impl/ports.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { create, type Fields, named, remove } from "#harness/generate/sessions/steps.ts"
import { selectorLabel } from "#harness/generate/operations/objects.ts"
import { diskLabel } from "#harness/generate/pod-spec.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

interface Lazy {
  readonly does: string
  readonly violates: string
  readonly parts: Parts
  readonly operations: ReadonlyArray<Fields>
  readonly faults?: ReadonlyArray<Fields>
  readonly topology?: Fields
}

/** Informers whose handlers get some events of one resource late. Their caches stay current. */
const lateHandlers = (resource: string, delay_ms: number, isLate: (handler: string, object: any) => boolean) =>
  Effect.gen(function* () {
    const host = yield* Process
    const informers = yield* informer.make()
    const delayed = ([name, handle]: [string, Function]) => [
      name,
      (...objects: Array<unknown>) =>
        isLate(name, objects.at(-1)) ? host.after(delay_ms, () => handle(...objects)) : handle(...objects)
    ]
    const of: typeof informers.of = (wanted, selectors) => {
      const found = informers.of(wanted, selectors)
      if (wanted !== resource) return found
      const add = found.addHandlers.bind(found)
      const addHandlers = (handlers: object) => add(Object.fromEntries(Object.entries(handlers).map(delayed)))
      return Object.assign(found, { addHandlers })
    }
    return { ...informers, of }
  })

/** Replaces a service of each process of one component. */
const withService = (component: string, service: any, changed: (original: any) => object): Parts => ({
  program: (name, program) =>
    name.startsWith(`${component}/`) ? Effect.updateService(program, service, changed) : program
})

/** Lengthens the component's timers whose delay is in this range. */
const lateTimers = (component: string, [min_ms, max_ms]: [number, number], extra_ms: number): Parts =>
  withService(component, Process, (host: Process["Service"]) => ({
    ...host,
    after: (delay_ms: number, task: () => void) =>
      host.after(delay_ms >= min_ms && delay_ms <= max_ms ? delay_ms + extra_ms : delay_ms, task)
  }))

const specOf = (main: Fields = {}): Fields => ({ containers: [{ name: "main", image: "web:1", ...main }] })
const pod = (spec: Fields, at_ms = 5_000): Fields => ({ type: "pod.create", at_ms, name: "p", spec })
const session = (at_ms: number, ...steps: Array<object>): Fields => ({
  type: "api.session",
  at_ms,
  topic: "lazy",
  steps
})
const webPod = (name: string) =>
  create("pods", named(name, { spec: specOf() }, { labels: { [selectorLabel]: "web-0" } }))
const failedUpdate = { type: "request.fail", verb: "update", nth: 1, outcome: "error", duration_ms: 5_000 }
const slice = { addressType: "IPv4", ports: [{ name: "", port: 8080 }], endpoints: [{ addresses: ["10.224.0.2"] }] }
const capacity = { cpu: "4", memory: "8Gi", pods: "110" }

const behaviours: ReadonlyArray<Lazy> = [
  {
    does: "a kubelet that ignores a deletion for 240 s, long after a postStart hook of 1 s",
    violates: "kubelet.pod-handled-promptly",
    parts: {
      kubelet: { informers: lateHandlers("pods", 240_000, (_, object) => object?.metadata?.deletionTimestamp) }
    },
    operations: [
      pod(specOf({ lifecycle: { postStart: { exec: { command: ["sleep", "1"] } } } })),
      { type: "pod.delete", at_ms: 60_000, name: "p" }
    ]
  },
  {
    does: "a kubelet that runs only every fourth liveness probe",
    violates: "kubelet.liveness-failure-kills",
    parts: lateTimers("kubelet", [11_500, 13_000], 39_000),
    operations: [
      pod(specOf({ args: ["--hang-after-ms=30000"], livenessProbe: { httpGet: { port: 8080 }, periodSeconds: 13 } }))
    ]
  },
  {
    does: "a kubelet that retries a status after 90 s",
    violates: "kubelet.status-reported-promptly",
    parts: { kubelet: { statusRetry_ms: 90_000 } },
    operations: [pod(specOf({ lifecycle: { postStart: { sleep: { seconds: 30 } } } }), 30_000)],
    faults: [
      {
        ...failedUpdate,
        process: "kubelet/worker-1",
        verb: "patch",
        resource: "pods/status",
        at_ms: 59_000,
        duration_ms: 0
      }
    ]
  },
  {
    does: "a kube-proxy that handles a deleted EndpointSlice after 20 s",
    violates: "kube-proxy.rules-converge",
    parts: { kubeProxy: { informers: lateHandlers("endpointslices", 20_000, (handler) => handler === "deleted") } },
    operations: [
      session(
        10_000,
        create("services", named("web", { spec: { ports: [{ port: 80 }] } })),
        create("endpointslices", named("web-1", slice, { labels: { "kubernetes.io/service-name": "web" } }))
      ),
      session(60_000, remove("endpointslices", "web-1"))
    ]
  },
  {
    does: "a kube-proxy that passes a health check without a local endpoint",
    violates: "cloud-provider.health-check-needs-local-endpoint",
    parts: withService("kube-proxy", NodeNetwork, (network: NodeNetwork["Service"]) => ({
      ...network,
      serve: (respond: (port: number) => number | undefined) => network.serve((port) => respond(port) && 200)
    })),
    operations: [{ type: "service.create", at_ms: 20_000, name: "web", set: "web", kind: "LoadBalancer", local: true }],
    topology: { cloud: { groups: [{ name: "pool", zone: "zone-a", capacity, size_min: 1, size_max: 1 }], quota: 5 } }
  },
  {
    does: "a disruption controller that forgets a failed eviction 60 s late",
    violates: "disruption.generation-observed",
    parts: lateTimers("controller-manager", [110_000, 121_000], 60_000),
    operations: [
      session(5_000, webPod("a"), webPod("b")),
      { type: "budget.create", at_ms: 6_000, name: "b", spec: { minAvailable: 1, selector: {} } },
      { type: "pod.evict", at_ms: 40_000, name: "web-0" }
    ],
    faults: [{ ...failedUpdate, process: "api-server/0", resource: "pods", at_ms: 39_990 }]
  },
  {
    does: "a scheduler that retries a pod 40 s after a Node has changed",
    violates: "scheduler.binds-promptly",
    parts: {
      scheduler: { informers: lateHandlers("nodes", 40_000, (_, node) => node?.metadata?.labels[diskLabel.key]) }
    },
    operations: [
      pod({ ...specOf(), nodeSelector: { [diskLabel.key]: diskLabel.value } }),
      { type: "node.label", at_ms: 60_000, node: "worker-1", present: true }
    ]
  }
]

const { options } = judging()
const numbered = (steps: ReadonlyArray<Fields>): ReadonlyArray<Fields> => steps.map((step, id) => ({ id, ...step }))

it.each(behaviours)("$does violates $violates", ({ faults = [], operations, parts, topology, violates }) => {
  const small = smallRun([])
  const input = decodeRunInput({
    ...small,
    safety_ms: 320_000,
    topology: { ...small.topology, store: "abstract", leaderElect: false, ...topology },
    operations: numbered(operations),
    faults: numbered(faults)
  })
  expect(run(input, options).broken?.message).toBeUndefined()
  const properties = options.properties.filter(({ id }) => id === violates)
  expect(run(input, { properties, parts }).broken?.id).toBe(violates)
})
