/** Finds the examples that a chart's values.yaml has in its comments. */
import { isRecord } from "#model/objects/record.ts"
import { type KeyPath, isEmpty, valueAt } from "#harness/modes/manifests/values/setting.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"

export interface Example {
  readonly path: KeyPath
  readonly value: unknown
  /** True if the comment may be about the next key instead. */
  readonly isDoubtful?: boolean
}

interface OpenKey {
  readonly column: number
  readonly key: string
}

interface Block {
  /** The keys that are open at the comment. The last one is the key before it. */
  readonly open: ReadonlyArray<OpenKey>
  readonly column: number
  /** Without their # signs. */
  readonly lines: Array<string>
  readonly followsBlankLine: boolean
}

const keyLine = /^( *)([\w./-]+):(?: |$)/

const blocksOf = (text: string): ReadonlyArray<Block> => {
  const blocks: Array<Block> = []
  let open: ReadonlyArray<OpenKey> = []
  let current: Block | undefined
  const lines = text.split(/\r?\n/)
  for (const [index, line] of lines.entries()) {
    const [, indent, content] = /^( *)#+(.*)$/.exec(line) ?? []
    if (indent !== undefined) {
      if (current === undefined) {
        current = { open, column: indent.length, lines: [], followsBlankLine: lines[index - 1]?.trim() === "" }
        blocks.push(current)
      }
      current.lines.push(indent + content!)
      continue
    }
    current = undefined
    const [, spaces, key] = keyLine.exec(line) ?? []
    if (key !== undefined)
      open = [...open.filter(({ column }) => column < spaces!.length), { column: spaces!.length, key }]
  }
  return blocks
}

const indentOf = (line: string): number => line.search(/\S|$/)

const parsed = (lines: ReadonlyArray<string>): unknown => {
  try {
    return parseDocuments(lines.map((line) => line.slice(indentOf(lines[0]!))).join("\n"), "", "kubectl")[0]?.value
  } catch (error) {
    if (error instanceof BadInput) return undefined
    throw error
  }
}

/** The entries of a comment that read as YAML: a key with its value, or an item of a list. */
const entriesOf = (lines: ReadonlyArray<string>): ReadonlyArray<unknown> => {
  const entries: Array<unknown> = []
  for (let start = 0; start < lines.length; start++) {
    const first = lines[start]!
    const isItem = /^ *- /.test(first)
    if (!isItem && !/^ *(?!ref:|e\.g\.:|example:|default:)[a-z][\w./-]*:(?: |$)/.test(first)) continue
    const belongs = (line: string): boolean =>
      indentOf(line) > indentOf(first) || (!isItem && indentOf(line) === indentOf(first) && /^ *- /.test(line))
    const length = lines.slice(start + 1).findIndex((line) => !belongs(line))
    const end = length < 0 ? lines.length : start + 1 + length
    entries.push(parsed(lines.slice(start, end)))
    start = end - 1
  }
  return entries.filter((entry) => typeof entry === "object" && entry !== null)
}

/** `isKey` says whether the chart has or reads a path. Any other entry is content for the empty key before it. */
export const commentedExamples = (
  text: string,
  defaults: unknown,
  isKey: (path: KeyPath) => boolean
): ReadonlyArray<Example> =>
  blocksOf(text).flatMap(({ column, followsBlankLine, lines, open }) => {
    const before = open.map(({ key }) => key)
    const parent = open.filter((key) => key.column < column).map(({ key }) => key)
    const examples: Array<Example> = []
    const items: Array<unknown> = []
    const fields: Record<string, unknown> = {}
    for (const entry of entriesOf(lines)) {
      const [key = "", value] = isRecord(entry) ? Object.entries(entry)[0]! : []
      const path = key === before.at(-1) ? before : [...parent, key]
      const isContent = isEmpty(valueAt(defaults, parent)) && parent.length > 0
      if (Array.isArray(entry)) items.push(...entry)
      else if (isKey(path) && (path === before || !isContent)) examples.push({ path, value })
      else if (!isEmpty(value)) fields[key] = value
    }
    const held = valueAt(defaults, before)
    // A comment at a lesser indentation, or with a description, is about the next key.
    const isAboutBefore = isEmpty(held) && column >= (open.at(-1)?.column ?? 0) && !/^ *--/.test(lines[0]!)
    const isDoubtful = column === open.at(-1)?.column && (followsBlankLine || !/^ *(?:- |\S+:(?: |$))/.test(lines[0]!))
    if (isAboutBefore && items.length > 0 && (Array.isArray(held) || held === null))
      examples.push({ path: before, value: items, isDoubtful })
    if (isAboutBefore && !isEmpty(fields) && (isRecord(held) || held === null))
      examples.push({ path: before, value: fields, isDoubtful })
    return examples.filter(({ value }) => !isEmpty(value))
  })
