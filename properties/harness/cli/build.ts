/** plimsoll build: builds a Go controller for virtual time. */
import { copyFileSync, mkdirSync } from "node:fs"
import { dirname } from "node:path"
import { Effect } from "effect"
import { Argument, Command, Flag } from "effect/cli"
import { handler, json, type Values } from "#harness/cli/commands/flags.ts"
import { requirePosix } from "#harness/processes/posix.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"
import { Progress } from "#harness/report/progress.ts"

const flags = {
  target: Argument.String("package").pipe(Argument.withDescription("The main package, such as ./cmd")),
  output: Flag.String("output").pipe(
    Flag.withAlias("o"),
    Flag.withMetavar("FILE"),
    Flag.withDescription("Write the binary to this file (default: a file in Plimsoll's cache)"),
    Flag.withDefault(undefined)
  ),
  cover: Flag.Boolean("cover").pipe(
    Flag.withDescription("Count the statements that run, as check --go does"),
    Flag.withDefault(false)
  ),
  coverPackages: Flag.String("cover-packages").pipe(
    Flag.withMetavar("PATTERN"),
    Flag.withDescription("Count only the statements of these packages, such as ./pkg/controller/...; implies --cover"),
    Flag.atLeast(0)
  ),
  json
}

const copyTo = (output: string, binary: string): void => {
  try {
    mkdirSync(dirname(output), { recursive: true })
    copyFileSync(binary, output)
  } catch (error) {
    throw new BadInput({ message: `cannot write ${output}: ${describeFileError(error)}` })
  }
}

const run = async ({ cover, coverPackages, json: isJson, output, target }: Values<typeof flags>): Promise<number> => {
  requirePosix("plimsoll build")
  const { buildGo } = await import("#harness/external/go/build.ts")
  const progress = new Progress()
  const building = buildGo(target, (done, text) => progress.update(done, text), { cover, coverPackages })
  const { binary, unsupported, version } = await Effect.runPromise(building).finally(() => progress.clear())
  if (output !== undefined) copyTo(output, binary)
  if (unsupported !== undefined) console.error(`plimsoll: warning: the binary runs in real time: ${unsupported}`)
  const built = { binary: output ?? binary, go: version, clock: unsupported === undefined ? "virtual" : "real" }
  console.log(isJson ? JSON.stringify(built) : built.binary)
  return 0
}

export const build = Command.make("build", flags, handler(run)).pipe(
  Command.withDescription("Build a Go controller or component for virtual time, and print the path of the binary"),
  Command.withExamples([
    { command: "plimsoll build ./cmd -o bin/simulated", description: "Build for `check -- COMMAND`" }
  ])
)
