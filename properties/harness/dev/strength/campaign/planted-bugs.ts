/** Repeats a healthy campaign's runs with the planted bugs whose probes fired, until each bug is found. */
import {
  allowedShareAt,
  type Examiner,
  type HealthyRun,
  type Plan
} from "#harness/dev/strength/campaign/healthy-campaign.ts"
import { Probes } from "#harness/dev/strength/campaign/probe.ts"
import { writtenProbes } from "#harness/dev/strength/campaign/written-probes.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

export interface BugResult {
  readonly id: string
  /** The first run that has a violation with the bug, which it lacks without it. */
  found?: Pick<HealthyRun, "name" | "part" | "used_s"> & { readonly violated: string }
  /** The runs that were repeated with the bug, and their CPU time. */
  repeated: number
  repeated_s: number
  /** The runs in which the probe fired, but which were not repeated for lack of time. */
  skipped: number
}

/** The CPU time of one bug's repetitions, as a share of the campaign's. */
const limitShare = 1 / 12

export class PlantedBugs implements Examiner {
  readonly observer: Examiner["observer"]
  readonly #plan: Plan
  readonly #probes: Probes
  readonly #results: ReadonlyMap<Bug, BugResult>
  readonly #options = judging().options

  constructor(bugs: ReadonlyArray<Bug>, plan: Plan) {
    this.#plan = plan
    this.#probes = new Probes(bugs, writtenProbes)
    this.observer = this.#probes.observer
    this.#results = new Map(bugs.map((bug) => [bug, { id: bug.id, repeated: 0, repeated_s: 0, skipped: 0 }]))
  }

  get results(): ReadonlyArray<BugResult> {
    return [...this.#results.values()]
  }

  examine(healthy: HealthyRun): void {
    const allowance_s = allowedShareAt(healthy) * limitShare * this.#plan.length_s
    for (const bug of this.#probes.takeFired()) {
      const result = this.#results.get(bug)!
      if (result.repeated_s < allowance_s) this.#repeat(healthy, bug, result)
      else result.skipped++
    }
  }

  #repeat({ again, name, part, used_s, violated }: HealthyRun, bug: Bug, result: BugResult): void {
    const seconds = stopwatch()
    const { input, ...director } = again()
    const { broken } = run(input, { ...this.#options, ...director, parts: bug.parts })
    result.repeated++
    result.repeated_s += seconds()
    if (broken === undefined || broken.id === violated) return
    result.found = { name, part, used_s, violated: broken.id }
    this.#probes.remove(bug)
  }
}

/** The number of bugs that were found after each minute, and the missed ones. */
export const summaryOf = (results: ReadonlyArray<BugResult>, { length_s }: Plan): string => {
  const foundWithin = (limit_s: number): number =>
    results.filter(({ found }) => found !== undefined && found.used_s <= limit_s).length
  const minutes = Array.from({ length: Math.ceil(length_s / 60) }, (_, index) => index + 1)
  const counts = minutes.map((minute) => `${foundWithin(minute === minutes.length ? Infinity : 60 * minute)}`)
  const missed = results
    .filter(({ found }) => found === undefined)
    .map(({ id, repeated, skipped }) => `  missed ${id}: ${repeated} runs repeated, ${skipped} skipped`)
  return [`Of ${results.length} planted bugs, found after each CPU minute: ${counts.join(", ")}`, ...missed].join("\n")
}
