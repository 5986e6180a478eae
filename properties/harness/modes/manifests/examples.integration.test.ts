/** Runs each example of examples/manifests/ with the command that its first lines name. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const out = mkdtempSync(join(tmpdir(), "plimsoll-examples-"))
afterAll(() => rmSync(out, { recursive: true }))

const examples = {
  "anti-affinity-deadlock": ["app.rollout-finishes", "didn't match pod anti-affinity rules", "podAntiAffinity"],
  "liveness-before-start": ["app.pod-ready", "its liveness probe failed", "livenessProbe"],
  "lost-requests": ["app.no-failed-requests", "a request was refused", "apiVersion"],
  "one-node": ["app.available", "fell from 3 to 0", "apiVersion"],
  "pdb-blocks-drain": ["app.drain-finishes", "needs 2 healthy pods and has 2", "minAvailable"],
  "quota-without-surge": ["app.rollout-finishes", "exceeded quota: compute", "apiVersion"],
  "read-write-once-rollout": ["app.rollout-finishes", "Multi-Attach", "volumes"],
  "replicas-against-autoscaler": ["app.steady", "fell from 6", "apiVersion"],
  "stateful-set-dead-node": ["app.available", "fell from 1 to 0", "apiVersion"],
  "zone-spread-zone-down": ["app.recovers", "topology spread constraints", "topologySpreadConstraints"]
}

const fixes = {
  "anti-affinity-deadlock": /^\+ +maxSurge: 0/m,
  "liveness-before-start": /^\+ +startupProbe/m,
  "lost-requests": /^\+ +readinessProbe[^]*^\+ +preStop/m,
  "one-node": /^- +podAffinity/m,
  "pdb-blocks-drain": /^\+ +maxUnavailable: 1/m,
  "quota-without-surge": /^\+ +requests.cpu: 2000m/m,
  "read-write-once-rollout": /^\+ +type: Recreate/m,
  "replicas-against-autoscaler": /^- +replicas: 2$/m,
  "stateful-set-dead-node": /^\+ +replicas: 2/m,
  "zone-spread-zone-down": /^\+ +nodeTaintsPolicy: Honor/m
}

const check = async (name: string, which: string) => {
  const file = packageFile(`examples/manifests/${name}/${which}.yaml`)
  const lines = readFileSync(file, "utf8").split("\n")
  const flags = lines.find((line) => line.includes("plimsoll check -f"))!.split(".yaml")[1].split(" ").filter(Boolean)
  // Lost nodes and zones make the longest runs, so only the examples that are about them have them.
  const faults = /available|recovers/.test(flags.join()) ? [] : ["--faults", "containers,registry"]
  const { status, stdout } = await inProcess("check", "-f", file, ...flags, ...faults,
    "--seed", "1", "--runs", "2", "--suggest", "--jobs", "1", "--json", "--out", out)
  return { status, lines, ...JSON.parse(stdout) }
}

it("knows every example", () => {
  expect(readdirSync(packageFile("examples/manifests")).sort()).toEqual(Object.keys(examples))
})

it.each(sampleOf(Object.entries(examples), 3))("finds %s, and its fix holds", async (name, [id, reason, word]) => {
  const { counterexamples, lines, report, status } = await check(name, "broken")
  const [finding] = report.findings
  expect(finding).toMatchObject({ property: id, message: expect.stringContaining(reason) })
  expect(counterexamples[0].isMinimal).toBe(true)
  expect(status).toBe(finding.kind === "safety" ? 1 : 2)
  expect(finding.steps.length).toBeLessThanOrEqual(5)
  expect(lines[finding.source.line - 1]).toContain(word)
  expect(finding.fix.diff).toMatch(fixes[name])
  expect(await check(name, "fixed")).toMatchObject({ status: 0, verdict: "held", generated: 2 })
})
