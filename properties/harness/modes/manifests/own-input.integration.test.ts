/** A finding is about the user's input, and not about a step or an assumption of Plimsoll. */
import { execFileSync } from "node:child_process"
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { yaml } from "#properties/testing/gitops.ts"
import { manifest, workload } from "#properties/testing/manifest-check.ts"

const folders = readdirSync(packageFile("traces/fixtures/cases/applications"))
const rows = folders.flatMap((folder) => casesOf(`applications/${folder}`).map((row) => ({ ...row, folder })))
const check = (flags: string) => inProcess(...`check -f app.yaml --jobs 1 --shrink-seconds 0 ${flags}`.split(" "))

it.each(rows)("$name", async ({ args, codes, folder, output }) => {
  const { status, stderr, stdout } = await inDirectory(copyOfCases(`applications/${folder}`), ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout).toMatch(output)
})

it.each([
  ["argo-prune-first", "cluster/all.yaml", "[]", '["PruneLast=true"]', 1],
  ["argo-suspended-job", "app/all.yaml", '"suspend": true', '"suspend": false', 0],
  ["argo-validate-false", "cluster/all.yaml", '"Validate=false"', "", 64],
  ["argo-validate-false", "cluster/all.yaml", '"Validate=false"', '$&, "ServerSideApply=true"', 64],
  ["autoscaled-zone", "cluster.yaml", /count: 1(.*) zones: .east.,/, "count: 2$1", 0],
  ["back-on-cordoned", "app.yaml", "operator: Exists", "key: dedicated, $&", 0],
  ["drain-namesake", "app.yaml", "minAvailable", "maxUnavailable", 0],
  ["flux-healthcheck-typo", "cluster/all.yaml", "wbe", "web", 0],
  ["flux-no-namespace", "cluster/all.yaml", '"prune"', '"targetNamespace": "default", $&', 0],
  ["gitops-namespace", "base/all.yaml", "sensors", "shop", 0],
  ["invented-gpus", "cluster.yaml", "count: 1", "count: 2", 0]
])("%s, with %s changed from %s to %s, gives %i", async (folder, file, from, to, code) => {
  const directory = copyOfCases(`applications/${folder}`)
  const path = join(directory, file)
  writeFileSync(path, readFileSync(path, "utf8").replace(from, to))
  const { status, stderr, stdout } = await inDirectory(directory, ...casesOf(`applications/${folder}`)[0].args)
  expect(status, stdout + stderr).toBe(code)
})

describe("a step of Plimsoll's own", () => {
  it("does not break the chart of helm create", async () => {
    enterFileTree({})
    execFileSync("helm", ["create", "shop"])
    const { status, stdout } = await inProcess("check", "-f", "shop", "--jobs", "1")
    expect(stdout).toContain("20 generated")
    expect(status, stdout).toBe(0)
  })

  it("is left out if an admission policy refuses its image", async () => {
    const admission = "admissionregistration.k8s.io/v1"
    const rule = { apiGroups: ["apps"], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["deployments"] }
    const policy = manifest(admission, "ValidatingAdmissionPolicy", "images", {
      matchConstraints: { resourceRules: [rule] },
      validations: [{ expression: "object.spec.template.spec.containers[0].image == 'example.com/app:1'" }]
    })
    const binding = manifest(admission, "ValidatingAdmissionPolicyBinding", "images", {
      policyName: "images",
      validationActions: ["Deny"]
    })
    enterFileTree({ "app.yaml": yaml(policy, binding, workload("web")) })
    const { status, stdout } = await check("--runs 5 --faults none")
    expect(stdout).toContain("a generated setImage step")
    expect(status, stdout).toBe(0)
  })
})

describe("a disruption", () => {
  it.each([
    ["node-a1", 1],
    ["node-b1", 5]
  ])("of %s, with the only pod on node-a1, gives %i", async (node, code) => {
    const scenario = {
      manifests: "app.yaml",
      requirements: ["available"],
      steps: [{ loseNode: node }, { advance: "10s" }]
    }
    const web = workload("web", { pod: { nodeSelector: { "kubernetes.io/hostname": "node-a1" } } })
    enterFileTree({ "app.yaml": yaml(web), "lost.yaml": yaml(scenario) })
    const { status, stderr, stdout } = await inProcess("run", "lost.yaml")
    expect(status, stdout + stderr).toBe(code)
  })

  it("that meets only a DaemonSet's pods is no drain", async () => {
    enterFileTree({ "app.yaml": yaml(workload("agent", { kind: "DaemonSet" })) })
    const { status, stdout } = await check("--runs 0 --faults none --expect available:drain")
    expect(stdout).toContain("a drain: it had no pod to act on")
    expect(status).toBe(5)
  })

  it("of a zone leaves the autoscaler no node there", async () => {
    const [{ args }] = casesOf("applications/autoscaled-zone")
    const directory = copyOfCases("applications/autoscaled-zone")
    const { status, stdout } = await inDirectory(directory, ...args.with(-1, "recovers:zone"))
    expect(stdout).toContain("0 of 3 replicas are ready")
    expect(status).toBe(1)
  })

  it("of a running Job's node blocks a CronJob only under Forbid", async () => {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "example.com/backup:1" }] } }
    const spec = { schedule: "0 3 * * *", jobTemplate: { spec: { template } } }
    const objects = (concurrencyPolicy: string): string =>
      yaml(workload("web"), manifest("batch/v1", "CronJob", "backup", { ...spec, concurrencyPolicy }))
    const rerun = () => inProcess("run", "plimsoll-out/app.recovers.scenario.yaml", "--out", "again")
    enterFileTree({ "app.yaml": objects("Forbid") })
    const { status, stderr, stdout } = await check("--runs 0 --faults lose-node --expect recovers:node")
    expect(stdout).toMatch(/CronJob backup .*stuck/)
    expect(stderr).toBe("found a violation of app.recovers in CronJob default/backup\n")
    expect([status, (await rerun()).status]).toEqual([1, 1])
    writeFileSync("app.yaml", objects("Replace"))
    expect((await rerun()).status).toBe(0)
  })
})
