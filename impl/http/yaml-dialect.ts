/**
 * Translates the YAML that Kubernetes reads into YAML 1.2, line for line, so that the library can parse it. The two
 * differ in their tokens: go-yaml ignores indentation inside brackets and quotes, and is stricter about tabs, anchors,
 * escapes and control characters. Source: go.yaml.in/yaml/v2 scannerc.go and readerc.go, which v1.36 uses.
 * Deviates: YAML tags with punctuation, and keys that span lines inside braces, are read as in YAML 1.2.
 * (row client-requests)
 */

export class YamlDialectError extends Error {
  /** The position in the original text. */
  readonly offset: number

  constructor(message: string, offset: number) {
    super(message)
    this.offset = offset
  }
}

const unprintable = /[^\t\n\r -~\x85\xa0-\ufffd]/
const tabMessage = "a tab is not allowed here; indent with spaces"
/** Bounds the indentation that the translation adds. */
const added_max = 32 * 1024 * 1024

/** The positions at which a line of an unquoted scalar ends. */
const blockPlainEnd = /\n|$|:(?=[ \t\n]|$)|(?<=[ \t])#/g
const flowPlainEnd = /[\n,?[\]{}]|$|:(?=[ \t\n]|$)|(?<=[ \t])#/g

class Translation {
  readonly #text: string
  readonly #output: Array<string> = []
  /** The columns of the open block collections. */
  readonly #indents = [-1]
  #offset = 0
  #lineStart = 0
  #added = 0
  #flowDepth = 0
  /** Where the node that may be a key begins; undefined while one may still begin. */
  #keyColumn: number | undefined

  constructor(text: string) {
    this.#text = text
  }

  result(): string {
    const offset = this.#text.search(unprintable)
    if (offset >= 0) this.#fail("control characters are not allowed; use an escape in double quotes", offset)
    while (this.#offset < this.#text.length) this.#next()
    return this.#output.join("")
  }

  get #indent(): number {
    return this.#indents.at(-1)!
  }

  #fail(message: string, offset = this.#offset): never {
    throw new YamlDialectError(message, offset)
  }

  /** The match of a sticky pattern, or "". */
  #peek(pattern: RegExp, offset = this.#offset): string {
    pattern.lastIndex = offset
    return pattern.exec(this.#text)?.[0] ?? ""
  }

  #take(source: string, translated = source): void {
    this.#output.push(translated)
    const lastBreak = source.lastIndexOf("\n")
    if (lastBreak >= 0) this.#lineStart = this.#offset + lastBreak + 1
    this.#offset += source.length
  }

  #indented(source: string): string {
    return source.replace(/\n[ \t]*/g, () => {
      this.#added += this.#indent + 2
      if (this.#added > added_max) this.#fail("a value in brackets or quotes has too many lines for its indentation")
      return `\n${" ".repeat(this.#indent + 2)}`
    })
  }

  #next(): void {
    const character = this.#text[this.#offset]!
    if (" \t\n".includes(character)) return this.#whitespace(this.#peek(/[ \t\n]+/y), false)
    if (character === "#") {
      const comment = this.#peek(/[^\n]+/y)
      return this.#take(comment, /[^ \t\n]/.test(this.#text[this.#offset - 1] ?? "") ? " #" : "#")
    }
    const column = this.#offset - this.#lineStart
    const marker = column === 0 ? this.#peek(/(?:---|\.\.\.)(?=\s|$)|%[^\n]*/y) : ""
    if (marker !== "") {
      this.#keyColumn = 0
      return this.#take(marker)
    }
    if (this.#flowDepth > 0) return this.#flowToken(character)
    while (this.#indent > column) this.#indents.pop()
    if (this.#peek(/[-?:](?=[ \t\n]|$)/y) !== "") {
      if (character === ":" && this.#keyColumn === undefined && column > this.#indent) {
        this.#fail("a key cannot span lines; check the indentation")
      }
      const start = this.#keyColumn ?? column
      if (start > this.#indent) this.#indents.push(start)
      return this.#take(character)
    }
    if (character === "|" || character === ">") return this.#blockScalar(column)
    this.#keyColumn ??= column
    return this.#node(character)
  }

  /** After an unquoted scalar, a tab may follow the indentation. Otherwise none may precede a key. */
  #whitespace(source: string, followsPlain: boolean): void {
    if (followsPlain || this.#flowDepth === 0) {
      const tabs = this.#keyColumn === undefined ? /(?:^|\n) *\t/g : /\n *\t/g
      for (const { 0: run, index } of source.includes("\t") ? source.matchAll(tabs) : []) {
        if (!followsPlain || run.length - 2 <= this.#indent)
          this.#fail(tabMessage, this.#offset + index + run.length - 1)
      }
    }
    if (this.#flowDepth > 0) return this.#take(source, this.#indented(source))
    if (source.includes("\n")) this.#keyColumn = undefined
    return this.#take(source, source.replaceAll("\t", " "))
  }

  #flowToken(character: string): void {
    if (character === "]" || character === "}") this.#flowDepth -= 1
    if (",]}".includes(character)) return this.#take(character)
    if (character === ":" || character === "?") return this.#take(character, `${character} `)
    return this.#node(character)
  }

  #node(character: string): void {
    switch (character) {
      case "[":
      case "{":
        this.#flowDepth += 1
        return this.#take(character)
      case "&":
      case "*": {
        const name = this.#peek(/.[\w-]+(?=[ \t\n?:,\]}%@`]|$)/y)
        if (name === "") this.#fail("an anchor or alias has only letters, digits, - and _; put other values in quotes")
        return this.#take(name, `${name} `)
      }
      case "!":
        return this.#take(this.#peek(/[^ \t\n]+/y))
      case "'":
      case '"':
        return this.#quoted(character)
      default:
        return this.#plain()
    }
  }

  #quoted(quote: string): void {
    const special = quote === "'" ? /''?/g : /\\[^]|"/g
    special.lastIndex = this.#offset + 1
    while ((special.exec(this.#text) ?? this.#fail("a quote is not closed"))[0] !== quote) {
      if (this.#peek(/\\(?:\/|(?:u|U0000)[dD][89a-fA-F])/y, special.lastIndex - 2) !== "") {
        this.#fail("Kubernetes reads no escaped slash and no escaped surrogate; write the character", special.lastIndex)
      }
    }
    const source = this.#text.slice(this.#offset, special.lastIndex)
    const unescaped = quote === "'" ? source : source.replace(/\\[^]/g, (escape) => (escape === "\\'" ? "'" : escape))
    this.#take(source, this.#indented(unescaped))
  }

  #plainLine(): string {
    const end = this.#flowDepth > 0 ? flowPlainEnd : blockPlainEnd
    end.lastIndex = this.#offset
    return this.#text.slice(this.#offset, end.exec(this.#text)!.index)
  }

  #plain(): void {
    const isFlow = this.#flowDepth > 0
    let line = this.#plainLine()
    // YAML 1.2 reads these as indicators.
    if (isFlow && /^-$|:$/.test(line) && this.#peek(/[,\]}]/y, this.#offset + line.length) !== "") {
      return this.#take(line, JSON.stringify(line))
    }
    do {
      if (isFlow && /^(\?|:[?[{])/.test(this.#text.slice(this.#offset + line.replace(/:$/, "").length))) {
        this.#fail("inside brackets, a value with ? needs quotes, and a colon needs a space after it")
      }
      this.#take(line)
      const space = this.#peek(/[ \t\n]+/y)
      if (space === "") return
      this.#whitespace(space, true)
      const continues = (isFlow || this.#offset - this.#lineStart > this.#indent) && this.#text[this.#offset] !== "#"
      line = continues ? this.#plainLine() : ""
    } while (line !== "")
  }

  #blockScalar(column: number): void {
    const header = this.#peek(/[^\n]+/y)
    if (!/^.[-+\d]*[ \t]*(#|$)/.test(header)) this.#fail("the text of a | or > block must begin on the next line")
    this.#take(header, (column === this.#indent ? " " : "") + header.replace(/#.*/, ""))
    const increment = /^.[-+]?(\d)/.exec(header)?.[1]
    const leading = this.#peek(/[ \n]+/y)
    const end = this.#offset + leading.length
    if (increment === undefined && this.#text[end] === "\t") this.#fail(tabMessage, end)
    const indent =
      increment === undefined
        ? leading.split("\n").reduce((widest, { length }) => Math.max(widest, length), Math.max(this.#indent + 1, 1))
        : Math.max(this.#indent, 0) + Number(increment)
    while (this.#peek(/\n */y).length > indent || this.#peek(/\n *(?=\n|$)/y) !== "")
      this.#take(this.#peek(/\n[^\n]*/y))
  }
}

/** `text` has "\n" as its only line break. Throws YamlDialectError, whose message quotes no text. */
export const toStandardYaml = (text: string): string => new Translation(text).result()
