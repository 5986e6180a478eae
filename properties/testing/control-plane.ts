/**
 * A real control plane on loopback for the integration test: kube-apiserver with client certificates, one etcd for
 * Events and one for everything else, and kube-controller-manager. It has no nodes.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { generateKeyPairSync } from "node:crypto"
import { once } from "node:events"
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs"
import type { IncomingMessage } from "node:http"
import { Agent, request } from "node:https"
import { type AddressInfo, createServer } from "node:net"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { stringify } from "yaml"
import { testCertificate, type TestCertificate } from "#properties/testing/certificates.ts"

/** Longer than a restart of the API server, so that the controller manager keeps running. */
export const leaseFlags = ["leader-elect-lease-duration=10m", "leader-elect-renew-deadline=9m"]

const requirePrograms = (): void => {
  const missing = ["etcd", "kube-apiserver", "kube-controller-manager"]
    .filter((name) => spawnSync(name, ["--version"]).status !== 0)
  if (missing.length === 0) return
  throw new Error(`this test needs ${missing.join(", ")} on PATH. To install them into DIR/bin, run: ` +
    "micromamba create -p DIR -c conda-forge kubernetes-server etcd")
}

const freePorts = async (count: number): Promise<ReadonlyArray<number>> => {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"))
  await Promise.all(servers.map((server) => once(server, "listening")))
  const ports = servers.map((server) => (server.address() as AddressInfo).port)
  await Promise.all(servers.map((server) => once(server.close(), "close")))
  return ports
}

type Certificates = Readonly<Record<"serving" | "admin" | "tenant", TestCertificate>>

interface Exchange {
  readonly code: number
  readonly warning: string
  readonly content: string
}

export class ControlPlane {
  readonly #directory: string
  readonly #certificates: Certificates
  /** The API server's port, then the client and peer port of each etcd. */
  readonly #ports: ReadonlyArray<number>
  readonly #processes = new Map<string, ChildProcess>()
  readonly #agent = new Agent({ keepAlive: true })

  constructor(directory: string, certificates: Certificates, ports: ReadonlyArray<number>) {
    this.#directory = directory
    this.#certificates = certificates
    this.#ports = ports
  }

  static async prepare(directory: string): Promise<ControlPlane> {
    requirePrograms()
    const [serving, admin, tenant] = await Promise.all([testCertificate("api", ["127.0.0.1"]),
      testCertificate("admin", [], "system:masters"), testCertificate("tenant")])
    return new ControlPlane(directory, { serving, admin, tenant }, await freePorts(5))
  }

  async start(): Promise<void> {
    await this.startWithoutControllers()
    this.#spawn("controllers", "kube-controller-manager",
      [`kubeconfig=${this.kubeconfig("admin")}`, "secure-port=0", ...leaseFlags,
        `flex-volume-plugin-dir=${join(this.#directory, "plugins")}`])
  }

  /** After `start`. */
  startScheduler(): void {
    this.#spawn("scheduler", "kube-scheduler",
      [`kubeconfig=${this.kubeconfig("admin")}`, "secure-port=0", ...leaseFlags])
  }

  async startWithoutControllers(apiServerFlags: ReadonlyArray<string> = []): Promise<void> {
    for (const [name, client, peer] of [["etcd", 1, 2], ["etcd-events", 3, 4]] as const) {
      const [clientUrl, peerUrl] = [this.#etcdUrl(client), this.#etcdUrl(peer)]
      this.#spawn(name, "etcd", [`data-dir=${join(this.#directory, name)}`, `listen-client-urls=${clientUrl}`,
        `advertise-client-urls=${clientUrl}`, `listen-peer-urls=${peerUrl}`, `initial-advertise-peer-urls=${peerUrl}`,
        `initial-cluster=default=${peerUrl}`])
    }
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 })
    this.#write("accounts.key", privateKey.export({ type: "pkcs1", format: "pem" }).toString())
    await this.#startApiServer(apiServerFlags)
  }

  /** Kills the API server and starts another on the same port. */
  async restartApiServer(): Promise<void> {
    await this.#kill("api")
    await this.#startApiServer()
  }

  async stop(): Promise<void> {
    for (const name of [...this.#processes.keys()].reverse()) await this.#kill(name)
  }

  /** Writes a kubeconfig and returns its path. `tenant` has no permissions until the test grants some. */
  kubeconfig(user: "admin" | "tenant"): string {
    const { [user]: { cert, key }, serving } = this.#certificates
    return this.#write(`${user}.kubeconfig`, stringify({
      apiVersion: "v1", kind: "Config", "current-context": "test",
      contexts: [{ name: "test", context: { cluster: "test", user } }],
      clusters: [{ name: "test", cluster: { server: `https://127.0.0.1:${this.#ports[0]}`,
        "certificate-authority-data": btoa(serving.cert) } }],
      users: [{ name: user, user: { "client-certificate-data": btoa(cert), "client-key-data": btoa(key) } }]
    }))
  }

  /** Sends a request as the administrator, with a client that shares no code with the recorder. */
  async exchange(method: string, path: string, body?: object): Promise<Exchange> {
    const { admin, serving } = this.#certificates
    const patchType = Array.isArray(body) ? "application/json-patch+json" : "application/merge-patch+json"
    const headers = { "content-type": method === "PATCH" ? patchType : "application/json" }
    const options = { host: "127.0.0.1", port: this.#ports[0], method, path, headers, ca: serving.cert, ...admin }
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ ...options, agent: this.#agent }, resolve).on("error", reject).end(JSON.stringify(body)))
    return { code: response.statusCode!, warning: response.headers.warning ?? "", content: await text(response) }
  }

  /** Returns the body of the response. Rejects unless the request succeeds. */
  async send(method: string, path: string, body?: object): Promise<string> {
    const { code, content } = await this.exchange(method, path, body)
    if (code >= 300) throw new Error(`${method} ${path}: ${content}`)
    return content
  }

  /** Polls until the condition is true. Fails with a process's log if that process exits. */
  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    for (const deadline = Date.now() + 180_000; Date.now() < deadline; await sleep(100)) {
      for (const [name, child] of this.#processes) {
        if (child.exitCode === null) continue
        throw new Error(`${name} exited:\n${readFileSync(join(this.#directory, `${name}.log`), "utf8").slice(-2_000)}`)
      }
      if (await Promise.resolve(condition()).catch(() => false)) return
    }
    throw new Error(`timed out waiting until ${what}`)
  }

  async #startApiServer(flags: ReadonlyArray<string> = []): Promise<void> {
    const { admin, serving, tenant } = this.#certificates
    const accountKey = join(this.#directory, "accounts.key")
    this.#spawn("api", "kube-apiserver", [
      "bind-address=127.0.0.1", "advertise-address=127.0.0.1", `secure-port=${this.#ports[0]}`,
      "endpoint-reconciler-type=none", "authorization-mode=RBAC", "service-cluster-ip-range=10.96.0.0/20",
      `etcd-servers=${this.#etcdUrl(1)}`, `etcd-servers-overrides=/events#${this.#etcdUrl(3)}`,
      `tls-cert-file=${this.#write("api.crt", serving.cert)}`,
      `tls-private-key-file=${this.#write("api.key", serving.key)}`,
      `client-ca-file=${this.#write("clients.crt", `${admin.cert}\n${tenant.cert}`)}`, "service-account-issuer=test",
      `service-account-key-file=${accountKey}`, `service-account-signing-key-file=${accountKey}`, ...flags
    ])
    await this.until("the API server is ready", async () => await this.send("GET", "/readyz") === "ok")
  }

  #etcdUrl(port: number): string {
    return `http://127.0.0.1:${this.#ports[port]}`
  }

  #write(name: string, content: string): string {
    const file = join(this.#directory, name)
    writeFileSync(file, content, { mode: 0o600 })
    return file
  }

  #spawn(name: string, program: string, flags: ReadonlyArray<string>): void {
    const log = openSync(join(this.#directory, `${name}.log`), "a")
    this.#processes.set(name, spawn(program, flags.map((flag) => `--${flag}`),
      { stdio: ["ignore", log, log], env: { PATH: process.env["PATH"], HOME: this.#directory } }))
    closeSync(log)
  }

  async #kill(name: string): Promise<void> {
    this.#agent.destroy()
    const child = this.#processes.get(name)
    this.#processes.delete(name)
    if (child?.pid !== undefined && child.kill("SIGKILL")) await once(child, "exit")
  }
}
