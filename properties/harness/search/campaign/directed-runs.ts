/**
 * The runs about one component, as plain data for a worker. Their directors prefer what earlier runs have not tried, so
 * a run carries those counts, and its result has what it has added.
 *
 * After most changes such a run waits for the cluster to settle, so that the next operation cannot hide a wrong state.
 */
import type { DirectedRun } from "#harness/generate/directed/director.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { Tried, type TriedCounts } from "#harness/generate/directed/tried.ts"
import { type RunSource, sourcesAbout, type Topic } from "#harness/search/campaign/run-sources.ts"

export interface Directed {
  readonly about: Topic | undefined
  readonly hasRigs: boolean
  /** The index among the sources of that topic. */
  readonly source: number
  readonly seed: number
  /** The name of its random stream. */
  readonly stream: string
  readonly tried: TriedCounts
}

/** `added` returns what the director has tried since the run was generated. */
export const directedRunOf = (directed: Directed): DirectedRun & { readonly added: () => TriedCounts } => {
  const { about, hasRigs, seed, source, stream } = directed
  const tried = new Tried(new Map(directed.tried))
  const run = sourcesAbout(about, hasRigs)[source]!.generate(new Random(seed, stream), tried)
  const before = tried.copy()
  return { ...run, added: () => tried.since(before) }
}

export class DirectedRuns {
  readonly sources: ReadonlyArray<RunSource>
  readonly #topic: Pick<Directed, "about" | "hasRigs" | "seed">
  readonly #tried = new Map<string, Tried>()

  constructor(topic: Pick<Directed, "about" | "hasRigs" | "seed">) {
    this.#topic = topic
    this.sources = sourcesAbout(topic.about, topic.hasRigs)
  }

  /** A run that depends on its stream alone. */
  first(source: RunSource, stream: string): Directed {
    return { ...this.#topic, source: this.sources.indexOf(source), stream, tried: [] }
  }

  next(source: RunSource, stream: string): Directed {
    const tried = this.#triedBy(source)
    const directed = { ...this.first(source, stream), tried: tried.counts() }
    // The next run may be generated before this one is played, and must not repeat its cluster and its options.
    source.generate(new Random(directed.seed, stream), tried)
    return directed
  }

  learn({ source }: Directed, added: TriedCounts = []): void {
    const tried = this.#triedBy(this.sources[source]!)
    for (const [key, amount] of added) tried.add(key, amount)
  }

  #triedBy({ component }: RunSource): Tried {
    return this.#tried.getOrInsertComputed(component, () => new Tried())
  }
}
