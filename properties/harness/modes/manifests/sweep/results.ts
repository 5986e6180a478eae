/** Writes a shard's part of a sweep as the results of a campaign, which `merge` joins. */
import { hash } from "node:crypto"
import type { Property } from "#properties/framework/property.ts"
import { clear, Writer } from "#harness/search/results.ts"
import type { Ran } from "#harness/search/tally.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { judging } from "#harness/options/checks.ts"
import { warn } from "#harness/report/output-directory.ts"
import type { Result } from "#harness/modes/manifests/application.ts"
import { hasFailed, type SweptRun } from "#harness/manifests/application/plan.ts"
import type { SweepPlan } from "#harness/modes/manifests/sweep/bound.ts"
import { inputOf, type Setup } from "#harness/modes/manifests/worker.ts"

interface Setting extends SweepPlan {
  readonly out: string
  readonly seed: number
  /** The user's properties that are selected. */
  readonly own: ReadonlyArray<Property>
  readonly setup: Setup
  readonly choice: Choice
}

/** A shard that never came to its sweep writes nothing, so `merge` reports it as missing. */
export const writeShard = ({ runs: all, swept }: Result, setting: Setting): void => {
  if (swept === undefined) return
  const { cases, failures, isCut, runs, totals } = swept
  const { bound, choice, out, own, seed, setup, shard } = setting
  const digest = hash("sha1", JSON.stringify(setup.application)).slice(0, 8)
  const sweep = `--bound operations=${bound!.operations},faults=${bound!.faults} of the manifests ${digest}`
  const selected = { ...setup.selected, only: own.map(({ id }) => id), skip: [] }
  const worker = { first: shard.index - 1, every: shard.count, shards: shard.count }
  const header = { ...worker, seed, sweep, selected, isGiven: true, sometimes: [] }
  const coverage = judging().coverage.counts()
  clear(out, [worker])
  const writer = new Writer(
    out,
    header,
    () => coverage,
    (_, problem) => warn(problem)
  )
  let index = 0
  const ranOf = ({ events, faults, undecided, virtual_ms }: Omit<SweptRun, "hasPendingTimer">): Ran => ({
    kind: "numbered",
    run: worker.first + worker.every * index++,
    lines: events,
    virtual_ms,
    faults,
    operations: {},
    reached: [],
    rested: false,
    undecided,
    wall_ms: 0
  })
  for (const run of runs) writer.add(ranOf(run), index === 1 ? cases : {})
  for (const { outcome, task } of failures) {
    writer.add({ ...ranOf(outcome), broken: outcome.violations[0]!.broken, input: inputOf(setup, choice, task) })
  }
  writer.addSweep(totals)
  const others = all.filter((ran) => !failures.includes(ran) && hasFailed(ran))
  const ids = new Set(others.map(({ outcome }) => outcome.violations[0]!.broken.id))
  const unfinished = Array.from(ids, (id) => `shard ${shard.index} has found a violation of ${id} outside the bound`)
  writer.end({ isAborted: isCut, unfinished })
}
