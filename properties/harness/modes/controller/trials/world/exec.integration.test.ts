/** The real kubectl runs commands in simulated pods, over both protocols. */
import { execFile } from "node:child_process"
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { listen } from "#impl/http/server.ts"
import { Contacts } from "#harness/modes/controller/trials/world/contacts.ts"
import { realClock } from "#harness/external/server/clock.ts"
import { Interceptor } from "#harness/external/server/interceptor.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { served } from "#properties/testing/served.ts"

const directory = newDirectory()
const kubeconfig = join(directory, "kubeconfig")
const long = "row\n".repeat(20_000)
const given = [
  { pod: "we*", command: "dump *", stdout: long },
  { command: "fail", stderr: "no such table\n", exitCode: 3 }
]
const contacts = new Contacts(realClock)
let session, server

beforeAll(async () => {
  session = await served()
  for (const [name, image] of Object.entries({ web: "nginx", waiting: "missing/a" })) {
    const body = { metadata: { name }, spec: { containers: [{ name: "main", image }] } }
    await session.send("POST", "/api/v1/namespaces/default/pods", { body })
  }
  await session.cluster.advance(30_000)
  server = await listen(0, { rbac: false })
  server.serve(new Interceptor(session.cluster, { onExec: (exec) => contacts.onExec(exec, given, (text) => text) }))
  writeFileSync(kubeconfig, kubeconfigOf(server))
})
afterAll(async () => {
  server.close()
  await session.finish()
  session.remove()
  rmSync(directory, { recursive: true })
})

describe.each([
  ["WebSocket", "true"],
  ["SPDY", "false"]
])("over %s", (_, KUBECTL_REMOTE_COMMAND_WEBSOCKETS) => {
  const exec = (...args) =>
    new Promise((resolve) => {
      const env = { ...process.env, KUBECTL_REMOTE_COMMAND_WEBSOCKETS }
      const all = ["--kubeconfig", kubeconfig, "--cache-dir", directory, "exec", ...args]
      const done = (error, stdout, stderr) => resolve({ status: error?.code ?? 0, stdout, stderr })
      execFile("kubectl", all, { env }, done).stdin.end("input")
    })

  it("a command succeeds without output, which counts as a made-up answer", async () => {
    contacts.beginStep()
    // The command does not wait for its input, so kubectl may find the connection closed when it sends that.
    const stderr = expect.stringMatching(/^(E.*"websocket: close sent"\n)?$/)
    expect(await exec("-i", "web", "--", "ctl", "enable")).toEqual({ status: 0, stdout: "", stderr })
    expect([...contacts.calls.guessed]).toEqual(["EXEC web.default.pod ctl enable"])
  })

  it("a given result is sent, and is no made-up answer", async () => {
    contacts.beginStep()
    expect(await exec("web", "--", "dump", "all")).toEqual({ status: 0, stdout: long, stderr: "" })
    expect(await exec("web", "--", "fail")).toMatchObject({
      status: 3,
      stderr: expect.stringMatching(/^no such table/)
    })
    expect(contacts.calls.guessed.size).toBe(0)
  })

  it("a container that does not run is refused", async () => {
    const stderr = expect.stringContaining('container not found ("main")')
    expect(await exec("waiting", "--", "true")).toMatchObject({ status: 1, stderr })
  })
})
