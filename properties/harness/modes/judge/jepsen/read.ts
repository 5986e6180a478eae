/**
 * Reads the entries of a Jepsen history from any of its forms: EDN maps (history.edn), JSON objects, each one after
 * the other or in one array; or log lines such as `0 :invoke :read nil` (history.txt, jepsen.log).
 */
import type { Input } from "#harness/files/input.ts"
import { inputLimits, overLimit, SinceLastRecord } from "#harness/files/limits.ts"
import { linesOf, type TextLine } from "#harness/files/lines.ts"
import { recordsOf } from "#harness/files/records.ts"
import { fileKindOf, wrongFileKindError } from "#harness/files/file-kind.ts"
import { BadHistory, EdnSplitter, type EdnText } from "#harness/modes/judge/jepsen/edn-split.ts"
import { fromJson, parseChecked, valuesOf } from "#harness/modes/judge/jepsen/edn.ts"
import { type Entry, entryOf, isType } from "#harness/modes/judge/jepsen/entries.ts"

export interface Entries {
  readonly format: "edn" | "json" | "log"
  readonly entries: ReadonlyArray<Entry>
  /** Entries of processes that are not clients, and log lines that are not entries. */
  readonly skipped: { readonly nemesis: number; readonly otherLines: number }
}

/** Collects unparsed entries, so that a history beyond the limits is refused before the slow work begins. */
class EntryCollector<T> {
  readonly items: Array<T> = []
  readonly #name: string
  #size = 0

  constructor(name: string) {
    this.#name = name
  }
  add(item: T, length: number, line: number): void {
    this.#size += length
    if (this.#size > inputLimits.historySize) throw overLimit("historySize", `${this.#name}:${line}`)
    if (this.items.push(item) > inputLimits.historyEntries) throw overLimit("historyEntries", `${this.#name}:${line}`)
  }
}

/** Undefined stands for an entry of the nemesis. */
interface ParsedEntries { readonly all: ReadonlyArray<Entry | undefined>; readonly otherLines?: number }

const readEdn = async (input: Input): Promise<ParsedEntries> => {
  const texts = new EntryCollector<EdnText>(input.name)
  const splitter = new EdnSplitter(input.name, true, (value) => texts.add(value, value.text.length, value.line))
  for await (const lines of linesOf(input)) for (const { number, text } of lines) splitter.take(text, number)
  splitter.end()
  let index = 0
  return { all: texts.items.flatMap(({ isElement, line, text }) => parseChecked(text, `line ${line}`)
    .map((value) => entryOf(value, isElement ? `entry ${index++}` : `line ${line}`))) }
}

const readJson = async (input: Input): Promise<ParsedEntries> => {
  const values = new EntryCollector<{ readonly value: object; readonly line: number }>(input.name)
  for await (const records of recordsOf(input)) {
    for (const record of records) {
      if (record.problem !== undefined) throw new BadHistory(`line ${record.line} ${record.why}`)
      values.add(record, 0, record.line)
    }
  }
  const isArray = input.head.trimStart().startsWith("[")
  return { all: values.items.map(({ line, value }, index) =>
    entryOf(fromJson(value), isArray ? `entry ${index}` : `line ${line}`)) }
}

/** The process, the type and :f, at the start of the line or after a logger's prefix. */
const logEntryPattern = /(?:^\s*|(?:\s-|[:\]])\s+)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+(?::([^\s,]+)|nil)/
/** The prefix is short, so a long line need not be searched to its end. */
const matchOf = (line: string): RegExpExecArray | null => logEntryPattern.exec(line.slice(0, 1_000))

const readLog = async (input: Input): Promise<ParsedEntries> => {
  const matching = new EntryCollector<TextLine>(input.name)
  const sinceLast = new SinceLastRecord(input.name)
  let otherLines = 0
  for await (const lines of linesOf(input)) {
    for (const line of lines) {
      if (matchOf(line.text) === null) {
        otherLines++
        sinceLast.add(line.text.length, line.number)
      } else {
        sinceLast.reset()
        matching.add(line, line.text.length, line.number)
      }
    }
  }
  return { otherLines, all: matching.items.map(({ number, text }) => {
    const match = matchOf(text)!
    const [prefix, process = "", type, f = "txn"] = match
    if (process === ":nemesis" || !isType(type)) return undefined
    // An :info or :fail may have free text in place of its value. The invocation has the value.
    const [value = null] = type === "invoke" || type === "ok"
      ? valuesOf(text.slice(match.index + prefix.length), input.name, number) : []
    return { where: `line ${number}`, process, type, f, value }
  }) }
}

const formatOf = (head: string): Entries["format"] => {
  const start = head.split("\n").filter((line) => !/^\s*(?:;|$)/.test(line)).join("\n").trimStart()
  if (/^(?:\[\s*)?\{\s*"/.test(start)) return "json"
  // A log line may begin with a bracket too, as in "[main] INFO".
  return /^[{[(#]/.test(start) && !/^\[[^\]{[]+\] +\S/.test(start) ? "edn" : "log"
}

/** Throws BadInput or BadHistory. */
export const readEntries = async (input: Input): Promise<Entries> => {
  const fileKind = fileKindOf(input.head)
  // The first entry of a log may come after its head.
  if (!["history", "json", "yaml", "csv", "text"].includes(fileKind)) throw wrongFileKindError(input.name, fileKind,
    "a Jepsen history")
  const format = formatOf(input.head)
  const { all, otherLines = 0 } = await { edn: readEdn, json: readJson, log: readLog }[format](input)
  if (input.isCut) throw new BadHistory("the file is cut short: it ends within its compressed data")
  const entries = all.filter((entry) => entry !== undefined)
  if (all.length === 0 && format === "log") {
    if (fileKind === "history") throw new BadHistory("the first line is neither EDN nor JSON; remove it")
    throw wrongFileKindError(input.name, fileKind,
      "a Jepsen history in EDN or JSON, or lines such as `0 :invoke :read nil`")
  }
  if (entries.length === 0) throw new BadHistory("the history has no operation of a client")
  return { format, entries, skipped: { nemesis: all.length - entries.length, otherLines } }
}
