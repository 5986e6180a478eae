/** What the real components cost a search: their recordings, and their runs. It needs Linux and Go. */
/* oxlint-disable house/folder-order -- The beliefs import the library, as a user's module does. */
import { Effect } from "effect"
import { cost_ms, type Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { usersIn } from "#harness/search/guided/plan.ts"
import { judging } from "#harness/options/checks.ts"
import { shareLibrary } from "#harness/options/shared-library.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { packageFile } from "#harness/package-files.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { buildKubernetes } from "#harness/external/confirm/build.ts"
import { checkRecordings } from "#harness/search/real-runs/check.ts"

const module = packageFile("examples/beliefs/true.ts")

const ofRecordings = async (): Promise<Measured> => {
  shareLibrary(() => import("#properties/library.ts"))
  const properties = usersIn(judging(undefined, await loadChoice({ properties: module })).selection)
  const spent_ms = cost_ms(() => checkRecordings({ properties, module, kubernetes: undefined, waived: [] }))
  return {
    name: "checking the true beliefs on the recordings",
    value: spent_ms / 1_000,
    unit: "CPU s",
    goal: { most: 3 }
  }
}

const ofRuns = (out: string): ReadonlyArray<Measured> => {
  const flags = ["--only=belief.*", "--no-examples", "--runs=260", "--seed=1", "--jobs=1", "--json", "--out", out]
  const args = [packageFile("properties/plimsoll.js"), "check", "--properties", module, ...flags]
  const simulated = measureProcess(args, largeBudget_s)
  const { cpu_s, stdout } = measureProcess([...args, "--on-kubernetes"], largeBudget_s)
  const { runs } = (JSON.parse(stdout) as { readonly onKubernetes: { readonly runs: number } }).onKubernetes
  const value = (60 * runs) / (cpu_s - simulated.cpu_s)
  return [
    { name: "scenarios on the real components", value, unit: "per CPU minute", goal: { least: 16 } },
    { name: "CPU time of the search with --on-kubernetes / without", value: cpu_s / simulated.cpu_s, unit: "times" }
  ]
}

export const realSearchBench = async (): Promise<ReadonlyArray<Measured>> => [
  await ofRecordings(),
  ...(await buildKubernetes(() => {}).pipe(
    Effect.andThen(temporaryDirectory("bench")),
    Effect.map(ofRuns),
    Effect.scoped,
    Effect.runPromise
  ))
]
