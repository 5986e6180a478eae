/** A model-based test: fast-check generates commands, and shrinks a failure to those that it needs. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Cluster, type ClusterError, type ClusterService, type LayerOptions, Violated } from "plimsoll/effect"
import { expect, it } from "vitest"

/** What the operator has asked for. */
interface Model {
  replicas: number
}
type Command = fc.AsyncCommand<Model, ClusterService>

const target = "deployment/web"

/** After each command the cluster settles, and must then agree with the model. */
const command = (
  name: string,
  perform: (model: Model, cluster: ClusterService) => Effect.Effect<void, ClusterError>
): Command => ({
  check: () => true,
  toString: () => name,
  run: async (model, cluster) => {
    await Effect.runPromise(Effect.andThen(perform(model, cluster), cluster.settle))
    const { status } = await Effect.runPromise(cluster.get("deployments", "web"))
    expect(status.readyReplicas).toBe(model.replicas)
  }
})

const scale = (replicas: number): Command =>
  command(`scale(${replicas})`, (model, cluster) => {
    model.replicas = replicas
    return cluster.step({ scale: { target, replicas } })
  })
const drain = command("drain", (_, cluster) => cluster.step({ drain: { nodeOf: target, timeout: "5m" } }))
const restart = command("restart", (_, cluster) => cluster.step({ restart: target }))
const deletePod = command("deletePod", (_, cluster) => cluster.step({ deletePod: target }))

const commands = fc.commands(
  [fc.integer({ min: 1, max: 3 }).map(scale), fc.constant(drain), fc.constant(restart), fc.constant(deletePod)],
  { maxCommands: 8 }
)

/** Each list of commands gets a new cluster. `repair` runs before the commands. */
const agreesWithModel = (
  options: LayerOptions,
  repair = (_: ClusterService): Effect.Effect<void, ClusterError> => Effect.void
) =>
  fc.property(commands, (generated) => {
    const test = Effect.gen(function* () {
      const cluster = yield* Cluster
      yield* repair(cluster)
      yield* Effect.promise(() => fc.asyncModelRun(() => ({ model: { replicas: 2 }, real: cluster }), generated))
    })
    return Effect.runPromise(Effect.provide(test, Cluster.layer(options)))
  })

const options: LayerOptions = { manifests: new URL("web.yaml", import.meta.url), cluster: { nodes: 2 } }

it("finds the commands after which the budget blocks a drain", { timeout: 120_000 }, async () => {
  // A test of your own would let this error fail it. The error has the counterexample, and its cause has the report.
  const error = await fc.assert(agreesWithModel(options), { seed: 1 }).catch((thrown) => thrown)
  expect(error.message).toMatch(/Counterexample: \[scale\(1\),drain\b/)
  expect(error.cause).toBeInstanceOf(Violated)
  expect(error.cause.message).toContain("PodDisruptionBudget default/web")
})

it("holds with maxUnavailable in place of minAvailable", { timeout: 120_000 }, async () => {
  const patch = { spec: { minAvailable: null, maxUnavailable: 1 } }
  const repaired = agreesWithModel(options, (cluster) => cluster.step({ patch: { target: "pdb/web", patch } }))
  await fc.assert(repaired, { numRuns: 3, seed: 1, examples: [[[scale(1), drain]]] })
})
