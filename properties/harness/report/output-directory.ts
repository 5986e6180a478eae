/**
 * The directory of --out. It gives out the names of traces, pages and scenarios, and keeps runs apart: when a command
 * runs again, its earlier files move to earlier/N/. A file stays where it is if the user has edited it, if it is an
 * input of this command, or if Plimsoll did not write it. A new file then gets another name.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import { describeFileError } from "#harness/files/bad-input.ts"
import { BadInput, fileNameOf } from "#harness/report/outcome.ts"
import { addWrittenFiles, hashOf, readWrittenFiles, type WrittenFile } from "#harness/files/written-files.ts"
import { movedScenarioText } from "#harness/report/moved-scenario.ts"
import { ReservedNames } from "#harness/report/reserved-names.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { storableInput } from "#harness/run/input-stand-ins.ts"
import { headOf } from "#harness/report/destinations.ts"
import { warn } from "#harness/report/warn.ts"

const scenarioExtension = ".scenario.yaml"
const extensions = [".ndjson", ".html", ".log", ".out", scenarioExtension]

/** The paths for one finding or one measured run. */
export interface FilePaths {
  readonly trace: string
  readonly page: string
  readonly log: string
  /** A coverage profile of Go. */
  readonly profile: string
  readonly scenario: string
}

export { warn }

/** Returns the path, or warns and returns undefined. A file that cannot be written must not cost the verdict. */
export const writtenIfPossible = (file: string, write: () => void): string | undefined => {
  try {
    write()
    return file
  } catch (error) {
    if (!(error instanceof BadInput)) throw error
    warn(error.message)
    return undefined
  }
}

export class OutputDirectory {
  readonly path: string
  /** True if the user has asked for the values of Secrets in traces and scenarios. */
  keepsSecretValues = false
  /** Where the scenarios of the owner's last run are now. */
  readonly retiredScenarios: Array<string> = []
  readonly #owner: string
  readonly #inputs: ReadonlySet<string>
  readonly #earlier: Map<string, WrittenFile>
  /** The names that this command has given out, without their extensions. */
  readonly #taken = new Set<string>()
  readonly #folders: Array<string> = []
  readonly #reserved: ReservedNames
  #archive: string | undefined

  /** Runs with the same `owner` replace each other's results. `inputs` are the paths that the command reads. */
  constructor(path: string, owner: string, inputs: ReadonlyArray<string> = []) {
    this.path = path
    this.#owner = owner
    this.#inputs = new Set(inputs.map((input) => resolve(input)))
    this.#reserved = new ReservedNames(path)
    this.#earlier = readWrittenFiles(path)
  }

  /** The input as a file of this directory may have it. */
  storable(input: RunInput): RunInput {
    return this.keepsSecretValues ? input : storableInput(input)
  }

  /** Moves the files of the owner's earlier runs out of the way. */
  retireEarlier(): void {
    for (const { name, owner } of this.#earlier.values()) {
      if (owner === this.#owner) this.#vacate(name)
    }
  }

  /** Free paths that begin with the name. `folder` is for files that are no evidence of a violation. */
  pathsFor(name: string, folder?: "resilience"): FilePaths {
    const plain = fileNameOf(name).replace(/^index$/i, "$&.trace") || "violation"
    const first = folder === undefined ? plain : `${folder}/${plain}`
    let stem = first
    for (let number = 2; !this.#take(stem); number++) stem = `${first}-${number}`
    const base = join(this.path, stem)
    return {
      trace: `${base}.ndjson`,
      page: `${base}.html`,
      log: `${base}.log`,
      profile: `${base}.out`,
      scenario: base + scenarioExtension
    }
  }

  /** A free path for the results of a campaign. Those of a killed campaign are in no list, and move to earlier/ too. */
  resultsFile(stem: string): string {
    const name = `${stem}.ndjson`
    const file = join(this.path, name)
    const isUnlisted = !this.#earlier.has(name) && this.#reserved.reserve(stem) && existsSync(file)
    if (isUnlisted && headOf(file).startsWith('{"plimsoll":"results"')) {
      this.#earlier.set(name, { name, owner: this.#owner, sha256: hashOf(file)! })
    }
    return this.pathsFor(stem).trace
  }

  /** A free path for the directory that reproduces a trace of `pathsFor` on a real cluster. */
  folderBeside(trace: string): string {
    const first = `${basename(trace, ".ndjson")}.reproduction`
    for (const name of this.#earlier.keys()) if (dirname(name) === first) this.#vacate(name)
    let folder = first
    for (let number = 2; existsSync(join(this.path, folder)); number++) folder = `${first}-${number}`
    this.#folders.push(folder)
    return join(this.path, folder)
  }

  /** The files of earlier commands that are still in place. */
  leftovers(): ReadonlyArray<string> {
    return [...this.#earlier.keys()].filter((name) => basename(name) === name && existsSync(join(this.path, name)))
  }

  /** Records what this command wrote. */
  close(): void {
    const names = [...this.#taken].flatMap((stem) => extensions.map((extension) => stem + extension))
    const inFolders = this.#folders
      .filter((folder) => existsSync(join(this.path, folder)))
      .flatMap((folder) => readdirSync(join(this.path, folder)).map((name) => `${folder}/${name}`))
    addWrittenFiles(this.path, this.#owner, [...names, ...inFolders])
    this.#reserved.release()
  }

  #take(stem: string): boolean {
    if (this.#taken.has(stem) || !this.#reserved.reserve(stem)) return false
    const kept = extensions.map((extension) => stem + extension).filter((name) => !this.#vacate(name))
    for (const name of kept)
      warn(`${join(this.path, name)} is not from this run; it is kept, and the new file gets another name`)
    if (kept.length > 0) return false
    this.#taken.add(stem)
    return true
  }

  /** Returns true if no file has the name afterwards. */
  #vacate(name: string): boolean {
    const file = join(this.path, name)
    if (!existsSync(file)) return true
    const written = this.#earlier.get(name)
    if (written === undefined || this.#inputs.has(resolve(file)) || written.sha256 !== hashOf(file)) return false
    try {
      if (dirname(name) === "resilience") rmSync(file)
      else this.#moveToArchive(name)
    } catch (error) {
      warn(`cannot move ${file}, which is from an earlier run: ${describeFileError(error)}`)
      return false
    }
    this.#earlier.delete(name)
    return true
  }

  #moveToArchive(name: string): void {
    for (let number = 1; this.#archive === undefined; number++) {
      const directory = join(this.path, "earlier", String(number))
      if (mkdirSync(directory, { recursive: true }) !== undefined) this.#archive = directory
    }
    const from = join(this.path, name)
    const to = join(this.#archive, name)
    if (basename(name) !== name) {
      mkdirSync(dirname(to), { recursive: true })
      renameSync(from, to)
      return readdirSync(dirname(from)).length === 0 ? rmdirSync(dirname(from)) : undefined
    }
    if (!name.endsWith(scenarioExtension)) return renameSync(from, to)
    writeFileSync(to, movedScenarioText(readFileSync(from, "utf8"), "../.."), { mode: 0o600 })
    rmSync(from)
    if (this.#earlier.get(name)?.owner === this.#owner) this.retiredScenarios.push(to)
  }
}
