/** A clock stops for the refused creations that Kubernetes' controllers send, and for no others. */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { Client } from "#impl/client.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"
import { withGenericDelay } from "#harness/bugs/generic-delays.ts"
import { run } from "#harness/run.ts"

const containers = [{ name: "main", image: "web:1" }]
const labels = { app: "web" }
const templateOf = (more = {}) => ({ metadata: { labels }, spec: { containers, ...more } })
const selector = { matchLabels: labels }

/** By resource: the prefix of its properties, and the spec for that many pods. A DaemonSet gets one on each node. */
const workloads = {
  replicasets: ["replica-set", (replicas) => ({ replicas, selector, template: templateOf() })],
  replicationcontrollers: [
    "replication-controller",
    (replicas) => ({ replicas, selector: labels, template: templateOf() })
  ],
  jobs: ["job", (parallelism) => ({ parallelism, template: templateOf({ restartPolicy: "Never" }) })],
  daemonsets: ["daemon-set", () => ({ selector, template: templateOf() })]
}

const creation = (at_ms, resource, metadata, spec) => ({
  at_ms,
  type: "any.create",
  resource,
  object: { metadata, spec }
})
const inShop = (name) => ({ name, namespace: "shop" })

const refusals = {
  // The namespace controller deletes the workloads only once this pod is gone.
  "a terminating namespace": [
    creation(8_000, "pods", { ...inShop("held"), finalizers: ["example.com/held"] }, { containers }),
    { at_ms: 41_500, type: "namespace.delete", name: "shop" }
  ],
  "a quota": [creation(8_000, "resourcequotas", inShop("pods"), { hard: { pods: "15" } })]
}

const inputOf = (resource, refusal, pods = 31, rate_per_s = 1) => {
  const [, specOf] = workloads[resource]
  const capacity = { cpu: "4", memory: "8Gi", pods: "110" }
  const nodes = resource === "daemonsets" ? pods : 1
  const input = shortInput({
    operations: [
      creation(5_000, "namespaces", { name: "shop" }),
      creation(40_000, resource, inShop("web"), specOf(pods)),
      ...refusals[refusal],
      // Its requests wait behind the batch of 16.
      creation(57_000, resource, { name: "other", namespace: "default" }, specOf(1))
    ],
    safety_ms: 110_000,
    topology: {
      controllerRequests_per_s: rate_per_s,
      resources: ["daemonsets", "replicationcontrollers"],
      workers: Array.from({ length: nodes }, (_, index) => ({ name: `worker-${index}`, zone: "zone-a", capacity }))
    }
  })
  return { ...input(), healed_ms: 1_000 }
}

/** Also returns the number of refused requests. */
const play = (resource, input, options = {}) => {
  let refused = 0
  const record = ({ event }) => void (event.type === "request.answered" && event.code === 403 && refused++)
  const checked = properties.filter(({ id, work }) => work !== undefined && id.startsWith(`${workloads[resource][0]}.`))
  expect(checked).not.toHaveLength(0)
  return { violated: run(input, { properties: checked, record, ...options }).broken?.id, refused }
}

/** Gives the ReplicaSet controller another way to create. It keeps its rate limit. */
const creating = (change) => {
  const runOf = (name, controller) =>
    name !== "replicaset-controller"
      ? controller
      : Client.use((client) => Effect.provideService(controller, Client, { ...client, create: change(client.create) }))
  return { program: (_, program) => Effect.provideService(program, SharedParts, { runOf }) }
}

const late = "replica-set.converges-promptly"

describe.each(Object.keys(refusals))("while %s refuses creations", (refusal) => {
  it.each(Object.keys(workloads))("the controller of %s may finish its batches", (resource) => {
    const { refused, violated } = play(resource, inputOf(resource, refusal))
    expect(violated).toBeUndefined()
    expect(refused).toBeGreaterThanOrEqual(16)
  })

  it("an external process may do so too", () => {
    const input = inputOf("replicasets", refusal, 63)
    expect(play("replicasets", input, { hides: "controller-manager" }).violated).toBeUndefined()
  })

  it("a controller that sleeps after them is late", () => {
    const victim = { process: "controller-manager", controller: undefined, queues: ["replicaset"] }
    const input = inputOf("replicasets", refusal)
    const parts = withGenericDelay("sleeping sync", victim, { from_ms: 57_000, to_ms: 90_000 })
    expect(play("replicasets", input, { parts }).violated).toBe(late)
  })
})

describe.each([undefined, "controller-manager"])("a controller is late (hidden: %s)", (hides) => {
  const twice = creating(
    (create) =>
      (...args) =>
        Effect.retry(create(...args), { times: 1 })
  )
  const fourTimes = creating(
    (create) =>
      (...args) =>
        Effect.retry(create(...args), { times: 3 })
  )

  it("if it repeats the creations that a quota refuses", () => {
    expect(play("replicasets", inputOf("replicasets", "a quota"), { hides, parts: fourTimes }).violated).toBe(late)
  })

  it("if it sends a terminating namespace more creations than one sync may", () => {
    const input = inputOf("replicasets", "a terminating namespace", 500, 20)
    const { refused, violated } = play("replicasets", input, { hides })
    expect(violated).toBeUndefined()
    expect(refused).toBeGreaterThan(400)
    expect(play("replicasets", input, { hides, parts: twice }).violated).toBe(late)
  })
})
