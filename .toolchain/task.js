/** Runs a development task: `npm run GROUP -- NAME [ARGUMENTS…]`. Without a name, it lists the tasks of the group. */
import { spawnSync } from "node:child_process"

const harness = "properties/harness"
const largeHeap = "--max-semi-space-size=64"
const quiet = "--disable-warning=ExperimentalWarning"

/** By group and name: the arguments of Node. A task may have several commands. */
const tasks = {
  generate: {
    charts: [["properties/main.ts", "draw"]],
    vectors: [[`${harness}/spec/chart-vectors/update.ts`]],
    "cli-docs": [[`${harness}/cli/reference.ts`], [`${harness}/dev/docs/settings-schema.ts`]],
    "scenario-schema": [[`${harness}/dev/docs/scenario-schema.ts`]],
    "report-schema": [[`${harness}/dev/docs/report-schema.ts`]],
    "known-defects": [[`${harness}/dev/docs/known-defects.ts`]],
    "simulator-version": [[`${harness}/dev/simulator-version/raise.ts`]],
    rates: [["properties/main.ts", "rates"]],
    "stored-runs": [[largeHeap, `${harness}/dev/stored-runs/generate.ts`]],
    "real-runs": [[`${harness}/dev/real-runs/generate.ts`]],
    corpus: [[quiet, `${harness}/dev/strength/distill.ts`]]
  },
  measure: {
    strength: [[largeHeap, `${harness}/dev/strength/strength.ts`]],
    mutants: [[largeHeap, `${harness}/dev/strength/code-mutation.ts`]],
    "rule-mutants": [[`${harness}/dev/strength/rule-mutation.ts`]],
    coverage: [[quiet, `${harness}/dev/strength/branch-coverage.ts`]],
    branches: [[`${harness}/dev/strength/untaken-branches.ts`]],
    allowances: [[`${harness}/dev/strength/allowances.ts`]],
    fidelity: [[largeHeap, `${harness}/dev/real-runs/measure.ts`]]
  },
  kubernetes: {
    data: [[`${harness}/dev/kubernetes/update.ts`]],
    changes: [[`${harness}/dev/kubernetes/work-list.ts`]]
  }
}

/** What each measurement tests, with its usual arguments. */
const measurements = [
  "strength --bugs --mutants N  One campaign finds the planted bugs, and kills a sample of the simulator's mutants",
  "                             (`npx stryker run --mutate FILE` tries all mutants of one file)",
  "mutants --suites AREA        The suites alone kill each mutant of a component",
  "rule-mutants conditions      The built-in scopes notice the removal of each condition of the rules",
  "rule-mutants functions       They notice mistakes in the functions behind the rules",
  "coverage                     A campaign takes each branch of the simulator",
  "branches AREA                A suite takes each branch of the real component",
  "fidelity [--seed N]          The simulator reproduces the shipped real runs, or new ones"
]

const [group, name = "", ...given] = process.argv.slice(2)
if (!Object.hasOwn(tasks[group], name)) {
  process.stderr.write(`usage: npm run ${group} -- NAME, with one of ${Object.keys(tasks[group]).join(", ")}\n`)
  if (group === "measure") process.stderr.write(`\nA measurement tests whether:\n${measurements.join("\n")}\n`)
  process.exit(64)
}
for (const words of tasks[group][name]) {
  const { status } = spawnSync(process.execPath, [...words, ...given], { stdio: "inherit" })
  if (status !== 0) process.exit(status ?? 1)
}
