/** Runs a user's command against a live cluster, one process at a time, and records its life in the trace. */
import { createInterface } from "node:readline"
import { Effect, Exit, Scope } from "effect"
import { type Child, childProcess, describeExit } from "#properties/harness/processes/child.ts"
import type { LiveCluster } from "#properties/harness/serve/live-cluster.ts"
import { knownSecrets } from "#properties/harness/secrets/known-secrets.ts"

export interface SupervisorOptions {
  /** Closing this scope kills the process and its descendants, and prevents further starts. */
  readonly scope: Scope.Scope
  readonly cluster: Pick<LiveCluster, "note">
  /** "{kubeconfig}" in an argument stands for that path, for a program that ignores KUBECONFIG. */
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  /** Receives each line of the standard output and the standard error. */
  readonly onLine?: (text: string) => void
  /** The process ended by itself. `how` is "with code 1" or "by SIGSEGV". */
  readonly onExit: (how: string) => void
}

const lastLines_max = 8
/** These limit the trace of a process that writes without end. */
const tracedLines_max = 20_000
const tracedCharacters_max = 2_000

interface Incarnation {
  readonly scope: Scope.Closeable
  /** Absent while the process starts. */
  child?: Child
}

export class Supervisor {
  /** The end of the command's output. */
  readonly lastLines: Array<string> = []
  readonly #options: SupervisorOptions
  #current: Incarnation | undefined
  #lines = 0

  constructor(options: SupervisorOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#current !== undefined
  }

  /** Does nothing if a process runs. Throws BadInput. */
  async start(): Promise<void> {
    const { cluster, kubeconfig, scope } = this.#options
    if (this.isRunning || scope.state._tag === "Closed") return
    const incarnation: Incarnation = { scope: Scope.forkUnsafe(scope) }
    this.#current = incarnation
    cluster.note({ type: "operator.started" })
    const command = this.#options.command.map((word) => word.replaceAll("{kubeconfig}", kubeconfig))
    const started = childProcess({ command, kubeconfig, stdio: ["ignore", "pipe", "pipe"], isGroup: true }).pipe(
      Effect.tap((child) => Effect.forkScoped(this.#follow(child), { startImmediately: true })),
      Scope.provide(incarnation.scope)
    )
    incarnation.child = await Effect.runPromise(started)
  }

  /** Signals the whole process group. */
  signal(name: NodeJS.Signals): void {
    this.#current?.child?.signal(name)
  }

  /** Kills the process if one runs. `onExit` is not called. */
  async kill(): Promise<void> {
    if (!this.isRunning) return
    await this.#release()
    this.#options.cluster.note({ type: "operator.exited", how: "by SIGKILL" })
  }

  async #release(): Promise<void> {
    const { scope } = this.#current!
    this.#current = undefined
    await Effect.runPromise(Scope.close(scope, Exit.void))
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
    this.lastLines.push(knownSecrets.mask(text))
    if (this.lastLines.length > lastLines_max) this.lastLines.shift()
    this.#lines++
    if (this.#lines <= tracedLines_max) {
      this.#options.cluster.note({ type: "operator.logged", text: text.slice(0, tracedCharacters_max) })
    }
    this.#options.onLine?.(knownSecrets.mask(text))
  }

  #onExit(how: string): void {
    void this.#release()
    this.#options.cluster.note({ type: "operator.exited", how })
    this.#options.onExit(how)
  }
}
