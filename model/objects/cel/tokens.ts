/** Splits a CEL expression into tokens. Source: CEL's language definition, "Syntax". */
import { fail, Uint } from "#model/objects/cel/values.ts"

export interface Token {
  readonly type: "literal" | "name" | "quotedName" | "symbol" | "end"
  readonly text: string
  readonly value?: unknown
  readonly offset: number
}

export const syntaxError = (detail: string, offset: number): never =>
  fail(`Syntax error: ${detail} at character ${offset + 1}`)

const controls: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" }
const stringPart = /\\(?:[xX]\p{AHex}{2}|u\p{AHex}{4}|U\p{AHex}{8}|[0-3][0-7]{2}|[abfnrtv\\?"'`])|\\|[^\\]+/gu

/** A numeric escape gives a number: a code point in a string, and a byte in bytes. */
const decodePart = (part: string, offset: number): string | number => {
  if (!part.startsWith("\\")) return part
  if (part.length === 2) return controls[part[1]!] ?? part[1]!
  const code = /^.\d/.test(part) ? parseInt(part.slice(1), 8) : parseInt(part.slice(2), 16)
  return code <= 0x10ffff ? code : syntaxError("invalid escape sequence in the string", offset)
}

const decodeString = (text: string, offset: number): string | Uint8Array => {
  const [opening = "", prefix = "", quote = ""] = /^(\w*)("""|'''|"|')/.exec(text)!
  const body = text.slice(opening.length, -quote.length)
  const parts = /r/i.test(prefix) ? [body] : (body.match(stringPart) ?? []).map((part) => decodePart(part, offset))
  if (/b/i.test(prefix)) {
    return Uint8Array.from(
      parts.flatMap((part) => (typeof part === "number" ? part : [...new TextEncoder().encode(part)]))
    )
  }
  return parts.map((part) => (typeof part === "number" ? String.fromCodePoint(part) : part)).join("")
}

interface Rule {
  readonly type: Token["type"] | "space"
  readonly pattern: RegExp
  readonly decode?: (text: string, offset: number) => unknown
}

const rules: ReadonlyArray<Rule> = [
  { type: "space", pattern: /[ \t\r\n\f]+|\/\/.*/y },
  { type: "literal", pattern: /b?r(?:("""|''')[^]*?\1|(["']).*?\2)/iy, decode: decodeString },
  { type: "literal", pattern: /b?(?:("""|''')(?:\\.|[^\\])*?\1|(["'])(?:\\.|[^\\\n])*?\2)/iy, decode: decodeString },
  { type: "literal", pattern: /\d*\.\d+(?:e[+-]?\d+)?|\d+e[+-]?\d+/iy, decode: Number },
  { type: "literal", pattern: /(?:0x[\da-f]+|\d+)u/iy, decode: (text) => new Uint(BigInt(text.slice(0, -1))) },
  { type: "literal", pattern: /0x[\da-f]+|\d+/iy, decode: BigInt },
  { type: "literal", pattern: /(?:true|false|null)\b/y, decode: (text) => JSON.parse(text) },
  { type: "symbol", pattern: /in\b|[<>=!]=|&&|\|\||[-+*/%<>!?:.,()[\]{}]/y },
  { type: "name", pattern: /\w+/y },
  { type: "quotedName", pattern: /`[\w./ -]+`/y }
]

export const tokensOf = (source: string): ReadonlyArray<Token> => {
  const tokens: Array<Token> = []
  let offset = 0
  while (offset < source.length) {
    const rule = rules.find(({ pattern }) => {
      pattern.lastIndex = offset
      return pattern.test(source)
    })
    if (rule === undefined) return syntaxError(`unexpected ${source[offset]}`, offset)
    const text = source.slice(offset, rule.pattern.lastIndex)
    if (rule.type !== "space") tokens.push({ type: rule.type, text, offset, value: rule.decode?.(text, offset) })
    offset += text.length
  }
  return [...tokens, { type: "end", text: "", offset }]
}
