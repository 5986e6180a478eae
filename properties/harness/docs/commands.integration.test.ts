/**
 * Runs the manual as a reader would, block by block.
 *
 *   sh       Each line is a command that must succeed, or end as its comment "exit code N" says. A block without a
 *            language shows, as below, the output of the last such command.
 *   console  "$ COMMAND", then lines that its output must contain in this order. A line "..." stands for omitted lines,
 *            and "…" for omitted text within a line. The command may end with a violation.
 *   ts       Saved under the name in its first comment, and compiled with tsc --strict --module nodenext.
 *
 * A page begins in a copy of the checkout, and moves to an empty project at the first block that names `placeholder`.
 */
import { execFile, execFileSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { marked } from "marked"
import { afterAll, beforeAll, expect, it } from "vitest"
import { packageFile } from "#properties/harness/package-files.ts"

const placeholder = "/path/to/plimsoll"
/** Running these would start the tests again. */
const twoCommands = "npm ci && npm run check   # main job\nnpm ci && npm test   # tests"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-manual-"))
const checkout = join(directory, "plimsoll")
const env = Object.fromEntries(Object.entries({ ...process.env, NO_COLOR: "1" })
  .filter(([name]) => !/^(VITEST|FORCE_COLOR|npm_config_local_prefix|npm_package_)/.test(name)))

const shell = (command: string, cwd: string) => new Promise<{ status: unknown; output: string }>((resolve) => {
  execFile("sh", ["-c", `exec 2>&1; ${command.replaceAll(placeholder, checkout)}`], { cwd, env, maxBuffer: 1e8 },
    (error, output) => resolve({ status: error === null ? 0 : error.code, output }))
})
let violationOutput = ""
const succeed = async (command: string, cwd: string) => {
  const { output, status } = await shell(command, cwd)
  const code = Number(/# exit code (\d+)/.exec(command)?.[1] ?? 0)
  expect(status, `${command}\n${output}`).toBe(code)
  if (code !== 0) violationOutput = output
}

/** The first expected line that the output lacks. Lines must be adjacent unless "..." stands between them. */
const firstMissing = (expected: ReadonlyArray<string>, output: string) => {
  const escaped = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
  const pattern = (lines: ReadonlyArray<string>) => new RegExp(`^${lines.map((line) =>
    line === "..." ? "(?:.*\\n)*?" : `${line.split("…").map(escaped).join(".*")} *\\n`).join("")}`, "m")
  return expected.find((_, index) => !pattern(expected.slice(0, index + 1)).test(output))
}

const blocksOf = (page: string) => marked.lexer(readFileSync(packageFile(page), "utf8"))
  .filter(({ type }) => type === "code")

const runBlock = async ({ lang, text }, cwd: string) => {
  const [first, ...rest] = text.split("\n")
  if (lang === "sh") {
    // The copy of the checkout shares its node_modules.
    for (const command of text.split("\n").filter((one) => one !== "npm ci")) await succeed(command, cwd)
  } else if (!lang) {
    expect(firstMissing([first, ...rest], violationOutput), violationOutput).toBeUndefined()
  } else if (lang === "console") {
    const { output, status } = await shell(first.replace(/^\$ /, ""), cwd)
    expect([0, 1, 2, 3], `${first}\n${output}`).toContain(status)
    expect(firstMissing(rest, output), `${first}\n${output}`).toBeUndefined()
  } else {
    expect([lang, first]).toEqual(["ts", expect.stringMatching(/^\/\/ [\w.-]+\.ts$/)])
    const file = first.slice("// ".length)
    writeFileSync(join(cwd, file), text)
    await succeed(`"${packageFile("node_modules/.bin/tsc")}" --strict --module nodenext --noEmit ${file}`, cwd)
  }
}

/** Returns the directory in which the page ended. */
const runPage = async (page: string) => {
  let cwd = checkout
  for (const block of blocksOf(page).filter(({ text }) => text !== twoCommands)) {
    if (cwd === checkout && block.text.includes(placeholder)) {
      cwd = mkdtempSync(join(directory, "project-"))
      writeFileSync(join(cwd, "package.json"), JSON.stringify({ private: true, type: "module" }))
    }
    await runBlock(block, cwd)
  }
  return cwd
}

// A copy, because npm pack builds dist/ again while other tests use it.
beforeAll(async () => {
  mkdirSync(checkout)
  const files = execFileSync("git", ["ls-files", "-zco", "--exclude-standard"],
    { cwd: packageFile("."), encoding: "utf8" })
  for (const file of files.split("\0").filter((one) => one !== "" && existsSync(packageFile(one)))) {
    cpSync(packageFile(file), join(checkout, file))
  }
  symlinkSync(packageFile("node_modules"), join(checkout, "node_modules"))
  await succeed("npm run build -- --cli", checkout)
})
afterAll(() => rmSync(directory, { recursive: true }))

it("detects output that differs from the page", () => {
  expect(firstMissing(["a", "...", "d … f"], "a\nb\nc\nd e f\n")).toBeUndefined()
  expect([firstMissing(["a", "c"], "a\nb\nc\n"), firstMissing(["a."], "ab\n")]).toEqual(["c", "a."])
})

it("the README's commands work and print what it shows", async () => {
  expect(blocksOf("README.md").map(({ text }) => text)).toContain(twoCommands)
  expect(await runPage("README.md")).not.toBe(checkout)
})

it("getting started works from an empty project, and so does the library's example", async () => {
  const project = await runPage("docs/getting-started.md")
  expect(project).not.toBe(checkout)
  for (const block of blocksOf("docs/library.md")) await runBlock(block, project)
  await succeed("npx vitest run own-property.test.ts", project)
  const example = readFileSync(packageFile("examples/properties.ts"), "utf8")
  await runBlock({ lang: "ts", text: `// my-properties.ts\n${example}` }, project)
  await succeed("npx plimsoll check --properties my-properties.ts --runs 2 --no-examples", project)
})

it.each(["model-checking", "trace-format"])("the commands of docs/%s.md print what it shows", async (page) => {
  const blocks = blocksOf(`docs/${page}.md`).filter(({ lang }) => lang === "console")
  expect(blocks).not.toEqual([])
  for (const block of blocks) await runBlock(block, checkout)
})
