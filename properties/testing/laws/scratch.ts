/** A temporary directory in which a law runs commands: in this process, or with the launcher of PLIMSOLL_CHECKOUT. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join, relative, resolve } from "node:path"
import { packageFile } from "#harness/package-files.ts"
import { inDirectory } from "#properties/testing/cases.ts"
import { type Ended, launcher, newDirectory } from "#properties/testing/cli.ts"
import { inNewProcess } from "#properties/testing/invocations.ts"

/** By relative path: a text, or a file or directory of this package. */
export type Files = Readonly<Record<string, string | { readonly copyOf: string }>>

export interface RunOptions {
  /** A process loads a user's module only once, so a command after the edit of a module needs a new one. */
  readonly isNewProcess?: boolean
  /** The process receives SIGINT when it has printed this text. */
  readonly interruptAfter?: string | undefined
}

export interface Ran extends Ended {
  /** The command line and the end of its output, for the message of a failed assertion. */
  readonly told: string
}

const checkout = process.env["PLIMSOLL_CHECKOUT"]
const command = checkout === undefined ? launcher : resolve(checkout, "properties/plimsoll.js")

/** Use it with `using`, which removes the directory. Commands in this process must not overlap. */
export class Scratch implements Disposable {
  readonly path: string = newDirectory()

  constructor(files: Files = {}) {
    this.write(files)
  }

  write(files: Files): void {
    for (const [name, content] of Object.entries(files)) {
      const file = join(this.path, name)
      mkdirSync(dirname(file), { recursive: true })
      if (typeof content === "string") writeFileSync(file, content)
      else cpSync(packageFile(content.copyOf), file, { recursive: true })
    }
  }

  read(name: string): string {
    return readFileSync(resolve(this.path, name), "utf8")
  }

  /** The bytes of every file, by relative path. */
  contents(): ReadonlyMap<string, Buffer> {
    const entries = readdirSync(this.path, { recursive: true, withFileTypes: true })
    const files = entries.filter((entry) => entry.isFile()).map(({ name, parentPath }) => join(parentPath, name))
    return new Map(files.sort().map((file) => [relative(this.path, file), readFileSync(file)]))
  }

  /** Runs `plimsoll` with these arguments. One with a command after "--" always gets a new process. */
  async run(args: ReadonlyArray<string>, { interruptAfter, isNewProcess = false }: RunOptions = {}): Promise<Ran> {
    const needsProcess = isNewProcess || checkout !== undefined || interruptAfter !== undefined || args.includes("--")
    const ended = needsProcess
      ? await inNewProcess(this.path, [command, ...args], interruptAfter)
      : await inDirectory(this.path, ...args)
    const end = `${ended.stdout}${ended.stderr}`.slice(-1_500)
    return { ...ended, told: `plimsoll ${args.join(" ")} gave exit ${ended.status}:\n${end}` }
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true })
  }
}

/** The word for an exit code. */
export const verdictOf = ({ status }: Ended): string =>
  ({ 0: "held", 1: "violated", 2: "violated", 3: "violated", 5: "inconclusive", 64: "refused" })[status ?? -1] ??
  "internal error"
