import { readFileSync } from "node:fs"
import { defineConfig } from "oxfmt"

const unformatted = readFileSync(new URL(".toolchain/unformatted-files", import.meta.url), "utf8")

export default defineConfig({
  printWidth: 120,
  semi: false,
  trailingComma: "none",
  ignorePatterns: unformatted.trimEnd().split("\n")
})
