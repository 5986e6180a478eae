/** Runs a campaign on instrumented code, and joins the counts of its processes, or of several campaigns. */
import { spawn } from "node:child_process"
import { createHash } from "node:crypto"
import { once } from "node:events"
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { Schema } from "effect"
import { packageFile } from "#harness/package-files.ts"
import { type Counters, countersName, instrument, type Instrumented, type Site }
  from "#harness/dev/strength/branch-coverage/instrument.ts"

const Counted = Schema.Struct({
  file: Schema.String, line: Schema.Number, within: Schema.String, text: Schema.String, hits: Schema.Number
})
export type Counted = typeof Counted.Type

export const Measurement = Schema.Struct({
  campaigns: Schema.Array(Schema.Struct({
    /** The arguments of `check`. */
    flags: Schema.Array(Schema.String), runs: Schema.Number, exitCode: Schema.Number, hardware: Schema.String,
    /** How often each chart transition was taken. */
    transitions: Schema.optionalKey(Schema.Record(Schema.String, Schema.Number))
  })),
  branches: Schema.Array(Counted),
  functions: Schema.Array(Counted)
})
export type Measurement = typeof Measurement.Type
type Sites = Omit<Measurement, "campaigns">

const ownFile = (name: string): string => packageFile(`properties/harness/dev/strength/branch-coverage/${name}`)

/** All of impl/ but its tests, whether or not a campaign loads the file. Unchanged files come from a cache. */
export const instrumentAll = (): ReadonlyMap<string, Instrumented> => {
  const cache = packageFile("node_modules/.cache/plimsoll-coverage")
  mkdirSync(cache, { recursive: true })
  const tool = readFileSync(ownFile("instrument.ts"))
  const files = globSync("impl/**/*.ts", { cwd: packageFile(".") }).filter((file) => !/\.(test|d)\.ts$/.test(file))
  return new Map(files.toSorted().map((file) => {
    const source = readFileSync(packageFile(file), "utf8")
    const cached = join(cache, createHash("sha256").update(tool).update(`${file}\0${source}`).digest("hex"))
    if (!existsSync(cached)) writeFileSync(cached, JSON.stringify(instrument(source, file)))
    return [file, JSON.parse(readFileSync(cached, "utf8")) as Instrumented]
  }))
}

/** `processes`: the counters of each process, by file. */
export const count = (
  files: ReadonlyMap<string, Instrumented>, processes: ReadonlyArray<Readonly<Record<string, Counters>>>
): Sites => {
  const sum = (sitesOf: (file: Instrumented) => ReadonlyArray<Site>, field: keyof Counters): ReadonlyArray<Counted> =>
    [...files].flatMap(([file, instrumented]) => {
      const counts = processes.map((counters) => Object.values<number | ReadonlyArray<number>>(
        counters[file]?.[field] ?? {}).flat())
      return sitesOf(instrumented).map((site, index) =>
        ({ file, ...site, hits: counts.reduce((total, own) => total + (own[index] ?? 0), 0) }))
    })
  return { branches: sum(({ branches }) => branches, "b"), functions: sum(({ functions }) => functions, "f") }
}

type Ended = Sites & { readonly exitCode: number }

/** Runs Node with these arguments, on the instrumented source. The process prints as usual. */
export const runInstrumented = async (args: ReadonlyArray<string>): Promise<Ended> => {
  const files = instrumentAll()
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-coverage-"))
  try {
    const codeByUrl = Object.fromEntries([...files].map(([file, { code }]) => [pathToFileURL(packageFile(file)), code]))
    writeFileSync(join(directory, "code.json"), JSON.stringify({ codeByUrl, countersName }))
    const child = spawn(process.execPath, ["--import", pathToFileURL(ownFile("preload.ts")).href, ...args],
      { stdio: "inherit", env: { ...process.env, PLIMSOLL_COVERAGE: directory } })
    // Ctrl-C reaches the campaign too, which ends in order. What it covered until then is reported.
    process.on("SIGINT", () => {})
    const [code] = await once(child, "close") as [number | null]
    const processes = globSync("counters-*.json", { cwd: directory })
      .map((name) => JSON.parse(readFileSync(join(directory, name), "utf8")) as Record<string, Counters>)
    return { ...count(files, processes), exitCode: code ?? 1 }
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Runs `plimsoll check` with these arguments. */
export const measure = (flags: ReadonlyArray<string>): Promise<Ended> =>
  runInstrumented([packageFile("properties/main.ts"), "check", ...flags])

/** Keys that stay the same when lines move. Sites with the same text are numbered. */
export const keysOf = (sites: ReadonlyArray<Omit<Counted, "hits">>): ReadonlyArray<string> => {
  const seen = new Map<string, number>()
  return sites.map(({ file, text, within }) => {
    const key = `${file} ${within} ${text}`
    seen.set(key, (seen.get(key) ?? 0) + 1)
    return `${key} ${seen.get(key)!}`
  })
}

/** The sites are those of the later measurement, whose source may have changed since the earlier one. */
export const merge = (earlier: Measurement, later: Measurement): Measurement => {
  const add = (before: ReadonlyArray<Counted>, sites: ReadonlyArray<Counted>): ReadonlyArray<Counted> => {
    const hits = new Map(keysOf(before).map((key, index) => [key, before[index]!.hits]))
    return keysOf(sites).map((key, index) => ({ ...sites[index]!, hits: sites[index]!.hits + (hits.get(key) ?? 0) }))
  }
  return {
    campaigns: [...earlier.campaigns, ...later.campaigns],
    branches: add(earlier.branches, later.branches), functions: add(earlier.functions, later.functions)
  }
}
