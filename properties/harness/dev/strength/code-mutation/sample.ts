/** Draws a seeded sample of a component's mutants, and makes this process load them as switches. */
import { createHash } from "node:crypto"
import { globSync, readFileSync } from "node:fs"
import { registerHooks } from "node:module"
import { pathToFileURL } from "node:url"
import type { Mutant } from "@stryker-mutator/api/core"
import type { Logger } from "@stryker-mutator/api/logging"
import { Instrumenter } from "@stryker-mutator/instrumenter"

/** A sample has this many spare mutants, to replace those that turn out to be static. */
export const spare = 20 // ASSUMED

export interface SampledMutant {
  /** The value of Stryker's switch. */
  readonly id: string
  readonly component: string
  readonly file: string
  /** The first and the last line of the code that it replaces. */
  readonly lines: readonly [number, number]
  /** "impl/x.ts:12:3 a < b → true" */
  readonly description: string
}

const silent = { debug: () => {}, info: () => {}, warn: () => {}, isDebugEnabled: () => false } as unknown as Logger
const options = { plugins: null, excludedMutations: [], ignorers: [], legacyDecorators: false }

const sourcesOf = (modules: string): ReadonlyArray<{ readonly name: string; readonly content: string }> =>
  globSync(`impl/${modules}{.ts,/**/*.ts}`)
    .filter((name) => !name.endsWith(".test.ts"))
    .toSorted()
    .map((name) => ({ name, content: readFileSync(name, "utf8") }))

const keyOf = ({ fileName, location: { end, start }, replacement }: Mutant): string =>
  [fileName, start.line, start.column, end.line, end.column, replacement].join()

const shortened = (code: string): string => code.replace(/\s+/g, " ").replace(/^(.{70}).+/, "$1…")

export const describe = ({ fileName, location: { end, start }, replacement }: Mutant): string => {
  const line = readFileSync(fileName, "utf8").split("\n")[start.line]!
  const original = start.line === end.line ? line.slice(start.column, end.column) : `${line.slice(start.column)}…`
  return `${fileName}:${start.line + 1}:${start.column + 1} ${shortened(original)} → ${shortened(replacement)}`
}

/** Every mutant is equally likely. */
export const drawn = (mutants: ReadonlyArray<Mutant>, seed: number, count: number): ReadonlyArray<Mutant> =>
  mutants
    .map((mutant) => ({
      mutant,
      rank: createHash("sha256")
        .update(`${seed} ${keyOf(mutant)}`)
        .digest()
        .readUIntBE(0, 6)
    }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, count)
    .map(({ mutant }) => mutant)

/** Lists the mutants without instrumenting the code. */
export const mutantsIn = async (sources: Parameters<Instrumenter["instrument"]>[0]): Promise<ReadonlyArray<Mutant>> => {
  const withoutPrinter = new Instrumenter(silent, undefined, () => "")
  return (await withoutPrinter.instrument(sources, options)).mutants
}

const draw = async (modules: string, seed: number, count: number): Promise<ReadonlyArray<Mutant>> => {
  const files = sourcesOf(modules).map((file) => ({ ...file, mutate: true }))
  return drawn(await mutantsIn(files), seed, count)
}

/** Stryker activates one mutant at a time. This lets switches.ts activate several. */
const withGroups = (code: string): string =>
  code.replace("ns.activeMutant === id", "ns.activeMutant === id || ns.activeMutants?.has(id)")

/** Must be called before these files are imported. */
export const loadAsSwitches = async (
  sources: Parameters<Instrumenter["instrument"]>[0],
  rewrite = (code: string, _mutants: ReadonlyArray<Mutant>): string => code
): Promise<ReadonlyArray<Mutant>> => {
  const { files, mutants } = await new Instrumenter(silent).instrument(sources, options)
  const codeByUrl = new Map(
    files.map(({ content, name }) => [pathToFileURL(name).href, rewrite(withGroups(content), mutants)])
  )
  registerHooks({
    load: (url, context, next) => {
      const source = codeByUrl.get(url.split("?")[0]!)
      return source === undefined ? next(url, context) : { format: "module-typescript", source, shortCircuit: true }
    }
  })
  return mutants
}

/** Must be called before impl/ is imported. Only the sampled places are instrumented, so runs keep their speed. */
export const loadSample = async (
  modulesByComponent: ReadonlyMap<string, string>,
  seed: number,
  count: number
): Promise<ReadonlyArray<SampledMutant>> => {
  const sample = new Map<Mutant, string>()
  for (const [component, modules] of modulesByComponent) {
    for (const mutant of await draw(modules, seed, count)) sample.set(mutant, component)
  }
  const locationsIn = (name: string): Array<Mutant["location"]> =>
    [...sample.keys()].filter(({ fileName }) => fileName === name).map(({ location }) => location)
  const sources = [...new Set(modulesByComponent.values())]
    .flatMap(sourcesOf)
    .map((file) => ({ ...file, mutate: locationsIn(file.name) }))
  const mutants = await loadAsSwitches(sources.filter(({ mutate }) => mutate.length > 0))
  const ids = new Map(mutants.map((mutant) => [keyOf(mutant), mutant.id]))
  return [...sample].map(([mutant, component]) => ({
    id: ids.get(keyOf(mutant))!,
    component,
    file: mutant.fileName,
    lines: [mutant.location.start.line + 1, mutant.location.end.line + 1],
    description: describe(mutant)
  }))
}
