/** The surroundings of the processes of one run on virtual time: their clock, their seeds and their network. */
import { setMaxListeners } from "node:events"
import { createHash } from "node:crypto"
import { dirname, join } from "node:path"
import type { Duplex } from "node:stream"
import { Effect, type Scope } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import { MemoryServer } from "#impl/http/memory-server.ts"
import type { SimulatedHost } from "#impl/http/simulated-host.ts"
import { epoch_ms } from "#model/limits.ts"
import { childProcess } from "#harness/processes/child.ts"
import { temporaryFile } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { VirtualClock } from "#harness/external/virtual-time/clock.ts"
import { LogFile } from "#harness/external/virtual-time/log-file.ts"
import { type PendingTimer, type ProcessOptions, VirtualProcess } from "#harness/external/virtual-time/process.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import { privateNetwork } from "#harness/external/private-network.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

export interface SimulationOptions {
  readonly seed: number
  readonly rbac: boolean
  /** True if the clock shows the time of day, and follows the host's. */
  readonly isPaced?: boolean
  /** The CPU time that a process may use in one turn, and the time for which it may block. */
  readonly turn_max_ms: number
  /** Ends the turns, even one that is open. */
  readonly signal: AbortSignal
  /** Receives Stalled, or a defect. */
  readonly onFailure: (error: unknown) => void
}

export interface Launch extends Pick<ProcessOptions, "onExit" | "onLine"> {
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  /** Those that virtual time needs take precedence, apart from the host name. */
  readonly variables?: Readonly<Record<string, string>>
  /** Gets this process's requests. */
  readonly backend: Backend
  /** True of a server that the program under test calls. Its timers, ports and coverage are not that program's. */
  readonly isPeer?: boolean
  /** Otherwise only the end of a very long output of one turn is kept. */
  readonly keepsAllOutput?: boolean
}

export interface Start extends Omit<ProcessOptions, "clock" | "log" | "turn_max_ms">, Pick<Launch, "command"> {
  readonly launcher?: ReadonlyArray<string> | undefined
  /** An undefined value removes an inherited variable. */
  readonly variables?: NodeJS.ProcessEnv | undefined
  /** Decides the process's seed. */
  readonly identity: Buffer
  /** An unused path. The file is removed at once. */
  readonly logPath: string
  readonly kubeconfig?: string
  /** The working directory. */
  readonly directory?: string
  readonly keepsAllOutput?: boolean
}

/** Neighbouring seeds start at different minutes and seconds, so that two runs do not agree on a time by chance. */
const startOf = (seed: number): number => epoch_ms + (1 + (Math.abs(seed) % 1_000)) * 61_000

/** Removes what the host decides: the pid in klog's header, addresses in memory, and temporary paths. */
const withoutHostDetails = (line: string): string =>
  line
    .replace(/\b([IWEF]\d{4} [\d:.]{15}) +\d+ /, "$1       1 ")
    .replace(/\b0x[0-9a-f]{9,12}\b|\b0x[0-9a-f]+(?=\?)/g, "0x…")
    .replace(/(\/plimsoll-[a-z]+)-\w{6}\//g, "$1/")

const proxyVariables = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()])

/**
 * No proxy exists in the simulation. Many operators copy these variables into their children, so NO_PROXY is set only
 * if the program's own variables name a proxy.
 */
export const withoutProxies = (own: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
  ...Object.fromEntries([...proxyVariables, "NO_PROXY", "no_proxy"].map((name) => [name, undefined])),
  ...(proxyVariables.some((name) => own[name]) && { NO_PROXY: "*" })
})

export class Simulation implements SimulatedHost {
  readonly clock: VirtualClock
  readonly server: MemoryServer
  /** What exists beside the API server and the processes' own listeners. */
  outside: Network | undefined
  /** How far the processes' wall clocks are ahead of the cluster's. */
  skew_ms = 0
  readonly #options: SimulationOptions
  readonly #processes = new Set<VirtualProcess>()
  #draws = 0
  #starts = 0

  constructor(options: SimulationOptions) {
    this.#options = options
    this.clock = new VirtualClock(options.isPaced ? Date.now() : startOf(options.seed), options.onFailure)
    if (options.isPaced) this.clock.pace()
    this.server = new MemoryServer(this, options.rbac)
  }

  randomBytes(length: number): Buffer {
    return this.#bytesFor(`server ${this.#draws++}`, length)
  }

  after(delay_ms: number, callback: () => void): () => void {
    return this.clock.after(delay_ms, () => this.clock.defer(callback))
  }

  /** Prefers a replica that is not paused, as a Service prefers a ready pod. */
  connect(port: number): Duplex | undefined {
    const listening = [...this.#processes].filter(({ sockets }) => sockets.ports.has(port))
    return (listening.find(({ isPaused }) => !isPaused) ?? listening[0])?.sockets.connect(port)
  }

  /** The timers that may start a reconcile, the earliest first. */
  timers(): Promise<ReadonlyArray<PendingTimer>> {
    return this.clock.onHost(async () => {
      const timers: Array<PendingTimer> = []
      for (const running of this.#processes) if (!running.isPaused) timers.push(...(await running.timers()))
      return timers.filter(({ purpose }) => purpose !== "routine").sort((a, b) => a.due_ms - b.due_ms)
    })
  }

  /** What each running process has covered, if it was built with -cover. */
  coverage(): Promise<ReadonlyArray<Uint8Array>> {
    return this.clock.onHost(async () => {
      const all: Array<Uint8Array | undefined> = []
      for (const running of this.#processes) if (!running.isPaused) all.push(await running.coverage())
      return all.filter((covered) => covered !== undefined)
    })
  }

  advanceTimers(by_ms: number): void {
    for (const running of this.#processes) running.advanceTimers(by_ms)
  }

  /**
   * Each start has its own seed and host name. The private network, where the machine gives one, keeps child processes
   * and cgo from the host's network. Run the effect, and close its scope, inside `clock.onHost`.
   */
  launch({
    backend,
    command,
    isPeer = false,
    keepsAllOutput = false,
    kubeconfig,
    onExit,
    onLine,
    variables: given
  }: Launch): Effect.Effect<VirtualProcess, BadInput, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      const identity = this.identityOf(String(this.#starts++))
      const opened = yield* Effect.promise(privateNetwork)
      const started = yield* this.start({
        command,
        launcher: "network" in opened ? opened.network.launcher : undefined,
        identity,
        kubeconfig,
        keepsAllOutput,
        logPath: join(dirname(kubeconfig), `log-${process.pid}`),
        variables: {
          PLIMSOLL_HOSTNAME: `controller-${identity.toString("hex")}`,
          ...withPrivateHome(kubeconfig, given)
        },
        network: this.#networkFor(backend, isPeer),
        unix_ms: () => this.clock.unix_ms() + (isPeer ? 0 : this.skew_ms),
        onExit,
        onLine
      })
      if (!isPeer) this.#processes.add(started)
      yield* Effect.addFinalizer(() => Effect.sync(() => this.#processes.delete(started)))
      return started
    })
  }

  identityOf(start: string): Buffer {
    return this.#bytesFor(`process ${start}`, 6)
  }

  /** Starts a process with the surroundings that the caller gives it. Nothing else may run meanwhile. */
  start(options: Start): Effect.Effect<VirtualProcess, BadInput, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      const { signal, turn_max_ms } = this.#options
      const { identity, keepsAllOutput, logPath, onLine, unix_ms } = options
      const variables = {
        ...withoutProxies(options.variables),
        ...options.variables,
        PLIMSOLL_CLOCK: String(unix_ms()),
        PLIMSOLL_SEED: String(identity.readUIntLE(0, identity.length)),
        TZ: "UTC",
        GOMAXPROCS: "1",
        GOGC: "off",
        GOMEMLIMIT: "2GiB",
        // The memory profiler samples by the host's timing. A sample can grow a stack, which shifts later addresses,
        // and with them the order of maps whose keys are pointers.
        GODEBUG: [options.variables?.GODEBUG ?? process.env.GODEBUG, "memprofilerate=0"].filter(Boolean).join(",")
      }
      const log = new LogFile(logPath, keepsAllOutput)
      yield* Effect.addFinalizer(() => Effect.sync(() => log.close()))
      const stdio = ["ignore" as const, log.descriptor, log.descriptor, "pipe" as const]
      const child = yield* childProcess({ ...options, variables, stdio, isGroup: true })
      const started = new VirtualProcess(child, {
        ...options,
        clock: this.clock,
        log,
        turn_max_ms,
        onLine: (text) => onLine(withoutHostDetails(text))
      })
      const close = (): void => {
        signal.removeEventListener("abort", close)
        started.close()
      }
      // Each process of a cluster waits for the same signal, and Node warns about more than ten listeners.
      setMaxListeners(0, signal)
      signal.addEventListener("abort", close)
      if (signal.aborted) close()
      yield* Effect.addFinalizer(() => Effect.sync(close))
      return started
    })
  }

  #bytesFor(purpose: string, outputLength: number): Buffer {
    return createHash("shake256", { outputLength }).update(`${this.#options.seed} ${purpose}`).digest()
  }

  #networkFor(backend: Backend, isPeer: boolean): Network {
    const accept = this.server.acceptorFor(backend)
    const outside = (): Network | undefined => (isPeer ? undefined : this.outside)
    return {
      resolve: (name) => (/^localhost\.?$/i.test(name) ? "127.0.0.1" : outside()?.resolve(name)),
      serverAt: (address) => (`https://${address}` === this.server.url ? { accept } : outside()?.serverAt(address))
    }
  }
}

export interface OpenSimulation {
  readonly simulation: Simulation
  /** The path of the file. */
  readonly kubeconfig: string
}

export const openSimulation = (options: SimulationOptions): Effect.Effect<OpenSimulation, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const simulation = new Simulation(options)
    yield* Effect.addFinalizer(() => Effect.promise(() => simulation.clock.stop()))
    return { simulation, kubeconfig: yield* temporaryFile("kubeconfig", kubeconfigOf(simulation.server)) }
  })
