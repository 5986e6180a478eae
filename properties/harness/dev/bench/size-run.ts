/**
 * Runs a cluster of a given size without faults until it is quiescent, with every property and chart.
 *
 * Usage: node size-run.ts NODES. It prints its progress to standard error, and a `Sized` as JSON at the end.
 */
import "#harness/run/v8.ts"
import { setImmediate } from "node:timers/promises"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { inputOf, type Sized } from "#harness/dev/bench/size.ts"
import { Run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"

const reportEvery_pods = 15_000

const nodes = Number(process.argv[2])
let running = 0
const record = (line: Line): void => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || change.object.status.phase !== "Running") return
  if (change.previous.status.phase === "Running" || ++running % reportEvery_pods !== 0) return
  const { system, user } = process.cpuUsage()
  process.stderr.write(`${nodes} nodes: ${running} pods run after ${Math.round((user + system) / 1e6)} CPU s, in ${
    Math.round(process.memoryUsage.rss() / 1e6)} MB\n`)
}

let isStopped = false
process.on("SIGINT", () => isStopped = true)
const run = new Run(inputOf(nodes), { properties, judge: () => new Conformance({ charts }), record })
while (!isStopped && run.step()) await setImmediate()
const { broken, counts, rested, undecided } = run.result()
const problem = broken === undefined ? undecided[0] : `${broken.id}: ${broken.message}`
if (problem !== undefined) process.stderr.write(`${nodes} nodes: ${problem}\n`)
const sized: Sized = { running, isQuiescent: rested, virtual_s: counts.virtual_ms / 1000 }
process.stdout.write(JSON.stringify(sized))
