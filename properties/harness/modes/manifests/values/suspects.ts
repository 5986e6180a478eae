/** Estimates from the templates which values a problem is about. A wrong estimate only costs time. */
import { relative } from "node:path"
import type { ChartKeys } from "#harness/modes/manifests/values/chart-keys.ts"
import type { Problem } from "#harness/modes/manifests/values/problems.ts"
import { type Combination, isEmpty, type KeyPath, keyText, valueAt } from "#harness/modes/manifests/values/setting.ts"
import type { Use } from "#harness/modes/manifests/values/template-uses.ts"
import { overlaps, type Template } from "#harness/modes/manifests/values/templates.ts"
import { wordsIn } from "#harness/modes/manifests/values/typical-values.ts"

const fileOf = ({ source }: Problem, { directory }: ChartKeys): string => relative(directory, source?.file ?? directory)

const templateOf = (problem: Problem, chart: ChartKeys): Template | undefined =>
  chart.templates.all.find(({ file }) => file === fileOf(problem, chart))

const usesAt = (problem: Problem, chart: ChartKeys): ReadonlyArray<Use> =>
  chart.templates.usesNear(fileOf(problem, chart), problem.source?.line ?? 0)

const withConditions = (uses: ReadonlyArray<Use>): ReadonlyArray<KeyPath> =>
  uses.flatMap(({ conditions, path }) => [path, ...conditions.map((condition) => condition.path)])

/** The parts of the combination that may be enough to cause the problem, the smallest first. */
export const suspectsOf = (
  problem: Problem,
  combination: Combination,
  chart: ChartKeys,
  start: Combination
): ReadonlyArray<Combination> => {
  const { templates } = chart
  const template = templateOf(problem, chart)
  const words = wordsIn(problem.faulty)
  const named = combination.filter(({ value }) => wordsIn(value).some((word) => words.includes(word)))
  const near = [
    ...(problem.failure?.refusedPaths.toSorted().slice(0, 1) ?? []),
    ...withConditions([...usesAt(problem, chart), ...named.flatMap(({ path }) => templates.usesOf(path))]),
    ...(template?.guards.flat() ?? []).map(({ path }) => path),
    ...[...named, ...start].map(({ path }) => path)
  ]
  const partFor = (paths: ReadonlyArray<KeyPath>): Combination =>
    combination.filter((setting) => paths.some((path) => path.length > 0 && overlaps(path, setting.path)))
  if (template === undefined) return [partFor(near)]
  return [partFor(near), partFor([...near, ...template.uses.map(({ path }) => path)])]
}

/** Ways to give the chart what it may need beside these settings. Each lists keys that are empty or false. */
export const lackingFor = (
  problem: Problem,
  settings: Combination,
  chart: ChartKeys
): ReadonlyArray<ReadonlyArray<KeyPath>> => {
  const { defaults, keys, templates } = chart
  const open = keys
    .map(({ path }) => path)
    .filter((path) => !settings.some((one) => keyText(one.path) === keyText(path)))
  const empty = open.filter((path) => isEmpty(valueAt(defaults, path)))
  const usedBy = (uses: ReadonlyArray<Use>, paths: ReadonlyArray<KeyPath>): ReadonlyArray<KeyPath> =>
    paths.filter((path) => uses.some((use) => use.path.length === path.length && overlaps(use.path, path)))
  const hasCondition = ({ conditions }: Use, paths: ReadonlyArray<KeyPath>): boolean =>
    conditions.some((condition) => paths.some((path) => keyText(path) === keyText(condition.path)))
  const given = settings.map(({ path }) => path)
  if (problem.failure?.type === "refused") {
    const required = templates.uses.filter(({ consumer }) => consumer === "required")
    const unset = [...empty, ...open.filter((path) => valueAt(defaults, path) === false)]
    return [
      // A chart's own refusal often names the key.
      unset.filter((path) => problem.message.includes(keyText(path))),
      usedBy(usesAt(problem, chart), empty),
      usedBy(
        required.filter((use) => use.conditions.length === 0 || hasCondition(use, given)),
        empty
      ),
      usedBy(usesAt(problem, chart), unset)
    ]
  }
  // The settings turn on lines that write a declared value without asking whether it is set.
  const unguarded = (templateOf(problem, chart)?.uses ?? usesAt(problem, chart)).filter(
    (use) => use.consumer !== "if" && hasCondition(use, given) && !hasCondition(use, [use.path])
  )
  const declared = empty.filter((path) => valueAt(defaults, path) !== undefined)
  return [usedBy(unguarded, declared), ...(problem.blame === "always" ? [] : [usedBy(usesAt(problem, chart), empty)])]
}
