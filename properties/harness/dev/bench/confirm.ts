/** What --confirm adds to the check of a rollout that is stuck until its deadline. It needs Linux and Go. */
import { Effect } from "effect"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { buildKubernetes } from "#harness/external/confirm/build.ts"
import { packageFile } from "#harness/package-files.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { Finding } from "#harness/report/report.ts"

const measure = (out: string): ReadonlyArray<Measured> => {
  const manifest = packageFile("examples/manifests/anti-affinity-deadlock/broken.yaml")
  const args = [packageFile("properties/plimsoll.js"), "check", "-f", manifest, "--fail-fast", "--jobs=1", "--json"]
  const simulated = measureProcess([...args, "--out", out], largeBudget_s)
  const { cpu_s, stdout } = measureProcess([...args, "--out", out, "--confirm"], largeBudget_s)
  const { report } = JSON.parse(stdout) as { readonly report: { readonly findings: ReadonlyArray<Finding> } }
  const outcome = report.findings[0]?.confirmation?.outcome
  if (outcome !== "confirmed") throw new Error(`the stuck rollout is ${outcome ?? "not found"}`)
  return [
    { name: "confirming a stuck rollout", value: cpu_s - simulated.cpu_s, unit: "CPU s", most: 120 },
    { name: "CPU time of the check with --confirm / without", value: cpu_s / simulated.cpu_s, unit: "times" }
  ]
}

export const confirmBench = (): Promise<ReadonlyArray<Measured>> =>
  buildKubernetes(() => {}).pipe(
    Effect.andThen(temporaryDirectory("bench")),
    Effect.map(measure),
    Effect.scoped,
    Effect.runPromise
  )
