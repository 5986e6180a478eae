/** plimsoll teeth, trace mutation testing: its flags. teeth-traces.ts and teeth-recorded.ts run it. */
import { Argument, Command, Flag } from "effect/cli"
import { atLeast, defaulted, handler, json, type Values } from "#properties/harness/cli/flags.ts"

const flags = {
  seed: defaulted(Flag.Int("seed"), 1, "Seed for generating runs and choosing mutants"),
  runs: defaulted(Flag.Int("runs"), 6, "Number of runs to generate if no file is given"),
  perKind: defaulted(Flag.Int("per-kind"), 40, "Number of mutants of each kind: per trace, or over all recordings"),
  survivors: defaulted(Flag.Int("survivors"), 40, "Number of undetected mutants to list"),
  json
}
export type TeethFlags = Values<typeof flags>

const run = async ({ files: given, ...options }: TeethFlags & { readonly files: ReadonlyArray<string> }) => {
  atLeast("runs", options.runs, 1)
  atLeast("per-kind", options.perKind, 1)
  const [{ findFiles }, { areRecordings, mutateRecordings }] = await Promise.all([
    import("#properties/harness/read/files/paths.ts"), import("#properties/harness/cli/teeth-recorded.ts")])
  const files = findFiles(given).map(({ path }) => path).toSorted()
  return areRecordings(files) ? mutateRecordings(files, options)
    : (await import("#properties/harness/cli/teeth-traces.ts")).mutateTraces(files, options)
}

export const teeth = Command.make("teeth", {
  files: Argument.String("file").pipe(Argument.variadic(),
    Argument.withDescription("Traces of runs that held, or recordings of clusters (default: generated runs)")),
  ...flags
}, handler(run)).pipe(Command.withDescription("Mutate traces and report the mutants that no chart or property detects"))
