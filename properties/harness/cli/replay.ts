/** plimsoll replay: its flags. replay-trace.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import { handler, json, optional, toggle } from "#harness/cli/commands/flags.ts"
import type { ReplayFlags } from "#harness/cli/commands/replay/rerun.ts"
import { properties } from "#harness/options/shared-flags.ts"

export const replay = Command.make("replay", {
  file: Argument.String("file").pipe(Argument.withDescription("A trace or a saved input; - reads standard input")),
  to: optional(Flag.String("to"), "Write the new trace to this file instead of comparing"),
  omit: optional(Flag.String("omit"),
    "Play the run without the step or fault of this number, or without the planted bug (bug), and compare"),
  properties: optional(Flag.String("properties"), properties.description),
  module: optional(Flag.String("file"), "The module with the design or the TypeScript controllers that the trace ran"),
  secretValues: toggle("secret-values", "With --to, keep the values of Secrets that the file has"),
  json
}, handler(async ({ omit, properties, ...given }: ReplayFlags & Record<"omit" | "properties", string | undefined>) => {
  const { loadChoice } = await import("#harness/options/user-properties.ts")
  const flags = { ...given, choice: await loadChoice({ properties }) }
  return (await import("#harness/cli/commands/replay-trace.ts")).replayFile(flags, omit)
})).pipe(
  Command.withDescription("Rerun the input of a trace, and compare the result with the trace"))
