/** Why no case takes a block of Kubernetes. reasons/AREA.tsv has the model-labelled reasons, by function. */
import { existsSync, readFileSync } from "node:fs"
import type { SourceBlock } from "#harness/dev/strength/untaken-branches/blocks.ts"
import { sumOf } from "#harness/counts.ts"

export const reasons = {
  impossible: "It handles an error or a value that the API server and the informers never produce",
  off: "It needs a feature gate or a configuration that differs from the default",
  "not modelled": "It belongs to a feature that Plimsoll does not model",
  unseen: "It changes only a log, a metric, an Event or the time of a retry, or it saves work",
  unused: "The component never calls it, or only while it starts or shuts down",
  retried: "It passes on the error of a request. Other cases of the suite fail a request, and need the same retry",
  race: "It needs an order of goroutines or of two watches that a case cannot force"
} as const

export type Reason = keyof typeof reasons

export interface StoredReason {
  /** The end of the file's path. One that ends in "/" stands for a directory. */
  readonly file: string
  /** "*" stands for every function of the file. */
  readonly function: string
  readonly reason: Reason
  /** The number of blocks, so that one more is noticed. Infinity if the reason applies to all. */
  readonly blocks: number
}

export const parseReasons = (text: string): ReadonlyArray<StoredReason> =>
  text
    .trimEnd()
    .split("\n")
    .slice(1)
    .map((line) => {
      const [file = "", name = "", reason = "", blocks = ""] = line.split("\t")
      if (!Object.hasOwn(reasons, reason) || !/^(all|\d+)$/.test(blocks)) throw new Error(`bad reason: ${line}`)
      return { file, function: name, reason: reason as Reason, blocks: blocks === "all" ? Infinity : Number(blocks) }
    })

export const storedReasons = (area: string): ReadonlyArray<StoredReason> => {
  const file = new URL(`reasons/${area}.tsv`, import.meta.url)
  return existsSync(file) ? parseReasons(readFileSync(file, "utf8")) : []
}

export interface OpenFunction {
  /** All its untaken blocks, because the reasons do not say which blocks they are for. */
  readonly blocks: ReadonlyArray<SourceBlock>
  /** How many of them lack a reason. */
  readonly open: number
}

export interface Account {
  readonly counts: ReadonlyMap<Reason, number>
  readonly open: ReadonlyArray<OpenFunction>
}

const appliesTo = (stored: StoredReason, block: SourceBlock): boolean => {
  const isInFile = stored.file.endsWith("/")
    ? block.file.includes(`/${stored.file}`)
    : block.file.endsWith(`/${stored.file}`)
  return isInFile && (stored.function === "*" || stored.function === block.function)
}

export const accountFor = (blocks: ReadonlyArray<SourceBlock>, stored: ReadonlyArray<StoredReason>): Account => {
  const untaken = blocks.filter(({ hasRun, statements }) => !hasRun && statements > 0)
  const counts = new Map<Reason, number>()
  const open: Array<OpenFunction> = []
  for (const own of Map.groupBy(untaken, (block) => `${block.file} ${block.function}`).values()) {
    let left = own.length
    for (const { blocks: most, reason } of stored.filter((one) => appliesTo(one, own[0]!))) {
      const explained = Math.min(left, most)
      if (explained > 0) counts.set(reason, explained + (counts.get(reason) ?? 0))
      left -= explained
    }
    if (left > 0) open.push({ blocks: own, open: left })
  }
  return { counts, open }
}

export const openBlocks = ({ open }: Account): number => sumOf(open, (one) => one.open)
