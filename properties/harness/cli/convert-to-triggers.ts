/** plimsoll convert-to-triggers: its flags. aim-input.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import type { AimFlags } from "#harness/cli/commands/aim-input.ts"
import { defaulted, handler, json } from "#harness/cli/commands/flags.ts"

export const convertToTriggers = Command.make("convert-to-triggers", {
  file: Argument.String("file").pipe(Argument.withDescription("The trace of a violation, or a saved input")),
  to: Flag.String("to").pipe(Flag.withDescription("File to write, such as traces/regressions/NAME.json")),
  seconds: defaulted(Flag.Finite("seconds"), 60, "Time limit, in seconds"),
  json
}, handler(async (given: AimFlags) =>
  (await import("#harness/cli/commands/aim-input.ts")).aimInput(given))).pipe(
  Command.withDescription("Rewrite a saved failure to trigger on events instead of fixed times"))
