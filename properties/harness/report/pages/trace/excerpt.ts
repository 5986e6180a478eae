/** Chooses the events that the page of a long trace holds. */
import type { Line } from "#model/events.ts"
import { isSpanBoundary } from "#harness/report/pages/trace/spans.ts"

export interface Excerpt {
  /** The events from `from` up to, but not including, `to` are all held. */
  readonly from: number
  readonly to: number
  readonly lines: ReadonlyArray<Line>
}

/** The share of the excerpt that follows the event around which it is taken. */
const shareAfter = 0.1

/**
 * Takes `events_max` consecutive events around `seq`. It adds the events of `key` and, from the earlier part of the
 * trace, the operations and faults and the last version of each object that still exists.
 */
export const excerptOf = (
  lines: ReadonlyArray<Line>, seq: number, key: ReadonlyArray<Line>, events_max: number
): Excerpt => {
  const to = Math.min(lines.length, Math.max(events_max, seq + 1 + Math.floor(events_max * shareAfter)))
  const from = Math.max(0, to - events_max)
  const added = new Set(key)
  const lastVersions = new Map<string, Line>()
  for (const line of lines.slice(0, from)) {
    if (line.event.type === "object.deleted") lastVersions.delete(line.entity)
    else if (line.event.type.startsWith("object.")) lastVersions.set(line.entity, line)
    else if (isSpanBoundary(line)) added.add(line)
  }
  for (const line of lastVersions.values()) added.add(line)
  // An object of a key event must not seem to outlive its deletion.
  const keyObjects = new Set(key.map(({ entity }) => entity))
  const endsKeyObject = ({ entity, event }: Line): boolean => event.type === "object.deleted" && keyObjects.has(entity)
  return { from, to, lines: lines.filter((line) => (line.seq >= from && line.seq < to) || added.has(line) ||
    (line.seq < from && endsKeyObject(line))) }
}
