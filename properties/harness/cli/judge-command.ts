/** `plimsoll judge`: checks recordings, audit logs, kubectl output and traces against the charts and properties. */
import { Argument, Command } from "effect/cli"
import { handler } from "#properties/harness/modes/flags.ts"
import { flags, type JudgeFlags } from "#properties/harness/modes/judge/flags.ts"

export const judge = Command.make("judge", {
  files: Argument.String("file").pipe(Argument.withDescription("Recordings, audit logs or kubectl output (JSON or " +
    "YAML) of one cluster, or one trace. Files may be gzipped; a directory, a glob or - for standard input also works"),
  Argument.variadic()),
  ...flags
}, handler(async (given: JudgeFlags) => (await import("#properties/harness/modes/judge/run.ts")).runJudge(given)))
  .pipe(Command.withDescription("Check a real cluster's recordings, audit logs or kubectl output, or a trace"))
