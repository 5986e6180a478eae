/** One component's generated runs outside a campaign, for tools that repeat a run. */
import { sourcesAbout, type Topic } from "#harness/search/campaign/run-sources.ts"
import type { DirectedRun } from "#harness/generate/directed/director.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried } from "#harness/generate/directed/tried.ts"

/** The component's generators take turns. */
export const componentRun = (topic: Topic, seed: number, index: number, tried = new Tried()): DirectedRun => {
  const sources = sourcesAbout(topic)
  return sources[index % sources.length]!.generate(new Random(seed, `${topic} ${index}`), tried)
}
