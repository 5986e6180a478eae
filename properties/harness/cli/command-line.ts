/** Runs one command line, and turns its outcome into an exit code. */
// Not from the package's index, which loads 850 modules more at every start.
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Cause, Console, Effect, Exit } from "effect"
import { CliError, CliOutput, Command } from "effect/cli"
import { helpText, plimsoll } from "#properties/harness/cli/command-tree.ts"
import { BadInput, ExitWith, version } from "#properties/harness/report/outcome.ts"
import { withRepeatedFlags } from "#properties/harness/modes/selection-flags.ts"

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

/** In `envtest go test -v`, the parser would take -v for its own, print the version, and exit with 0. */
const requireSeparator = ([name = "", ...rest]: ReadonlyArray<string>): Effect.Effect<void, BadInput> => {
  const own = rest.includes("--") ? rest.slice(0, rest.indexOf("--")) : rest
  const first = own.find((word, i) => !word.startsWith("-") && !/^-[^=]+$/.test(own[i - 1] ?? ""))
  return !["check", "serve", "envtest"].includes(name) || first === undefined ? Effect.void : Effect.fail(new BadInput(
    { message: `unexpected argument "${first}": a command goes after --, as in plimsoll ${name} -- ${first} …` }))
}

export const runCommandLine = async (args: ReadonlyArray<string>): Promise<number> =>
  exitCode(await Effect.runPromiseExit(
    Effect.andThen(requireSeparator(withRepeatedFlags(args)),
      Command.runWith(plimsoll, { version, renderErrors: true })(withRepeatedFlags(args))).pipe(
      Effect.provideService(CliOutput.Presenter, presenter),
      Effect.provide(NodeServices.layer)
    )))
