/** plimsoll teeth, trace mutation testing: the command. teeth-traces.ts and teeth-recorded.ts run it. */
import { Argument, Command } from "effect/cli"
import { atLeast, handler } from "#properties/harness/commands/flags.ts"
import { flags, type TeethFlags } from "#properties/harness/commands/teeth/flags.ts"

const run = async ({ files: given, ...options }: TeethFlags & { readonly files: ReadonlyArray<string> }) => {
  atLeast("runs", options.runs, 1)
  atLeast("per-kind", options.perKind, 1)
  const [{ findFiles }, { areRecordings, mutateRecordings }] = await Promise.all([
    import("#properties/harness/read/files/paths.ts"), import("#properties/harness/commands/teeth/recorded.ts")])
  const files = findFiles(given).map(({ path }) => path).toSorted()
  return areRecordings(files) ? mutateRecordings(files, options)
    : (await import("#properties/harness/commands/teeth/traces.ts")).mutateTraces(files, options)
}

export const teeth = Command.make("teeth", {
  files: Argument.String("file").pipe(Argument.variadic(),
    Argument.withDescription("Traces of runs that held, or recordings of clusters (default: generated runs)")),
  ...flags
}, handler(run)).pipe(Command.withDescription("Mutate traces and report the mutants that no chart or property detects"))
