/**
 * The entry point of the `plimsoll` command. Each command in harness/cli/ imports its heavy modules only when it
 * runs, so that `--help` stays quick.
 */
import "#harness/run/v8.ts"
import { runCommandLine } from "#harness/cli/command-line.ts"
import { guardOutput } from "#harness/cli/output.ts"
import { endOnStuckCallback, stuckWorkerCode } from "#harness/processes/stuck-callback.ts"
import { shareLibrary } from "#harness/options/shared-library.ts"

shareLibrary(() => import("#properties/library.ts"))
guardOutput()
endOnStuckCallback(process.argv.includes("--worker") ? stuckWorkerCode : 64)
void runCommandLine(process.argv.slice(2)).then((code) => process.exitCode = code)
