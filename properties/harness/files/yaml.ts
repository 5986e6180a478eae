/**
 * Splits text into YAML records: documents, or the elements of a top-level sequence. The `items` of a list are parsed
 * one by one if they are written as kubectl writes them, because the parser needs much memory for a large document.
 */
import { CORE_SCHEMA, load, mergeTag, YAMLException } from "js-yaml"
import { Expansion, inputLimits, overLimit, SinceLastRecord } from "#harness/files/limits.ts"
import { isMessage, MarginKeys } from "#harness/files/outputs.ts"
import { type InputRecord, ListItems, type RecordReader } from "#harness/files/record.ts"
import { mayHoldSecret } from "#harness/files/yaml-tree.ts"

const isBlank = (text: string): boolean => /^\s*(?:#|$)/.test(text)
/** An item with an anchor cannot be parsed apart from the items that refer to it. */
const hasAnchor = (text: string): boolean => /(?:^\s*-|:)\s+&\S/.test(text)

/** An alias begins a value, also inside brackets. */
const mayHaveAlias = (text: string): boolean => text.includes("&") && /[\s[{,:]\*\S/.test(text)

/** js-yaml is about ten times as fast as the parser for manifests, which matters for a bundle. */
const options = { schema: CORE_SCHEMA.withTags(mergeTag), maxDepth: inputLimits.nesting + 1 }

class Block {
  text = ""
  /** 0 while the block has only blank lines and comments. */
  line = 0
  lines = 0
}

export class YamlReader implements RecordReader {
  readonly #name: string
  readonly #emit: (record: InputRecord) => void
  readonly #sinceLast: SinceLastRecord
  readonly #expansion = new Expansion()
  #partialLine = ""
  #keys = new MarginKeys()
  #document = new Block()
  #item: Block | undefined
  #list: { readonly values: Array<unknown>; readonly items: ListItems } | undefined
  #isAfterItemsKey = false
  #hasAnchors = false
  #problem: { readonly line: number; readonly why: string } | undefined

  constructor(name: string, emit: (record: InputRecord) => void) {
    this.#name = name
    this.#emit = emit
    this.#sinceLast = new SinceLastRecord(name)
  }
  /** True while a document or an item has begun and not ended. */
  get isInDocument(): boolean {
    return this.#document.line !== 0 || this.#item !== undefined
  }
  /** True while a document in the style of JSON has begun and not ended. */
  get isInFlow(): boolean {
    return /^\s*[[{]/.test(this.#document.text)
  }
  take(text: string, line: number, isEnd: boolean): void {
    this.#partialLine += text
    if (this.#partialLine.length > inputLimits.yamlDocument) throw overLimit("yamlDocument", `${this.#name}:${line}`)
    if (!isEnd) return
    const whole = this.#partialLine
    this.#partialLine = ""
    this.#take(whole, line)
  }
  end(): void {
    this.#endDocument()
  }

  #take(text: string, line: number): void {
    if (isMessage(text) && !this.isInFlow) {
      this.#sinceLast.add(text.length, line)
      return this.#emit({ line, problem: "text", why: "is not YAML" })
    }
    if (this.#keys.isRepeatedBy(text)) this.#endDocument()
    const marker = /^\ufeff?(?:---|\.\.\.)(?:\s+|$)|^%YAML.*/.exec(text)
    if (marker !== null) this.#endDocument()
    const rest = marker === null ? text : text.slice(marker[0].length)
    if (isBlank(rest)) this.#sinceLast.add(text.length, line)
    else if (!/^\s/.test(rest)) this.#atMargin(rest)
    const block = this.#item ?? this.#document
    this.#hasAnchors ||= hasAnchor(rest)
    if (block.line === 0 && isBlank(rest)) return
    if (block.line === 0) block.line = line
    block.text += `${rest}\n`
    if (block.text.length > inputLimits.yamlDocument) throw overLimit("yamlDocument", `${this.#name}:${block.line}`)
    if (++block.lines > inputLimits.recordLines) throw overLimit("recordLines", `${this.#name}:${block.line}`)
  }

  /** A line without indentation begins an item, or a key of the document. */
  #atMargin(text: string): void {
    const isDash = /^-(?:\s|$)/.test(text)
    if (isDash && this.#item !== undefined && this.#hasAnchors) return
    const isItem = isDash && (this.#item !== undefined || this.#document.line === 0 ||
      (this.#isAfterItemsKey && !this.#hasAnchors))
    this.#endItem()
    if (isItem) this.#item = new Block()
    this.#keys.add(text)
    this.#isAfterItemsKey = /^items:\s*$/.test(text)
  }

  #parse({ line, text }: Block): unknown {
    try {
      const value = load(text, options)
      if (mayHaveAlias(text)) this.#expansion.add(value, `${this.#name}:${line}`)
      return value
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error
      // The reason may quote the text.
      const why = mayHoldSecret(text) ? "is not YAML" : `is not YAML: ${error.reason}`
      this.#problem ??= { line: line + (error.mark?.line ?? 0), why }
      return undefined
    }
  }

  #endItem(): void {
    const item = this.#item
    if (item === undefined) return
    this.#item = undefined
    const values = (this.#parse(item) ?? [undefined]) as ReadonlyArray<unknown>
    for (const value of values) {
      if (this.#document.line === 0) this.#record(value, item.line)
      else {
        this.#list ??= { values: [], items: new ListItems(this.#name) }
        this.#list.items.add(value, item.line, item.text.length)
        this.#list.values.push(value)
        this.#sinceLast.reset()
      }
    }
  }

  /** Any beginning of a YAML list is valid YAML. kubectl writes the kind after the items, so that shows a cut. */
  #lacksEnd(value: unknown): boolean {
    const keys = this.#keys
    if (!keys.has("apiVersion")) return false
    if (!keys.has("items")) return keys.size === 1
    if (!keys.has("kind")) return true
    return value !== undefined && !keys.has("metadata") && !String(Object(value).kind).endsWith("List")
  }

  #endDocument(): void {
    this.#endItem()
    const { line } = this.#document
    const value = line === 0 ? [] : this.#parse(this.#document)
    if (this.#lacksEnd(value)) {
      this.#problem = undefined
      this.#emit({ line, problem: "cut", why: "is cut short: the list that begins there lacks its end, kind: List" })
    } else if (Array.isArray(value)) for (const element of value) this.#record(element, line)
    else if (this.#list === undefined) this.#record(value, line)
    else this.#record({ ...value as object, items: this.#list.values }, line, this.#list.items.lines)
    this.#document = new Block()
    this.#keys = new MarginKeys()
    this.#list = undefined
    this.#isAfterItemsKey = this.#hasAnchors = false
  }

  #record(value: unknown, line: number, itemLines?: ReadonlyMap<unknown, number>): void {
    const problem = this.#problem
    this.#problem = undefined
    if (problem === undefined && typeof value === "object" && value !== null) {
      this.#sinceLast.reset()
      return this.#emit({ value, line, ...(itemLines === undefined ? {} : { itemLines }) })
    }
    this.#sinceLast.add(0, line)
    this.#emit(problem === undefined ? { line, problem: "text", why: "is not a YAML mapping" }
      : { ...problem, problem: "damaged" })
  }
}
