/**
 * Splits EDN into the text of its top-level values, or of the elements of a top-level vector or list. It checks the
 * brackets and the input limits first, because the EDN library accepts truncated text and recurses without a bound.
 */
import { inputLimits, overLimit } from "#harness/files/limits.ts"

/** The text is not a valid history. The message is shown to the user, after the file's name. */
export class BadHistory extends Error {}

export interface EdnText {
  readonly text: string
  /** The line on which the text begins. */
  readonly line: number
  /** True for an element of a top-level vector or list. */
  readonly isElement: boolean
}

const code = (character: string): number => character.charCodeAt(0)
const [quote, backslash, semicolon, hash] = [..."\"\\;#"].map(code)
const [token, space, opens, closes] = [0, 1, 2, 3]
const classes = Uint8Array.from({ length: 128 }, (_, at) => {
  const character = String.fromCharCode(at)
  return " ,\t".includes(character) ? space : "([{".includes(character) ? opens
    : ")]}".includes(character) ? closes : token
})
const opener = new Map([[")", "("], ["]", "["], ["}", "{"]])

export class EdnSplitter {
  readonly #name: string
  readonly #emit: (value: EdnText) => void
  readonly #unwraps: boolean
  /** The open brackets, with "#" for a tag that still waits for its value. */
  readonly #openBrackets: Array<string> = []
  /** The number of entries of #openBrackets that belong to the top-level vector. */
  #base = 0
  #isInString = false
  #text = ""
  #line = 1

  /** `name` appears in the message of a limit. Without `unwraps`, a top-level vector is one value. */
  constructor(name: string, unwraps: boolean, emit: (value: EdnText) => void) {
    this.#name = name
    this.#unwraps = unwraps
    this.#emit = emit
  }

  take(text: string, line: number): void {
    if (this.#text === "") this.#line = line
    let [from, at] = [0, 0]
    while (at < text.length) {
      const character = text.charCodeAt(at)
      const kind = classes[character] ?? token
      if (this.#isInString || character === quote) at = this.#afterString(text, this.#isInString ? at : at + 1)
      else if (character === semicolon) break
      else if (kind === token) at = this.#afterToken(text, at, line)
      else if (kind === space) at++
      else {
        const end = kind === opens ? this.#opened(text[at]!, line) : this.#closed(text[at]!, line)
        at++
        if (end === undefined) continue
        this.#flush(end === "tag" ? "" : text.slice(from, end === "value" ? at : at - 1), line, end)
        from = at
      }
    }
    const rest = text.slice(from, at)
    if (this.#text !== "" || /[^\s,]/.test(rest)) this.#text += `${rest}\n`
    if (this.#text.length > inputLimits.line) throw overLimit("line", `${this.#name}:${this.#line}`)
  }

  end(): void {
    if (this.#isInString || this.#openBrackets.length > 0) {
      throw new BadHistory(`line ${this.#line} is not valid EDN: it is cut short`)
    }
    this.#flush("", this.#line, "value")
  }

  #afterString(text: string, from: number): number {
    let at = from
    while (at < text.length && text.charCodeAt(at) !== quote) at += text.charCodeAt(at) === backslash ? 2 : 1
    this.#isInString = at >= text.length
    if (!this.#isInString) this.#dropTags()
    return at + 1
  }

  #afterToken(text: string, from: number, line: number): number {
    // A character literal such as \] contains what would otherwise be a delimiter.
    let at = from + (text.charCodeAt(from) === backslash ? 2 : 1)
    const isDiscard = text.startsWith("#_", from)
    for (; at < text.length && !(isDiscard && at === from + 2); at++) {
      const character = text.charCodeAt(at)
      if ((classes[character] ?? token) !== token || character === quote || character === semicolon) break
    }
    if (at - from > inputLimits.ednToken) throw overLimit("ednToken", `${this.#name}:${line}`)
    // The library would take ##NaN for a tag, and drop it.
    if (text.startsWith("##", from)) throw new BadHistory(`line ${line}: ${text.slice(from, at)} is not supported`)
    if (text.charCodeAt(from) === hash) this.#push("#", line)
    else this.#dropTags()
    return at
  }

  #push(entry: string, line: number): void {
    if (this.#openBrackets.push(entry) > inputLimits.nesting) throw overLimit("nesting", `${this.#name}:${line}`)
  }

  #dropTags(): void {
    while (this.#openBrackets.at(-1) === "#") this.#openBrackets.pop()
  }

  /** Returns "tag" for the start of the top-level vector, before which only its tag may stand. */
  #opened(bracket: string, line: number): "tag" | undefined {
    const isOutermost = this.#unwraps && bracket !== "{" && this.#openBrackets.every((entry) => entry === "#")
    this.#push(bracket, line)
    if (!isOutermost) return undefined
    this.#base = this.#openBrackets.length
    this.#text = ""
    return "tag"
  }

  /** Returns what the bracket ends, if that is a whole value or the top-level vector. */
  #closed(bracket: string, line: number): "value" | "vector" | undefined {
    if (this.#openBrackets.pop() !== opener.get(bracket)) {
      throw new BadHistory(`line ${line} is not valid EDN: unexpected ${bracket}`)
    }
    const isVector = this.#openBrackets.length < this.#base
    this.#dropTags()
    return isVector ? "vector" : this.#openBrackets.length === this.#base ? "value" : undefined
  }

  #flush(last: string, line: number, end: "value" | "vector" | "tag"): void {
    const text = this.#text + last
    if (/[^\s,]/.test(text)) this.#emit({ text, line: this.#line, isElement: this.#base > 0 })
    if (end === "vector") this.#base = 0
    this.#text = ""
    this.#line = line
  }
}
