/** Whatever a client sends, the API server answers with an object or a Status. It never throws. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { apiVersionOf, kinds, resources } from "#model/kinds.ts"
import { resolved } from "#model/objects/zero-values.ts"
import { play } from "#harness/dev/fidelity/replay-requests.ts"
import { realRecords } from "#traces/fixtures/real.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const numRuns = Number(process.env["PLIMSOLL_CASES"] ?? 20)

/** The kinds that the recorded requests do not create. */
const unrecorded = {
  ipaddresses: { metadata: { name: "10.96.3.4" }, spec: { parentRef: { resource: "services", name: "s" } } },
  servicecidrs: { metadata: { name: "more" }, spec: { cidrs: ["10.97.0.0/16"] } },
  csinodes: { metadata: { name: "n" }, spec: { drivers: [{ name: "d.example.com", nodeID: "n" }] } }
}
const recorded = realRecords("answers.ndjson.gz").filter(({ code, method }) => method === "POST" && code === 201)
const validOf = (resource) => {
  const bodies = recorded.filter(({ path }) => path.endsWith(`/${resource}`))
    .map(({ body }) => typeof body === "string" ? JSON.parse(body) : body)
    .filter((body) => body?.kind === kinds[resource].kind && body.metadata?.name !== undefined)
  return bodies.length > 0 ? bodies : [unrecorded[resource]]
}

const texts = ["", "a", "constructor", "__proto__", "toString", "-1", "0", "10%", "1Gi", "1e999", "10.96.0.9", "::1",
  "10.0.0.0/33", "None", "a/b", "x".repeat(300), "2026-01-01T00:00:00Z", "2026-02-31T25:00:00Z", "cpu", "In", "Exists"]
const isMap = (schema) => schema.additionalProperties !== undefined

/** A value that mostly fits the schema, so that it passes decoding and reaches defaulting and validation. */
const valueFor = (schema, pick, depth = 0) => {
  const shape = resolved(schema)
  if (pick(20) === 0) return [null, {}, [], [null], 7, "a", true][pick(7)]
  const some = (make) => Array.from({ length: depth > 3 ? 0 : pick(3) }, make)
  const choices = schema.enum ?? shape.enum
  if (choices !== undefined && pick(5) > 0) return choices[pick(choices.length)]
  if (shape.type === "array") return some(() => valueFor(shape.items, pick, depth + 1))
  if (isMap(shape)) {
    return Object.fromEntries(some(() => [texts[pick(texts.length)], valueFor(shape.additionalProperties, pick)]))
  }
  if (shape.properties !== undefined) {
    const fields = Object.entries(shape.properties)
    return Object.fromEntries(fields.filter(() => depth <= 3 && pick(fields.length) < 2)
      .map(([name, field]) => [name, valueFor(field, pick, depth + 1)]))
  }
  if (shape.type === "boolean") return pick(2) === 0
  return shape.type === "integer" || (shape.type !== "string" && pick(2) === 0)
    ? [0, 1, -1, 80, 2 ** 31 - 1][pick(5)] : texts[pick(texts.length)]
}

/** Removes, adds or replaces one field at any depth. */
const mutated = (value, schema, pick) => {
  const shape = resolved(schema)
  if (Array.isArray(value) && value.length > 0 && pick(4) > 0) {
    const at = pick(value.length)
    return value.with(at, mutated(value[at], shape.items ?? {}, pick))
  }
  if (shape.properties === undefined || typeof value !== "object" || value === null) return valueFor(schema, pick)
  const present = Object.keys(value).filter((name) => Object.hasOwn(shape.properties, name))
  const names = (present.length > 0 && pick(4) > 0 ? present : Object.keys(shape.properties))
    .filter((name, _, all) => all.length < 3 || (name !== "kind" && name !== "apiVersion"))
  const name = names[pick(names.length)]
  const { [name]: old, ...others } = value
  return pick(8) === 0 ? others : { ...others, [name]: mutated(old, shape.properties[name], pick) }
}

const at_ms = Date.UTC(2026, 0, 1)
const patches = ["application/merge-patch+json", "application/strategic-merge-patch+json"]

/** Creates a mutated object, then creates a valid one and writes mutations over it in every way. */
const requestsFor = (resource, seed, number) => {
  const dice = drawValues(fc.noBias(fc.nat()), { seed, numRuns: 499 })
  let thrown = 0
  const pick = (below) => dice[thrown++ % dice.length] % below
  const kind = kinds[resource]
  const bodies = validOf(resource)
  const base = bodies[pick(bodies.length)]
  const named = (name) => ({ ...base, apiVersion: apiVersionOf(kind), kind: kind.kind,
    metadata: { ...base.metadata, name, namespace: undefined } })
  const name = resource === "ipaddresses" ? `10.96.${number >> 8}.${number % 256}` : `valid-${number}`
  const change = (object, times = 1 + pick(3)) =>
    times === 0 ? object : change(mutated(object, { $ref: kind.schema }, pick), times - 1)
  const path = `/${kind.group === "" ? "api" : "apis"}/${apiVersionOf(kind)}`
    + `${kind.namespaced ? "/namespaces/default" : ""}/${resource}`
  const parts = ["", ...kind.subresources.filter((part) => /^(status|finalize|ephemeralcontainers)$/.test(part))
    .map((part) => `/${part}`)]
  return [
    { method: "POST", path, body: change(named(resource === "ipaddresses" ? name : `mutant-${number}`)) },
    { method: "POST", path, body: named(name), isValid: true },
    ...parts.flatMap((part) => [
      { method: "PUT", path: `${path}/${name}${part}`, body: change(named(name)) },
      ...patches.map((type) => ({ method: "PATCH", path: `${path}/${name}${part}`, type, body: change(named(name)) }))
    ]),
    { method: "DELETE", path: `${path}/${name}` }
  ]
}

const account = { method: "POST", path: "/api/v1/namespaces/default/serviceaccounts",
  body: { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } } }
const sent = (requests) => play([account, ...requests].map((request, i) => ({
  at_ms: at_ms + i, why: "", accept: "", code: 201, warning: "", by: "", type: "", answer: {}, ...request,
  body: request.body && JSON.parse(JSON.stringify(request.body))
})))

it.each(resources)("answers every mutation of valid %s", async (resource) => {
  const seeds = drawValues(fc.noBias(fc.integer()), { seed: 42, numRuns })
  const verdicts = await sent(seeds.flatMap((seed, number) => requestsFor(resource, seed, number)))
  const otherCode = ({ differs }) => differs.some((text) => text.startsWith("code"))
  expect(verdicts.filter(({ differs }) => differs.some((text) => text.includes("simulated InternalError")))).toEqual([])
  // The updates reach validation only if the valid objects exist.
  expect(verdicts.filter((one) => one.recorded.isValid && !otherCode(one)).length).toBeGreaterThan(numRuns / 4)
}, 600_000)

it("rejects an endpoint without addresses", async () => {
  const message = "EndpointSlice.discovery.k8s.io \"s\" is invalid: endpoints[0].addresses: Required value: "
    + "must contain at least 1 address"
  const [, { sameWords }] = await sent([{
    method: "POST", path: "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", code: 422,
    body: { metadata: { name: "s" }, addressType: "IPv4", endpoints: [{ addresses: [] }] },
    answer: { kind: "Status", code: 422, reason: "Invalid", message }
  }])
  expect(sameWords).toBe(true)
})
