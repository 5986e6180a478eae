/** Evaluates the pipelines of a Go template as far as to tell which values they mean. Any tokens give a result. */
import type { KeyPath } from "#harness/modes/manifests/values/setting.ts"
import type { Token } from "#harness/manifests/render/template-actions.ts"

/** In a path, stands for any item of a list or entry of a mapping. */
export const anyItem = "*"

/** A value must be set (true), be unset (false), or equal a string. */
export interface Condition {
  readonly path: KeyPath
  readonly wants: boolean | string
}

export interface Meaning {
  /** The places that it may come from, the preferred one first. They begin at the root object, as ["Values", "a"]. */
  readonly paths: ReadonlyArray<KeyPath>
  /** Present for a `dict`. */
  readonly entries?: ReadonlyMap<string, Meaning>
  /** Present for a string literal. */
  readonly text?: string
  /** One way to make it true, and one to make it false. */
  readonly ifTrue?: ReadonlyArray<Condition>
  readonly ifFalse?: ReadonlyArray<Condition>
}

export interface Environment {
  readonly dot: Meaning
  readonly variables: ReadonlyMap<string, Meaning>
  /** Called for each argument of a function. `literal` is a string with which the function compares it. */
  readonly use: (argument: Meaning, consumer: string, literal?: string) => void
  readonly include: (name: string, argument: Meaning) => void
}

export const unknown: Meaning = { paths: [] }

const paths_max = 4
const nesting_max = 64

/** The functions whose result has the content of one of their arguments, the last of which is preferred. */
const passing = /^(?:default|coalesce|required|deepCopy|mustDeepCopy|(?:must)?[mM]erge(?:Overwrite)?)$/
/** Those whose result compares as their argument does. */
const converting = /^(?:toString|lower|upper|trim|print|int|int64)$/

export const conditionsFor = (meaning: Meaning, wants: boolean): ReadonlyArray<Condition> =>
  (wants ? meaning.ifTrue : meaning.ifFalse) ?? meaning.paths.slice(0, 1).map((path) => ({ path, wants }))

export const fieldIn = (meaning: Meaning, field: string): Meaning =>
  meaning.entries?.get(field) ?? { paths: meaning.paths.map((path) => [...path, field]) }

const fieldsIn = (meaning: Meaning, chain: string): Meaning =>
  chain
    .split(".")
    .filter((field) => field !== "")
    .reduce(fieldIn, meaning)

const logical = (name: string, args: ReadonlyArray<Meaning>): Meaning => {
  const all = (wants: boolean): ReadonlyArray<Condition> => args.flatMap((one) => conditionsFor(one, wants))
  const first = (wants: boolean): ReadonlyArray<Condition> => conditionsFor(args[0] ?? unknown, wants)
  if (name === "and") return { paths: [], ifTrue: all(true), ifFalse: first(false) }
  if (name === "or") return { paths: args.flatMap(({ paths }) => paths), ifTrue: first(true), ifFalse: all(false) }
  return { paths: [], ifTrue: first(false), ifFalse: first(true) }
}

const comparison = (name: string, args: ReadonlyArray<Meaning>, { use }: Environment): Meaning => {
  const texts = args.flatMap(({ text }) => text ?? [])
  const value = args.find(({ paths }) => paths.length > 0) ?? unknown
  for (const one of args) use(one, name)
  for (const text of texts) use(value, name, text)
  const [path] = value.paths
  const [text] = texts
  if (path === undefined || text === undefined) return unknown
  const equal = [{ path, wants: text === "" ? false : text }]
  const different = text === "" ? [{ path, wants: true }] : []
  return name === "eq"
    ? { paths: [], ifTrue: equal, ifFalse: different }
    : { paths: [], ifTrue: different, ifFalse: equal }
}

const dictionary = (args: ReadonlyArray<Meaning>, { use }: Environment): Meaning => {
  const entries = new Map<string, Meaning>()
  for (let index = 0; index + 1 < args.length; index += 2) {
    const key = args[index]!
    if (key.text === undefined) for (const one of [key, args[index + 1]!]) use(one, "set")
    else entries.set(key.text, args[index + 1]!)
  }
  return { paths: [], entries }
}

const selection = (from: Meaning, keys: ReadonlyArray<Meaning>, { use }: Environment): Meaning => {
  for (const key of keys) use(key, "index")
  return keys.reduce((inner, { text = anyItem }) => fieldIn(inner, text), from)
}

const call = (name: string, args: ReadonlyArray<Meaning>, environment: Environment): Meaning => {
  const [first = unknown, second = unknown] = args
  if (name === "dict") return dictionary(args, environment)
  if (name === "eq" || name === "ne") return comparison(name, args, environment)
  if (name === "index" || name === "get") return selection(first, args.slice(1), environment)
  if (name === "dig") return selection(args.at(-1) ?? unknown, args.slice(0, -2), environment)
  if (name === "hasKey") return call("and", [selection(first, [second], environment)], environment)
  if ((name === "include" || name === "template") && first.text !== undefined) {
    environment.include(first.text, second)
    return unknown
  }
  if (name === "tpl") {
    environment.use(first, name)
    return { paths: first.paths }
  }
  if (name === "required") environment.use(second, name)
  if (passing.test(name)) {
    const ordered = name === "coalesce" ? args : args.toReversed()
    const paths = ordered.flatMap((one) => one.paths).slice(0, paths_max)
    const entries = args.flatMap((one) => [...(one.entries ?? [])])
    return entries.length === 0 ? { paths } : { paths, entries: new Map(entries) }
  }
  const isLogical = ["and", "or", "not", "empty"].includes(name)
  for (const one of args) environment.use(one, isLogical ? "if" : name)
  if (isLogical) return logical(name, args)
  return converting.test(name) ? { paths: first.paths } : unknown
}

class Evaluation {
  readonly #tokens: ReadonlyArray<Token>
  readonly #environment: Environment
  #next = 0

  constructor(tokens: ReadonlyArray<Token>, environment: Environment) {
    this.#tokens = tokens
    this.#environment = environment
  }

  pipeline(depth: number): Meaning {
    let result = this.#command([], depth)
    while (this.#peek() === "|") {
      this.#next++
      result = this.#command([result], depth)
    }
    return result
  }

  #peek(): string | undefined {
    return this.#tokens[this.#next]?.text
  }

  #command(piped: ReadonlyArray<Meaning>, depth: number): Meaning {
    const name = /^[a-zA-Z]/.test(this.#peek() ?? "") ? this.#tokens[this.#next++]!.text : undefined
    const args: Array<Meaning> = []
    while (![undefined, "|", ")"].includes(this.#peek())) args.push(this.#term(depth))
    if (name === undefined && args.length === 1 && piped.length === 0) return args[0]!
    return call(name ?? "method", [...args, ...piped], this.#environment)
  }

  #term(depth: number): Meaning {
    const { text } = this.#tokens[this.#next++]!
    const { dot, variables } = this.#environment
    if (text === "(") return depth < nesting_max ? this.#bracketed(depth + 1) : unknown
    if (/^["`]/.test(text)) return { paths: [], text: text.slice(1, -1) }
    if (text.startsWith(".")) return fieldsIn(dot, text)
    const [variable = ""] = text.split(".")
    return fieldsIn(variables.get(variable) ?? unknown, text.slice(variable.length))
  }

  #bracketed(depth: number): Meaning {
    const inner = this.pipeline(depth)
    const closing = this.#tokens[this.#next++]
    const after = this.#tokens[this.#next]
    if (after === undefined || after.offset !== closing!.offset + 1 || !after.text.startsWith(".")) return inner
    this.#next++
    return fieldsIn(inner, after.text)
  }
}

export const evaluate = (tokens: ReadonlyArray<Token>, environment: Environment): Meaning =>
  new Evaluation(tokens, environment).pipeline(0)
