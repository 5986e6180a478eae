import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { describe, expect, it, onTestFinished } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import {
  application,
  chart,
  check,
  configMap,
  enterRepository,
  helmRelease,
  kustomization,
  kustomizationInDefault,
  read,
  repoURL,
  sourceRef,
  yaml
} from "#properties/testing/gitops.ts"
import { budget, manifest, workload } from "#properties/testing/manifest-check.ts"

const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "db" } }
const reader = (name) => workload(name, { container: { envFrom: [{ secretRef: { name: "db" } }] } })
const remote = (name, spec) =>
  helmRelease(name, {
    chart: { spec: { chart: "shop", sourceRef: { kind: "HelmRepository", name: "vendor" } } },
    ...spec
  })

describe("Flux", () => {
  it("gives a HelmRelease its namespace, patches, variables and values in their order", () => {
    const encrypted = "ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]"
    const valuesFrom = [
      { kind: "ConfigMap", name: "values" },
      { kind: "Secret", name: "db", valuesKey: "token", targetPath: "d" }
    ]
    const added = (key) => [
      {
        target: { kind: key === "c" ? "HelmRelease" : "ConfigMap" },
        patch: JSON.stringify([{ op: "add", path: key === "c" ? "/spec/values/c" : "/data/e", value: "patch" }])
      }
    ]
    enterFileTree({
      ...chart,
      "cluster/all.yaml": yaml(
        kustomization("apps", {
          targetNamespace: "shop",
          decryption: { provider: "sops" },
          patches: added("c"),
          postBuild: { substituteFrom: [{ kind: "ConfigMap", name: "vars" }] }
        }),
        kustomization("settings")
      ),
      "settings/vars.yaml": yaml(configMap("vars", { B: "variable" })),
      "apps/all.yaml": yaml(
        helmRelease("web", {
          chart: { spec: { chart: "charts/shop", sourceRef } },
          valuesFrom,
          values: { b: "${B}" },
          postRenderers: [{ kustomize: { patches: added("e") } }]
        }),
        configMap("values", { "values.yaml": "{a: map, b: map}" }),
        { ...secret, stringData: { token: encrypted }, sops: { version: "3" } }
      )
    })
    const expected = { a: "map", b: "variable", c: "patch", d: "sops-stand-in", e: "patch" }
    expect(read("cluster").data["shop/web"]).toEqual(expected)
    expect(Object.keys(read(".").data).toSorted()).toEqual(["/vars", "shop/values", "shop/web"])
  })

  it("fetches a base or a chart only if that is allowed, and takes a local copy instead", async () => {
    enterFileTree({
      ...chart,
      "cluster/all.yaml": yaml(kustomization("apps"), remote("web")),
      "apps/kustomization.yaml": "resources: [https://bases.invalid/a]"
    })
    expect(read("cluster").unrendered).toEqual([
      expect.stringContaining("--allow downloads"),
      expect.stringContaining("--source vendor=PATH")
    ])
    expect(read("cluster", { source: ["vendor=charts"] }).data).toHaveProperty(["default/web"])

    execFileSync("sh", ["-c", "helm package charts/shop -d served && helm repo index served"])
    const serve =
      "require('http').createServer((q, r) => r.end(require('fs').readFileSync('served' + q.url)))" +
      ".listen(0, '127.0.0.1', function () { console.log(this.address().port) })"
    const server = spawn(process.execPath, ["-e", serve], { env: { FORCE_COLOR: "0" } })
    onTestFinished(() => void server.kill())
    const url = `http://127.0.0.1:${String((await once(server.stdout, "data"))[0]).trim()}`
    writeFileSync(
      "cluster/all.yaml",
      yaml(remote("web"), manifest("source.toolkit.fluxcd.io/v1", "HelmRepository", "vendor", { url }))
    )
    expect(read("cluster").data).toEqual({})
    expect(read("cluster", { allow: "downloads" }).data).toHaveProperty(["default/web"])
  })

  it("deploys a release after those that it depends on", async () => {
    const files = (first, second) => ({
      "cluster/all.yaml": yaml(kustomizationInDefault("web", first), kustomizationInDefault("db", second)),
      "web/all.yaml": yaml(reader("web")),
      "db/all.yaml": yaml(secret)
    })
    enterFileTree(files({ dependsOn: [{ name: "db" }] }, { wait: true }))
    expect((await check()).status).toBe(0)
    writeFileSync("cluster/all.yaml", files({ wait: true }, { dependsOn: [{ name: "web" }] })["cluster/all.yaml"])
    expect(await check()).toMatchObject({ status: 2, stdout: expect.stringContaining("it is created later") })
    expect((await inProcess("run", "plimsoll-out/app.pod-ready.scenario.yaml")).status).toBe(2)
  })

  it("reports nothing that a release that was not rendered may explain, and all else", async () => {
    const files = (targetNamespace) => yaml(remote("db", { targetNamespace }), reader("web"))
    enterFileTree({ "cluster/all.yaml": files("default") })
    expect(await check()).toMatchObject({
      status: 5,
      stdout: expect.stringContaining("HelmRelease default/db was not rendered")
    })
    writeFileSync("cluster/all.yaml", files("elsewhere"))
    expect((await check()).status).toBe(2)
  })

  it("checks only the releases that changed, and those that they need", async () => {
    enterFileTree({
      "cluster/all.yaml": yaml(
        ...["web", "db", "broken"].map((name) => kustomizationInDefault(name)),
        remote("vendor", { targetNamespace: "vendor" })
      ),
      "web/all.yaml": yaml(reader("web")),
      "db/all.yaml": yaml(secret),
      "broken/all.yaml": yaml(workload("broken"), budget("broken"))
    })
    execFileSync("sh", [
      "-c",
      "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a"
    ])
    expect(await check("--from", "HEAD")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("affects none of 4 releases")
    })
    writeFileSync("web/all.yaml", readFileSync("web/all.yaml", "utf8").replace("app:1", "app:2"))
    expect(await check("--from", "HEAD")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("2 of 4 checked")
    })
    writeFileSync("web/all.yaml", yaml(reader("web")))
    writeFileSync("db/all.yaml", yaml(configMap("other", {})))
    expect(await check("--from", "HEAD", "--fail-fast")).toMatchObject({
      status: 2,
      stdout: expect.stringContaining('"db" not found')
    })
  })
})

it("Argo CD's Applications get their values, overlays and generated parameters", () => {
  const helm = {
    valueFiles: ["$own/prod.yaml"],
    valuesObject: { b: "inline", c: "inline" },
    parameters: [{ name: "c", value: "parameter" }]
  }
  const template = {
    metadata: { name: "{{path.basename}}" },
    spec: { source: { repoURL, path: "{{path}}" }, destination: { namespace: "{{path.basename}}" } }
  }
  enterRepository({
    ...chart,
    "prod.yaml": "{a: file, b: file}",
    "base/kustomization.yaml":
      "configMapGenerator: [{name: map, literals: [a=b], options: {disableNameSuffixHash: true}}]",
    "teams/red/map.yaml": yaml(configMap("team", { a: "red" })),
    "cluster/all.yaml": yaml(
      application("web", {
        destination: { namespace: "shop" },
        sources: [
          { repoURL, path: "charts/shop", helm },
          { repoURL, ref: "own" }
        ]
      }),
      application("base", {
        destination: { namespace: "shop" },
        source: { repoURL, path: "base", kustomize: { namePrefix: "prod-" } }
      }),
      application("other", { source: { repoURL: "https://git.invalid/other", path: "deploy" } }),
      manifest("argoproj.io/v1alpha1", "ApplicationSet", "teams", {
        generators: [{ git: { repoURL, directories: [{ path: "teams/*" }] } }],
        template
      })
    )
  })
  expect(read("cluster")).toEqual({
    objects: expect.any(Array),
    data: {
      "shop/web": { a: "file", b: "inline", c: "parameter", d: "chart" },
      "shop/prod-map": { a: "b" },
      "red/team": { a: "red" }
    },
    unrendered: [expect.stringContaining("--source https://git.invalid/other=PATH")]
  })
})

describe("a helmfile", () => {
  const release =
    "{name: web, namespace: shop, chart: charts/shop, values: [values.yaml.gotmpl], set: [{name: b, value: set}]"
  const values = { "values.yaml.gotmpl": "a: {{ .Environment.Name }}" }

  it("gives its releases the values of the environment", () => {
    enterFileTree({ ...chart, ...values, "helmfile.yaml": `environments: {prod: {}}\n---\nreleases: [${release}}]` })
    expect(read(".", { environment: "prod" }).data).toEqual({
      "shop/web": { a: "prod", b: "set", c: "chart", d: "chart" }
    })
  })

  const hooks = "[{events: [prepare], command: touch, args: [ran]}]"
  it.each([
    ["a hook", { "helmfile.yaml": `releases: [${release}, hooks: ${hooks}}]` }],
    ["a hook from a template", { "helmfile.yaml.gotmpl": `{{ "hoo" }}ks: ${hooks}\nreleases: [${release}}]` }],
    [
      "a hook of a base",
      { "helmfile.yaml": `bases: [base.yaml]\nreleases: [${release}}]`, "base.yaml": `hooks: ${hooks}` }
    ],
    ["exec", { "helmfile.yaml.gotmpl": `# {{ exec "touch" (list "ran") }}\nreleases: [${release}}]` }]
  ])("runs %s only if that is allowed", (_, files) => {
    enterFileTree({ ...chart, ...values, ...files })
    expect(read(".").unrendered).toEqual([expect.stringContaining("--allow commands")])
    expect(existsSync("ran")).toBe(false)
    expect(read(".", { allow: "commands" })).toMatchObject({ unrendered: [], data: { "shop/web": { b: "set" } } })
    expect(existsSync("ran")).toBe(true)
  })
})
