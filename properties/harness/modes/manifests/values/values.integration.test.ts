import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { expect, it } from "vitest"
import { chartKeys } from "#harness/modes/manifests/values/chart-keys.ts"
import { flagsText } from "#harness/modes/manifests/values/setting.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const files = {
  "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
  "chart/values.yaml": `podLabels: {}
metrics:
  enabled: false
  secure: false
licence:
  enabled: false
  # key: abc
hosts: []
# - name: shop.example.com
mode: plain
`,
  "chart/values.schema.json": JSON.stringify({ properties: { mode: { enum: ["plain", "fast"] } } }),
  "chart/ci/hosts-values.yaml": "hosts: [{name: test}]",
  "chart/templates/web.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels:
        app: web
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      containers:
        - name: main
          image: shop
          args: [{{ .Values.mode }}{{ range .Values.hosts }}, {{ .name }}{{ end }}]
          {{- if .Values.metrics.enabled }}
          ports: [{name: metrics, containerPort: 9090}]
          {{- if .Values.metrics.secure }}
          command: [secure]
          {{- end }}
          {{- end }}
          {{- if .Values.licence.enabled }}
          workingDir: {{ required "a key is needed" .Values.licence.key }}
          {{- end }}
`,
  "chart/templates/metrics.yaml": `{{- if .Values.metrics.enabled }}
apiVersion: v1
kind: Service
metadata: {name: metrics}
spec:
  selector: {app: web}
  ports: [{port: 9090, targetPort: metrics}]
{{- end }}`
}

const vary = async (...flags) => {
  const { stderr, stdout } = await inProcess(
    ..."check -f chart --vary-values --runs 24 --jobs 1 --json".split(" "),
    ...flags
  )
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout)
}
const edit = (file, from, to) =>
  writeFileSync(`chart/templates/${file}`, readFileSync(`chart/templates/${file}`, "utf8").replace(from, to))

it("takes values from the defaults, the comments, the schema and the chart's tests", () => {
  enterFileTree(files)
  const tried = flagsText(chartKeys("chart", []).keys.flatMap(({ candidates }) => candidates))
  for (const text of [
    "metrics.secure=true",
    "licence.key=abc",
    "mode=fast",
    '"shop.example.com"',
    '"test"',
    "podLabels={"
  ]) {
    expect(tried).toContain(text)
  }
})

it("a correct chart holds, its own refusals are discarded, and the value without effect is listed", async () => {
  enterFileTree({ ...files, "chart/values.yaml": `${files["chart/values.yaml"]}idle: false\n` })
  edit("web.yaml", "image: shop", "image: shop{{ if .Values.idle }}{{ end }}")
  const { combinations, findings, report, simulated, withoutEffect } = await vary()
  expect([report.verdict, findings, withoutEffect, simulated]).toEqual(["held", [], ["idle"], 2])
  expect(combinations.discarded).toBeGreaterThan(0)
})

it.each([
  [
    "values.renders",
    "web.yaml",
    "[secure]",
    "[{{ .Values.tls.secret }}]",
    ["metrics.enabled=true", "metrics.secure=true"]
  ],
  ["values.accepted", "web.yaml", "nindent 8", "nindent 6", ["podLabels="]],
  ["app.service-has-endpoint", "metrics.yaml", "targetPort: metrics", "targetPort: metric", ["metrics.enabled=true"]]
])("a violation of %s shrinks to the values that cause it", async (id, file, from, to, keys) => {
  enterFileTree(files)
  edit(file, from, to)
  const { findings, report } = await vary()
  expect(findings).toMatchObject([{ id, isViolation: true }])
  expect(findings[0].values.match(/--set/g)).toHaveLength(keys.length)
  for (const key of keys) expect(findings[0].values).toContain(key)
  expect(report.findings[0].source.file).toBe(`chart/templates/${file}`)
})

it("a pod that names its ConfigMap wrongly is a violation", async () => {
  enterFileTree({
    ...files,
    "chart/templates/map.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}"
  })
  edit("web.yaml", "command: [secure]", "envFrom: [{configMapRef: {name: web-settings}}]")
  expect((await vary()).findings).toMatchObject([{ id: "values.complete", isViolation: true }])
})

it("with an old version, it starts with the changed template, and tells new findings from old ones", async () => {
  enterFileTree(files)
  edit("web.yaml", "nindent 8", "nindent 6")
  cpSync("chart", "old", { recursive: true })
  edit("web.yaml", "[secure]", "[{{ .Values.tls.secret }}]")
  const { report } = await vary("--from", "old", "--fail-on", "new")
  const isExisting = Object.fromEntries(report.findings.map((finding) => [finding.property, finding.isExisting]))
  expect(isExisting).toEqual({ "values.accepted": true, "values.renders": false })
})

it("the entries of a mapping that a template loops over are not taken for its keys", () => {
  const loop = "{{ range $name, $route := .Values.routes }}{{ if $route.enabled }}{{ end }}{{ end }}"
  enterFileTree({ ...files, "chart/values.yaml": "routes: {a: {enabled: false}}", "chart/templates/routes.yaml": loop })
  const paths = chartKeys("chart", []).keys.map(({ path }) => path.join("."))
  expect(paths.filter((path) => path.startsWith("routes"))).toEqual(["routes.a.enabled"])
})

it("an object without a namespace among others with one is a warning", async () => {
  const map = (name, more) => `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${name}, ${more}}}\n---\n`
  const maps = ["a", "b", "c"].map((name) => map(name, "namespace: default")).join("") + map("d", "")
  enterFileTree({ "chart/Chart.yaml": files["chart/Chart.yaml"], "chart/templates/maps.yaml": maps })
  expect((await vary()).findings).toMatchObject([{ id: "values.namespace", isViolation: false }])
})

it("the chart is not to blame for an example with prose in it", async () => {
  enterFileTree({
    ...files,
    "chart/values.yaml": files["chart/values.yaml"].replace("shop.example.com", "tty (or stdin)")
  })
  edit(
    "web.yaml",
    "image: shop",
    `image: shop{{ range .Values.hosts }}{{ if ne .name "test" }}
          {{ .name }}: true{{ end }}{{ end }}`
  )
  expect((await vary()).findings).toEqual([])
})

it("the chart is not to blame for a value whose type it does not give", async () => {
  enterFileTree({ ...files, "chart/values.yaml": `${files["chart/values.yaml"]}ttyName:\nports: []\n` })
  const fields = `{{ with .Values.ttyName }}tty: {{ . }}{{ end }}
          {{ if eq (typeOf .Values.ports) "string" }}env: {{ .Values.ports }}{{ end }}
          {{ if eq (typeOf .Values.more) "string" }}envFrom: {{ .Values.more }}{{ end }}`
  edit("web.yaml", "image: shop", `image: shop\n          ${fields}`)
  expect((await vary()).findings).toEqual([])
})

it("a chart that needs its test's values to render is not to blame for the other values of that test", async () => {
  enterFileTree({ ...files, "chart/ci/hosts-values.yaml": "{owner: {team: a}, tag: 'no:tag'}" })
  const check = '{{ if not (contains "team" (toJson .Values)) }}{{ fail "who owns it?" }}{{ end }}'
  edit(
    "web.yaml",
    "image: shop",
    `image: shop{{ if eq (toJson .Values.tag) (quote "no:tag") }}:no:tag{{ end }}${check}`
  )
  const { findings, report } = await vary()
  expect([report.verdict, findings]).toEqual(["held", []])
})

it.each([
  [
    "a list in the comment of a key that is written as text",
    "owner:\n# - team: a\n#   floor: 2",
    "{owner: a{{ .Values.owner }} }"
  ],
  ["an example of the wrong type", "notes: {}\n# example.com/a: true", "{{ toJson .Values.notes }}"]
])("the chart is not to blame for %s", async (_, values, annotations) => {
  const template = `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  annotations: ${annotations}`
  enterFileTree({
    "chart/Chart.yaml": files["chart/Chart.yaml"],
    "chart/values.yaml": values,
    "chart/templates/a.yaml": template
  })
  expect((await vary()).findings).toEqual([])
})

it("a placeholder of the defaults that a switch needs is a warning", async () => {
  enterFileTree({
    "chart/Chart.yaml": files["chart/Chart.yaml"],
    "chart/values.yaml": "upload: false\nencoded: your-key-here",
    "chart/templates/a.yaml": `{apiVersion: v1, kind: Secret, metadata: {name: a},
  data: { {{ if .Values.upload }}key: {{ .Values.encoded }}{{ end }} }}`
  })
  expect((await vary()).findings).toMatchObject([{ id: "values.accepted", isViolation: false }])
})

it("a waiver accepts a warning", async () => {
  const waivers = [{ property: "values.repeated-key", object: "Deployment default/web", reason: "Helm keeps one." }]
  enterFileTree({ ...files, "plimsoll.yaml": JSON.stringify({ waivers }) })
  edit("web.yaml", "image: shop", "image: shop\n          image: shop")
  const { report } = await vary()
  expect([report.verdict, report.findings[0].waiver]).toEqual(["held", "Helm keeps one."])
})

it("a switch that needs a further value is a warning", async () => {
  enterFileTree(files)
  edit("web.yaml", "[secure]", "[{{ b64enc .Values.metrics.certificate }}]")
  expect((await vary()).findings).toMatchObject([{ id: "values.renders", isViolation: false }])
})
