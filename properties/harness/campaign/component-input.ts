/** One component's generated runs as plain inputs, for tools that run an input several times. */
import { sourcesAbout, type Topic } from "#properties/harness/campaign/run-sources.ts"
import { Random } from "#properties/harness/generators/directed/random.ts"
import { SituationCounts } from "#properties/harness/generators/directed/situations.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { Run } from "#properties/harness/run.ts"

/** Simulates the safety phase without checks, because the steps depend on the run. */
export const componentInput = (topic: Topic, seed: number, index: number): RunInput => {
  const sources = sourcesAbout(topic)
  const { director, input } = sources[index % sources.length]!.generate(
    new Random(seed, `${topic} ${index}`),
    new SituationCounts()
  )
  const run = new Run({ ...input, core_ms: 0, healed_ms: 0 }, { properties: [], director })
  while (run.step()) continue
  return { ...run.input, core_ms: input.core_ms, healed_ms: input.healed_ms }
}
