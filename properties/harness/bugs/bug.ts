/** The description of a planted bug. */
import type { Parts } from "#impl/cluster/options.ts"
import type { Topic } from "#harness/search/campaign/run-sources.ts"

export interface Bug {
  /** Its id in the catalogue of real bugs. */
  readonly id: string
  /** Issue, pull request or paper. */
  readonly source: string
  /** The mechanism, one line. */
  readonly mechanism: string
  /** Why the planted bug is easier to trigger than the published one, if it is. */
  readonly simplified?: string
  /** The invariants that it violates, by their names in the catalogue of real bugs. */
  readonly violates: ReadonlyArray<string>
  /** The violations that count as finding it: invariant numbers and property ids. */
  readonly names: ReadonlyArray<number | string>
  /** Prefixes of the names of charts whose conformance failures also count. */
  readonly charts?: ReadonlyArray<string>
  readonly parts: Parts
  /** The component or focus area in which to search for it. */
  readonly about?: Topic
}

export const mechanismText = ({ mechanism, simplified }: Bug): string =>
  simplified === undefined ? mechanism : `${mechanism}. Simplified: ${simplified}`
