/**
 * Runs a real node agent on every worker, each process in isolation and on virtual time. A process has its machine's
 * clocks, and is started, paused and killed with its relay (run/agent-relay.ts). Its root directory has the files
 * kubeconfig and machine.json, and lasts as long as the machine's disk.
 *
 * Deviates: A graceful stop of the relay kills the process. Its files survive a power loss, and writing them never
 * fails.
 */
import { mkdirSync, readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { Effect, Exit, Scope, Struct } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import type { Request } from "#impl/ports/api.ts"
import type { SimProcess } from "#impl/sim/process.ts"
import type { NodeAgent } from "#model/events/replaceable.ts"
import { isolated } from "#harness/external/adapters/isolation.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type AgentRelay, exitMessage } from "#harness/run/agent-relay.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { AgentLink, linkAddress } from "#harness/external/server/agent-link.ts"
import { BlockReader } from "#harness/external/server/block-reader.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import { clocksOf } from "#harness/external/virtual-time/machines.ts"
import type { VirtualProcess } from "#harness/external/virtual-time/process.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

/** What one process can reach beside the API server and its relay. */
export interface Peers extends Pick<Network, "serverAt"> {
  /** Returns true if this message of the relay is for the peers, and not for the adapter. */
  takes(message: object): boolean
}

export interface AgentOptions {
  readonly agent: NodeAgent
  /** Closing it kills the processes. */
  readonly scope: Scope.Scope
  readonly cluster: LiveCluster
  readonly command: ReadonlyArray<string>
  /** The path of the file. */
  readonly kubeconfig: string
  /** An empty directory for the roots. */
  readonly directory: string
  /** Is called for each start. */
  readonly peers?: ((toRelay: (message: object) => void) => Peers) | undefined
  /** Receives each line of output after the name of its machine, with the values of Secrets masked. */
  readonly onOutput: ((text: string) => void) | undefined
}

/** One start of a real process. */
interface Running {
  readonly relay: AgentRelay
  readonly scope: Scope.Closeable
  readonly link: AgentLink
  readonly peers: Peers | undefined
  readonly excerpt: LogExcerpt
  /** Absent while the process starts, and after it has exited. */
  process?: VirtualProcess | undefined
}

export class AgentProcesses {
  requests = 0
  /** Of all workers together. */
  readonly blocks = new BlockReader()
  readonly #options: AgentOptions
  /** By the name of the relay's process. */
  readonly #running = new Map<string, Running>()
  #failure: BadInput | undefined

  constructor(options: AgentOptions) {
    this.#options = options
    options.cluster.relayListeners.push((name, relay, message) => {
      const running = this.#running.get(name)
      if (running?.relay === relay && running.peers?.takes(message) !== true) running.link.send(message)
    })
  }

  /** True if `follow` has something to do. */
  get isBehind(): boolean {
    return this.#failure !== undefined || this.#firstBehind() !== undefined
  }

  /** Takes one step towards the states of the relays. Throws BadInput if the command does not reach the cluster. */
  async follow(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    const name = this.#firstBehind()
    if (name === undefined) return
    const { clock } = this.#options.cluster
    const running = this.#running.get(name)
    if (running === undefined) return clock.onHost(() => this.#start(name))
    if (running.relay === this.#relayOf(name)) return void (running.process!.isPaused = !running.process!.isPaused)
    this.#running.delete(name)
    await clock.onHost(() => Effect.runPromise(Scope.close(running.scope, Exit.void)))
  }

  /** For a program with counters. Call it while the processes wait, so that their turns change nothing. */
  async readBlocks(): Promise<void> {
    const { cluster } = this.#options
    await cluster.clock.onHost(async () => {
      for (const { process } of this.#running.values()) {
        if (process?.isPaused === false) this.blocks.add(await process.coverage(), cluster.elapsed_ms)
      }
    })
  }

  #simulated(name: string): SimProcess {
    return this.#options.cluster.stage.world.processes.get(name)!
  }

  /** Undefined while the relay is down. */
  #relayOf(name: string): AgentRelay | undefined {
    return this.#options.cluster.agentRelays.get(name)
  }

  #firstBehind(): string | undefined {
    for (const [name, { process, relay }] of this.#running) {
      if (relay !== this.#relayOf(name)) return name
      if (process !== undefined && process.isPaused !== (this.#simulated(name).state === "paused")) return name
    }
    for (const name of this.#options.cluster.agentRelays.keys()) {
      if (!name.startsWith(`${this.#options.agent}/`)) continue
      if (!this.#running.has(name) && this.#simulated(name).state === "running") return name
    }
    return undefined
  }

  async #start(name: string): Promise<void> {
    const { cluster, command, directory, kubeconfig, onOutput, peers, scope } = this.#options
    const { stage } = cluster
    const { incarnation, machine } = this.#simulated(name)
    const relay = this.#relayOf(name)
    if (relay === undefined) return
    const { description } = relay
    const toRelay = (message: object): void => {
      if (relay === this.#relayOf(name)) cluster.tellRelay(name, message)
    }
    const running: Running = {
      relay,
      scope: Scope.forkUnsafe(scope),
      link: new AgentLink(toRelay),
      peers: peers?.(toRelay),
      excerpt: new LogExcerpt()
    }
    this.#running.set(name, running)
    const root = join(directory, `${machine.name}-${description.machineId}`)
    mkdirSync(root, { recursive: true })
    const files = {
      kubeconfig: readFileSync(kubeconfig, "utf8"),
      "machine.json": JSON.stringify({ ...description, relay: linkAddress })
    }
    const start = stage.simulation.start({
      ...clocksOf(stage, machine.name),
      command: isolated(command, { root, address: description.ip, files }),
      identity: stage.simulation.identityOf(`${name} ${incarnation}`),
      logPath: `${root}.log`,
      variables: { PLIMSOLL_HOSTNAME: machine.name },
      network: this.#networkFor(name, running),
      onLine: (line) => {
        const text = knownSecrets.mask(line)
        running.excerpt.add(text)
        onOutput?.(`${machine.name}: ${text}`)
      },
      onExit: (how) => {
        running.process = undefined
        this.#onExit(name, running, how)
        toRelay(exitMessage)
      }
    })
    running.process = await Effect.runPromise(Scope.provide(start, running.scope))
    // The first turn has already begun, and takes no frames.
    await running.process.turn()
  }

  #networkFor(name: string, running: Running): Network {
    const { server } = this.#options.cluster.stage.simulation
    const apiServer = { accept: server.acceptorFor(this.#backendFor(name, running)) }
    return {
      resolve: (host) => (host === "localhost" ? "127.0.0.1" : undefined),
      serverAt: (address) => {
        if (`https://${address}` === server.url) return apiServer
        return address === linkAddress ? running.link : running.peers?.serverAt(address)
      }
    }
  }

  #backendFor(name: string, { relay }: Running): Backend {
    const { cluster } = this.#options
    return {
      ...cluster.readingBackend,
      send: (_userAgent, request, onMail) => {
        if (relay !== this.#relayOf(name)) return { result: Promise.resolve({ type: "unsent" }), cancel: () => {} }
        this.requests++
        // Without a user, the API server takes the request for one of the simulated agent.
        return cluster.sendAs(name, Struct.omit(request, ["user"]) as Request, onMail)
      }
    }
  }

  #onExit(name: string, { excerpt }: Running, how: string): void {
    const { cluster, command } = this.#options
    if (this.requests === 0) {
      const log = excerpt.lines.map((line) => `\n  ${line.slice(0, 300)}`).join("")
      const message = `${basename(command[0]!)} exited ${how} before its first request`
      this.#failure = new BadInput({ message: `${message}${log && `\nIts last output:${log}`}` })
      return
    }
    const cause = excerpt.lines.at(excerpt.hasPanic ? 0 : -1) ?? "no output"
    cluster.note({
      type: "operator.violated",
      id: "operator.keeps-running",
      message: `${name} exited ${how}: ${cause}`
    })
  }
}
