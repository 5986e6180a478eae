/** The flags of `check -f FILE -- COMMAND`. */
import { defaulted, integer, number, text, toggle, type ValuesOf } from "#properties/harness/modes/mode.ts"
import {
  applicationFlags,
  command,
  failFast,
  filename,
  minutes,
  seed,
  selectionFlags,
  shrinkSeconds
} from "#properties/harness/modes/shared-flags.ts"

export const controllerFlags = {
  command: command("the controller to run and check"),
  filename: filename("A scenario, or the manifests of the workload"),
  ...applicationFlags,
  faults: text("A list of faults, such as crash,namesake,lose-node (default: all)"),
  runs: integer("Most trials with faults (default without --minutes: one for each enumerated fault)", 0),
  jobs: integer("Number of trials at a time (default: 3 per core, at most 12)", 1),
  quietSeconds: defaulted(
    number("The controller is done with a step when it has changed nothing for this long", 0.1),
    2
  ),
  realTime: toggle("Do not skip the time in which the controller is silent"),
  seed,
  minutes,
  failFast,
  shrinkSeconds,
  ...selectionFlags
}
export type ControllerFlags = ValuesOf<typeof controllerFlags>
