/** The statement coverage of a program that was built with -cover. overlay/coverage.go.txt has the program's side. */
import { dirname } from "node:path"
import { Effect } from "effect"
import { sumOf } from "#harness/counts.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { runAlone } from "#harness/external/virtual-time/run-alone.ts"

/** Statements that always run together. */
export interface Block {
  /** The import path of its package, and the file's name. */
  readonly file: string
  /** "*Reconciler.sync". A function literal outside any function has a name that begins with "func.". */
  readonly function: string
  readonly startLine: number
  readonly startColumn: number
  readonly endLine: number
  readonly endColumn: number
  readonly statements: number
}

export interface CoveredBlock extends Block {
  readonly hasRun: boolean
}

export interface Share {
  readonly covered: number
  readonly statements: number
}

export interface PackageShare extends Share {
  /** The import path. */
  readonly name: string
}

export interface UnreachedFunction {
  readonly name: string
  readonly file: string
  readonly line: number
  readonly statements: number
}

/** The blocks that have run in any of several processes. */
export class Coverage {
  /** A byte for each block, which is 1 if the block has run. It is empty for a program without counters. */
  bytes: Uint8Array = new Uint8Array()

  /** Returns the number of blocks that had not run before. An earlier value of `bytes` stays as it was. */
  add(covered: Uint8Array | undefined): number {
    if (covered === undefined) return 0
    const known = this.bytes
    const added = covered.reduce((sum, hasRun, index) => sum + Number(hasRun > (known[index] ?? 0)), 0)
    if (added > 0) this.bytes = covered.map((hasRun, index) => hasRun | (known[index] ?? 0))
    return added
  }
}

const blockOf = (line: string): Block => {
  const [, file = "", name = "", ...numbers] = line.split("\t")
  const [startLine = 0, startColumn = 0, endLine = 0, endColumn = 0, statements = 0] = numbers.map(Number)
  return { file, function: name, startLine, startColumn, endLine, endColumn, statements }
}

/** Only a binary with counters contains this name. */
export const listingVariable = "PLIMSOLL_LIST_BLOCKS"

/** Starts a program with counters, which lists its blocks and exits. Empty if its initialization fails. */
export const listBlocks = (command: ReadonlyArray<string>): Effect.Effect<ReadonlyArray<Block>, BadInput> =>
  Effect.gen(function* () {
    const variables = { [listingVariable]: "true" }
    const { how, lines } = yield* runAlone({ command, seed: 1, variables, keepsAllOutput: true })
    return how === "with code 0" ? lines.filter((line) => line.startsWith("block\t")).map(blockOf) : []
  })

/** Undefined if the program has no counters, or its initialization fails outside its pod. */
export const coveredBlocks = (
  command: ReadonlyArray<string>,
  { bytes }: Coverage
): Effect.Effect<ReadonlyArray<CoveredBlock> | undefined, BadInput> =>
  Effect.gen(function* () {
    if (bytes.length === 0) return undefined
    const blocks = yield* listBlocks(command)
    if (blocks.length !== bytes.length) return undefined
    return blocks.map((block, index) => ({ ...block, hasRun: bytes[index] === 1 }))
  })

export const isGenerated = ({ file }: Block): boolean =>
  /(\/zz_|[._]generated[._]|\.pb\.|[._]gen\.go$|\/(generated|clientset|informers|listers|applyconfigurations?)\/)/.test(
    file
  )

export const shareOf = (blocks: ReadonlyArray<CoveredBlock>): Share => ({
  covered: sumOf(blocks, ({ hasRun, statements }) => (hasRun ? statements : 0)),
  statements: sumOf(blocks, ({ statements }) => statements)
})

/** The files of a package that was given as a list of files have paths of this machine. */
export const packageOf = ({ file }: Block): string => (file.startsWith("/") ? "main" : dirname(file))

/** In the order of their names. */
export const packageShares = (blocks: ReadonlyArray<CoveredBlock>): ReadonlyArray<PackageShare> =>
  Array.from(Map.groupBy(blocks, packageOf), ([name, own]) => ({ name, ...shareOf(own) })).sort((a, b) =>
    a.name < b.name ? -1 : 1
  )

/** The largest comes first. */
export const unreachedFunctions = (blocks: ReadonlyArray<CoveredBlock>): ReadonlyArray<UnreachedFunction> =>
  [...Map.groupBy(blocks, (block) => `${block.file} ${block.function}`).values()]
    .filter((own) => own.every(({ hasRun }) => !hasRun))
    .map((own) => ({
      name: own[0]!.function.replace(/^\*/, ""),
      file: own[0]!.file,
      line: Math.min(...own.map(({ startLine }) => startLine)),
      statements: shareOf(own).statements
    }))
    .sort((a, b) => b.statements - a.statements)

/** The format of `go test -coverprofile`. */
export const profileText = (blocks: ReadonlyArray<CoveredBlock>): string => {
  const lines = blocks.map((block) => {
    const range = `${block.startLine}.${block.startColumn},${block.endLine}.${block.endColumn}`
    return `${block.file}:${range} ${block.statements} ${Number(block.hasRun)}\n`
  })
  return `mode: set\n${lines.join("")}`
}
