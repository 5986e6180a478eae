/** A user's command as a process that Plimsoll owns. It and its children end whenever Plimsoll does. */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { createInterface } from "node:readline"
import { BadInput, describeFileError } from "#properties/harness/read/files/bad-input.ts"

export interface ChildOptions {
  readonly command: ReadonlyArray<string>
  readonly kubeconfig: string
  /** Receives each line of the standard output and the standard error. */
  readonly onLine: (text: string) => void
  /** Called unless `kill` ended the process. `how` is "with code 1" or "by SIGSEGV". */
  readonly onExit: (how: string) => void
}

export class Child {
  readonly #process: ChildProcess
  readonly #exited: Promise<unknown>
  #isKilled = false
  #isGone = false

  constructor(child: ChildProcess, { onExit, onLine }: ChildOptions) {
    this.#process = child
    // This shell kills the process group when its input is closed, which also happens if Plimsoll is killed.
    const guard = spawn("/bin/sh", ["-c", `read -r _; kill -s KILL -- -${child.pid} 2>/dev/null`],
      { detached: true, stdio: ["pipe", "ignore", "ignore"] })
    for (const input of [child.stdout!, child.stderr!]) createInterface({ input }).on("line", onLine)
    child.on("exit", () => {
      this.signal("SIGKILL")
      this.#isGone = true
      guard.kill("SIGKILL")
    })
    // The last lines, which often say why it ended, come before "close".
    child.on("close", (code, signal) => this.#isKilled || onExit(code === null ? `by ${signal}` : `with code ${code}`))
    this.#exited = once(child, "exit")
  }

  /** "{kubeconfig}" in an argument stands for that path, for a program that ignores KUBECONFIG. Throws BadInput. */
  static async start(options: ChildOptions): Promise<Child> {
    const [program, ...words] = options.command.map((word) => word.replaceAll("{kubeconfig}", options.kubeconfig))
    // With these variables a client would use the cluster in which Plimsoll itself runs.
    const { KUBERNETES_SERVICE_HOST: _host, KUBERNETES_SERVICE_PORT: _port, ...env } = process.env
    try {
      const child = spawn(program!, words,
        { detached: true, stdio: ["ignore", "pipe", "pipe"], env: { ...env, KUBECONFIG: options.kubeconfig } })
      await once(child, "spawn")
      return new Child(child, options)
    } catch (error) {
      throw new BadInput({ message: `cannot run ${program}: ${describeFileError(error)}` })
    }
  }

  /** Signals the whole process group. */
  signal(signal: NodeJS.Signals): void {
    try {
      if (!this.#isGone) process.kill(-this.#process.pid!, signal)
    } catch { /* The group has no process left. */ }
  }

  async kill(): Promise<void> {
    this.#isKilled = true
    this.signal("SIGKILL")
    await this.#exited
  }
}
