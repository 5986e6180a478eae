/** What becomes of an earlier run's files, and of a verdict whose files cannot be written. */
import { appendFileSync, copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const project = () => {
  const directory = newDirectory()
  const app = join(directory, "app.yaml")
  const out = join(directory, "out")
  const check = (version, ...flags) => {
    copyFileSync(packageFile(`examples/manifests/quota-without-surge/${version}.yaml`), app)
    const fixed = "--seed 1 --runs 0 --jobs 1 --faults none --fail-fast --shrink-seconds 0".split(" ")
    return inProcess("check", "-f", app, "--out", out, ...fixed, ...flags)
  }
  return { directory, out, check, scenario: join(out, "app.rollout-finishes.scenario.yaml") }
}

it("moves an earlier violation aside, where its scenario still runs", async () => {
  const { check, out } = project()
  expect((await check("broken")).stdout).toMatch(/Deployment web +3\/3, stuck/)
  writeFileSync(join(out, "notes.txt"), "mine")
  expect((await check("fixed")).status).toBe(0)
  expect(readdirSync(out)).toEqual([
    ".gitignore",
    ".plimsoll-files",
    "earlier",
    "index.html",
    "notes.txt",
    "resilience"
  ])
  const moved = join(out, "earlier/1/app.rollout-finishes.scenario.yaml")
  expect((await inProcess("run", moved, "--out", out)).status).toBe(0)
})

it("keeps an edited scenario, and gives the verdict when no file can be written", async () => {
  const { check, scenario } = project()
  await check("broken")
  appendFileSync(scenario, "# edited\n")
  const { stderr, stdout } = await check("broken")
  expect(readFileSync(scenario, "utf8")).toContain("# edited")
  expect(stderr).toContain(`${scenario} is not from this run`)
  expect(stdout).toMatch(/Scenario +\S+app.rollout-finishes-2.scenario.yaml/)

  const unwritable = await inProcess("run", scenario, "--out", join(scenario, "out"))
  expect(unwritable).toMatchObject({ status: 2, stderr: expect.stringContaining("warning: cannot write") })
  expect(unwritable.stdout).toContain("violated: app.rollout-finishes does not hold")
})

it.each([["--faults", "nod"], ["--unknown"]])("leaves no earlier verdict after the mistake %s", async (...mistake) => {
  const { check, directory, out } = project()
  const reports = ["junit", "sarif", "markdown"].map((name) => [`--${name}`, join(directory, name)])
  const files = [join(out, "index.html"), ...reports.map(([, file]) => file)]
  await check("fixed", ...reports.flat())
  expect(files.filter(existsSync)).toEqual(files)
  expect((await inProcess("check", "-f", "app.yaml", "--out", out, ...reports.flat(), ...mistake)).status).toBe(64)
  expect(files.filter(existsSync)).toEqual([])
})
