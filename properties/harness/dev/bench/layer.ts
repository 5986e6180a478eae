/** One script, played through the Layer of `plimsoll/effect` and as a scenario. */
/* oxlint-disable house/folder-order -- This benchmark measures the library itself. */
import { Effect } from "effect"
import { Cluster, type Step } from "#harness/library/effect.ts"
import { costOfWaiting_ms, measured, type Measured } from "#harness/dev/bench/measured.ts"
import { packageFile } from "#harness/package-files.ts"
import { scenario } from "#properties/library.ts"

const manifests = packageFile("examples/scenario/app.yaml")
const target = "deployment/web"
const steps = [
  { setImage: { target, image: "example.com/web:2.0" } },
  { advance: "2s" },
  { loseNode: { node: "node-a1", for: "2m" } },
  { wait: { target, for: "rollout", timeout: "10m" } },
  { scale: { target, replicas: 6 } },
  "settle",
  { drain: { nodeOf: target } },
  { restart: target },
  "settle",
  { expect: { target, that: "object.status.readyReplicas == 6" } }
] as const satisfies ReadonlyArray<Step>

const asScenario = async (seed: number): Promise<void> => void (await scenario({ manifests, seed, steps }))

const throughLayer = (seed: number): Promise<void> =>
  Cluster.use((cluster) => Effect.forEach(steps, (step) => cluster.step(step), { discard: true })).pipe(
    Effect.provide(Cluster.layer({ manifests, seed })),
    Effect.runPromise
  )

const warmUpRounds = 3
const rounds = 9

export const layerBench = async (): Promise<ReadonlyArray<Measured>> => {
  const ratios: Array<number> = []
  for (let seed = 1; seed <= warmUpRounds + rounds; seed++) {
    const scenario_ms = await costOfWaiting_ms(() => asScenario(seed))
    const layer_ms = await costOfWaiting_ms(() => throughLayer(seed))
    if (seed > warmUpRounds) ratios.push(layer_ms / scenario_ms)
  }
  return [{ name: "a script through the Layer / the same scenario", ...measured(ratios), unit: "times", most: 1.5 }]
}
