/** What a user's program can reach. The host's network is a TCP and a UDP mock on loopback. */
import { execFileSync } from "node:child_process"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { delimiter, dirname, join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { certify } from "#impl/http/certificates.ts"
import { packageFile } from "#harness/package-files.ts"
import { adapterPackage } from "#harness/external/adapters/module.ts"
import { adapters } from "#harness/external/adapters/table.ts"
import { overlayFor } from "#harness/external/go/overlay.ts"
import { ownModuleVariables, runGo } from "#harness/external/go/toolchain.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import { inProcess, newDirectory, plimsollWith } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

const directory = newDirectory()
const probe = join(directory, "probe")
const goSetting = (name, env = process.env) => execFileSync("go", ["env", name], { encoding: "utf8", env }).trim()

beforeAll(async () => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  const built = await inProcess("build", packageFile("properties/harness/external/virtual-time/probe"), "-o", probe)
  expect(built).toMatchObject({ status: 0 })
})
afterAll(() => vi.unstubAllEnvs())

const written = (name, text, mode = 0o600) => {
  const path = join(directory, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text, { mode })
  return path
}

const withVariable = (name, value) => {
  const before = process.env[name]
  vi.stubEnv(name, value)
  onTestFinished(() => void vi.stubEnv(name, before))
}

const mockHost = async () => {
  const received = new Set()
  const record = (bytes) => received.add(String(bytes))
  const tcp = createServer((socket) => socket.on("data", record)).listen(0, "127.0.0.1")
  await once(tcp, "listening")
  const { port } = tcp.address()
  const udp = createSocket("udp4").on("message", record).bind(port, "127.0.0.1")
  await once(udp, "listening")
  onTestFinished(() => void [tcp.close(), udp.close()])
  return { port: String(port), received }
}

const secret = (name) => ({ apiVersion: "v1", kind: "Secret", metadata: { name } })
const scenario = (parts) =>
  written("given.yaml", JSON.stringify({ cluster: { nodes: 1 }, manifests: [secret("first")], steps: [], ...parts }))
const common = ["--out", join(directory, "out"), "--seed=1", "--jobs=1", "--runs=1", "--quiet-seconds=0.3"]
const argumentsOf = (file, flags, args) => ["check", "-f", file, ...common, ...flags, "--", probe, ...args]

const check = async (flags, args, file = scenario()) => {
  const ended = await inProcess(...argumentsOf(file, ["--json", "--faults=none", ...flags], args))
  expect(ended.stdout, ended.stderr).not.toBe("")
  const report = JSON.parse(ended.stdout)
  return { ...ended, clock: report.clock, log: readFileSync(report.logFile, "utf8") }
}

describe("a controller and its child process", () => {
  it.each([
    ["on virtual time", "virtual", [], []],
    ["in real time", "real", ["--clock=real"], []],
    ["in real time after a stall", "real", ["--turn-seconds=0.5"], ["stall"]]
  ])("reach only the simulated cluster %s", async (_, clock, flags, stall) => {
    const { port, received } = await mockHost()
    const ended = await check(flags, ["reach-host", port, ...stall, "ignore-error", "1h"])
    expect(ended).toMatchObject({ status: 0, clock, log: expect.stringContaining("simulated cluster: true") })
    expect([...received]).toEqual([])
  })

  it("reach the host with --host-network, and the report says so", async () => {
    const { port, received } = await mockHost()
    const args = ["reach-host", port, "ignore-error", "1h"]
    const flags = ["--clock=real", "--host-network", "--faults=none"]
    const { status, stdout } = await inProcess(...argumentsOf(scenario(), flags, args))
    expect(status).toBe(0)
    expect(stdout).toMatch(/Network +the program can reach the host's network/)
    expect([...received].toSorted()).toEqual(["child tcp", "child udp", "program tcp", "program udp"])
  })

  it("serve a webhook in real time after a stall", async () => {
    const { cert, key } = await certify({ name: "webhook", hosts: ["127.0.0.1"] })
    const webhook = {
      name: "secrets.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { url: "https://127.0.0.1:9443/", caBundle: btoa(cert) },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["secrets"] }]
    }
    const apiVersion = "admissionregistration.k8s.io/v1"
    const hooks = { apiVersion, kind: "ValidatingWebhookConfiguration", metadata: { name: "a" }, webhooks: [webhook] }
    const file = scenario({ manifests: [hooks], steps: [{ apply: secret("second") }] })
    const args = ["stall", "webhook", written("tls.crt", cert), written("tls.key", key)]
    const ended = await check(["--turn-seconds=0.5"], args, file)
    expect(ended).toMatchObject({ status: 0, clock: "real", log: expect.stringContaining("admitted second") })
  })
})

describe("on a machine that refuses namespaces", () => {
  const checkThere = (flags, args) => {
    const unshare = written("refusing/unshare", "#!/bin/sh\necho 'unshare: not permitted' >&2\nexit 1\n", 0o700)
    const env = { ...process.env, PATH: dirname(unshare) + delimiter + process.env.PATH }
    return plimsollWith({ env }, ...argumentsOf(scenario(), ["--faults=none", ...flags], args))
  }

  it("the check is refused, and the message has the remedies", () => {
    const { status, stderr } = checkThere([], ["ignore-error", "1h"])
    expect(status).toBe(64)
    expect(stderr).toMatch(/not permitted.*kernel.apparmor_restrict_unprivileged_userns.*--host-network/s)
  })

  it("a check on virtual time with --host-network says what can reach the network", () => {
    const { status, stdout } = checkThere(["--host-network"], ["ignore-error", "1h"])
    expect(status).toBe(0)
    expect(stdout).toMatch(/Network +the program's child processes and cgo can reach the host's network/)
  })
})

it("the overlay guards every method with which this Go sends a datagram", () => {
  const { files } = overlayFor(goSetting("GOROOT"), goSetting("GOVERSION"))
  const methods = files.get("net/fd_posix.go").match(/^func \(fd \*netFD\) write\w+\(.*/gm)
  expect(methods.length).toBeGreaterThanOrEqual(6)
  expect(methods.filter((line) => !line.includes("simIsRemote"))).toEqual([])
})

describe("the private home", () => {
  const privateEnvironment = (variables) => {
    const kubeconfig = join(newDirectory(), "kubeconfig")
    writeFileSync(kubeconfig, "simulated")
    return { ...process.env, ...withPrivateHome(kubeconfig, variables) }
  }

  it("has the user's Go caches and Python packages, but no credentials", () => {
    withVariable("HOME", join(directory, "user"))
    written("user/.aws/credentials", "secret")
    written("user/.kube/config", "production")
    const python = (code, env) => execFileSync("python3", ["-c", code], { encoding: "utf8", env }).trim()
    const site = python("import site; print(site.getusersitepackages())", process.env)
    written(join(site.slice(directory.length), "installed.py"), "name = 'a user package'")

    const env = privateEnvironment()
    expect(python("import installed; print(installed.name)", env)).toBe("a user package")
    for (const name of ["GOCACHE", "GOMODCACHE"]) expect(goSetting(name, env)).toBe(goSetting(name))
    expect(readFileSync(join(env.HOME, ".kube/config"), "utf8")).toBe("simulated")
    expect(() => readFileSync(join(env.HOME, ".aws/credentials"))).toThrow("ENOENT")
  })

  it("gives way to a pod's HOME, unless that is the user's", () => {
    withVariable("HOME", "/home/user")
    expect(privateEnvironment({ HOME: "/var/lib/app" }).HOME).toBe("/var/lib/app")
    expect(privateEnvironment({ HOME: "/home/user/" }).HOME).toMatch(/private-home$/)
  })
})

it.each(["-mod=vendor", "-modfile=other.mod"])("Go loads an adapter despite GOFLAGS=%s", async (flag) => {
  withVariable("GOFLAGS", `${GOFLAGS} ${flag}`)
  const { path } = await Effect.runPromise(adapterPackage(adapters.scheduler, {}))
  const list = (variables) => Effect.runPromise(runGo({ program: "go", directory: path, variables }, ["list", "."]))
  await expect(list({})).rejects.toThrow("go list failed")
  expect(await list(await Effect.runPromise(ownModuleVariables()))).toEqual(["plimsoll.invalid/adapters/scheduler"])
})
