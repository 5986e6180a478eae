/** The flags of `check --without COMPONENT -- COMMAND`. */
import { defaulted, integer, text, list, toggle, type ValuesOf } from "#properties/harness/modes/mode.ts"
import { programFlags } from "#properties/harness/modes/program-flags.ts"
import {
  about,
  command,
  failFast,
  filename,
  minutes,
  seed,
  selectionFlags,
  shrinkSeconds
} from "#properties/harness/modes/shared-flags.ts"

export const componentFlags = {
  command: command("the process that takes the component's place; a second -- separates two"),
  ...programFlags,
  without: text("The component to leave out: scheduler, controller-manager, both with a comma, or a controller"),
  filename: {
    ...filename(""),
    description: "Play this scenario, trace or saved input instead of generated runs"
  },
  runs: integer("Number of runs (default without --minutes: 30; in real time 3; with -f 1)", 1),
  jobs: integer("Number of runs at a time (default: 1 per core; in real time 1)", 1),
  shard: text("Run shard I/N of the runs, which gives its own verdict (default: 1/1)"),
  selfCheck: toggle("On virtual time, repeat each run, and compare the events byte for byte"),
  require: list("Also require this optional profile: scores"),
  specUrl: text("Where conformance.html finds the specification (default: a copy beside it, in spec/)"),
  about,
  seed,
  minutes,
  failFast,
  shrinkSeconds: defaulted(shrinkSeconds, 120),
  ...selectionFlags
}
export type ComponentFlags = ValuesOf<typeof componentFlags>
