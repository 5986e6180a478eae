/** plimsoll check -f CHART --vary-values: checks a chart under generated values. */
import { existsSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join, relative } from "node:path"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import type { ManifestsFlags } from "#harness/manifests/flags.ts"
import { withOldPaths } from "#harness/manifests/old-version.ts"
import { type ChartKeys, chartKeys } from "#harness/modes/manifests/values/chart-keys.ts"
import type { Found } from "#harness/modes/manifests/values/problems.ts"
import { Renderings } from "#harness/modes/manifests/values/renderings.ts"
import { valuesReport } from "#harness/modes/manifests/values/report.ts"
import { Search } from "#harness/modes/manifests/values/search.ts"
import { type Template, Templates } from "#harness/modes/manifests/values/templates.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { readClusterDescription } from "#harness/manifests/cluster-description.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { inputPath } from "#harness/manifests/render.ts"
import type { RenderOptions } from "#harness/manifests/render/helm.ts"
import type { Report } from "#harness/report/report.ts"
import { versionInFlag } from "#harness/options/kubernetes-flag.ts"
import { withStatedRelease } from "#harness/manifests/kubernetes-release.ts"

const defaultCombinations = 300
const defaultJobs_max = 8

const changedTemplates = ({ templates }: ChartKeys, old: string | undefined): ReadonlyArray<Template> => {
  if (old === undefined) return []
  const before = new Map(new Templates(old).all.map(({ file, text }) => [file, text]))
  return templates.all.filter(({ file, text }) => before.get(file) !== text)
}

/** The cluster is taken to have the kinds of other projects for which the chart asks. */
const renderOptions = (flags: ManifestsFlags, { templates }: ChartKeys): RenderOptions => {
  const builtIn = new Set(builtInResources.map((resource) => builtInKind(resource)!.group))
  const custom = templates.askedVersions.filter(
    (version) => version.includes(".") && !builtIn.has(version.split("/")[0]!) && !version.includes("openshift")
  )
  return { ...flags, flags: custom.map((version) => `--api-versions=${version}`) }
}

const isInOld = async (
  search: Search,
  { problem, smallest }: Found,
  chart: string,
  old: Renderings
): Promise<boolean> => {
  const problems = await search.problemsOf(smallest, problem, old)
  const fileOf = (root: string, file = root): string => relative(root, file)
  return problems.some(
    ({ failure, field, id, source }) =>
      failure?.type === problem.failure?.type &&
      id === problem.id &&
      field === problem.field &&
      fileOf(old.chart, source?.file) === fileOf(chart, problem.source?.file)
  )
}

const check = async (
  chart: string,
  old: string | undefined,
  directory: string,
  flags: ManifestsFlags,
  context: ModeContext
): Promise<Report> => {
  const { minutes, namespace = "default", seed } = flags
  const keys = chartKeys(chart, flags.values)
  const options = renderOptions(flags, keys)
  const runs = keys.keys.length === 0 ? 1 : (flags.runs ?? (minutes === undefined ? defaultCombinations : Infinity))
  const limit_ms = (minutes ?? Infinity) * 60_000
  const elapsed_ms = (): number => performance.now() - context.began_ms
  const changed = changedTemplates(keys, old)
  const described = flags.cluster === undefined ? undefined : readClusterDescription(flags.cluster)
  const search = new Search({
    chart: keys,
    renderings: new Renderings(chart, options, directory),
    changed,
    namespace,
    cluster: withStatedRelease(described, versionInFlag(flags.kubernetes)) ?? {},
    seed,
    runs,
    jobs: flags.jobs ?? Math.min(defaultJobs_max, availableParallelism()),
    failFast: flags.failFast,
    stop: withTimeLimit(context.signal, limit_ms - elapsed_ms()),
    signal: context.signal,
    onViolation: (problem) => context.progress.announce(problem.id, problem.source?.file),
    progress: (tried) =>
      context.progress.update(Math.max(tried / runs, elapsed_ms() / limit_ms), `combination ${tried}`)
  })
  await search.run()
  const existing = new Set<Found>()
  const oldRenderings = old === undefined ? undefined : new Renderings(old, options, directory)
  for (const found of search.found.values()) {
    if (oldRenderings !== undefined && (await isInOld(search, found, chart, oldRenderings))) existing.add(found)
  }
  return valuesReport(
    { chart, keys, search, changed, existing: old === undefined ? undefined : existing, flags, wall_ms: elapsed_ms() },
    context
  )
}

/** Rejects with BadInput. */
export const checkValues = (flags: ManifestsFlags, context: ModeContext): Promise<Report> => {
  const [chart, ...others] = [...flags.filename, ...flags.kustomize].map(inputPath)
  if (chart === undefined || others.length > 0 || !existsSync(join(chart, "Chart.yaml"))) {
    throw new BadInput({ message: "--vary-values needs -f with the directory of one chart, and nothing else" })
  }
  const unused =
    (["expect", "only", "skip"] as const).find((name) => flags[name].length > 0) ??
    (["properties", "faults", "suggest"] as const).find((name) => flags[name])
  if (unused !== undefined)
    throw new BadInput({ message: `--${unused} does not apply to --vary-values, which only deploys` })
  if (flags.failOn === "new" && flags.from.length === 0) throw new BadInput({ message: "--fail-on new needs --from" })
  const inDirectory = (directory: string): Promise<Report> => {
    if (flags.from.length === 0) return check(chart, undefined, directory, flags, context)
    return withOldPaths(flags.from, flags, async (paths) => {
      const report = await check(chart, paths.flags?.filename?.map(inputPath)[0], directory, flags, context)
      return { ...report, undecided: [...paths.undecided, ...report.undecided] }
    })
  }
  return withTemporaryDirectory("values", (directory) => inDirectory(directory()))
}
