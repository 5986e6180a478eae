/** Joins Go's coverage profiles with the source of their blocks. */
import { readFileSync } from "node:fs"
import { basename, dirname, join } from "node:path"

export interface SourceBlock {
  /** The import path of its package, and the file's name. */
  readonly file: string
  /** Without its receiver. */
  readonly function: string
  readonly line: number
  readonly statements: number
  readonly hasRun: boolean
  /** The line that opens the block, such as its condition. */
  readonly opening: string
}

export interface ProfileLine {
  readonly file: string
  /** The first line and column, and the last ones. */
  readonly range: ReadonlyArray<number>
  readonly statements: number
  readonly hasRun: boolean
}

/** A block has run if it has in any of the profiles. */
export const readProfiles = (texts: ReadonlyArray<string>): ReadonlyArray<ProfileLine> => {
  const matches = texts.flatMap((text) => [...text.matchAll(/^(\S+):([\d.,]+) (\d+) (\d+)$/gm)])
  return Array.from(Map.groupBy(matches, ([, file, range]) => `${file} ${range}`).values(), (same) => {
    const [, file, range, statements] = same[0]!
    const hasRun = same.some((match) => match[4] !== "0")
    return { file: file!, range: range!.split(/[.,]/).map(Number), statements: Number(statements), hasRun }
  })
}

export const blockIn = (source: ReadonlyArray<string>, { range, ...rest }: ProfileLine): SourceBlock => {
  const [line = 0] = range
  const declaration = source.slice(0, line).findLast((one) => /^(func|var) /.test(one)) ?? ""
  const name = /^\w+ (?:\([^)]*\) )?(\w+)/.exec(declaration)?.[1] ?? ""
  return { ...rest, function: name, line, opening: source[line - 1]!.trim() }
}

/** `directoryOf` gives the directory of a package. */
export const withSources = (
  profile: ReadonlyArray<ProfileLine>,
  directoryOf: (importPath: string) => string
): ReadonlyArray<SourceBlock> =>
  [...Map.groupBy(profile, ({ file }) => file)].flatMap(([file, lines]) => {
    const source = readFileSync(join(directoryOf(dirname(file)), basename(file)), "utf8").split("\n")
    return lines.map((line) => blockIn(source, line)).toSorted((a, b) => a.line - b.line)
  })
