/** The version that --from names: a Go package, a program, or a git revision of the package of --go. */
import { copyFileSync, existsSync, statSync } from "node:fs"
import { join, resolve } from "node:path"
import { Effect, type Scope } from "effect"
import { buildGo } from "#properties/harness/go/build.ts"
import type { ControllerFlags } from "#properties/harness/modes/controller/flags.ts"
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import { clockOf, hasVirtualBinary, type Program } from "#properties/harness/modes/program.ts"
import type { Executable } from "#properties/harness/operator/workload.ts"
import { temporaryDirectory } from "#properties/harness/processes/temporary-directory.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { withCheckout } from "#properties/harness/read/git-revision.ts"

export const executableOf = ({ command }: Pick<Program, "command">, { go }: ControllerFlags): Executable => ({
  command,
  argumentsAt: go === undefined ? command.length : 1,
  readsMounts: hasVirtualBinary(command)
})

const binaryOf = async (from: string, flags: ControllerFlags, context: ModeContext, copy: string): Promise<string> => {
  const build = async (target: string): Promise<string> => {
    const { binary } = await Effect.runPromise(buildGo(target, (done, text) => context.progress.update(done, text)))
    copyFileSync(binary, copy)
    return copy
  }
  if (existsSync(from)) return statSync(from).isDirectory() || from.endsWith(".go") ? build(from) : resolve(from)
  if (flags.go === undefined) {
    throw new BadInput({ message: `--from ${from}: there is no such file, and a git revision needs --go` })
  }
  return withCheckout(from, flags.go, ({ pathOf }) => build(pathOf(flags.go!)))
}

/** It gets the arguments of the newer version. Fails with BadInput. */
export const olderVersion = (
  flags: ControllerFlags,
  program: Program,
  context: ModeContext
): Effect.Effect<Executable | undefined, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const [from, other] = flags.from
    if (from === undefined) return undefined
    if (other !== undefined) return yield* new BadInput({ message: "--from names one older version of a controller" })
    const copy = join(yield* temporaryDirectory("build"), "controller")
    const binary = yield* Effect.promise(() => binaryOf(from, flags, context, copy))
    const older = executableOf({ command: [binary, ...program.command.slice(1)] }, flags)
    if (older.readsMounts || clockOf(program) === "real") return older
    return yield* new BadInput({ message: `--from ${from} was not built for virtual time; add --clock real` })
  })
