/**
 * Repeats healthy runs with the mutants that they reach, and puts each mutant into one of four classes.
 *
 * Most repetitions show nothing new, so many mutants share one. If it has a violation or a first effect,
 * each half of the group is repeated, until a single mutant remains. Mutants that are close to each other never share
 * a repetition, because one could bypass the code that contains the other.
 */
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Examiner, HealthyRun } from "#harness/dev/strength/campaign/healthy-campaign.ts"
import { allowanceAt, lastingHitsOf, repeatWith } from "#harness/dev/strength/code-mutation/runs.ts"
import type { SampledMutant } from "#harness/dev/strength/code-mutation/sample.ts"
import { type Hits, takeHits } from "#harness/dev/strength/code-mutation/switches.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

const classes = ["killed", "not reached", "without effect", "survived"] as const

export interface MutantResult extends SampledMutant {
  class: (typeof classes)[number]
  /** The run that killed the mutant and its violation, or else the first run that it changed and how. */
  evidence?: string
  repeated: number
  /** Its share of the CPU time of the repetitions. */
  repeated_s: number
}

/** Commits, responses, containers and packets. */
const effectTypes =
  /^(object|container|sandbox|connection|packet)\.|^(request.answered|operation.completed|kv.returned|etcdWatch.sent)$/

type Effects = Array<Line["event"]>

const collecting =
  (effects: Effects) =>
  ({ event }: Line): void => {
    if (effectTypes.test(event.type)) effects.push(event)
  }

interface Reference {
  readonly run: HealthyRun
  readonly hits: Hits
  readonly effects: Effects
}

/** Says where the effects begin to differ. Undefined if they are the same. */
const differenceOf = (healthy: Effects, mutated: Effects): string | undefined => {
  const length = Math.max(healthy.length, mutated.length)
  const index = Array.from({ length }).findIndex((_, at) => !equal(healthy[at], mutated[at]))
  if (index < 0) return undefined
  return `effect ${index + 1} is ${mutated[index]?.type ?? "missing"}, and was ${healthy[index]?.type ?? "missing"}`
}

/** ASSUMED: code that is further apart is in another function. */
const distance_lines = 25

const areClose = (one: SampledMutant, other: SampledMutant): boolean =>
  one.file === other.file &&
  one.lines[0] <= other.lines[1] + distance_lines &&
  other.lines[0] <= one.lines[1] + distance_lines

const inGroups = (mutants: ReadonlyArray<MutantResult>): ReadonlyArray<ReadonlyArray<MutantResult>> => {
  const groups: Array<Array<MutantResult>> = []
  for (const mutant of mutants) {
    const group = groups.find((members) => !members.some((member) => areClose(member, mutant)))
    if (group === undefined) groups.push([mutant])
    else group.push(mutant)
  }
  return groups
}

const simulator = { lastingHitsOf, repeatWith }

export class Mutants implements Examiner {
  readonly results: ReadonlyArray<MutantResult>
  readonly #effects: Effects = []
  readonly observer = { listen: collecting(this.#effects) }
  readonly #limit_s: number
  readonly #player: typeof simulator

  /** `limit_s` is the CPU time for the repetitions with one mutant. The sample may have results of earlier runs. */
  constructor(sample: ReadonlyArray<SampledMutant | MutantResult>, limit_s: number, player = simulator) {
    this.results = sample.map((mutant) => ({ class: "not reached", repeated: 0, repeated_s: 0, ...mutant }))
    this.#limit_s = limit_s
    this.#player = player
    takeHits()
  }

  readonly examine = (run: HealthyRun): void => {
    const reference = { run, hits: takeHits(), effects: this.#effects.splice(0) }
    if (run.violated !== undefined) return
    const allowance_s = allowanceAt(run, this.#limit_s)
    const reached = this.results.filter(
      (mutant) => mutant.class !== "killed" && mutant.id in reference.hits && mutant.repeated_s < allowance_s
    )
    const isFirstHit = reached.some((mutant) => mutant.class === "not reached")
    const hits = isFirstHit ? this.#player.lastingHitsOf(run) : reference.hits
    const due = reached.filter(({ id }) => id in hits)
    // A mutant with a known effect would hide the first effect of another.
    for (const alike of Map.groupBy(due, (mutant) => mutant.class === "survived").values()) {
      for (const group of inGroups(alike)) this.#repeat(group, reference)
    }
  }

  #repeat(group: ReadonlyArray<MutantResult>, reference: Reference): void {
    const seconds = stopwatch()
    const effects: Effects = []
    const ids = group.map(({ id }) => id)
    const violated = this.#player.repeatWith(ids, reference.run, reference.hits, collecting(effects))
    const isEffectKnown = group[0]!.class === "survived"
    const difference = isEffectKnown ? undefined : differenceOf(reference.effects, effects)
    for (const mutant of group) {
      mutant.repeated++
      mutant.repeated_s += seconds() / group.length
      if (mutant.class === "not reached") mutant.class = "without effect"
    }
    if (violated === undefined && difference === undefined) return
    if (group.length === 1) {
      group[0]!.class = violated === undefined ? "survived" : "killed"
      group[0]!.evidence = `${reference.run.name}: ${violated ?? difference}`
      return
    }
    const middle = Math.ceil(group.length / 2)
    this.#repeat(group.slice(0, middle), reference)
    this.#repeat(group.slice(middle), reference)
  }
}

export const scoreOf = (results: ReadonlyArray<MutantResult>): string => {
  const inClass = (name: MutantResult["class"]): ReadonlyArray<MutantResult> =>
    results.filter((mutant) => mutant.class === name)
  const killed = inClass("killed").length
  const reached = results.length - inClass("not reached").length
  const percent = (part: number, whole: number): string =>
    whole === 0 ? "none" : `${Math.round((100 * part) / whole)} %`
  return [
    `Of ${results.length} mutants: ${classes.map((name) => `${inClass(name).length} ${name}`).join(", ")}`,
    `Reached: ${percent(reached, results.length)}`,
    `Killed, of those with an effect: ${percent(killed, killed + inClass("survived").length)}`,
    ...classes.slice(1).flatMap((name) => inClass(name).map(({ description }) => `  ${name} ${description}`))
  ].join("\n")
}
