/**
 * `npm run measure -- fidelity [NAME…]` compares the simulator with the shipped real runs, or with those whose name or
 * batch begins with a NAME. It prints each mismatch, and the share of the objects that are reproduced.
 *
 * With `--seed N [--count 60]`, it first records that many new scenarios, which needs Go, and compares those instead.
 */
import { parseArgs } from "node:util"
import { type Compared, compareWithSimulator } from "#harness/dev/real-runs/comparison.ts"
import { inBatches, recordBatches } from "#harness/dev/real-runs/record.ts"
import { newScenarios } from "#harness/dev/real-runs/scenarios.ts"
import { batchNames, readBatch, realDirectory } from "#harness/search/real-runs/batches.ts"

const { positionals: names, values: flags } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string" }, count: { type: "string", default: "60" } }
})
const directory = flags.seed === undefined ? realDirectory : `reports/real-runs/seed-${flags.seed}`
if (flags.seed !== undefined) {
  await recordBatches(inBatches("new", newScenarios(Number(flags.seed), Number(flags.count))), directory)
}

const isChosen = (name: string): boolean => names.length === 0 || names.some((start) => name.startsWith(start))

const objects: Array<Compared> = []
let runs = 0
for (const batch of batchNames(directory)) {
  for (const recording of readBatch(batch, directory)) {
    if (recording.scenario === undefined || !(isChosen(batch) || isChosen(recording.name))) continue
    const compared = compareWithSimulator(recording)
    for (const { mismatches, name } of compared) {
      for (const { at_ms, details, kind, row = "no row" } of mismatches) {
        console.log([recording.name, name, `${at_ms} ms`, kind, row, details].join("\t"))
      }
    }
    objects.push(...compared)
    runs++
  }
}

const others = objects.filter(({ mismatches }) => mismatches.length > 0)
const explained = others.filter(({ mismatches }) => mismatches.every(({ row }) => row !== undefined))
const reproduced = objects.length - others.length
const share = ((100 * reproduced) / objects.length).toFixed(1)
console.log(
  `The simulator reproduces ${reproduced} of the ${objects.length} objects of ${runs} real runs (${share} %).`
)
console.log(`Rows explain ${explained.length} of the other ${others.length}.`)
