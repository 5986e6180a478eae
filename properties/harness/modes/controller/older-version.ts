/** The version that --from names: a Go package, a program, or a git revision of the source. */
import { constants, copyFileSync, existsSync } from "node:fs"
import { join, resolve } from "node:path"
import { Effect, type Scope } from "effect"
import { buildGo, type BuildOptions, type Built } from "#harness/external/go/build.ts"
import { hasSource } from "#harness/external/go/changed-lines.ts"
import { olderFiles, type ReplacedFiles } from "#harness/external/go/older-files.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { clockOf, hasVirtualBinary, type Program } from "#harness/external/program.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { withCheckout } from "#harness/files/git-revision.ts"

interface VersionFlags {
  readonly from: ReadonlyArray<string>
  readonly go: string | undefined
}

/** Where the program's source is, and how it is built from that directory or from an older copy. */
export interface Source {
  readonly directory: string | undefined
  readonly build: (
    directory: string,
    progress: (done: number, text: string) => void,
    options: BuildOptions
  ) => Effect.Effect<Pick<Built, "binary">, BadInput>
}

/** A binary that is built goes into `directory`. Rejects with BadInput. */
const binaryOf = async (
  from: string,
  source: Source,
  { progress }: ModeContext,
  directory: string
): Promise<string> => {
  const build = async (target: string, replacedFiles?: ReplacedFiles): Promise<string> => {
    const onProgress = (done: number, text: string): void => progress.update(done, `--from ${from}: ${text}`)
    const { binary } = await source.build(target, onProgress, { replacedFiles }).pipe(
      Effect.mapError(({ message }) => new BadInput({ message: `--from ${from}: ${message}` })),
      Effect.runPromise
    )
    const copy = join(directory, "controller")
    copyFileSync(binary, copy, constants.COPYFILE_FICLONE)
    return copy
  }
  if (existsSync(from)) return hasSource(from) ? build(from) : resolve(from)
  const { directory: go } = source
  if (go === undefined) {
    throw new BadInput({ message: `--from ${from}: there is no such file, and a git revision needs --go or --source` })
  }
  const replacedFiles = olderFiles(from, go, directory)
  if (replacedFiles !== undefined) return build(go, replacedFiles)
  return withCheckout(from, go, ({ pathOf }) => build(pathOf(go)))
}

/** The command of the older version, which gets the arguments of the newer one. Undefined without --from. */
export const olderCommand = (
  flags: VersionFlags,
  program: Program,
  context: ModeContext,
  source: Source = { directory: flags.go, build: buildGo }
): Effect.Effect<ReadonlyArray<string> | undefined, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const [from, other] = flags.from
    if (from === undefined) return undefined
    if (other !== undefined) return yield* new BadInput({ message: "--from names one older version of a program" })
    const directory = yield* temporaryDirectory("build")
    const binary = yield* Effect.promise(() => binaryOf(from, source, context, directory))
    if (clockOf(program) === "real" || hasVirtualBinary([binary])) return [binary, ...program.command.slice(1)]
    const message = `--from ${from} was not built for virtual time; use \`plimsoll build\`, or --clock real`
    return yield* new BadInput({ message })
  })
