/** Calls the `go` command, and builds the programs that Plimsoll brings itself. */
import { readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname } from "node:path"
import { createInterface } from "node:readline"
import { Effect } from "effect"
import { cachedModule, cachePath } from "#harness/external/go/cache.ts"
import { packageFile } from "#harness/package-files.ts"
import { childProcess } from "#harness/processes/child.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"

/** How to call `go` for one package. */
export interface Invocation {
  readonly program: string
  readonly directory: string
  readonly variables: Readonly<Record<string, string>>
}

const errorLines_max = 30

export const inCache = <A>(write: () => A): Effect.Effect<A, BadInput> =>
  Effect.try({
    try: write,
    catch: (error) =>
      new BadInput({ message: `cannot write to the build cache: ${describeFileError(error)}; set XDG_CACHE_HOME` })
  })

/** Returns the lines of the standard output. `isProgress` takes the lines of the standard error that are no errors. */
export const runGo = (
  { directory, program, variables }: Invocation,
  args: ReadonlyArray<string>,
  isProgress: (line: string) => boolean = () => false
): Effect.Effect<ReadonlyArray<string>, BadInput> =>
  Effect.gen(function* () {
    const command = [program, ...args]
    const child = yield* childProcess({
      command,
      directory,
      variables,
      stdio: ["ignore", "pipe", "pipe"],
      isGroup: true
    })
    const output: Array<string> = []
    const errors: Array<string> = []
    createInterface({ input: child.process.stdout! }).on("line", (line) => output.push(line))
    createInterface({ input: child.process.stderr! }).on("line", (line) => isProgress(line) || errors.push(line))
    if ((yield* child.closed).code === 0) return output
    const message = [`go ${args[0]} failed in ${directory}:`, ...errors.slice(0, errorLines_max)].join("\n  ")
    return yield* new BadInput({ message })
  }).pipe(Effect.scoped)

/**
 * The variables for a module of Plimsoll's own. The user's workspace, vendor directory and alternate go.mod have
 * nothing to do with it. The other flags of GOFLAGS stay, and of two equal flags the later one counts.
 */
export const ownModuleVariables = (program: string = "go"): Effect.Effect<Invocation["variables"], BadInput> =>
  Effect.gen(function* () {
    const variables = { GOWORK: "off", GO111MODULE: "on" }
    const [flags = ""] = yield* runGo({ program, directory: tmpdir(), variables }, ["env", "GOFLAGS"])
    return { ...variables, GOFLAGS: `${flags} -mod=readonly -modfile=` }
  })

/** Builds a file of programs/ with the user's toolchain and these flags. Returns the path of the binary. */
export const buildOwn = (go: Invocation, name: string, flags: ReadonlyArray<string>): Effect.Effect<string, BadInput> =>
  Effect.gen(function* () {
    const text = readFileSync(packageFile(`properties/harness/external/go/programs/${name}.go.txt`), "utf8")
    const source = yield* inCache(() => cachedModule(text))
    const binary = cachePath("binary", [source, go.program, flags])
    const variables = { ...go.variables, ...(yield* ownModuleVariables(go.program)) }
    const invocation = { ...go, directory: dirname(source), variables }
    yield* runGo(invocation, ["build", "-mod=mod", "-buildvcs=false", ...flags, "-o", binary, "."])
    return binary
  })
