/** The blocks of the programs under test, and how near each is to the lines that changed. */
import { Effect } from "effect"
import { type ChangedFile, placedLines } from "#harness/external/go/changed-lines.ts"
import { type Block, isGenerated, listBlocks, packageOf } from "#harness/external/go/coverage.ts"
import { hasCounters } from "#harness/external/program.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { warn } from "#harness/report/output-directory.ts"

/** What a block shares with a changed line, the nearest first. Without changes, every block is at "package". */
export const distances = ["line", "function", "package"] as const
export type Distance = (typeof distances)[number]

export interface Target {
  /** Names the block in a corpus. It stays the same while its function does. */
  readonly key: string
  readonly distance: Distance
}

export interface Code {
  /** Those of all programs, one after the other. */
  readonly blocks: ReadonlyArray<Block>
  /** For each program, the index of its first block. Null, because JSON has no undefined, if it has no counters. */
  readonly offsets: ReadonlyArray<number | null>
  /** Undefined unless --from names a version with source. */
  readonly changes: ReadonlyArray<ChangedFile> | undefined
  /** By index: the blocks that the campaign tries to reach. */
  readonly targets: ReadonlyMap<number, Target>
}

const functionOf = (block: Block): string => `${block.file} ${block.function}`

/** The function of a target's key. */
export const functionInKey = (key: string): string => key.slice(0, key.lastIndexOf(" "))

/** A line may belong to a function and to none of its blocks, as a closing brace does. */
const changedFunctions = (changes: ReadonlyArray<ChangedFile>, blocks: ReadonlyArray<Block>): ReadonlySet<string> => {
  const spans = Array.from(Map.groupBy(blocks, functionOf).values(), (own) => ({
    ...own[0]!,
    startLine: Math.min(...own.map(({ startLine }) => startLine)),
    endLine: Math.max(...own.map(({ endLine }) => endLine)) + 1
  }))
  return new Set(placedLines(changes, spans).flatMap((line) => line.blocks.map(functionOf)))
}

/** Returns the function that gives a block's distance, or undefined for one that is of no interest. */
const distancesTo = (
  changes: ReadonlyArray<ChangedFile>,
  blocks: ReadonlyArray<Block>
): ((block: Block) => Distance | undefined) => {
  const lines = new Set(placedLines(changes, blocks).flatMap((line) => line.blocks))
  const functions = changedFunctions(changes, blocks)
  const packages = new Set(changes.map(({ importPath }) => importPath.replace(/^command-line-arguments$/, "main")))
  return (block) => {
    if (lines.has(block)) return "line"
    if (isGenerated(block)) return undefined
    if (functions.has(functionOf(block))) return "function"
    return changes.length === 0 || packages.has(packageOf(block)) ? "package" : undefined
  }
}

export const targetsIn = (blocks: ReadonlyArray<Block>, changes: ReadonlyArray<ChangedFile> = []): Code["targets"] => {
  const distanceOf = distancesTo(changes, blocks)
  const ordinals = new Map<string, number>()
  const targets = new Map<number, Target>()
  for (const [index, block] of blocks.entries()) {
    const distance = distanceOf(block)
    if (distance === undefined) continue
    const name = functionOf(block)
    const ordinal = (ordinals.get(name) ?? 0) + 1
    ordinals.set(name, ordinal)
    targets.set(index, { key: `${name} ${ordinal}`, distance })
  }
  return targets
}

/** Starts each program that has counters. Undefined if none has. */
export const codeOf = (
  commands: ReadonlyArray<ReadonlyArray<string>>,
  changes: ReadonlyArray<ChangedFile> | undefined
): Effect.Effect<Code | undefined, BadInput> =>
  Effect.gen(function* () {
    let blocks: ReadonlyArray<Block> = []
    const offsets: Array<number | null> = []
    for (const command of commands) {
      const isCounted = hasCounters(command)
      const own = isCounted ? yield* listBlocks(command) : []
      if (isCounted && own.length === 0) warn(`${command[0]} did not list its blocks, so its coverage is not used`)
      offsets.push(own.length === 0 ? null : blocks.length)
      blocks = [...blocks, ...own]
    }
    return blocks.length === 0 ? undefined : { blocks, offsets, changes, targets: targetsIn(blocks, changes) }
  })
