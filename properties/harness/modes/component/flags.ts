/** The flags of `check --without COMPONENT -- COMMAND`. */
import { defaulted, integer, text, type ValuesOf } from "#properties/harness/modes/mode.ts"
import { about, command, failFast, minutes, seed, selectionFlags } from "#properties/harness/modes/shared-flags.ts"

export const componentFlags = {
  command: command("the process that takes the component's place"),
  without: text("The component to leave out: scheduler, controller-manager or a controller"),
  runs: integer("Number of runs, each in real time (default without --minutes: 3)", 1),
  jobs: defaulted(integer("Number of clusters at a time", 1), 1),
  about,
  seed,
  minutes,
  failFast,
  ...selectionFlags
}
export type ComponentFlags = ValuesOf<typeof componentFlags>
