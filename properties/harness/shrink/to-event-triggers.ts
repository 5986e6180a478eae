/**
 * Converts the fixed times of an input to event triggers, so that it still reproduces its failure after names, random
 * numbers and latencies have changed.
 *
 * A saved input must survive future changes to the simulator. Other seeds stand in for those changes, since they give
 * other names, latencies and placements. Among the events shortly before each time, the trigger is the one that
 * reproduces the failure under the most seeds.
 */
import type { Line } from "#model/events.ts"
import type { Moment } from "#model/events/moment.ts"
import { run, type Options } from "#harness/run.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { Names } from "#traces/names.ts"

type Step = RunInput["faults"][number] | RunInput["operations"][number]
/** Whether a run of this input reproduces the failure. */
export type Reproduces = (input: RunInput) => boolean

export interface Aimed {
  readonly input: RunInput
  /** The number of seeds tried, and how many of them reproduced the failure before and after the conversion. */
  readonly seeds: number
  readonly before: number
  readonly after: number
}

const seeds = 8 // ASSUMED: enough to distinguish a reliable trigger from one that fails half of the time.
const candidates_max = 16 // ASSUMED: an earlier cause has a more recent consequence that serves as well.
const lookBack_ms = 60_000 // ASSUMED
/** Components whose triggers match any instance. Node components are named by their node. */
const interchangeable: ReadonlySet<string> = new Set(["scheduler", "controller-manager", "api-server"])
/** Charts whose events make poor triggers: they are too frequent, have no stable subject, or are periodic. */
const noise: ReadonlySet<string> = new Set(["etcd.request", "etcd.watch", "api-server.watch", "leader-election.lease",
  "run.phase"])
const isNoise = ({ chart, event }: Line): boolean =>
  noise.has(chart) || event.type === "entry.applied" || event.type === "reflector.reported"

/** Candidate triggers for the operation or fault `id`, the most recent first. */
const triggersBefore = (input: RunInput, id: number, options: Options): ReadonlyArray<Moment> => {
  const names = new Names()
  const counts = new Map<string, number>()
  const last = new Map<string, { readonly moment: Omit<Moment, "delay_ms">; readonly at_ms: number }>()
  let at_ms: number | undefined
  run(input, { ...options, record: (line) => {
    if (at_ms !== undefined) return
    names.onEvent(line)
    const { type } = line.event
    if ((type === "fault.injected" || type === "operation.invoked") && line.entity === String(id)) {
      at_ms = line.at_ms
      return
    }
    if (isNoise(line)) return
    const component = line.actor.split("/")[0]!
    const actor = interchangeable.has(component) ? component : line.actor
    const subject = names.about(line)
    const key = `${actor} ${type} ${subject}`
    const nth = 1 + (counts.get(key) ?? 0)
    counts.set(key, nth)
    last.delete(key)
    last.set(key, { moment: { actor, event: type, of: subject, nth }, at_ms: line.at_ms })
  } })
  if (at_ms === undefined) return []
  const injectedAt_ms = at_ms
  return [...last.values()].reverse().filter((one) => injectedAt_ms - one.at_ms <= lookBack_ms).slice(0, candidates_max)
    .map((one) => ({ ...one.moment, delay_ms: injectedAt_ms - one.at_ms }))
}

const withTrigger = (one: Step, upon: Moment): Step => {
  const self = "process" in one && one.process.startsWith(`${upon.actor}/`) ? { process: upon.actor } : {}
  return { ...one, ...self, at_ms: 0, upon } as Step
}

const replaced = (input: RunInput, old: Step, by: Step): RunInput => ({
  ...input, operations: input.operations.map((one) => one === old ? by as typeof one : one),
  faults: input.faults.map((one) => one === old ? by as typeof one : one)
})

/** `reproduces` must be true of the input itself. `isOver` ends the search with the best result so far. */
export const aim = (input: RunInput, reproduces: Reproduces, options: Options, isOver: () => boolean): Aimed => {
  const score = (one: RunInput, least: number): number => {
    if (!reproduces(one)) return -1
    let hits = 0
    for (let i = 1; i <= seeds && hits + seeds - i + 1 >= least; i++) {
      if (reproduces({ ...one, seed: (input.seed + i) % 0x7fff_ffff })) hits++
    }
    return hits
  }
  const before = score(input, 0)
  if (before < 0) throw new Error("the input does not reproduce its failure")
  let best = input
  let bestHits = before
  for (const one of [...input.operations, ...input.faults]) {
    if (one.upon?.of !== undefined) continue
    const start = best
    for (const moment of triggersBefore(start, one.id, options)) {
      // An input that already works for every seed keeps its fixed time, which depends on nothing else.
      if (isOver() || bestHits === seeds) break
      const candidate = replaced(start, one, withTrigger(one, moment))
      const hits = score(candidate, bestHits + 1)
      if (hits <= bestHits) continue
      bestHits = hits
      best = candidate
    }
  }
  return { input: best, seeds, before, after: bestHits }
}
