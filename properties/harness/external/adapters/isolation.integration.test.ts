/** Starts a harmless program that imports go/isolation: isolated, and with each part of the isolation missing. */
import { execFileSync, spawnSync, type SpawnSyncReturns } from "node:child_process"
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest"
import { isolated, requireIsolation } from "#harness/external/adapters/isolation.ts"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const directory = newDirectory()
const probe = join(directory, "probe")
const isRoot = process.geteuid!() === 0
const newRoot = (): string => mkdtempSync(join(directory, "root-"))

const run = ([program, ...args]: ReadonlyArray<string>, variables = {}): SpawnSyncReturns<string> =>
  spawnSync(program!, args, { cwd: directory, encoding: "utf8", env: { ...process.env, ...variables } })

beforeAll(() => {
  chmodSync(directory, 0o755)
  const cwd = packageFile("properties/harness/external/adapters/go")
  execFileSync("go", ["build", "-o", probe, "./isolation/probe"], { cwd })
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => rmSync(directory, { recursive: true }))

describe("an isolated process", () => {
  it("is the child itself, and sees only its own files and address", () => {
    const root = newRoot()
    const hidden = [directory, "/etc/passwd", "/proc/sys", "/sys", "/run", "/usr/bin"]
    const command = isolated([probe, "/given", ...hidden], { root, address: "192.0.2.7", files: { given: "text" } })
    const { pid, status, stderr, stdout } = run(command)
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" })
    expect(stdout.trim().split("\n")).toEqual([
      `pid: ${pid}`,
      "addresses: [192.0.2.7/32]",
      "written: true",
      "sees /given: true",
      ...hidden.map((path) => `sees ${path}: false`)
    ])
    expect(statSync(join(root, "written")).uid).toBe(isRoot ? 65_534 : process.geteuid!())
  })

  it("cannot make Plimsoll write through a link that it left", () => {
    const root = newRoot()
    const outside = join(directory, "outside")
    writeFileSync(outside, "unchanged")
    symlinkSync(outside, join(root, "given"))
    isolated([probe], { root, files: { given: "text" } })
    expect(readFileSync(outside, "utf8")).toBe("unchanged")
  })

  it("is checked before the package os is initialized", () => {
    const { stderr } = run(isolated([probe], { root: newRoot() }), { GODEBUG: "inittrace=1" })
    expect(stderr).toMatch(/^init \S+\/isolation [^]*^init os /m)
  })
})

describe("the process refuses to start", () => {
  const refusal = (cause: string): object => ({ status: 64, stdout: "", stderr: expect.stringContaining(cause) })

  it("when it is started directly", () => {
    expect(run([probe])).toMatchObject(refusal("refuses to start"))
  })

  const without = (word: string) => (each: string) => (each === word ? [] : [each])
  const replacing = (word: string, other: string) => (each: string) => [each === word ? other : each]
  it.each([
    ["it runs as root", replacing("--map-user=1000", "--map-user=0")],
    ["it has capabilities", (each: string) => (each === "--root=." ? ["--keep-caps", each] : [each])],
    ["it can gain privileges", without("--no-new-privs")],
    ["it is in the host's net namespace", without("--net")],
    ["it is in the host's ipc namespace", without("--ipc")],
    ["its root is not its own directory", without("--root=.")],
    ["it cannot tell", (each: string) => [each.replace(/^(PLIMSOLL_ISOLATION=).*/, "$1")]]
  ])("if %s", (cause, edit) => {
    expect(run(isolated([probe], { root: newRoot() }).flatMap(edit))).toMatchObject(refusal(cause))
  })
})

describe("requireIsolation", () => {
  it("succeeds on this machine", async () => {
    await expect(Effect.runPromise(requireIsolation("kubelet"))).resolves.toBeUndefined()
  })

  it("names the cause where namespaces are forbidden", async () => {
    const script = "#!/bin/sh\necho 'unshare: unshare failed: Operation not permitted' >&2; exit 1"
    writeFileSync(join(directory, "unshare"), script, { mode: 0o755 })
    vi.stubEnv("PATH", `${directory}:${process.env["PATH"]}`)
    const { message } = await Effect.runPromise(Effect.flip(requireIsolation("kubelet")))
    expect(message).toMatch(/^the real kubelet runs only in namespaces.*Operation not permitted\nIt needs util-linux/)
  })
})
