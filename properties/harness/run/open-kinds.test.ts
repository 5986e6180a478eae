/** Custom objects and kinds that are only stored, in a run that checks every property. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { always } from "#properties/framework/property.ts"

const widgets = "widgets.example.com"
const definition = `customresourcedefinitions/${widgets}`
const apply = (resource: string, namespace: string, size = 1) =>
  ({ type: "open.apply", resource, namespace, name: "one", size })
const operations = [
  { type: "namespace.fill", name: "team-0", pods: 0, spec: { containers: [{ name: "main", image: "nginx" }] } },
  apply(widgets, "team-0"), apply("ingresses", "team-0"), apply(widgets, "default"), apply(widgets, "default", 2),
  apply("roles", "default"), { type: "namespace.delete", name: "team-0" },
  { type: "open.delete", resource: "customresourcedefinitions", namespace: "", name: "one" }
]

const simulate = (bodies, checked) => {
  const [changes, outcomes] = [[], []]
  const result = run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 120_000, core_ms: 0, healed_ms: 600_000,
    operations: bodies.map((body, i) => ({ id: i + 1, at_ms: 20_000 + i * 7_000, ...body })),
    // The operations follow one another sooner than the polls of discovery.
    topology: { etcds: 1, apiServers: 2, schedulers: 1, controllerManagers: 1, discoversAtOnce: true,
      resources: ["customresourcedefinitions", "ingresses"],
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }] }
  }), { properties: checked, record: ({ event }) => {
    if (event.type.startsWith("operation.") && "outcome" in event) outcomes.push(event.outcome)
    if (!("object" in event) || !/example.com|ingresses|roles/.test(event.key)) return
    changes.push(`${event.type.replace("object.", "")} ${event.key.replace("/registry/", "")}`)
  } })
  return { changes, outcomes, result }
}

it("deletes objects with their namespace or their definition, and serves only the listed resources", () => {
  const specs: Array<unknown> = []
  const own = always({ id: "own.widgets", says: "a Widget has a spec", each: "widgets.example.com",
    check: ({ spec }) => specs.push(spec) > 0 && spec !== undefined })
  const { changes, result } = simulate(operations, [...properties, own])
  expect(result.broken).toBeUndefined()
  expect(specs).toEqual([1, 1, 2].map((size) => ({ size, colour: "red" })))
  expect(changes).toEqual([
    `created ${definition}`, `updated ${definition}`, `created ${widgets}/team-0/one`, "created ingresses/team-0/one",
    `created ${widgets}/default/one`, `updated ${widgets}/default/one`, "deleted ingresses/team-0/one",
    `deleted ${widgets}/team-0/one`, `updated ${definition}`, `deleted ${widgets}/default/one`, `deleted ${definition}`
  ])
})

it("collects, counts and scales custom objects, and gives a contested name to one definition at a time", () => {
  const [services, gizmos] = ["services.example.com", "gizmos.example.com"]
  const named = (resource, name, more = {}) => ({ ...apply(resource, "default"), name, ...more })
  const remove = (resource, name, more = {}) => ({ type: "open.delete", resource, namespace: "default", name, ...more })
  const owner = { resource: services, name: "owner" }
  const { changes, outcomes, result } = simulate([
    named(services, "owner"), named("resourcequotas", "quota"), named(widgets, "a", { owner }), named(widgets, "b"),
    named(widgets, "a", { subresource: "scale", size: 3 }), named(gizmos, "g"),
    remove(services, "owner", { policy: "Foreground" }), named(widgets, "b"),
    named(services, "held", { hasFinalizer: true }), remove("customresourcedefinitions", services),
    named(services, "late"), named(services, "held", { hasFinalizer: false }), named(gizmos, "g")
  ], properties)
  expect(result.broken).toBeUndefined()
  expect(outcomes.filter((one) => one !== "ok")).toEqual(["Forbidden", "NotFound", "Forbidden"])
  expect(changes.filter((one) => !one.includes("definitions"))
    .map((one) => one.replace(/\.example.*\//, "/"))).toEqual([
    "created services/owner", "created widgets/a", "updated widgets/a", "updated services/owner", "deleted widgets/a",
    "deleted services/owner", "created widgets/b", "created services/held", "updated services/held",
    "deleted services/held", "created gizmos/g"
  ])
})
