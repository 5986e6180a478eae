/** Each deviation in the source has a row in the table of differences, or a reason why it needs none. */
import { globSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { sourcesOfParts } from "#harness/checks/users/differences.ts"
import { packageFile } from "#harness/package-files.ts"
import { differences } from "#model/differences.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"

const { notesIn } = await import(packageFile(".toolchain/deviation-notes.js"))

const notes = globSync("{impl,model}/**/*.ts", { cwd: packageFile("."), exclude: ["**/*.test.ts"] }).flatMap((file) =>
  notesIn(readFileSync(packageFile(file), "utf8")).map((text) => `${file}: ${text}`)
)
const namesOf = (rows) => rows.map(({ name }) => name)

it("each note ends with its row, or says why no verdict depends on it", () => {
  const explained = /\(row [a-z\d-]+\)\.?$|[.:] (?:No property sees this|No verdict rests on this), because \S/
  expect(notes.filter((note) => !explained.test(note))).toEqual([])
})

it("the notes name each row, and no other", () => {
  const named = notes.flatMap((note) => Array.from(note.matchAll(/\(row ([^)]*)\)/g), ([, name]) => name))
  expect([...new Set(named)].toSorted()).toEqual(namesOf(differences).toSorted())
})

it("each row that adds a behaviour has a detector", () => {
  expect(namesOf(differences.filter(({ detector, effect }) => effect === "adds" && !detector))).toEqual([])
})

it("each field of a row is of a built-in resource, or is another part that a property sees", () => {
  const isKnown = (field) => field in sourcesOfParts || builtInKind(field.split(" ")[0]) !== undefined
  expect(differences.flatMap(({ fields }) => fields).filter((field) => !isKnown(field))).toEqual([])
})
