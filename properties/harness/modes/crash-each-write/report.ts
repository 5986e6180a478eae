/** The report of `check --crash-each-write`. */
import type { Crash } from "#harness/modes/crash-each-write/runs.ts"
import { sumOf } from "#harness/counts.ts"
import { type Finding, findingOf, type Report } from "#harness/report/report.ts"
import { alignedTable, duration } from "#harness/report/terminal.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export interface CrashedRun {
  readonly run: string
  readonly operations: number
  readonly crashes: ReadonlyArray<Crash>
}

interface Checked {
  readonly controller: string
  readonly seed: number
  readonly runs: ReadonlyArray<CrashedRun>
  /** True if the check ended before its last crash. */
  readonly isStopped: boolean
}

const id = "crash-each-write.end-state-matches"
const says = "a crash of the controller after any of its writes leads to the same end state"

const tableOf = ({ crashes, operations, run }: CrashedRun): Fact => {
  const rows = crashes.map(({ parted, write }, index) => [
    String(index + 1),
    duration(write.at_ms),
    write.what,
    write.of,
    parted.length === 0 ? "same" : "differs"
  ])
  return [
    "Run",
    `${run}: ${operations} operations, in sequence`,
    ...alignedTable([["write", "at", "verb", "object", "end state"], ...rows])
  ]
}

const findingsOf = ({ crashes, run }: CrashedRun, actor: string): ReadonlyArray<Finding> =>
  crashes
    .filter(({ parted }) => parted.length > 0)
    .map(({ parted, write }) => {
      const found = parted.join("\n")
      const expected = "the end state of the run without a crash"
      return {
        ...findingOf({ id, says, kind: "safety", invariants: [], objects: [], actor, expected, found, message: found }),
        details: [["Run", run]],
        steps: [`the controller crashes at ${duration(write.at_ms)}, after ${write.what} ${write.of}`]
      }
    })

export const crashReport = ({ controller, isStopped, runs, seed }: Checked): Report => {
  const writes = sumOf(runs, ({ crashes }) => crashes.length)
  const findings = runs.flatMap((run) => findingsOf(run, controller))
  return {
    claims: [
      { id, says, kind: "always", isRequested: true, premises: writes, exempted: {}, reason: "no crash took place" }
    ],
    findings,
    undecided: isStopped ? ["the check was stopped before its last crash"] : [],
    facts: [
      ...runs.map(tableOf),
      ["Compared", "final objects by kind, owner and condition; how many of each were created and deleted"],
      ["Not compared", "times and random choices: names, uids, nodes, which of several pods is deleted"]
    ],
    statistics: { runs: writes, faults: { "process.crash": writes } },
    sentences: {
      held: `the end state was the same after each of ${writes} crashes`,
      violated: `the end state differed after ${findings.length} of ${writes} crashes`
    },
    seed,
    json: () => ({ controller, writes, parted: findings.length, runs })
  }
}
