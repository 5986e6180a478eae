/** Runs a program that prints a credential as JSON. The program shares stderr, so that its prompts are visible. */
import { spawn } from "node:child_process"
import { describeError, CannotRecord, codeOf } from "#harness/modes/judge/record/errors.ts"
import type { Host, Variables } from "#harness/modes/judge/record/kubeconfig.ts"
import type { ClientCertificate } from "#harness/modes/judge/record/transport.ts"

export interface Credential {
  readonly authorization?: string | undefined
  readonly certificate?: ClientCertificate | undefined
  /** In milliseconds since 1970; undefined if the credential is valid until the server rejects it. */
  readonly expires_ms?: number | undefined
}

/** What obtaining a credential may use. */
export interface Session {
  readonly host: Host
  readonly now: () => number
  /** Aborts when the recording ends. */
  readonly stop: AbortSignal
  /** The time limit for obtaining one credential. */
  readonly timeout_ms: number
  readonly warn: (message: string) => void
}

export interface Program {
  readonly command: string
  /** Undefined means that `command` is a line for the shell. */
  readonly args?: ReadonlyArray<string>
  readonly env?: Variables
  readonly readsStdin?: boolean
  readonly installHint?: string
}

const output_max = 1 << 20

/** Resolves to the parsed output. No error quotes the output, which may contain the credential. */
export const runPlugin = (program: Program, { host, stop, timeout_ms }: Session) =>
  new Promise<unknown>((resolve, reject) => {
    stop.throwIfAborted()
    const { args, command, installHint = "" } = program
    const child = spawn(command, args ?? [], {
      env: { ...host.env, ...program.env }, shell: args === undefined,
      stdio: [program.readsStdin === true ? "inherit" : "ignore", "pipe", "inherit"]
    })
    const release = (): void => {
      clearTimeout(timer)
      stop.removeEventListener("abort", interrupt)
    }
    const fail = (problem: string): void => {
      release()
      // Without a pid the program never started, and there is no process to signal.
      if (child.pid !== undefined) child.kill("SIGKILL")
      child.stdout.destroy()
      reject(new CannotRecord(`the credential plugin ${command} ${problem}`))
    }
    const interrupt = (): void => fail("was still running when the recording was stopped")
    const timer = setTimeout(() => fail(`did not finish within ${timeout_ms / 1_000} s (--credential-timeout)`),
      timeout_ms)
    stop.addEventListener("abort", interrupt)

    let output = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output += text
      if (output.length > output_max) fail("printed more than 1 MB")
    })
    child.on("error", (error) => fail(codeOf(error) !== "ENOENT" ? `cannot be started: ${describeError(error)}`
      : `was not found${installHint === "" ? "" : `. ${installHint.replace(/\s+/g, " ").trim()}`}`))
    child.on("close", (code, signal) => {
      if (code !== 0) return fail(code === null ? `was killed by ${signal}` : `failed with exit code ${code}`)
      try {
        resolve(JSON.parse(output))
        release()
      } catch {
        fail("did not print JSON")
      }
    })
  })
