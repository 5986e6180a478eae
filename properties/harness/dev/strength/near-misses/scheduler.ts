/** Near misses of the scheduler. */
import { type Plugin, type Rejection, rejection } from "#impl/scheduler/framework.ts"
import { defaultPlugins } from "#impl/scheduler/plugins.ts"
import { nodeResourcesFit } from "#impl/scheduler/plugins/node-resources-fit.ts"
import { defaultQueueParts, type QueueParts } from "#impl/scheduler/queue.ts"
import { type NearMiss, shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"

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

/** The filter of the nodes' resources gives this result for the pod "web", on every node. */
const withFitOfWeb = (result: Rejection | undefined): NearMiss["parts"] => {
  const filter: Plugin["filter"] = (info, snapshot) =>
    info.pod.metadata.name === "web" ? () => result : nodeResourcesFit.filter!(info, snapshot)
  const plugins = defaultPlugins.map((plugin) => (plugin === nodeResourcesFit ? { ...plugin, filter } : plugin))
  return { scheduler: { plugins } }
}

/** The claim has long been bound when the pod is created, and the pod fits on no node. */
const tooLargeWithClaim = shortInput({
  operations: [
    { ...claim, storageClass: "immediate" },
    pod("web", 120_000, {
      ...requesting("64"),
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
    })
  ],
  topology: { hasStorage: true },
  safety_ms: 130_000
})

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
  },
  {
    allowance: "claims-uncertain",
    behaviour: "a pod with a bound claim passes the filters of a node on which it does not fit",
    violates: "scheduler.filter-results-correct",
    input: tooLargeWithClaim,
    parts: withFitOfWeb(undefined)
  },
  {
    allowance: "cycle-uncertain",
    behaviour: "the message of a pod with a bound claim names memory, although the node lacks CPU",
    violates: "scheduler.unschedulable-message-correct",
    input: tooLargeWithClaim,
    parts: withFitOfWeb(rejection("Insufficient memory", true))
  },
  {
    allowance: "waits-for-storage",
    behaviour: "a pod whose only volume is an emptyDir is never scheduled",
    violates: "scheduler.feasible-pod-scheduled",
    input: shortInput({
      operations: [claim, pod("web", 6_000, { volumes: [{ name: "data", emptyDir: {} }] })],
      topology: { hasStorage: true },
      safety_ms: 10_000
    }),
    parts: ignoring("web")
  }
]
