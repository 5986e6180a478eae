/** Plays scenarios on Kubernetes until their last step, and writes their recordings as batches. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { Array as Arrays, Effect } from "effect"
import type { Line } from "#model/events.ts"
import { recordingOf } from "#harness/dev/differential/play-defect.ts"
import type { Named } from "#harness/dev/real-runs/scenarios.ts"
import { buildKubernetes } from "#harness/external/confirm/build.ts"
import { playOnKubernetes } from "#harness/external/confirm/play.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { onOneCore } from "#harness/processes/affinity.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { batchFile, encodeBatch } from "#harness/search/real-runs/batches.ts"
import { endsSteps, type Recording } from "#harness/search/real-runs/recording.ts"

/** ASSUMED: a run with more events has a component that writes in a loop. */
const events_max = 8_000
const batchSize = 20

/** Undefined if a process stalls. */
const record = async (kubernetes: Kubernetes, { name, scenario }: Named): Promise<Recording | undefined> => {
  const input = fastest(inputOfScenario(scenario)!, [])
  const options = {
    checks: { properties: [] },
    signal: new AbortController().signal,
    endsAfter: (line: Line) => endsSteps(line) || line.seq >= events_max
  }
  try {
    const run = await onOneCore(() => playOnKubernetes(kubernetes, input, options))
    const end = run.lines.findIndex(endsSteps)
    const lines = end < 0 ? run.lines : run.lines.slice(0, end)
    return { ...recordingOf({ input: run.input, lines }, kubernetes.label, name), scenario }
  } catch (error) {
    if (!(error instanceof BadInput)) throw error
    console.error(`${name} is left out: ${error.message}`)
    return undefined
  }
}

export type Batch = readonly [name: string, scenarios: ReadonlyArray<Named>]

export const inBatches = (prefix: string, scenarios: Iterable<Named>): ReadonlyArray<Batch> =>
  Arrays.chunksOf(scenarios, batchSize).map((some, index) => [`${prefix}-${String(index + 1).padStart(2, "0")}`, some])

/** A batch that exists is never written again. */
export const recordBatches = async (batches: ReadonlyArray<Batch>, directory: string): Promise<void> => {
  const kubernetes = await Effect.runPromise(buildKubernetes(() => {}))
  mkdirSync(directory, { recursive: true })
  for (const [name, scenarios] of batches) {
    if (existsSync(batchFile(name, directory))) continue
    const recordings: Array<Recording | undefined> = []
    for (const scenario of scenarios) recordings.push(await record(kubernetes, scenario))
    writeFileSync(batchFile(name, directory), encodeBatch(recordings.filter((one) => one !== undefined)))
    console.log(`${Math.round(performance.now() / 1_000)} s: recorded ${name} on ${kubernetes.label}`)
  }
}
