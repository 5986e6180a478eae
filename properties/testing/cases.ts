/** Runs the rows of a table in traces/fixtures/cases/: a command line, its right exit codes, and its output. */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { packageFile } from "#harness/package-files.ts"
import { type Ended, inProcess, newDirectory } from "#properties/testing/cli.ts"

export interface Case {
  readonly name: string
  readonly args: ReadonlyArray<string>
  readonly codes: ReadonlyArray<number>
  readonly output: RegExp
}

/** A pattern may begin with flags, as "(?i)", and may have "\\A" for the start of the output. */
const patternOf = (text: string): RegExp => {
  const [, flags = "", source = ""] = /^(?:\(\?([is]+)\))?(.*)$/.exec(text)!
  return new RegExp(source.replace("\\A", "(?<![^])"), `m${flags}`)
}

export const casesOf = (table: string): ReadonlyArray<Case> => {
  const rows = readFileSync(packageFile(`traces/fixtures/cases/${table}/cases.tsv`), "utf8")
    .trimEnd()
    .split("\n")
  return rows.slice(1).map((row) => {
    const [name = "", args = "", codes = "", output = ""] = row.split("\t")
    return { name, args: args.split(" "), codes: codes.split(",").map(Number), output: patternOf(output) }
  })
}

/** Returns a copy of the table's directory, in which its script `prepare` has run. */
export const copyOfCases = (table: string): string => {
  const directory = newDirectory()
  cpSync(packageFile(`traces/fixtures/cases/${table}`), directory, { recursive: true })
  symlinkSync(packageFile("node_modules"), join(directory, "node_modules"))
  if (existsSync(join(directory, "prepare"))) execFileSync("bash", ["prepare"], { cwd: directory, stdio: "pipe" })
  return directory
}

/** Runs the command line in this process, with that working directory. */
export const inDirectory = async (directory: string, ...args: ReadonlyArray<string>): Promise<Ended> => {
  const before = process.cwd()
  process.chdir(directory)
  try {
    return await inProcess(...args)
  } finally {
    process.chdir(before)
  }
}
