/** Parses a CEL expression by recursive descent. Source: CEL's language definition, "Syntax" and "Macros". */
import type { Entry, Node } from "#model/objects/cel/syntax.ts"
import { syntaxError, type Token, tokensOf } from "#model/objects/cel/tokens.ts"
import { fail, int } from "#model/objects/cel/values.ts"

/** From the weakest to the strongest. */
const binaryOperators = [["||"], ["&&"], ["<", "<=", ">", ">=", "==", "!=", "in"], ["+", "-"], ["*", "/", "%"]]
/** Macros by name and number of arguments. */
const withOneVariable = /^((all|exists|exists_one|existsOne|filter|sortBy|optMap|optFlatMap)\/2|map\/[23])$/
const withTwoVariables = /^((all|exists|exists_one|existsOne)\/3|transform(List|Map|MapEntry)\/[34])$/
/** cel-go's limits. */
const nesting_max = 250
const length_max = 100_000
/** A chain of operators deepens the tree too, but takes less of the stack than a bracket. */
const chainNesting = 0.25

const call = (name: string, ...args: ReadonlyArray<Node>): Node => ({ type: "call", name, args })

/** "a.b.c", if the node is nothing else. */
const dottedName = (node: Node): string | undefined => {
  if (node.type === "name") return node.name
  if (node.type !== "select" || node.mode !== "value") return undefined
  const parent = dottedName(node.target)
  return parent && `${parent}.${node.field}`
}

const macro = (name: string, target: Node, count: number, args: ReadonlyArray<Node>): Node => ({
  type: "macro",
  name,
  target,
  variables: args
    .slice(0, count)
    .map((arg) => (arg.type === "name" ? arg.name : fail("argument must be a simple name"))),
  filter: args.length > count + 1 ? args[count] : undefined,
  body: args.at(-1)!
})

export class Parser {
  readonly #tokens: ReadonlyArray<Token>
  readonly #isDeclared: (name: string, isCalled: boolean) => boolean
  #position = 0
  #nesting = 0

  /** `isDeclared` distinguishes a dotted name, such as `sets.contains`, from a member of a variable. */
  constructor(source: string, isDeclared: (name: string, isCalled: boolean) => boolean) {
    if (source.length > length_max) fail(`the expression has more than ${length_max} characters`)
    this.#tokens = tokensOf(source)
    this.#isDeclared = isDeclared
  }

  parse(): Node {
    const node = this.#expression()
    return this.#next.type === "end" ? node : this.#unexpected()
  }

  get #next(): Token {
    return this.#tokens[this.#position]!
  }

  #take(): Token {
    return this.#tokens[this.#position++]!
  }

  /** A literal is not quoted, since it may be a secret. */
  #unexpected(): never {
    const { offset, text, type } = this.#next
    return syntaxError(`unexpected ${type === "end" || type === "literal" ? type : `'${text}'`}`, offset)
  }

  #accept(symbol: string): boolean {
    if (this.#next.text !== symbol) return false
    this.#position += 1
    return true
  }

  #expect(symbol: string): void {
    if (!this.#accept(symbol)) this.#unexpected()
  }

  #nest(by: number): void {
    this.#nesting += by
    if (this.#nesting > nesting_max) fail("max recursion depth exceeded")
  }

  #expression(): Node {
    const outer = this.#nesting
    this.#nest(1)
    let node = this.#binary(0)
    if (this.#accept("?")) {
      const ifTrue = this.#binary(0)
      this.#expect(":")
      node = call("_?_:_", node, ifTrue, this.#expression())
    }
    this.#nesting = outer
    return node
  }

  #binary(level: number): Node {
    const symbols = binaryOperators[level]
    if (symbols === undefined) return this.#unary()
    const outer = this.#nesting
    let node = this.#binary(level + 1)
    while (symbols.includes(this.#next.text)) {
      this.#nest(chainNesting)
      node = call(`_${this.#take().text}_`, node, this.#binary(level + 1))
    }
    this.#nesting = outer
    return node
  }

  #unary(): Node {
    this.#nest(chainNesting)
    if (this.#accept("!")) return call("!_", this.#unary())
    if (!this.#accept("-")) return this.#member(this.#primary())
    // The least int has no positive counterpart.
    if (typeof this.#next.value !== "bigint") return call("-_", this.#unary())
    return this.#member({ type: "literal", value: int(-(this.#take().value as bigint)) })
  }

  #member(target: Node): Node {
    this.#nest(chainNesting)
    if (this.#accept(".")) return this.#member(this.#selection(target))
    if (this.#accept("[")) {
      const isOptional = this.#accept("?")
      const key = this.#expression()
      this.#expect("]")
      return this.#member({ type: "index", target, key, isOptional })
    }
    const typeName = dottedName(target)
    if (typeName === undefined || !this.#accept("{")) return target
    const entries = this.#entries("}", () => ({ type: "literal", value: this.#field() }))
    return this.#member({ type: "map", typeName, entries })
  }

  #field(): string {
    if (this.#next.type === "quotedName") return this.#take().text.slice(1, -1)
    return this.#next.type === "name" ? this.#take().text : this.#unexpected()
  }

  #selection(target: Node): Node {
    if (this.#accept("?")) return { type: "select", target, field: this.#field(), mode: "optional" }
    const name = this.#field()
    const qualified = `${dottedName(target)}.${name}`
    if (!this.#accept("(")) {
      return this.#isDeclared(qualified, false)
        ? { type: "name", name: qualified }
        : { type: "select", target, field: name, mode: "value" }
    }
    const args = this.#items(")", () => this.#expression())
    if (qualified === "cel.bind" && args.length === 3) return macro("bind", args[1]!, 1, [args[0]!, args[2]!])
    if (this.#isDeclared(qualified, true)) return call(qualified, ...args)
    if (withOneVariable.test(`${name}/${args.length}`)) return macro(name, target, 1, args)
    if (withTwoVariables.test(`${name}/${args.length}`)) return macro(name, target, 2, args)
    return call(`.${name}`, target, ...args)
  }

  #primary(): Node {
    if (this.#next.type === "literal") {
      const { value } = this.#take()
      return { type: "literal", value: typeof value === "bigint" ? int(value) : value }
    }
    if (this.#accept("[")) return { type: "list", entries: this.#entries("]") }
    if (this.#accept("{")) return { type: "map", entries: this.#entries("}", () => this.#expression()) }
    if (!this.#accept("(")) return this.#nameOrCall()
    const inner = this.#expression()
    this.#expect(")")
    return inner
  }

  #nameOrCall(): Node {
    this.#accept(".")
    const name = this.#field()
    if (!this.#accept("(")) return { type: "name", name }
    const args = this.#items(")", () => this.#expression())
    if (name !== "has" || args.length !== 1) return call(name, ...args)
    const tested = args[0]!
    if (tested.type !== "select" || tested.mode !== "value") return fail("invalid argument to has() macro")
    return { ...tested, mode: "has" }
  }

  #entries(closing: string, parseKey?: () => Node): ReadonlyArray<Entry> {
    return this.#items(closing, (): Entry => {
      const isOptional = this.#accept("?")
      if (parseKey === undefined) return { isOptional, value: this.#expression() }
      const key = parseKey()
      this.#expect(":")
      return { isOptional, key, value: this.#expression() }
    })
  }

  #items<Item>(closing: string, parseItem: () => Item): ReadonlyArray<Item> {
    const items: Array<Item> = []
    while (!this.#accept(closing)) {
      items.push(parseItem())
      if (this.#next.text !== closing) this.#expect(",")
    }
    return items
  }
}
