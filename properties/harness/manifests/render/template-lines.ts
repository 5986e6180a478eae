/**
 * Finds the line of a rendered field in the file that it came from. A template is no YAML, so the search follows keys
 * and indentation, and stops at the nearest ancestor that the file spells out.
 */
import { existsSync } from "node:fs"
import { childOf, type Located, type Path } from "#harness/files/documents.ts"
import { readText } from "#harness/files/text.ts"

/** A key of a mapping, or the dash of a list's item. */
interface Entry {
  readonly line: number
  readonly column: number
  readonly key: string
  readonly value: string
}
type Block = ReadonlyArray<Entry>

const documentsOf = (text: string): ReadonlyArray<Block> => {
  const documents: Array<Array<Entry>> = [[]]
  for (const [index, content] of text.split("\n").entries()) {
    if (content.startsWith("---")) documents.push([])
    const [, indent = "", dash = "", key, value = ""] = /^( *)(- +)?(?:"?([\w./-]+)"?:(?: +["']?([\w.-]*)|$))?/.exec(
      content
    )!
    const line = index + 1
    // A dash may stand in the column of its list's key.
    if (dash !== "") documents.at(-1)!.push({ line, column: indent.length + 1, key: "-", value: "" })
    if (key !== undefined) documents.at(-1)!.push({ line, column: indent.length + dash.length, key, value })
  }
  return documents
}

/** The entries along the path, as far as they exist. `value` is what the block rendered to. */
const follow = (block: Block, [key, ...rest]: Path, value?: unknown): Block => {
  if (key === undefined) return []
  const column = block.reduce((least, entry) => Math.min(least, entry.column), Infinity)
  const starts = block.flatMap((entry, index) => (entry.column === column ? index : []))
  const children = starts.map((start, index) => ({
    entry: block[start]!,
    body: block.slice(start + 1, starts[index + 1])
  }))
  const inner: unknown = Object(value)[key]
  const { name } = Object(inner)
  // Conditions and patches shift the items of a list, so a name decides before a position.
  const found =
    typeof key === "string"
      ? children.find(({ entry }) => entry.key === key)
      : (children.find(({ body }) => name !== undefined && follow(body, ["name"])[0]?.value === name) ?? children[key])
  return found === undefined ? [] : [found.entry, ...follow(found.body, rest, inner)]
}

/** Of the documents with the object's kind, the one whose name is the longest part of the object's. */
const documentFor = (rendered: Located, text: string): Block => {
  const name = String(childOf(rendered, "metadata", "name").value)
  const score = (block: Block): number => {
    const kind = follow(block, ["kind"])[0]
    if (kind === undefined) return -2
    if (kind.value !== childOf(rendered, "kind").value) return -1
    const written = follow(block, ["metadata", "name"])[1]?.value ?? ""
    return name.includes(written) ? written.length : 0
  }
  return documentsOf(text).reduce((best, block) => (score(block) > score(best) ? block : best))
}

/** The rendered document with the lines of `file`. A file in an archive cannot be read, so all its lines are 1. */
export const locatedIn = (file: string, rendered: Located): Located => {
  const block = existsSync(file) ? documentFor(rendered, readText(file)) : []
  return {
    value: rendered.value,
    file,
    lineAt: (path) => (follow(block, path, rendered.value).at(-1) ?? block[0])?.line ?? 1
  }
}
