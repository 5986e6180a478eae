/** Builds a user's Go package for virtual time. It writes only to its own cache, Go's caches and the output file. */
import { existsSync, realpathSync, statSync } from "node:fs"
import { basename, dirname, join, relative, resolve } from "node:path"
import { Effect } from "effect"
import { count, plural } from "#harness/counts.ts"
import { cachePath, type GoEnvironment, isIntact, overlayFlag, rootFor, seal } from "#harness/external/go/cache.ts"
import { type ChangedFile, changesSince } from "#harness/external/go/changed-lines.ts"
import type { ReplacedFiles } from "#harness/external/go/older-files.ts"
import { isUntested, overlayFor } from "#harness/external/go/overlay.ts"
import { type GoPackage, listFormat, packagesIn } from "#harness/external/go/packages.ts"
import { selfTestFailure } from "#harness/external/go/self-test.ts"
import { inCache, type Invocation, runGo } from "#harness/external/go/toolchain.ts"
import { BadInput } from "#harness/files/bad-input.ts"

export interface Built {
  /** The user's own packages in the binary, and the toolchain that built them. */
  readonly packages: ReadonlyArray<GoPackage>
  readonly go: Invocation
  /** Present with `coverChangesSince`. */
  readonly changes: ReadonlyArray<ChangedFile> | undefined
  /** The path in the cache. The next build of the package replaces the file. */
  readonly binary: string
  /** "go1.26.1". */
  readonly version: string
  /** Why the binary is a plain one, which runs in real time. */
  readonly unsupported: string | undefined
  /** False if Go had every package in its cache. */
  readonly hasCompiled: boolean
}

export interface BuildOptions {
  /** Counts the statements that run: those of the main module, unless one of the next two options names packages. */
  readonly cover?: boolean
  /** Patterns of packages, as for Go's -coverpkg. */
  readonly coverPackages?: ReadonlyArray<string>
  /** True if the program may lack some of those packages, as an older release does. */
  readonly mayLackPackages?: boolean
  /** Counts the statements of the packages that differ from this git revision or older main package. */
  readonly coverChangesSince?: string | undefined
  /** Go's coverage tool ignores these, so such a build has no counters. */
  readonly replacedFiles?: ReplacedFiles | undefined
  /** What the progress calls the program. Default: the target. */
  readonly name?: string
  /** The checkout whose changes count, if the main package is not in it. */
  readonly repository?: string | undefined
  /** For the `go` command. */
  readonly variables?: Invocation["variables"]
  /** Called when Go begins to download a module, and before it compiles many packages. */
  readonly beforeLongWork?: () => void
}

interface Overlay {
  /** Empty if the toolchain cannot have virtual time. */
  readonly files: ReadonlyMap<string, string>
  readonly unsupported?: string
}

const overlayOf = (go: Invocation, root: string, version: string): Effect.Effect<Overlay, BadInput> =>
  Effect.gen(function* () {
    const overlay = overlayFor(root, version)
    if ("unsupported" in overlay) return { ...overlay, files: new Map() }
    if (!isUntested(version)) return overlay
    const failure = yield* selfTestFailure(go, yield* inCache(() => overlayFlag(root, overlay.files)))
    if (failure === undefined) return overlay
    return { files: new Map(), unsupported: `${version} is newer than the tested releases, and ${failure}` }
  })

/** Go may know its directory by the name of a link, so the paths are relative to it. */
const overlayEntries = (directory: string, files: ReplacedFiles = new Map()): Array<[string, string]> =>
  Array.from(files, ([path, replacement]) => [relative(realpathSync(directory), path), replacement])

/** `patterns` are those of the packages that get counters instead of the main module. */
const coverFlags = (options: BuildOptions, patterns: ReadonlyArray<string>, main: GoPackage): ReadonlyArray<string> => {
  // GOFLAGS may ask for coverage.
  if (options.replacedFiles !== undefined) return ["-cover=false"]
  if (patterns.length === 0) return options.cover === true ? ["-cover"] : []
  // Go registers the counters only if the main package has some too.
  return ["-cover", `-coverpkg=${[...new Set([...patterns, main.importPath])].join(",")}`]
}

/** The user's path begins at the current directory, and Go runs in that of the main package. */
const patternIn = (directory: string, pattern: string): string => {
  if (!/^[./]/.test(pattern)) return pattern
  const path = relative(realpathSync(directory), resolve(pattern))
  return path.split("/")[0] === ".." ? path : `./${path}`
}

/** Go only warns of a pattern that matches nothing, and the user would learn of it after the build. */
const checkedPatterns = (
  go: Invocation,
  lists: ReadonlyArray<string>,
  linked: ReadonlySet<string>,
  mayLackPackages = false
): Effect.Effect<ReadonlyArray<string>, BadInput> =>
  Effect.forEach(
    lists.flatMap((list) => list.split(",")),
    Effect.fnUntraced(function* (given) {
      const pattern = patternIn(go.directory, given)
      const matches = pattern === "" ? [] : yield* runGo(go, ["list", "-e", "-find", "--", pattern])
      if (matches.some((importPath) => linked.has(importPath))) return [pattern]
      if (mayLackPackages) return []
      return yield* new BadInput({ message: `--cover-packages "${given}" matches no package of the program` })
    })
  ).pipe(Effect.map((patterns) => patterns.flat()))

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

const manyPackages = 100 // ASSUMED: they take about a minute.

/** The number of packages that a build with these arguments compiles, because Go's cache lacks them. */
const staleCount = (go: Invocation, args: ReadonlyArray<string>): Effect.Effect<number, BadInput> =>
  Effect.map(
    runGo(go, ["list", "-e", "-deps", "-f", "{{.Stale}}", ...args]),
    (lines) => lines.filter((line) => line === "true").length
  )

export const buildGo = (
  target: string,
  progress: (done: number, text: string) => void,
  options: BuildOptions = {}
): Effect.Effect<Built, BadInput> =>
  Effect.gen(function* () {
    const { directory, pattern } = yield* locate(target)
    const { coverChangesSince, coverPackages = [], name = target, replacedFiles, repository, variables = {} } = options
    const installed: Invocation = { program: "go", directory, variables }
    const isDownload = (line: string): boolean => {
      if (!line.startsWith("go: downloading ")) return false
      options.beforeLongWork?.()
      progress(0, line)
      return true
    }
    progress(0, `building ${name}`)
    const settings = yield* runGo(installed, ["env", "-json", "GOROOT", "GOVERSION", "GOMODCACHE"], isDownload)
    const environment = JSON.parse(settings.join("")) as GoEnvironment
    const listed = yield* runGo(installed, ["list", "-deps", "-f", listFormat, pattern], isDownload)
    if (listed.filter((line) => line.startsWith("main\t")).length !== 1) {
      return yield* new BadInput({ message: `${target} must be one main package, such as ./cmd` })
    }
    const linked = packagesIn(listed)
    const packages = new Set(linked.map(({ importPath }) => importPath))
    const named = yield* checkedPatterns(installed, coverPackages, packages, options.mayLackPackages)
    const changes = coverChangesSince === undefined ? undefined : changesSince(coverChangesSince, linked, repository)
    const patterns = [...named, ...(changes ?? []).map(({ importPath }) => importPath)]

    const root = yield* inCache(() => rootFor(environment))
    const go = {
      program: join(root, "bin", "go"),
      directory,
      variables: { ...variables, GOROOT: root, GOTOOLCHAIN: "local" }
    }
    const { files, unsupported } = yield* overlayOf(go, root, environment.GOVERSION)
    const overlay = yield* inCache(() => overlayFlag(root, files, overlayEntries(directory, replacedFiles)))
    const cover =
      unsupported === undefined || replacedFiles !== undefined ? coverFlags(options, patterns, linked.at(-1)!) : []
    const binary = cachePath("binary", [directory, pattern, cover[0]])
    const builder = root === environment.GOROOT ? installed : go
    // Counting takes seconds, which is as long as most later builds.
    const total = existsSync(binary) ? undefined : yield* staleCount(builder, [overlay, ...cover, pattern])
    let compiled = 0
    const isCompiled = (line: string): boolean => {
      if (!packages.has(line)) return false
      compiled++
      if (total === undefined && compiled === manyPackages) options.beforeLongWork?.()
      if (total === undefined) progress(0, `building ${name}: compiled ${plural(compiled, "package")}`)
      else progress(compiled / total, `building ${name}: ${count(compiled)} of ${plural(total, "package")}`)
      return true
    }
    if (total !== undefined && total >= manyPackages) options.beforeLongWork?.()
    // Go would take a damaged binary as current, and another command may be using the file.
    const output = isIntact(binary) ? binary : `${binary}.${process.pid}`
    yield* runGo(builder, ["build", "-v", overlay, ...cover, "-o", output, pattern], isCompiled)
    yield* inCache(() => seal(output, binary))
    const own = linked.filter(({ isOwn }) => isOwn)
    return {
      binary,
      version: environment.GOVERSION,
      unsupported,
      packages: own,
      changes,
      go,
      hasCompiled: compiled > 0
    }
  })
