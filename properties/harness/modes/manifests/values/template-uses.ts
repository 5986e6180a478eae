/** Follows a template through its scopes, variables and named templates, and lists where it uses which value. */
import type { KeyPath } from "#harness/modes/manifests/values/setting.ts"
import {
  anyItem,
  type Condition,
  conditionsFor,
  evaluate,
  fieldIn,
  type Meaning,
  unknown
} from "#harness/modes/manifests/values/template-expressions.ts"
import { actionsIn, type Token } from "#harness/manifests/render/template-actions.ts"

export interface Use {
  /** Below `.Values`, as are the paths of the conditions. */
  readonly path: KeyPath
  /** The function that gets the value, or "if", "range" or "output". */
  readonly consumer: string
  /** A string with which it is compared. */
  readonly literal: string | undefined
  /** What the enclosing blocks need. */
  readonly conditions: ReadonlyArray<Condition>
  readonly statement: Statement
}

/** An action with its place in the YAML around it. */
export interface Statement {
  readonly tokens: ReadonlyArray<Token>
  readonly file: string
  readonly line: number
  /** The key whose value begins here. */
  readonly field: string | undefined
  /** True if its output continues a line, so that it is a scalar. */
  readonly isInline: boolean
  /** True if a `kind:` stands between it and the statement before it. */
  readonly followsKind: boolean
}

export interface Parsed {
  /** The statements outside its definitions. */
  readonly body: ReadonlyArray<Statement>
  readonly definitions: ReadonlyMap<string, ReadonlyArray<Statement>>
}

interface Block {
  readonly dot: Meaning
  readonly conditions: ReadonlyArray<Condition>
  /** What its `else` needs. */
  readonly otherwise: ReadonlyArray<Condition>
}

const blockKeywords = ["if", "with", "range", "define", "block"]
const includeDepth_max = 12
const statements_max = 200_000

const statementsIn = (text: string, file: string): ReadonlyArray<Statement> => {
  let line = 1
  let field: string | undefined
  let previous = { start: 0, end: 0 }
  return actionsIn(text).map((action) => {
    const { start, tokens } = action
    const between = text.slice(previous.end, start)
    const lineStart = text.slice(text.lastIndexOf("\n", start) + 1, start)
    const isBlock = tokens.some((token) => /^(?:n?indent|toYaml)$/.test(token.text))
    line += text.slice(previous.start, start).split("\n").length - 1
    previous = action
    if (between.trim() !== "") field = /([\w-]+):(?: +["'])?$/.exec(between.trimEnd().slice(-100))?.[1]
    const isInline = !isBlock && lineStart.replace(/\{\{.*?\}\}/g, "").trim() !== ""
    const statement = { tokens, file, line, field, isInline, followsKind: /^kind:/m.test(between) }
    if (isInline) field = undefined
    return statement
  })
}

export const parseTemplate = (text: string, file: string): Parsed => {
  const body: Array<Statement> = []
  const definitions = new Map<string, Array<Statement>>()
  let current = body
  let depth = 0
  for (const statement of statementsIn(text, file)) {
    const [keyword = "", name = ""] = statement.tokens.map((token) => token.text)
    if (keyword === "define" && current === body) {
      current = []
      depth = 0
      definitions.set(name.slice(1, -1), current)
    } else if (keyword === "end" && depth === 0) {
      current = body
    } else {
      depth += Number(blockKeywords.includes(keyword)) - Number(keyword === "end")
      current.push(statement)
    }
  }
  return { body, definitions }
}

const belowValues = (conditions: ReadonlyArray<Condition>): ReadonlyArray<Condition> =>
  conditions.flatMap(({ path, wants }) => (path[0] === "Values" ? { path: path.slice(1), wants } : []))

/** The variables that the tokens declare or assign, and the pipeline after them. */
const declarationIn = (
  tokens: ReadonlyArray<Token>
): { names: ReadonlyArray<string>; isAssignment: boolean; pipeline: ReadonlyArray<Token> } => {
  const index = tokens.slice(0, 4).findIndex(({ text }) => text === ":=" || text === "=")
  const names = tokens.slice(0, Math.max(0, index)).flatMap(({ text }) => (text === "," ? [] : text))
  return { names, isAssignment: tokens[index]?.text === "=", pipeline: tokens.slice(index + 1) }
}

/** The uses of one template that renders objects. */
export class TemplateUses {
  readonly uses: Array<Use> = []
  /** What each of its objects needs. */
  readonly guards: Array<ReadonlyArray<Condition>> = []
  readonly #definitions: Parsed["definitions"]
  readonly #open: Array<string> = []
  #statements = 0

  constructor(body: Parsed["body"], definitions: Parsed["definitions"]) {
    this.#definitions = definitions
    this.#walk(body, { paths: [[]] }, [])
  }

  #walk(statements: ReadonlyArray<Statement>, root: Meaning, conditions: ReadonlyArray<Condition>): void {
    const variables = new Map([["$", root]])
    const blocks: Array<Block> = [{ dot: root, conditions, otherwise: [] }]
    for (const statement of statements) {
      if (++this.#statements > statements_max) return
      if (statement.followsKind) this.guards.push(blocks.at(-1)!.conditions)
      const keyword = statement.tokens[0]?.text
      if (keyword !== "end" && keyword !== "else") {
        const opened = this.#perform(statement, statement.tokens, blocks.at(-1)!, variables)
        if (opened !== undefined) blocks.push(opened)
      } else if (blocks.length > 1) {
        const { otherwise } = blocks.pop()!
        const other = { dot: blocks.at(-1)!.dot, conditions: otherwise, otherwise }
        if (keyword === "else")
          blocks.push(this.#perform(statement, statement.tokens.slice(1), other, variables) ?? other)
      }
    }
  }

  /** Returns the block that the tokens open. */
  #perform(
    statement: Statement,
    tokens: ReadonlyArray<Token>,
    { conditions, dot }: Block,
    variables: Map<string, Meaning>
  ): Block | undefined {
    const keyword = blockKeywords.find((one) => one === tokens[0]?.text)
    const { isAssignment, names, pipeline } = declarationIn(tokens.slice(keyword === undefined ? 0 : 1))
    const use = (argument: Meaning, consumer: string, literal?: string): void => {
      for (const entry of argument.entries?.values() ?? []) use(entry, consumer)
      for (const [first, ...path] of argument.paths) {
        if (first === "Values") this.uses.push({ path, consumer, literal, conditions, statement })
      }
    }
    const include = (name: string, argument: Meaning): void => {
      const definition = this.#definitions.get(name)
      if (definition === undefined || this.#open.includes(name) || this.#open.length >= includeDepth_max) {
        return use(argument, "include")
      }
      this.#open.push(name)
      this.#walk(definition, argument, conditions)
      this.#open.pop()
    }
    const value = evaluate(pipeline, { dot, variables, use, include })
    const bound = keyword === "range" ? fieldIn(value, anyItem) : value
    // A variable with two meanings keeps its first.
    if (isAssignment) use(value, "set")
    else for (const name of names) variables.set(name, name === names.at(-1) ? bound : unknown)
    if (keyword === undefined) {
      use(value, names.length === 0 ? "output" : "if")
      return undefined
    }
    use(value, keyword === "range" ? "range" : "if")
    return {
      dot: keyword === "if" ? dot : bound,
      conditions: [...conditions, ...belowValues(conditionsFor(value, true))],
      otherwise: [...conditions, ...belowValues(conditionsFor(value, false))]
    }
  }
}
