/**
 * Follows the states of a trace's chart instances for display. Unlike the conformance check it never stops: a recorded
 * state counts as it is, and the charts only supply missing states and say when an instance has ended.
 */
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { compile, type Instance } from "#harness/checks/conformance/compile.ts"
import type { Follow, StateChange } from "#traces/export/itf.ts"

interface Followed extends Omit<StateChange, "state"> {
  /** Undefined if the model has no such chart. */
  readonly instance: Instance | undefined
}

/** True if the instance's chart accepts the event. */
const step = ({ actor, chart, entity, instance }: Followed, { at_ms, clock_ms, event, seq }: Line): boolean => {
  const judged = { seq, at_ms, clock_ms, actor, entity, ...event }
  try {
    return instance !== undefined && compile(charts[chart]!).step(instance, judged)
  } catch {
    // A guard may fail on an object that no API server would store, or on an event of an earlier release.
    return false
  }
}

/** Follows the instances for which `isIncluded` is true. */
export const followInstances = (isIncluded: (line: Line) => boolean): Follow => {
  /** By actor, then by chart and entity. */
  const live = new Map<string, Map<string, Followed>>()
  const keyOf = ({ chart, entity }: Omit<StateChange, "state">): string => `${chart} ${entity}`
  const ended = (one: Followed): StateChange => {
    live.get(one.actor)!.delete(keyOf(one))
    return { ...one, state: undefined }
  }
  const moved = (one: Followed, state = one.instance!.configuration.value): StateChange =>
    one.instance?.configuration.tags.has("gone") === true ? ended(one) : { ...one, state }

  const ownChange = (line: Line): ReadonlyArray<StateChange> => {
    const { actor, chart, entity, state } = line
    if (chart.startsWith("run.") || !isIncluded(line)) return []
    if (!live.has(actor)) live.set(actor, new Map())
    const one = live.get(actor)!.get(keyOf(line)) ??
      { actor, chart, entity, instance: Object.hasOwn(charts, chart) ? compile(charts[chart]!).start() : undefined }
    if (!step(one, line) && state === undefined) return []
    live.get(actor)!.set(keyOf(one), one)
    return [moved(one, state)]
  }
  /** An event of a process reaches all its instances. Those that do not accept its end are forgotten. */
  const processChanges = (line: Line): ReadonlyArray<StateChange> => {
    const isEnd = line.event.type === "process.crashed" || line.event.type === "process.stopped"
    return [...live.get(line.entity)?.values() ?? []]
      .flatMap((one) => step(one, line) ? [moved(one)] : isEnd ? [ended(one)] : [])
  }
  return (line) => line.chart === "hardware.process" ? [...ownChange(line), ...processChanges(line)] : ownChange(line)
}
