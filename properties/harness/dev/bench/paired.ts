/**
 * The CPU time of this build and of another release on the same fixed inputs. Both run at the same time on one core,
 * and wait for each other after each input, so that other load affects them alike. Taking turns shows differences of a
 * tenth between equal builds.
 *
 * paired-inputs.ndjson.gz has inputs that 0.4.0 generated from seed 1: the first four runs about each component, and
 * the first 16 of the whole cluster.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import type { Measured } from "#harness/dev/bench/measured.ts"
import type { Cost, Task } from "#harness/dev/bench/paired-worker.ts"
import { inputOf } from "#harness/dev/bench/size.ts"
import { targetsEvery } from "#harness/search/campaign.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"
import { allowedCores } from "#harness/processes/affinity.ts"
import { workerGcFlags } from "#harness/processes/worker.ts"

interface Entry {
  readonly group: string
  readonly input: RunInput
}

interface Pair {
  readonly ours: Cost
  readonly base: Cost
}

/** Each node has 30 pods. */
const largeRunNodes = 25
/** A single run is too short: one full garbage collection more or less changes its time by a tenth. */
const largeRunSeeds = [1, 2, 3, 4]
const slowdown_max = 1.05

const entries = (): ReadonlyArray<Entry> => {
  const stored = gunzipSync(readFileSync(packageFile("properties/harness/dev/bench/paired-inputs.ndjson.gz")))
  const lines = stored.toString().trimEnd().split("\n")
  const large = largeRunSeeds.map((seed) => ({ group: "750 pods", input: { ...inputOf(largeRunNodes), seed } }))
  return [...lines.map((line) => JSON.parse(line) as Entry), ...large]
}

/** The first core on which this process may run. */
const firstCore = (): string => /^\d+/.exec(allowedCores())![0]

const startWorker = (checkout: string): ChildProcess => {
  // Both get this release's settings. With V8's defaults, equal builds differ by more than the bound.
  const node = [process.execPath, ...workerGcFlags()]
  const worker = packageFile("properties/harness/dev/bench/paired-worker.ts")
  return spawn("taskset", ["--cpu-list", firstCore(), ...node, worker, checkout], {
    stdio: ["ignore", "inherit", "inherit", "ipc"]
  })
}

const costIn = async (worker: ChildProcess, task: object): Promise<Cost> => {
  const replied = new AbortController()
  const { signal } = replied
  worker.send(task)
  const [reply] = await Promise.race([once(worker, "message", { signal }), once(worker, "exit", { signal })])
  replied.abort()
  if (typeof reply !== "object" || reply === null) throw new Error(`the worker of ${worker.spawnargs.at(-1)} ended`)
  return reply as Cost
}

const rowsOf = (group: string, pairs: ReadonlyArray<Pair>): ReadonlyArray<Measured> => {
  // A violation ends a run early, which would pass for speed.
  const held = pairs.filter(({ base, ours }) => ours.violated === undefined && base.violated === undefined)
  const total = (side: keyof Pair, field: "cpu_s" | "events"): number =>
    held.reduce((sum, pair) => sum + pair[side][field], 0)
  const ratio = (field: "cpu_s" | "events"): number => total("ours", field) / total("base", field)
  return [
    { name: `${group}: inputs that held in both`, value: held.length, unit: `of ${pairs.length}`, least: pairs.length },
    { name: `${group}: CPU time of the base`, value: total("base", "cpu_s"), unit: "s" },
    { name: `${group}: events / those of the base`, value: ratio("events"), unit: "ratio" },
    { name: `${group}: CPU time / that of the base`, value: ratio("cpu_s"), unit: "ratio", most: slowdown_max }
  ]
}

/** `base` is a checkout of release 0.4.0 or a later one, with its dependencies installed. It needs Linux. */
export const pairedBench = async (base: string): Promise<ReadonlyArray<Measured>> => {
  const workers = { ours: startWorker(packageFile(".")), base: startWorker(base) }
  const pairsByGroup = new Map<string, ReadonlyArray<Pair>>()
  try {
    for (const [index, { group, input }] of entries().entries()) {
      // As in a campaign.
      const task: Task = { input, findsTargets: index % targetsEvery === 0 }
      const [ours, theirs] = await Promise.all([costIn(workers.ours, task), costIn(workers.base, task)])
      const violated = ours.violated ?? theirs.violated
      if (violated !== undefined) process.stderr.write(`${group}, seed ${input.seed}: violated ${violated}\n`)
      pairsByGroup.set(group, [...(pairsByGroup.get(group) ?? []), { ours, base: theirs }])
    }
  } finally {
    for (const worker of Object.values(workers)) worker.kill()
  }
  return [...pairsByGroup].flatMap(([group, pairs]) => rowsOf(group, pairs))
}
