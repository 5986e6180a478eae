/** Compares the time of a drain with its platform's limit. */
import { stopTimeOf } from "#model/objects/restored-pods.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { DrainLimit, Platform } from "#properties/application/forecast/platforms.ts"
import type { Explanation } from "#properties/application/forecast/workloads.ts"

export const minutesText = (ms: number): string => `${Math.round(ms / 60_000)} min`

/** For example: "After 15 min, EKS fails the update." */
export const limitText = (title: string, { after_ms, outcome }: DrainLimit): string =>
  `After ${minutesText(after_ms)}, ${title} ${outcome}.`

/** Explains why a drain took too long, or returns undefined if it did not. `pod` was the last to leave the node. */
export const whyOverdue = (pod: Pod, took_ms: number, { limit, title }: Platform): Explanation | undefined => {
  if (limit === undefined || took_ms <= limit.after_ms) return undefined
  const { sleep_ms } = stopTimeOf(pod)
  const isSlowStop = sleep_ms >= limit.after_ms
  const why = isSlowStop
    ? `Its preStop hook sleeps for ${minutesText(sleep_ms)}.`
    : `Its pods leave in turn, as their budget allows, so the drain takes ${minutesText(took_ms)}.`
  const change = isSlowStop
    ? "Shorten the hook"
    : "Let the budget allow more evictions, or spread the pods over more nodes"
  const explanation = {
    reason: "time",
    cause: `${why} ${limitText(title, limit)}`,
    remedy: limit.setting === undefined ? `${change}.` : `${change}, or raise ${limit.setting}.`
  }
  if (limit.setting !== undefined) {
    const check = `Compare it with ${minutesText(Math.max(took_ms, sleep_ms))}.`
    return { ...explanation, dependsOn: { what: `${limit.setting}, whose default was played`, check } }
  }
  if (isSlowStop) return explanation
  const dependsOn = {
    what: "whether new pods take as long to start as those of the snapshot did",
    check: "Delete one of the pods, and time its replacement."
  }
  return { ...explanation, dependsOn }
}
