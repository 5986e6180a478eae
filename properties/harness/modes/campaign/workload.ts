/** plimsoll check --nodes --pods: a recorded workload as the only input of a campaign. */
import type { WorkloadFlags } from "#harness/modes/campaign/flags.ts"
import { BadInput, readText } from "#harness/report/outcome.ts"
import { count, plural } from "#harness/report/terminal.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { nameOf } from "#harness/files/bad-input.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export type Reductions = Pick<Topology, "store" | "disabled" | "nodeHeartbeat_s">

export interface Workload {
  readonly input: RunInput
  /** How the cluster differs from the whole one; undefined if it does not. */
  readonly reductions: Reductions | undefined
  /** A row for the summary. */
  readonly note: Fact
}

/** A planted bug or a chosen property may concern a part that the reduced cluster lacks. */
const needsWholeCluster = ({ bug, only = [], properties, wholeCluster }: WorkloadFlags): boolean =>
  wholeCluster || bug !== undefined || properties !== undefined || only.length > 0

const reductionsOf = ({ disabled = [], nodeHeartbeat_s, store }: Topology): Reductions | undefined =>
  store === undefined || nodeHeartbeat_s === undefined ? undefined : { store, disabled, nodeHeartbeat_s }

const reductionsText = ({ disabled = [], nodeHeartbeat_s }: Reductions): ReadonlyArray<string> => [
  `reduced cluster with node heartbeats every ${nodeHeartbeat_s} s; --whole-cluster runs all of it`,
  "not run, so not checked: etcd's raft and disks (replaced by the abstract store), and these idle components:",
  `  ${disabled.map((name) => name.replace(/-controller$/, "")).join(", ")}`
]

/** Rejects with BadInput. */
export const workloadOf = async (given: WorkloadFlags, seed: number): Promise<Workload> => {
  const { asJobs, machines, nodes, pods, podsMax, speedup } = given
  if (nodes === undefined || pods === undefined) throw new BadInput({ message: "--nodes and --pods go together" })
  const { openb, BadRow } = await import("#harness/generate/openb.ts")
  try {
    const tableOf = (file: string) => ({ file: nameOf(file), text: readText(file) })
    const { assumed, input, neverFit } = openb(tableOf(nodes), tableOf(pods), {
      seed, asJobs, wholeCluster: needsWholeCluster(given), ...(machines === undefined ? {} : { machines }),
      ...(podsMax === undefined ? {} : { pods: podsMax }), ...(speedup === undefined ? {} : { speedup })
    })
    const size = `${plural(input.operations.length, "pod")} on ${plural(input.topology.workers.length, "node")}`
    const pending = neverFit.length === 0 ? "" : `; ${count(neverFit.length)} fit on no node and must stay Pending`
    const reductions = reductionsOf(input.topology)
    const reduced = reductions === undefined ? [] : reductionsText(reductions)
    return { input, reductions, note: ["Workload", size + pending, ...assumed, ...reduced] }
  } catch (error) {
    throw error instanceof BadRow ? new BadInput({ message: error.message }) : error
  }
}
