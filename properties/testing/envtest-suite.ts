/**
 * A test suite that starts and stops its control plane as controller-runtime's envtest does. Its arguments are steps,
 * and flags for kube-apiserver. It prints what it observes as "name: value".
 * Source: controller-runtime pkg/internal/testing/{controlplane,process}, v0.24.1.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import type { IncomingMessage } from "node:http"
import { request } from "node:https"
import { type AddressInfo, createServer } from "node:net"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { certify, type KeyPair } from "#impl/http/certificates.ts"

const words = process.argv.slice(2)
const observe = (name: string, value: unknown): void => void process.stdout.write(`${name}: ${value}\n`)

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, "127.0.0.1")
  await once(server, "listening")
  const { port } = server.address() as AddressInfo
  await once(server.close(), "close")
  return port
}

const until = async (what: string, condition: () => Promise<boolean>): Promise<void> => {
  for (const deadline_ms = performance.now() + 60_000; performance.now() < deadline_ms; await sleep(25)) {
    if (await condition().catch(() => false)) return
  }
  throw new Error(`timed out waiting until ${what}`)
}

/** Each binary has its own process group, so that Ctrl-C does not reach it. */
const start = (name: string, flags: ReadonlyArray<string>): ChildProcess => {
  const path = process.env[`TEST_ASSET_${name.toUpperCase().replace("-", "_")}`]
    ?? join(process.env["KUBEBUILDER_ASSETS"]!, name)
  const help = execFileSync(path, ["--help"], { encoding: "utf8" })
  if (/--unsafe-no-fsync|--insecure-port/.test(help)) throw new Error(`${name} --help names an optional flag`)
  const child = spawn(path, flags, { stdio: "ignore", detached: true })
  observe("pid", child.pid)
  return child
}

const directory = mkdtempSync("certificates-")
const [serverAuthority, clientAuthority] = [await certify({ name: "envtest" }), await certify({ name: "clients" })]
const serving = await certify({ name: "localhost", hosts: ["127.0.0.1"] }, serverAuthority)
const admin = await certify({ name: "admin", organizations: ["system:masters"] }, clientAuthority)
writeFileSync(join(directory, "apiserver.crt"), serving.cert)
writeFileSync(join(directory, "apiserver.key"), serving.key)
writeFileSync(join(directory, "clients.crt"), clientAuthority.cert)

const etcdUrl = `http://127.0.0.1:${await freePort()}`
const etcd = start("etcd", [`--advertise-client-urls=${etcdUrl}`, `--data-dir=${directory}`,
  `--listen-client-urls=${etcdUrl}`, "--listen-peer-urls=http://127.0.0.1:0"])
await until("etcd is healthy", async () => (await fetch(`${etcdUrl}/health`)).ok)
const port = await freePort()
const apiServer = start("kube-apiserver", ["--allow-privileged=true", "--authorization-mode=RBAC",
  "--bind-address=127.0.0.1", `--cert-dir=${directory}`, `--client-ca-file=${join(directory, "clients.crt")}`,
  "--disable-admission-plugins=ServiceAccount", `--etcd-servers=${etcdUrl}`, `--secure-port=${port}`,
  "--service-account-issuer=https://127.0.0.1/", "--service-cluster-ip-range=10.0.0.0/24",
  ...words.filter((word) => word.startsWith("--"))])
if (words.includes("exit-during-start")) {
  await until("the script has begun",
    async () => existsSync(join(process.env["KUBEBUILDER_ASSETS"]!, `${apiServer.pid}.json`)))
  process.exit()
}

interface Answer {
  readonly code: number
  readonly body: { readonly metadata: { readonly uid: string }; readonly spec: { readonly clusterIP?: string } }
}
const send = async (method: string, path: string, body?: object, user: Partial<KeyPair> = admin): Promise<Answer> => {
  const [response] = await once(request({ host: "127.0.0.1", port, method, path, ca: serverAuthority.cert, ...user,
    agent: false, headers: { "content-type": "application/json" } }).end(JSON.stringify(body)), "response"
  ) as [IncomingMessage]
  const content = await text(response)
  return { code: response.statusCode!, body: (content.startsWith("{") ? JSON.parse(content) : {}) as Answer["body"] }
}
const create = async (path: string, kind: string, metadata: object, spec?: object): Promise<Answer["body"]> => {
  const { body, code } = await send("POST", path, { apiVersion: "v1", kind, metadata, spec })
  if (code !== 201) throw new Error(JSON.stringify(body))
  return body
}
await until("the API server is healthy", async () => (await send("GET", "/healthz", undefined, {})).code === 200)

const [namespaces, configMaps] = ["/api/v1/namespaces", "/api/v1/namespaces/default/configmaps"]
const steps: Readonly<Record<string, () => Promise<unknown>>> = {
  write: async () => {
    const { spec } = await create(`${namespaces}/default/services`, "Service", { name: "a" }, { ports: [{ port: 80 }] })
    observe("clusterIP", spec.clusterIP)
  },
  secret: () => send("POST", `${namespaces}/default/secrets`,
    { metadata: { name: "a" }, stringData: { a: "canary-of-the-suite" } }),
  users: async () => {
    const users = { admin, anonymous: {}, unprivileged: await certify({ name: "jo" }, clientAuthority),
      unknown: await certify({ name: "admin", organizations: ["system:masters"] }) }
    for (const [name, user] of Object.entries(users)) {
      observe(name, (await send("GET", `${namespaces}/default`, undefined, user)).code)
    }
  },
  delete: async () => {
    const { uid } = (await create(configMaps, "ConfigMap", { name: "owner" })).metadata
    await create(configMaps, "ConfigMap",
      { name: "dependent", ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }] })
    for (const name of ["plain", "claimed"]) await create(namespaces, "Namespace", { name })
    await create(`${namespaces}/plain/pods`, "Pod", { name: "a" }, { containers: [{ name: "a", image: "a" }] })
    await create(`${namespaces}/claimed/persistentvolumeclaims`, "PersistentVolumeClaim", { name: "a" },
      { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } })
    const deleted = [`${configMaps}/owner`, `${namespaces}/plain`, `${namespaces}/claimed`]
    for (const path of deleted) await send("DELETE", path)
    await send("POST", "/plimsoll/advance?seconds=60")
    for (const path of [...deleted, `${configMaps}/dependent`]) {
      observe(path.split("/").at(-1)!, (await send("GET", path)).code)
    }
  },
  fail: async () => process.exitCode = 7,
  kill: () => Promise.all([once(apiServer, "exit"), apiServer.kill("SIGKILL")]),
  exit: () => process.exit(),
  hang: () => Promise.all([observe("hanging", true), sleep(60_000)])
}
for (const step of words.filter((word) => !word.startsWith("--"))) await steps[step]!()

if (apiServer.kill("SIGTERM")) observe("exitCode", (await once(apiServer, "exit"))[0])
if (etcd.kill("SIGTERM")) await once(etcd, "exit")
rmSync(directory, { recursive: true })
