/** Gives a copy of a chart the dependencies that it declares. Few repositories hold their archives. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync } from "node:fs"
import { basename, join, resolve } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"
import { readDocuments } from "#harness/files/decode.ts"
import type { Allowed } from "#harness/manifests/render/allowed.ts"
import { outputOf, withScratch } from "#harness/manifests/render/renderer.ts"
import { ownOutputBelow } from "#harness/files/own-output.ts"

interface Dependency {
  readonly name: string
  readonly version?: string
  readonly repository?: string
}

const nesting_max = 8

const fieldsIn = (file: string): Readonly<Record<string, unknown>> =>
  existsSync(file) ? Object(readDocuments(file)[0]?.value) : {}

/** A lock file has the exact versions. */
const dependenciesOf = (chart: string): ReadonlyArray<Dependency> => {
  const listIn = (...names: ReadonlyArray<string>): ReadonlyArray<Dependency> =>
    names.flatMap((name) => fieldsIn(join(chart, name))["dependencies"] ?? []).map(Object)
  const locked = listIn("Chart.lock", "requirements.lock")
  return listIn("Chart.yaml", "requirements.yaml").map((declared) => {
    const isExact = /^v?\d+\.\d+\.\d+\S*$/.test(String(declared.version))
    return (isExact ? undefined : locked.find(({ name }) => name === declared.name)) ?? declared
  })
}

const entriesOf = (chart: string): ReadonlyArray<string> =>
  existsSync(join(chart, "charts")) ? readdirSync(join(chart, "charts")) : []

const isArchiveOf = (entry: string, name: string): boolean =>
  entry.startsWith(`${name}-`) && /^v?\d.*\.tgz$/.test(entry.slice(name.length + 1))

/** A chart may be the root of its repository. `isKept` selects among its own files. */
export const copyChart = (chart: string, copy: string, isKept: (path: string) => boolean = () => true): void => {
  const isOutput = ownOutputBelow(chart)
  const isOwn = (path: string): boolean =>
    existsSync(path) && ![".git", "node_modules"].includes(basename(path)) && !isOutput(path)
  cpSync(chart, copy, { recursive: true, dereference: true, filter: (path) => isOwn(path) && isKept(path) })
}

const missingDependencies = (chart: string): ReadonlyArray<Dependency> => {
  const entries = entriesOf(chart)
  const unpacked = entries.map((entry) => fieldsIn(join(chart, "charts", entry, "Chart.yaml"))["name"])
  const declared = dependenciesOf(chart)
  // Helm finds a dependency in an archive of any name.
  if (entries.some((entry) => entry.endsWith(".tgz") && !/-v?\d/.test(entry))) return []
  return declared.filter(({ name }) => !unpacked.includes(name) && !entries.some((entry) => isArchiveOf(entry, name)))
}

/** Downloads a chart's archive into the directory, and returns its path. Throws BadInput. */
export const pullChart = ({ name, repository = "", version }: Dependency, directory: string): string =>
  withScratch((scratch) => {
    const isRegistry = repository.startsWith("oci://")
    const flags = [...(isRegistry ? [] : [`--repo=${repository}`]), ...(version ? [`--version=${version}`] : [])]
    const reference = isRegistry ? [repository.replace(/\/$/, ""), ...(name === "" ? [] : [name])].join("/") : name
    if (outputOf("helm", ["pull", `--destination=${scratch}`, ...flags, "--", reference], reference) === undefined) {
      throw new BadInput({ message: "helm is not on the PATH" })
    }
    const archive = readdirSync(scratch)[0]!
    mkdirSync(directory, { recursive: true })
    cpSync(join(scratch, archive), join(directory, archive))
    return join(directory, archive)
  })

/** The archive that the work tree's chart has for the same version, or for the same range without a lock. */
const presentArchive = (dependency: Dependency, present: string | undefined): string | undefined => {
  if (present === undefined) return undefined
  const { name, repository, version } = dependency
  const same = dependenciesOf(present).find((other) => other.name === name && other.repository === repository)
  const isRange = !/^v?\d+\.\d+\.\d+\S*$/.test(String(version))
  return entriesOf(present).find((entry) =>
    isRange ? isArchiveOf(entry, name) && same?.version === version : same && entry === `${name}-${version}.tgz`
  )
}

/**
 * Changes `chart`, which must be a copy. `present` is the same chart in the work tree, and `origin` the place from
 * which its file:// paths lead. Returns one sentence for each dependency that is still missing.
 */
export const supplyDependencies = (
  chart: string,
  allowed: Allowed,
  present?: string,
  origin = chart,
  depth = 0
): ReadonlyArray<string> =>
  missingDependencies(chart).flatMap((dependency) => {
    const { name, repository = "", version } = dependency
    const lead = `the dependency ${name} ${version} of ${origin}`
    const charts = join(chart, "charts")
    if (repository.startsWith("file://")) {
      const source = resolve(origin, repository.slice("file://".length))
      const isUsable = existsSync(join(source, "Chart.yaml")) && depth < nesting_max && /^[\w-]+$/.test(name)
      if (!isUsable) return `${lead} is not at ${repository}`
      copyChart(source, join(charts, name))
      return supplyDependencies(join(charts, name), allowed, undefined, source, depth + 1)
    }
    const archive = presentArchive(dependency, present)
    if (archive !== undefined) {
      cpSync(join(present!, "charts", archive), join(charts, archive))
      return []
    }
    if (!allowed.dependencies) return `${lead} is not in charts/; --allow dependencies fetches it`
    try {
      pullChart(dependency, charts)
      return []
    } catch (error) {
      if (error instanceof BadInput) return `${lead} cannot be fetched: ${error.message}`
      throw error
    }
  })

/** The chart, or a copy of it below `scratch` with the dependencies that it lacks. Throws BadInput. */
export const withDependencies = (chart: string, allowed: Allowed, scratch: () => string): string => {
  if (missingDependencies(chart).length === 0) return chart
  const copy = mkdtempSync(join(scratch(), "chart-"))
  copyChart(chart, copy)
  const [problem] = supplyDependencies(copy, allowed, undefined, chart)
  if (problem !== undefined) throw new BadInput({ message: problem })
  return copy
}
