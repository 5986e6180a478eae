/** The runs per CPU second of the search, beside another release. It needs Linux. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { globSync } from "tinyglobby"
import { parse } from "yaml"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { costIn, startWorker } from "#harness/dev/bench/paired.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"

const seeds = 30
const searchRuns = 400

/** The counterexamples to the example beliefs, without the names of their properties. */
const storedScenarios = (): ReadonlyArray<object> =>
  globSync("*.scenario.yaml", { cwd: packageFile("examples/beliefs"), absolute: true })
    .toSorted()
    .map((file) => {
      const {
        only: _only,
        properties: _properties,
        ...scenario
      } = parse(readFileSync(file, "utf8")) as Record<string, unknown>
      return scenario
    })

/** Both builds play each scenario at the same time on one core, as in paired.ts. */
const ofStored = async (base: string): Promise<Measured> => {
  const workers = [packageFile("."), base].map((checkout) => startWorker(checkout, "scenario-worker.ts"))
  const scenarios = storedScenarios()
  const total = { ours_s: 0, base_s: 0 }
  try {
    for (let seed = 0; seed <= seeds; seed++) {
      for (const scenario of scenarios) {
        const [ours, theirs] = await Promise.all(workers.map((worker) => costIn(worker, { ...scenario, seed })))
        // The first round loads and compiles the code.
        if (seed === 0) continue
        total.ours_s += ours!.cpu_s
        total.base_s += theirs!.cpu_s
      }
    }
  } finally {
    for (const worker of workers) worker.kill()
  }
  const name = "stored scenarios per CPU second / those of the base"
  return { name, value: total.base_s / total.ours_s, unit: "ratio", goal: { least: 1.5 } }
}

const ofSearch = (base: string): Promise<Measured> =>
  withTemporaryDirectory("scenarios", async (directory) => {
    const flags = [
      "--only=belief.*",
      "--no-examples",
      `--runs=${searchRuns}`,
      "--seed=1",
      "--jobs=1",
      "--out",
      directory()
    ]
    const [ours_s, base_s] = [packageFile("."), base].map((checkout) => {
      const command = [join(checkout, "properties/plimsoll.js"), "check", ...flags]
      return measureProcess([...command, "--properties", join(checkout, "examples/beliefs/true.ts")], largeBudget_s)
        .cpu_s
    })
    const name = "runs of the search for the true beliefs per CPU second / those of the base"
    return { name, value: base_s! / ours_s!, unit: "ratio", goal: { least: 0.5 } }
  })

/** `base` is a built checkout of release 0.9.0 or a later one. */
export const scenariosBench = async (base: string): Promise<ReadonlyArray<Measured>> => [
  await ofStored(base),
  await ofSearch(base)
]
