/** Runs the steps of action.yml as a runner would, in a repository without a package.json. */
import { execFileSync, spawnSync } from "node:child_process"
import { mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { resolve } from "node:path"
import { expect, it } from "vitest"
import { parse } from "yaml"
import { packageFile } from "#harness/package-files.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { workload } from "#properties/testing/manifest-check.ts"
import { sourceCopy } from "#properties/testing/source-copy.ts"

const page = readFileSync(packageFile("docs/ci.md"), "utf8")
const [settings, workflow] = [...page.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text)
const actionText = readFileSync(packageFile("action.yml"), "utf8")
const action = parse(actionText)

const shell = (script) => execFileSync("sh", ["-ec", script], { encoding: "utf8", stdio: "pipe" }).trim()
const commit = "git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change"

it("the manual's workflow passes actionlint, with the inputs and outputs of the action", () => {
  const local = workflow.replace(/uses: \S+\/plimsoll@\S+/, "uses: ./action")
  enterFileTree({ "action/action.yml": actionText, ".github/workflows/check.yml": local })
  shell("git init -q")
  expect(spawnSync("actionlint", { encoding: "utf8" })).toMatchObject({ status: 0, stdout: "" })
  writeFileSync(".github/workflows/check.yml", local.replace("filename:", "file:"))
  expect(spawnSync("actionlint").status).toBe(1)
})

it("the action installs Node only for a caller that has none", () => {
  const [look, setUp] = action.runs.steps
  expect(setUp).toMatchObject({ uses: expect.stringContaining("setup-node"), if: "steps.npm.outputs.absent == 'true'" })
  enterFileTree({ output: "" })
  const outputWith = (PATH) => {
    execFileSync("/bin/bash", ["-ec", look.run], { env: { PATH, GITHUB_OUTPUT: "output" } })
    return readFileSync("output", "utf8")
  }
  expect([outputWith(process.env.PATH), outputWith("/absent")]).toEqual(["", "absent=true\n"])
})

it("the action installs Node 26 in its own directory if the caller's Node is older", () => {
  const { run } = action.runs.steps.find(({ id }) => id === "node")
  const old = `#!/bin/sh\n[ "$1" != --version ] || exec echo v22.0.0\nexec "${process.execPath}" "$@"\n`
  enterFileTree({ "action/package.json": "{}", "old/node": old })
  shell("chmod +x old/node")
  const installedWith = (PATH) => {
    execFileSync("bash", ["-ec", run], { env: { ...process.env, PATH, GITHUB_ACTION_PATH: resolve("action") } })
    return shell("action/node_modules/.bin/node --version || echo none")
  }
  expect(installedWith(process.env.PATH)).toBe("none")
  expect(installedWith(`${resolve("old")}:${process.env.PATH}`)).toMatch(/^v26\./)
})

it("check accepts the manual's settings, and looks for their chart", async () => {
  enterFileTree({ "plimsoll.yaml": settings })
  expect((await inProcess("check")).stderr).toContain("cannot read charts/shop")
})

/** The first pull request installs and builds the action here. The second finds what the cache would restore. */
const actionPath = sourceCopy()

/** Runs the shell steps in a shallow clone of origin/. `context` has the values of the expressions in their `env`. */
const runSteps = (name, steps, context) => {
  shell(`git clone -q --depth=1 file://$PWD/origin ${name}`)
  const files = { GITHUB_OUTPUT: resolve(`${name}.output`), GITHUB_STEP_SUMMARY: resolve(`${name}.md`) }
  const values = { ...context }
  let last
  for (const { env = {}, id, run } of steps.filter((step) => step.run !== undefined)) {
    writeFileSync(files.GITHUB_OUTPUT, "")
    const own = Object.entries(env).map(([key, value]) => [key, values[/\{\{ (.*) \}\}/.exec(value)[1]] ?? ""])
    const variables = { ...process.env, ...files, ...Object.fromEntries(own), GITHUB_ACTION_PATH: actionPath }
    last = spawnSync("bash", ["-eo", "pipefail", "-c", run], { cwd: name, env: variables, encoding: "utf8" })
    for (const [, key, value] of readFileSync(files.GITHUB_OUTPUT, "utf8").matchAll(/^([\w-]+)=(.*)$/gm)) {
      values[`steps.${id}.outputs.${key}`] = value
    }
    if (last.status !== 0) break
  }
  return { files, last, values }
}

it("the action compares a merge commit with its first parent, unless the user names a revision", () => {
  enterFileTree({ "origin/README.md": "A shop" })
  const commitWith = (script) => shell(`cd origin && ${script} >/dev/null && ${commit} && git rev-parse HEAD`)
  const base = commitWith("git init -qb main && git config uploadpack.allowAnySHA1InWant true")
  const head = commitWith("git switch -qc topic && touch proposed")
  const target = commitWith("git switch -q main && touch meanwhile")
  commitWith("git -c user.name=test -c user.email=test@example.com merge --no-commit topic")
  const event = { "github.event.pull_request.base.sha": base, "github.event.pull_request.head.sha": head }
  const steps = action.runs.steps.filter(({ id }) => id === "old")
  const revisionFor = (name, from) =>
    runSteps(name, steps, { ...event, "inputs.from": from }).values["steps.old.outputs.revision"]
  expect([revisionFor("default", base), revisionFor("named", head), revisionFor("none", "")]).toEqual([
    target,
    head,
    ""
  ])
})

it("the action finds any revision from a shallow checkout", () => {
  enterFileTree({ "origin/README.md": "A shop" })
  const commitWith = (script) => shell(`cd origin && ${script} >/dev/null && ${commit} && git rev-parse HEAD`)
  const first = commitWith("git init -qb main && git config uploadpack.allowAnySHA1InWant true")
  const main = commitWith("git tag v1 && touch second")
  const parent = commitWith("git switch -qc topic && touch third")
  commitWith("touch fourth")
  const steps = action.runs.steps.filter(({ id }) => id === "old")
  const expected = { main, "origin/main": main, v1: first, "HEAD^": parent, "main~1": first, [main.slice(0, 10)]: main }
  const found = Object.keys(expected).map((from, index) => [
    from,
    runSteps(`clone-${index}`, steps, { "inputs.from": from }).values["steps.old.outputs.revision"]
  ])
  expect(Object.fromEntries(found)).toEqual(expected)
  expect(runSteps("absent", steps, { "inputs.from": "nowhere" }).last).toMatchObject({
    status: 64,
    stdout: expect.stringContaining("no such revision")
  })
})

it("the workflow of a sharded campaign passes actionlint", () => {
  const text = readFileSync(packageFile("examples/sharded-campaign/workflow.yml"), "utf8")
  enterFileTree({ ".github/workflows/campaign.yml": text })
  shell("git init -q")
  expect(spawnSync("actionlint", { encoding: "utf8" })).toMatchObject({ status: 0, stdout: "" })
})

/** Checks the last commit of origin/, as a pull request against the commit before. */
const pullRequest = (name) => {
  const defaults = Object.entries(action.inputs).map(([key, input]) => [`inputs.${key}`, input.default])
  const { files, last, values } = runSteps(name, action.runs.steps, {
    ...Object.fromEntries(defaults),
    "inputs.from": shell("git -C origin rev-parse HEAD~1"),
    "inputs.filename": "charts/my shop\n",
    "inputs.args": "--jobs 1 --runs 0 --faults none --fail-fast --shrink-seconds 0 --set 'note=$(touch ran) a'"
  })
  expect(values["steps.source.outputs.key"]).toMatch(/-[0-9a-f]{40}$/)
  const path = values["steps.check.outputs.sarif"]
  expect(path, last.stderr).toBeDefined()
  const { results } = JSON.parse(readFileSync(resolve(name, path), "utf8")).runs[0]
  return { status: last.status, results, summary: readFileSync(files.GITHUB_STEP_SUMMARY, "utf8") }
}

it("the action passes the pull request that adds a chart, and fails one that breaks its dependency", () => {
  enterFileTree({ "origin/README.md": "A shop" })
  shell(`cd origin && git init -q && git config uploadpack.allowAnySHA1InWant true && ${commit}`)
  mkdirSync("origin/charts/my shop", { recursive: true })
  mkdirSync("origin/charts/cache/templates", { recursive: true })
  const dependencies = [{ name: "cache", version: "1.0.0", repository: "file://../cache" }]
  const chart = (name, more) => JSON.stringify({ apiVersion: "v2", name, version: "1.0.0", ...more })
  writeFileSync("origin/charts/my shop/Chart.yaml", chart("shop", { dependencies }))
  writeFileSync("origin/charts/cache/Chart.yaml", chart("cache"))
  const change = (container) => {
    writeFileSync("origin/charts/cache/templates/cache.yaml", JSON.stringify(workload("cache", { container })))
    shell(`cd origin && ${commit}`)
  }

  change({})
  expect(pullRequest("first")).toMatchObject({ status: 0, results: [], summary: expect.stringContaining("held") })

  change({ envFrom: [{ secretRef: { name: "absent" } }] })
  const { results, status } = pullRequest("second")
  expect(status).toBe(2)
  expect(results.filter(({ level }) => level === "error")).toHaveLength(1)
  for (const { locations, partialFingerprints } of results) {
    expect(locations[0].physicalLocation.artifactLocation.uri).toBe("charts/my%20shop/Chart.yaml")
    expect(partialFingerprints).toEqual({ "plimsollResult/v1": expect.stringMatching(/^\w{16}$/) })
  }
  expect(shell("git -C second status --porcelain")).toBe("")
})
