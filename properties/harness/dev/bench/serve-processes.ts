/** The servers that the benchmark of `plimsoll serve` compares, each on loopback, and a client for them. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { generateKeyPairSync, randomUUID } from "node:crypto"
import { once } from "node:events"
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from "node:http2"
import { type AddressInfo, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { certify } from "#impl/http/certificates.ts"
import { packageFile } from "#harness/package-files.ts"
import { type Credentials, credentialsIn } from "#harness/external/server/kubeconfig.ts"
import type { Profile } from "#harness/external/server/profile-names.ts"

const start_max_ms = 120_000
/** USER_HZ of Linux. */
const ticksPerSecond = 100

/** Why the benchmark cannot run on this machine. */
export const unmetRequirement = (): string | undefined => {
  if (!existsSync("/proc/self/stat")) return "needs Linux, because it reads the servers' memory and CPU time in /proc"
  const missing = ["kube-apiserver", "etcd"].filter((name) => spawnSync(name, ["--version"]).status !== 0)
  return missing.length === 0 ? undefined : `needs ${missing.join(" and ")} on the PATH. To install them into ` +
    "DIR/bin, run: micromamba create -p DIR -c conda-forge kubernetes-server etcd"
}

/** One HTTP/2 connection, as client-go has. */
export class Client {
  readonly #session: ClientHttp2Session
  readonly #token: string

  constructor({ certificate, token, url }: Credentials) {
    // Each stream reports the error too.
    this.#session = connect(url, { ca: certificate }).on("error", () => {})
    this.#token = token
  }

  /** Resolves when the headers have arrived. Rejects unless the request succeeded. */
  async open(method: string, path: string, body?: object): Promise<ClientHttp2Stream> {
    const stream = this.#session.request({ ":method": method, ":path": path, authorization: `Bearer ${this.#token}`,
      "content-type": "application/json" }, { endStream: false }).end(JSON.stringify(body))
    const [{ ":status": status }] = await once(stream, "response") as [{ ":status": number }]
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${await text(stream)}`)
    return stream
  }

  async send(method: string, path: string, body?: object): Promise<string> {
    return text(await this.open(method, path, body))
  }

  close(): void {
    this.#session.destroy()
  }
}

/** The processes of one server. */
export class Server {
  readonly directory: string = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  /** From the start of the first process until the namespace `default` can be read and /readyz succeeds. */
  ready_s = 0
  readonly #children: Array<ChildProcess> = []
  readonly #clients: Array<Client> = []
  #credentials: Credentials | undefined
  #began_ms: number | undefined
  #errors = ""

  spawn(program: string, words: ReadonlyArray<string>): void {
    this.#began_ms ??= performance.now()
    const child = spawn(program, words, { stdio: ["ignore", "ignore", "pipe"] })
    child.stderr.on("data", (chunk: Buffer) => this.#errors = (this.#errors + chunk.toString()).slice(-2_000))
    this.#children.push(child)
  }

  /** `credentials` throws while they are not known. */
  async untilReady(credentials: () => Credentials): Promise<void> {
    for (; performance.now() - this.#began_ms! < start_max_ms; await sleep(10)) {
      if (this.#children.some(({ exitCode }) => exitCode !== null)) break
      try {
        this.#credentials = credentials()
        const client = this.client()
        await client.send("GET", "/readyz")
        await client.send("GET", "/api/v1/namespaces/default")
        this.ready_s = (performance.now() - this.#began_ms!) / 1_000
        return
      } catch {
        this.#clients.pop()?.close()
      }
    }
    throw new Error(`the server did not become ready\n${this.#errors}`)
  }

  client(): Client {
    this.#clients.push(new Client(this.#credentials!))
    return this.#clients.at(-1)!
  }

  get resident_MB(): number {
    return this.#sum("status", (status) => Number(/^VmRSS:\s*(\d+)/m.exec(status)![1]) * 1_024 / 1e6)
  }

  /** User and system time of all threads. */
  get cpu_s(): number {
    return this.#sum("stat", (stat) => {
      const [user, system] = stat.slice(stat.lastIndexOf(")") + 2).split(" ").slice(11)
      return (Number(user) + Number(system)) / ticksPerSecond
    })
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    for (const client of this.#clients) client.close()
    for (const child of this.#children.toReversed()) if (child.kill(signal)) await once(child, "exit")
    rmSync(this.directory, { recursive: true, force: true })
  }

  #sum(file: string, read: (content: string) => number): number {
    return this.#children.reduce((sum, { pid }) => sum + read(readFileSync(`/proc/${pid}/${file}`, "utf8")), 0)
  }
}

export type Start = (server: Server) => Promise<void>

export const simulated = (profile: Profile): Start => (server) => {
  server.spawn(process.execPath, [packageFile("properties/plimsoll.js"), "serve", `--profile=${profile}`,
    `--out=${server.directory}`, "--end-with-parent"])
  return server.untilReady(() => credentialsIn(readFileSync(join(server.directory, "kubeconfig"), "utf8")))
}

const freeUrls = async (...schemes: ReadonlyArray<string>): Promise<ReadonlyArray<string>> => {
  const servers = schemes.map(() => createServer().listen(0, "127.0.0.1"))
  await Promise.all(servers.map((server) => once(server, "listening")))
  const urls = servers.map((server, i) => `${schemes[i]}://127.0.0.1:${(server.address() as AddressInfo).port}`)
  await Promise.all(servers.map((server) => once(server.close(), "close")))
  return urls
}

/** As envtest starts them: etcd does not sync its writes, and the API server starts when etcd is healthy. */
export const real: Start = async (server) => {
  const write = (name: string, content: string): string => {
    writeFileSync(join(server.directory, name), content, { mode: 0o600 })
    return join(server.directory, name)
  }
  const [url = "", etcd, peer] = await freeUrls("https", "http", "http")
  const [{ cert, key }, token] = [await certify({ name: "api", hosts: ["127.0.0.1"] }), randomUUID()]
  const accountKey = write("accounts.key",
    generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" }).toString())
  server.spawn("etcd", [`--data-dir=${join(server.directory, "etcd")}`, `--listen-client-urls=${etcd}`,
    `--advertise-client-urls=${etcd}`, `--listen-peer-urls=${peer}`, "--unsafe-no-fsync"])
  const isHealthy = (): Promise<boolean> => fetch(`${etcd}/health`).then(({ ok }) => ok, () => false)
  for (let waited_ms = 0; waited_ms < start_max_ms && !await isHealthy(); waited_ms += 10) await sleep(10)
  server.spawn("kube-apiserver", ["--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
    `--secure-port=${new URL(url).port}`, "--endpoint-reconciler-type=none", "--authorization-mode=RBAC",
    "--service-cluster-ip-range=10.0.0.0/24", "--disable-admission-plugins=ServiceAccount", `--etcd-servers=${etcd}`,
    `--tls-cert-file=${write("api.crt", cert)}`, `--tls-private-key-file=${write("api.key", key)}`,
    `--token-auth-file=${write("tokens.csv", `${token},admin,1,system:masters\n`)}`, "--service-account-issuer=bench",
    `--service-account-key-file=${accountKey}`, `--service-account-signing-key-file=${accountKey}`])
  await server.untilReady(() => ({ url, certificate: cert, token }))
}

export const withServer = async <T>(start: Start, use: (server: Server) => Promise<T> | T): Promise<T> => {
  const server = new Server()
  try {
    await start(server)
    return await use(server)
  } finally {
    await server.stop()
  }
}
