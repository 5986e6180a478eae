/** plimsoll merge: joins the shards of one campaign into one verdict. */
import { Argument, Command } from "effect/cli"
import { reportFlags } from "#properties/harness/modes/check-flags.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { handler, type Values } from "#properties/harness/modes/flags.ts"
import { BadInput, exitCodes, probeDirectory, probeFile } from "#properties/harness/report/outcome.ts"
import { propertiesFlag } from "#properties/harness/modes/selection-flags.ts"

type Given = Values<typeof reportFlags> & {
  readonly directories: ReadonlyArray<string>
  readonly properties: string | undefined
}

const run = async ({ directories, ...given }: Given): Promise<number> => {
  const { read } = await import("#properties/harness/modes/campaign/results.ts")
  const campaign = read(directories)
  probeDirectory(given.out)
  if (given.junit !== undefined) probeFile(given.junit)
  const { conclude } = await import("#properties/harness/modes/campaign/conclude.ts")
  const { loadChoice } = await import("#properties/harness/modes/user-properties.ts")
  if (campaign.selected?.properties !== undefined && given.properties === undefined) {
    throw new BadInput({ message: `give --properties ${campaign.selected.properties}, as the campaign had it` })
  }
  conclude(campaign, { ...given, command: commandText(["merge", ...directories], given),
    choice: await loadChoice({ ...campaign.selected, properties: given.properties }) })
  return exitCodes[campaign.summary.verdict]
}

export const merge = Command.make("merge", {
  directories: Argument.String("directory").pipe(Argument.atLeast(1),
    Argument.withDescription("Directories with results*.ndjson files at any depth, or the files themselves")),
  properties: propertiesFlag,
  ...reportFlags
}, handler(run)).pipe(Command.withDescription("Join the shards of a campaign (check --shard) into one verdict"))
