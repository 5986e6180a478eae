/** Parses the YAML documents of one file into syntax trees without aliases, in linear time and within the limits. */
import {
  type Alias,
  Composer,
  CST,
  type Document,
  type ErrorCode,
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  type Node,
  Parser,
  type YAMLError,
  YAMLParseError
} from "yaml"
import { inputLimits, overLimit } from "#harness/files/limits.ts"

/** Returns "FILE:LINE" for an offset in the document. */
type Where = (offset: number) => string
type Options = ConstructorParameters<typeof Composer>[0]

/** The size of a node with its aliases expanded. */
interface Extent {
  values: number
  characters: number
  levels: number
}

/** The state of the expansion of one document. A node has no extent until it is complete. */
interface Walk {
  readonly document: Document
  readonly where: Where
  readonly anchors: Map<string, { readonly node: Node; extent?: Extent }>
}

const include = (parent: Extent, child: Extent): void => {
  parent.values += child.values
  parent.characters += child.characters
  parent.levels = Math.max(parent.levels, child.levels + 1)
}

/** Besides the open collections, the parser's stack holds the document and the current scalar. */
const stack_max = inputLimits.nesting + 2

/** The lexemes that are not in the text. */
const markers: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR])

const checkFlowEntries = (text: string, where: Where): void => {
  if (text.split(",", inputLimits.flowEntries).length < inputLimits.flowEntries) return
  let entries = 0
  for (const lexeme of new Lexer().lex(text)) {
    if (lexeme === "," && ++entries >= inputLimits.flowEntries) throw overLimit("flowEntries", where(0))
  }
}

export class YamlTrees {
  #aliases = 0
  readonly #expanded: Extent = { values: 0, characters: 0, levels: 0 }

  /** Throws BadInput beyond a limit. Other mistakes are in the document's `errors`. */
  parse(text: string, options: Options, where: Where): Document {
    const aliasesBefore = this.#aliases
    if (text.includes("*")) this.#countAliases(text, where)
    if (text.length > 2 * inputLimits.flowEntries) checkFlowEntries(text, where)
    const [first, second] = new Composer(options).compose(this.#tokens(text, where), true, text.length)
    const document: Document = first!
    if (second !== undefined) {
      const [start, end] = second.range
      document.errors.push(new YAMLParseError([start, end], "MULTIPLE_DOCS", "a further document must begin with ---"))
    }
    if (this.#aliases > aliasesBefore) {
      const walk: Walk = { document, where, anchors: new Map() }
      this.#expand(document.contents, { values: 0, characters: 0, levels: 0 }, walk)
    }
    return document
  }

  /** The lexer alone is several times as fast as the parser. */
  #countAliases(text: string, where: Where): void {
    let offset = 0
    for (const lexeme of new Lexer().lex(text)) {
      if (lexeme.startsWith("*") && ++this.#aliases > inputLimits.aliases) throw overLimit("aliases", where(offset))
      if (!markers.has(lexeme)) offset += lexeme.length
    }
  }

  /** The composer recurses, so deep nesting is refused before it runs. */
  *#tokens(text: string, where: Where): Generator<CST.Token> {
    const parser = new Parser()
    for (const lexeme of new Lexer().lex(text)) {
      yield* parser.next(lexeme)
      if (parser.stack.length > stack_max) throw overLimit("nesting", where(parser.offset))
    }
    yield* parser.end()
  }

  /** Returns the node, in which each alias is now its anchor's node. The library searches the document for each. */
  #expand(node: unknown, parent: Extent, walk: Walk): unknown {
    if (isAlias(node)) return this.#resolve(node, parent, walk)
    if (isPair(node)) {
      node.key = this.#expand(node.key, parent, walk)
      node.value = this.#expand(node.value, parent, walk)
    }
    if (!isNode(node)) return node
    const anchored: { readonly node: Node; extent?: Extent } = { node }
    if (node.anchor !== undefined) walk.anchors.set(node.anchor, anchored)
    const extent = { values: 1, characters: isScalar(node) ? (node.source?.length ?? 0) : 0, levels: 0 }
    if (isCollection(node)) node.items = node.items.map((item) => this.#expand(item, extent, walk))
    if (extent.levels > inputLimits.nesting) throw overLimit("nesting", walk.where(node.range?.[0] ?? 0))
    anchored.extent = extent
    include(parent, extent)
    return node
  }

  #resolve({ range, source }: Alias, parent: Extent, { anchors, document, where }: Walk): Node | null {
    const offset = range?.[0] ?? 0
    const anchored = anchors.get(source)
    if (anchored === undefined) {
      if (document.errors.at(-1)?.code === "BAD_ALIAS") return null
      document.errors.push(new YAMLParseError([offset, offset], "BAD_ALIAS", `the anchor ${source} is not defined`))
      return null
    }
    if (anchored.extent === undefined) throw overLimit("nesting", where(offset))
    include(parent, anchored.extent)
    include(this.#expanded, anchored.extent)
    if (this.#expanded.values > inputLimits.aliasedValues) throw overLimit("aliasedValues", where(offset))
    if (this.#expanded.characters > inputLimits.aliasedSize) throw overLimit("aliasedSize", where(offset))
    return anchored.node
  }
}

/** The parser's messages for these errors quote the text. */
const withoutQuotation: Partial<Record<ErrorCode, string>> = {
  BAD_ALIAS: "an alias has no anchor; put a value that starts with * in quotes",
  BAD_DIRECTIVE: "a directive is not valid",
  BAD_DQ_ESCAPE: "an escape sequence is not valid; use single quotes",
  BAD_SCALAR_START: "a value starts with a reserved character; put it in quotes",
  TAG_RESOLVE_FAILED: "a tag is unknown; put a value that starts with ! in quotes",
  UNEXPECTED_TOKEN: "the line has unexpected text; check its indentation and its quotes"
}

export const mayHoldSecret = (text: string): boolean => /\b(?:Secret|stringData)\b|\bsecrets?\/|\bdata["']?:/.test(text)

/** Describes an error in `text`, without quoting what may be the value of a Secret. */
export const describeYamlError = ({ code, message }: YAMLError, text: string): string =>
  mayHoldSecret(text) ? (withoutQuotation[code] ?? message) : message
