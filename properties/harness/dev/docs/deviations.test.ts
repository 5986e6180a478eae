import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"

const { notesIn } = await import(packageFile(".toolchain/deviation-notes.js"))

it.each([
  [
    "the next header label, such as Source:",
    "/**\n * Intro. Deviates: one\n * two.\n * Source: x.go\n */",
    ["One two."]
  ],
  ["an empty line", "/**\n * Deviates: One.\n *\n * More.\n */", ["One."]],
  ["the end of a block comment", "/** Deviates: One. */\n// Other.\n/**\n * Deviates: Two.\n */", ["One.", "Two."]],
  ["the next line of code", "  // Deviates: One\n  // two.\n  run()\n  // Other.", ["One two."]]
])("the text of a deviation note ends at %s", (_, source, notes) => {
  expect(notesIn(source)).toEqual(notes)
})

it("ignores the marker inside a string literal", () => {
  expect(notesIn('const marker = "Deviates: x"')).toEqual([])
})
