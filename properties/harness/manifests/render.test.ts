import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { parseDocuments } from "#harness/files/documents.ts"
import { parseManifests, readManifestsSync } from "#harness/manifests/render.ts"
import { locatedIn } from "#harness/manifests/render/template-lines.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { manifestEndingIn, yamlCases } from "#properties/testing/kubectl-yaml.ts"

const map = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`
const places = (text: string) => parseManifests(text).map(({ object, line }) => `${object.metadata.name}:${line}`)

describe("YAML", () => {
  it.each([
    ["0644", 420], ["0o644", 420], ["0x1F", 31], ["1_000", 1000], ["089", 89], ["1e3", 1000], ["-.5", -0.5],
    ["yes", true], ["Off", false], ["'yes'", "yes"], ["~", null], ["", null], ["1:30", "1:30"], ["1.2.3", "1.2.3"],
    ["2024-01-01T00:00:00Z", "2024-01-01T00:00:00Z"], ["!!str 1", "1"], ["!!int '1'", 1], ["=", "="],
    ["{ a: 1, a: 2 }", { a: 2 }], ["{ 80: a, on: b }", { 80: "a", true: "b" }],
    ["[&x { a: 1, b: 1 }, { <<: *x, b: 2 }]", [{ a: 1, b: 1 }, { a: 1, b: 2 }]],
    ["{ <<: [{ a: 1 }, { a: 2 }] }", { a: 1 }]
  ])("reads %s as kubectl does", (text, value) => {
    expect(parseDocuments(`key: ${text}\n`, "f")[0]!.value).toEqual({ key: value })
  })
  it.each(yamlCases)("has kubectl's syntax in a manifest: %j", (text, value) => {
    const read = () => parseManifests(manifestEndingIn(text), "f")[0]!.object
    if (value === undefined) expect(read).toThrow(/^f:[56]: invalid YAML/)
    else expect(read()).toHaveProperty("a", value)
  })
  it("has the standard syntax in other files", () => {
    expect(parseDocuments("a: { that: b.?c }", "f")[0]!.value).toEqual({ a: { that: "b.?c" } })
  })
})

describe("manifests", () => {
  it("come from documents, lists and concatenated JSON, with their lines", () => {
    expect(places(`---\n# Source: a\n---\n\n# Source: b\n${map("a")}--- # next\n${map("b")}...\n`))
      .toEqual(["a:6", "b:11"])
    const list = "apiVersion: v1\nkind: SecretList\nitems:\n- metadata: { name: a }\n- metadata: { name: b }\n"
    expect(places(list)).toEqual(["a:4", "b:5"])
    expect(parseManifests(list)[0]!.object).toMatchObject({ apiVersion: "v1", kind: "Secret" })
    const json = (name: string) => JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name } }, null, "\t")
    expect(places(`${json("}")}\n${json("b")}`)).toEqual(["}:1", "b:8"])
    expect(parseManifests(`${json("a")}\n${json("b")}`)[1]!.lineOf("metadata.name")).toBe(12)
  })
  it("know the line of a field or of its nearest ancestor", () => {
    const [one] = parseManifests(`${map("a")}  labels:\n    a.b/c: d\nspec:\n  list:\n  - a: 1\n  - a: 2\n    b: 3\n`)
    expect(["spec.list[1].b", "spec.list[1].c.d", "spec.list[7]", "metadata.labels[a.b/c]", "metadata.labels.a.b/c",
      "status"].map((path) => one!.lineOf(path))).toEqual([11, 10, 8, 6, 6, 1])
  })
  it("find a list's item in a template by its name", () => {
    const file = "web.yaml"
    enterFileTree({ [file]: "kind: Pod\nenv:\n{{- if .Values.a }}\n- name: a\n{{- end }}\n- name: b\n  value: c\n" })
    const [rendered] = parseDocuments("{kind: Pod, env: [{name: b, value: c}]}", "output")
    expect(locatedIn(file, rendered!).lineAt(["env", 0, "value"])).toBe(7)
  })
  it("lose what a cluster added, if kubectl get wrote them", () => {
    const owned = { name: "web-1", uid: "2", ownerReferences: [{ uid: "1", controller: true }] }
    const items = [
      { apiVersion: "v1", kind: "Service", metadata: { name: "web", uid: "1" }, spec: { clusterIP: "a" }, status: {} },
      { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata: owned }
    ]
    expect(parseManifests(JSON.stringify({ kind: "List", items })).map(({ object }) => object))
      .toEqual([{ apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec: {} }])
  })
  it.each([
    [`${map("a")}---\na: b\n c: d\n`, "f:7: invalid YAML"],
    [map("{{ .Release.Name }}"), "f:4: this is a template"],
    [`{{- if .Values.on }}\n${map("a")}{{- end }}\n`, "f:1: this is a template"],
    ["\nmetadata: {}\n", "f:2: the object has no kind"],
    ["kind: Pod\n", "f:1: the Pod has no apiVersion"],
    [map("no"), "f:4: metadata.name of the ConfigMap must be a string, found false"],
    [map("*a"), "f:4: invalid YAML: the anchor a is not defined"],
    ["a: &a [*a]\n", "nested deeper"],
    ["Error: no chart\n---\nhello", "f:1: the object has no kind"],
    ["# nothing\n", "found no Kubernetes object in f"]
  ])("are refused with file and line: %j", (text, message) => {
    expect(() => parseManifests(text, "f")).toThrow(message)
  })
  it("come from a directory in order, without the files that are no manifests", () => {
    const dir = mkdtempSync(join(tmpdir(), "manifests-"))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    mkdirSync(join(dir, "a"))
    const files = { "b.yml": map("b"), "a/z.yaml": map("a"), "settings.yaml": "threads: 4", "README": "x" }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text)
    const notes: Array<string> = []
    const found = readManifestsSync([dir], (note) => notes.push(note))
    expect(found.map(({ file }) => file)).toEqual([join(dir, "a/z.yaml"), join(dir, "b.yml")])
    expect(notes).toEqual([expect.stringContaining("settings.yaml")])
  })
})
