import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { fieldsByKind, generatorFields } from "#harness/manifests/gitops/fields.ts"
import { checkFields, entriesOf, expanded } from "#harness/manifests/gitops/unknown-fields.ts"

const rows = readFileSync(packageFile("traces/fixtures/gitops/crd-fields.txt"), "utf8")
  .split("\n")
  .filter((line) => /^\w/.test(line))
  .map((line) => line.split(" "))
const publishedFor = (kind) => rows.filter(([own]) => own === kind).flatMap(([, pattern]) => expanded(pattern))
const ofSet = publishedFor("ApplicationSet")
const isOfGenerator = (path) => path.startsWith("generators.")
const otherSources = ["Bucket", "HelmRepository", "OCIRepository"]

const tables = [
  ...["Kustomization", "HelmRelease", "GitRepository", "HelmChart", "ArtifactGenerator", "Application"].map((kind) => ({
    name: kind,
    fields: fieldsByKind[kind],
    published: publishedFor(kind)
  })),
  { name: "the other sources", fields: fieldsByKind.Bucket, published: otherSources.flatMap(publishedFor) },
  {
    name: "ApplicationSet",
    fields: fieldsByKind.ApplicationSet,
    published: [...ofSet.filter((path) => !isOfGenerator(path)), "generators"]
  },
  {
    name: "a generator",
    fields: generatorFields,
    published: ofSet.filter(isOfGenerator).map((path) => path.slice("generators.".length))
  }
]

/** Older versions of the CRDs had these, and a hydrated source has fewer fields than another. */
const unpublished =
  /^(?:validation|gitImplementation)$|\.patches(?:Json6902|StrategicMerge)$|\.drySource\.(?:chart|name|ref|tagPrefix)$/

it.each(tables)("the fields of $name are those of its CRD", ({ fields, published }) => {
  const entries = entriesOf(fields)
  // A field is not understood unless each of its own fields is.
  const covers = (known, path) =>
    known === path || (path.startsWith(`${known}.`) && entries.get(known).treatment !== "understood")
  const known = [...entries.keys()]
  expect(published.length).toBeGreaterThan(0)
  expect(published.filter((path) => !known.some((other) => covers(other, path)))).toEqual([])
  expect(known.filter((path) => !unpublished.test(path) && !published.some((other) => covers(path, other)))).toEqual([])
})

const reported = (spec) => {
  const lines = []
  checkFields(spec, fieldsByKind.Kustomization, "spec.", {
    refuse: (reason) => lines.push(reason),
    assume: (subject) => lines.push(`assumed: ${subject}`)
  })
  return lines
}

it("names an unknown field at any depth, and an assumed one", () => {
  expect(
    reported({ interval: "1m", images: [{ name: "web", newTag: "2" }], postBuild: { substitute: { A: "b" } } })
  ).toEqual([])
  expect(reported({ images: [{ name: "web", newTags: "2" }] })).toEqual([
    expect.stringContaining("spec.images.newTags")
  ])
  expect(reported({ hooks: false })).toEqual([expect.stringContaining("does not know spec.hooks")])
  expect(reported({ serviceAccountName: "team" })).toEqual([expect.stringMatching(/^assumed: .*ServiceAccount/)])
})
