/**
 * One search in a process of its own, so that it pays for its JIT compilation. It prints its counts and the CPU time of
 * all threads as JSON.
 *
 * Usage: node search-process.ts raft-election|two-phase
 */
import { search } from "#harness/model-check/explore.ts"

const name = process.argv[2]
const scope = name === "two-phase" ? (await import("#harness/dev/bench/two-phase.ts")).twoPhase(8)
  : (await import("#model/cluster.ts")).scopes.find((one) => one.name === name)
if (scope === undefined) throw new Error(`there is no scope ${name}`)

const seconds = ({ system, user }: NodeJS.CpuUsage): number => (user + system) / 1e6
const began = process.cpuUsage()
const { states, transitions, verdicts } = search(scope)
const search_s = seconds(process.cpuUsage(began))
const failed = verdicts.find(({ verdict }) => verdict !== "holds")
if (failed !== undefined) throw new Error(`${scope.name}: ${failed.id} is ${failed.verdict}`)
process.stdout.write(JSON.stringify({ states, transitions, search_s, setup_s: seconds(began) }))
