/**
 * `npm run generate -- real-runs [--shard I/N]`: records the batches of ordinary scenarios that traces/real/ lacks. It
 * needs Go. A later call goes on where an earlier one has stopped.
 */
import { parseArgs } from "node:util"
import { inBatches, recordBatches } from "#harness/dev/real-runs/record.ts"
import { caseScenarios, crossedScenarios, variedScenarios } from "#harness/dev/real-runs/scenarios.ts"
import { shardOf } from "#harness/options/shard.ts"
import { realDirectory } from "#harness/search/real-runs/batches.ts"

const variedCount = 380

const { values: flags } = parseArgs({
  options: { shard: { type: "string" }, to: { type: "string", default: realDirectory } }
})
const shard = shardOf(flags.shard)
const batches = [
  ...inBatches("moments", crossedScenarios(1)),
  ...inBatches("varied", variedScenarios().take(variedCount)),
  ...inBatches("cases", caseScenarios())
]
await recordBatches(
  batches.filter((_, index) => index % shard.count === shard.index - 1),
  flags.to
)
