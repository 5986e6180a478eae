/** Runs one command line, and turns its outcome into an exit code. */
// Not from the package's index, which loads 850 modules more at every start.
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Cause, Console, Effect, Exit } from "effect"
import { CliError, CliOutput, Command } from "effect/cli"
import { helpText, plimsoll } from "#properties/harness/cli/command-tree.ts"
import { BadInput, ExitWith, version } from "#properties/harness/cli/outcome.ts"
import { withRepeatedFlags } from "#properties/harness/cli/selection-flags.ts"

/** Requested help goes to stdout. A usage error goes to stderr, with a pointer to the help. */
const presenter: CliOutput.Presenter = {
  present: (event) => {
    switch (event._tag) {
      case "Help":
        return Effect.sync(() =>
          void process.stdout.write(`${helpText(event.helpDoc, process.stdout.isTTY && process.stdout.hasColors())}\n`))
      case "InvalidInvocation":
        return Console.error(`${event.errors.map((error) => `plimsoll: ${error.message}`).join("\n")}\n` +
          `Try: ${event.commandPath.join(" ")} --help`)
      case "Version":
        return Console.log(event.version)
    }
  }
}

/** Bad input gets one sentence. Only a bug in Plimsoll prints a stack trace. */
const exitCode = (exit: Exit.Exit<void, unknown>): number => {
  if (Exit.isSuccess(exit)) return 0
  const error = Cause.squash(exit.cause)
  if (error instanceof ExitWith) return error.code
  if (error instanceof BadInput) {
    console.error(`plimsoll: ${error.message}`)
    return 64
  }
  if (CliError.isCliError(error)) return error._tag === "ShowHelp" && error.errors.length === 0 ? 0 : 64
  console.error("plimsoll: internal error; please report this bug with the command that caused it")
  console.error(error instanceof Error ? error.stack : error)
  return 4
}

export const runCommandLine = async (args: ReadonlyArray<string>): Promise<number> =>
  exitCode(await Effect.runPromiseExit(
    Command.runWith(plimsoll, { version, renderErrors: true })(withRepeatedFlags(args)).pipe(
      Effect.provideService(CliOutput.Presenter, presenter),
      Effect.provide(NodeServices.layer)
    )))
