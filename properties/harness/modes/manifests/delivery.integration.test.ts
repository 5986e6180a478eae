/** The ways in which teams deliver manifests, with the real Helm. A real API server confirms the rows about Helm. */
import { execFileSync, spawnSync } from "node:child_process"
import { once } from "node:events"
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:http"
import { delimiter, join } from "node:path"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { ControlPlane } from "#properties/testing/control-plane.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { service, workload } from "#properties/testing/manifest-check.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const directory = copyOfCases("delivery")
const cases = casesOf("delivery")
const quickly = "--jobs 1 --runs 0 --faults none --shrink-seconds 0 --out out".split(" ")

const results = new Map()
const resultOf = async (name) => {
  if (!results.has(name))
    results.set(name, await inDirectory(directory, ...cases.find((row) => row.name === name).args))
  return results.get(name)
}

const stubEnv = (variables) => {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
}

it.each(cases)("$name", async ({ codes, name, output }) => {
  const { status, stderr, stdout } = await resultOf(name)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

describe("Helm on a real API server", () => {
  let plane
  beforeAll(async () => {
    plane = await ControlPlane.prepare(newDirectory())
    await plane.startWithoutControllers()
  })
  afterAll(() => plane?.stop())

  // No pod runs there, so a pod's fate is that of the objects that it needs.
  const needed = {
    "becomes-hook": "configmap/settings",
    "upgrade-only": "secret/absent",
    "late-object": "secret/shop-setup"
  }
  const rows =
    "apply-conflict becomes-hook capabilities crd-in-templates crds-folder " +
    "late-object lookup nil-value release-state upgrade-only was-hook"

  it.each(rows.split(" "))("agrees on %s", async (name) => {
    const env = {
      ...process.env,
      KUBECONFIG: plane.kubeconfig("admin"),
      HELM_CACHE_HOME: newDirectory(),
      KUBECACHEDIR: newDirectory()
    }
    const succeeds = (program, ...args) =>
      spawnSync(program, [...args, "-n", name], { cwd: directory, env }).status === 0
    const helm = (...args) => succeeds("helm", ...args, "--timeout=2s")
    const isUpgrade = existsSync(join(directory, name, "old"))
    let isDeployed = helm("install", "shop", isUpgrade ? `${name}/old` : name, "--create-namespace")
    if (isUpgrade) {
      expect(isDeployed).toBe(true)
      // The autoscaler's write.
      if (name === "apply-conflict") expect(succeeds("kubectl", "scale", "deployment/web", "--replicas=2")).toBe(true)
      isDeployed = helm("upgrade", "shop", `${name}/new`)
    }
    const lacksObject = name in needed && !succeeds("kubectl", "get", needed[name])
    const expected = lacksObject ? 2 : Number(!isDeployed)
    expect((await resultOf(name)).status).toBe(expected)
  })
})

const codesWithHelm3 = [
  ["apply-conflict", 0],
  ["release-state", 0],
  ["becomes-hook", 2],
  ["upgrade-only", 2]
]

it.each(sampleOf(codesWithHelm3, 2))("Helm 3 on %s gives %i", async (name, code) => {
  stubEnv({ PATH: [packageFile(".ci/tools/helm3/bin"), process.env.PATH].join(delimiter) })
  expect(execFileSync("helm", ["version", "--short"]).toString()).toMatch(/^v3/)
  const { status, stdout } = await inDirectory(
    directory,
    "check",
    "-f",
    `${name}/new`,
    "--from",
    `${name}/old`,
    ...quickly
  )
  expect(status, stdout).toBe(code)
})

const chart = (templates) => ({
  "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
  ...Object.fromEntries(Object.entries(templates).map(([name, text]) => [`chart/templates/${name}.yaml`, text]))
})
const hook = (annotations) => `apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-install}}
spec:
  ttlSecondsAfterFinished: 0
  template:
    metadata: {annotations: {${annotations}}}
    spec: {restartPolicy: Never, containers: [{name: main, image: shop, envFrom: [{secretRef: {name: db}}]}]}`
const external =
  "{apiVersion: external-secrets.io/v1, kind: ExternalSecret, " +
  "metadata: {name: db, annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: '-1'}}}"

it("a hook's time limit counts simulated time, and a custom object provides its Secret", async () => {
  enterFileTree(chart({ hook: hook("plimsoll/run-time: 6m"), external, web: JSON.stringify(workload("web")) }))
  const late = await inProcess("check", "-f", "chart", ...quickly)
  expect(late.stdout).toContain("Job default/migrate: Helm gave up on the hook after 5 min")
  expect(late.status).toBe(1)
  expect((await inProcess("run", "out/app.step-succeeds.scenario.yaml", "--out", "again")).status).toBe(1)
  expect((await inProcess("check", "-f", "chart", "--helm-timeout", "600", ...quickly)).status).toBe(0)
})

it("a scenario whose upgrade needs --force-conflicts is inconclusive, unless it accepts that", async () => {
  const scenario = (replicas, accepted) =>
    JSON.stringify({
      manifests: "chart",
      helm: true,
      accepted,
      steps: [{ scale: { target: "deployment/web", replicas } }, "apply"]
    })
  const web = workload("web")
  enterFileTree({
    ...chart({ web: JSON.stringify({ ...web, spec: { ...web.spec, replicas: 2 } }) }),
    "conflict.yaml": scenario(3, []),
    "accepted.yaml": scenario(3, [{ property: "step.forced-apply", object: "Deployment default/web" }]),
    "unchanged.yaml": scenario(2, [])
  })
  const conflict = await inProcess("run", "conflict.yaml")
  expect(conflict).toMatchObject({ status: 5, stdout: expect.stringContaining("--force-conflicts") })
  expect((await inProcess("run", "accepted.yaml")).status).toBe(0)
  expect((await inProcess("run", "unchanged.yaml")).status).toBe(0)
})

it("a test pod with a random name and a simulated webhook cause no warning", async () => {
  const test = `{apiVersion: v1, kind: Pod, metadata: {name: "test-{{ randAlpha 5 | lower }}",
    annotations: {helm.sh/hook: test} }, spec: {containers: [{name: main, image: shop,
    envFrom: [{configMapRef: {name: absent} }]}]} }`
  const webhook = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration,
    metadata: {name: guard}, webhooks: [{name: guard.example.com, admissionReviewVersions: [v1], sideEffects: None,
    failurePolicy: Ignore, clientConfig: {service: {name: web, namespace: default} },
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}]}`
  const late = "{apiVersion: v1, kind: ConfigMap, metadata: {name: late, annotations: {helm.sh/hook: post-install} } }"
  const [web, front] = [workload("web"), service("web")].map((object) => JSON.stringify(object))
  enterFileTree(chart({ test, webhook, late, web, front }))
  const { status, stdout } = await inProcess("check", "-f", "chart", ...quickly)
  expect(stdout).not.toContain("Warning")
  expect(status).toBe(0)
})

it("one seed gives one trace, which holds no value and needs no Helm", async () => {
  const web = workload("web", { container: { envFrom: [{ secretRef: { name: "absent" } }] } })
  const secrets = ["a", "b", "c"].map(
    (name) =>
      `{apiVersion: v1, kind: Secret, metadata: {name: ${name}}, ` +
      `stringData: {a: {{ randAlpha 9 }}, b: {{ .Values.password }} } }`
  )
  const rolled = JSON.stringify(web)
    .replace('"template":{"metadata":{', '$&"annotations":{"roll":"{{ randAlpha 8 }}"},')
    .replaceAll("}}}", "} } }")
  enterFileTree({ ...chart({ web: rolled, secrets: secrets.join("\n---\n") }), "values.yaml": "password: Tr0ub4dor-3" })
  const traceOf = async () => {
    const { status, stderr } = await inProcess("check", "-f", "chart", "--values", "values.yaml", ...quickly)
    expect(status, stderr).toBe(2)
    return readFileSync("out/app.pod-ready.ndjson", "utf8")
  }
  const first = await traceOf()
  expect(await traceOf()).toBe(first)
  const written = readdirSync("out")
    .filter((name) => name.includes("."))
    .map((name) => readFileSync(join("out", name), "utf8"))
  expect(written.join()).not.toMatch(/Tr0ub4dor|sh\.helm\.release/)
  stubEnv({ PATH: "" })
  expect((await inProcess("replay", "out/app.pod-ready.ndjson")).stdout).toContain("same")
})

it("the scenario of a failed upgrade refers to both charts", async () => {
  expect(
    (await inDirectory(directory, "check", "-f", "was-hook/new", "--from", "was-hook/old", ...quickly)).status
  ).toBe(1)
  expect(readFileSync(join(directory, "out/app.step-succeeds.scenario.yaml"), "utf8")).toContain("../was-hook/old")
  const { status, stdout } = await inDirectory(
    directory,
    "run",
    "out/app.step-succeeds.scenario.yaml",
    "--out",
    "again"
  )
  expect(stdout).toContain("invalid ownership metadata")
  expect(status).toBe(1)
})

it("Helm reaches no cluster that the environment names, and its errors hide --set", async () => {
  let connections = 0
  const mock = createServer((_, response) => response.end()).on("connection", () => connections++)
  await once(mock.listen(0, "127.0.0.1"), "listening")
  onTestFinished(() => void mock.close())
  const { port } = mock.address()
  const server = `http://127.0.0.1:${port}`
  enterFileTree(
    chart({ web: `{{ if .Values.token }}{{ fail .Values.token }}{{ end }}${JSON.stringify(workload("web"))}` })
  )
  const contexts = [{ name: "mock", context: { cluster: "mock" } }]
  writeFileSync(
    "config",
    JSON.stringify({ "current-context": "mock", contexts, clusters: [{ name: "mock", cluster: { server } }] })
  )
  stubEnv({
    KUBECONFIG: join(process.cwd(), "config"),
    HELM_KUBEAPISERVER: server,
    HELM_KUBECONTEXT: "mock",
    HELM_DRIVER: "sql",
    HELM_DRIVER_SQL_CONNECTION_STRING: `postgresql://127.0.0.1:${port}/helm`,
    KUBERNETES_MASTER: server,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: String(port)
  })
  expect((await inProcess("check", "-f", "chart", ...quickly)).status).toBe(0)
  const refused = await inProcess("check", "-f", "chart", "--set", "token=Tr0ub4dor-3", ...quickly)
  expect(refused).toMatchObject({ status: 64, stderr: expect.stringContaining("(hidden)") })
  expect(refused.stderr).not.toContain("Tr0ub4dor")
  expect(connections).toBe(0)
})

it("an old revision without its dependency or its submodule is inconclusive", async () => {
  rmSync(join(directory, "submodule/vendor/.git"))
  const submodule = await inDirectory(directory, "check", "-k", "submodule/prod", "--from", "HEAD", ...quickly)
  expect(submodule).toMatchObject({ status: 5, stdout: expect.stringContaining("submodule HEAD:vendor") })

  const cwd = join(directory, "dependency-bump")
  const file = join(cwd, "shop/Chart.yaml")
  writeFileSync(
    file,
    readFileSync(file, "utf8")
      .replace("file://../cache", "https://charts.invalid")
      .replace("cache, version: 2.0.0", "cache, version: 1.5.0")
  )
  execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qam", "remote"], {
    cwd
  })
  execFileSync("git", ["checkout", "HEAD~1", "--", "shop/Chart.yaml"], { cwd })
  const { stdout } = await inDirectory(cwd, "check", "-f", "shop", "--from", "HEAD", ...quickly)
  expect(stdout).toContain("the dependency cache 1.5.0 of HEAD:shop is not in charts/")
})
