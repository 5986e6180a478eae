/** The time that the suites take with the real components. It needs Linux and Go. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { specifiedName } from "#model/controllers/names.ts"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"
import { suites } from "#properties/cases/suites.ts"

const most = 180

interface Result {
  readonly wall_ms: number
  readonly suite: ReadonlyArray<{ readonly id: string; readonly status: string }>
}

const play = (name: string, ...words: ReadonlyArray<string>): Result & { readonly cpu_s: number } => {
  const out = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  const flags = ["--without", name, "--runs=0", "--seed=1", "--json", "--spec-url=spec", "--out", out]
  try {
    const { cpu_s, stdout } = measureProcess(
      [packageFile("properties/plimsoll.js"), "check", ...flags, ...words],
      largeBudget_s
    )
    return { ...(JSON.parse(stdout) as Result), cpu_s }
  } finally {
    rmSync(out, { recursive: true })
  }
}

/** A failed case is played again, so it would also change the time. */
const failures = (name: string, { suite }: Result, expected: ReadonlyArray<string> = []): Measured => ({
  name: `${name}: failed cases, of ${suite.length}${expected.length === 0 ? "" : `, besides ${expected.join(", ")}`}`,
  value: suite.filter(({ id, status }) => status === "failed" && !expected.includes(id)).length,
  unit: "cases",
  most: 0
})

/** The adapters must have been built, or the times include that. */
export const suitesBench = (): ReadonlyArray<Measured> =>
  suites.flatMap(({ component }) => {
    const name = specifiedName(component)
    const result = play(name, "--jobs=1")
    return [
      { name: `${name}: the suite on virtual time`, value: result.cpu_s, unit: "CPU s", most },
      failures(name, result)
    ]
  })

/** kube-controller-manager 1.34 updates a slice without ports although nothing has changed. */
const expectedFailures = ["slice-1db9e6", "slice-5ff459", "slice-9c17b8"]

/** ASSUMED: a write fails for two minutes, and its back-off may last as long again. */
const realTime_max_s = 480

/** It needs kube-controller-manager on the PATH. */
export const realTimeSuiteBench = (): ReadonlyArray<Measured> => {
  const command = [
    "kube-controller-manager",
    "--kubeconfig={kubeconfig}",
    "--secure-port=0",
    "--controllers=endpointslice-controller",
    "--flex-volume-plugin-dir={kubeconfig}.plugins",
    "--leader-elect=false"
  ]
  const result = play("endpoint-slice", "--", ...command)
  const time = {
    name: "endpoint-slice: the suite in real time",
    value: result.wall_ms / 1_000,
    unit: "s",
    goal: { most },
    most: realTime_max_s
  }
  return [time, failures("endpoint-slice", result, expectedFailures)]
}
