/** plimsoll check --crash-each-write: compares the end states after a crash at each write of a controller. */
import { type Crash, crashAt, faultFree, generateFaultFree, play } from "#harness/modes/crash-each-write/runs.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { judging } from "#harness/options/checks.ts"
import type { CrashFlags } from "#harness/modes/crash-each-write/flags.ts"
import { type CrashedRun, crashReport } from "#harness/modes/crash-each-write/report.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { randomSeed } from "#harness/options/shared-flags.ts"
import { readStored, runInputOf } from "#harness/saved/stored.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { runYielding, type Sliced, unlessAborted } from "#harness/processes/slices.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Report } from "#harness/report/report.ts"

const generatedRuns_max = 40 // ASSUMED: among this many runs, one gives work to each controller.

function* inputsOf(
  file: string | undefined,
  seed: number
): Iterable<{ readonly input: RunInput; readonly name: string }> {
  if (file !== undefined) {
    const stored = readStored(file)
    yield { input: faultFree(runInputOf("header" in stored ? stored.header.input : stored.input, file)), name: file }
    return
  }
  for (let index = 0; index < generatedRuns_max; index++) {
    yield { input: generateFaultFree(seed, index), name: `seed ${seed}, run ${index + 1}` }
  }
}

export const checkCrashes = async (flags: CrashFlags, context: ModeContext): Promise<Report> => {
  const { failFast, minutes = Infinity, seed = randomSeed() } = flags
  const controller = flags.crashEachWrite!
  const end_ms = context.began_ms + minutes * 60_000
  const unlessStopped = <A>(work: Sliced<A>): Promise<A | undefined> =>
    runYielding(unlessAborted(work, withTimeLimit(context.signal, end_ms - performance.now())))
  const { options } = judging()
  const runs: Array<CrashedRun> = []
  const writers = new Set<string>()
  const report = (isStopped: boolean): Report => crashReport({ controller, seed, runs, isStopped })
  for (const { input, name } of inputsOf(flags.input, seed)) {
    if (runs.length === flags.runs) break
    const expected = await unlessStopped(play(input, options))
    if (expected === undefined) return report(true)
    if (expected.broken !== undefined) {
      const message = `${name} violates ${expected.broken.id} even without a crash, so no end state can be compared`
      throw new BadInput({ message })
    }
    for (const writer of expected.writes.keys()) writers.add(writer)
    const writes = expected.writes.get(controller) ?? []
    if (writes.length === 0) continue
    const crashes: Array<Crash> = []
    runs.push({ run: name, operations: input.operations.length, crashes })
    for (const write of writes) {
      const crash = await unlessStopped(crashAt(write, input, expected, options))
      if (crash === undefined) return report(true)
      crashes.push(crash)
      context.progress.update(crashes.length / writes.length, `${name}: crash ${crashes.length} of ${writes.length}`)
      if (failFast && crash.parted.length > 0) return report(false)
    }
  }
  if (runs.length > 0) return report(false)
  const others = `these controllers did: ${[...writers].toSorted().join(", ") || "none"}`
  throw new BadInput({
    message: `--crash-each-write ${controller}: no controller of that name wrote anything; ${others}`
  })
}
