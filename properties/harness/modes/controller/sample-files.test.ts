import { mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { readWithSamples } from "#harness/modes/controller/sample-files.ts"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const object = (kind, spec) => `apiVersion: example.com/v1\nkind: ${kind}\nmetadata: { name: a }\nspec: ${spec}\n`
const template = "kind: Database\nmetadata: { name: {{ .Name } }\n"
const folderWith = (files) => {
  const folder = join(newDirectory(), "samples")
  onTestFinished(() => rmSync(join(folder, ".."), { recursive: true }))
  mkdirSync(folder)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  return folder
}
const read = (path) => {
  const notes = []
  const manifests = readWithSamples(
    [packageFile("examples/operator/crd.yaml"), path],
    () => {},
    {},
    (note) => notes.push(note)
  )
  return { kinds: manifests.slice(1).map(({ object }) => object.kind), notes }
}

it("skips what is no sample, and says why", () => {
  const folder = folderWith({
    "config.yaml": object("Configuration", "{}"),
    "empty.yaml": object("Database", "# TODO"),
    "sample.yaml": object("Database", "{}"),
    "template.yaml": template
  })
  expect(read(folder)).toEqual({
    kinds: ["Database"],
    notes: [
      expect.stringMatching(/config.yaml:1, which is no sample: no CRD serves Configuration in example.com\/v1$/),
      expect.stringMatching(/empty.yaml:1, which is no sample: its Database has an empty spec$/),
      expect.stringMatching(/template.yaml, which is no sample: /)
    ]
  })
})

it("keeps a file that is given by name, and refuses a folder whose only sample is malformed", () => {
  expect(read(join(folderWith({ "empty.yaml": object("Database", "") }), "empty.yaml")).kinds).toEqual(["Database"])
  expect(() => read(folderWith({ "sample.yaml": template }))).toThrow(/sample.yaml/)
})
