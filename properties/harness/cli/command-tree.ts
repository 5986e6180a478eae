/** The tree of commands, and how their help is shown. */
import { Option } from "effect"
import { CliOutput, Command, type HelpDoc } from "effect/cli"
import { convertToTriggers } from "#harness/cli/convert-to-triggers.ts"
import { bugs } from "#harness/cli/bugs.ts"
import { build } from "#harness/cli/build.ts"
import { cleanUp } from "#harness/cli/clean-up.ts"
import { digest } from "#harness/cli/digest.ts"
import { draw } from "#harness/cli/draw.ts"
import { fault } from "#harness/cli/fault.ts"
import { rates } from "#harness/cli/rates.ts"
import { record } from "#harness/cli/record.ts"
import { replay } from "#harness/cli/replay.ts"
import { show } from "#harness/cli/show.ts"
import { spec } from "#harness/cli/spec.ts"
import { mutateTraces } from "#harness/cli/mutate-traces.ts"
import { commandOf } from "#harness/cli/dispatch.ts"
import { flagGroupsText } from "#harness/cli/mode-help.ts"
import { shortHelpOfCheck } from "#harness/cli/short-help.ts"
import { verdictCommands } from "#harness/cli/verdict-commands.ts"

const contributorsGroup = "For contributors"

export const plimsoll = Command.make("plimsoll").pipe(
  Command.withDescription(
    "An executable specification of a Kubernetes cluster, and a harness that checks implementations against it."),
  Command.withSubcommands([
    ...verdictCommands.map(commandOf), fault, build, replay, show, record, cleanUp, spec, digest,
    { group: contributorsGroup, commands: [bugs, convertToTriggers, mutateTraces, draw, rates] }
  ]),
  Command.withExamples([
    { command: "plimsoll check -f app.yaml", description: "Check manifests, a chart, or a snapshot of a cluster" },
    { command: "plimsoll check --bug API-01", description: "Plant a real Kubernetes bug, find it, and shrink it" },
    { command: "plimsoll check --minutes 10", description: "Search for violations under a new seed" }
  ])
)

const exitCodes = "EXIT CODES\n  0 held, 1 safety violation, 2 liveness violation, 3 conformance failure,\n" +
  "  4 internal error, 5 inconclusive, 64 usage or bad input"

/** Effect's other built-in flags keep working, but they would bury Plimsoll's own. */
const listedGlobalFlags = ["help", "version"]

const withDefault = (flag: HelpDoc.FlagDoc): HelpDoc.FlagDoc => flag.type !== "boolean" ? flag : {
  ...flag,
  description: Option.map(flag.description, (text) => text.includes("(default") ? text : `${text} (default: off)`)
}

export const helpText = (doc: HelpDoc.HelpDoc, colors: boolean, isVerbose: boolean): string => {
  const formatter = CliOutput.defaultFormatter({ colors })
  const command = verdictCommands.find(({ name }) => name === doc.commandPath?.[1])
  if (command !== undefined) {
    const head = formatter.formatHelpDoc({ ...doc, flags: [], args: [], globalFlags: [] })
    const flags = command.name === "check" && !isVerbose ? shortHelpOfCheck() : flagGroupsText(command)
    return [head, flags, exitCodes].join("\n\n")
  }
  const text = formatter.formatHelpDoc({
    ...doc, flags: doc.flags.map(withDefault),
    globalFlags: doc.globalFlags?.filter(({ name }) => listedGlobalFlags.includes(name)) ?? []
  })
  return doc.subcommands === undefined ? text : `${text}\n\n${exitCodes}`
}
