/**
 * npm run differential -- --seed N [--minutes M] [--faults]
 *
 * Plays a campaign's generated inputs on the simulator and on Kubernetes. It prints the objects that end differently,
 * and the properties that Kubernetes violates. The traces of real runs are written to plimsoll-out/differential.
 */
import { mkdirSync } from "node:fs"
import { parseArgs } from "node:util"
import { Effect } from "effect"
import { compareOnKubernetes, generatedFor } from "#harness/dev/differential/whole-cluster.ts"
import { buildKubernetes } from "#harness/external/confirm/build.ts"
import { writeRealTrace } from "#harness/external/confirm/confirm.ts"
import { differenceText } from "#harness/external/on-kubernetes/differences.ts"

const directory = "plimsoll-out/differential"
const shownDifferences_max = 5

const compareEndStates = async (seed: number, minutes: number, hasFaults: boolean): Promise<void> => {
  const kubernetes = await Effect.runPromise(buildKubernetes(() => {}))
  const end_ms = performance.now() + minutes * 60_000
  const counts = { alike: 0, different: 0, "with a violation": 0, "too long": 0, "not playable": 0 }
  for (let index = 0; performance.now() < end_ms; index++) {
    const input = generatedFor(seed, index, hasFaults)
    if (typeof input === "string") {
      counts["not playable"]++
      continue
    }
    const { differences, real } = await compareOnKubernetes(kubernetes, input, new AbortController().signal)
    const { all, broken } = real.result
    const outcome = real.input.stop_ms !== undefined ? "too long" : differences.length > 0 ? "different" : "alike"
    counts[outcome]++
    if (broken !== undefined) counts["with a violation"]++
    console.log(`run ${index}: ${outcome}`)
    const firstOfEach = differences.filter(({ object }, position) => differences[position - 1]?.object !== object)
    for (const difference of firstOfEach.slice(0, shownDifferences_max)) console.log(`  ${differenceText(difference)}`)
    for (const { id, message } of all) console.log(`  ${id}: ${message}`)
    if (outcome === "alike" && broken === undefined) continue
    writeRealTrace(`${directory}/${seed}-${index}.ndjson`, real, broken, `run ${index} of the differential test`)
  }
  console.log(
    Object.entries(counts)
      .map(([name, count]) => `${count} ${name}`)
      .join(", ")
  )
}

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    minutes: { type: "string", default: "10" },
    faults: { type: "boolean", default: false }
  }
})
const [seed, minutes] = [Number(values.seed), Number(values.minutes)]
if (!Number.isInteger(seed) || !(minutes > 0)) {
  console.error("differential: --seed takes an integer, and --minutes a positive number")
  process.exit(64)
}

mkdirSync(directory, { recursive: true })
await compareEndStates(seed, minutes, values.faults)
