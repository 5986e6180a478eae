/** The `Cluster` service, as a user's test gets it. */
import { readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { Cause, Clock, Effect, Exit, Fiber, Option, Schedule, Stream } from "effect"
import { describe, expect, it, vi } from "vitest"
import { BadInput, Cluster, Inconclusive, Violated } from "#harness/library/effect.ts"
import { packageFile } from "#harness/package-files.ts"
import { always, fault, leadsTo } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { encodeLine } from "#traces/format.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const manifests = packageFile("examples/vitest/web.yaml")
const provided = (test, options = {}) =>
  Effect.provide(
    Cluster.use((cluster) => Effect.gen(() => test(cluster))),
    Cluster.layer({ manifests, cluster: { nodes: 2 }, out: newDirectory(), ...options })
  )
const play = (test, options?) => Effect.runPromise(provided(test, options))
const failureOf = (test, options?) => Effect.runPromise(Effect.flip(provided(test, options)))
const target = "deployment/web"
const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { a: "1" } }
const unschedulable = { patch: { target, patch: { spec: { template: { spec: { nodeSelector: { disk: "none" } } } } } } }

it("answers requests as the API server does, with typed errors", () =>
  play(function* (cluster) {
    const created = yield* cluster.create("configmaps", settings)
    yield* cluster.patch("configmaps", created.metadata, { data: { b: "2" } })
    expect((yield* cluster.get("configmaps", "settings")).data).toEqual({ a: "1", b: "2" })
    const tagOf = (request) => Effect.map(Effect.flip(request), ({ _tag }) => _tag)
    expect(yield* tagOf(cluster.create("configmaps", settings))).toBe("AlreadyExists")
    expect(yield* tagOf(cluster.update("configmaps", created))).toBe("Conflict")
    expect(yield* tagOf(cluster.patch("deployments", "web", { spec: { replicas: -1 } }))).toBe("Invalid")
    const misspelt = yield* Effect.flip(cluster.patch("deployments", "web", { spec: { replica: 1 } }))
    expect(misspelt.message).toContain('unknown field "spec.replica"')
    yield* cluster.delete("configmaps", "settings")
    const absent = yield* Effect.flip(cluster.get("configmaps", "settings"))
    expect(absent).toMatchObject({ _tag: "NotFound", message: 'configmaps "settings" not found' })
    yield* cluster.step({ wait: { target: "configmap/settings", for: "delete" } })
    const [first, second] = yield* cluster.list("pods", { labels: { app: "web" } })
    yield* cluster.evict(first.metadata)
    expect(yield* tagOf(cluster.evict(second.metadata))).toBe("TooManyRequests")
    yield* cluster.step("loseControlPlane")
    expect(yield* tagOf(cluster.list("nodes"))).toMatch(/^(Unreachable|OutcomeUnknown)$/)
  }))

it("lets exactly the given time pass, and runs concurrent calls in turn", () =>
  play(function* (cluster) {
    const before_ms = yield* cluster.now_ms
    yield* Effect.all([cluster.advance("1m30s"), cluster.advance("2 seconds"), cluster.advance(500)], {
      concurrency: 3
    })
    expect((yield* cluster.now_ms) - before_ms).toBeCloseTo(92_500)
    const long = yield* Effect.forkChild(cluster.advance("5m"), { startImmediately: true })
    yield* Fiber.interrupt(long)
    expect(yield* cluster.list("nodes")).toHaveLength(2)
    expect((yield* cluster.now_ms) - before_ms).toBeGreaterThan(392_500)
  }))

it("gives the same events for one seed, and others for another", async () => {
  const eventsOf = (seed) =>
    play(
      function* (cluster) {
        yield* cluster.inject(drawValues(fault(cluster.topology), { seed: 1, numRuns: 1 })[0])
        yield* cluster.step({ restart: target })
        yield* cluster.finish
        return (yield* Stream.runCollect(cluster.events)).map(encodeLine).join("\n")
      },
      { seed }
    )
  const first = await eventsOf(1)
  expect(first).toContain("fault.injected")
  expect(first === (await eventsOf(1))).toBe(true)
  expect(first === (await eventsOf(2))).toBe(false)
})

/** A cluster also has the ConfigMaps kube-root-ca.crt. */
const ofSettings = { says: "a claim", while: ({ metadata }) => metadata.name !== "kube-root-ca.crt" }
const noSettings = always({ ...ofSettings, id: "mine.none", each: "configmaps.created", check: () => "is there" })
const settingsGo = leadsTo({ ...ofSettings, id: "mine.go", each: "configmaps", within_ms: 5_000 })
const stateful = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "db" },
  spec: {
    replicas: 2,
    minReadySeconds: 20,
    selector: { matchLabels: { app: "db" } },
    template: { metadata: { labels: { app: "db" } }, spec: { containers: [{ name: "db", image: "example.com/db" }] } }
  }
}

it.each([
  ["mine.none", { properties: [noSettings] }, (cluster) => cluster.create("configmaps", settings)],
  [
    "mine.go",
    { properties: [settingsGo] },
    (cluster) => Effect.andThen(cluster.create("configmaps", settings), cluster.advance("10m"))
  ],
  ["app.available", { requirements: ["available"] }, (cluster) => cluster.step("restartAll")],
  ["app.step-succeeds", {}, (cluster) => cluster.step({ expect: { target, that: "object.spec.replicas == 3" } })],
  [
    "app.rollout-finishes",
    {},
    // The StatefulSet lengthens the deadline in the middle of the run.
    (cluster) =>
      Effect.all([cluster.step(unschedulable), cluster.settle, cluster.step({ apply: stateful }), cluster.finish])
  ]
])("a violation of %s fails the call, and its trace replays without the test", async (property, options, violate) => {
  const error = await failureOf(function* (cluster) {
    yield* cluster.list("pods")
    yield* cluster.step({ scale: { target, replicas: 2, for: "3s" } })
    yield* violate(cluster)
  }, options)
  expect(error).toBeInstanceOf(Violated)
  expect(error.findings[0]).toMatchObject({ property, steps: expect.arrayContaining(["request: list pods"]) })
  expect(await inProcess("replay", error.findings[0].trace)).toMatchObject({
    stderr: "",
    status: 0,
    stdout: expect.stringContaining("byte for byte")
  })
})

it("writes a trace that replays if the test's own assertion fails", async () => {
  const trace = join(newDirectory(), "run.ndjson")
  const test = function* (cluster) {
    yield* cluster.step({ loseNode: { nodeOf: target } })
    expect(yield* cluster.list("nodes")).toEqual([])
  }
  await expect(play(test, { trace })).rejects.toThrow("to deeply equal []")
  expect(await inProcess("replay", trace)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("byte for byte")
  })
})

it("checks the recovery at the end of the scope, unless the test has failed", async () => {
  const exit = await Effect.runPromiseExit(provided((cluster) => cluster.step(unschedulable)[Symbol.iterator]()))
  expect(Exit.isFailure(exit) && Cause.squash(exit.cause)).toBeInstanceOf(Violated)
  const own = await Effect.runPromiseExit(
    provided(function* (cluster) {
      yield* cluster.step(unschedulable)
      yield* Effect.fail("mine")
    })
  )
  expect(Exit.isFailure(own) && own.cause.reasons).toMatchObject([{ error: "mine" }])
})

it.each([
  ["a property never applied", { properties: [noSettings] }, (cluster) => cluster.finish, "mine.none"],
  [
    "only reads disrupted nothing",
    { requirements: ["available"] },
    (cluster) => Effect.andThen(cluster.list("pods"), cluster.finish),
    "app.available"
  ],
  [
    "a step never returned",
    {},
    (cluster) => Effect.andThen(cluster.step("loseControlPlane"), cluster.step({ restart: target })),
    "never returned"
  ],
  ["a step follows the end", {}, (cluster) => Effect.andThen(cluster.finish, cluster.settle), "has ended"]
])("is inconclusive if %s", async (_, options, test, reason) => {
  const error = await failureOf((cluster) => test(cluster)[Symbol.iterator](), options)
  expect(error).toBeInstanceOf(Inconclusive)
  expect(error.reasons[0].message).toContain(reason)
})

it("refuses bad input with its name, and goes on", async () => {
  const refusal = (effect) => Effect.map(Effect.flip(effect), (error) => error instanceof BadInput && error.message)
  await play(function* (cluster) {
    expect(yield* refusal(cluster.step({ loseNode: "node-z9" }))).toContain('unknown node "node-z9"')
    expect(yield* refusal(cluster.list("pdos"))).toContain('unknown kind "pdos"')
    expect(yield* refusal(cluster.list("pods", { label: {} }))).toContain('the nearest option is "labels"')
    expect(yield* refusal(cluster.create("pods", {}))).toContain("metadata must be an object")
    expect(yield* refusal(cluster.advance("soon"))).toContain("a duration")
    expect(yield* refusal(cluster.advance("100h"))).toContain("72h")
    expect(yield* refusal(cluster.step({ steer: { targets: [target], turns: [] } }))).toContain("steer")
    expect((yield* cluster.finish).checked).toContain("app.pod-ready")
  })
  const ofOptions = (options) => Effect.runPromise(refusal(provided(function* () {}, options)))
  expect(await ofOptions({ manifest: manifests })).toContain('the nearest option is "manifests"')
  expect(await ofOptions({ seed: "1" })).toContain("seed")
})

it("starts without manifests, and keeps a Secret's value out of the report", async () => {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "key" }, stringData: { key: "Zq7-value-93" } }
  const leak = always({ id: "mine.leak", says: "a claim", each: "secrets.created", check: () => "has Zq7-value-93" })
  const options = { manifests: undefined, properties: [leak] }
  const error = await failureOf((cluster) => cluster.create("secrets", secret)[Symbol.iterator](), options)
  const { trace } = error.findings[0]
  expect(error.message).not.toContain("Zq7-value-93")
  expect(readFileSync(trace, "utf8")).not.toContain("Zq7-value-93")
  expect(statSync(trace).mode & 0o077).toBe(0)
})

const small = { manifests: undefined, cluster: { nodes: 1 }, properties: [noSettings] }
const forked = (effect) => Effect.flatMap(Effect.forkChild(effect), (fiber) => Effect.as(untilEnd(fiber), fiber))
/** It waits without looking at the fiber's result. */
const untilEnd = (fiber) => Effect.callback((resume) => void fiber.addObserver(() => resume(Effect.void)))

it.each([
  ["is never joined", true, forked],
  ["passes through a timeout and orDie", true, (call) => forked(Effect.orDie(Effect.timeout(call, "1 minute")))],
  ["is ignored", false, Effect.ignore],
  ["is handled in its fiber", false, (call) => forked(Effect.ignore(call))],
  ["is handled after a join", false, (call) => Effect.flatMap(forked(call), (fiber) => Effect.flip(Fiber.join(fiber)))],
  ["is handled around concurrent calls", false, (call) => Effect.exit(Effect.all([call, call], { concurrency: 2 }))],
  ["is handled as a promise", false, (call) => Effect.promise(() => Effect.runPromise(call).catch(() => {}))]
])("a violation that %s fails the test: %s", async (_, fails, around) => {
  const out = newDirectory()
  const test = (cluster) => around(cluster.create("configmaps", settings))[Symbol.iterator]()
  const exit = await Effect.runPromiseExit(provided(test, { ...small, out }))
  expect(Exit.isFailure(exit) && Cause.squash(exit.cause)._tag).toBe(fails && "Violated")
  expect(statSync(join(out, "cluster-seed-1.ndjson")).size).toBeGreaterThan(0)
})

it("keeps a trace for each failure, also for a failed assertion", async () => {
  const options = { ...small, out: newDirectory() }
  const create = (name) => (cluster) =>
    cluster.create("configmaps", { ...settings, metadata: { name } })[Symbol.iterator]()
  const traces = {}
  for (const name of ["first", "second"]) traces[name] = (await failureOf(create(name), options)).findings[0].trace
  const printed = vi.spyOn(console, "error").mockImplementation(() => {})
  const asserting = function* (cluster) {
    expect(yield* cluster.list("secrets", { labels: { name: "third" } })).toHaveLength(1)
  }
  await expect(play(asserting, options)).rejects.toThrow("length of 1")
  traces.third = printed.mock.lastCall[0].split(" ").at(-1)
  printed.mockRestore()
  for (const [name, trace] of Object.entries(traces)) expect(readFileSync(trace, "utf8").split("\n")[0]).toContain(name)
  expect(await inProcess("replay", traces.third)).toMatchObject({ status: 0 })
})

describe("the Layer with the clock", () => {
  const onClock = (test, options = {}) =>
    Effect.runPromise(
      Effect.provide(
        Cluster.use((cluster) => Effect.gen(() => test(cluster))),
        Cluster.layerWithClock({ manifests, cluster: { nodes: 2 }, out: newDirectory(), ...options })
      )
    )

  it("lets a program sleep, retry and time out in the cluster, in the same way each time", async () => {
    const program = function* (cluster) {
      const began_ms = yield* Clock.currentTimeMillis
      const log = []
      const note = (text) => Effect.map(Clock.currentTimeMillis, (now_ms) => log.push([text, now_ms - began_ms]))
      yield* Effect.andThen(Effect.sleep("10 minutes"), note("slept"))
      yield* Effect.forkChild(Effect.delay(cluster.create("configmaps", settings), "1 minute"))
      yield* Effect.retry(cluster.get("configmaps", "settings"), Schedule.jittered(Schedule.spaced("10 seconds")))
      yield* note("found")
      const waiting = cluster.step({ advance: "2m" })
      expect(yield* Effect.timeoutOption(waiting, "30 seconds")).toEqual(Option.none())
      yield* Effect.andThen(note("timed out"), Effect.andThen(Effect.sleep("5 seconds"), note("slept again")))
      yield* cluster.finish
      yield* Effect.sleep("1 day")
      return log
    }
    const log = await onClock(program)
    const [slept, found, timedOut, sleptAgain] = log.map(([, at_ms]) => at_ms)
    expect(slept).toBe(600_000)
    expect(found - slept).toSatisfy((waited_ms) => waited_ms >= 60_000 && waited_ms < 73_000)
    expect(timedOut - found).toSatisfy((waited_ms) => waited_ms >= 30_000 && waited_ms <= 31_000)
    expect(sleptAgain - timedOut).toSatisfy((waited_ms) => waited_ms >= 5_000 && waited_ms <= 6_000)
    expect(await onClock(program)).toEqual(log)
  })

  it("lets other fibers make their calls during an advance", () =>
    onClock(function* (cluster) {
      yield* Effect.forkChild(Effect.delay(cluster.create("configmaps", settings), "1 minute"))
      yield* cluster.advance("2m")
      const { creationTimestamp } = (yield* cluster.get("configmaps", "settings")).metadata
      expect((yield* Clock.currentTimeMillis) - Date.parse(creationTimestamp)).toBeGreaterThanOrEqual(59_000)
    }))

  it("fails a sleep in which a property is violated, with a trace that replays", async () => {
    const test = function* (cluster) {
      yield* cluster.create("configmaps", settings)
      yield* Effect.sleep("1 hour")
    }
    const error = await onClock(test, { properties: [settingsGo] }).catch((thrown) => thrown)
    expect(error).toBeInstanceOf(Violated)
    expect(await inProcess("replay", error.findings[0].trace)).toMatchObject({ status: 0 })
  })
})
