/** The flags of `check -f`. */
import { integer, text, type ValuesOf } from "#properties/harness/modes/mode.ts"
import {
  applicationFlags,
  failFast,
  filename,
  minutes,
  secretValues,
  seed,
  selectionFlags,
  shrinkSeconds
} from "#properties/harness/modes/shared-flags.ts"

export const manifestsFlags = {
  filename: filename("The manifests"),
  ...applicationFlags,
  secretValues,
  faults: text(
    "A list of lose-node, lose-zone, partition, kill-containers, control-plane, registry and at-once=N, or none " +
      "(default: all, one at a time)"
  ),
  runs: integer("Number of generated runs, which end at their first violation (default without --minutes: 20)", 0),
  jobs: integer("Number of worker processes (default: one per core, at most 8)", 1),
  seed,
  minutes,
  failFast,
  shrinkSeconds,
  ...selectionFlags
}
export type ManifestsFlags = ValuesOf<typeof manifestsFlags>
