/** Runs a user's command against a live cluster, one process at a time, and records its life in the trace. */
import { createInterface } from "node:readline"
import { Effect, Exit, Scope } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import type { Relay } from "#model/events/replaceable.ts"
import { type Child, childProcess, describeExit } from "#harness/processes/child.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import type { PrivateNetwork } from "#harness/external/private-network.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { withCluster } from "#harness/external/server/placeholders.ts"

/** How a process is started. */
export interface Invocation {
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  readonly variables?: Readonly<Record<string, string>>
}

export interface SupervisorOptions {
  /** Closing this scope kills the process and its descendants, and prevents further starts. */
  readonly scope: Scope.Scope
  readonly cluster: LiveCluster
  /** Gets the requests of a process on virtual time. Default: the cluster. */
  readonly backend?: Backend
  /** In real time, the process runs in this network. Default: the host's. */
  readonly network?: PrivateNetwork | undefined
  /** See `Launch`. */
  readonly isPeer?: boolean | undefined
  /** Names the process in the trace's events. */
  readonly relay?: Relay
  /** It may have the placeholders of `withCluster`, for a program that ignores KUBECONFIG. */
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  /** Replaces `command` and `kubeconfig`, and is called for each start. */
  readonly invocation?: (() => Invocation) | undefined
  /** Receives each line of the standard output and the standard error. */
  readonly onLine?: (text: string) => void
  /** The process ended by itself. `how` is "with code 1" or "by SIGSEGV". */
  readonly onExit: (how: string) => void
}

/** These limit the trace of a process that writes without end. */
const tracedLines_max = 20_000
const tracedCharacters_max = 2_000

interface Launched {
  /** Present in real time. */
  readonly pid?: number | undefined
  readonly setPaused: (isPaused: boolean) => void
  /** Present on virtual time. Call it inside `clock.onHost`. */
  readonly coverage?: () => Promise<Uint8Array | undefined>
}

interface Incarnation {
  readonly scope: Scope.Closeable
  /** Absent while the process starts. */
  launched?: Launched
}

export class Supervisor {
  readonly #excerpt = new LogExcerpt()
  readonly #options: SupervisorOptions
  #current: Incarnation | undefined
  #lines = 0

  constructor(options: SupervisorOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#current !== undefined
  }

  get pid(): number | undefined {
    return this.#current?.launched?.pid
  }

  get #named(): { readonly relay?: Relay } {
    const { relay } = this.#options
    return relay === undefined ? {} : { relay }
  }

  /** The end of the command's output, or the beginning of its panic. */
  get lastLines(): ReadonlyArray<string> {
    return this.#excerpt.lines
  }

  /** Does nothing if a process runs. Throws BadInput. */
  async start(): Promise<void> {
    const { cluster, scope } = this.#options
    if (this.isRunning || scope.state._tag === "Closed") return
    const incarnation: Incarnation = { scope: Scope.forkUnsafe(scope) }
    this.#current = incarnation
    this.#excerpt.processStarts()
    cluster.note({ type: "operator.started", ...this.#named })
    const launched = Scope.provide(this.#launch(), incarnation.scope)
    incarnation.launched = await cluster.clock.onHost(() => Effect.runPromise(launched))
  }

  setPaused(isPaused: boolean): void {
    this.#current?.launched?.setPaused(isPaused)
  }

  /** A byte for each block, which is 1 if the running process has run it. This gives the process a turn. */
  async coverage(): Promise<Uint8Array | undefined> {
    const read = this.#current?.launched?.coverage
    return read && this.#options.cluster.clock.onHost(read)
  }

  /** Kills the process if one runs. `onExit` is not called. */
  async kill(): Promise<void> {
    if (!this.isRunning) return
    await this.#release()
    this.#options.cluster.note({ type: "operator.exited", how: "by SIGKILL", ...this.#named })
  }

  async #release(): Promise<void> {
    const { scope } = this.#current!
    this.#current = undefined
    await this.#options.cluster.clock.onHost(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  }

  #launch(): Effect.Effect<Launched, BadInput, Scope.Scope> {
    const { cluster, backend = cluster, isPeer = false, network } = this.#options
    const invocation: Invocation = this.#options.invocation?.() ?? this.#options
    const { kubeconfig, variables = {} } = invocation
    const command = withCluster(invocation.command, kubeconfig)
    if (cluster.host === undefined) {
      return childProcess({
        command,
        launcher: network?.launcher,
        kubeconfig,
        variables: withPrivateHome(kubeconfig, variables),
        stdio: ["ignore", "pipe", "pipe"],
        isGroup: true
      }).pipe(
        Effect.tap((child) => Effect.forkScoped(this.#follow(child), { startImmediately: true })),
        Effect.map((child) => ({
          pid: child.process.pid,
          setPaused: (isPaused) => child.signal(isPaused ? "SIGSTOP" : "SIGCONT")
        }))
      )
    }
    const onLine = (text: string): void => this.#onLine(text)
    const onExit = (how: string): void => this.#onExit(how)
    return Effect.map(
      cluster.host.launch({ command, kubeconfig, variables, backend, isPeer, onLine, onExit }),
      (started) => ({
        setPaused: (isPaused) => void (started.isPaused = isPaused),
        coverage: () => started.coverage()
      })
    )
  }

  /** Reports the output and the exit. The last lines, which often give the cause, come before `closed`. */
  #follow(child: Child): Effect.Effect<void> {
    for (const input of [child.process.stdout!, child.process.stderr!]) {
      createInterface({ input }).on("line", (text) => this.#onLine(text))
    }
    const killDescendants = Effect.sync(() => child.signal("SIGKILL"))
    return child.exited.pipe(
      Effect.andThen(killDescendants),
      Effect.andThen(child.closed),
      Effect.map((status) => this.#onExit(describeExit(status)))
    )
  }

  #onLine(text: string): void {
    this.#excerpt.add(knownSecrets.mask(text))
    this.#lines++
    if (this.#lines <= tracedLines_max) {
      this.#options.cluster.note({ type: "operator.logged", text: text.slice(0, tracedCharacters_max), ...this.#named })
    }
    this.#options.onLine?.(knownSecrets.mask(text))
  }

  #onExit(how: string): void {
    void this.#release()
    this.#options.cluster.note({ type: "operator.exited", how, ...this.#named })
    this.#options.onExit(how)
  }
}
