/**
 * A Linux network namespace for users' programs. It has only a loopback interface, so a program and its descendants
 * reach nothing but the listeners that Plimsoll puts there.
 *
 * A small Node process holds the namespace until Plimsoll ends. It creates sockets there, and passes them to Plimsoll.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { Agent } from "node:https"
import type { Server, Socket } from "node:net"
import { connect as connectTls, type ConnectionOptions } from "node:tls"
import { childEnvironment } from "#harness/processes/environment.ts"
import { BadInput } from "#harness/files/bad-input.ts"

/** A connection is paused, because it may wait for its turn to be passed, and the server may speak first. */
const holderScript = `
const net = require("node:net")
process.on("disconnect", () => process.exit())
process.on("message", ({ id, port }) => {
  const pass = (handle) => process.send({ id }, handle, () => port === undefined && handle.close())
  const handle = port === undefined
    ? net.createServer().listen(0, "127.0.0.1", () => pass(handle))
    : net.connect(port, "127.0.0.1", () => pass(handle)).pause()
  handle.on("error", ({ message }) => process.send({ id, error: message }))
})
process.send({ id: 0 })`

interface Reply {
  readonly id: number
  readonly error?: string
}

/** What a machine needs for a namespace. It ends a message that says that this machine gave none. */
const onLinux =
  "It needs util-linux 2.36 or newer, iproute2, and unprivileged user namespaces. A container may forbid those, " +
  "and so does Ubuntu since 24.04 unless the sysctl kernel.apparmor_restrict_unprivileged_userns is 0"

export const namespaceRequirements: string =
  process.platform === "linux" ? onLinux : "It needs Linux, such as a virtual machine"

export class PrivateNetwork {
  /** Connects to the webhooks that a program serves. */
  readonly webhookAgent: Agent = new Agent()
  readonly #holder: ChildProcess
  readonly #hasUserNamespace: boolean
  readonly #waiting = new Map<number, (reply: Reply, handle: unknown) => void>()
  #lastId = 0

  constructor(holder: ChildProcess, hasUserNamespace: boolean) {
    this.#holder = holder
    this.#hasUserNamespace = hasUserNamespace
    holder.on("message", (reply: Reply, handle) => this.#waiting.get(reply.id)?.(reply, handle))
    holder.on("disconnect", () => {
      for (const [id, receive] of this.#waiting) receive({ id, error: "the private network has ended" }, undefined)
    })
    this.webhookAgent.createConnection = (options, done) => {
      this.connect(Number(options.port)).then(
        (socket) => done!(null, connectTls({ ...(options as ConnectionOptions), socket })),
        (error: Error) => done!(error, undefined!)
      )
      return undefined
    }
  }

  /** The words before a command that run it in the namespace, with the same process id, user and environment. */
  get launcher(): ReadonlyArray<string> {
    const user = this.#hasUserNamespace ? ["--user", "--preserve-credentials"] : []
    return ["nsenter", `--target=${this.#holder.pid}`, "--net", ...user, "--"]
  }

  /** A listener on a free loopback port of the namespace. */
  listen(): Promise<Server> {
    return this.#ask<Server>(undefined)
  }

  /** A connection to a loopback port of the namespace. */
  connect(port: number): Promise<Socket> {
    return this.#ask<Socket>(port)
  }

  /** Asks for a connection to the port, or without a port for a listener. */
  #ask<Handle>(port: number | undefined): Promise<Handle> {
    const id = ++this.#lastId
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ error }, handle) => {
        this.#waiting.delete(id)
        if (this.#waiting.size === 0) this.#holder.channel?.unref()
        if (error === undefined) resolve(handle as Handle)
        else reject(new Error(error))
      })
      this.#holder.channel?.ref()
      this.#holder.send(
        { id, port },
        (error) => error && this.#waiting.get(id)?.({ id, error: error.message }, undefined)
      )
    })
  }
}

/** The namespace, or the reason why this machine gives none. */
export type OpenedNetwork = { readonly network: PrivateNetwork } | { readonly whyNot: string }

/** It also tries nsenter, so that a machine without it is noticed before a program starts. */
const setUp = 'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && nsenter --version >/dev/null && exec "$@"'

const openWith = async (hasUserNamespace: boolean): Promise<OpenedNetwork> => {
  const user = hasUserNamespace ? ["--map-current-user", "--keep-caps"] : []
  const args = [...user, "--net", "/bin/sh", "-c", setUp, "private-network", process.execPath, "--eval", holderScript]
  const env = { ...childEnvironment(), NODE_OPTIONS: "" }
  const holder = spawn("unshare", args, { detached: true, env, stdio: ["ignore", "ignore", "pipe", "ipc"] })
  let errors = ""
  holder.stderr!.on("data", (chunk: Buffer) => (errors += chunk.toString()))
  try {
    await Promise.race([once(holder, "message"), once(holder, "close")])
  } catch {
    return { whyNot: "unshare is not installed" }
  }
  if (!holder.connected) return { whyNot: errors.trim() || "unshare failed" }
  holder.stderr!.destroy()
  const network = new PrivateNetwork(holder, hasUserNamespace)
  holder.unref()
  holder.channel!.unref()
  return { network }
}

const open = async (): Promise<OpenedNetwork> => {
  if (process.platform !== "linux") return { whyNot: "only Linux has network namespaces" }
  // Root keeps its access to other users' files only outside a user namespace.
  const asRoot = process.geteuid?.() === 0 ? await openWith(false) : undefined
  if (asRoot !== undefined && "network" in asRoot) return asRoot
  return openWith(true)
}

let opened: Promise<OpenedNetwork> | undefined

/** All programs that this process starts share one namespace. */
export const privateNetwork = (): Promise<OpenedNetwork> => (opened ??= open())

/** The network of a program under test: the private one, or undefined with --host-network. Rejects with BadInput. */
export const programNetwork = async (flags: { readonly hostNetwork: boolean }): Promise<PrivateNetwork | undefined> => {
  if (flags.hostNetwork) return undefined
  const result = await privateNetwork()
  if ("network" in result) return result.network
  throw new BadInput({
    message:
      "only a network namespace keeps the program from the host's network, and this machine gave none: " +
      `${result.whyNot}\n${namespaceRequirements}.\nPass --host-network to run the program with the host's network`
  })
}
