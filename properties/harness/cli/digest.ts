/** plimsoll digest, unlisted: prints the digest of each run input on standard input, for `check --self-check`. */
import { Command } from "effect/cli"
import { handler } from "#harness/cli/commands/flags.ts"
import { readText } from "#harness/report/outcome.ts"

export const digest = Command.make("digest", {}, handler(async () => {
  const { digest: digestOf } = await import("#harness/run/digest.ts")
  for (const line of readText("-").trimEnd().split("\n")) console.log(digestOf(JSON.parse(line)))
  return 0
})).pipe(Command.unlisted)
