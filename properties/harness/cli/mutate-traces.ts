/** plimsoll mutate-traces: the command for trace mutation testing. */
import { Argument, Command } from "effect/cli"
import { atLeast, handler } from "#harness/cli/commands/flags.ts"
import { flags, type TeethFlags } from "#harness/cli/commands/mutate-traces/flags.ts"
import { findFiles } from "#harness/files/paths.ts"

const run = async ({ files: given, ...options }: TeethFlags & { readonly files: ReadonlyArray<string> }) => {
  atLeast("runs", options.runs, 1)
  atLeast("per-kind", options.perKind, 1)
  const { areRecordings, mutateRecordings } = await import("#harness/cli/commands/mutate-traces/recorded.ts")
  const files = findFiles(given, { hasOutput: true }).map(({ path }) => path).toSorted()
  return areRecordings(files) ? mutateRecordings(files, options)
    : (await import("#harness/cli/commands/mutate-traces/traces.ts")).mutateTraces(files, options)
}

export const mutateTraces = Command.make("mutate-traces", {
  files: Argument.String("file").pipe(Argument.variadic(),
    Argument.withDescription("Traces of runs that held, or recordings of clusters (default: generated runs)")),
  ...flags
}, handler(run)).pipe(
  Command.withDescription("Mutate traces and report the mutants that no statechart or property detects"))
