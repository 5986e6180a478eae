/** The linter's configuration rejects import cycles, also those that consist of type imports. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"

it("reports a cycle of type imports through the package's aliases", () => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-lint-"))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module", imports: { "#here/*": "./*" } }))
  writeFileSync(join(directory, "a.ts"), "import type { B } from \"#here/b.ts\"\nexport interface A { b: B }\n")
  writeFileSync(join(directory, "b.ts"), "import type { A } from \"#here/a.ts\"\nexport interface B { a: A }\n")
  const { status, stdout } = spawnSync(process.execPath,
    [packageFile("node_modules/oxlint/bin/oxlint"), "--config", packageFile(".oxlintrc.json"), directory],
    { encoding: "utf8" })
  expect(stdout).toContain("import(no-cycle)")
  expect(status).toBe(1)
})
