/** Runs the command that replaces a component, injects its faults, and restarts it as a service manager would. */
import type { ProcessFault } from "#properties/harness/generators/component-runs.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { Child } from "#properties/harness/serve/child.ts"
import type { LiveCluster } from "#properties/harness/serve/live-cluster.ts"

const restartDelay_ms = 1_000 // ASSUMED
const quotedLines = 8
/** The trace is no place for the log of a process that writes without end. */
const logLines_max = 20_000
const stopped = "SIGSTOP"

export interface ProcessOptions {
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  readonly faults: ReadonlyArray<ProcessFault>
  /** True once a fault or a stall may have cost the process its Lease, after which a leader exits by design. */
  readonly mayExit: () => boolean
}

export class ComponentProcess {
  /** The faults that have been injected. */
  injected = 0
  readonly #cluster: LiveCluster
  readonly #options: ProcessOptions
  #child: Child | undefined
  #startAt_ms = 0
  #resumeAt_ms = Infinity
  #lines = 0
  #lastLines: Array<string> = []
  #panic: string | undefined
  #failure: BadInput | undefined

  constructor(cluster: LiveCluster, options: ProcessOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Does what is due by the cluster's clock. Throws BadInput if the command does not start. */
  async poll(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    const [now_ms, fault] = [this.#cluster.elapsed_ms, this.#options.faults[this.injected]]
    if (now_ms >= this.#resumeAt_ms) {
      this.#resumeAt_ms = Infinity
      this.#child?.signal("SIGCONT")
      this.#cluster.note({ type: "operator.continued", cause: stopped })
    } else if (this.#child === undefined) {
      if (now_ms >= this.#startAt_ms) await this.#start()
    } else if (fault !== undefined && now_ms >= fault.at_ms && this.#resumeAt_ms === Infinity) await this.#inject(fault)
  }

  async kill(): Promise<void> {
    const child = this.#child
    this.#child = undefined
    await child?.kill()
  }

  /** The error for a process that does not do a component's work, with the end of its log. */
  failure(what: string): BadInput {
    const log = this.#lastLines.map((line) => `\n  ${line.slice(0, 300)}`).join("")
    const hint = this.#options.command.some((word) => word.includes("{kubeconfig}")) ? ""
      : "; if it ignores KUBECONFIG, pass it {kubeconfig} as an argument"
    return new BadInput({ message: `${this.#options.command[0]} ${what}${hint}${log && `\nIts last output:${log}`}` })
  }

  async #start(): Promise<void> {
    this.#panic = undefined
    this.#cluster.note({ type: "operator.started" })
    this.#child = await Child.start(
      { ...this.#options, onLine: (text) => this.#onLine(text), onExit: (how) => this.#onExit(how) })
  }

  async #inject({ duration_ms, type }: ProcessFault): Promise<void> {
    const until_ms = this.#cluster.elapsed_ms + duration_ms
    this.injected++
    this.#cluster.note({ type: "operator.faulted", fault: `${type} for ${duration_ms} ms` })
    if (type === "pause") {
      this.#cluster.note({ type: "operator.interrupted", cause: stopped })
      this.#resumeAt_ms = until_ms
      return this.#child!.signal("SIGSTOP")
    }
    this.#startAt_ms = until_ms
    await this.kill()
    this.#cluster.note({ type: "operator.exited", how: "by SIGKILL" })
  }

  #onLine(text: string): void {
    if (/^(panic|fatal error): /.test(text)) this.#panic ??= text
    if (this.#lastLines.push(text) > quotedLines) this.#lastLines.shift()
    if (++this.#lines <= logLines_max) this.#cluster.note({ type: "operator.logged", text })
  }

  #onExit(how: string): void {
    this.#child = undefined
    this.#startAt_ms = this.#cluster.elapsed_ms + restartDelay_ms
    this.#cluster.note({ type: "operator.exited", how })
    if (this.#cluster.requests === 0) this.#failure = this.failure(`exited ${how} before its first request`)
    else if (this.#panic !== undefined || !this.#options.mayExit()) {
      this.#cluster.note({ type: "operator.violated", id: "operator.keeps-running",
        message: `${this.#options.command[0]} exited ${how}: ${this.#panic ?? this.#lastLines.at(-1) ?? "no output"}` })
    }
  }
}
