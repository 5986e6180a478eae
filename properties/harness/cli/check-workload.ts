/** plimsoll check --nodes --pods: a recorded workload as the only input of a campaign. */
import type { CheckFlags } from "#properties/harness/cli/check-flags.ts"
import { atLeast } from "#properties/harness/cli/flags.ts"
import { BadInput, readText } from "#properties/harness/cli/outcome.ts"
import { count, plural } from "#properties/harness/cli/terminal.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { nameOf } from "#properties/harness/read/files/bad-input.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export interface Workload {
  readonly input: RunInput
  /** A row for the summary. */
  readonly note: Fact
}

/** Undefined if the flags name no workload. */
export const workloadOf = async (given: CheckFlags, seed: number): Promise<Workload | undefined> => {
  const { asJobs, machines, nodes, pods, podsMax, speedup, wholeCluster } = given
  if (nodes === undefined && pods === undefined) {
    const stray = Object.entries({ machines, "pods-max": podsMax, speedup, "as-jobs": asJobs ? true : undefined,
      "whole-cluster": wholeCluster ? true : undefined }).find(([, value]) => value !== undefined)
    if (stray === undefined) return undefined
    throw new BadInput({ message: `--${stray[0]} needs --nodes FILE.csv and --pods FILE.csv` })
  }
  if (nodes === undefined || pods === undefined) throw new BadInput({ message: "--nodes and --pods go together" })
  atLeast("machines", machines, 1)
  atLeast("pods-max", podsMax, 1)
  atLeast("speedup", speedup, 1e-6)
  const { openb, BadRow } = await import("#properties/harness/generators/openb.ts")
  try {
    const tableOf = (file: string) => ({ file: nameOf(file), text: readText(file) })
    const { assumed, input, neverFit } = openb(tableOf(nodes), tableOf(pods), {
      seed, asJobs, wholeCluster, ...(machines === undefined ? {} : { machines }),
      ...(podsMax === undefined ? {} : { pods: podsMax }), ...(speedup === undefined ? {} : { speedup })
    })
    const size = `${plural(input.operations.length, "pod")} on ${plural(input.topology.workers.length, "node")}`
    const pending = neverFit.length === 0 ? "" : `; ${count(neverFit.length)} fit on no node and must stay Pending`
    const reduced = wholeCluster ? [] : [`with the abstract store, no idle components, and node heartbeats every ${
      input.topology.nodeHeartbeat_s} s (see --whole-cluster)`]
    return { input, note: ["Workload", size + pending, ...assumed, ...reduced] }
  } catch (error) {
    throw error instanceof BadRow ? new BadInput({ message: error.message }) : error
  }
}
