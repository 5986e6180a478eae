/**
 * Kubernetes' dialect of JSONPath, without the braces of a template. A missing key matches nothing.
 * Source: client-go util/jsonpath, v0.36.
 */
import { isRecord } from "#model/objects/record.ts"
type Values = ReadonlyArray<unknown>
type Step = (values: Values) => Values

class JsonPathError extends Error {}
const fail = (): never => {
  throw new JsonPathError()
}

const childrenOf = (value: unknown): Values => (typeof value === "object" && value !== null ? Object.values(value) : [])
const itemsOf = (value: unknown): Values => (Array.isArray(value) ? value : fail())
const constant =
  (result: unknown): Step =>
  (values) =>
    values.map(() => result)

const descendants: Step = (values) =>
  values.flatMap((value) => {
    const children = childrenOf(value)
    return children.length === 0 ? [] : [value, ...descendants(children)]
  })

const field = (text: string): Step => {
  if (text === "*") return (values) => values.flatMap(childrenOf)
  const name = text.replaceAll("\\", "")
  const hasField = (value: unknown): value is Readonly<Record<string, unknown>> =>
    isRecord(value) && Object.hasOwn(value, name)
  return (values) => values.filter(hasField).map((value) => value[name])
}

const slice = (text: string): Step => {
  const [, from, to, by] = /^(-?\d+|)(?::(-?\d+|))?(?::(-?\d+|))?$/.exec(text) ?? fail()
  const stride = Number(by || 1)
  return (values) =>
    values
      .filter((value) => value !== null)
      .map(itemsOf)
      .flatMap((items) => {
        const indexOf = (given: number): number => (given < 0 ? given + items.length : given)
        const start = indexOf(Number(from))
        const end = to === undefined ? start + 1 : indexOf(Number(to || items.length))
        if (start === end) return []
        if (start < 0 || start > end || end > items.length || stride <= 0) fail()
        return items.slice(start, end).filter((_item, i) => i % stride === 0)
      })
}

const subscript = (text: string): Step => {
  if (text.includes(",")) {
    const steps = text.split(",").map((part) => subscript(part.trim()))
    return (values) => steps.flatMap((step) => step(values))
  }
  // A quoted key is parsed as a path, so its dots still separate fields.
  if (/^'[^']*'$/.test(text)) return parse(`.${text.slice(1, -1)}`)
  return slice(text === "*" ? ":" : text)
}

/** Go compares only scalars of one type, and integers and floats are different types. */
const compare = (left: unknown, operator: string, right: unknown): boolean => {
  if (typeof left !== typeof right || typeof left === "object" || Number.isInteger(left) !== Number.isInteger(right))
    fail()
  if (operator === "==") return left === right
  if (operator === "!=") return left !== right
  if (typeof left === "boolean" || !/^[<>]=?$/.test(operator)) fail()
  if (left === right) return operator.endsWith("=")
  return (left as number) < (right as number) === operator.startsWith("<")
}

const condition = (text: string): ((item: unknown) => boolean) => {
  const [, leftText = text, operator, rightText = ""] = /^([^!<>=]+)([!<>=]+)(.+)$/.exec(text) ?? []
  const left = parse(leftText)
  if (operator === undefined) return (item) => left([item]).length > 0
  const right = parse(rightText)
  const sole = (values: Values): unknown => (values.length > 1 ? fail() : values[0])
  return (item) => {
    const leftValue = sole(left([item]))
    const rightValue = leftValue === undefined ? undefined : sole(right([item]))
    return rightValue !== undefined && compare(leftValue, operator, rightValue)
  }
}

const filter = (text: string): Step => {
  const holds = condition(text)
  return (values) => values.flatMap(itemsOf).filter(holds)
}

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\\": "\\", "'": "'", '"': '"' }
const quoted = (text: string): Step =>
  constant(text.slice(1, -1).replace(/\\(.)/g, (_escape, letter: string) => escapes[letter] ?? fail()))

/** The first pattern that matches applies. Its group is the argument of `step`. */
const tokens: ReadonlyArray<{ readonly pattern: RegExp; readonly step: (text: string) => Step }> = [
  { pattern: /^[ @$]/, step: () => (values) => values },
  { pattern: /^\[\?\(([^"')\n]*(?:(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')[^)\n]*)?)\)\]/, step: filter },
  { pattern: /^\.{4}/, step: fail },
  // Before a name, the second dot is left for the field.
  { pattern: /^\.(?=\.[\p{L}\d_])|^\.\./u, step: () => descendants },
  { pattern: /^\.((?:\\.|[^\s.,[\]$@{}\\])*)/, step: field },
  { pattern: /^\[([^\]\n]*)\]/, step: subscript },
  { pattern: /^("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/, step: quoted },
  { pattern: /^([-+\d][\d.]*)/, step: (text) => (Number.isNaN(Number(text)) ? fail() : constant(Number(text))) },
  { pattern: /^(true|false)\b/, step: (text) => constant(text === "true") },
  // Any other identifier parses, and fails when it is evaluated.
  { pattern: /^[\p{L}_][^\s.,[\]$@{}]*/u, step: () => fail }
]

const parse = (text: string): Step => {
  const steps: Array<Step> = []
  let rest = text
  while (rest !== "" && !rest.startsWith("}")) {
    const { pattern, step } = tokens.find((token) => token.pattern.test(rest)) ?? fail()
    const [whole, argument = ""] = pattern.exec(rest)!
    steps.push(step(argument))
    rest = rest.slice(whole.length)
  }
  return (values) => steps.reduce((current, step) => step(current), values)
}

const attempt = <T>(action: () => T): T | undefined => {
  try {
    return action()
  } catch (error) {
    if (error instanceof JsonPathError) return undefined
    throw error
  }
}

/** Undefined if the path does not parse. The function returns the matches, and none if the evaluation fails. */
export const compileJsonPath = (path: string): ((value: unknown) => Values) | undefined => {
  const step = attempt(() => parse(path))
  return step && ((value) => attempt(() => step([value])) ?? [])
}
