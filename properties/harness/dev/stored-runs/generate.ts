/**
 * `npm run generate -- stored-runs`: plays the batches of batches.ts, and writes the runs that show something new to
 * traces/stored/. It reads no property of a user. A later call goes on where an earlier one has stopped.
 */
import { parseArgs } from "node:util"
import { type Batch, furtherBatches, requiredBatches } from "#harness/dev/stored-runs/batches.ts"
import { Pool } from "#harness/dev/stored-runs/pool.ts"
import { writeStoredRuns } from "#harness/dev/stored-runs/write.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { shardOf } from "#harness/options/shard.ts"
import { storedDirectory } from "#harness/search/stored/format.ts"

const { values: flags } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    /** The batches beyond the required ones. Each has about 110 runs. */
    further: { type: "string", default: "66" },
    /** Keeps the played batches. Empty it after the simulator or the tables have changed. */
    pool: { type: "string", default: "reports/stored-runs" },
    /** No batch begins after this time. */
    minutes: { type: "string", default: "Infinity" },
    /** Plays only this part of the batches, so that several processes can share the work. */
    shard: { type: "string" },
    to: { type: "string", default: storedDirectory }
  }
})
const seed = Number(flags.seed)
const pool = new Pool(flags.pool, seed)
const shard = shardOf(flags.shard)
const batches: ReadonlyArray<Batch> = [
  ...new Random(seed, "order of the batches").shuffled(requiredBatches),
  ...furtherBatches().take(Number(flags.further))
]

for (const [index, batch] of batches.entries()) {
  if (performance.now() > Number(flags.minutes) * 60_000) break
  if (index % shard.count !== shard.index - 1 || pool.has(batch)) continue
  const runs = pool.runsOf(batch)
  console.log(`${index + 1} of ${batches.length}, ${batch.name}: ${runs.filter(Boolean).length} of ${runs.length} runs`)
}

const left = batches.filter((batch) => !pool.has(batch)).length
if (left > 0) console.log(`${left} batches are left; run the command again`)
else {
  const played = batches.values().flatMap((batch) => pool.runsOf(batch).filter((run) => run !== null))
  const { bytes, runs } = writeStoredRuns(played, seed, flags.to)
  console.log(`wrote ${runs} runs in ${bytes} bytes to ${flags.to}`)
}
