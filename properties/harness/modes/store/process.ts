/** The process of a store, on ports and a directory of its own. */
import { randomInt } from "node:crypto"
import { once } from "node:events"
import { connect, createServer, type Socket } from "node:net"
import { createInterface } from "node:readline"
import { setTimeout as sleep } from "node:timers/promises"
import { Effect, Exit, Scope } from "effect"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Child, childProcess, describeExit } from "#harness/processes/child.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import { temporaryFile } from "#harness/processes/temporary-directory.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import type { PrivateNetwork } from "#harness/external/private-network.ts"

export const loopback = "127.0.0.1"

const logLines_max = 5_000
const portAttempts_max = 100

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().on("error", () => resolve(false))
    server.listen(port, loopback, () => server.close(() => resolve(true)))
  })

/** The system gives no port of this range to other programs by itself, so the port stays free during a restart. */
const freePort = async (taken: ReadonlyArray<string>): Promise<string> => {
  for (let attempt = 0; attempt < portAttempts_max; attempt++) {
    const port = randomInt(20_000, 30_000)
    if (!taken.includes(String(port)) && (await isFree(port))) return String(port)
  }
  throw new BadInput({ message: `cannot listen on any port of ${loopback}` })
}

export interface Launch {
  readonly command: ReadonlyArray<string>
  readonly port: number
  /** Undefined for the host's network. */
  readonly network: PrivateNetwork | undefined
}

/** Rejects if nothing listens on the store's port. */
export const connectTo = async ({ network, port }: Launch): Promise<Socket> => {
  if (network !== undefined) return network.connect(port)
  const socket = connect(port, loopback)
  await once(socket, "connect")
  return socket
}

/** Fills in {data}, {port}, {port2} and so on. */
export const launchOf = async (
  template: ReadonlyArray<string>,
  directory: string,
  network: PrivateNetwork | undefined
): Promise<Launch> => {
  const values = new Map([["{data}", directory]])
  for (const name of new Set(template.join(" ").match(/\{port\d*\}/g))) {
    values.set(name, await freePort([...values.values()]))
  }
  const command = template.map((word) => word.replaceAll(/\{\w+\}/g, (name) => values.get(name) ?? name))
  return { command, network, port: Number(values.get("{port}")) }
}

export class StoreProcess {
  /** The end of the output of all its starts. */
  readonly log: Array<string> = []
  readonly excerpt: LogExcerpt = new LogExcerpt()
  readonly #launch: Launch
  readonly #onExit: (how: string) => void
  #running: { readonly child: Child; readonly scope: Scope.Closeable } | undefined

  /** `onExit` is called if the process ends by itself. */
  constructor(launch: Launch, onExit: (how: string) => void) {
    this.#launch = launch
    this.#onExit = onExit
  }

  /** Throws BadInput. */
  async start(): Promise<void> {
    await this.#awaitFreePort()
    const scope = Scope.makeUnsafe()
    const { command, network } = this.#launch
    const starting = Effect.flatMap(temporaryFile("kubeconfig", ""), (kubeconfig) =>
      childProcess({
        command,
        launcher: network?.launcher,
        variables: withPrivateHome(kubeconfig),
        stdio: ["ignore", "pipe", "pipe"],
        isGroup: true
      })
    )
    const child = await Effect.runPromise(Scope.provide(starting, scope))
    this.#running = { child, scope }
    for (const input of [child.process.stdout!, child.process.stderr!]) {
      createInterface({ input }).on("line", (line) => this.#onLine(line))
    }
    child.process.once("exit", () => child.signal("SIGKILL"))
    child.process.once("close", (code, signal) => {
      if (this.#running?.child === child) this.#onExit(describeExit({ code, signal }))
    })
  }

  setPaused(isPaused: boolean): void {
    this.#running?.child.signal(isPaused ? "SIGSTOP" : "SIGCONT")
  }

  async kill(): Promise<void> {
    if (this.#running === undefined) return
    const { child, scope } = this.#running
    this.#running = undefined
    await Effect.runPromise(Scope.close(scope, Exit.void))
    // A descendant that has left the process group would keep these open.
    child.process.stdout!.destroy()
    child.process.stderr!.destroy()
  }

  /** A listener that is there before the start is not this store. A killed descendant may need a moment to end. */
  async #awaitFreePort(): Promise<void> {
    const { port } = this.#launch
    for (let attempt = 0; attempt < portAttempts_max; attempt++) {
      const socket = await connectTo(this.#launch).catch(() => undefined)
      if (socket === undefined) return
      socket.destroy()
      await sleep(100)
    }
    throw new BadInput({
      message: `port ${port} is in use although the store was killed; its command must start no daemon or container`
    })
  }

  #onLine(line: string): void {
    this.excerpt.add(line)
    if (this.log.push(line) > logLines_max) this.log.shift()
  }
}
