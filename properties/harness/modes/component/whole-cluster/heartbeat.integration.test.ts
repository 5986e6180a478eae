/** `clean-up` beside a check, on a served cluster. The test mostly waits. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"
import { served } from "#properties/testing/served.ts"

it("clean-up leaves the objects of a running check, and removes them once it is killed", async () => {
  const { cluster, finish, kubeconfig, remove } = await served({ properties: [] })
  const out = newDirectory()
  onTestFinished(() => finish().finally(remove))
  onTestFinished(() => rmSync(out, { recursive: true, force: true }))
  const namesOf = (resource) => [...cluster.committed(resource).keys()]
  const made = () => ["namespaces", "nodes", "pods"].flatMap(namesOf).filter((name) => name.startsWith("plimsoll-"))
  const flags = ["--kubeconfig", kubeconfig(), "--out", out, "--allow-cluster-scoped", "--case", "taints"]
  const child = spawn(process.execPath, [launcher, "check", ...flags], { stdio: "ignore" })
  onTestFinished(() => child.kill("SIGKILL"))
  await expect.poll(() => made().some((name) => name.endsWith("-a")), { timeout: 120_000 }).toBe(true)

  const beside = await inProcess("clean-up", "--kubeconfig", kubeconfig(), "--json")
  expect(JSON.parse(beside.stdout)).toMatchObject({ found: 0, running: [expect.stringMatching(/^plimsoll-/)] })

  child.kill("SIGKILL")
  await once(child, "exit")
  expect(made()).not.toEqual([])
  const { status } = await inProcess("clean-up", "--kubeconfig", kubeconfig())
  expect([status, made()]).toEqual([0, []])
})
