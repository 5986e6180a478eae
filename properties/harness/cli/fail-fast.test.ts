import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { checkApplication } from "#harness/modes/manifests/application.ts"
import { parseFaults } from "#harness/manifests/application/flags.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { parseManifests } from "#harness/manifests/render.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

it.each([["--self-check", { examples: 1, runs: 0 }], ["--examples", { searchRuns: 1, examples: 0, runs: 0 }]])(
  "check --fail-fast %s makes no run after the first violation", async (flag, counts) => {
    const out = newDirectory()
    const file = join(out, "never.ts")
    writeFileSync(file, `import { always } from "plimsoll"
      export const properties = [always({ id: "mine.never", says: "no", each: "run.started", check: () => "began" })]`)
    const { status, stdout } = await inProcess("check", "--seed", "1", "--runs", "50", "--jobs", "1", "--out", out,
      flag, "--properties", file, "--fail-fast", "--shrink-seconds", "0", "--json")
    expect(JSON.parse(stdout)).toMatchObject({ ...counts, verdict: "safety", unfinished: [] })
    expect(JSON.parse(stdout).report.findings).toMatchObject([{ runs: 1 }])
    expect(status).toBe(1)
  })

it("check -f --fail-fast leaves out the disruptions after the first violation", async () => {
  const { application } = prepare(parseManifests(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {
    selector: {matchLabels: {app: web}},
    template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}}}`, "app.yaml"), {})
  const violations = [{ broken: { id: "app.available", kind: "safety" }, subject: "Deployment web" }]
  const [{ name: node, zone }] = application.topology.workers
  const placement = [{ nodes: [node], zones: [zone], workloads: ["Deployment web"] }]
  const outcomesWith = async (failFast) => (await checkApplication({
    application, seed: 1, budget: parseFaults(undefined), requirements: [], runs: 5, limit_ms: Infinity, shrink_ms: 0,
    width: 2, failFast, traceFile: (name) => name, signal: new AbortController().signal, progress: () => {},
    run: async ({ steps }) => ({ placement, rejections: [], violations: steps.length === 0 ? [] : violations,
      replicas: [], requests: [], problems: [] })
  })).outcomes.length
  expect(await outcomesWith(true)).toBe(2)
  expect(await outcomesWith(false)).toBeGreaterThan(2)
})
