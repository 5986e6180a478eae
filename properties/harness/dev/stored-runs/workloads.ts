/** Workloads with many features at once whose pods still run, so that one play of a pair covers all the features. */
import type { Pod } from "#model/objects/pod.ts"
import { isChange } from "#properties/framework/history.ts"
import { hasCondition } from "#properties/framework/property/object-queries.ts"
import { played } from "#harness/dev/stored-runs/play.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { staged } from "#harness/search/incidents/plainer.ts"
import { scalable, web, type WorkloadKind } from "#harness/search/recipes/feature.ts"
import { appliesTo, emptyRecipe, type RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { features } from "#harness/search/recipes/interests.ts"
import type { Recipe } from "#harness/search/recipes/recipe.ts"

export interface Workload {
  readonly recipe: Recipe
  /** The node of each pod of the main workload. */
  readonly placement: ReadonlyArray<string>
}

/** Each group is tried first, with this probability. They are what most incidents are about. ASSUMED. */
const usualFeatures: ReadonlyArray<readonly [names: ReadonlyArray<string>, share: number]> = [
  [["service", "readinessProbe"], 0.9],
  [["budget"], 0.8],
  [["claimTemplate"], 0.9],
  [["slowStop"], 0.6],
  [["replicas"], 0.5],
  [["claim"], 0.5],
  [["completions"], 0.8],
  [["concurrency"], 0.8],
  [["requests"], 0.7],
  [["quota"], 0.3],
  [["autoscaler"], 0.2]
]
const usualTries = 3
const furtherTries_max = 14
const features_min = 14
const groupSize = 2

/** Undefined unless every pod of the main workload is ready after the start, and no container has restarted. */
const runningOf = (recipe: Recipe): Workload | undefined => {
  const start = recipe.kind === "CronJob" ? "80s" : "20s"
  const run = played({ recipe: { ...recipe, start }, covers: [] })
  const pods = new Map<string, Pod>()
  for (const { entity, event } of run?.lines ?? []) {
    if (!isChange(event) || event.resource !== "pods" || !event.object.metadata.name.startsWith(web)) continue
    pods.set(entity, event.object as Pod)
  }
  const all = [...pods.values()]
  const hasRestart = all.some(({ status }) => status.containerStatuses?.some(({ restartCount }) => restartCount > 0))
  const isRunning = all.length > 0 && all.every((pod) => hasCondition(pod, "Ready")) && !hasRestart
  return isRunning ? { recipe, placement: all.flatMap(({ spec }) => spec.nodeName ?? []) } : undefined
}

const withOnePod = (recipe: Recipe): Recipe =>
  scalable.includes(recipe.kind)
    ? { ...recipe, features: { ...recipe.features, replicas: { spec: { replicas: 1 } } } }
    : recipe

/** Adds one group of features after another, and keeps each with which the workload still runs. */
export const richWorkload = (kind: WorkloadKind, generator: RecipeGenerator, random: Random): Workload => {
  const possible = Object.keys(features).filter(
    (name) => appliesTo(features[name]!, kind) && features[name]!.onlyFor === undefined
  )
  const plain = staged(emptyRecipe(kind, random), 1 + random.below(1_000))
  let workload = runningOf({ ...plain, ...random.pick([{}, {}, { zones: 2 }, { nodes: 3 }]) })!
  const add = (names: ReadonlyArray<string>, base = workload.recipe): boolean => {
    const richer = runningOf(generator.withFeatures(base, names, random))
    workload = richer ?? workload
    return richer !== undefined
  }
  for (const [names, share] of usualFeatures) {
    if (!random.chance(share) || !names.every((name) => possible.includes(name))) continue
    let tries = 1
    while (!add(names) && tries < usualTries) tries++
    // Most claims allow only one pod.
    if (names.includes("claim") && !("claim" in workload.recipe.features)) add(names, withOnePod(workload.recipe))
  }
  for (
    let tries = 0;
    tries < furtherTries_max && Object.keys(workload.recipe.features).length < features_min;
    tries++
  ) {
    add(random.several(possible, groupSize))
  }
  return workload
}
