import { readdirSync, readFileSync } from "node:fs"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { readManifestsSync } from "#harness/manifests/render.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const files = {
  "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
  "chart/templates/web.yaml": `{{- /* The output has
none of these lines. */ -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  ports: [{port: 80}]
  selector:
    app: {{ required "app is required" .Values.app }}
---
apiVersion: v1
kind: Secret
metadata:
  name: login
  annotations:
    checksum: {{ randAlpha 9 | sha256sum }}
stringData: {password: {{ .Values.password | default "none" }} }
`,
  "chart/templates/large.yaml":
    '{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: {{ repeat 270000 "a" }} }}',
  "prod.yaml": "app: web",
  "one.yaml": "nodes: 1",
  "k/base/kustomization.yaml": "resources: [map.yaml]",
  "k/base/map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata: {a: b}",
  "k/prod/kustomization.yaml": "resources: [../base]\nnamePrefix: prod-"
}

describe("a chart", () => {
  it.each(["unused=1", "password=Tr0ub4dor-3"])(
    "with --set %s has a finding in its template, and a scenario",
    async (set) => {
      enterFileTree(files)
      const { status, stdout } = await inProcess(
        ...`check -f chart --values prod.yaml --set ${set} --release shop --cluster one.yaml`.split(" "),
        ...`--jobs 1 --runs 0 --faults none --out out --sarif out/a.sarif`.split(" ")
      )
      expect(status).toBe(2)
      expect(stdout).not.toContain("--server-side")
      expect(stdout).toMatch(/Source +chart\/templates\/web.yaml:9 /)
      expect(stdout).toContain("1. helm upgrade --install shop chart --values prod.yaml --set")
      const written = readdirSync("out")
        .filter((name) => name.includes("."))
        .map((name) => readFileSync(`out/${name}`, "utf8"))
      expect([stdout, ...written].some((text) => text.includes("Tr0ub4dor"))).toBe(false)
      expect(await inProcess("run", "out/app.service-has-endpoint.scenario.yaml")).toMatchObject({
        status: 2,
        stdout: expect.stringContaining("Service default/shop")
      })
    }
  )

  it("has the same checksums each time, and helm's own errors", () => {
    enterFileTree(files)
    const render = () => readManifestsSync(["chart"], undefined, { set: ["app=web"] }).map(({ object }) => object)
    expect(render()).toEqual(render())
    expect(() => readManifestsSync(["chart"])).toThrow(/^helm cannot render chart: .*app is required/)
  })
})

it("an overlay is built without its base, and names the base's file", () => {
  enterFileTree(files)
  const found = readManifestsSync(["k"]).map(({ file, lineOf, object }) => [file, lineOf("data"), object.metadata])
  expect(found).toEqual([["k/base/map.yaml", 5, { name: "prod-a" }]])
})

it.each([
  ["-f chart", "helm is not on the PATH"],
  ["-k k/prod", "neither kubectl nor kustomize is on the PATH"],
  ["-k chart", "expected a directory with a kustomization.yaml"],
  ["-f k/base/map.yaml --set a=b", "need a Helm chart"]
])("check %s says what is missing", async (words, message) => {
  enterFileTree(files)
  vi.stubEnv("PATH", process.cwd())
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await inProcess("check", ...words.split(" "))).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(message)
  })
})
