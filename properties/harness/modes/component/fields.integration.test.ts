/** The real scheduler leaves a pod pending for a field that is not modelled. It needs Go. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { stringify } from "yaml"
import { workload } from "#properties/testing/applications.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

beforeAll(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterAll(() => vi.unstubAllEnvs())

const check = async (accepted) => {
  const file = join(newDirectory(), "large.scenario.yaml")
  // Two pods cannot share this disk on one node.
  const pod = {
    volumes: [{ name: "disk", iscsi: { targetPortal: "10.0.0.1", iqn: "iqn.2001-04.com.example:a", lun: 0 } }]
  }
  const manifests = [workload("small"), workload("web", { spec: { replicas: 2 }, pod })]
  writeFileSync(file, stringify({ cluster: { nodes: 1 }, manifests, accepted, steps: [{ advance: "1m" }] }))
  const flags = ["--without=scheduler", "--jobs=1", "--spec-url=spec", "--json", "--out", newDirectory()]
  const { stderr, stdout } = await inProcess("check", ...flags, "-f", file)
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout).report
}

it("names the field instead of blaming the scheduler, and holds if the scenario accepts it", async () => {
  const message = expect.stringContaining("Deployment default/web: spec.template.spec.volumes[0].iscsi is not modelled")
  // The second pod is really unschedulable, which is the application's fault.
  const pending = { property: "app.pod-scheduled", object: "Deployment default/web" }
  expect(await check([pending])).toMatchObject({ exitCode: 5, findings: [], undecided: [{ message }] })
  const accepted = [pending, { property: "field.not-modelled", object: "Deployment default/web" }]
  expect(await check(accepted)).toMatchObject({ exitCode: 0, undecided: [] })
})
