/** plimsoll replay: its flags. replay-trace.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import { handler, json, optional } from "#properties/harness/cli/flags.ts"
import type { ReplayFlags } from "#properties/harness/cli/replay-trace.ts"

export const replay = Command.make("replay", {
  file: Argument.String("file").pipe(Argument.withDescription("A trace or a saved input; - reads standard input")),
  to: optional(Flag.String("to"), "Write the new trace to this file instead of comparing; required for a saved input"),
  json
}, handler(async (given: ReplayFlags) =>
  (await import("#properties/harness/cli/replay-trace.ts")).replay(given))).pipe(
  Command.withDescription("Rerun the input of a trace, and compare the result with the trace"))
