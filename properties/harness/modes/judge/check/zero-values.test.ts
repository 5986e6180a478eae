/** Optional fields may be absent from any recorded object, and users' strings may be anything. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { resolved } from "#model/objects/zero-values.ts"
import { kindOf } from "#model/observed.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { withCompleteObjects } from "#harness/recordings/read/zero-values.ts"
import { compile } from "#harness/checks/conformance/compile.ts"
import { isSource, needsOf } from "#properties/framework/required-events.ts"
import { History } from "#properties/framework/history.ts"
import { recordedLines } from "#properties/testing/recordings.ts"
import { recordings } from "#traces/fixtures/real.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const numRuns = Number(process.env["PLIMSOLL_CASES"] ?? 15)
const checkable =
  [...properties, ...recordedOnly].filter((property) => property.kind !== "sometimes" && !property.isOurs
  && needsOf(property).every((need) => !isSource(need) || ["objects", "times", "versions"].includes(need)))

const hears = ({ hears }, { event }) => hears === undefined || hears.some((prefix) =>
  event.type.startsWith(prefix) || event.type.replace("object", event.resource).startsWith(prefix))

/** Runs every monitor and every guard over all lines, past any violation, and returns what was thrown. */
const exceptions = (lines) => {
  const thrown = new Set()
  const attempt = (who, action) => {
    try {
      action()
    } catch (error) {
      thrown.add(`${who}: ${error.stack.split("\n").slice(0, 2).join("")}`)
    }
  }
  const history = new History()
  const monitors = checkable.map((property) => ({ property, monitor: property.make(history, () => {}) }))
  const instances = new Map()
  for (const line of lines.map(withCompleteObjects)) {
    history.settle()
    attempt("history", () => history.onEvent(line))
    for (const { monitor, property } of monitors) {
      if (!hears(property, line)) continue
      attempt(property.id, () => typeof monitor === "function" ? monitor(line) : monitor.line?.(line))
    }
    if (line.chart === "") continue
    const chart = compile(charts[line.chart])
    if (!instances.has(line.entity)) instances.set(line.entity, chart.start())
    const event = { ...line, ...line.event }
    attempt(line.chart, () => {
      if (chart.step(instances.get(line.entity), event)) return
      // Start again from this version, so that the guards of later changes run too.
      instances.set(line.entity, chart.start())
      chart.step(instances.get(line.entity), { ...event, type: "object.seen" })
    })
  }
  history.end_ms = lines.at(-1).at_ms + 3_600_000
  for (const { monitor, property } of monitors) {
    attempt(property.id, () => [monitor.holds?.(), ...monitor.open?.() ?? []])
  }
  return [...thrown]
}

/** The readers need these to know which object an event is about. */
const identity = /^\w+\.metadata(\.(name|namespace|uid|resourceVersion))?$/

/** A copy without the optional fields for whose path `drops` is true. */
const without = (value, schema, path, drops) => {
  if (Array.isArray(value)) return value.map((item) => without(item, resolved(schema.items ?? {}), path, drops))
  if (typeof value !== "object" || value === null || schema.properties === undefined) return value
  return Object.fromEntries(Object.entries(value).flatMap(([name, inner]) => {
    const at = `${path}.${name}`
    const isOptional = !schema.required?.includes(name) && !identity.test(at)
    return isOptional && drops(at, inner, schema.properties[name]) ? []
      : [[name, without(inner, resolved(schema.properties[name] ?? {}), at, drops)]]
  }))
}

const rewritten = (lines, rewrite) => {
  const last = new Map()
  return lines.map((line) => {
    const previous = last.get(line.entity)
    const object = rewrite(line.event)
    last.set(line.entity, object)
    return { ...line, event: { ...line.event, object, ...("previous" in line.event ? { previous } : {}) } }
  })
}
const thinned = (lines, drops) => rewritten(lines, ({ object, resource }) =>
  without(object, resolved({ $ref: kindOf(resource)?.schema ?? "" }), resource, drops))

const cache = new Map()
const linesOf = (file) => cache.get(file) ?? cache.set(file, recordedLines(file)).get(file)
const short = recordings.filter((file) => !file.startsWith("chaos"))

describe("absent optional fields", () => {
  it("make no property and no guard throw", async () => {
    const rate = fc.constantFrom(0.01, 0.05, 0.2, 0.5)
    const files = fc.constantFrom(...short)
    await fc.assert(fc.property(files, rate, fc.boolean(), fc.integer(), (file, p, isByPath, seed) => {
      const dice = drawValues(fc.noBias(fc.nat(999)), { seed, numRuns: 1_009 })
      let thrown = 0
      const roll = () => dice[thrown++ % dice.length] < 1_000 * p
      const byPath = new Map()
      const drops = (path) => !isByPath ? roll() : byPath.get(path) ?? byPath.set(path, roll()).get(path)
      expect(exceptions(thinned(linesOf(file), drops))).toEqual([])
    }), { numRuns, seed: 42, endOnFailure: true })
  })

  it("are restored if they were empty structs", () => {
    const lines = linesOf("job.ndjson.gz").filter(({ event }) => event.resource !== "events")
    const thin = thinned(lines, (_path, value, field) => JSON.stringify([value, field?.default]) === "[{},{}]")
    expect(JSON.stringify(thin)).not.toContain("lastState\":{}")
    expect(thin.map(withCompleteObjects)).toEqual(lines)
  })

  it("are not added to what a real API server wrote", () => {
    expect(short.flatMap(linesOf).filter((line) => withCompleteObjects(line) !== line)).toEqual([])
  })
})

it.each(["constructor", "__proto__"])("no property and no guard throws on names and keys like %s", (text) => {
  const withKey = (record, value) => ({ ...record, [text]: value })
  const container = (one) => ({ ...one, name: text, image: text,
    resources: { requests: withKey(one.resources?.requests, "1") } })
  const renamed = ({ object, resource }) => ({
    ...object,
    metadata: { ...object.metadata, labels: withKey(object.metadata.labels, text),
      annotations: withKey(object.metadata.annotations, text) },
    ...resource !== "pods" ? {} : { spec: { ...object.spec, containers: object.spec.containers.map(container),
      nodeSelector: withKey({}, text) } },
    ...object.status?.conditions === undefined ? {} : { status: { ...object.status,
      conditions: [...object.status.conditions.map((one) => ({ ...one, reason: text })),
        { type: text, status: text }] } }
  })
  for (const name of ["job", "pdb-drain", "rolling-update"]) {
    expect(exceptions(rewritten(linesOf(`${name}.ndjson.gz`), renamed))).toEqual([])
  }
})
