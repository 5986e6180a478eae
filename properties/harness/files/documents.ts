/** Parses YAML or JSON text as kubectl does, into documents that know the line of each field. */
import { type Document, isMap, isNode, isScalar, isSeq, type Scalar, type YAMLMap } from "yaml"
import { toStandardYaml, YamlDialectError } from "#impl/http/yaml-dialect.ts"
import { bigintOf, integerValue, isLargeInteger, parseExactJson } from "#model/objects/large-integers.ts"
import { isRecord } from "#model/objects/record.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { inputLimits, isTooDeep, overLimit } from "#harness/files/limits.ts"
import { describeYamlError, YamlTrees } from "#harness/files/yaml-tree.ts"

/** The keys and indexes that lead to a value. */
export type Path = ReadonlyArray<string | number>

/** Manifests have kubectl's syntax. Plimsoll's own files have that of YAML 1.2, and the same values. */
export type Syntax = "kubectl" | "standard"

/** A value in a file. */
export interface Located {
  readonly value: unknown
  readonly file: string
  /** The line of the field, or of its nearest ancestor that exists. */
  readonly lineAt: (path: Path) => number
  /** Ends a message about a mistake in the document, if its text has a likely cause that a reader cannot see. */
  readonly hint?: string | undefined
  /** For a whole document: says where a key outside any manifest replaces an earlier one. */
  readonly repeatedKey?: string | undefined
}

export const childOf = (parent: Located, ...path: Path): Located => ({
  value: path.reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], parent.value),
  file: parent.file,
  hint: parent.hint,
  lineAt: (rest) => parent.lineAt([...path, ...rest])
})

export const badInputAt = ({ file, hint = "", lineAt }: Located, path: Path, message: string): BadInput =>
  new BadInput({ message: `${file}:${lineAt(path)}: ${message}${hint}` })

/** Resolves an unquoted scalar as go-yaml v2 does (resolve.go): YAML 1.1 without base 60. Timestamps stay strings. */
const resolvePlain = (text: string): unknown => {
  if (/^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true
  if (/^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false
  if (/^(?:|~|null|Null|NULL)$/.test(text)) return null
  if (/^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/.test(text)) return NaN
  if (!/^[-+.\d]/.test(text)) return text
  const digits = text.replaceAll("_", "").replace(/^[-+]/, "")
  const sign = text.startsWith("-") ? -1 : 1
  if (/^0[0-7]+$/.test(digits)) return sign * parseInt(digits, 8) + 0
  if (/^(?:[1-9]\d{15,18}|0x[\da-f]{14,16})$/i.test(digits)) return integerValue(BigInt(sign) * BigInt(digits))
  const isNumber = /^(?:0x[\da-f]+|0o[0-7]+|0b[01]+|(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?)$/i.test(digits)
  return isNumber && Number.isFinite(Number(digits)) ? sign * Number(digits) + 0 : text
}

const scalarValue = ({ source = "", tag, type }: Scalar): unknown => {
  if (tag === "tag:yaml.org,2002:binary") return Buffer.from(source, "base64").toString()
  const isResolved = tag === undefined ? type === "PLAIN" : /:(?:int|float|bool|null)$/.test(tag)
  return isResolved ? resolvePlain(source) : source
}

const isMergeKey = (key: unknown): boolean => isScalar(key) && key.type === "PLAIN" && key.source === "<<"
const offsetOf = (node: unknown): number => isNode(node) ? node.range?.[0] ?? 0 : 0
const countLines = (text: string): number => text.split("\n").length - 1

/** The text of one document. Its syntax tree is large, so it is parsed again when a line is first asked for. */
class Source {
  #text: string
  readonly #file: string
  readonly #firstLine: number
  #kept: Document | undefined
  #repeatedKey: string | undefined

  constructor(text: string, file: string, firstLine: number) {
    this.#text = text
    this.#file = file
    this.#firstLine = firstLine
  }
  located(value: unknown): Located {
    const lineAt = (path: Path): number => this.#lineAt(path)
    return { value, file: this.#file, lineAt, hint: this.#hint(), repeatedKey: this.#repeatedKey }
  }
  #hint(): string {
    if (!this.#text.includes("\u00a0")) return ""
    const offset = this.#text.search(/^ *(?:-|(?:- +)?[\w./-]+:)?\u00a0/m)
    return offset < 0 ? "" : `; line ${this.#line(offset)} has a no-break space (U+00A0), which is no space in YAML`
  }
  yamlValue(trees: YamlTrees, syntax: Syntax): unknown {
    if (this.#text.length > inputLimits.yamlDocument) throw overLimit("yamlDocument", this.#where(0))
    if (syntax === "kubectl") this.#translate()
    const document = this.#parse(trees)
    // go-yaml accepts a comment directly after a quote or a bracket.
    const error = document.errors.find(({ message }) => !message.startsWith("Comments must be separated"))
    if (error !== undefined) throw this.#invalid(error.pos[0], describeYamlError(error, this.#text))
    const value = this.#convert(document.contents, 0)
    if (syntax === "standard") this.#repeatedKey = this.#repeatedKeyIn(document.contents)
    return value
  }

  #repeatedKeyIn(node: unknown): string | undefined {
    if (isSeq(node)) return node.items.map((item) => this.#repeatedKeyIn(item)).find(Boolean)
    if (!isMap(node) || node.has("apiVersion")) return undefined
    const seen = new Set<unknown>()
    for (const { key } of node.items) {
      if (!isScalar(key) || isMergeKey(key)) continue
      if (seen.has(key.value)) return `${this.#where(offsetOf(key))}: "${key.value}" occurs twice in one mapping`
      seen.add(key.value)
    }
    return node.items.map(({ value }) => this.#repeatedKeyIn(value)).find(Boolean)
  }

  #translate(): void {
    if (/^---[ \t]*[^\s#]/.test(this.#text)) throw this.#invalid(0, "only a comment may follow --- on its line")
    try {
      this.#text = toStandardYaml(this.#text)
    } catch (error) {
      throw error instanceof YamlDialectError ? this.#invalid(error.offset, error.message) : error
    }
  }
  #parse(trees = new YamlTrees()): Document {
    const options = { schema: "failsafe", uniqueKeys: false, logLevel: "error" } as const
    return trees.parse(this.#text, options, (offset) => this.#where(offset))
  }
  #line(offset: number): number {
    return this.#firstLine + countLines(this.#text.slice(0, offset))
  }
  #where(offset: number): string {
    return `${this.#file}:${this.#line(offset)}`
  }
  #invalid(offset: number, why: string): BadInput {
    const fence = this.#text.startsWith("```", offset) ? offset : this.#text.search(/^(?:```|~~~)/m)
    if (fence >= 0) {
      return new BadInput({ message: `${this.#where(fence)}: this is the fence of a Markdown code block; remove it` })
    }
    const action = /^[ \t]*(?:- +)?(?:[\w./-]+: +[^\s"'#]*)?\{\{-? *(?:\.[A-Z]|\/\*|[a-z]\w* )/m.exec(this.#text)
    return new BadInput({
      message: action === null ? `${this.#where(offset)}: invalid YAML: ${why}${this.#hint()}`
        : `${this.#where(action.index)}: this is a template, not YAML; give the directory of its chart with -f`
    })
  }

  #convert(node: unknown, depth: number): unknown {
    if (depth > inputLimits.nesting) throw overLimit("nesting", this.#where(offsetOf(node)))
    if (isSeq(node)) return node.items.map((item) => this.#convert(item, depth + 1))
    if (isMap(node)) return Object.fromEntries(this.#entries(node, depth + 1))
    const value = isScalar(node) ? scalarValue(node) : null
    if (Number.isNaN(value)) throw this.#invalid(offsetOf(node), "JSON has no infinity and no NaN")
    return value
  }
  /** As in go-yaml v2, a later entry replaces an earlier one, even if it comes from a merge key. */
  #entries(map: YAMLMap, depth: number): ReadonlyArray<readonly [string, unknown]> {
    return map.items.flatMap((pair): ReadonlyArray<readonly [string, unknown]> => {
      const value = this.#convert(pair.value, depth)
      if (isMergeKey(pair.key)) {
        const merged: ReadonlyArray<unknown> = Array.isArray(value) ? value.toReversed() : [value]
        if (merged.every(isRecord)) return merged.flatMap((one) => Object.entries(one))
        throw this.#invalid(offsetOf(pair.key), "a merge key takes a mapping or a list of mappings")
      }
      const key = this.#convert(pair.key, depth)
      if (typeof key !== "object") return [[String(isLargeInteger(key) ? bigintOf(key) : key), value]]
      throw this.#invalid(offsetOf(pair.key), "a key must be a string, a number or a boolean")
    })
  }

  #lineAt(path: Path): number {
    if (path.length === 0) return this.#line(Math.max(0, this.#text.search(/^(?!---|[ \t]*(?:#|$))|^--- +[^\s#]/m)))
    const document = this.#kept ??= this.#parse()
    const find = (node: unknown, key: string | number): readonly [label: unknown, value: unknown] | undefined => {
      const item = isSeq(node) && typeof key === "number" ? node.items[key] : undefined
      if (item !== undefined) return [item, item]
      if (!isMap(node)) return undefined
      return node.items.flatMap((pair) => isMergeKey(pair.key)
        ? (isSeq(pair.value) ? pair.value.items.toReversed() : [pair.value]).map((one) => find(one, key))
        : isScalar(pair.key) && String(scalarValue(pair.key)) === key ? [[pair.key, pair.value] as const] : [])
        .findLast((found) => found !== undefined)
    }
    let [label, node]: readonly [unknown, unknown] = [document.contents, document.contents]
    for (const key of path) {
      const found = find(node, key)
      if (found === undefined) break
      ;[label, node] = found
    }
    return this.#line(offsetOf(label))
  }
}

/** Splits concatenated JSON objects. Returns undefined for any other text, which is then read as YAML. */
const jsonDocuments = (text: string, file: string, syntax: Syntax): ReadonlyArray<Located> | undefined => {
  if (!/^\s*\{/.test(text)) return undefined
  const documents: Array<Located> = []
  let [depth, from, line] = [0, 0, 1]
  for (const { 0: token, index } of text.matchAll(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"|[{}]/g)) {
    if (token === "{") depth++
    if (token !== "}" || --depth > 0) continue
    const part = text.slice(from, index + 1)
    try {
      documents.push(new Source(part, file, line).located(parseExactJson(part)))
    } catch {
      break
    }
    if (isTooDeep(documents.at(-1)!.value)) throw overLimit("nesting", `${file}:${line}`)
    line += countLines(part)
    from = index + 1
  }
  return documents.length === 0 ? undefined : [...documents, ...yamlDocuments(text.slice(from), file, line, syntax)]
}

const yamlDocuments = (text: string, file: string, firstLine: number, syntax: Syntax): ReadonlyArray<Located> => {
  const trees = new YamlTrees()
  let line = firstLine
  const parts = syntax === "kubectl" ? text.replace(/^---#/gm, "--- #").split(/^(?=---)/m)
    : text.replace(/^%YAML.*/gm, "").split(/^(?=---(?:\s|$))/m)
  return parts.flatMap((part) => {
    const source = new Source(part, file, line)
    const value = source.yamlValue(trees, syntax)
    line += countLines(part)
    return value === null ? [] : [source.located(value)]
  })
}

/** The documents of a text that are not empty. `file` names it in messages. Throws BadInput. */
export const parseDocuments = (text: string, file: string, syntax: Syntax = "standard"): ReadonlyArray<Located> => {
  const plain = text.replace(/^\ufeff/gm, "").replace(/\r\n?/g, "\n")
  return jsonDocuments(plain, file, syntax) ?? yamlDocuments(plain, file, 1, syntax)
}
