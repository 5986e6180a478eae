/** Applies the releases of a GitOps repository side by side, each after those that it depends on. */
import { Effect } from "effect"
import type { ScriptObject } from "#model/events/steps.ts"
import { releaseOf } from "#harness/objects/marks.ts"
import { type Action, type Applied, combined, isComplete, until } from "#harness/run/script/stage.ts"
import { comesFirst } from "#harness/run/script/waves.ts"

type Objects = ReadonlyArray<ScriptObject>

/** The dependencies must have no cycle. The objects of no release are applied beside the releases. */
export const inReleases = (objects: Objects, apply: (own: Objects) => Action<Applied>): Action<Applied> => {
  if (!objects.some((object) => releaseOf(object) !== undefined)) return apply(objects)
  const rest = objects.filter((object) => !comesFirst(object))
  const releases = Map.groupBy(rest, (object) => releaseOf(object)?.name ?? "")
  const results = new Map<string, Applied | "skipped">()
  const deploy = ([name, own]: readonly [string, Objects]): Action =>
    Effect.gen(function* () {
      const needed = (releaseOf(own[0]!)?.after ?? []).filter((other) => releases.has(other))
      yield* until(() => needed.every((other) => results.has(other)))
      const canBegin = needed.map((other) => results.get(other)!).every((one) => one !== "skipped" && isComplete(one))
      results.set(name, canBegin ? yield* apply(own) : "skipped")
    })
  return Effect.gen(function* () {
    const first = yield* apply(objects.filter(comesFirst))
    if (!isComplete(first)) return first
    yield* Effect.forEach(releases, deploy, { concurrency: "unbounded", discard: true })
    return combined([first, ...[...results.values()].filter((result) => result !== "skipped")])
  })
}
