import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { page, pageFile } from "#harness/dev/docs/known-defects.ts"

it("the table of known defects is up to date", () => {
  expect(readFileSync(pageFile, "utf8"), "run npm run generate -- known-defects").toBe(page())
})
