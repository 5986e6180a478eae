/** Custom objects and kinds that are only stored, in a run that checks every property. */
import { expect, it } from "vitest"
import { properties } from "#properties/all.ts"
import { decodeRunInput } from "#properties/harness/generators/run-input.ts"
import { run } from "#properties/harness/run.ts"
import { always } from "#properties/property.ts"

const widgets = "widgets.example.com"
const apply = (resource: string, namespace: string, size = 1) =>
  ({ type: "open.apply", resource, namespace, name: "one", size })
const operations = [
  { type: "namespace.fill", name: "team-0", pods: 0, spec: { containers: [{ name: "main", image: "nginx" }] } },
  apply(widgets, "team-0"), apply("ingresses", "team-0"), apply(widgets, "default"), apply(widgets, "default", 2),
  apply("roles", "default"), { type: "namespace.delete", name: "team-0" },
  { type: "open.delete", resource: "customresourcedefinitions", namespace: "", name: "one" }
].map((body, i) => ({ id: i + 1, at_ms: 20_000 + i * 7_000, ...body }))

it("deletes objects with their namespace or their definition, and serves only the listed resources", () => {
  const changes: Array<string> = []
  const specs: Array<unknown> = []
  const own = always({ id: "own.widgets", says: "a Widget has a spec", each: widgets as "roles",
    check: ({ spec }) => specs.push(spec) > 0 && spec !== undefined })
  const result = run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 80_000, core_ms: 0, healed_ms: 600_000, operations,
    topology: { etcds: 1, apiServers: 2, schedulers: 1, controllerManagers: 1,
      resources: ["customresourcedefinitions", "ingresses"],
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }] }
  }), { properties: [...properties, own], record: ({ event }) => {
    if ("object" in event && /widgets|ingresses|roles/.test(event.key)) changes.push(`${event.type} ${event.key}`)
  } })
  expect(result.broken).toBeUndefined()
  expect(specs).toEqual([1, 1, 2].map((size) => ({ size, colour: "red" })))
  expect(changes.map((one) => one.replace("object.", "").replace("/registry/", ""))).toEqual([
    `created customresourcedefinitions/${widgets}`, `created ${widgets}/team-0/one`, "created ingresses/team-0/one",
    `created ${widgets}/default/one`, `updated ${widgets}/default/one`, "deleted ingresses/team-0/one",
    `deleted ${widgets}/team-0/one`, `deleted ${widgets}/default/one`, `deleted customresourcedefinitions/${widgets}`
  ])
})
