/**
 * Finds the end of one JSON object or array in text that arrives in parts. JSON.parse does the parsing: once for each
 * item of a list, and once for the rest.
 */
import { inputLimits, overLimit } from "#harness/files/limits.ts"
import { ListItems, type Parsed } from "#harness/files/record.ts"

/** The keys under which Kubernetes and the log exports of cloud providers put many records. */
const listKey = /"(?:items|events|logEvents|records|entries)"\s*:\s*$/
/** A recording has its lists at `object.items`. */
const listDepth_max = 3
/** Stands for a list in the rest of the text. No Kubernetes field has this name. */
const marker = "\0list"

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket] =
  [..."\"\\{}[]"].map((character) => character.charCodeAt(0))

/** Returns the parsed value, or undefined if the text is not JSON. */
export const parseJson = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

export class JsonValue {
  readonly line: number
  readonly #name: string
  readonly #items: ListItems
  readonly #lists: Array<Array<unknown>> = []
  /** The text outside the lists. */
  #outer = ""
  /** The last characters of `#outer`; slicing that one would flatten it each time. */
  #tail = ""
  /** The text since the last item of the open list. */
  #item = ""
  #itemLine = 0
  /** The depth inside the open list; 0 if none is open. */
  #listDepth = 0
  #depth = 0
  #isEscaped = false
  #isDamaged = false
  isInString = false

  constructor(name: string, line: number) {
    this.#name = name
    this.line = line
    this.#items = new ListItems(name)
  }

  /** The text so far, without the items of lists. */
  get start(): string {
    return this.#outer
  }

  /** Reads `text` from `start`. Returns the index after the value's end, or -1 if the value goes on. */
  take(text: string, start: number, line: number): number {
    if (line - Math.max(this.line, this.#itemLine) > inputLimits.recordLines) {
      throw overLimit("recordLines", `${this.#name}:${this.line}`)
    }
    let from = start
    for (let at = start; at < text.length; at++) {
      const code = text.charCodeAt(at)
      if (this.isInString) at = this.#skipString(text, at)
      else if (code === quote) this.isInString = true
      else if (code === openBrace || code === openBracket) {
        if (this.#depth === this.#listDepth) this.#itemLine = line
        if (++this.#depth > inputLimits.nesting) throw overLimit("nesting", `${this.#name}:${line}`)
        if (code === openBrace || this.#listDepth > 0 || this.#depth > listDepth_max) continue
        this.#keep(text.slice(from, at))
        from = at
        if (this.#opensList()) from++
      } else if (code === closeBrace || code === closeBracket) {
        if (--this.#depth > this.#listDepth) continue
        this.#keep(text.slice(from, at + 1))
        from = at + 1
        if (this.#depth === 0) return from
        if (this.#depth === this.#listDepth) this.#endItem()
        else this.#endList()
      }
    }
    this.#keep(text.slice(from))
    return -1
  }

  /** The value, after `take` has found its end. Undefined if it is not valid JSON. */
  parsed(): Parsed | undefined {
    const value = this.#isDamaged ? undefined : parseJson(this.#outer)
    if (value === undefined) return undefined
    if (this.#lists.length === 0) return { value: value as object, line: this.line }
    this.#putLists(value as Record<string, unknown>, 2)
    return { value: value as object, line: this.line, itemLines: this.#items.lines }
  }

  /** Skips to the next quote, or to the end of the text, and returns that index. */
  #skipString(text: string, from: number): number {
    const found = text.indexOf("\"", from)
    const end = found < 0 ? text.length : found
    let first = end
    while (first > from && text.charCodeAt(first - 1) === backslash) first--
    const isEscaped = ((end - first) % 2 === 1) !== (first === from && this.#isEscaped)
    this.#isEscaped = found < 0 && isEscaped
    this.isInString = found < 0 || isEscaped
    return end
  }

  #keep(text: string): void {
    if (this.#listDepth > 0) this.#item += text
    else {
      this.#outer += text
      this.#tail = (text.length < 40 ? this.#tail + text : text).slice(-40)
    }
    if (this.#item.length + this.#outer.length > inputLimits.line) throw overLimit("line", `${this.#name}:${this.line}`)
  }

  #opensList(): boolean {
    if (!listKey.test(this.#tail)) return false
    this.#keep(JSON.stringify({ [marker]: this.#lists.length }))
    this.#lists.push([])
    this.#listDepth = this.#depth
    return true
  }
  /** The text has the item, the comma before it, and any scalars since the previous object or array. */
  #endItem(): void {
    const list = this.#lists.at(-1)!
    const values = parseJson(list.length === 0 ? `[${this.#item}]` : `[0 ${this.#item}]`) as Array<unknown> | undefined
    if (values === undefined) this.#isDamaged = true
    for (const value of values?.slice(list.length === 0 ? 0 : 1) ?? []) {
      this.#items.add(value, this.#itemLine, this.#item.length)
      list.push(value)
    }
    this.#item = ""
  }
  #endList(): void {
    this.#item = this.#item.slice(0, -1)
    this.#endItem()
    this.#listDepth = 0
  }

  #putLists(parent: Record<string, unknown>, depth: number): void {
    for (const [key, child] of Object.entries(parent)) {
      if (typeof child !== "object" || child === null) continue
      if (marker in child) parent[key] = this.#lists[child[marker] as number]
      else if (depth < listDepth_max) this.#putLists(child as Record<string, unknown>, depth + 1)
    }
  }
}
