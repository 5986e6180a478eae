/** Limits on input. Each is well above real use; input beyond one is refused at once, with exit code 64. */
import { BadInput } from "#harness/files/bad-input.ts"

const MiB = 1 << 20

/** Sizes count characters after decompression and decoding. */
export const inputLimits = {
  /**
   * One line or JSON record. etcd stores no object above 1.5 MiB. The items of a list count one by one, so the LIST
   * line of a large cluster may be far longer.
   */
  line: 32 * MiB,
  recordLines: 500_000,
  /** One YAML document, or one item of a list in it. */
  yamlDocument: 8 * MiB,
  /** The entries in brackets and braces of one YAML document, which the parser reads slowly. */
  flowEntries: 500_000,
  /** The YAML aliases of one file, and what they expand to. */
  aliases: 50_000,
  aliasedValues: 1_000_000,
  aliasedSize: 32 * MiB,
  /** Kubernetes supports 150,000 pods in a cluster. */
  listItems: 1_000_000,
  /** Levels of objects and arrays. The schemas of large CustomResourceDefinitions have fewer than 100. */
  nesting: 500,
  /** Blank or unreadable text between two records: it bounds the work that a small gzip file can cause. */
  sizeWithoutRecord: 32 * MiB,
  linesWithoutRecord: 100_000,
  /** A file that a command reads whole. V8 has no strings above 512 MiB. */
  wholeFile: 500 * MiB,
  /** A history is held in memory. An operation has two entries: its invocation and its completion. */
  historyEntries: 500_000,
  historySize: 128 * MiB,
  /** One number, symbol or keyword. The EDN parser's time is quadratic in its length. */
  ednToken: 4_096,
  /** The rows of a workload's tables; kubernetes.io, "Considerations for large clusters". */
  workloadNodes: 5_000,
  workloadPods: 150_000,
  csvRow: MiB
} as const

const size = (limit: number): string => `${limit / MiB} MiB`
const number = (limit: number): string => limit.toLocaleString("en-US")

/** A function, because the first `toLocaleString` of a process takes over 10 ms. */
const limitMessages = (): Readonly<Record<keyof typeof inputLimits, string>> => ({
  line: `a line or record is longer than the limit of ${size(inputLimits.line)}`,
  recordLines: `a record has more lines than the limit of ${number(inputLimits.recordLines)}`,
  yamlDocument: `a YAML document is longer than the limit of ${size(inputLimits.yamlDocument)}; use JSON`,
  flowEntries: `a YAML document has more entries in brackets than the limit of ${number(inputLimits.flowEntries)}`,
  aliases: `the file has more YAML aliases than the limit of ${number(inputLimits.aliases)}`,
  aliasedValues: `the YAML aliases expand to more values than the limit of ${number(inputLimits.aliasedValues)}`,
  aliasedSize: `the YAML aliases expand to more text than the limit of ${size(inputLimits.aliasedSize)}`,
  listItems: `a list has more items than the limit of ${number(inputLimits.listItems)}`,
  nesting: `values are nested deeper than the limit of ${inputLimits.nesting} levels`,
  sizeWithoutRecord: `the text without a record is longer than the limit of ${size(inputLimits.sizeWithoutRecord)}`,
  linesWithoutRecord: `more lines than the limit of ${number(inputLimits.linesWithoutRecord)} follow without a record`,
  wholeFile: `the file is larger than the limit of ${size(inputLimits.wholeFile)}`,
  historyEntries: `the history has more entries than the limit of ${number(inputLimits.historyEntries)}`,
  historySize: `the history is larger than the limit of ${size(inputLimits.historySize)}`,
  ednToken: `a number, symbol or keyword is longer than the limit of ${number(inputLimits.ednToken)} characters`,
  workloadNodes: `the table has more nodes than the limit of ${number(inputLimits.workloadNodes)}; ` +
    "--machines N takes the first N",
  workloadPods: `the table has more pods than the limit of ${number(inputLimits.workloadPods)}; ` +
    "--pods-max N takes the first N",
  csvRow: `a row is longer than the limit of ${size(inputLimits.csvRow)}`
})

/** `where` is "FILE" or "FILE:LINE". */
export const overLimit = (limit: keyof typeof inputLimits, where: string): BadInput =>
  new BadInput({ message: `${where}: ${limitMessages()[limit]}` })

const isDeeperThan = (value: object, levels: number): boolean => {
  if (levels === 0) return true
  for (const key in value) {
    const child: unknown = value[key as keyof typeof value]
    if (typeof child === "object" && child !== null && isDeeperThan(child, levels - 1)) return true
  }
  return false
}

/** True if recursive code could overflow the stack on this parsed value. Also true of a circular value. */
export const isTooDeep = (value: unknown): boolean =>
  typeof value === "object" && value !== null && isDeeperThan(value, inputLimits.nesting)

/** False if the JSON text has too few brackets to be too deep. Counting them is much faster than `isTooDeep`. */
export const mayBeTooDeep = (json: string): boolean => {
  let brackets = 0
  for (const bracket of ["{", "["]) {
    for (let at = json.indexOf(bracket); at >= 0; at = json.indexOf(bracket, at + 1)) brackets++
  }
  return brackets >= inputLimits.nesting
}

/** Enforces the limits on the values of one file, whose parts may be shared through YAML aliases. */
export class Expansion {
  readonly #seen = new WeakSet<object>()
  #repeatedValues = 0
  #characters = 0

  add(value: unknown, where: string, level = 0, isRepeated = false): void {
    if (level > inputLimits.nesting) throw overLimit("nesting", where)
    if (isRepeated && ++this.#repeatedValues > inputLimits.aliasedValues) throw overLimit("aliasedValues", where)
    if (typeof value === "string") this.#characters += value.length
    if (this.#characters > inputLimits.aliasedSize) throw overLimit("aliasedSize", where)
    if (typeof value !== "object" || value === null) return
    const isShared = this.#seen.has(value)
    this.#seen.add(value)
    for (const child of Object.values(value)) this.add(child, where, level + 1, isShared)
  }
}

/** Enforces the limits on text without a record. */
export class SinceLastRecord {
  readonly #name: string
  #size = 0
  #lines = 0

  constructor(name: string) {
    this.#name = name
  }
  /** Counts a blank or unreadable line. */
  add(length: number, line: number): void {
    this.#size += length
    if (this.#size > inputLimits.sizeWithoutRecord) throw overLimit("sizeWithoutRecord", `${this.#name}:${line}`)
    if (++this.#lines > inputLimits.linesWithoutRecord) throw overLimit("linesWithoutRecord", `${this.#name}:${line}`)
  }
  reset(): void {
    this.#size = 0
    this.#lines = 0
  }
}
