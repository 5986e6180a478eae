/** Builds a user's Go package for virtual time. It writes only to its own cache, Go's caches and the output file. */
import { existsSync, statSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import { Effect } from "effect"
import { plural } from "#properties/harness/counts.ts"
import { cachePath, type GoEnvironment, overlayFlag, rootFor } from "#properties/harness/go/cache.ts"
import { isUntested, overlayFor } from "#properties/harness/go/overlay.ts"
import { selfTestFailure } from "#properties/harness/go/self-test.ts"
import { inCache, type Invocation, runGo } from "#properties/harness/go/toolchain.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"

export interface GoPackage {
  readonly importPath: string
  readonly directory: string
  readonly files: ReadonlyArray<string>
}

export interface Built {
  /** The user's own packages in the binary, and the toolchain that built them. */
  readonly packages: ReadonlyArray<GoPackage>
  readonly go: Invocation
  /** The path in the cache. The next build of the package replaces the file. */
  readonly binary: string
  /** "go1.26.1". */
  readonly version: string
  /** Why the binary is a plain one, which runs in real time. */
  readonly unsupported: string | undefined
}

export interface BuildOptions {
  /** Counts the statements of the main module that run. */
  readonly cover?: boolean
}

const listFormat = '{{.Name}}\t{{.ImportPath}}\t{{with .Module}}{{.Path}}{{end}}\t{{.Dir}}\t{{join .GoFiles "\\t"}}'

/** The main package comes last in the list. Its module's packages are the user's own, and so are nested modules. */
const ownPackages = (listed: ReadonlyArray<string>): ReadonlyArray<GoPackage> => {
  const rows = listed.map((line) => line.split("\t"))
  const main = rows.at(-1)!
  const isOwn = (row: ReadonlyArray<string>): boolean =>
    row === main || (main[2] !== "" && `${row[2]}/`.startsWith(`${main[2]}/`))
  return rows.filter(isOwn).map(([, importPath = "", , directory = "", ...files]) => ({ importPath, directory, files }))
}

/** Returns the flag for the overlay, or why the toolchain cannot have one. */
const overlayOf = (
  go: Invocation,
  root: string,
  version: string
): Effect.Effect<{ readonly flag?: string; readonly unsupported?: string }, BadInput> =>
  Effect.gen(function* () {
    const overlay = overlayFor(root, version)
    if ("unsupported" in overlay) return overlay
    const flag = yield* inCache(() => overlayFlag(root, overlay.files))
    const failure = isUntested(version) ? yield* selfTestFailure(go, flag) : undefined
    return failure === undefined
      ? { flag }
      : { unsupported: `${version} is newer than the tested releases, and ${failure}` }
  })

/** A directory or a file is built in its own module, wherever Plimsoll runs. Anything else is an import path. */
const locate = (target: string): Effect.Effect<{ directory: string; pattern: string }, BadInput> => {
  if (!existsSync(target)) {
    if (/^\w/.test(target)) return Effect.succeed({ directory: process.cwd(), pattern: target })
    return Effect.fail(new BadInput({ message: `the Go package "${target}" does not exist` }))
  }
  if (statSync(target).isDirectory()) return Effect.succeed({ directory: resolve(target), pattern: "." })
  if (target.endsWith(".go")) {
    return Effect.succeed({ directory: dirname(resolve(target)), pattern: `./${basename(target)}` })
  }
  return Effect.fail(new BadInput({ message: `${target} is no Go package; give a binary after --` }))
}

export const buildGo = (
  target: string,
  progress: (done: number, text: string) => void,
  { cover = false }: BuildOptions = {}
): Effect.Effect<Built, BadInput> =>
  Effect.gen(function* () {
    const { directory, pattern } = yield* locate(target)
    const installed: Invocation = { program: "go", directory, variables: {} }
    const isDownload = (line: string): boolean => {
      if (line.startsWith("go: downloading ")) progress(0, line)
      return line.startsWith("go: downloading ")
    }
    progress(0, `building ${target}`)
    const settings = yield* runGo(installed, ["env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE"], isDownload)
    const environment = JSON.parse(settings.join("")) as GoEnvironment
    const listed = yield* runGo(installed, ["list", "-deps", "-f", listFormat, pattern], isDownload)
    if (listed.filter((line) => line.startsWith("main\t")).length !== 1) {
      return yield* new BadInput({ message: `${target} must be one main package, such as ./cmd` })
    }
    const packages = new Set(listed.map((line) => line.split("\t")[1]))
    let compiled = 0
    const isCompiled = (line: string): boolean => {
      if (!packages.has(line)) return false
      compiled++
      progress(compiled / packages.size, `building ${target}: ${compiled} of ${plural(packages.size, "package")}`)
      return true
    }

    const root = yield* inCache(() => rootFor(environment))
    const go = { program: join(root, "bin", "go"), directory, variables: { GOROOT: root, GOTOOLCHAIN: "local" } }
    const { flag, unsupported } = yield* overlayOf(go, root, environment.GOVERSION)
    const flags = flag === undefined ? [] : [flag, ...(cover ? ["-cover"] : [])]
    const binary = cachePath("binary", [directory, pattern, cover])
    const args = ["build", "-v", ...flags, "-o", binary, pattern]
    yield* runGo(root === environment.GOROOT ? installed : go, args, isCompiled)
    return { binary, version: environment.GOVERSION, unsupported, packages: ownPackages(listed), go }
  })
