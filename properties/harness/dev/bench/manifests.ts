/** The CPU time of `check -f`: how it grows with the workloads, and beside a checkout of another release. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { type Measured, slowdownInTurns_max } from "#harness/dev/bench/measured.ts"
import { measureProcess } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"

const budget_s = 600

const workloadText = (name: string): string => `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: main, image: example.com/app, readinessProbe: {httpGet: {port: 80}}}]}
---
{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {selector: {app: ${name}}, ports: [{port: 80}]}}
`

interface Cost {
  readonly cpu_s: number
  readonly runs: number
}

const costOf = (checkout: string, file: string, generated: number, directory: string): Cost => {
  const flags = [
    "--seed",
    "1",
    "--jobs",
    "1",
    "--runs",
    String(generated),
    "--json",
    "--out",
    mkdtempSync(join(directory, "out-"))
  ]
  const launcher = join(checkout, "properties", "plimsoll.js")
  const { cpu_s, stdout } = measureProcess([launcher, "check", "-f", file, ...flags], budget_s)
  const { runs, verdict } = JSON.parse(stdout) as { runs: number; verdict: string }
  if (verdict !== "held")
    throw new Error(`${checkout}: the verdict on ${file} is ${verdict}, so its runs are incomplete`)
  return { cpu_s, runs }
}

const costRow = (name: string, { cpu_s, runs }: Cost): Measured => ({
  name: `${name}, ${runs} runs`,
  value: cpu_s,
  unit: "CPU seconds"
})

const growth = (directory: string): ReadonlyArray<Measured> => {
  const costFor = (length: number): Cost => {
    const file = join(directory, `${length}.yaml`)
    writeFileSync(file, Array.from({ length }, (_, index) => workloadText(`app-${index}`)).join(""))
    return costOf(packageFile("."), file, 0, directory)
  }
  const [small, large] = [costFor(10), costFor(100)]
  return [
    costRow("10 Deployments with Services", small),
    costRow("100 Deployments with Services", large),
    { name: "ten times the workloads", value: large.cpu_s / small.cpu_s, unit: "times", most: 12 }
  ]
}

const comparison = (file: string, base: string, directory: string): ReadonlyArray<Measured> => {
  const [theirs, ours] = [costOf(base, file, 20, directory), costOf(packageFile("."), file, 20, directory)]
  const ratio = ours.cpu_s / ours.runs / (theirs.cpu_s / theirs.runs)
  return [
    costRow("base", theirs),
    costRow("this version", ours),
    { name: "CPU time of a run / that of the base", value: ratio, unit: "times", most: slowdownInTurns_max }
  ]
}

/** Helm deploys the chart in this version, and its time counts. */
const singleDisruptions = (base: string, directory: string): ReadonlyArray<Measured> => {
  const chart = join(directory, "chart")
  mkdirSync(join(chart, "templates"), { recursive: true })
  writeFileSync(join(chart, "Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}")
  for (let index = 0; index < 40; index++) {
    writeFileSync(join(chart, `templates/app-${index}.yaml`), workloadText(`app-${index}`))
  }
  const theirs = costOf(base, chart, 0, directory)
  const ours = costOf(packageFile("."), chart, 0, directory)
  return [
    costRow("a chart of 40 workloads, base", theirs),
    costRow("a chart of 40 workloads, this version", ours),
    {
      name: "its single disruptions / those of the base",
      value: ours.cpu_s / theirs.cpu_s,
      unit: "times",
      most: slowdownInTurns_max
    }
  ]
}

export const manifestsBench = (file: string | undefined, base: string | undefined): ReadonlyArray<Measured> => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  try {
    return [
      ...(base ? singleDisruptions(base, directory) : []),
      ...(file && base ? comparison(file, base, directory) : []),
      ...growth(directory)
    ]
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
