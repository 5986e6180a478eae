/** Names the failures of a controller that the simulation may have caused. They make the verdict inconclusive. */
import type { Warning } from "#harness/report/report.ts"

/**
 * A workload may wait for something that is not simulated. A panic is a violation instead, unless it follows an answer
 * that Plimsoll made up.
 */
const summaries: ReadonlyMap<string, string> = new Map([
  ["operator.workload-ready", "a workload never became ready"],
  ["operator.no-panic", "a panic may have been caused by a default answer, which servers in plimsoll.yaml corrects"]
])

export const isDoubtful = ({ id }: Warning): boolean => summaries.has(id)

export const doubtfulText = ({ id, message }: Warning): string => `${summaries.get(id)}: ${message} [${id}]`
