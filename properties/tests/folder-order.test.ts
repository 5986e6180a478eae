/** The linter rejects an import from a higher folder of properties/. */
import { spawnSync } from "node:child_process"
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const imports = {
  "harness/run/upwards.ts": 'import "#harness/modes/manifests/run.ts"',
  "harness/run/lazy.ts": 'await import("#harness/modes/judge/run.ts")',
  "harness/files/stage.ts": 'import "#harness/run.ts"',
  "cases/player.ts": 'import "#harness/suite/input.ts"',
  "framework/component.ts": 'import "#properties/kubernetes/kubelet.ts"',
  "kubernetes/harness.ts": 'import "#harness/run.ts"',
  "harness/unlisted/file.ts": 'import "#properties/kubernetes/kubelet.ts"',
  "harness/manifests/allowed.ts": 'import "#harness/run.ts"',
  "kubernetes/allowed.ts": 'import "#properties/framework/property.ts"'
}

it("reports each import that points upwards, and no other", () => {
  const directory = newDirectory()
  for (const [file, text] of Object.entries(imports)) {
    const path = join(directory, "properties", file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, `${text}\n`)
  }
  const linter = [packageFile("node_modules/oxlint/bin/oxlint"), "--config", packageFile(".oxlintrc.json")]
  const { stdout } = spawnSync(process.execPath, [...linter, "--format=json", directory], { encoding: "utf8" })
  const reported = JSON.parse(stdout)
    .diagnostics.filter(({ code }) => code === "house(folder-order)")
    .map(({ filename }) => filename.split("properties/")[1])
  const wrong = Object.keys(imports).filter((file) => !file.endsWith("allowed.ts"))
  expect(reported.toSorted()).toEqual(wrong.toSorted())
})

it("has every folder of the harness in docs/architecture.md", () => {
  const page = readFileSync(packageFile("docs/architecture.md"), "utf8")
  const folders = readdirSync(packageFile("properties/harness"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
  expect(folders.filter((folder) => !page.includes(`\`${folder}/\``))).toEqual([])
})
