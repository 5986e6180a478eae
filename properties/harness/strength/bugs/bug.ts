/** What a planted bug is. */
import type { Parts } from "#impl/cluster.ts"
import type { Subject } from "#properties/harness/generators/focus-areas.ts"

export interface Bug {
  /** Its id in the catalogue of real bugs. */
  readonly id: string
  /** Issue, pull request or paper. */
  readonly source: string
  /** The mechanism, one line. */
  readonly mechanism: string
  /** What it violates in the catalogue's words. */
  readonly violates: ReadonlyArray<string>
  /** The violations that count as finding it: invariant numbers and property ids. */
  readonly names: ReadonlyArray<number | string>
  /** Prefixes of the names of charts whose conformance failures also count. */
  readonly charts?: ReadonlyArray<string>
  readonly parts: Parts
  /** What runs are about in which it is hunted: it shows only among those objects. Absent: any run. */
  readonly about?: Subject
}
