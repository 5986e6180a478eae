/** Users' controllers in the simulation. */
import { readFileSync } from "node:fs"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { controllerHolds, controllerInput, controllerReference, defineController } from "#harness/library/controller.ts"
import { packageFile } from "#harness/package-files.ts"
import { always, eventually, properties } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { apps, creation, definition, operator, step } from "#properties/testing/custom-controllers.ts"
import { decodeTrace } from "#traces/format.ts"
import { drawValues } from "#harness/generate/draw-values.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const out = newDirectory()
const define = (reconcile, more = {}) =>
  defineController({ name: "app", definitions: [definition], for: apps, reconcile, ...more })
/** A run without faults, with these steps two seconds apart. */
const inputOf = (controller, ...steps) => {
  const inputs = steps.map((one) =>
    drawValues(controllerInput(controller, { step: fc.constant(one), steps: 1, faults: 0 }),
      { seed: 1, numRuns: 1 })[0])
  return { ...inputs[0], safety_ms: 30_000,
    operations: inputs.map(({ operations: [one] }, i) => ({ ...one, id: i + 1, at_ms: 10_000 + 2_000 * i })) }
}
const play = (controller, checked = [], ...steps) =>
  controllerHolds(controller, checked, { out })(inputOf(controller, creation("a", 1), ...steps))
/** Checks a run without faults, and returns the check of the same run with one of the generated faults. */
const playWith = (controller, checked, isWanted) => {
  const input = inputOf(controller, creation("a", 1))
  const fault = drawValues(controllerInput(controller, { step }), { seed: 1, numRuns: 100 })
    .flatMap(({ faults }) => faults).find(isWanted)
  const holds = controllerHolds(controller, checked, { out })
  holds(input)
  return () => holds({ ...input, healed_ms: 30_000, faults: [{ ...fault, at_ms: 9_999 }] })
}

describe("the built-in properties", () => {
  it("hold beside an operator with workloads, a finalizer, a period and a failing request", async () => {
    const kinds = new Set()
    const record = ({ event }) => event.type === "object.created" && kinds.add(event.object.kind)
    await fc.assert(fc.property(controllerInput(operator, { step }),
      controllerHolds(operator, properties, { out, record })),
      { seed: 1, numRuns: 1 })
    expect([...kinds]).toEqual(expect.arrayContaining(["App", "ReplicaSet", "StatefulSet", "Pod"]))
  })
  it("release a pod whose status the controller writes", () => {
    const phases = []
    play(define(function*(key, { cache, client }) {
      const pod = cache.get("pods", key)
      const spec = { containers: [{ name: "main", image: "nginx" }] }
      if (pod === undefined) yield* client.create("pods", { metadata: key, spec })
      else if (pod.status.phase === "Running" && phases.length === 0) {
        phases.push((yield* client.patchStatus("pods", key, { status: { phase: "Pending" } })).status.phase)
      }
    }, { watches: { pods: ({ metadata }) => [metadata] } }), properties)
    expect(phases).toEqual(["Pending"])
  })
})

describe("the faults", () => {
  it("include a crash between two writes, after which the memory is new", () => {
    const forgetful = define(function*(key, { cache, client, memory }) {
      if (cache.get(apps, key) === undefined) return
      if ((yield* client.list("configmaps", { labels: { app: key.name } })).length === 0) {
        memory.add(key.name)
        yield* client.create("configmaps", { metadata: { ...key, labels: { app: key.name } } })
      }
      if (memory.has(key.name)) yield* client.patchStatus(apps, key, { status: { ready: 1 } })
    }, { memory: () => new Set() })
    const ready = eventually({ id: "app.ready", says: "every App is ready", each: apps,
      check: ({ status }) => status?.ready === 1 })
    expect(playWith(forgetful, [ready], ({ upon }) => upon?.nth === 1))
      .toThrow("violated app.ready: every App is ready")
  })
  it("include a lost response to a write that took effect", () => {
    const repeating = define(function*(key, { cache, client, memory }) {
      const app = cache.get(apps, key)
      if (app === undefined || memory.has(key.name)) return
      yield* client.create("secrets",
        { metadata: { namespace: key.namespace, generateName: "a-", ownerReferences: [controllerReference(app)] } })
      memory.add(key.name)
    }, { memory: () => new Set() })
    const one = always({ id: "app.one-secret", says: "there is one Secret", each: "secrets.created",
      check: (_, { now }) => [...now.secrets.all()].length === 1 })
    expect(playWith(repeating, [one], ({ nth, outcome, verb }) =>
      outcome === "timeout" && verb === "create" && nth === 1)).toThrow("violated app.one-secret: there is one Secret")
  })
})

describe("an exception", () => {
  it("is a violation with the user's stack, shrunk by the user's arbitrary, with a trace", async () => {
    const fragile = define(function*(key, { cache }) {
      if (cache.get(apps, key)?.spec.size >= 5) throw new RangeError("too large")
      yield* []
    })
    const { counterexample: [input], errorInstance } = await runDetails(fc.property(
      controllerInput(fragile, { step: fc.nat(15).map((n) => creation("a", n)), steps: 2, faults: 1 }),
      controllerHolds(fragile, [], { out })), { seed: 1 })
    expect(input).toMatchObject({ faults: [], operations: [{ object: { spec: { size: 5 } } }] })
    const file = `${out}/app-custom-controller.no-exception.ndjson`
    expect(errorInstance.message).toMatch(/^violated .*\n.*threw in the reconcile of default\/a: RangeError: too large/)
    expect(errorInstance.message).toContain("controller.test.ts")
    expect(errorInstance.message).toContain(`trace: plimsoll show ${file}`)
    const text = readFileSync(file, "utf8")
    const { header } = decodeTrace(text, file)
    expect(header.input).toEqual(input)
    expect(() => controllerHolds(fragile, [], { out })(header.input)).toThrow("too large")
    expect(readFileSync(file, "utf8") === text).toBe(true)
    expect(await inProcess("show", file)).toMatchObject({ status: 0, stdout: expect.stringContaining("too large") })
    expect(await inProcess("replay", file))
      .toMatchObject({ status: 64, stderr: expect.stringContaining('needs the code of the controller "app"') })
  })
  const idle = function*() { yield* [] }
  const fail = () => { throw new Error("mine") }
  it.each([
    ["in memory(): Error: mine", idle, { memory: fail }],
    ["in the watch of namespaces: Error: mine", idle, { watches: { namespaces: fail } }],
    ["spec.scope", idle, { definitions: [{ ...definition, spec: { ...definition.spec, scope: "Galaxy" } }] }],
    ['the cache has no "pods"', function*(key, { cache }) { yield* [cache.get("pods", key)] }, {}],
    ["get pods was never sent", function*(key, { client }) { yield* (client.get("pods", key), []) }, {}],
    ["with yield*", function*(key, { client }) { yield client.get("pods", key) }, {}]
  ])("is reported for a mistake: %s", (message, reconcile, more) => {
    expect(() => play(define(reconcile, more), properties)).toThrow(message)
  })
})

it("retries after an ApiError and requeues in simulated time, and gives the controller copies", () => {
  const seen = []
  play(define(function*(key, { cache, client, now_ms }) {
    seen.push({ at_ms: now_ms(), size: cache.get(apps, key).spec.size++ })
    if (seen.length === 1) yield* client.get("configmaps", key)
    return { requeueAfter_ms: seen.length === 2 ? 7_000 : 0 }
  }))
  expect(seen.map(({ size }) => size)).toEqual([1, 1, 1])
  expect(seen[2].at_ms - seen[1].at_ms).toBeCloseTo(7_000, -1)
})

it("runs several controllers, and the garbage collector deletes what they own", () => {
  const maker = (name) => define(function*(key, { cache, client }) {
    const [app, own] = [cache.get(apps, key), { ...key, name }]
    if (app === undefined || cache.get("configmaps", own) !== undefined) return
    yield* client.create("configmaps", { metadata: { ...own, ownerReferences: [controllerReference(app)] } })
  }, { name, owns: ["configmaps"] })
  const changes = []
  const watcher = always({ id: "own.changes", says: "notes changes", each: ["configmaps.created", "configmaps.deleted"],
    while: ({ metadata }) => metadata.name !== "kube-root-ca.crt",
    check: ({ metadata }, { line }) => changes.push(`${metadata.name} ${line.event.type.slice(7, 8)}`) > 0 })
  play([maker("x"), maker("y")], [watcher], { verb: "delete", resource: "configmaps", name: "x" },
    { verb: "delete", resource: apps, name: "a" })
  expect(changes.toSorted((a, b) => a[0].localeCompare(b[0])).join()).toBe("x c,x d,x c,x d,y c,y d")
})

it("names the error that keeps a controller from converging", () => {
  const stuck = define(function*(key, { client }) { yield* client.get("configmaps", key) })
  const never = eventually({ id: "app.never", says: "no App remains", each: apps, check: () => false })
  expect(() => controllerHolds(stuck, [never], { out })({ ...inputOf(stuck, creation("a", 1)), healed_ms: 10_000 }))
    .toThrow("the last reconcile of default/a by app failed with NotFound")
})

it("rejects invalid controllers and steps", () => {
  expect(() => define(async () => {})).toThrow("must be a generator function")
  expect(() => defineController({ ...operator, owns: ["Pod"] })).toThrow('"Pod" is neither a built-in resource')
  expect(() => controllerHolds([operator, operator], [])).toThrow("different names")
  expect(() => inputOf(operator, { verb: "delete", resource: "apps", name: "a" })).toThrow('in a step, "apps"')
  expect(() => play(operator, [], creation("b", -1))).toThrow("got Invalid for the step that creates apps.example.com")
  expect(() => controllerHolds({ ...operator, name: "other" }, [])(inputOf(operator, creation("a", 1))))
    .toThrow("does not run other")
})

await import(packageFile("examples/controller/website.test.ts"))
