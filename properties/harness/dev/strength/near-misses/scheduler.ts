/** Near misses of the scheduler. */
import { defaultQueueParts, type QueueParts } from "#impl/scheduler/queue.ts"
import { type NearMiss, shortInput } from "#properties/harness/dev/strength/near-misses/near-miss.ts"

const pod = (name: string, at_ms: number, spec: object = {}): object => ({
  at_ms,
  type: "pod.create",
  name,
  spec: { containers: [{ name: "main", image: "web:1" }], ...spec }
})
const requesting = (cpu: string): object => ({
  containers: [{ name: "main", image: "web:1", resources: { requests: { cpu } } }]
})
const term = { namespaceSelector: {}, labelSelector: { matchLabels: { app: "db" } }, topologyKey: "zone" }
const selectsNamespaces = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
const claim = { at_ms: 5_000, type: "claim.create", name: "data", storageClass: "standard", mode: "ReadWriteOnce" }

const withQueue = (parts: Partial<QueueParts>): NearMiss["parts"] => ({
  scheduler: { queue: { ...defaultQueueParts, ...parts } }
})
const ignoring = (name: string): NearMiss["parts"] => withQueue({ mayPop: ({ metadata }) => metadata.name !== name })

/** The queue asks every 50 ms, so the pod waits for 5 s. */
const delaying = (name: string): NearMiss["parts"] => {
  let refusals = 0
  return withQueue({ mayPop: ({ metadata }) => metadata.name !== name || ++refusals % 100 === 0 })
}

const deviceClaim = {
  at_ms: 3_000,
  type: "any.create",
  resource: "resourceclaims",
  object: { metadata: { name: "gpu", namespace: "default" }, spec: {} }
}

export const nearMisses: ReadonlyArray<NearMiss> = [
  {
    allowance: "no-feasible-node",
    behaviour: "a pod that fits exactly is never scheduled",
    violates: "scheduler.feasible-pod-scheduled",
    input: shortInput({ operations: [pod("web", 5_000, requesting("4"))], safety_ms: 10_000 }),
    parts: ignoring("web")
  },
  {
    allowance: "other-scheduler",
    behaviour: "a pod that names the default scheduler is never scheduled",
    violates: "scheduler.feasible-pod-scheduled",
    input: shortInput({ operations: [pod("web", 5_000, { schedulerName: "default-scheduler" })], safety_ms: 10_000 }),
    parts: ignoring("web")
  },
  {
    allowance: "listing-namespaces",
    behaviour: "the scheduler idles long after it has listed the Namespaces",
    violates: "scheduler.no-idling",
    input: shortInput({ operations: [pod("first", 5_000, selectsNamespaces), pod("web", 20_000)], safety_ms: 30_000 }),
    parts: delaying("web")
  },
  {
    allowance: "waits-for-provisioner",
    behaviour: "a pod with a claim gets no cycle, so no node is selected for its volume",
    violates: "scheduler.pending-pod-reported",
    hides: "scheduler",
    input: shortInput({
      operations: [claim, { at_ms: 6_000, type: "writer.create", name: "writer", claim: "data" }],
      topology: { hasStorage: true },
      safety_ms: 60_000
    }),
    parts: ignoring("writer")
  },
  {
    allowance: "waits-for-resource-claim",
    behaviour: "a pod whose ResourceClaim exists gets no cycle",
    violates: "scheduler.pending-pod-reported",
    hides: "scheduler",
    input: shortInput({
      operations: [deviceClaim, pod("web", 5_000, { resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] })],
      topology: { resources: ["resourceclaims"] },
      safety_ms: 60_000
    }),
    parts: ignoring("web")
  },
  {
    allowance: "pod-with-claims",
    behaviour: "a pod without claims is woken by a label that cannot help it",
    violates: "scheduler.wake-up-justified",
    input: shortInput({
      operations: [
        claim,
        pod("web", 6_000, requesting("64")),
        { at_ms: 20_000, type: "node.label", node: "worker-1", present: true }
      ],
      topology: { hasStorage: true },
      safety_ms: 30_000
    }),
    parts: withQueue({ isWakeUp: () => true })
  }
]
