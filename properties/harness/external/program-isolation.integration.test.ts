/** In every mode that starts a user's program, it gets the host's network and variables only if flags say so. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { delimiter, resolve } from "node:path"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { launcher, plimsollWith } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { fixtures } from "#properties/testing/invocations.ts"

const program = `import { renameSync, writeFileSync } from "node:fs"
import { connect } from "node:net"
const note = (isConnected) => {
  const { SHOP_TOKEN, SHOP_REGION } = process.env
  writeFileSync("part-" + process.pid, JSON.stringify({ isConnected, SHOP_TOKEN, SHOP_REGION }))
  renameSync("part-" + process.pid, "seen.json")
}
connect(Number(process.argv[2]), "127.0.0.1", () => note(true)).on("error", () => note(false))
setTimeout(() => {}, 60_000)`

/** Ends the command once its program has tried to connect to a mock on the host's loopback. */
const seenBy = async (args) => {
  enterFileTree({ "program.mjs": program })
  const mock = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1")
  onTestFinished(() => void mock.close())
  await once(mock, "listening")
  const command = [process.execPath, "program.mjs", String(mock.address().port), "{port}"]
  const env = { ...process.env, SHOP_TOKEN: "made up", SHOP_REGION: "north" }
  const child = spawn(process.execPath, [launcher, ...args, "--", ...command], { env, stdio: "ignore" })
  const closed = once(child, "close")
  await vi.waitUntil(() => existsSync("seen.json") || child.exitCode !== null, { timeout: 120_000 })
  child.kill("SIGINT")
  await closed
  return JSON.parse(readFileSync("seen.json", "utf8"))
}

describe.each([
  ["a controller", ["check", "-f", `${fixtures}/widget.yaml`, "--runs=0", "--jobs=1"]],
  ["a component", ["check", "--without=scheduler", "--runs=1", "--jobs=1", "--no-examples", "--spec-url=spec"]],
  ["a store", ["check", "--without=etcd", "--clock=real"]],
  ["the command of serve", ["serve"]],
  ["an envtest suite", ["envtest"]]
])("%s", (_, args) => {
  it("has neither the host's network nor its variables", async () => {
    expect(await seenBy(args)).toEqual({ isConnected: false })
  })

  it("has what --host-network and --env name", async () => {
    const seen = await seenBy([...args, "--host-network", "--env=SHOP_R*"])
    expect(seen).toEqual({ isConnected: true, SHOP_REGION: "north" })
  })

  it("is refused on a machine without namespaces", () => {
    enterFileTree({})
    writeFileSync("unshare", "#!/bin/sh\necho 'unshare: not permitted' >&2\nexit 1\n", { mode: 0o700 })
    const env = { ...process.env, PATH: resolve(".") + delimiter + process.env.PATH }
    const ended = plimsollWith({ env }, ...args, "--", "touch", "started", "{port}")
    expect(ended).toMatchObject({ status: 64, stderr: expect.stringContaining("--host-network") })
    expect(existsSync("started")).toBe(false)
  })
})
