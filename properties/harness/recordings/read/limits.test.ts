/** The limits on YAML aliases, nesting and pods: input within a limit is read, and input beyond it is refused. */
import { describe, expect, it } from "vitest"
import { loadOf } from "#harness/manifests/application/loads.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { recordsIn } from "#harness/files/records.ts"
import { parseManifests } from "#harness/manifests/render.ts"

const aliased = (value, count) => `a: &a ${value}\nb: [${"*a, ".repeat(count)}]\n`
const chain = (length, valueOf) =>
  `a0: &a0 {x: 1}\n${Array.from({ length }, (_, i) => `a${i + 1}: &a${i + 1} ${valueOf(`*a${i}`)}\n`).join("")}`

describe.each([
  ["manifests", parseDocuments],
  ["records", recordsIn]
])("the YAML of %s", (_, read) => {
  it("may have many aliases", () => {
    expect(read(aliased("x", 20_000), "f")[0].value.b).toEqual(Array(20_000).fill("x"))
  })
  it("resolves an alias to the latest anchor of its name", () => {
    const [{ value }] = read("a: &x {k: 1}\nb: {<<: *x}\nc: &x [&x 2]\nd: *x\n", "f")
    expect(value).toEqual({ a: { k: 1 }, b: { k: 1 }, c: [2], d: 2 })
  })
  it("may be nested up to the limit", () => {
    expect(read(`a: ${"[".repeat(499)}1${"]".repeat(499)}`, "f")).toHaveLength(1)
  })
  it.each([
    ["aliases of a long string", aliased("x".repeat(100_000), 700), /^f:\d+: .* more text/],
    ["the same over many documents", `${aliased("x".repeat(10_000), 700)}---\n`.repeat(9), /^f:1[34]: .* more text/],
    ["nested aliases", chain(30, (alias) => `[${alias}, ${alias}]`), /^f:\d+: .* more values/],
    ["anchors in brackets", `a: [&a ${"x".repeat(100_000)}, ${"*a, ".repeat(700)}]\n`, /^f:1: .* more text/],
    ["nesting through aliases", chain(600, (alias) => `[${alias}]`), /^f:\d+: .* nested deeper/],
    ["an alias within its anchor", "a: 1\nb: &b [*b]", /^f:\d: .* nested deeper/],
    ["deep brackets", `a: 1\nb: ${"[".repeat(100_000)}`, /^f:2.* nest/],
    ["deep lists", `a:\n${"- ".repeat(100_000)}x`, /^f:2.* nest/]
  ])("is refused with %s", (_name, text, message) => {
    expect(() => read(text, "f")).toThrow(message)
  })
  it.each(["*canary", "|canary", ">canary", "!a!canary", '"\\Ucanary12"', '"a" canary', "]canary"])(
    "does not quote the invalid value %s of a Secret",
    (value) => {
      expect(() => read(`kind: Secret\nstringData:\n  a: ${value}\n`, "f")).toThrow(/^f:3(?!.*canary)/s)
    }
  )
})

it.each([
  ["too many aliases", aliased("x", 50_001), /^f:2: the file has more YAML aliases/],
  ["nested merges", chain(30, (alias) => `{<<: [${alias}, ${alias}]}`), /^f:\d+: .* more values/]
])("a manifest is refused with %s", (_name, text, message) => {
  expect(() => parseDocuments(text, "f")).toThrow(message)
})

it("a record is refused with nested merges that multiply its values", () => {
  const text = chain(30, (alias) => `{<<: ${alias}, left: ${alias}, right: ${alias}}`)
  expect(() => recordsIn(text, "f")).toThrow(/^f:\d+: .* more values/)
})

describe("the pods of an application", () => {
  const versions = { Job: "batch/v1", CronJob: "batch/v1", HorizontalPodAutoscaler: "autoscaling/v2" }
  const object = (kind, spec, name = "a") =>
    `apiVersion: ${versions[kind] ?? "apps/v1"}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: {${spec}}\n---\n`
  const autoscaler = (spec) => object("HorizontalPodAutoscaler", `scaleTargetRef: {kind: Deployment, name: a}, ${spec}`)
  const prepared = (text) => prepare(parseManifests(text, "f"))

  it.each([
    [object("Deployment", "replicas: 1000000"), "f:4: Deployment a: 1,000,000 pods exceed the limit of 20,000"],
    [object("Job", "parallelism: 20001"), "f:4: Job a: 20,001 pods"],
    [object("CronJob", "jobTemplate: {spec: {completions: 20001}}"), "f:4: CronJob a: 20,001 pods"],
    [object("Deployment", "") + autoscaler("minReplicas: 20001"), "f:9: HorizontalPodAutoscaler a: 20,001 pods"],
    [object("DaemonSet", "") + object("StatefulSet", "replicas: 19995"), "a and the other workloads: 20,001 pods"]
  ])("are refused beyond the limit: %#", (text, message) => {
    expect(() => prepared(text)).toThrow(message)
  })
  it.each([
    object("Deployment", "replicas: 20000") + autoscaler("minReplicas: 20000, maxReplicas: 2147483647"),
    object("Job", "parallelism: 1000000, completions: 5")
  ])("are accepted up to the limit: %#", (text) => {
    expect(() => prepared(text)).not.toThrow()
  })
  it.each([
    [10, 10],
    [2147483647, 200]
  ])("with maxReplicas %i get the load of %i busy pods", (maximum, pods) => {
    const { objects } = prepared(
      object("Deployment", "template: {spec: {containers: [{}]}}") +
        autoscaler(`maxReplicas: ${maximum}, metrics: [{resource: {target: {averageUtilization: 20}}}]`)
    ).application
    expect(loadOf(objects.at(-1), objects, 1).cpu_m).toBe(pods * 100)
  })
})
